/**
 * Aligns the series of an instance of named inputs, so that it evaluates points of the same step together.
 *
 * A sender gives its series equal timestamps, but sends them on separate lines. So when a series receives a new point,
 * it is *held* at its previous point for as long as another series of the instance has not advanced beyond that time.
 *
 * No wait is stored: everything follows from the samples and the current time. A series that has stopped delays the
 * other series by about one step.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { InputPattern } from '../conditions/input-patterns.ts';
import { endOfPointsUntil, newestTime, pointsAt } from '../windows/layout.ts';
import { READ_AT, type Horizon, type Samples } from '../windows/samples.ts';
import { BEFORE_BURST, BURST_AT, CLOCK, CLOCKS, POLL_MS, STEP } from './header.ts';
import { momentMs, stepWaitMs } from './points.ts';
import { SAME_STEP_FACTOR, SECOND_MS, Stragglers } from './stragglers.ts';

/** The number of series to read between two yields. They take about a millisecond. */
const SERIES_PER_YIELD = 2_048;

/**
 * Records at which point times the series of an instance stand. Only series with timestamps from their sender take
 * part, because equal arrival times are a coincidence.
 */
export class Positions {
  /**
   * Maps the time of a newest point to the shortest step among the series that stand there, or to 0 if a step is
   * unknown.
   */
  readonly #stepsByNewest = new Map<number, number>();
  /**
   * Groups the series by the time of their second newest point. For each group: the earliest time at which a next point
   * is due, and the time of the latest point.
   */
  readonly #byPrevious = new Map<number, { dueTime: number; latest: number }>();
  /** The times of all older points at which some series could be held. */
  readonly #earlierTimes = new Set<number>();
  readonly #now: number;
  /** The positions of the series that all instances of the check share. Null if there are no such series. */
  readonly #shared: Positions | null;
  /** Null if there are shared series, because {@link sharedKey} does not cover these waits. */
  readonly #stragglers: Stragglers | null;

  constructor(now: number, shared: Positions | null, inputs: readonly InputPattern[] = []) {
    this.#shared = shared !== null && shared.#stepsByNewest.size > 0 ? shared : null;
    this.#stragglers = this.#shared === null ? new Stragglers(now, inputs) : null;
    this.#now = now;
  }

  *addAll(all: Iterable<readonly [id: number, samples: Samples]>): Interruptible<void> {
    let count = 0;
    for (const [, samples] of all) {
      if (++count % SERIES_PER_YIELD === 0) yield;
      if (hasSenderTimes(samples)) this.#add(samples);
    }
  }

