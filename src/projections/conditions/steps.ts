/**
 * The steps of named inputs: which points of its series an instance evaluates together.
 *
 * The series of one sender get their points with equal times, but in separate lines. So a series that has a new point is *held*
 * at its earlier point, as long as another series of the instance still stands at the time of that earlier point.
 *
 * Promise: all of it follows from the samples and the time; a wait is stored nowhere. A series that has stopped costs the others one step.
 */

import type { Steps } from '../store/steps.ts';
import {
  BEFORE_BURST,
  BURST_AT,
  CLOCK,
  CLOCKS,
  endOfPointsUntil,
  newestTime,
  pointsAt,
  POLL_MS,
  STEP,
} from '../windows/layout.ts';
import { momentMs, stepWaitMs } from '../windows/points.ts';
import { READ_AT, type Horizon, type Samples } from '../windows/samples.ts';

/** Series that are read between two pauses: about a millisecond. */
const SERIES_PER_PAUSE = 2_048;

/** A series whose step is longer than the step of the others by more than this factor keeps its value, and is not awaited. */
const SAME_STEP_FACTOR = 1.5;

const SECOND_MS = 1_000;

/** Where some series stand. Only series whose sender gives times take part, because equal times of arrival are chance. */
export class Positions {
  /** By the time of their newest point: the shortest step among those series, or 0 if a step is not known. */
  readonly #stepsByNewest = new Map<number, number>();
  /** By the time of the point before their newest point: when the first next point is due, and the latest newest point. */
  readonly #byPrevious = new Map<number, { dueTime: number; latest: number }>();
  /** The times of the points before the newest, at which a series may be held. */
  readonly #earlierTimes = new Set<number>();
  readonly #now: number;
  /** The positions of the series that all instances of the check share. */
  readonly #shared: Positions | null;

  constructor(now: number, shared: Positions | null) {
    this.#now = now;
    this.#shared = shared;
  }

  *addAll(all: Iterable<readonly [id: number, samples: Samples]>): Steps<void> {
    let count = 0;
    for (const [, samples] of all) {
      if (++count % SERIES_PER_PAUSE === 0) yield;
      if (hasSenderTimes(samples)) this.#add(samples);
    }
  }

  #add(samples: Samples): void {
    const [newest, step] = [newestTime(samples), samples[STEP] as number];
    this.#stepsByNewest.set(newest, Math.min(step, this.#stepsByNewest.get(newest) ?? step));
    let isPrevious = true;
    forHoldableTimes(samples, this.#now, (time) => {
      this.#earlierTimes.add(time);
      if (!isPrevious) return;
      isPrevious = false;
      const known = this.#byPrevious.get(time);
      if (known === undefined) {
        this.#byPrevious.set(time, { dueTime: newest + step, latest: newest });
      } else {
        known.dueTime = Math.min(known.dueTime, newest + step);
        known.latest = Math.max(known.latest, newest);
      }
    });
  }

  /** Whether some series has a point after a time at which another series stands. */
  get holdsAny(): boolean {
    if (this.#shared !== null && this.#shared.#stepsByNewest.size > 0) return true;
    return this.#stepsByNewest.size > 1;
  }

  /** Equal for two instances that hold their shared series at the same points. */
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

  /** The point time at which a series is held; Infinity if its newest point counts. `horizon` learns when that ends. */
  heldAt(samples: Samples, horizon: Horizon): number {
    if (!hasSenderTimes(samples)) return Infinity;
    let held = Infinity;
    forHoldableTimes(samples, this.#now, (time, next, endsAt, isLastChance) => {
      const step = this.#awaitedStep(time) ?? this.#awaitedStepNear(time, next);
      if (step === undefined || step > SAME_STEP_FACTOR * (next - time)) return;
      if (step === 0 && isLastChance) return;
      held = time;
      horizon.changesAt = Math.min(horizon.changesAt, endsAt);
    });
    return held;
  }

  /**
   * The same for series that stand a second beside that time: a sender may read its clock for each line. With short steps, that second
   * could belong to either step. Shared series are left out, because {@link sharedKey} knows only equal times.
   */
  #awaitedStepNear(time: number, next: number): number | undefined {
    const hasShared = this.#shared !== null && this.#shared.#stepsByNewest.size > 0;
    if (hasShared || next - time <= 2 * SECOND_MS) return undefined;
    return this.#stepsByNewest.get(time - SECOND_MS) ?? this.#stepsByNewest.get(time + SECOND_MS);
  }

  /** The step of the series that are awaited at a time; undefined if none is. */
  #awaitedStep(time: number): number | undefined {
    const shared = this.#shared;
    const [own, other] = [this.#stepsByNewest.get(time), shared && shared.#stepsByNewest.get(time)];
    if (own !== undefined || typeof other === 'number')
      return Math.min(own ?? Infinity, other ?? Infinity);
    // One series went from here to the next step, and another series to a later step: its point between is lost or late.
    const [a, b] = [this.#byPrevious.get(time), shared && shared.#byPrevious.get(time)];
    const dueTime = Math.min(a?.dueTime ?? Infinity, b?.dueTime ?? Infinity);
    return dueTime <= Math.max(a?.latest ?? 0, b?.latest ?? 0) ? 0 : undefined;
  }
}

