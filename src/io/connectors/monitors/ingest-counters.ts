/**
 * Counts received readings, and counts and logs dropped readings by reason.
 *
 * Invalid input often comes in large amounts. So drops are logged, with a sample, at most every ten seconds, and ever
 * less often while they continue.
 */

import type { LostReadings } from '#base/ports/ingest.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { CARBON } from '#commands/input/observe.ts';

/** Why readings are dropped. */
export const DROP_REASONS = [
  /** The node processes readings more slowly than they arrive. */
  'queue-full',
  /** The line does not have two or three fields, or its value or time is not a number. */
  'bad-line',
  /** The name is unprintable or too long, or has tags that Graphite would reject. */
  'bad-name',
  /** The value is NaN or infinite, which no condition can evaluate. */
  'not-a-number',
  /** The line exceeds the length limit. */
  'too-long',
  /** The connection broke in the middle of the line, so digits may be missing. */
  'cut-off',
  /** The reading's timestamp is older than the limit, so it does not describe the present. */
  'late',
  /** A pickle frame is malformed, is too long, or contains more than plain data. The frame counts as one reading. */
  'bad-pickle',
  /** An item of a Graphite response or a pickle frame is not a series, or not a pair of a number and a time. */
  'bad-point',
  /** Another series in the same Graphite response has the same name and a different value. */
  'duplicate-name',
  /** Another shard owns the series. */
  'other-shard',
  /** The series is new, and `max_series` is reached. */
  'max-series',
  /** A member is short of memory. This drops readings of new series first, and then all readings. */
  'memory',
  /** The log rejected the reading as malformed. */
  'malformed',
  /** The node accepted the reading but could not append it to the log, because the node stopped or failed. */
  'not-committed',
  /** The node accepted the reading, and it is unknown whether it reached the log. */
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
  /** Turns drops into a trouble. */
  readonly lostInput?: {
    noteDropped(reason: DropReason, text: () => string, isPoll: boolean): void;
  };
}

export class IngestCounters implements IngestCounterTotals {
  received = 0;
  readonly dropped = noneDropped();
  readonly #modules: IngestCountersModules;
  /** The rate-limiting state of the log lines, by reason, source and sender. */
  readonly #dropLogs = new Map<string, DropLog>();
  /** The hosts that get their own log lines. The set is cleared at the monotonic time `#sendersUntilMs`. */
  readonly #senders = new Set<string>();
  #sendersUntilMs = -Infinity;

  constructor(modules: IngestCountersModules) {
    this.#modules = modules;
  }

  receive(count: number): void {
    this.received += count;
  }

  /**
   * Counts dropped readings of a source. For the log line, `sample` returns one of them, and `host` is their sender.
   * `line` returns a text that begins with the name of their series, if `sample` does not.
   */
  drop(
    reason: DropReason,
    source: string,
    count: number,
    sample: () => string,
    host?: string,
    line: () => string = sample,
  ): void {
    if (count === 0) return;
    this.dropped[reason] += count;
    this.#modules.lostInput?.noteDropped(reason, line, source !== CARBON);
    const nowMs = this.#modules.clock.monotonicMs();
    const sender = host === undefined ? undefined : this.#senderOf(host, nowMs);
    const dropLog = this.#dropLogOf(reason, source, sender);
    dropLog.count += count;
    dropLog.total += count;
    const sinceMs = nowMs - dropLog.atMs;
    if (sinceMs < dropLog.waitMs) return;
    const goesOn = sinceMs < 2 * dropLog.waitMs;
    dropLog.waitMs = goesOn ? Math.min(2 * dropLog.waitMs, SHOW_EVERY_MS_MAX) : SHOW_EVERY_MS;
    dropLog.atMs = nowMs;
    this.#log(dropLog, { sample: sample().slice(0, SAMPLE_LENGTH_MAX).toWellFormed() });
  }

  /** Logs the drops that no log line has reported yet. Call it at shutdown, after which the metrics are gone. */
  logRemaining(): void {
    for (const dropLog of this.#dropLogs.values()) if (dropLog.count > 0) this.#log(dropLog, {});
  }

  #log(dropLog: DropLog, sample: { readonly sample?: string }): void {
    const { about, count, total } = dropLog;
    this.#modules.logger.warn('readings dropped', { ...about, count, total, ...sample });
    dropLog.count = 0;
  }

  /** Counts readings that the node lost after they had been passed to it. */
  lose(source: string, { code, count, sample }: LostReadings): void {
    this.drop(REASON_BY_CODE[code], source, count, () => sample);
  }

  /**
   * Returns the name under which a host is logged: its address, or `others` once too many hosts have been named. The
   * limit is needed because the address of a datagram can be forged.
   */
  #senderOf(host: string, nowMs: number): string {
    if (nowMs >= this.#sendersUntilMs) {
      this.#senders.clear();
      this.#sendersUntilMs = nowMs + SHOW_EVERY_MS_MAX;
    }
    if (this.#senders.size < SENDERS_SHOWN_MAX) this.#senders.add(host);
    return this.#senders.has(host) ? host : 'others';
  }

  #dropLogOf(reason: DropReason, source: string, sender: string | undefined): DropLog {
    const key = `${reason} ${source} ${sender ?? ''}`;
    const known = this.#dropLogs.get(key);
    if (known !== undefined) return known;
    // Keys of removed monitors accumulate over reloads, so the map is cleared when it is full. The next drop of each
    // source is then logged at once.
    if (this.#dropLogs.size >= SOURCES_SHOWN_MAX) this.#dropLogs.clear();
    const about = { reason, source, ...(sender === undefined ? {} : { sender }) };
    const dropLog = { about, atMs: -Infinity, waitMs: SHOW_EVERY_MS, count: 0, total: 0 };
    this.#dropLogs.set(key, dropLog);
    return dropLog;
  }
}

interface DropLog {
  readonly about: {
    readonly reason: DropReason;
    readonly source: string;
    readonly sender?: string;
  };
  /** When a line was last written, in monotonic milliseconds. */
  atMs: number;
  /** The minimum time until the next line. It doubles while drops continue. */
  waitMs: number;
  /** The number of readings dropped since the last line. */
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

/** The maximum number of hosts that log lines name within an hour. */
const SENDERS_SHOWN_MAX = 64;

/** The most combinations of reason, source and sender; far more than the failing monitors of one configuration. */
const SOURCES_SHOWN_MAX = 4_096;

/** The shortest time between two log lines for the same reason, source and sender. */
const SHOW_EVERY_MS = 10_000;
const SHOW_EVERY_MS_MAX = 3_600_000;

/** The length of the sample in a log line. It is enough to identify the sender, whereas a whole line may have 8 KiB. */
const SAMPLE_LENGTH_MAX = 120;

function noneDropped(): Record<DropReason, number> {
  return Object.fromEntries(DROP_REASONS.map((reason) => [reason, 0])) as Record<
    DropReason,
    number
  >;
}
