/**
 * Says in sentences what has changed for a user between two states.
 *
 * Only what this file lists can count as bookkeeping. A table that it does not list gets a line with the changed fields,
 * so a new table is shown until somebody decides otherwise.
 */

import { counted } from '#base/lib/text/counted.ts';
import { ENDING_WORDS, endingOf } from '#base/lib/text/endings.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { COMMENT_MAX, listText, oneLine } from '#base/lib/text/message-words.ts';
import { actorText } from '#commands/actor.ts';
import { scopesOfStored } from '#commands/cluster/roles.ts';
import { singular } from '#commands/config/definitions.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import { isSameData } from '#log/codec.ts';
import { changesBetween } from '#replay/timeline/configuration-changes.ts';
import { readableReason } from '#service/queries/wording/names.ts';
import type { PagedTable } from '#state/store/paged-table.ts';
import { get, type Table } from '#state/store/table.ts';
import type { State, TableName } from '#state/tables.ts';
import type { Alert } from '#state/tables/alerts.ts';
import type { Group } from '#state/tables/groups.ts';
import { heartbeatState } from '#state/tables/heartbeats.ts';
import type { Change } from './snapshot-change.ts';
import { StateNames } from './snapshot-names.ts';
import { phasesIn, phasesOf } from './snapshot-phases.ts';

export interface Described {
  readonly sentences: readonly string[];
  /** The changes that no sentence describes. */
  readonly bookkeeping: readonly Change[];
  readonly names: StateNames;
}

/** The tables whose changes mean nothing to a user, or show in the sentences about another table. */
const BOOKKEEPING: ReadonlySet<string> = new Set([
  ...(['generations', 'values', 'deferred', 'seen', 'readTimes', 'undecided'] as const),
  ...(['newestPoints', 'checkEdits', 'ruleGroups', 'withheld', 'followed', 'messages'] as const),
  ...(['answers', 'digests', 'allowances', 'requests', 'foldTimers', 'flushTimers'] as const),
  ...(['scheduleTimers', 'reviewTimers', 'attemptTimers', 'heardSources'] as const),
  // The phases of their alerts are described.
  ...(['breaches', 'tracks', 'instances', 'labelSets', 'intakeAlerts', 'troubles'] as const),
] satisfies readonly TableName[]);

/** For some tables, matches the fields that change in the ordinary course of things. */
const ROUTINE_FIELDS: Readonly<Partial<Record<string, RegExp>>> = {
  alerts:
    /^(endsAt|endsByTimeout|updatedAt|wakeAt|groups|origin\.value|generatorUrl|annotations|dip|continuesUntil|ackEndOwedTo|awaitedBy|hasPausedEscalation)\b/,
  facts:
    /^(seriesCount|forgotten|checkIds|nextCheckId|editReadTime|audited|keptBrieflyAt|room|checkAlerts|notesSize|defineRequests|resumedAt|listeningSince|gaps)\b/,
  heartbeats:
    /^(since|lastPingAt|cronDueAt|awaitedRun|nextRunAfter|started|openRuns|recentPings|lastRun|wakeAt|scheduleAt)\b/,
  intakes: /^(open|lastEvent)\b/,
  senders: /^(heardAt|since|holdsUntil|readyAt|wakeAt)\b/,
  alertingRules: /^(evaluatedAt|clock|hasMore|tookMs|generatorUrl|resultAt|wakeAt|sets)\b/,
  members: /^configHash\b/,
  polls: /^polledAt\b/,
  scheduleWatches:
    /^(version|reviewAt|announced|changes|notices|beforeEdit|duty\.(changesAt|told))\b/,
} satisfies Partial<Record<TableName, RegExp>>;

type RowOf<Rows> =
  Rows extends Table<infer Row> ? Row : Rows extends PagedTable<infer Row> ? Row : Rows;

/** A row in both states. It is undefined in the state that lacks it. */
interface Sides<Row> {
  readonly key: string;
  readonly before?: Row | undefined;
  readonly after?: Row | undefined;
}

/** Returns the sentences about a row. No sentence means bookkeeping, and null means that the changed fields are listed. */
type Describe<Row> = (
  row: Sides<Row>,
  names: StateNames,
  to: State,
  from: State,
) => readonly string[] | null;