function hasSenderTimes(samples: Samples): boolean {
  return newestTime(samples) !== 0 && samples[CLOCK] !== CLOCKS.arrival;
}

/**
 * Visits the times at which a series can be held now, from the newest, each with the time of the next point and the end of the wait.
 * - At the point before its newest point, until it gets a further point. So a step that stays incomplete is never evaluated.
 * - At the points of its last burst, such as a spool or a poll, for one step.
 * - One point further back, for a moment (`isLastChance`): the other series may only have lost one line, and send the next at once.
 */
function forHoldableTimes(
  samples: Samples,
  now: number,
  visit: (time: number, next: number, endsAt: number, isLastChance: boolean) => void,
): void {
  const [first, newest] = [pointsAt(samples), newestTime(samples)];
  const [burstAt, beforeBurst] = [samples[BURST_AT] as number, samples[BEFORE_BURST] as number];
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

/** The points of some series from which the steps of an instance follow. */
export class StepTimes {
  /** For each time of a point that is not held back: the latest time of a point before it in the same series, or 0. */
  readonly #previous = new Map<number, number>();
  /** The time of the earliest point that is held back. */
  #heldFrom = Infinity;
  /** The time of the newest point among the series that are not stale; 0 without such a series. */
  newest = 0;
  /** The longest interval of a poll that delivers one of the series. */
  pollMs = 0;

  /** Series whose last reading arrived before the listening time `freshFrom` are stale. */
  *addAll(
    all: Iterable<readonly [id: number, samples: Samples]>,
    heldAt: (samples: Samples) => number,
    freshFrom: number,
  ): Steps<void> {
    let work = 0;
    for (const [, samples] of all) {
      if (newestTime(samples) === 0 || (samples[READ_AT] as number) < freshFrom) continue;
      const [first, end] = [pointsAt(samples), endOfPointsUntil(samples, heldAt(samples))];
      for (let at = first; at < end; at += 2) {
        const time = samples[at] as number;
        const before = at === first ? 0 : (samples[at - 2] as number);
        if (before !== time) this.#note(time, before);
      }
      this.#heldFrom = Math.min(this.#heldFrom, samples[end] ?? Infinity);
      this.newest = Math.max(this.newest, newestTime(samples));
      this.pollMs = Math.max(this.pollMs, samples[POLL_MS] as number);
      work += (end - first) / 2;
      if (work < 8 * SERIES_PER_PAUSE) continue;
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
   * The steps after the step `last`, which is 0 for all steps; each with the time of the point before it. A step begins when some series
   * has its next point since the last step. So senders whose points have different phases still make one step for each interval.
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

/** Whether a series had a point at the step `before`, and lacks its point of the step `time`. */
export function lacksStep(samples: Samples, time: number, before: number): boolean {
  if (!hasSenderTimes(samples)) return false;
  const end = endOfPointsUntil(samples, time);
  if (end === pointsAt(samples) || samples[end - 2] !== before) return false;
  return (samples[STEP] as number) <= SAME_STEP_FACTOR * (time - before);
}
