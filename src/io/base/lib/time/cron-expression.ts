/**
 * Parses the schedule of a crontab line into the form that is stored.
 *
 * The stored form has five fields. From it, croner computes the same times that Debian's cron computes from the written
 * schedule. During an upgrade, members of the last release read it from the log too, so it must use only syntax that
 * they support.
 */

import { bad, good, type Parsed } from '../parsed.ts';
import { hasAnyTime } from './cron.ts';

const HINT = "write minute, hour, day of the month, month and day of the week, such as '0 3 * * *'";
const BACKWARD_RANGE_HINT = 'a range cannot wrap around: split it, as in 22-23,0-6';

const NICKNAMES: ReadonlyMap<string, string> = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
]);

interface Field {
  readonly min: number;
  readonly max: number;
  /** The largest cron step (`/N`) that croner accepts. Like any larger step, it selects only the first value. */
  readonly stepMax: number;
  /** The names of the values, from `min` on. */
  readonly names: readonly string[];
}

const WEEKDAY: Field = {
  min: 0,
  max: 7,
  stepMax: 7,
  names: 'sun mon tue wed thu fri sat'.split(' '),
};

const FIELDS: readonly Field[] = [
  { min: 0, max: 59, stepMax: 60, names: [] },
  { min: 0, max: 23, stepMax: 24, names: [] },
  { min: 1, max: 31, stepMax: 31, names: [] },
  {
    min: 1,
    max: 12,
    stepMax: 12,
    names: 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' '),
  },
  WEEKDAY,
];

export interface CronExpression {
  /** The five fields as the user wrote them. A nickname such as `@daily` is expanded. */
  readonly written: readonly string[];
  /** The form that is stored. */
  readonly expression: string;
  /** Ranges such as `22-6`, which cron accepts and which select nothing. */
  readonly backwardRanges: readonly string[];
}

export function parseCron(text: string): Parsed<CronExpression> {
  const trimmed = text.trim();
  const written = (NICKNAMES.get(trimmed) ?? trimmed).split(/\s+/);
  if (trimmed.startsWith('@') && !NICKNAMES.has(trimmed)) {
    return bad(`"${text}" is not a schedule with times`, hintForNickname(written[0] ?? ''));
  }
  if (written.length !== FIELDS.length) {
    return bad(`"${text}" does not have five fields`, hintForFields(written));
  }
  if (/[^\w*,/#?-]/.test(written.join(''))) return bad(`"${text}" is not a cron expression`, HINT);
  const backwardRanges: string[] = [];
  const expression = joinFields(
    FIELDS.map((field, i) => storedField(written[i] ?? '', field, backwardRanges)),
  );
  if (expression === null) return bad(`"${text}" never occurs`, BACKWARD_RANGE_HINT);
  try {
    if (hasAnyTime(expression)) return good({ written, expression, backwardRanges });
    return bad(`"${text}" never occurs`, 'check the day of the month against the month');
  } catch (error) {
    const why = (error as Error).message.replace(/^CronPattern: /, '');
    return bad(`"${text}" is not a cron expression: ${why}`, hintForValues(written));
  }
}

/**
 * Converts a field to the stored form. Returns null if the field selects nothing. Backward ranges are dropped and added
 * to `backwardRanges`.
 */
function storedField(written: string, field: Field, backwardRanges: string[]): string | null {
  const items = written.split(',').flatMap((item) => {
    const stored = storedItem(item, field);
    if (stored === null) backwardRanges.push(item);
    return stored ?? [];
  });
  if (items.length === 0) return null;
  const stored = items.join(',');
  // A leading star changes the meaning of a field, so dropping a range must not move a star to the front.
  return written.startsWith('*') ? stored : stored.replace(/^\*/, `${field.min}-${field.max}`);
}

/**
 * Converts one item of a comma-separated list to the stored form. Returns null for a backward range. Unknown syntax is
 * returned unchanged, for croner to accept or reject.
 */
function storedItem(item: string, field: Field): string | null {
  const [, range, fromText, toText, step] = /^(\*|(\w+)-(\w+))(?:\/(\d+))?$/.exec(item) ?? [];
  if (range === undefined || Number(step) === 0) return item;
  const isStepTooLarge = Number(step) > field.stepMax;
  if (fromText === undefined || toText === undefined) {
    return isStepTooLarge ? `*/${field.stepMax}` : item;
  }
  const from = valueOf(fromText, field);
  // Cron reads `sat-sun` as 6-0, which is backward. Tocsin has always accepted such a range as ending on Sunday, and
  // keeps doing so.
  const endsOnSunday = field === WEEKDAY && toText.toLowerCase() === 'sun' && from !== 0;
  const to = endsOnSunday ? WEEKDAY.max : valueOf(toText, field);
  if (from === null || to === null) return item;
  if (from > to) return null;
  return isStepTooLarge || from === to ? String(from) : item;
}

/** Returns the value of a number or a name such as `mon`, or null if it is not valid in this field. */
function valueOf(text: string, { max, min, names }: Field): number | null {
  const position = names.indexOf(text.toLowerCase());
  if (position >= 0) return min + position;
  return /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : null;
}

/** Joins the five fields, of which null selects nothing. Returns null if the schedule then never occurs. */
function joinFields(fields: readonly (string | null)[]): string | null {
  const [minute, hour, day = null, month, weekday = null] = fields;
  // Cron needs only one of the two day fields to match, unless one of them begins with a star.
  const needsOneDay = (day ?? weekday)?.startsWith('*') === false;
  const all = needsOneDay ? [minute, hour, day ?? '*', month, weekday ?? '*'] : fields;
  return all.includes(null) ? null : all.join(' ');
}

function hintForNickname(word: string): string {
  if (NICKNAMES.has(word)) return `leave the user and the command out: write '${word}'`;
  if (word === '@reboot' || word === '@every') return 'use interval in place of cron';
  return `write five fields, or one of ${[...NICKNAMES.keys()].join(', ')}`;
}

function hintForValues([minute = '', hour = '', ...days]: readonly string[]): string {
  if (/\b24\b/.test(hour)) return 'hours go from 0 to 23, and midnight is the hour 0';
  if (Number(minute) < 24 && Number(hour) > 24 && Number(hour) < 60) {
    return `the minute comes first: write '${[hour, minute, ...days].join(' ')}'`;
  }
  return /[a-z]{4}/i.test(days.join(' '))
    ? 'write three letters for a day or a month, such as mon or jan'
    : HINT;
}

function hintForFields(fields: readonly string[]): string {
  const [, zone] = /^(?:CRON_)?TZ=(.+)$/.exec(fields[0] ?? '') ?? [];
  if (zone !== undefined) return `remove ${fields[0]}, and write location: ${zone} beside cron`;
  if (fields.length < 6) return HINT;
  const compact = fields.join(' ').replace(/ ?([,/-]) ?/g, '$1');
  if (compact.split(' ').length === 5) return `a space ends a field: write '${compact}'`;
  // A sixth field is either a user or command from a crontab, or comes from Quartz or Spring, whose schedules begin
  // with seconds.
  const sixth = fields[5] ?? '';
  if (!/^(?:[\d*?,/#L-]|sun|mon|tue|wed|thu|fri|sat)+$/i.test(sixth)) {
    return `leave the user and the command out: write '${fields.slice(0, 5).join(' ')}'`;
  }
  return 'leave out the field of seconds at the start, or of years at the end; Sunday is 0 or 7';
}
