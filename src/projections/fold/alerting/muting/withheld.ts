/**
 * Counts what each silence has withheld. Every decision lists the causes of its muted alerts, and they are tallied here
 * by silence.
 *
 * A row lasts as long as its silence, lists a limited number of alerts, and is written once per decision. For speed, it
 * is written directly.
 */

import { labelsText } from '#commands/labels.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import type { Flush, Muted } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { routeOfGroup } from '#state/match/routing.ts';
import type { Group, Withheld, WithheldAlert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Transaction } from '#state/transaction.ts';

/** The number of most recently withheld alerts that a row lists. */
export const WITHHELD_NAMED = 20;
/** The most characters of an alert's labels that are stored. That is enough to recognize the alert. */
const LABELS_MAX = 256;

/** The row of a silence that has withheld nothing. */
export const NOTHING_WITHHELD: Withheld = {
  alerts: 0,
  decisions: 0,
  firstAt: 0,
  lastAt: 0,
  latest: {},
};

/** Adds to each silence's counts what it withheld in one decision. `group` is the group's row before the decision. */
export function countWithheld(tx: Transaction, flush: Flush, group: Group): void {
  const { muted } = flush;
  if (muted.length === 0 || !hasRule(tx, 'withheldCounts')) return;
  const before = bySilence(group.last?.muted ?? []);
  for (const [silence, fingerprints] of bySilence(muted)) {
    // The silence may have been removed since the leader decided.
    if (tx.get('silences', silence) === undefined) continue;
    const row = tx.get('withheld', silence) ?? NOTHING_WITHHELD;
    const known = before.get(silence) ?? new Set();
    const counted = withMore(tx, row, fingerprints, known);
    // Count notifications only if they were counted from the row's start. A count that began later would be too low.
    const isCounted = row.decisions === 0 || row.notifications !== undefined;
    if (!isCounted || !hasRule(tx, 'withheldNotifications')) {
      tx.put('withheld', silence, counted);
      continue;
    }
    const more = notificationsOf(tx, flush, group, fingerprints, known);
    tx.put('withheld', silence, { ...counted, notifications: (row.notifications ?? 0) + more });
  }
}

/**
 * Returns how many notifications a silence has prevented in this decision: one for each integration to which a withheld
 * alert is new, or whose repeat is due. Counting every tick would be wrong, because most ticks send nothing anyway.
 */
function notificationsOf(
  tx: Transaction,
  { verdicts }: Flush,
  group: Group,
  withheld: Fingerprints,
  known: Fingerprints,
): number {
  const fresh = [...withheld].filter((each) => !known.has(each));
  const { groupIntervalMs, groupWaitMs, repeatIntervalMs } = routeOfGroup(tx, group).route;
  // A repeat is sent only at a tick, so round `repeat_interval` up to whole group intervals.
  const periodMs = Math.max(1, Math.ceil(repeatIntervalMs / groupIntervalMs)) * groupIntervalMs;
  return verdicts.filter(({ integration }) => {
    const told = group.told[integration];
    const notified = new Set(fresh.length === 0 ? [] : told?.firing);
    const isNew = (each: string): boolean =>
      !notified.has(each) && tx.get('alerts', each)?.resolved === false;
    if (fresh.some(isNew)) return true;
    const since = told?.at ?? group.createdAt + groupWaitMs;
    const repeatsBy = (at: number): number => Math.floor(Math.max(0, at - since) / periodMs);
    return repeatsBy(tx.at) > repeatsBy(group.last?.at ?? tx.at);
  }).length;
}

/** Removes the counts of a silence. Called when the silence itself is removed. */
export function forgetWithheld(tx: Transaction, silence: string): void {
  if (tx.get('withheld', silence) !== undefined) tx.remove('withheld', silence);
}

const OTHER = { kind: null, subject: '' } as const;

type Fingerprints = ReadonlySet<string>;

function bySilence(muted: readonly Muted[]): ReadonlyMap<string, Fingerprints> {
  const found = new Map<string, Set<string>>();
  for (const { by, fingerprint } of muted) {
    for (const cause of by) {
      const { kind, subject } = causeFrom(cause) ?? OTHER;
      if (kind !== 'silence') continue;
      const own = found.get(subject);
      if (own === undefined) found.set(subject, new Set([fingerprint]));
      else own.add(fingerprint);
    }
  }
  return found;
}

/**
 * Returns the row with one more decision counted. `known` are the alerts that the silence already withheld in the
 * group's previous decision; they are not counted again.
 */
function withMore(
  tx: Transaction,
  row: Withheld,
  fingerprints: Fingerprints,
  known: Fingerprints,
): Withheld {
  let count = 0;
  for (const each of fingerprints) {
    if (!known.has(each) && row.latest[each] === undefined) count++;
  }
  return {
    alerts: row.alerts + count,
    decisions: row.decisions + 1,
    firstAt: row.firstAt === 0 ? tx.at : row.firstAt,
    lastAt: tx.at,
    latest: latestOf(tx, row.latest, fingerprints),
  };
}

/**
 * Returns the updated list of most recently withheld alerts. If the decision withheld more alerts than fit, the first
 * ones are listed, because all are equally recent.
 */
function latestOf(
  tx: Transaction,
  before: Withheld['latest'],
  fingerprints: Fingerprints,
): Withheld['latest'] {
  const latest: Record<string, WithheldAlert> = {};
  const named = [...fingerprints].slice(0, WITHHELD_NAMED);
  for (const fingerprint of named) {
    const known = before[fingerprint];
    const alert = tx.get('alerts', fingerprint);
    const labels = known?.labels ?? labelsText(alert?.labels ?? []).slice(0, LABELS_MAX);
    const firstAt = known?.firstAt ?? tx.at;
    latest[fingerprint] = { labels: labels.toWellFormed(), firstAt, lastAt: tx.at };
  }
  const others = Object.entries(before)
    .filter(([fingerprint]) => latest[fingerprint] === undefined)
    .sort(([a, left], [b, right]) => right.lastAt - left.lastAt || compareStrings(a, b));
  for (const [fingerprint, alert] of others.slice(0, WITHHELD_NAMED - named.length)) {
    latest[fingerprint] = alert;
  }
  return latest;
}
