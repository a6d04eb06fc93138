/**
 * Lists the fields of each kind of command that `tocsin log` may show. The log holds secrets, so a field that is not
 * listed here is never shown, and the compiler requires a list for every kind.
 */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { actorText, type Actor } from '#commands/actor.ts';
import type { Command, CommandKind } from '#commands/command.ts';
import type { Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { labelsObject } from '#views/views.ts';
import { redactDetail } from '../export/redact/results.ts';

/** The shown fields of a command, as JSON. */
export type Content = Readonly<Record<string, unknown>>;

/** A value that can be shown whole. Any other object needs a list of its own, because it can gain fields. */
type Plain = string | number | boolean | null | undefined | Actor | Matcher;
type ItemOf<Value> = Value extends readonly (infer Item)[] ? Item : Value;

/**
 * An item of the list is the name of a plain field, an object with the lists for nested objects, or a function that
 * returns derived fields.
 */
type Shown<Owner> = readonly (
  | { [Field in keyof Owner]-?: ItemOf<Owner[Field]> extends Plain ? Field : never }[keyof Owner]
  | { readonly [Field in keyof Owner]?: Shown<NonNullable<ItemOf<Owner[Field]>>> }
  | ((owner: Owner) => Content)
)[];

/** An error may quote an address or a credential. Only a code such as ECONNREFUSED, or Tocsin's own phrase, is shown. */
function errorText(error: string | null | undefined): string | null {
  return error ? redactDetail(error) || '<hidden>' : null;
}

const BY = ['author', 'actor'] as const;
const ALERTS = ['firing', 'resolved'] as const;
const TIMES = ['startsAt', 'endsAt'] as const;
const LABELS = ['labels', 'annotations'] as const;
const VIA = ['round', 'step', 'schedule'] as const;
const PERIOD = { period: [{ start: ['at'], end: ['at'] }] } as const;

const SHOWN: { readonly [Kind in CommandKind]: Shown<Extract<Command, { kind: Kind }>> } = {
  observe: ['source', ({ ids, names }) => ({ readings: ids.length, newSeries: names })],
  alerts: ['source', { alerts: [...LABELS, ...TIMES] }],
  refresh: ['source', 'fingerprints'],
  config: ['origin', 'actor'],
  define: [
    {
      changes: [
        'kind',
        'name',
        ({ definition }) => ({ isDeleted: !definition }),
        'successor',
        'renamedTo',
      ],
    },
    'actor',
  ],
  silence: ['id', 'freshId', 'matchers', ...TIMES, 'createdBy', 'comment', 'actor'],
  expireSilence: ['id', 'actor'],
  flush: [
    'group',
    { verdicts: ['integration', 'notify', 'reason', { via: VIA }, 'fallbackFor'] },
    ...ALERTS,
    { muted: ['fingerprint', 'by'], escalation: [{ next: ['name', 'round', 'step', 'nextAt'] }] },
    'overdue',
    'toCatchAll',
    'fromCatchAll',
    { held: ['like', 'alerts'] },
    'released',
    'tick',
  ],
  digest: ['integration', { groups: ['group', ...ALERTS] }, 'tick'],
  attempt: ['notification', 'try', 'node'],
  outcome: [
    'notification',
    'try',
    'result',
    'status',
    ({ detail, tookMs }) => ({ detail: errorText(detail), tookMs }),
    'retryAfterMs',
    'obstacle',
  ],
  lonePages: [
    'node',
    {
      pages: [
        'id',
        'at',
        'integration',
        'result',
        ({ alerts, detail }) => ({ detail: errorText(detail), alerts: alerts.map(labelsObject) }),
        'moreAlerts',
      ],
    },
  ],
  obstacle: ['integration', 'obstacle', 'isGone'],
  edited: [{ edits: ['notification', 'copy'] }, 'finished'],
  connections: [{ connections: ['integration', (each) => ({ problem: errorText(each.problem) })] }],
  imported: ['receiver', { notified: ['integration', 'at'] }, 'expiresAt'],
  ack: ['alerts', ...BY, 'comment', 'durationMs', 'take'],
  unack: ['alerts', 'actor'],
  escalate: ['alerts', ...BY],
  note: ['alerts', ...BY, 'text'],
  lateNote: ['labels', 'incidentStartedAt', 'incidentEndedAt', 'text', 'author', 'actor'],
  withdrawNote: ['labels', 'incidentStartedAt', 'writtenAt', 'writtenBy', 'author', 'actor'],
  reassign: ['alerts', 'to', ...BY],
  page: ['to', 'summary', 'isTest', ...BY, 'labels'],
  closePage: ['fingerprint', 'closedBy', 'actor'],
  answer: ['follows', 'call', { copy: ['notification'], refusal: ['sentAt', 'isWrongCode'] }],
  override: [
    'schedule',
    'person',
    'people',
    ...TIMES,
    { absence: ['person'] },
    ...BY,
    'comment',
    'id',
  ],
  cancelOverride: ['schedule', 'id', 'actor'],
  scheduleReview: [
    'schedule',
    { duty: ['people', 'changesAt'], change: [PERIOD, 'others'] },
    { comparison: ['isUrgent', { people: ['person', 'gained', 'lost'] }] },
    { movedShifts: ['person', 'isGained', PERIOD] },
    { outlook: [{ upcoming: ['person', PERIOD], gap: PERIOD.period }] },
  ],
  calendarLink: ['schedule', 'person', ...BY],
  revokeCalendarLink: ['actor'],
  issueCode: ['person', 'user', 'type', 'endsAt'],
  tryCode: ['person'],
  linkKey: [],
  signIn: ['name', 'endsAt'],
  signOut: [],
  invite: ['person', 'role', 'expiresAt', 'actor', 'maker'],
  password: ['person', 'actor'],
  role: ['person', 'role', 'actor'],
  token: ['name', 'scopes', 'teams', 'expiresAt', 'actor'],
  revokeToken: ['name', 'actor'],
  ping: ['heartbeat', 'signal', 'exitStatus'],
  schedule: ['heartbeat', { cron: ['expression', 'zone'] }, 'dueAt'],
  intake: [
    'intake',
    'format',
    { events: ['action', 'id', ...LABELS, 'senderAt', 'user', 'note'] },
    ({ refusal }) => ({ refusal: errorText(refusal) }),
  ],
  evaluation: [
    'group',
    'isAnswered',
    {
      results: [
        'rule',
        ({ error }) => ({ error: errorText(error) }),
        { appeared: [...LABELS, 'value'], updated: ['fingerprint', 'value'] },
        'vanished',
      ],
    },
  ],
  polls: ['node', { results: ['monitor', ({ problem }) => ({ problem: errorText(problem) })] }],
  troubles: [
    'reporter',
    { troubles: LABELS, lastResorts: ['fingerprint', 'to'], checks: ['key', 'past'] },
    'endCause',
  ],
  pollers: ['voters', 'learners'],
  lost: ['node', { losses: ['reason', 'count'] }, 'withinMs'],
  forgetSeries: [({ ids }) => ({ series: ids.length }), { byHand: ['subject', ...BY] }],
  sender: ['sender', 'signal', { terms: ['periodMs', 'shards'] }, 'actor'],
  takeOver: [{ series: ['name', { alerts: ['fingerprint', 'value'] }] }],
  clock: [],
  lead: ['node', 'previousAt', 'stepMs'],
  member: ['name', 'node', 'peer', 'http', 'version', 'reducersMax', 'hasAccounts'],
  forgetMember: ['node'],
  request: ['node', 'incarnation', 'sequence'],
  reducers: ['version'],
  room: ['rows'],
  admin: ['action', 'subject', 'detail', 'actor'],
};

/** Returns what may be shown of a command. */
export function contentOf(command: Command): Content {
  return shownOf(command, SHOWN[command.kind]) as Content;
}

/** Returns the listed fields of an object, or of each object in a list. */
function shownOf(owner: unknown, shown: readonly unknown[]): unknown {
  if (owner === null || owner === undefined) return owner;
  if (Array.isArray(owner)) return owner.map((item) => shownOf(item, shown));
  const fields = owner as Content;
  const content = {} as Record<string, unknown>;
  for (const item of shown) {
    if (typeof item === 'string') content[item] = jsonOf(item, fields[item]);
    else if (typeof item === 'function') Object.assign(content, item(owner));
    else {
      for (const [name, nested] of Object.entries(item as Record<string, readonly unknown[]>))
        content[name] = shownOf(fields[name], nested);
    }
  }
  return content;
}

/** Returns a plain field in the form that the other JSON documents give it. */
function jsonOf(name: string, value: unknown): unknown {
  if (value === null || value === undefined) return value;
  if (name === 'labels' || name === 'annotations') return labelsObject(value as Labels);
  if (name === 'matchers') return (value as readonly Matcher[]).map(matcherText);
  if (name === 'actor') return actorText(value as Actor);
  return /^(at|tick)$|At$/.test(name) ? timeOrNull(value as number) : value;
}