/** The tables that have sentences of their own. The sentences are printed in this order. */
const DESCRIBERS: { readonly [Name in TableName]?: Describe<RowOf<State[Name]>> } = {
  alerts: ({ after, before, key }, names) => {
    if (after === undefined) return [];
    if (before?.resolved === false && !after.resolved && before.startsAt !== after.startsAt)
      return [`${names.alert(key)}: ended, and fires again since ${names.time(after.startsAt)}`];
    if (before?.resolved !== false && after.resolved && before?.startsAt !== after.startsAt)
      return [`${names.alert(key)}: fired and ${endingText(after)} in between`];
    return before?.resolved === after.resolved ? null : [];
  },
  acks: ({ after, before, key }, names) => {
    const alert = names.alert(key);
    if (after === undefined) return [`${alert}: no longer acknowledged by ${before?.author}`];
    if (
      before?.author === after.author &&
      before.expiresAt === after.expiresAt &&
      before.at === after.at
    )
      return [];
    const how = after.isHeld === true ? 'held for' : 'acknowledged by';
    const until = after.expiresAt === 0 ? '' : ` until ${names.time(after.expiresAt)}`;
    return [`${alert}: ${how} ${after.author}${until}${quoted(after.comment)}`];
  },
  notes: ({ after, before, key }, names, to) => {
    // Notes that are forgotten together with their alert are bookkeeping.
    const removed = get(to.alerts, key) ? missingIn(after?.notes, before?.notes) : [];
    const added = missingIn(before?.notes, after?.notes);
    return [
      ...removed.map(({ author }) => `a note by ${author} was removed`),
      ...added.map(({ author, text }) => `note by ${author}${quoted(text)}`),
    ].map((text) => `${names.alert(key)}: ${text}`);
  },
  groups: ({ after, before, key }, names) => {
    const old = stepText(before);
    const now = stepText(after);
    const policy = (after?.escalation ?? before?.escalation)?.name;
    return old === now ? [] : [`${names.group(key)}: escalation ${policy}: ${old} → ${now}`];
  },
  silences: ({ after, before, key }, names) => {
    const silence = `silence ${names.silence(key)}`;
    if (after === undefined) return [`${silence}: has ended, and was removed`];
    const { comment, createdBy, endsAt, startsAt, updatedAt } = after;
    const period = `from ${names.time(startsAt)} to ${names.time(endsAt)}`;
    if (before === undefined)
      return [`${silence}: added by ${createdBy}, ${period}${quoted(comment)}`];
    return endsAt <= updatedAt ? [`${silence}: expired early, at ${names.time(endsAt)}`] : null;
  },
  overrides: ({ after, before, key }, names) =>
    [
      ...missingIn(after?.list, before?.list).map((each) => ['removed', each] as const),
      ...missingIn(before?.list, after?.list).map((each) => ['added', each] as const),
    ].map(([verb, override]) => {
      const { absence, author, comment, endsAt, startsAt } = override;
      const what = key === '' ? `absence of ${absence?.person}` : `override of ${key}`;
      const people = peopleOfOverride(override).join(', ');
      const period = `from ${names.time(startsAt)} to ${names.time(endsAt)}`;
      const cover = people === '' ? period : `${people} on call ${period}`;
      return `${what} ${verb}: ${cover}, created by ${author}${quoted(comment)}`;
    }),
  scheduleWatches: ({ after, before, key }) => {
    const [old, now] = [before, after].map(
      (row) => row?.duty && (row.duty.people.join(', ') || 'nobody'),
    );
    return old && now && old !== now ? [`on call in ${key}: ${old} → ${now}`] : null;
  },
  config: ({ after, before }, _, { config: now }, { config: old }) => {
    // A change through the API keeps the index, and shows in the table `definitions`.
    if (!after || before?.index === after.index) return [];
    // The rows are redacted, so only the states show that a secret has changed. No sentence has the secret itself.
    const changes = old && now ? changesBetween(old.command, now.command) : [];
    const { origin } = after.command;
    return [`${origin} was applied`, ...changes].map((text) => `configuration: ${text}`);
  },
  definitions: ({ after, before }, names) => {
    const row = after ?? before;
    if (row === undefined) return [];
    const what = `${singular(row.kind)} ${row.name}`;
    if (before === undefined || after === undefined)
      return [`${what}: definition ${after === undefined ? 'deleted' : 'added'}`];
    const fields = names.differences('', jsonObject(before.text), jsonObject(after.text));
    return [`${what}: definition changed${fields && `: ${fields}`}`];
  },
  members: ({ after, before }) => {
    if (after === undefined) return before?.removed === true ? [] : null;
    if (after.removed && before?.removed !== true) return [`member ${after.name}: removed`];
    return before === undefined ? [`member ${after.name}: joined, at ${after.peer}`] : null;
  },
  heartbeats: ({ after, before, key }) => {
    const [old, now] = [before, after].map((row) => (row ? heartbeatState(row) : 'not defined'));
    const reason = after?.down ? ` (${after.down.reason})` : '';
    return old === now ? null : [`heartbeat ${key}: ${old} → ${now}${reason}`];
  },
  failures: ({ after, before, key }, names) => {
    if (after === undefined || after.count === 0)
      return (before?.count ?? 0) > 0 ? [`integration ${key}: no longer fails`] : [];
    const attempts = `${counted(after.count, 'attempt')}, last result: ${after.lastResult}`;
    return [`integration ${key}: fails since ${names.time(after.since)} (${attempts})`];
  },
  notifications: ({ after, before, key }, names) => {
    if (after === undefined || before?.status === after.status) return [];
    const about = [names.notified(after), readableReason(after.reason)].filter(Boolean).join('; ');
    const status = before === undefined ? after.status : `${before.status} → ${after.status}`;
    return [`notification ${key} to ${after.integration} (${about}): ${status}`];
  },
  audit: ({ after }, names) => {
    if (after === undefined) return [];
    const { action, actor, at, createdBy, subject } = after;
    const author = createdBy ?? (actor === null ? null : actorText(actor));
    const by = author === null ? '' : ` by ${author}`;
    return [`audit: ${action} ${names.silence(names.member(subject))}${by} at ${names.time(at)}`];
  },
  sessions: ({ after, before }) => [
    `session of ${(after ?? before)?.name}: ${after === undefined ? 'ended' : 'signed in'}`,
  ],
  accounts: ({ after, before, key }, names) => {
    if (after === undefined) return [`account of ${key}: removed`];
    const { invitation, password, role } = after;
    return [
      before === undefined && `added, with the role ${role}`,
      before !== undefined && before.role !== role && `role ${before.role} → ${role}`,
      before?.password?.id !== password?.id && (password ? 'new password' : 'no password'),
      invitation !== undefined &&
        before?.invitation?.id !== invitation.id &&
        `invited until ${names.time(invitation.expiresAt)}`,
    ].flatMap((text) => (text === false ? [] : `account of ${key}: ${text}`));
  },
  tokens: ({ after, before, key }) => {
    if (after === undefined) return [`token ${key}: revoked`];
    if (before?.at === after.at) return null;
    const verb = before === undefined ? 'made' : 'revoked and made again';
    return [`token ${key}: ${verb}, with the scopes ${scopesOfStored(after.scopes).join(', ')}`];
  },
  channelCodes: ({ after, key }) =>
    after === undefined ? [] : [`${key}: is verifying a new channel`],
  facts: ({ after, before }, names) => {
    const gaps = missingIn(before?.gaps, after?.gaps).map(
      ({ ms, until }) => `no node listened from ${names.time(until - ms)} to ${names.time(until)}`,
    );
    return gaps.length > 0 ? gaps : null;
  },
};

