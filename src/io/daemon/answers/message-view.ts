/** Works out what a message with buttons must show now: who has its alerts, and whether they are over. */

import { LINK_LIFETIME_MS } from '#base/lib/ack-links.ts';
import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { capitalized } from '#base/lib/text/capitalized.ts';
import { endedBy, endingOf, type Ending } from '#base/lib/text/endings.ts';
import { raisedSeverityOf } from '#base/lib/text/intake-text.ts';
import { COMMENT_MAX, oneLine } from '#base/lib/text/message-words.ts';
import type { AnswerAction } from '#base/ports/answers.ts';
import type { LogTime } from '#base/ports/node.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { firingInMessage, indexOfNotification } from '#fold/alerting/answers/messages.ts';
import { isOver } from '#fold/alerting/life-cycle/successors.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { dipEndOf } from '#fold/alerting/on-call/dips.ts';
import { mostUrgent, OPEN, standingOf, type Standing } from '#service/queries/alerts/standing.ts';
import type { Alert, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Message } from '#state/tables/on-call/answers.ts';
import { stillAnnounced } from './coverage.ts';
import { minuteText, namesText } from './wording.ts';

export interface MessageView {
  /** The status line. Empty if the message is still true as it was sent. */
  readonly status: string;
  readonly actions: readonly AnswerAction[];
  /** The alerts that were firing in the message, and are over now. */
  readonly over: ReadonlySet<string>;
  /** True if an alert of the message fires, and no person has answered it with an acknowledgement or a silence. */
  readonly hasUnansweredAlert: boolean;
  /** True if all alerts are over, and a return of any of them would get a new message. */
  readonly isFinal: boolean;
}

export interface Moment extends StateAtTime {
  /** How far the cluster's wall clock is ahead of log time. */
  readonly offsetMs: number;
  readonly suppressions: Suppressions;
}

/** Prepares what the views of all messages share. `localTimeIn` takes a time of the wall clock. */
export function* momentOf(
  state: State,
  { at: now, offsetMs }: LogTime,
  localTimeIn: LocalTimeIn,
): Interruptible<Moment> {
  const at: StateAtTime = {
    state,
    now,
    localTimeIn: (time, zone) => localTimeIn(time + offsetMs, zone),
  };
  return { ...at, offsetMs, suppressions: yield* Suppressions.at(at) };
}

/** The words of the status line for each ending: if all alerts have ended in that way, and if only some have. */
const ENDED_STATUSES: readonly (readonly [ending: Ending, all: string, some?: string])[] = [
  ['resolved', 'Resolved'],
  ['unknown', 'No longer firing'],
  ['expired', 'No longer reported by the sender'],
  ['page expired', 'Expired, not closed within a day'],
  ['test expired', 'Test ended without an answer'],
  ['edited', 'Ended by a change of the configuration'],
  ['forgotten', 'Series forgotten', 'ended, series forgotten'],
  ['closed', 'Closed'],
];

/** The status line counts the firing alerts of these kinds, in this order. An open alert is as the message has described it. */
const SHOWN_KINDS = ['acknowledged', 'held', 'silenced', 'inhibited', 'muted'] as const;

