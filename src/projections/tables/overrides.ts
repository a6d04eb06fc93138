/** The overrides of each schedule by its name, in the order of the log. A row is never empty. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface Override {
  readonly id: string;
  readonly person: string;
  /** By the clock of clients. */
  readonly startsAt: number;
  readonly endsAt: number;
  readonly author: string;
  readonly comment: string;
  readonly at: number;
  /** The earliest of a schedule is its time in `foldTimers`. */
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
    { title: 'PERSON', cell: ([, { person }]) => person },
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
