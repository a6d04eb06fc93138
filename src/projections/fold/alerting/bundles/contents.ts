/**
 * Builds the content of a bundle: its alerts, in one set for each problem. The bundle names the first sets, and only
 * counts the other alerts.
 */

import { hasBorrowedName } from '#commands/input/intakes.ts';
import { labelValue } from '#commands/labels.ts';
import { BUNDLE } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import { groupByInterruptibly } from '#state/store/collections.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import {
  BUNDLED_STATES,
  type BundledSet,
  type OnCallContext,
} from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { summaryWithoutMachine } from '../alerts/any-machine.ts';
import { rankOfSeverity } from '../alerts/severity-ranks.ts';
import { isOver } from '../life-cycle/successors.ts';
import type { NotificationContent } from '../notifications/creation.ts';
import { escalatesIn } from '../on-call/directory.ts';
import { isResolution } from '../on-call/urgency.ts';
import { allowanceKindOf } from './allowances.ts';
import { newsTestOf } from './news.ts';
import {
  hasSpaceFor,
  problemKeyOf,
  shortestLineOf,
  statePrefixOf,
  tellingLabelsOf,
  type Medium,
} from './problems.ts';

/** The most sets that a bundle names. More would not fit into an SMS, and nobody could follow them in a call. */
const NAMED_SETS_MAX = 5;
/** The most alerts of a set whose labels and annotations a bundle keeps for its text. */
const EXAMPLES_MAX = 3;
/** Without the fold rule `bundledProblems`, this many characters of a summary tell the problems of an intake apart. */
const PROBLEM_MAX = 160;

/** An alert of a waiting notification, as it is now. */
export interface BundledAlert extends Pick<BundledSet, 'author' | 'state'> {
  readonly alert: NotifiedAlert;
}

/** Returns the alerts of a waiting notification that are still worth a message. The result is empty if none is. */
export function* bundledAlertsOf(
  tx: Transaction,
  row: Notification,
): Interruptible<readonly BundledAlert[]> {
  const isQuiet = allowanceKindOf(row) === 'quiet';
  // A page that was decided although all its alerts were acknowledged, as for a fallback, is still owed.
  const tellsOfAcks = isQuiet || row.onCall?.acknowledged?.length === row.firing.length;
  const group = tx.get('groups', row.group);
  const isOfPolicy = group !== undefined && row.receiver !== group.receiver;
  const firing: BundledAlert[] = [];
  const ended: BundledAlert[] = [];
  for (const alert of row.alerts) {
    yield;
    const now = tx.get('alerts', alert.fingerprint);
    const ack = tx.get('acks', alert.fingerprint);
    if (now === undefined || isOver(now)) {
      const state = now?.unrecovered === undefined ? 'resolved' : 'ended';
      if (alert.resolved) ended.push({ alert, state });
    } else if (
      alert.resolved ||
      isResolution(row.reason) ||
      (isOfPolicy && !escalatesIn(now, group))
    ) {
      continue;
    } else if (ack === undefined) {
      firing.push({ alert, state: 'open' });
    } else if (tellsOfAcks) {
      const state = ack.isHeld === true ? 'held' : 'acknowledged';
      firing.push({ alert, state, author: ack.author });
    }
  }
  // A resolution alone must not wake anybody. The next tick sends it quietly.
  return isQuiet || firing.length > 0 ? firing.concat(ended) : [];
}

interface AlertSet extends Pick<BundledSet, 'author' | 'state'> {
  readonly alertname: string;
  readonly gravity: number;
  readonly alerts: [NotifiedAlert, ...NotifiedAlert[]];
}