export function* viewOf(moment: Moment, id: string, message: Message): Interruptible<MessageView> {
  const { now, offsetMs, state } = moment;
  const index = indexOfNotification(id);
  const over = new Set<string>();
  let announced: ReadonlySet<string> | undefined;
  /** How each alert stands that still fires. */
  const firing: Standing[] = [];
  /** For each ending, one item for each alert: the person who has ended the alert, if anybody has. */
  const ended = new Map<Ending, (string | undefined)[]>();
  // Once its row is gone, nothing says whether the alert of an intake has recovered, has expired or was closed.
  const withoutRow = message.alerts.some(({ labels }) => isOfIntake(labels))
    ? 'unknown'
    : 'resolved';
  /** The present severity of each alert whose sender has raised its severity since the message. */
  const risen: string[] = [];
  let firingAgain = 0;
  let mayReturn = false;
  const listed = firingInMessage(message, get(state.notifications, id));
  for (const fingerprint of listed) {
    yield;
    const alert = get(state.alerts, fingerprint);
    if (alert === undefined || isOver(alert)) {
      over.add(fingerprint);
      addToList(ended, alert === undefined ? withoutRow : endingOf(alert), endedBy(alert));
      mayReturn ||= alert !== undefined && (alert.groups.length > 0 || now < dipEndOf(alert));
      continue;
    }
    const hasFiredAgain = (alert.firedIndex ?? 0) >= index;
    if (hasFiredAgain && !(announced ??= new Set(stillAnnounced(state, id))).has(fingerprint)) {
      firingAgain++;
      continue;
    }
    firing.push(yield* standingThroughEdits(moment, fingerprint, alert));
    const raised = raisedSeverityOf(state, alert);
    if (raised !== null) risen.push(raised);
  }
  const total = listed.length;
  const part = (count: number, all: string, some: string): readonly string[] =>
    count === 0 ? [] : [count === total ? all : `${count} of ${total} alerts ${some}`];
  const by = (authors: readonly string[], all: string, some: string): readonly string[] =>
    part(authors.length, `${all} by ${namesText(authors)}`, `${some} by ${namesText(authors)}`);
  const byKind = Map.groupBy(firing, ({ kind }) => kind);
  const acknowledged = byKind.get('acknowledged') ?? [];
  const comment = acknowledged
    .map(({ ack }) => oneLine(ack?.comment ?? '', COMMENT_MAX))
    .find(Boolean);
  const again = 'again, which this message does not cover';
  const status = [
    ...ENDED_STATUSES.flatMap(([ending, all, some = all.toLowerCase()]) => {
      const items = ended.get(ending) ?? [];
      const authors = items.filter((author) => author !== undefined);
      return authors.length > 0 ? by(authors, all, some) : part(items.length, all, some);
    }),
    ...part(risen.length, `Severity rose to ${namesText(risen)}`, `rose to ${namesText(risen)}`),
    ...part(firingAgain, `Firing ${again}`, `firing ${again}`),
    ...SHOWN_KINDS.flatMap((kind) => {
      const some = byKind.get(kind) ?? [];
      const authors = some.map((each) => each.by);
      return by(authors, capitalized(kind), kind).map((text) => text + remarksOn(some, offsetMs));
    }),
    ...(comment === undefined ? [] : [`comment: ${comment}`]),
  ].join('; ');
  const hasAuthor = firing.some(({ ack }) => ack !== undefined);
  const unsilenced = firing.filter(({ silence }) => silence === undefined);
  const offered: Readonly<Record<AnswerAction, boolean>> = {
    acknowledge: acknowledged.length < firing.length,
    take: hasAuthor,
    unacknowledge: hasAuthor,
    escalate: message.onCall?.escalation !== undefined && unsilenced.length > 0,
    silence: unsilenced.length > 0,
  };
  const isExpired = now - message.decidedAt > LINK_LIFETIME_MS;
  const all = Object.keys(offered) as readonly AnswerAction[];
  const actions = isExpired ? [] : all.filter((each) => offered[each]);
  const hasUnansweredAlert = unsilenced.some(({ ack }) => ack === undefined);
  return { status, actions, over, hasUnansweredAlert, isFinal: over.size === total && !mayReturn };
}

/** Says of some alerts of one kind when their first hold ends, and how many of them are silenced as well. */
function remarksOn(some: readonly Standing[], offsetMs: number): string {
  const firstEnd = some.reduce((at, { ack }) => Math.min(at, ack?.expiresAt ?? at), Infinity);
  const until = some[0]?.kind === 'held' ? ` until ${minuteText(firstEnd + offsetMs)}` : '';
  const silenced = some.filter(({ ack, silence }) => ack && silence).length;
  if (silenced === 0) return until;
  return `${until} (${silenced < some.length ? `${silenced} of them ` : ''}also silenced)`;
}

/** An alert that an edit has replaced stands like the successor that needs attention most. Without a successor, it is open. */
function* standingThroughEdits(
  moment: Moment,
  fingerprint: string,
  alert: Alert,
): Interruptible<Standing> {
  const standings: Standing[] = [];
  const chain = new Set(alert.replacedBy ?? [fingerprint]);
  // Successors that are added during this loop are visited too.
  for (const key of chain) {
    const { labels = [], replacedBy = [] } = get(moment.state.alerts, key) ?? {};
    for (const next of replacedBy) chain.add(next);
    yield* moment.suppressions.lookInto(labels);
    standings.push(standingOf(moment, moment.suppressions, key));
  }
  return mostUrgent(standings.filter(({ kind }) => kind !== 'over'))[0] ?? OPEN;
}
