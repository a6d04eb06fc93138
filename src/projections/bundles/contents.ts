/**
 * Builds the content of a bundle: its alerts, in sets of alike alerts. The bundle names the first sets, and only counts
 * the other alerts.
 */

import { labelValue } from '../../commands/labels.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '../../commands/input/intakes.ts';
import { BUNDLE } from '../../commands/notifications/decisions.ts';
import { rankOfSeverity } from '../intakes/severities.ts';
import { isOver } from '../life-cycle/successors.ts';
import type { NotificationContent } from '../notifications/creation.ts';
import { escalatesIn } from '../on-call/directory.ts';
import { likenessKey, likenessOf } from '../on-call/held-alerts.ts';
import { isResolution } from '../on-call/urgency.ts';
import type { Notification, NotifiedAlert } from '../state.ts';
import { groupByInSteps } from '../store/collections.ts';
import { sortInSteps, type Steps } from '../store/steps.ts';
import { BUNDLED_STATES, type BundledSet, type OnCallContext } from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';
import { allowanceKindOf } from './allowances.ts';

/** The most sets that a bundle names. More would not fit into an SMS, and nobody could follow them in a call. */
const NAMED_SETS_MAX = 5;
/** The most alerts of a set whose labels and annotations a bundle keeps for its text. */
const EXAMPLES_MAX = 3;
/** This many characters of a summary tell the problems of an intake apart. */
const PROBLEM_MAX = 160;

/** An alert of a waiting notification, as it is now. */
export interface BundledAlert extends Pick<BundledSet, 'author' | 'state'> {
  readonly alert: NotifiedAlert;
}

/** Returns the alerts of a waiting notification that are still worth a message. The result is empty if none is. */
export function* bundledAlertsOf(
  tx: Transaction,
  row: Notification,
): Steps<readonly BundledAlert[]> {
  const isQuiet = allowanceKindOf(row) === 'quiet';
  // A page that was decided although all its alerts were acknowledged, as for a fallback, is still owed.
  const tellsOfAcks = isQuiet || row.onCall?.acknowledged?.length === row.firing.length;
  const group = tx.get('groups', row.group);
  const isOfPolicy = group !== undefined && row.receiver !== group.receiver;
  const [firing, ended]: [BundledAlert[], BundledAlert[]] = [[], []];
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
  readonly alerts: NotifiedAlert[];
}

/** Returns the content of the bundle of `rows`, which have these `alerts`. Both lists begin with the longest wait. */
export function* bundleContent(
  tx: Transaction,
  rows: readonly [Notification, ...Notification[]],
  alerts: readonly BundledAlert[],
): Steps<NotificationContent> {
  const [{ integration, receiver }] = rows;
  const isQuiet = allowanceKindOf(rows[0]) === 'quiet';
  const counts = { open: 0, held: 0, acknowledged: 0, resolved: 0, ended: 0 };
  const all = yield* setsOf(tx, alerts);
  const chosen = yield* setsToName(all.filter((set) => isQuiet || !hasEnded(set)));
  const [firing, resolved, unnamed]: [string[], string[], string[]] = [[], [], []];
  for (const set of all) {
    const isNamed = chosen.includes(set);
    counts[set.state] += set.alerts.length;
    if (hasEnded(set) ? !isNamed : set.state === 'acknowledged' && isQuiet) continue;
    const list = hasEnded(set) ? resolved : isNamed ? firing : unnamed;
    for (const { fingerprint } of set.alerts) yield void list.push(fingerprint);
  }
  const named: AlertSet[] = [];
  for (const [i, set] of chosen.entries())
    named.push(...(yield* byProblem(set, NAMED_SETS_MAX - named.length - (chosen.length - i - 1))));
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

/** Returns the sets of alike alerts: the open alerts first, then the gravest, then the smallest, then the oldest. */
function* setsOf(tx: Transaction, alerts: readonly BundledAlert[]): Steps<readonly AlertSet[]> {
  const sets = new Map<string, AlertSet>();
  // An alert can be in several groups, and so in several notifications.
  const seen = new Set<string>();
  for (const { alert, ...status } of alerts) {
    yield;
    if (seen.has(alert.fingerprint)) continue;
    seen.add(alert.fingerprint);
    const likeness = likenessOf(tx, { labels: alert.labels });
    const key = JSON.stringify([status.state, status.author, likenessKey(likeness)]);
    const { alertname, severity } = likeness;
    const set = sets.get(key) ?? { ...status, alertname, gravity: gravityOf(severity), alerts: [] };
    sets.set(key, set);
    set.alerts.push(alert);
  }
  return yield* sortInSteps(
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
 * Returns the sets that a bundle names, in their given order. Among equally urgent sets, each `alertname` gets a place
 * before any gets a second. Otherwise one problem in five namespaces would hide all other problems.
 */
function* setsToName(sets: readonly AlertSet[]): Steps<readonly AlertSet[]> {
  const turns = new Map<string, number>();
  const ranked: { set: AlertSet; turn: number; place: number }[] = [];
  for (const [place, set] of sets.entries()) {
    const key = `${set.state} ${set.gravity} ${set.alertname}`;
    const turn = turns.get(key) ?? 0;
    turns.set(key, turn + 1);
    yield void ranked.push({ set, turn, place });
  }
  const sorted = yield* sortInSteps(
    ranked,
    (a, b) => compareUrgency(a.set, b.set) || a.turn - b.turn || a.place - b.place,
  );
  const first = sorted.slice(0, NAMED_SETS_MAX).sort((a, b) => a.place - b.place);
  return first.map(({ set }) => set);
}

/**
 * Divides a set into at most `lines` parts, because the alerts of an intake can be about different problems. The rarest
 * problems get a part each. The last part has all other alerts, and begins with the most common problem.
 */
function* byProblem(set: AlertSet, lines: number): Steps<readonly AlertSet[]> {
  const problems = yield* groupByInSteps(set.alerts, problemOf);
  const parts = yield* sortInSteps([...problems.values()], (a, b) => a.length - b.length);
  const rest = parts
    .slice(lines - 1)
    .reverse()
    .flat();
  return [...parts.slice(0, lines - 1), rest]
    .filter(({ length }) => length > 0)
    .map((alerts) => ({ ...set, alerts }));
}

/** Returns the summary of an intake's alert without the words that have a digit, which usually name a host or a value. */
function problemOf({ annotations, labels }: NotifiedAlert): string {
  const isUnnamed =
    labelValue(labels, INTAKE_ID_LABEL) !== '' &&
    labelValue(labels, INTAKE_LABEL) === labelValue(labels, 'alertname');
  if (!isUnnamed) return '';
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