  #add(samples: Samples): void {
    const newest = newestTime(samples);
    const step = samples[STEP] as number;
    this.#stepsByNewest.set(newest, Math.min(step, this.#stepsByNewest.get(newest) ?? step));
    let waitsFrom = newest;
    forHoldableTimes(samples, this.#now, (time) => {
      this.#earlierTimes.add(time);
      const isPrevious = waitsFrom === newest;
      waitsFrom = time;
      if (!isPrevious) return;
      const known = this.#byPrevious.get(time);
      if (known === undefined) {
        this.#byPrevious.set(time, { dueTime: newest + step, latest: newest });
      } else {
        known.dueTime = Math.min(known.dueTime, newest + step);
        known.latest = Math.max(known.latest, newest);
      }
    });
    this.#stragglers?.add(samples, waitsFrom);
  }

  /** Whether any series takes part. */
  get hasSeries(): boolean {
    return this.#stepsByNewest.size > 0 || this.#stragglers === null;
  }

  /** Whether the evaluation may have combined different steps. Call it after the evaluation. */
  mixesSteps(horizon: Horizon): boolean {
    return this.#stragglers?.mixesSteps(horizon) ?? false;
  }

  /** Returns the listening time from which a series ages, for `stale_after` and for empty windows. */
  lastArrivalOf(samples: Samples): number {
    const shared = hasSenderTimes(samples) ? this.#stragglers?.lastArrivalOf(samples) : undefined;
    return shared ?? (samples[READ_AT] as number);
  }

  /** A cache key that is equal for two instances that hold their shared series at the same points. */
  get sharedKey(): string {
    const shared = this.#shared;
    if (shared === null) return '';
    const times = new Set([...this.#stepsByNewest.keys(), ...this.#byPrevious.keys()]);
    return [...times]
      .filter((time) => shared.#earlierTimes.has(time) && this.#awaitedStep(time) !== undefined)
      .map((time) => `${time}:${this.#awaitedStep(time)}`)
      .sort()
      .join();
  }

  /**
   * Returns the point time at which a series is held, or Infinity if it is not held. Records the end of the wait in
   * `horizon`.
   */
  heldAt(samples: Samples, horizon: Horizon): number {
    if (!hasSenderTimes(samples)) return Infinity;
    let held = this.#stragglers?.heldAt(samples, horizon) ?? Infinity;
    if (this.#stragglers !== null && this.#stepsByNewest.size === 1) return held;
    forHoldableTimes(samples, this.#now, (time, next, endsAt, isLastChance) => {
      const step = this.#awaitedStep(time) ?? this.#awaitedStepNear(time, next);
      if (step === undefined || step > SAME_STEP_FACTOR * (next - time)) return;
      if (step === 0 && isLastChance) return;
      if (this.#stragglers?.isGivenUp(samples, time) === true) return;
      held = Math.min(held, time);
      horizon.changesAt = Math.min(horizon.changesAt, endsAt);
    });
    return held;
  }

  /**
   * Like `#awaitedStep`, but for series that stand one second before or after `time`, because a sender may read its
   * clock for each line. It does not apply to steps of two seconds or less, where that second could belong to either
   * step. Nor does it apply with shared series, because {@link sharedKey} compares only equal times.
   */
  #awaitedStepNear(time: number, next: number): number | undefined {
    if (this.#shared !== null || next - time <= 2 * SECOND_MS) return undefined;
    return this.#stepsByNewest.get(time - SECOND_MS) ?? this.#stepsByNewest.get(time + SECOND_MS);
  }

  /** Returns the step of the series that are awaited at `time`, or undefined if no series is awaited there. */
  #awaitedStep(time: number): number | undefined {
    const shared = this.#shared;
    const own = this.#stepsByNewest.get(time);
    const other = shared && shared.#stepsByNewest.get(time);
    if (own !== undefined || typeof other === 'number')
      return Math.min(own ?? Infinity, other ?? Infinity);
    // No series stands at `time`. But if one series went from there to the next step and another skipped that step, the
    // skipped point is lost or late, and is awaited.
    const a = this.#byPrevious.get(time);
    const b = shared && shared.#byPrevious.get(time);
    const dueTime = Math.min(a?.dueTime ?? Infinity, b?.dueTime ?? Infinity);
    return dueTime <= Math.max(a?.latest ?? 0, b?.latest ?? 0) ? 0 : undefined;
  }
}

function hasSenderTimes(samples: Samples): boolean {
  return newestTime(samples) !== 0 && samples[CLOCK] !== CLOCKS.arrival;
}

/**
 * Calls `visit` for each time at which a series can be held now, newest first, with the time of the following point and
 * the end of the wait. A series can be held:
 * - at its second newest point, until it receives a further point. So a step that stays incomplete is never evaluated;
 * - at the points of its last burst, such as a spool or a poll, for one step;
 * - one point further back, for a moment (`isLastChance`). The other series may have lost only one line, and be about
 *   to send the next.
 */
function forHoldableTimes(
  samples: Samples,
  now: number,
  visit: (time: number, next: number, endsAt: number, isLastChance: boolean) => void,
): void {
  const first = pointsAt(samples);
  const newest = newestTime(samples);
  const burstAt = samples[BURST_AT] as number;
  const beforeBurst = samples[BEFORE_BURST] as number;
  let next = newest;
  for (let at = samples.length - 4; at >= first && next >= beforeBurst; at -= 2) {
    const time = samples[at] as number;
    if (time === next) continue;
    const isLastChance = next !== newest && time < beforeBurst;
    const waitMs = isLastChance ? momentMs(samples) : stepWaitMs(samples);
    const endsAt = next === newest ? Infinity : burstAt + waitMs;
    if (endsAt <= now) return;
    visit(time, next, endsAt, isLastChance);
    next = time;
  }
}

/** Collects the point times of several series, and derives the steps of an instance from them. */
export class StepTimes {
  /**
   * Maps the time of each point that is not held back to the latest time of a preceding point in the same series, or to
   * 0.
   */
  readonly #previous = new Map<number, number>();
  /** The time of the earliest point that is held back. */
  #heldFrom = Infinity;
  /** The time of the newest point among the series that are not stale, or 0 if all are stale. */
  newest = 0;
  /** The longest poll interval among the series. */
  pollMs = 0;

  /** Adds series, except stale series, whose last reading arrived before the listening time `freshFrom`. */
  *addAll(
    all: Iterable<readonly [id: number, samples: Samples]>,
    heldAt: (samples: Samples) => number,
    freshFrom: number,
  ): Interruptible<void> {
    let work = 0;
    for (const [, samples] of all) {
      if (newestTime(samples) === 0 || (samples[READ_AT] as number) < freshFrom) continue;
      const first = pointsAt(samples);
      const end = endOfPointsUntil(samples, heldAt(samples));
      for (let at = first; at < end; at += 2) {
        const time = samples[at] as number;
        const before = at === first ? 0 : (samples[at - 2] as number);
        if (before !== time) this.#note(time, before);
      }
      this.#heldFrom = Math.min(this.#heldFrom, samples[end] ?? Infinity);
      this.newest = Math.max(this.newest, newestTime(samples));
      this.pollMs = Math.max(this.pollMs, samples[POLL_MS] as number);
      work += (end - first) / 2;
      if (work < 8 * SERIES_PER_YIELD) continue;
      work = 0;
      yield;
    }
  }

  get isAnyHeld(): boolean {
    return this.#heldFrom !== Infinity;
  }

  add(other: StepTimes): void {
    for (const [time, before] of other.#previous) this.#note(time, before);
    this.#heldFrom = Math.min(this.#heldFrom, other.#heldFrom);
    this.newest = Math.max(this.newest, other.newest);
    this.pollMs = Math.max(this.pollMs, other.pollMs);
  }

  #note(time: number, before: number): void {
    this.#previous.set(time, Math.max(before, this.#previous.get(time) ?? 0));
  }

  /**
   * Returns the steps after the step `last`, each with the time of the point before it. Pass 0 to get all steps.
   *
   * A new step begins when some series has advanced since the last step. So senders that report at different seconds of
   * the interval still produce only one step for each interval.
   */
  after(last: number): readonly (readonly [time: number, before: number])[] {
    let latest = last;
    return [...this.#previous]
      .filter(([time]) => time > last && time < this.#heldFrom)
      .sort(([a], [b]) => a - b)
      .filter(([time, before]) => {
        if (before < latest) return false;
        latest = time;
        return true;
      });
  }
}

/** Whether a series had a point at the step `before`, but has none at the step `time`. */
export function lacksStep(samples: Samples, time: number, before: number): boolean {
  if (!hasSenderTimes(samples)) return false;
  const end = endOfPointsUntil(samples, time);
  if (end === pointsAt(samples) || samples[end - 2] !== before) return false;
  return (samples[STEP] as number) <= SAME_STEP_FACTOR * (time - before);
}
