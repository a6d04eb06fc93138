/**
 * Records which streams and monitors have worked, and when they last delivered. The leader raises a trouble if such a source falls
 * silent. The record is in the state, so a restart or a failover does not forget a source that is already dead.
 * `watchdogs.ts` does the same for the senders of alerts.
 */

import type { Monitor } from '#commands/config/config.ts';
import { CARBON, type Observe } from '#commands/input/observe.ts';
import { monitorsOf } from '#state/config/placement.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import type { Facts } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { HeardStream } from '#state/tables/troubles.ts';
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

/** Drops the sources that an edit has removed. Call this after the configuration has changed. */
export function* dropRemovedSources(tx: Transaction): Interruptible<void> {
  if (!tx.mayHaveRows('heardSources')) return;
  const sources = [...monitorsOf(tx).values()].filter(isSourceMonitor);
  const kept = new Set(sources.map(({ name }) => monitorKey(name)));
  for (const [key, { kind }] of tx.entries('heardSources')) {
    yield;
    if (!raisesTroubles(tx) || (kind === 'monitor' && !kept.has(key)))
      tx.remove('heardSources', key);
  }
}

/** Forgets a source until it delivers again. The row of a monitor stays, so that its failing polls raise no other trouble. */
export function forgetSource(tx: Transaction, key: string): void {
  const row = tx.get('heardSources', key);
  if (row?.kind === 'monitor') tx.put('heardSources', key, { ...row, isForgotten: true });
  else if (row !== undefined) tx.remove('heardSources', key);
}
