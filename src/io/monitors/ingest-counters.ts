/**
 * Counts received readings, and dropped ones by reason.
 *
 * Promise: a lost reading is counted by its reason and logged, with a sample, but at most every few
 * seconds, because invalid input often comes in large amounts, and less often while it continues.
 */

import type { LostReadings } from '../ports/ingest.ts';
import type { Clock, Logger } from '../ports/system.ts';

/** Why readings are dropped. */
export const DROP_REASONS = [
  /** The node processes readings more slowly than they arrive. */
  'queue-full',
  /** Not two or three fields, or a value or time that is not a number. */
  'bad-line',
  /** Unprintable, too long, or with tags that Graphite would refuse. */
  'bad-name',
  /** NaN or infinite, which no condition can evaluate. */
  'not-a-number',
  /** A line over the limit. */
  'too-long',
  /** A connection that ended in the middle of a line: its last digits may be missing. */
  'cut-off',
  /** Its own time is older than the limit, so it does not describe the present. */
  'late',
  /** A frame of the pickle protocol that is broken, too long or more than data; it counts as one. */
  'bad-pickle',
  /** A part of an answer or a frame that is not a series, or not a pair of a number and a time. */
  'bad-point',
  /** Another series of the same answer has the same name, and another value. */
  'duplicate-name',
  /** Another shard owns its series. */
  'other-shard',
  /** It is of a new series, and the limit of series is reached. */
  'max-series',
  /** It is of a new series, or of any, while a member has too little memory left. */
  'memory',
  /** The log refused it. */
  'malformed',
  /**
   * The node accepted it but could not append it to the log, because the node stopped or failed.
   */
  'not-committed',
  /** The same, but it may be in the log. */
  'indeterminate',
] as const;

export type DropReason = (typeof DROP_REASONS)[number];

/** The values for the metrics. */
export interface IngestCounterTotals {
  /** All received readings, including dropped ones. */
  readonly received: number;
  readonly dropped: Readonly<Record<DropReason, number>>;
}

export interface IngestCountersModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

export class IngestCounters implements IngestCounterTotals {
  received = 0;
  readonly dropped = noneDropped();
  readonly #modules: IngestCountersModules;
  /** The log lines so far, by reason, source and sender. */
  readonly #shown = new Map<string, Shown>();
  /** The hosts that have log lines of their own, and until when, in monotonic milliseconds. */
  readonly #senders = new Set<string>();
  #sendersUntilMs = -Infinity;

  constructor(modules: IngestCountersModules) {
    this.#modules = modules;
  }

  receive(count: number): void {
    this.received += count;
  }

  /** Counts lost readings of a source; `sample` is one of them, and `host` sent them, for the log. */
  drop(
    reason: DropReason,
    source: string,
    count: number,
    sample: () => string,
    host?: string,
  ): void {
    if (count === 0) return;
    this.dropped[reason] += count;
    const nowMs = this.#modules.clock.monotonicMs();
    const sender = host === undefined ? undefined : this.#senderOf(host, nowMs);
    const shown = this.#shownOf(reason, source, sender);
    shown.count += count;
    shown.total += count;
    const sinceMs = nowMs - shown.atMs;
    if (sinceMs < shown.waitMs) return;
    const goesOn = sinceMs < 2 * shown.waitMs;
    shown.waitMs = goesOn ? Math.min(2 * shown.waitMs, SHOW_EVERY_MS_MAX) : SHOW_EVERY_MS;
    shown.atMs = nowMs;
    this.#log(shown, { sample: sample().slice(0, SAMPLE_LENGTH_MAX).toWellFormed() });
  }

  /** Logs the drops that no log line has counted yet. Call it at a stop, after which the metrics are gone. */
  logRemaining(): void {
    for (const shown of this.#shown.values()) if (shown.count > 0) this.#log(shown, {});
  }

  #log(shown: Shown, sample: { readonly sample?: string }): void {
    const { about, count, total } = shown;
    this.#modules.logger.warn('readings dropped', { ...about, count, total, ...sample });
    shown.count = 0;
  }

  /** Counts readings that were lost after they had been offered. */
  lose(source: string, { code, count, sample }: LostReadings): void {
    this.drop(REASON_BY_CODE[code], source, count, () => sample);
  }

  /** The address of a datagram can be forged, so the number of hosts with log lines is limited. */
  #senderOf(host: string, nowMs: number): string {
    if (nowMs >= this.#sendersUntilMs) {
      this.#senders.clear();
      this.#sendersUntilMs = nowMs + SHOW_EVERY_MS_MAX;
    }
    if (this.#senders.size < SENDERS_SHOWN_MAX) this.#senders.add(host);
    return this.#senders.has(host) ? host : 'others';
  }

  #shownOf(reason: DropReason, source: string, sender: string | undefined): Shown {
    const key = `${reason} ${source} ${sender ?? ''}`;
    const known = this.#shown.get(key);
    if (known !== undefined) return known;
    // Reloads add and remove monitors: the first loss of a monitor that was added again is logged
    // at once.
    if (this.#shown.size >= SOURCES_SHOWN_MAX) this.#shown.clear();
    const about = { reason, source, ...(sender === undefined ? {} : { sender }) };
    const shown = { about, atMs: -Infinity, waitMs: SHOW_EVERY_MS, count: 0, total: 0 };
    this.#shown.set(key, shown);
    return shown;
  }
}

interface Shown {
  readonly about: {
    readonly reason: DropReason;
    readonly source: string;
    readonly sender?: string;
  };
  /** When a line was last written, in monotonic milliseconds. */
  atMs: number;
  /** How long the next line waits; this increases while readings are lost. */
  waitMs: number;
  /** Readings lost since then. */
  count: number;
  total: number;
}

const REASON_BY_CODE: Readonly<Record<LostReadings['code'], DropReason>> = {
  busy: 'queue-full',
  malformed: 'malformed',
  'over-limit': 'max-series',
  memory: 'memory',
  stopping: 'not-committed',
  failed: 'not-committed',
  'not-leader': 'not-committed',
  indeterminate: 'indeterminate',
};

/** Hosts that are named within an hour. */
const SENDERS_SHOWN_MAX = 64;

/** The most combinations of reason, source and sender; far more than the failing monitors of one configuration. */
const SOURCES_SHOWN_MAX = 4_096;

/** Rare enough to read, and often enough to show that readings are still lost. */
const SHOW_EVERY_MS = 10_000;
const SHOW_EVERY_MS_MAX = 3_600_000;

/** Enough to identify the sender; a complete line may have 8 KiB. */
const SAMPLE_LENGTH_MAX = 120;

function noneDropped(): Record<DropReason, number> {
  return Object.fromEntries(DROP_REASONS.map((reason) => [reason, 0])) as Record<
    DropReason,
    number
  >;
}
