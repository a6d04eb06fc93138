/**
 * Collects readings into `observe` commands. A command is passed to the node when it is full, or after a delay.
 *
 * The readings of a steady stream wait for up to a second, if the node's `WaitRule` says that they can fire or resolve no
 * alert. Any other reading *hurries* the batch: all its readings are passed on within milliseconds, in their order. A poll
 * always hurries its batch, and so does the first reading of a stream that was quiet.
 *
 * Each reading is either offered to the node exactly once or counted as dropped. In a flood, adding a reading costs only
 * three array writes.
 */

import { loggedTime, NOW_SECONDS } from '#base/lib/time/point-time.ts';
import type { Ingest, OnReadingsLost, WaitRule } from '#base/ports/ingest.ts';
import type { Clock } from '#base/ports/system.ts';
import { NO_TIME, timesField, type Observe } from '#commands/input/observe.ts';
import type { IngestCounters } from './ingest-counters.ts';
import type { Reading } from './polling.ts';

export interface ReadingBatchOptions {
  /** The name of the source, as stored in the command. */
  readonly source: string;
  /** True if the source polls. A point then replaces an earlier point with the same series and time. */
  readonly isPoll?: boolean;
}

export interface ReadingBatchModules {
  readonly clock: Clock;
  readonly ingest: Ingest;
  readonly ingestCounters: IngestCounters;
}

export class ReadingBatch {
  readonly #source: string;
  readonly #isPoll: boolean;
  readonly #modules: ReadingBatchModules;
  /** The arrays start small and grow on demand, because there may be thousands of small sources. */
  #ids = new Int32Array(READINGS_MIN);
  #values = new Float64Array(READINGS_MIN);
  /** The time of each point in seconds since 1970. */
  #seconds = new Float64Array(READINGS_MIN);
  #count = 0;
  /** The index of each new series name in the command's `names`. A repeated name is listed once. */
  readonly #positions = new Map<string, number>();
  #nameLength = 0;
  #cancelTimer: (() => void) | null = null;
  #isHurried = false;
  /** Whether the latest command filled up within a period. Then no reading is tested, because none would wait long. */
  #isFlooded = false;
  /** The node's rule, once a reading has needed it. It is asked for again after each flush and each review. */
  #rule: WaitRule | null = null;
  /** The log index of the oldest state by which a waiting reading was last tested. */
  #testedIndex = -1;
  /** When the waiting readings must be passed on, in monotonic milliseconds. */
  #waitsUntilMs = 0;
  /** When the backlog of hurried commands will be gone, in monotonic milliseconds. See {@link BURST_MS}. */
  #backlogUntilMs = -Infinity;
  /** When the latest command was passed to the node, in monotonic milliseconds. */
  #flushedAtMs = -Infinity;
  /** The generation of series to which the ids belong. */
  #generation = 0;
  readonly #lose: OnReadingsLost = (lost) => this.#modules.ingestCounters.lose(this.#source, lost);

  constructor(options: ReadingBatchOptions, modules: ReadingBatchModules) {
    this.#source = options.source;
    this.#isPoll = options.isPoll ?? false;
    this.#modules = modules;
  }

  /**
   * Returns the current generation of series. If it has changed, first flushes the readings whose ids belong to the old
   * generation. Call this before looking up ids, in the same turn of the event loop.
   */
  renew(): number {
    const generation = this.#modules.ingest.seriesGeneration();
    if (generation !== this.#generation) {
      this.flush();
      this.#generation = generation;
    }
    return generation;
  }

