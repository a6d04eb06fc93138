/**
 * Two further reasons to hold a series of named inputs back, in addition to the wait for one step in `steps.ts`.
 *
 * - Another series is *lagging*: it keeps reporting, but its points arrive several steps late or in batches. The
 *   series that are ahead are held at the time of its newest point. Otherwise `produced - consumed` would compare
 *   different steps for ever.
 * - The series is new. Its first point is ignored for a moment, so that the other series of a new host can arrive.
 *   Otherwise `sum(produced) - sum(consumed)` would jump by the host's whole counter.
 */

import {
  BEFORE_BURST,
  endOfPointsUntil,
  newestTime,
  pointsAt,
  POLL_MS,
  STEP,
} from '../windows/layout.ts';
import { lagMsMax, momentMs } from '../windows/points.ts';
import { READ_AT, type Horizon, type Samples } from '../windows/samples.ts';

/** A series is not awaited if its step is longer than the step of the waiting series by more than this factor. */
export const SAME_STEP_FACTOR = 1.5;

/** A series has stopped once it has been silent for this many times its usual interval between arrivals. */
const OVERDUE_FACTOR = 1.5;

/** The series whose newest points have the same time. */
interface Position {
  /** The shortest step among these series, or 0 if a step is unknown. */
  step: number;
  /** The listening time of their last arrival. */
  readAt: number;
  /** The longest usual interval between two arrivals: a batch or a poll covers several steps. */
  paceMs: number;
}

export class Stragglers {
  readonly #now: number;
  readonly #awaitsNewSeries: boolean;
  /** Keyed by the time of the newest point. */
  readonly #positions = new Map<number, Position>();
  /** Maps the time of a first point to the last arrival of a first point with that time. */
  readonly #firstArrivals = new Map<number, number>();
  /** How long a first point is ignored. It is 0 until some series has shown its step. */
  #firstWaitMs = 0;

  /** Set `awaitsNewSeries` if several inputs have wildcards, so that a new host adds a series to each of them. */
  constructor(now: number, awaitsNewSeries: boolean) {
    this.#now = now;
    this.#awaitsNewSeries = awaitsNewSeries;
  }

  get hasNewSeries(): boolean {
    return this.#firstArrivals.size > 0;
  }

  add(samples: Samples): void {
    const [time, step, readAt] = [
      newestTime(samples),
      samples[STEP] as number,
      samples[READ_AT] as number,
    ];
    const burstPoints =
      (samples.length - endOfPointsUntil(samples, samples[BEFORE_BURST] as number)) / 2;
    const paceMs = Math.max(burstPoints * step, samples[POLL_MS] as number);
    const position = this.#positions.get(time);
    if (position === undefined) {
      this.#positions.set(time, { step, readAt, paceMs });
    } else {
      position.step = Math.min(position.step, step);
      position.readAt = Math.max(position.readAt, readAt);
      position.paceMs = Math.max(position.paceMs, paceMs);
    }
    if (!this.#awaitsNewSeries) return;
    this.#firstWaitMs = Math.max(this.#firstWaitMs, momentMs(samples));
    if (hasOnePoint(samples))
      this.#firstArrivals.set(time, Math.max(readAt, this.#firstArrivals.get(time) ?? 0));
  }

  /** Returns the point time at which a series is held, or Infinity. Records the end of the wait in `horizon`. */
  heldAt(samples: Samples, horizon: Horizon): number {
    const [newest, step] = [newestTime(samples), samples[STEP] as number];
    const firstArrival = hasOnePoint(samples) ? this.#firstArrivals.get(newest) : undefined;
    if (firstArrival !== undefined) {
      return this.#waitsUntil(firstArrival + this.#firstWaitMs, horizon) ? newest - 1 : Infinity;
    }
    const lagMs = lagMsMax(samples);
    for (let at = pointsAt(samples); (samples[at] as number) < newest; at += 2) {
      const time = samples[at] as number;
      const other = time < newest - lagMs ? undefined : this.#positions.get(time);
      if (other === undefined || other.step > SAME_STEP_FACTOR * step) continue;
      const silenceMs = Math.min(Math.ceil(OVERDUE_FACTOR * Math.max(other.paceMs, step)), lagMs);
      if (this.#waitsUntil(other.readAt + silenceMs, horizon)) return time;
    }
    return Infinity;
  }

  #waitsUntil(endsAt: number, horizon: Horizon): boolean {
    if (endsAt <= this.#now) return false;
    horizon.changesAt = Math.min(horizon.changesAt, endsAt);
    return true;
  }
}

function hasOnePoint(samples: Samples): boolean {
  return samples.length - pointsAt(samples) === 2;
}
