/**
 * Reads the section `time_intervals` and the deprecated `mute_time_intervals`, which give names to times of the day,
 * week and year.
 *
 * Ranges mean the same as in Alertmanager's package timeinterval. A range in `times` excludes its end, and all other
 * ranges include both ends. A negative day of the month counts from the end of the month.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { WEEKDAYS } from '#base/lib/time/weekdays.ts';
import { fields, leaf, list, maybe, name, refuse } from '#base/schema/fields.ts';
import type { IntervalPart, TimeInterval } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Reader } from '../reader.ts';
import { zoneField } from './location.ts';
import { uniqueNames } from './names.ts';
import { teamKey } from './teams.ts';

type IntervalRange = IntervalPart['times'][number];

const MINUTES_OF_DAY = 1_440;
const MONTHS = [
  'january',
  'february',
  'march',
  'april',
  'may',
  'june',
  'july',
  'august',
  'september',
  'october',
  'november',
  'december',
];

/** Parses `HH:MM` into minutes since midnight. */
const timeOfDay = leaf((text) => {
  const [, hours, minutes] = /^([01]\d|2[0-4]):([0-5]\d)$/.exec(text) ?? [];
  const minute = Number(hours) * 60 + Number(minutes);
  if (minute <= MINUTES_OF_DAY) return good(minute);
  return bad(`"${text}" is not a time of day`, 'write HH:MM from 00:00 to 24:00');
});

const times = fields({ start_time: timeOfDay, end_time: timeOfDay })
  .superRefine(({ start_time: start, end_time: end }, context) => {
    if (start < end) return;
    const hint =
      end === 0
        ? 'write 24:00 for the end of the day'
        : 'split a range over midnight: one to 24:00 and one from 00:00';
    refuse(context, ['end_time'], 'is not after start_time', hint);
  })
  .transform((range) => ({ from: range.start_time, to: range.end_time }));

/**
 * What an empty list item means in Alertmanager. As a day of the week it is Sunday; in every other list it never
 * matches.
 */
const NO_RANGE: IntervalRange = { from: 0, to: 0 };

const weekdays = rangeOf(
  'a day of the week',
  'monday:friday',
  (word) => {
    const day = WEEKDAYS.indexOf(word);
    return day < 0 ? null : day;
  },
  () => true,
);

/** Splits a range of days that passes the end of the week, such as `friday:monday`, into two ranges. */
function withinWeek({ from, to }: IntervalRange): readonly IntervalRange[] {
  return from <= to
    ? [{ from, to }]
    : [
        { from, to: WEEKDAYS.length - 1 },
        { from: 0, to },
      ];
}

const months = rangeOf('a month', 'may:august or 5:8', (word) => {
  const month = MONTHS.indexOf(word) + 1;
  return month > 0 ? month : numberIn(word, 1, 12);
});

const years = rangeOf('a year', '2026:2028', (word) => numberIn(word, 1, 9_999));

const daysOfMonth = rangeOf(
  'a day of the month',
  '1:15, or -3:-1 for the last three',
  (word) => (word === '0' ? null : numberIn(word, -31, 31)),
  (range) => {
    if (range.from < 0 && range.to > 0) return false;
    // Resolve negative days against the shortest month, which has 28 days.
    const [from, to] = [range.from, range.to].map((day) => (day < 0 ? 28 + day : day));
    return (from ?? 0) <= (to ?? 0);
  },
);

function partFields(localZone: string | undefined) {
  return fields({
    times: maybe(list(times, NO_RANGE)),
    weekdays: maybe(list(weekdays, NO_RANGE)),
    days_of_month: maybe(list(daysOfMonth, NO_RANGE)),
    months: maybe(list(months, NO_RANGE)),
    years: maybe(list(years, NO_RANGE)),
    location: maybe(zoneField(localZone)),
  }).transform((given): IntervalPart => ({
    times: given.times ?? [],
    weekdays: given.weekdays?.flatMap(withinWeek) ?? [],
    daysOfMonth: given.days_of_month ?? [],
    months: given.months ?? [],
    years: given.years ?? [],
    zone: given.location ?? 'UTC',
  }));
}

/** An empty item of `time_intervals` has no condition, so it always matches. */
const ALWAYS: IntervalPart = {
  times: [],
  weekdays: [],
  daysOfMonth: [],
  months: [],
  years: [],
  zone: 'UTC',
};

/**
 * Returns the schema of a time interval. `localZone` is the IANA zone that `location: Local` means; the default is the
 * zone of this machine.
 */
export function intervalFields(localZone?: string) {
  return fields({
    name: name(LIMITS.name),
    team: teamKey,
    time_intervals: maybe(list(partFields(localZone), ALWAYS)),
  });
}

export function readIntervals(reader: Reader, localZone?: string): readonly TimeInterval[] {
  const schema = intervalFields(localZone);
  const registerName = uniqueNames(reader, 'a time interval');
  return ['mute_time_intervals', 'time_intervals'].flatMap((section) =>
    reader.presentItems(reader.sections[section], [section]).flatMap(([value, path]) => {
      const given = reader.read(schema, value, path);
      if (given === undefined) return [];
      registerName(given.name, path);
      return [{ name: given.name, parts: given.time_intervals ?? [] }];
    }),
  );
}

/** Returns the schema for a single value or a range `first:last`. Case is ignored. */
function rangeOf(
  what: string,
  example: string,
  member: (word: string) => number | null,
  ordered: (range: IntervalRange) => boolean = (range) => range.from <= range.to,
) {
  return leaf((text): Parsed<IntervalRange> => {
    const words = text.toLowerCase().split(':');
    const from = member(words[0] ?? '');
    const to = member(words.at(-1) ?? '');
    if (words.length > 2 || from === null || to === null) {
      return bad(`"${text}" is not ${what}, nor a range of them`, `write for example ${example}`);
    }
    if (ordered({ from, to })) return good({ from, to });
    return bad(`"${text}" ends before it starts`, 'split it into two ranges');
  });
}

function numberIn(word: string, min: number, max: number): number | null {
  const value = /^[-+]?\d+$/.test(word) ? Number(word) : NaN;
  return value >= min && value <= max ? value : null;
}