  /** Adds a reading. `id` is the id of its series, or `-1 - i` for the new name at index `i`. */
  add(id: number, value: number, seconds: number): void {
    this.#ids[this.#count] = id;
    this.#values[this.#count] = value;
    this.#seconds[this.#count] = seconds;
    this.#count++;
    if (!this.#isHurried) this.#schedule(id, value, seconds);
    if (this.#count === this.#ids.length) this.#growOrFlush();
  }

  /** Adds a reading by the name of its series. Returns the id of the series, or -1 if it has none yet. */
  addNamed(name: string, value: number, seconds: number): number {
    const id = this.#idOf(name);
    this.add(id >= 0 ? id : -1 - this.#indexOf(name), value, seconds);
    return id;
  }

  /**
   * Adds readings in which the points of each series are adjacent.
   *
   * Up to {@link READINGS_MAX} points of one series are kept in the same command. This matters because, within a
   * command, only the last polled point of a series can start a breach of a plain check.
   */
  addBySeries(readings: readonly Reading[]): void {
    let seriesEnd = 0;
    for (const [i, [name, value, seconds = NOW_SECONDS]] of readings.entries()) {
      if (i === seriesEnd) {
        while (readings[seriesEnd]?.[0] === name) seriesEnd++;
        if (this.#count + seriesEnd - i > READINGS_MAX) this.flush();
      }
      this.addNamed(name, value, seconds);
    }
  }

  /**
   * Ends the wait of the readings if this node has other members. Call it when a sender has no open connection, because its
   * next reading may reach another member. If that reading overtook a waiting reading with the same timestamp, the older
   * value would count as the newest, and could resolve an alert.
   */
  hurryInCluster(): void {
    if (!this.#isHurried && this.#rule?.isCluster === true) this.#hurry();
  }

  /** Offers the collected readings to the node. */
  flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#isHurried = false;
    this.#rule = null;
    if (this.#count === 0 && this.#positions.size === 0) return;
    const { clock, ingest, ingestCounters } = this.#modules;
    const nowMs = clock.monotonicMs();
    this.#isFlooded = this.#count === READINGS_MAX && nowMs - this.#flushedAtMs < PERIOD_MS;
    this.#flushedAtMs = nowMs;
    const observe = this.#takeAll();
    ingestCounters.receive(observe.ids.length);
    ingest.offer(observe, this.#lose);
  }

  /**
   * Registers a series without a reading, so that checks can report it as missing. Returns its id, or -1 if it has none
   * yet.
   */
  mention(name: string): number {
    const id = this.#idOf(name);
    if (id < 0) {
      this.#indexOf(name);
      if (!this.#isHurried) this.#hurry();
    }
    return id;
  }

  /**
   * Returns the id of a series, or -1. A name that this command already lists stays a name even if it has an id by now.
   * Otherwise a later reading with the id would be proposed before the earlier readings with the name.
   */
  #idOf(name: string): number {
    this.renew();
    const id = this.#modules.ingest.seriesId(name);
    return id >= 0 && this.#positions.has(name) ? -1 : id;
  }

  #growOrFlush(): void {
    if (this.#count === READINGS_MAX) return this.flush();
    const ids = this.#ids;
    const values = this.#values;
    const seconds = this.#seconds;
    this.#ids = new Int32Array(2 * this.#count);
    this.#values = new Float64Array(2 * this.#count);
    this.#seconds = new Float64Array(2 * this.#count);
    this.#seconds.set(seconds);
    this.#ids.set(ids);
    this.#values.set(values);
  }

  /** Sets the timer for a reading that has just been added. */
  #schedule(id: number, value: number, seconds: number): void {
    if (this.#isPoll || this.#isFlooded) return this.#hurry();
    this.#rule ??= this.#modules.ingest.waitRule?.() ?? null;
    if (this.#rule?.mayWait(id, value, loggedTime(seconds)) !== true) return this.#hurry();
    if (this.#cancelTimer !== null) return;
    const nowMs = this.#modules.clock.monotonicMs();
    if (nowMs - this.#flushedAtMs >= WAIT_MS) return this.#hurry();
    this.#waitsUntilMs = nowMs + this.#restOf(WAIT_MS);
    this.#testedIndex = this.#rule.index;
    this.#waitOn();
  }

  /** Sets the timer to the end of the wait, or to the next review if that comes first. */
  #waitOn(): void {
    const leftMs = this.#waitsUntilMs - this.#modules.clock.monotonicMs();
    const reviewMs = this.#restOf(PERIOD_MS);
    if (leftMs <= reviewMs) return this.#setTimer(Math.max(0, leftMs), () => this.flush());
    this.#setTimer(reviewMs, () => (this.#mayAllWait() ? this.#waitOn() : this.flush()));
  }

  /** Tests the waiting readings again, because a reload or the readings of another member may have changed the state. */
  #mayAllWait(): boolean {
    const { ingest } = this.#modules;
    const rule = (this.#rule = ingest.waitRule?.() ?? null);
    if (rule?.isCurrent !== true || ingest.seriesGeneration() !== this.#generation) return false;
    if (rule.index === this.#testedIndex) return true;
    this.#testedIndex = rule.index;
    for (let i = 0; i < this.#count; i++) {
      const time = loggedTime(this.#seconds[i] as number);
      if (!rule.mayWait(this.#ids[i] as number, this.#values[i] as number, time)) return false;
    }
    return true;
  }

  /** Flushes the whole batch soon. */
  #hurry(): void {
    this.#isHurried = true;
    this.#setTimer(this.#hurriedDelayMs(), () => this.flush());
  }

  #hurriedDelayMs(): number {
    if (this.#isPoll) return SHORT_DELAY_MS;
    const nowMs = this.#modules.clock.monotonicMs();
    const sinceFlushMs = nowMs - this.#flushedAtMs;
    const backlogMs = Math.min(Math.max(0, this.#backlogUntilMs - nowMs), BURST_MS + WAIT_MS);
    this.#backlogUntilMs = nowMs + backlogMs + WAIT_MS;
    const wasQuiet = this.#cancelTimer === null && sinceFlushMs >= PERIOD_MS;
    if (!wasQuiet && (backlogMs > BURST_MS || this.#isFlooded)) return this.#restOf(PERIOD_MS);
    return Math.max(SHORT_DELAY_MS, GAP_MS - sinceFlushMs);
  }

  /** Returns the time until the wall clock reaches the next multiple of `periodMs`. */
  #restOf(periodMs: number): number {
    const { clock } = this.#modules;
    const restMs = periodMs - (clock.now() % periodMs);
    // A timer can fire a little early. The period that it has ended must not get a second command.
    const hasEnded = clock.monotonicMs() + restMs - this.#flushedAtMs <= SHORT_DELAY_MS;
    return hasEnded ? periodMs : restMs;
  }

  #setTimer(delayMs: number, task: () => void): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#modules.clock.after(delayMs, task);
  }

  #indexOf(name: string): number {
    const known = this.#positions.get(name);
    if (known !== undefined) return known;
    const isFull = this.#positions.size === READINGS_MAX;
    if (isFull || this.#nameLength + name.length > NAMES_LENGTH_MAX) this.flush();
    this.#nameLength += name.length;
    this.#positions.set(name, this.#positions.size);
    return this.#positions.size - 1;
  }

  #takeAll(): Observe {
    const columns = {
      ids: this.#ids.slice(0, this.#count),
      values: this.#values.slice(0, this.#count),
      times: toLoggedTimes(this.#seconds.subarray(0, this.#count)),
    };
    const observe: Observe = {
      kind: 'observe',
      ...(this.#generation === 0 ? {} : { generation: this.#generation }),
      source: this.#source,
      names: [...this.#positions.keys()],
      ...(this.#isPoll ? polledColumns(columns) : pushedColumns(columns)),
    };
    this.#count = 0;
    this.#positions.clear();
    this.#nameLength = 0;
    return observe;
  }
}

interface Columns {
  readonly ids: Int32Array;
  readonly values: Float64Array;
  readonly times: Float64Array;
}

type CommandColumns = Pick<Observe, 'ids' | 'values' | 'times' | 'replaces'>;

/**
 * Converts a column of epoch seconds to log times, in place. The last conversion is reused, because most points have
 * the same time as the point before.
 */
function toLoggedTimes(column: Float64Array): Float64Array {
  let lastSeconds = NOW_SECONDS;
  let lastTime = NO_TIME;
  for (let i = 0; i < column.length; i++) {
    const seconds = column[i] as number;
    if (seconds !== lastSeconds) {
      lastSeconds = seconds;
      lastTime = loggedTime(seconds);
    }
    column[i] = lastTime;
  }
  return column;
}

function pushedColumns({ ids, times, values }: Columns): CommandColumns {
  return { ids, values, ...timesField(times) };
}

/**
 * Sorts polled points by time, so that a check with several inputs gets all points of one Graphite step together.
 * Readings without a time come last.
 */
function polledColumns({ ids, times, values }: Columns): CommandColumns {
  if (times.every((time) => time === NO_TIME)) return { ids, values };
  const rank = (i: number): number =>
    times[i] === NO_TIME ? Number.MAX_VALUE : (times[i] as number);
  const order = [...ids.keys()].sort((a, b) => rank(a) - rank(b));
  return {
    ids: Int32Array.from(order, (i) => ids[i] as number),
    values: Float64Array.from(order, (i) => values[i] as number),
    ...timesField(order.map((i) => times[i] as number)),
    replaces: true,
  };
}

/**
 * The maximum number of readings in one command. It is enough to amortize the cost of a command, and an eighth of the
 * log's limit.
 */
export const READINGS_MAX = 8_192;
const READINGS_MIN = 32;

/**
 * The maximum number of characters in the new names of one command. Even at 3 bytes each, they stay far below the size
 * limit of a batch.
 */
const NAMES_LENGTH_MAX = 1024 * 1024;

/** How long a hurried batch waits for more readings, such as the rest of a sender's write. */
const SHORT_DELAY_MS = 5;

/** The least time between a command of a stream and its next hurried command. */
const GAP_MS = 25;

/**
 * The longest wait of readings that may wait. An entry costs every member messages, a sync and a fold, however few readings
 * it has.
 *
 * Waits end at multiples of this length on the wall clock. So all members pass on their readings at the same moment,
 * and their commands share one entry. The leader waits up to 25 ms for them, and the whole delay stays below a second.
 */
const WAIT_MS = 900;

/**
 * A stream that is hurried all the time makes one command in each period, unless a command fills up sooner. Waiting readings
 * are reviewed at the end of each period. Periods end at multiples of their length, as waits do.
 */
const PERIOD_MS = 225;

/**
 * Each hurried command adds {@link WAIT_MS} to a backlog, which shrinks as time passes. While the backlog is longer than
 * this, hurried commands wait for the end of the period. So about ten commands in a row are quick, and then one a second.
 */
const BURST_MS = 10_000;
