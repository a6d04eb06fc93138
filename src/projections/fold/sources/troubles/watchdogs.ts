/**
 * Records the watchdogs in `heardSources`. A watchdog is a pushed alert that always fires, so its expiry shows that its
 * sender is lost. A sender may return with other labels, as after a rollout. Its new watchdog is then the successor.
 */

import { labelPairs, labelsFrom, labelsText, labelValue, type Labels } from '#commands/labels.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { HeardWatchdog } from '#state/tables/troubles.ts';
import type { Transaction } from '#state/transaction.ts';
import { listenedMs, LOST_AFTER_MS } from './heard-sources.ts';

/** The most watchdogs that are recorded. A further watchdog is not watched. */
const WATCHDOGS_MAX = 256;
const WATCHDOG_NAME = /^(?:watchdog|dead_?man'?s?_?switch)$/i;
/** A watchdog has worked once it was pushed for this long. A single push by hand has not. */
const WORKED_MS = 60_000;
/** During a rollout, a successor may begin this long before the last sign of the former watchdog. */
const OVERLAP_MS = 10 * 60_000;
const KEY_LENGTH_MAX = 1_024;

type Entry = readonly [key: string, row: HeardWatchdog];

export function isWatchdog(labels: Labels): boolean {
  return WATCHDOG_NAME.test(labelValue(labels, 'alertname'));
}

/** Follows the watchdogs that this entry has fired or ended. */
export function* followWatchdogs(tx: Transaction): Interruptible<void> {
  if (!raisesTroubles(tx)) return;
  for (const each of tx.transitions) {
    if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
    if (!isWatchdog(each.labels)) continue;
    yield;
    if (tx.get('alerts', each.fingerprint)?.origin !== null) continue;
    if (each.kind === 'firing') begin(tx, each.labels);
    else if (each.cause === 'expired') stop(tx, each.fingerprint, each.labels);
    else tx.remove('heardSources', keyOf(each.labels));
  }
}

/** Returns a key such as `Watchdog{cluster="eu"}`. */
function keyOf(labels: Labels): string {
  const own = [...labelPairs(labels)].filter(
    ([name]) => name !== 'alertname' && name !== 'severity',
  );
  const key =
    labelValue(labels, 'alertname') + (own.length === 0 ? '' : labelsText(labelsFrom(own)));
  return key.slice(0, KEY_LENGTH_MAX).toWellFormed();
}

/** Returns the recorded watchdogs. The watchdog that has delivered last comes first. */
function watchdogsOf(tx: Transaction): readonly Entry[] {
  // oxlint-disable-next-line walks/interruptible -- at most WATCHDOGS_MAX rows, and one small row for each source monitor and each check
  return [...tx.entries('heardSources')]
    .filter((entry): entry is [string, HeardWatchdog] => entry[1].kind === 'watchdog')
    .sort(([aKey, a], [bKey, b]) => b.lastAt - a.lastAt || compareStrings(aKey, bKey));
}

/** Returns the watchdogs that share the most labels with `labels`. */
function mostAlike(labels: Labels, watchdogs: readonly Entry[]): readonly Entry[] {
  const own = new Map(labelPairs(labels));
  const shared = watchdogs.map(
    ([, row]) =>
      [...labelPairs(row.labels)].filter(([name, value]) => own.get(name) === value).length,
  );
  const most = Math.max(...shared);
  return watchdogs.filter((_, i) => shared[i] === most);
}

function begin(tx: Transaction, labels: Labels): void {
  const key = keyOf(labels);
  const all = watchdogsOf(tx);
  const known = all.find(([other]) => other === key)?.[1];
  const alike = known === undefined ? mostAlike(labels, all) : [];
  // Once a watchdog has paged, only an unambiguous successor ends its trouble. Otherwise any new sender would end it.
  const former = alike.find(
    ([, { hasStopped, lastAt }]) =>
      hasStopped && (alike.length === 1 || listenedMs(tx.facts, lastAt, tx.at) < LOST_AFTER_MS),
  );
  if (former !== undefined) tx.remove('heardSources', former[0]);
  else if (known === undefined && all.length >= WATCHDOGS_MAX) return;
  tx.put('heardSources', key, {
    kind: 'watchdog',
    labels,
    since: known?.since ?? tx.at,
    lastAt: tx.at,
    ...((former !== undefined || known?.isSuccessor) && { isSuccessor: true }),
  });
}

function stop(tx: Transaction, fingerprint: string, labels: Labels): void {
  const key = keyOf(labels);
  const all = watchdogsOf(tx);
  const row = all.find(([other]) => other === key)?.[1];
  // After a gap in listening, `updatedAt` is the time at which the fold extended the alert.
  const { startsAt = tx.at, updatedAt: lastAt = tx.at } = get(tx.base.alerts, fingerprint) ?? {};
  // A watchdog has no row if it began before the cluster raised troubles.
  const stopped: HeardWatchdog = {
    kind: 'watchdog',
    since: startsAt,
    ...row,
    labels,
    lastAt,
    hasStopped: true,
  };
  tx.remove('heardSources', key);
  const hasWorked = stopped.isSuccessor === true || lastAt - stopped.since >= WORKED_MS;
  if (!hasWorked || (row === undefined && all.length >= WATCHDOGS_MAX)) return;
  const others = all.filter(([other]) => other !== key);
  const next = others.find(
    ([nextKey, each]) =>
      !each.hasStopped &&
      !each.isSuccessor &&
      // Two senders that began together run side by side, so neither is the successor of the other.
      each.since >= stopped.since + WORKED_MS &&
      listenedMs(tx.facts, each.since, lastAt) <= OVERLAP_MS &&
      mostAlike(each.labels, [
        [key, stopped],
        ...others.filter(([other]) => other !== nextKey),
      ]).some(([other]) => other === key),
  );
  if (next === undefined) tx.put('heardSources', key, stopped);
  else tx.put('heardSources', next[0], { ...next[1], isSuccessor: true });
}
