/**
 * Records which sources have worked, and when they last delivered. The leader raises a trouble if such a source falls
 * silent. The record is in the state, so a restart or a failover does not forget a source that is already dead.
 */

import type { Monitor } from '#commands/config/config.ts';
import { CARBON, type Observe } from '#commands/input/observe.ts';
import { labelPairs, labelsFrom, labelsText, labelValue, type Labels } from '#commands/labels.ts';
import { monitorsOf } from '#state/config/placement.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import type { Facts } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { HeardSource, HeardStream, HeardWatchdog } from '#state/tables/troubles.ts';
import { gapsSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;

/** A row is written at most this often, so that most entries cost one lookup. */
export const HEARD_EVERY_MS = 30_000;
/** A source is lost after this much silence. A restart of Prometheus, Graphite or a relay takes less. */
export const LOST_AFTER_MS = 10 * MINUTE_MS;
/** A stream is steady after this many beats without a pause. A nightly job, or a few lines by hand, never gets there. */
export const STEADY_BEATS = 3;

/** The most watchdogs that are recorded. A further watchdog is not watched. */
const WATCHDOGS_MAX = 256;
const WATCHDOG_NAME = /^(?:watchdog|dead_?man'?s?_?switch)$/i;
/** A watchdog has worked once it was pushed for this long. A single push by hand has not. */
const WATCHDOG_WORKED_MS = MINUTE_MS;
/** During a rollout, a sender's watchdog may begin under its new labels this long before the last push of the old labels. */
const OVERLAP_MS = 5 * MINUTE_MS;
const KEY_LENGTH_MAX = 1_024;

export function monitorKey(name: string): string {
  return `monitor ${name}`;
}

/** Whether a monitor brings the data of checks or rules. Any other monitor only probes its target. */
export function isSourceMonitor({ type }: Monitor): boolean {
  return type === 'graphite' || type === 'prometheus';
}

/** Returns for how long Tocsin has listened since log time `since`. Time without a leader does not count. */
export function listenedMs(facts: Facts, since: number, now: number): number {
  return now - since - gapsSince(facts, since);
}

export function noteReadings(tx: Transaction, command: Observe): void {
  const { source, values } = command;
  if (values.length === 0 || !raisesTroubles(tx)) return;
  const monitor = monitorsOf(tx).get(source);
  if (monitor !== undefined && !isSourceMonitor(monitor)) return;
  const key = monitor === undefined ? source : monitorKey(source);
  const before = tx.get('heardSources', key);
  if (before !== undefined && tx.at - before.lastAt < HEARD_EVERY_MS) return;
  if (monitor !== undefined) {
    // A failed poll of Graphite has only the reading `NAME.up`. For Prometheus, that reading comes first.
    if (values[0] === 1 || (monitor.type === 'graphite' && values.length > 1))
      tx.put('heardSources', key, { kind: 'monitor', lastAt: tx.at });
  } else if (source === 'push' || (source === CARBON && !isFromOwnHost(tx, command))) {
    tx.put('heardSources', key, streamAfter(tx, before?.kind === 'stream' ? before : undefined));
  }
}

/** Whether all readings are from `host` monitors. They write to the carbon port, and must not hide that the stream has stopped. */
function isFromOwnHost(tx: Transaction, { ids, names }: Observe): boolean {
  const hosts = [...monitorsOf(tx).values()].filter(({ type }) => type === 'host');
  return ids.every((id) => {
    const series = (id < 0 ? names[-1 - id] : tx.rowAt('series', id)) ?? '';
    return hosts.some(({ name }) => series.startsWith(`${name}.`));
  });
}

function streamAfter({ at, facts }: Transaction, before: HeardStream | undefined): HeardStream {
  const fresh = { kind: 'stream', lastAt: at, since: at, beats: 0, intervalMs: 0 } as const;
  if (before === undefined) return fresh;
  const intervalMs = listenedMs(facts, before.lastAt, at);
  if (intervalMs > LOST_AFTER_MS) return { ...before, ...fresh };
  return {
    ...before,
    lastAt: at,
    intervalMs,
    beats: Math.min(before.beats + 1, STEADY_BEATS),
    ...(listenedMs(facts, before.since, at) >= DAY_MS && { hasFlowedForADay: true }),
  };
}

/** Follows the watchdogs that this entry has fired or ended, and drops the sources that its edits have removed. */
export function* reviewHeardSources(tx: Transaction): Interruptible<void> {
  if (tx.config !== tx.base.config) yield* dropRemovedSources(tx);
  if (!raisesTroubles(tx)) return;
  for (const each of tx.transitions) {
    if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
    if (!WATCHDOG_NAME.test(labelValue(each.labels, 'alertname'))) continue;
    yield;
    if (tx.get('alerts', each.fingerprint)?.origin !== null) continue;
    if (each.kind === 'firing') beginWatchdog(tx, each.labels);
    else if (each.cause === 'expired') stopWatchdog(tx, each.fingerprint, each.labels);
    else tx.remove('heardSources', watchdogKey(each.labels));
  }
}

function* dropRemovedSources(tx: Transaction): Interruptible<void> {
  if (!tx.mayHaveRows('heardSources')) return;
  const sources = [...monitorsOf(tx).values()].filter(isSourceMonitor);
  const kept = new Set(sources.map(({ name }) => monitorKey(name)));
  for (const [key, { kind }] of tx.entries('heardSources')) {
    yield;
    if (!raisesTroubles(tx) || (kind === 'monitor' && !kept.has(key)))
      tx.remove('heardSources', key);
  }
}

/** Returns a key such as `Watchdog{cluster="eu"}`. */
function watchdogKey(labels: Labels): string {
  const own = [...labelPairs(labels)].filter(
    ([name]) => name !== 'alertname' && name !== 'severity',
  );
  const key =
    labelValue(labels, 'alertname') + (own.length === 0 ? '' : labelsText(labelsFrom(own)));
  return key.slice(0, KEY_LENGTH_MAX).toWellFormed();
}

/** Returns the recorded watchdogs. The watchdog that has delivered last comes first. */
function watchdogsOf(tx: Transaction): readonly (readonly [key: string, row: HeardWatchdog])[] {
  // oxlint-disable-next-line walks/interruptible -- at most WATCHDOGS_MAX rows, and one row for each source monitor
  return [...tx.entries('heardSources')]
    .filter((entry): entry is [string, HeardWatchdog] => entry[1].kind === 'watchdog')
    .sort(([aKey, a], [bKey, b]) => b.lastAt - a.lastAt || compareStrings(aKey, bKey));
}

/** A watchdog with new labels takes the place of a watchdog that has stopped: its sender has returned with other labels. */
function beginWatchdog(tx: Transaction, labels: Labels): void {
  const [key, all] = [watchdogKey(labels), watchdogsOf(tx)];
  const known = all.find(([other]) => other === key)?.[1];
  const isKnown = known !== undefined;
  const [former] = (isKnown ? undefined : all.find(([, row]) => row.hasStopped)) ?? [];
  if (former !== undefined) tx.remove('heardSources', former);
  else if (!isKnown && all.length >= WATCHDOGS_MAX) return;
  const row: HeardSource = {
    kind: 'watchdog',
    labels,
    since: known?.since ?? tx.at,
    lastAt: tx.at,
  };
  const isSuccessor = former !== undefined || known?.isSuccessor === true;
  tx.put('heardSources', key, isSuccessor ? { ...row, isSuccessor } : row);
}

function stopWatchdog(tx: Transaction, fingerprint: string, labels: Labels): void {
  const [key, all] = [watchdogKey(labels), watchdogsOf(tx)];
  const [row] = all.flatMap(([other, each]) => (other === key ? each : []));
  const { startsAt = tx.at, updatedAt: lastAt = tx.at } = get(tx.base.alerts, fingerprint) ?? {};
  // A watchdog has no row if it began before the cluster raised troubles.
  const since = row?.since ?? startsAt;
  tx.remove('heardSources', key);
  if (lastAt - since < WATCHDOG_WORKED_MS || (row === undefined && all.length >= WATCHDOGS_MAX))
    return;
  // Two senders that began together run side by side, so neither is the successor of the other.
  const beganFrom = Math.max(lastAt - OVERLAP_MS, since + WATCHDOG_WORKED_MS);
  const next = all.find(
    ([, each]) => !each.hasStopped && !each.isSuccessor && each.since >= beganFrom,
  );
  if (next !== undefined) tx.put('heardSources', next[0], { ...next[1], isSuccessor: true });
  else tx.put('heardSources', key, { kind: 'watchdog', labels, since, lastAt, hasStopped: true });
}

/** Forgets a source until it delivers again. The row of a monitor stays, so that its failing polls raise no other trouble. */
export function forgetSource(tx: Transaction, key: string): void {
  const row = tx.get('heardSources', key);
  if (row?.kind === 'monitor') tx.put('heardSources', key, { ...row, isForgotten: true });
  else if (row !== undefined) tx.remove('heardSources', key);
}
