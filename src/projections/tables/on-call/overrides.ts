/**
 * The table of on-call overrides, keyed by the name of the schedule. Each row lists a schedule's overrides in log
 * order, and is never empty.
 */

import {
  peopleOfOverride,
  type Absence,
  type OverridePeople,
} from '../../../commands/on-call/overrides.ts';
import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';

export interface Override extends OverridePeople {
  readonly id: string;
  /** When the override begins. `startsAt` and `endsAt` are wall-clock times, not log times. */
  readonly startsAt: number;
  readonly endsAt: number;
  readonly author: string;
  /** The authenticated user who has created the override. Absent for any other client. */
  readonly user?: string;
  readonly comment: string;
  /** Present if the override was created to cover an absence. */
  readonly absence?: Absence;
  readonly at: number;
  /**
   * The log time at which the override is deleted. A schedule's timer in `foldTimers` is set to its earliest
   * `forgetAt`.
   */
  readonly forgetAt: number;
}

export interface Overrides {
  readonly list: readonly Override[];
}

export const OVERRIDES = {
  ...keyed<Overrides>(),
  counted: 'with rows',
  section: section('OVERRIDES', allOverrides, [
    { title: 'SCHEDULE', cell: ([schedule]) => schedule },
    { title: 'ID', cell: ([, { id }]) => id },
    { title: 'PERSON', cell: ([, override]) => peopleOfOverride(override).join(', ') },
    { title: 'STARTS', cell: ([, { startsAt }], timeText) => timeText(startsAt) },
    { title: 'ENDS', cell: ([, { endsAt }], timeText) => timeText(endsAt) },
    { title: 'AUTHOR', cell: ([, { author }]) => author },
    { title: 'COMMENT', cell: ([, { comment }]) => comment },
  ]),
} as const;

function* allOverrides(state: {
  readonly overrides: Table<Overrides>;
}): Generator<readonly [schedule: string, override: Override]> {
  // oxlint-disable-next-line walks/in-steps -- tools print it
  for (const [schedule, { list }] of entries(state.overrides)) {
    for (const override of list) yield [schedule, override];
  }
}