/**
 * Describes `changes`. Of the two states, only the tables in `NAMING_TABLES` are read. `lacksTables` says that `changes`
 * covers only some tables, so an alert that seems ok may have been pending. `listsAll` gives each alert its own
 * sentence, even if many alerts have the same change.
 */
export function describeChanges(
  changes: readonly Change[],
  [from, to]: readonly [State, State],
  zone: string | null,
  { lacksTables = false, listsAll = false } = {},
): Described {
  const old = phasesOf(changes, 'before', from);
  const now = phasesOf(changes, 'after', to);
  const alerts = new Map([...old, ...now].map(([key, [labels]]) => [key, labels]));
  const names = new StateNames([to, from], zone, alerts);
  const phases = [...alerts.keys()].flatMap((key) => {
    const after = now.get(key)?.[1];
    const before = old.get(key)?.[1] ?? (lacksTables && after === 'firing' ? 'not firing' : 'ok');
    const end = before === 'firing' ? endingText(get(to.alerts, key)) : 'ok';
    return before === after
      ? []
      : [{ key, text: `${names.alert(key)}: ${before} → ${after ?? end}` }];
  });
  const byTable = Map.groupBy(changes, ({ table }) => table);
  const sentences = [phases.sort((a, b) => (a.text < b.text ? -1 : 1))];
  const bookkeeping: Change[] = [];
  for (const table of new Set([...Object.keys(DESCRIBERS), ...byTable.keys()])) {
    // The keys of notifications and audit events are numbers in the order of the log.
    const rows = (byTable.get(table) ?? []).toSorted((a, b) => Number(a.key) - Number(b.key));
    for (const change of rows) {
      if (table === 'series' && change.change !== 'unreadable') continue;
      const own = sentencesOf(change, names, to, from);
      const a = phasesIn(change, change.before, from);
      const b = phasesIn(change, change.after, to);
      if (own.length > 0) sentences.push(own.map((text) => ({ key: change.key, text })));
      else if (isSameData(a, b)) bookkeeping.push(change);
    }
  }
  const labelsOf = (key: string): Labels | undefined =>
    alerts.get(key) ?? (get(to.alerts, key) ?? get(from.alerts, key))?.labels;
  const all = sentences.flat();
  const texts = listsAll ? all.map(({ text }) => text) : mergeAlike(all, names, labelsOf);
  return {
    sentences: [...texts, ...seriesSentences(byTable.get('series') ?? [])],
    bookkeeping,
    names,
  };
}

