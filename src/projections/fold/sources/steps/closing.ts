/**
 * Decides how long the steps of an instance are, and which of them have closed. Nothing here changes the state.
 *
 * A step is named by its end T, a multiple of its length in the senders' time. It holds the points with
 * T − step ≤ time < T.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { Progress, Wait } from '#state/tables/conditions.ts';
import { RETURN_MS, type Resumptions } from '#state/time/gaps.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { newestTime, POINTS_MAX } from '../windows/layout.ts';
import { READ_AT, type Samples } from '../windows/samples.ts';
import type { InputSeries, Pace } from './input-series.ts';
import { FAR_MS, knownInterval, learnedStep, MINUTE_MS, stepEndAt } from './intervals.ts';
import { INTERVAL } from './owed.ts';
import { IS_POLLED } from './points.ts';
import type { StepRules } from './rules.ts';
import { traitsOf } from './traits.ts';

/** How long the steps wait if all series fall silent, because a relay has probably stalled. */
const SILENCE_MS = 5 * MINUTE_MS;

/** An instance keeps about this many waits, so a wait may be an eighth shorter than `delay`. */
const WAITS_MAX = 8;

/** How far the senders of an instance have come. All times of arrival are listening times. */
export interface Front {
  /** The time of the newest point, and the last arrival of the series that has this point. */
  readonly newest: number;
  readonly arrivedAt: number;
  /** The last arrival of any series. */
  readonly heardAt: number;
}

export interface Closing {
  /** The end of the newest step that has closed. */
  readonly closed: number;
  /** The end of the newest step that any series has reached. */
  readonly reached: number;
  readonly waits: readonly Wait[];
  /** The listening time at which a wait for some of the series ends, or Infinity. */
  readonly changesAt: number;
}

export function paceOf(
  compiled: CompiledExpressionCheck,
  inputs: readonly InputSeries[],
  { realSenders }: StepRules,
): Pace {
  const { delayMs, stepMs: writtenMs } = compiled.check;
  let stepMs = traitsOf(compiled).stepMsMax;
  for (const { learnedMs, suggestedMs } of inputs)
    stepMs = Math.min(
      stepMs,
      learnedMs === Infinity ? Math.min(MINUTE_MS, suggestedMs) : learnedMs,
    );
  stepMs = writtenMs ?? stepMs;
  // With long steps, one lost point would put a series far behind.
  const farMs = realSenders && writtenMs === undefined ? Math.max(FAR_MS, 3 * stepMs) : FAR_MS;
  return {
    stepMs,
    // The other series cannot keep more points than this while they wait.
    behindMsMax: Math.min(farMs, (POINTS_MAX - 4) * stepMs),
    isWritten: writtenMs !== undefined,
    delayMs: delayMs ?? Math.ceil(1.5 * stepMs),
  };
}

/** Returns the length of a step, for an instance that has only this series. */
export function stepMsOf(compiled: CompiledExpressionCheck, samples: Samples): number {
  const learnedMs =
    learnedStep(samples) || Math.min(MINUTE_MS, (samples[INTERVAL] as number) || Infinity);
  return compiled.check.stepMs ?? Math.min(traitsOf(compiled).stepMsMax, learnedMs);
}

/** Returns the end of the newest step that one series has reached, for an instance that has only this series. */
export function reachedBy(samples: Samples, stepMs: number): number {
  const aheadMs = samples[IS_POLLED] === 1 ? 0 : Math.min(stepMs, knownInterval(samples) || stepMs);
  return stepEndAt(newestTime(samples) + aheadMs, stepMs);
}

/** Returns null if no series of the instance has had a point. */
export function frontOf(inputs: readonly InputSeries[]): Front | null {
  let newest = -Infinity;
  let arrivedAt = 0;
  let heardAt = 0;
  for (const { front, latest } of inputs) {
    if (front === undefined || latest === undefined) continue;
    heardAt = Math.max(heardAt, latest[READ_AT] as number);
    if (newestTime(front) > newest)
      [newest, arrivedAt] = [newestTime(front), front[READ_AT] as number];
  }
  return newest === -Infinity ? null : { newest, arrivedAt, heardAt };
}

/** Returns the time that the senders' clocks show at the listening time `now`. */
export function sendersTime({ arrivedAt, newest }: Front, now: number): number {
  return newest + now - arrivedAt;
}

