/** What the report says about schedules that were not carried over exactly. */

import { withCommas } from '#base/lib/text/counted.ts';
import { OVERRIDES_PER_SCHEDULE_MAX } from '#commands/on-call/overrides.ts';
import type { Note } from '../notes.ts';

const DATED =
  "The vendor's shifts are written with their dates, in place of rotations that repeat. The start of this report says why. " +
  "The schedule may get overrides that the vendor does not list: they supply times that rotations cannot express, and restate the vendor's overrides. " +
  'The shifts page the right people until the date below, and nobody afterwards. Write the rotations by hand before then.';

export const SCHEDULE_NOTES = {
  dated: {
    level: 'action',
    text: `${DATED} The alert TocsinScheduleGap fires 30 days before the end, and before any other gap.`,
  },
  datedWithGaps: {
    level: 'action',
    text: `${DATED} No alert will remind you: with regular gaps, such as nights, TocsinScheduleGap would fire all the time.`,
  },
  missing: {
    level: 'action',
    text:
      'The schedule names users who are not imported, because they are deleted, blocked or cannot be reached. ' +
      'Tocsin pages nobody in their place. Give their turns to other people.',
  },
  nobody: {
    level: 'approximated',
    text: 'The vendor has nobody on call at any time, so the schedule pages nobody here either.',
  },
  unverified: {
    level: 'action',
    text:
      'The vendor gave no computed shifts, so the schedule could not be verified. ' +
      'Compare "tocsin oncall shifts NAME" with the vendor\'s calendar.',
  },
  tooManyOverrides: {
    level: 'action',
    text:
      `A schedule holds at most ${withCommas(OVERRIDES_PER_SCHEDULE_MAX)} overrides, so later overrides are left out. ` +
      'Add them by hand when earlier overrides have ended.',
  },
  turned: {
    level: 'action',
    text:
      'A policy notifies whoever has the next turn, or had the turn before. It gets a copy of the schedule whose people ' +
      'are moved by one turn. The copy is not verified, has no overrides, and does not follow edits of the schedule. ' +
      'So the copy can page somebody who is on vacation. Repeat each override and each edit in the copy.',
  },
} as const satisfies Record<string, Pick<Note, 'level' | 'text'>>;

/** The note of a reader for a schedule whose computed shifts end early. */
export const SHORT_YEAR =
  'The vendor did not show the shifts of the whole year, so the schedule is verified only for the time before. Compare the later shifts in "tocsin oncall shifts" with the vendor\'s calendar.';