/** If more alerts of one name have the same change, they share a sentence, which names this many alerts. */
const ALERTS_NAMED_MAX = 3;

/** Merges the sentences that say the same about many alerts of one name. `key` is the key of the described row. */
function mergeAlike(
  sentences: readonly { readonly key: string; readonly text: string }[],
  names: StateNames,
  labelsOf: (key: string) => Labels | undefined,
): readonly string[] {
  const parts = sentences.map(({ key, text }) => {
    const title = names.alert(key);
    const name = labelValue(labelsOf(key) ?? [], 'alertname');
    const change = name !== '' && text.startsWith(`${title}: `) ? text.slice(title.length) : null;
    return { text, name, change, place: title.replace(`${name} on `, '') };
  });
  const groups = Map.groupBy(parts, (part) =>
    part.change === null ? part : part.name + part.change,
  );
  return [...groups.values()].flatMap((alike) => {
    const [first] = alike;
    if (first === undefined || alike.length <= ALERTS_NAMED_MAX)
      return alike.map(({ text }) => text);
    const places = alike.slice(0, ALERTS_NAMED_MAX).map(({ place }) => place);
    return `${first.name} ×${alike.length}${first.change} (${listText(places, alike.length)}; -o wide lists all)`;
  });
}

function sentencesOf(change: Change, names: StateNames, to: State, from: State): readonly string[] {
  const { after, before, key, pages, table } = change;
  if (pages !== undefined) return [`${table}: ${counted(pages, 'page')} cannot be compared`];
  if (BOOKKEEPING.has(table)) return [];
  const describe = DESCRIBERS[table as TableName] as Describe<unknown> | undefined;
  const own = describe?.(change, names, to, from) ?? null;
  if (own !== null) return own;
  const subject = key === table ? table : `${table} ${names.key(table, key)}`;
  if (after === undefined) return [`${subject}: removed`];
  const routine = ROUTINE_FIELDS[table];
  if (before === undefined && routine === undefined)
    return [`${subject}: added: ${names.row(table, after)}`];
  const fields = names.differences(table, before, after, routine);
  return fields === '' ? [] : [`${table === 'alerts' ? names.alert(key) : subject}: ${fields}`];
}

/** Up to this many new or forgotten series are named, because a new rack of hosts brings thousands. */
const SERIES_NAMED_MAX = 5;

function seriesSentences(changes: readonly Change[]): string[] {
  return (['after', 'before'] as const).flatMap((side) => {
    const all = changes.flatMap((change) => (change[side] as string | undefined) ?? []);
    const list = listText(all.slice(0, SERIES_NAMED_MAX), all.length);
    return all.length === 0 ? [] : [`series ${side === 'after' ? 'added' : 'forgotten'}: ${list}`];
  });
}

/** Says how an alert has ended. If the state no longer has the alert, it is not known whether the alert has recovered. */
function endingText(alert: Alert | undefined): string {
  if (alert?.replacedBy !== undefined) return 'replaced';
  return ENDING_WORDS[endingOf(alert?.resolved === true ? alert : undefined)];
}

function stepText(group: Group | undefined): string {
  if (group?.escalation === undefined) return 'not running';
  const { pause, round, step } = group.escalation;
  return `step ${step}${round > 1 ? ` of round ${round}` : ''}${pause ? ', paused' : ''}`;
}

/** Returns the items of `items` that `list` does not have. */
function missingIn<Item>(list: readonly Item[] = [], items: readonly Item[] = []): readonly Item[] {
  return items.filter((item) => !list.some((each) => isSameData(each, item)));
}

function quoted(comment: string): string {
  return comment === '' ? '' : `: "${oneLine(comment, COMMENT_MAX)}"`;
}
