/**
 * The table of watched schedules, keyed by the name of the schedule. A schedule has a row if it has the key `gaps` or
 * `announce`, or if any person has `shift_notice`. The row records which shifts were announced, and whether a gap is near.
 * One further row, with the key `ALL_SCHEDULES`, exists while people have not been told how their shifts have changed.
 */

import type { Config } from '#commands/config/config.ts';
import type { OverridePeople } from '#commands/on-call/overrides.ts';
import type { OnCallSchedule, Period, PersonalChanges } from '#commands/on-call/schedules.ts';
import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';
import type { Override } from './overrides.ts';

export interface ScheduleWatch {
  /** Rises with every change of the row. The fold ignores a review that the leader made from an older version. */
  readonly version: number;
  /** The log time at which the leader must review the schedule next. It is the row's timer in `reviewTimers`. */
  readonly reviewAt: number;
  /** The coming shifts of which their people already know. An item is dropped after its shift has begun. */
  readonly announced: readonly AnnouncedShift[];
  /** The overrides that were created or cancelled, and of which nobody has been told yet. The oldest is first. */
  readonly changes: readonly OverrideChange[];
  /** The ids of the schedule's notices that may still be waiting for delivery. */
  readonly notices: readonly string[];
  /** Present while a gap lies within `warn_before`. */
  readonly gap?: NearGap;
  /** The schedule as it was before an edit. Present from the edit until the leader has reviewed the edit. */
  readonly beforeEdit?: FormerSchedule;
  /** Who was on call at the last review. Before reducer version 12, present only for a schedule with `announce`. */
  readonly duty?: Duty;
  /** Present only in the row with the key `ALL_SCHEDULES`. */
  readonly untold?: UntoldChanges;
}

/** What the shifts were computed from before the first untold change. People and schedules have their latest names. */
export interface UntoldChanges {
  /** The log time of the first change. */
  readonly since: number;
  /** The log time until which the notices wait for further changes. A jump of log time only ends the wait early. */
  readonly dueAt: number;
  /** Absent while only overrides and absences have changed. */
  readonly config?: FormerConfig;
  /** The former rows of the table `overrides`. A row that has not changed is not listed. */
  readonly overrides: readonly { readonly key: string; readonly list: readonly Override[] }[];
  /** What the leader has found since the last change, in the first `compared` schedules. */
  readonly comparison: {
    readonly compared: number;
    readonly isUrgent: boolean;
    readonly people: readonly PersonalChanges[];
  };
}

export interface FormerConfig extends Pick<Config, 'timeIntervals'> {
  readonly schedules: readonly OnCallSchedule[];
  /** The names of all people. */
  readonly people: readonly string[];
}

interface Duty {
  readonly people: readonly string[];
  /** The wall-clock time at which other people will be on call. Null if the last review has seen no such time. */
  readonly changesAt: number | null;
  /** The people who were told since then of an override that changes the running shift. They need no second notice. */
  readonly told?: readonly string[];
}

/** The time zone and the rotations that a schedule had, and the time intervals that the rotations used. */
export type FormerSchedule = Pick<OnCallSchedule, 'zone' | 'rotations'> &
  Pick<Config, 'timeIntervals'>;

export interface AnnouncedShift {
  readonly person: string;
  /** A wall-clock time, in epoch milliseconds. */
  readonly startsAt: number;
}

export interface OverrideChange extends OverridePeople {
  readonly id: string;
  /** The wall-clock times of the override, in epoch milliseconds. */
  readonly startsAt: number;
  readonly endsAt: number;
  /** The log time at which the override was created. */
  readonly at: number;
  readonly isCancelled: boolean;
  /** Present if the override counts as cancelled because an edit has removed all its people. */
  readonly hasPersonLeft?: true;
  /** Present for a covered shift of an absence: the person who is away. */
  readonly away?: string;
}

export interface NearGap {
  readonly period: Period;
  /** The log time at which the gap came within `warn_before`. */
  readonly since: number;
  /** True while the gap's alert waits until the state has capacity for it. */
  readonly isDeferred: boolean;
}

export const SCHEDULE_WATCHES = {
  ...keyed<ScheduleWatch>(),
  counted: 'with rows',
  section: section(
    'WATCHED SCHEDULES',
    (state: { readonly scheduleWatches: Table<ScheduleWatch> }) => entries(state.scheduleWatches),
    [
      { title: 'SCHEDULE', cell: ([name]) => name || '(untold changes)' },
      { title: 'NEXT-REVIEW', cell: ([, { reviewAt }], timeText) => timeText(reviewAt) },
      { title: 'ANNOUNCED', cell: ([, { announced }]) => String(announced.length) },
      { title: 'GAP', cell: ([, { gap }], timeText) => (gap ? timeText(gap.period.start.at) : '') },
    ],
  ),
} as const;