/** Returns the content of the bundle of `rows`, which have these `alerts`. Both lists begin with the longest wait. */
export function* bundleContent(
  tx: Transaction,
  rows: readonly [Notification, ...Notification[]],
  alerts: readonly BundledAlert[],
  medium: Medium,
): Interruptible<NotificationContent> {
  const [{ integration, receiver }] = rows;
  const isQuiet = allowanceKindOf(rows[0]) === 'quiet';
  const counts = { open: 0, held: 0, acknowledged: 0, resolved: 0, ended: 0 };
  const all = yield* setsOf(tx, alerts);
  const candidates = all.filter((set) => isQuiet || !hasEnded(set));
  const isNews = newsTestOf(tx, isQuiet ? undefined : tx.get('allowances', integration)?.pages);
  const ranked = (yield* rankedSets(tx, candidates, isNews)).slice(0, NAMED_SETS_MAX);
  const isByProblem = hasRule(tx, 'bundledProblems');
  const fitting = isByProblem ? setsThatFit(tx, ranked, medium) : ranked;
  const chosen = candidates.filter((set) => fitting.includes(set));
  const firing: string[] = [];
  const resolved: string[] = [];
  const unnamed: string[] = [];
  for (const set of all) {
    const isNamed = chosen.includes(set);
    counts[set.state] += set.alerts.length;
    if (hasEnded(set) ? !isNamed : set.state === 'acknowledged' && isQuiet) continue;
    const list = hasEnded(set) ? resolved : isNamed ? firing : unnamed;
    for (const { fingerprint } of set.alerts) {
      list.push(fingerprint);
      yield;
    }
  }
  const named = isByProblem ? chosen : yield* onSpareLines(chosen);
  const examples = named.map((set) => set.alerts.slice(0, EXAMPLES_MAX));
  const sets = named.map(({ alerts: { length }, author, state }, i): BundledSet => {
    const fingerprints = (examples[i] ?? []).map(({ fingerprint }) => fingerprint);
    return {
      state,
      count: length,
      examples: fingerprints,
      ...(author !== undefined && { author }),
    };
  });
  return {
    group: '',
    groupText: BUNDLE,
    groupLabels: [],
    receiver,
    integration,
    reason: BUNDLE,
    alerts: examples.flat(),
    firing,
    resolved,
    unnamed,
    onCall: {
      ...sharedContext(rows),
      person: receiver,
      ...(isQuiet && { isQuiet }),
      bundle: { sets, counts },
    },
  };
}

/** Returns one set for each problem: the open alerts first, then the gravest, then the smallest, then the oldest. */
function* setsOf(
  tx: Transaction,
  alerts: readonly BundledAlert[],
): Interruptible<readonly AlertSet[]> {
  const sets = new Map<string, AlertSet>();
  // An alert can be in several groups, and so in several notifications.
  const seen = new Set<string>();
  for (const { alert, ...status } of alerts) {
    yield;
    if (seen.has(alert.fingerprint)) continue;
    seen.add(alert.fingerprint);
    const key = JSON.stringify([status.state, status.author, problemKeyOf(tx, alert)]);
    if (sets.get(key)?.alerts.push(alert) !== undefined) continue;
    const gravity = gravityOf(labelValue(alert.labels, 'severity'));
    const alertname = labelValue(alert.labels, 'alertname');
    sets.set(key, { ...status, alertname, gravity, alerts: [alert] });
  }
  return yield* sortInterruptibly(
    [...sets.values()],
    (a, b) => compareUrgency(a, b) || a.alerts.length - b.alerts.length,
  );
}

function compareUrgency(a: AlertSet, b: AlertSet): number {
  return BUNDLED_STATES.indexOf(a.state) - BUNDLED_STATES.indexOf(b.state) || b.gravity - a.gravity;
}

function hasEnded({ state }: AlertSet): boolean {
  return state === 'resolved' || state === 'ended';
}

/**
 * Returns the sets in the order in which they get a line. Among equally urgent sets, news comes first. Then each `alertname`
 * gets a line before any gets a second, and within an `alertname` each summary of an intake does. Otherwise one alert in five
 * namespaces, or on five unlike hosts, would hide all other problems.
 */
function* rankedSets(
  tx: Transaction,
  sets: readonly AlertSet[],
  isNews: (alert: NotifiedAlert) => boolean,
): Interruptible<readonly AlertSet[]> {
  const known = new Set<AlertSet>();
  for (const set of sets) {
    if (!isNews(set.alerts[0])) known.add(set);
    yield;
  }
  const nameOf = (set: AlertSet): string =>
    `${known.has(set)} ${set.state} ${set.gravity} ${set.alertname}`;
  const bySummary = hasRule(tx, 'sameProblem')
    ? yield* inTurns(sets, (set) => `${nameOf(set)}\n${summaryWithoutMachine(set.alerts[0])}`)
    : sets;
  return yield* sortInterruptibly(
    yield* inTurns(bySummary, nameOf),
    (a, b) => compareUrgency(a, b) || Number(known.has(a)) - Number(known.has(b)),
  );
}