/** Returns the listening time before which nothing is overdue, because senders are reconnecting after an outage. */
function reconnectedAt({ resumedAt }: Resumptions): number {
  return (resumedAt?.at(-1) ?? -Infinity) + RETURN_MS;
}

/** Returns the listening time at which the step that ends at `end` closes if all series stay silent. */
export function closesInSilenceAt(
  compiled: CompiledExpressionCheck,
  front: Front,
  { delayMs }: Pace,
  end: number,
  gaps: Resumptions,
): number {
  const endsAt = front.arrivedAt + end - front.newest;
  const overdueAt = Math.max(
    front.heardAt + (compiled.check.delayMs ?? SILENCE_MS),
    endsAt + delayMs,
  );
  // A written `stale_after` says when the values end, so no wait is longer.
  const staleMs =
    compiled.check.delayMs === undefined ? traitsOf(compiled).keepsValueMs || Infinity : Infinity;
  return Math.max(
    reconnectedAt(gaps),
    Math.min(overdueAt, Math.max(front.heardAt + staleMs, endsAt)),
  );
}

/**
 * A step closes when every series has reached it, or has been silent for `delay` since the first series reached it. If
 * all series are silent, the steps close with log time. `before` is the progress that the last evaluation has left.
 */
export function* closingOf(
  compiled: CompiledExpressionCheck,
  inputs: readonly InputSeries[],
  front: Front,
  pace: Pace,
  before: Progress | undefined,
  now: number,
  gaps: Resumptions,
  flowedAt = 0,
): Interruptible<Closing> {
  const { delayMs, stepMs } = pace;
  let reached = stepEndAt(front.newest, stepMs);
  for (const { newestPushed } of inputs)
    reached = Math.max(reached, stepEndAt(newestPushed, stepMs) + stepMs);
  let active = reached;
  let silent = Infinity;
  let changesAt = Infinity;
  for (const input of inputs) {
    const found = yield* input.progression(pace, reached, now);
    [active, silent] = [Math.min(active, found.active), Math.min(silent, found.silent)];
    changesAt = Math.min(changesAt, found.changesAt);
  }
  const endOf = ([, since]: Wait): number => Math.max(since + delayMs, reconnectedAt(gaps));
  const all = withWait(before?.waits ?? [], [reached, front.arrivedAt], delayMs);
  const over = all.findLast((each) => endOf(each) <= now);
  const waited = Math.min(active, Math.max(silent, over?.[0] ?? -Infinity));
  let closed = Math.max(before?.closed ?? 0, stepEndAt(waited, stepMs));
  // In silence, the last step that has closed ended either `delay` ago or, with a written `stale_after`, just now.
  for (const agoMs of [delayMs, 0]) {
    const end = stepEndAt(sendersTime(front, now) - agoMs, stepMs);
    if (closesInSilenceAt(compiled, front, pace, end, gaps) <= now) closed = Math.max(closed, end);
  }
  // No relay has stalled while other readings arrived.
  if (flowedAt > front.heardAt + delayMs && reconnectedAt(gaps) <= now)
    closed = Math.max(closed, stepEndAt(sendersTime(front, flowedAt) - delayMs, stepMs));
  // A single series can only wait for its own next point.
  const isAlone = inputs.length === 1 && inputs[0]?.all.length === 1;
  if (closed >= reached || (isAlone && active < reached))
    return { closed, reached, waits: [], changesAt: Infinity };
  const waits = all.filter((each) => each[0] > closed && (each === over || endOf(each) > now));
  for (const each of waits) if (each !== over) changesAt = Math.min(changesAt, endOf(each));
  return { closed, reached, waits, changesAt };
}

/** Adds the wait for a step that a series has newly reached. Waits that begin close together share one item. */
function withWait(waits: readonly Wait[], wait: Wait, delayMs: number): readonly Wait[] {
  const [step, since] = wait;
  const last = waits.at(-1);
  if (last === undefined) return [wait];
  if (step <= last[0]) return waits;
  if (since - last[1] < delayMs / WAITS_MAX) return waits.with(-1, [step, last[1]]);
  return waits.length > WAITS_MAX ? waits.with(-1, wait) : [...waits, wait];
}
