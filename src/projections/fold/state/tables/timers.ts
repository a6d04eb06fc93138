/** The tables of timers. */

import { dueTimers, type Timers } from '../store/timers.ts';
import { section, timers } from './layout.ts';

interface AllTimers {
  readonly foldTimers: Timers;
  readonly flushTimers: Timers;
  readonly scheduleTimers: Timers;
  readonly reviewTimers: Timers;
  readonly attemptTimers: Timers;
}

/** The timers that the fold handles itself, such as the end of `for`, the expiry of an alert, or a missing reading. */
export const FOLD_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** The times at which groups and digests are due for a decision by the leader. */
export const FLUSH_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** For each heartbeat with `cron`, the time since which it has waited for the leader to compute its next due time. */
export const SCHEDULE_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** For each watched schedule, the time at which the leader must review it. */
export const REVIEW_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/**
 * The times at which owed notifications are due for an attempt. This table's section prints the timers of all
 * tables.
 */
export const ATTEMPT_TIMERS = {
  ...timers(),
  counted: 'never',
  section: section('TIMERS', allTimers, [
    { title: 'AT', cell: ({ at }, timeText) => timeText(at) },
    { title: 'WHAT', cell: ({ index, key }, _, names) => names.timer(index, key) },
  ]),
} as const;

interface ShownTimer {
  readonly at: number;
  readonly index: string;
  readonly key: string;
}

function allTimers(state: AllTimers): readonly ShownTimer[] {
  return (['foldTimers', 'flushTimers', 'scheduleTimers', 'reviewTimers', 'attemptTimers'] as const)
    .flatMap((index) =>
      dueTimers(state[index], Infinity, Infinity).map(({ key, at }) => ({ at, index, key })),
    )
    .sort((a, b) => a.at - b.at);
}