/** Returns the first set of each key, then the second set of each key, and so on. Within a turn, the sets keep their order. */
function* inTurns(
  sets: readonly AlertSet[],
  keyOf: (set: AlertSet) => string,
): Interruptible<readonly AlertSet[]> {
  const counts = new Map<string, number>();
  const turns: AlertSet[][] = [];
  for (const set of sets) {
    const key = keyOf(set);
    const turn = counts.get(key) ?? 0;
    counts.set(key, turn + 1);
    (turns[turn] ??= []).push(set);
    yield;
  }
  return turns.flat();
}

/**
 * Returns as many of the first sets as the message has space for, and at least one. A set gets no line that would only
 * repeat an earlier line, because the reader could not know what the answer covers.
 */
function setsThatFit(
  tx: Transaction,
  sets: readonly AlertSet[],
  medium: Medium,
): readonly AlertSet[] {
  const telling = tellingLabelsOf(
    tx,
    sets.map((set) => set.alerts[0]),
  );
  const lineOf = (set: AlertSet): string =>
    statePrefixOf(set) + shortestLineOf(set.alerts.length, set.alerts[0], telling);
  const distinct = hasRule(tx, 'sameProblem')
    ? sets.filter((set) => sets.find((first) => lineOf(first) === lineOf(set)) === set)
    : sets;
  const lines = distinct.map(lineOf);
  return distinct.filter((_, i) => i === 0 || hasSpaceFor(medium, lines.slice(0, i + 1)));
}

type Line = Omit<AlertSet, 'alerts'> & { readonly alerts: readonly NotifiedAlert[] };

/** Without the fold rule `bundledProblems`, a set of an intake can have several problems. Gives them the spare lines. */
function* onSpareLines(chosen: readonly AlertSet[]): Interruptible<readonly Line[]> {
  const named: Line[] = [];
  for (const [i, set] of chosen.entries())
    named.push(...(yield* byProblem(set, NAMED_SETS_MAX - named.length - (chosen.length - i - 1))));
  return named;
}

/**
 * Divides a set into at most `lines` parts. The rarest problems get a part each. The last part has all other alerts, and
 * begins with the most common problem.
 */
function* byProblem(set: AlertSet, lines: number): Interruptible<readonly Line[]> {
  const problems = yield* groupByInterruptibly(set.alerts, wordsOf);
  const parts = yield* sortInterruptibly([...problems.values()], (a, b) => a.length - b.length);
  const rest = parts
    .slice(lines - 1)
    .reverse()
    .flat();
  return [...parts.slice(0, lines - 1), rest]
    .filter(({ length }) => length > 0)
    .map((alerts) => ({ ...set, alerts }));
}

/** Returns the summary of an intake's alert without the words that have a digit, which usually name a host or a value. */
function wordsOf({ annotations, labels }: NotifiedAlert): string {
  if (!hasBorrowedName(labels)) return '';
  const words = labelValue(annotations, 'summary').slice(0, PROBLEM_MAX).split(' ');
  const host = labelValue(labels, 'host');
  return words.filter((word) => word !== host && !/\d/.test(word)).join(' ');
}

/** An alert with an unknown or missing severity has paged, so it counts as critical. */
function gravityOf(severity: string): number {
  return rankOfSeverity(severity) || rankOfSeverity('critical');
}

/** Returns the first policy of the notifications, and the step if it is the same in all of them. */
function sharedContext(rows: readonly Notification[]): OnCallContext {
  const { escalation, round, step } = rows.find(({ onCall }) => onCall?.escalation)?.onCall ?? {};
  if (escalation === undefined) return {};
  const isShared = rows.every(
    ({ onCall }) =>
      onCall?.escalation === escalation && onCall.round === round && onCall.step === step,
  );
  return isShared && round !== undefined && step !== undefined
    ? { escalation, round, step }
    : { escalation };
}
