/**
 * Writes one schedule of a vendor, and proves it against the vendor's computed shifts. If no translation agrees with
 * these shifts, the shifts themselves are written, as rotations with dates.
 */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { zoneNamed } from '#base/lib/time/zone.ts';
import { OVERRIDES_PER_SCHEDULE_MAX } from '#commands/on-call/overrides.ts';
import type { Period, Schedule } from '../account.ts';
import { dateText } from '../calendar.ts';
import type { Definition, Difference, Override, Verdict } from '../conversion.ts';
import { subjectOf, type Note } from '../notes.ts';
import {
  coverageOfDraft,
  coverageOfShifts,
  cut,
  firstDifference,
  unionOf,
  type Coverage,
  type Stretch,
} from './coverage.ts';
import { datedRotations } from './dated.ts';
import { definitionOf, Intervals, wholeSeconds, type Draft } from './draft.ts';
import { SCHEDULE_NOTES } from './notes.ts';
import { overridesWithin, withLaterOverrides } from './overrides.ts';
import { SchedulePeople } from './people.ts';
import { translate, turnedBy, type Reading } from './translation.ts';
import { verify, type Expected } from './verification.ts';

export interface Naming {
  readonly name: string;
  /** The name of each imported person, by the vendor's id. */
  readonly people: ReadonlyMap<string, string>;
  /** The copies that policies need, in which each turn goes to the people of the next turn, or of the turn before. */
  readonly turned: readonly { readonly by: 1 | -1; readonly name: string }[];
}

export interface WrittenSchedule {
  /** The schedule, and then its turned copies. */
  readonly schedules: readonly Definition[];
  readonly timeIntervals: readonly Definition[];
  readonly overrides: readonly Override[];
  readonly verdict: Verdict;
  readonly notes: readonly Note[];
}

/** The rotations that are written, and the times in which overrides must supply the vendor's shifts. */
interface Choice {
  readonly draft: Draft;
  readonly overridden: readonly Period[];
  /** Absent if the report has nothing to say about the choice. */
  readonly note?: Omit<Note, 'subject'>;
}

const TOO_LARGE = 'its rotations exceed the limits of a schedule';
const GAP_WARNING_MS = 30 * DAY_MS;
/** A schedule with more gaps than this has them by design, as at night. The alert for gaps would never stop. */
const ACCIDENTAL_GAPS_MAX = 3;

