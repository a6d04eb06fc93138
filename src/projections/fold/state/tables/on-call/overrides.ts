/**
 * The table of on-call overrides, keyed by the name of the schedule. Each row lists a schedule's overrides in log
 * order, and is never empty. The row with the key `ABSENCES` lists the absences of all people.
 */

import {
  peopleOfOverride,
  type Absence,
  type CoveredShift,
  type OverridePeople,
} from '#commands/on-call/overrides.ts';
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
  /** Present in an absence. Before reducer version 12, an absence was only a set of overrides with this field. */
  readonly absence?: Absence;
  /** Present only in an absence. */
  readonly coveredShifts?: readonly CoveredShift[];
  /** The ids of the absences that the people of the override had at its creation. The override beats these absences. */
  readonly despite?: readonly string[];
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
    {
      title: 'SCHEDULE',
      cell: ([schedule, { absence }]) => schedule || `(${absence?.person} is away)`,
    },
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
  // oxlint-disable-next-line walks/interruptible -- only command-line tools print a table
  for (const [schedule, { list }] of entries(state.overrides)) {
    for (const override of list) yield [schedule, override];
  }
}
