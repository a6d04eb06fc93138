/**
 * The table of secret calendar links, keyed by id. The id is a hash of the link's token; the token itself is stored
 * nowhere.
 */

import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';

export interface CalendarLink {
  readonly schedule: string;
  /** The person whose shifts the calendar shows; null for the shifts of everybody. */
  readonly person: string | null;
  readonly author: string;
  readonly comment: string;
  /** The log time at which the link was created. */
  readonly at: number;
}

export const CALENDAR_LINKS = {
  ...keyed<CalendarLink>(),
  counted: 'with rows',
  section: section('CALENDAR LINKS', allLinks, [
    { title: 'ID', cell: ([id]) => id },
    { title: 'SCHEDULE', cell: ([, { schedule }]) => schedule },
    { title: 'PERSON', cell: ([, { person }]) => person ?? '' },
    { title: 'CREATED', cell: ([, { at }], timeText) => timeText(at) },
    { title: 'AUTHOR', cell: ([, { author }]) => author },
    { title: 'COMMENT', cell: ([, { comment }]) => comment },
  ]),
} as const;

function* allLinks(state: {
  readonly calendarLinks: Table<CalendarLink>;
}): Generator<readonly [id: string, link: CalendarLink]> {
  yield* entries(state.calendarLinks);
}
