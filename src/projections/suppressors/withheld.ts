/**
 * The projection of alerts that silences have withheld: each decision names the causes of muted
 * alerts, which are counted here by silence.
 *
 * Promise: a row lasts as long as its silence, names a limited number of alerts, and is written once for
 * each decision.
 */

import { causeFrom } from '../../commands/causes.ts';
import type { Flush, Muted } from '../../commands/decisions.ts';
import { labelsText } from '../../commands/labels.ts';
import { hasRule } from '../rules.ts';
import { routeOfGroup } from '../match/routing.ts';
import type { Group, Withheld, WithheldAlert } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import type { Transaction } from '../transaction.ts';

/** Alerts that a row names, the last ones. */
export const WITHHELD_NAMED = 20;
/** Characters of the labels of each: enough to recognize it. */
const LABELS_MAX = 256;

/** The row of a silence that has withheld nothing. */
export const NOTHING_WITHHELD: Withheld = {
  alerts: 0,
  decisions: 0,
  firstAt: 0,
  lastAt: 0,
  latest: {},
};

/** Counts what a decision about a group withheld because of silences; `group` is as it was before. */
export function countWithheld(tx: Transaction, flush: Flush, group: Group): void {
  const { muted } = flush;
  if (muted.length === 0 || !hasRule(tx, 'withheldCounts')) return;
  const before = bySilence(group.last?.muted ?? []);
  for (const [silence, fingerprints] of bySilence(muted)) {
    // The silence may have been removed since the decision.
    if (tx.get('silences', silence) === undefined) continue;
    const row = tx.get('withheld', silence) ?? NOTHING_WITHHELD;
    const known = before.get(silence) ?? new Set();
    const counted = withMore(tx, row, fingerprints, known);
    // A count that began late would be too low.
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
 * The notifications of this decision that the silence has prevented: one for each integration to which a
 * withheld alert is new, or whose repeat is due. Most ticks of a group would have sent nothing.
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
  // A repeat waits for the next tick.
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

/** Called when the silence is removed: also removes this record. */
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

/** `known` are the alerts that it withheld in the last decision about the same group. */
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
 * For a group of thousands only the first ones are named, because all were withheld at the same
 * time.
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
