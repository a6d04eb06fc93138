/** Translates a recorded review of a schedule for the second fold. */

import { isDeepStrictEqual } from 'node:util';
import type { ScheduleReview } from '#commands/on-call/schedules.ts';
import { reviewOf } from '#decisions/on-call/schedule-reviews.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/**
 * Returns the review that B's leader makes at the time of a recorded review, or null if B has no review due. If A and B
 * lead to the same review, the recorded review is kept, because the recorded leader may have had other time zone rules.
 */
export function reviewInB(
  recorded: ScheduleReview,
  { a, b }: { readonly a: State; readonly b: State },
  localTimeIn: LocalTimeIn,
): ScheduleReview | null {
  const { basedOn, clock, decidedAt, schedule } = recorded;
  const inA = get(a.scheduleWatches, schedule);
  const inB = get(b.scheduleWatches, schedule);
  if (inB === undefined || inB.reviewAt > decidedAt || inA?.version !== basedOn) return null;
  const aheadMs = clock - localTimeIn(decidedAt, 'UTC').epochMs;
  const byRecordedClock: LocalTimeIn = (at, zone) => localTimeIn(at + aheadMs, zone);
  const reviewIn = (state: State): ScheduleReview =>
    runToCompletion(reviewOf(state, schedule, decidedAt, byRecordedClock));
  const own = reviewIn(b);
  return isDeepStrictEqual(own, reviewIn(a)) ? recorded : own;
}
