/**
 * Builds the content of a bundle: its alerts, in sets of alike alerts. The bundle names the first sets, and only counts
 * the other alerts.
 */

import { BUNDLE } from '../../commands/notifications/decisions.ts';
import { rankOfSeverity } from '../intakes/severities.ts';
import { isOver } from '../life-cycle/successors.ts';
import type { NotificationContent } from '../notifications/creation.ts';
import { likenessKey, likenessOf } from '../on-call/held-alerts.ts';
import { isResolution } from '../on-call/urgency.ts';
import type { Notification, NotifiedAlert } from '../state.ts';
import { sortInSteps, type Steps } from '../store/steps.ts';
import {
  BUNDLED_STATES,
  type BundledSet,
  type BundledState,
  type OnCallContext,
} from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';
import { allowanceKindOf } from './allowances.ts';

/** The most sets that a bundle names. More would not fit into an SMS, and nobody could follow them in a call. */
const NAMED_SETS_MAX = 5;
/** The most alerts of a set whose labels and annotations a bundle keeps for its text. */
const EXAMPLES_MAX = 3;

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
  const [firing, ended]: [BundledAlert[], BundledAlert[]] = [[], []];
  for (const alert of row.alerts) {
    yield;
    const now = tx.get('alerts', alert.fingerprint);
    const ack = tx.get('acks', alert.fingerprint);
    if (now === undefined || isOver(now)) {
      const state = now?.unrecovered === undefined ? 'resolved' : 'ended';
      if (alert.resolved) ended.push({ alert, state });
    } else if (alert.resolved || isResolution(row.reason)) {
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
  const named: AlertSet[] = [];
  const [firing, resolved, unnamed]: [string[], string[], string[]] = [[], [], []];
  for (const set of yield* setsOf(tx, alerts)) {
    const hasEnded = set.state === 'resolved' || set.state === 'ended';
    const isNamed = named.length < NAMED_SETS_MAX && (isQuiet || !hasEnded);
    if (isNamed) named.push(set);
    counts[set.state] += set.alerts.length;
    if (hasEnded ? !isNamed : set.state === 'acknowledged' && isQuiet) continue;
    const list = hasEnded ? resolved : isNamed ? firing : unnamed;
    for (const { fingerprint } of set.alerts) yield void list.push(fingerprint);
  }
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
    const set = sets.get(key) ?? { ...status, gravity: gravityOf(likeness.severity), alerts: [] };
    sets.set(key, set);
    set.alerts.push(alert);
  }
  const order = (state: BundledState): number => BUNDLED_STATES.indexOf(state);
  return yield* sortInSteps(
    [...sets.values()],
    (a, b) =>
      order(a.state) - order(b.state) || b.gravity - a.gravity || a.alerts.length - b.alerts.length,
  );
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