export function writeSchedule(given: Schedule, naming: Naming): WrittenSchedule {
  const schedule = { ...given, zone: zoneNamed(given.zone) === null ? 'UTC' : given.zone };
  const people = new SchedulePeople(naming.people);
  const expected = expectedOf(schedule, people);
  const { coverage, range } = expected;
  const verified = verify(schedule, people, expected);
  const translated = (by?: 1 | -1): Draft | null => {
    if (verified === null) return null;
    const turnsOf: Reading['turnsOf'] = (turns) => {
      const present = verified.reading.turnsOf(turns).map((turn) => people.withoutMissing(turn));
      return by === undefined ? present : turnedBy(by, present);
    };
    return translate(schedule.rotations, { ...verified.reading, turnsOf }, range.from);
  };
  const present = coverageOfShifts(
    coverage.map((each) => ({ ...each, people: people.withoutMissing(each.people) })),
    range,
  );
  const draft = translated();
  const agrees = schedule.untranslatable === undefined && verified?.difference === null;
  const choice =
    draft !== null && agrees
      ? { draft, overridden: expected.overridden }
      : dated(schedule.zone, present, range);
  const ours = coverageOfDraft(choice.draft, range) ?? [];
  const overrides = overridesOf(schedule, people, { ...expected, ...choice }, ours);
  const untranslatable = schedule.untranslatable ?? (verified === null ? TOO_LARGE : undefined);
  // Rotations that agree with the vendor can still differ as they are written, because a missing person is left out.
  const difference = agrees
    ? firstDifference(coverage, ours, expected.overridden)
    : (verified?.difference ?? firstDifference(coverage, coverageOfShifts([], range), []));
  const intervals = new Intervals(naming.name);
  const schedules = [
    definitionOf(choice.draft, naming.name, intervals),
    // If there are no rotations to turn, a copy pages the people who are on call.
    ...naming.turned.map(({ by, name }) => {
      const turned = untranslatable === undefined ? translated(by) : null;
      return definitionOf(turned ?? choice.draft, name, intervals);
    }),
  ];
  const notes = choice.note === undefined ? [] : [choice.note];
  if (range.to <= range.from) notes.push(SCHEDULE_NOTES.unverified);
  else if (present.every((each) => each.people.length === 0)) notes.push(SCHEDULE_NOTES.nobody);
  if (people.missing.length > 0)
    notes.push({ ...SCHEDULE_NOTES.missing, detail: people.missing.join(', ') });
  const firstLeftOut = overrides[OVERRIDES_PER_SCHEDULE_MAX];
  if (firstLeftOut !== undefined)
    notes.push({
      ...SCHEDULE_NOTES.tooManyOverrides,
      detail: `from ${dateText(firstLeftOut.from)}`,
    });
  for (const { name } of naming.turned)
    notes.push({ ...SCHEDULE_NOTES.turned, detail: `the copy is ${name}` });
  return {
    schedules,
    timeIntervals: intervals.definitions,
    overrides: overrides
      .slice(0, OVERRIDES_PER_SCHEDULE_MAX)
      .map((each) => ({ schedule: naming.name, ...each })),
    verdict: {
      schedule: naming.name,
      zone: schedule.zone,
      range,
      shifts: coverage.filter((each) => each.people.length > 0).length,
      difference: difference && forReport(difference, people),
      ...(untranslatable !== undefined && { untranslatable }),
    },
    notes: notes.map((note) => ({ ...note, subject: subjectOf('schedule', schedule) })),
  };
}

function expectedOf({ computed, overrides }: Schedule, people: SchedulePeople): Expected {
  const range = { from: wholeSeconds(computed.range.from), to: wholeSeconds(computed.range.to) };
  const shifts = computed.shifts
    .filter(({ from, to }) => from < range.to && range.from < to)
    .map((shift) => people.stretchOf(shift));
  return {
    range,
    coverage: coverageOfShifts(shifts, range),
    overridden: unionOf(overrides, range),
  };
}

/** Writes the vendor's shifts. Overrides supply what rotations cannot say, such as a time in a repeated hour. */
function dated(zone: string, coverage: Coverage, asked: Period): Choice {
  const { draft, range } = datedRotations(coverage, zone, asked);
  const detail = `until ${dateText(range.to)}`;
  const gaps = cut(coverage, range).filter(({ people }) => people.length === 0).length;
  if (draft.chains.length === 0) return { draft, overridden: [] };
  if (gaps <= ACCIDENTAL_GAPS_MAX) {
    const warning = { ...draft, gapWarningMs: GAP_WARNING_MS };
    return { draft: warning, overridden: [range], note: { ...SCHEDULE_NOTES.dated, detail } };
  }
  return { draft, overridden: [range], note: { ...SCHEDULE_NOTES.datedWithGaps, detail } };
}

function overridesOf(
  schedule: Schedule,
  people: SchedulePeople,
  { coverage, overridden, range }: Expected,
  ours: Coverage,
): readonly Stretch[] {
  const given = schedule.overrides.map((each) => people.stretchOf(each));
  return withLaterOverrides(overridesWithin(overridden, coverage, ours), given, range.to).flatMap(
    (override) => {
      const present = people.withoutMissing(override.people);
      // An override with nobody would keep the rotations from paging in place of a missing person.
      if (present.length === 0 && override.people.length > 0) return [];
      return [{ ...override, people: present }];
    },
  );
}

function forReport({ at, tocsin, vendor }: Difference, people: SchedulePeople): Difference {
  return { at, vendor: people.forReport(vendor), tocsin: people.forReport(tocsin) };
}
