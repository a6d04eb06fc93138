/** Deadlines: four indexes of timers. */

import { dueTimers, type Timers } from '../store/timers.ts';
import { section, timers } from './layout.ts';

interface AllTimers {
  readonly foldTimers: Timers;
  readonly flushTimers: Timers;
  readonly scheduleTimers: Timers;
  readonly attemptTimers: Timers;
}

/** When the fold itself must act: `for` elapsed, an alert expired, a reading missing. */
export const FOLD_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** When a group is due for a decision. */
export const FLUSH_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** Since when a heartbeat waits for the leader to record its time of cron. */
export const SCHEDULE_TIMERS = { ...timers(), counted: 'never', section: null } as const;

/** When an owed notification is due for an attempt. The section has the timers of all four. */
export const ATTEMPT_TIMERS = {
  ...timers(),
  counted: 'never',
  section: section('TIMERS', allTimers, [
    { title: 'AT', cell: ({ at }, timeText) => timeText(at) },
    { title: 'INDEX', cell: ({ index }) => index },
    { title: 'KEY', cell: ({ key }) => key },
  ]),
} as const;

interface ShownTimer {
  readonly at: number;
  readonly index: string;
  readonly key: string;
}

function allTimers(state: AllTimers): readonly ShownTimer[] {
  return (['foldTimers', 'flushTimers', 'scheduleTimers', 'attemptTimers'] as const)
    .flatMap((index) =>
      dueTimers(state[index], Infinity, Infinity).map(({ key, at }) => ({ at, index, key })),
    )
    .sort((a, b) => a.at - b.at);
}
