/**
 * Defines `--tz`, and parses the times of the commands that ask or change a running node, such as `--end` of a silence.
 * They have the same syntax as the times of the history, but most of them look ahead.
 */

import { InvalidArgumentError, type Command, type Option } from 'commander';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { instantOf, type TimeRole } from '#base/lib/time/time-roles.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { assumptionAbout, localTimeOf, parseTime } from '#base/lib/time/written-time.ts';
import { localTimeIn, offsetAt, zoneNamed } from '#base/lib/time/zone.ts';
import { firstInstantAtLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import { envOption } from './environment.ts';

export interface ZoneFlag {
  readonly tz?: string;
}

/** Sets `inputZone` to the zone of the flag `--tz`. TOCSIN_TZ must not move the times that a script gives to a command. */
export function setInputZone(command: Command): void {
  if (command.getOptionValueSource('tz') === 'cli')
    command.setOptionValue('inputZone', command.getOptionValue('tz'));
}

export function zoneOption(): Option {
  return envOption(
    '--tz <zone>',
    'time zone for reading and printing times, such as Europe/Berlin, or "local" for the zone of this machine',
  ).argParser((text) => {
    const zone = zoneNamed(text);
    if (zone !== null) return zone;
    throw new InvalidArgumentError('write a name such as Europe/Berlin, UTC, or local.');
  });
}

/** The parsed value of a flag that takes a time. */
export interface TimeFlag {
  readonly text: string;
  /**
   * Returns the time in epoch milliseconds. `zone` applies if the text has no offset. `after` is the present time for a
   * start, and the start for an end.
   */
  readonly at: (zone: string, after: number) => number;
}

const TIME_HINT =
  'write for example 18:00, "tomorrow 09:00", 2027-01-05, 2027-01-05T09:00:00+01:00, now, +2h or -1d';

/** Returns the parser for the value of a flag. */
export function timeParser(role: TimeRole): (text: string) => TimeFlag {
  return (text) => {
    const now = Date.now();
    const parsed = parseTime(text, now);
    if (!parsed.ok)
      throw new InvalidArgumentError(`${parsed.message} (hint: ${parsed.hint || TIME_HINT}).`);
    const time = parsed.value;
    // A time with an offset may be earlier, because programs in Go write the year 1 for "not set".
    const isLocal = time.kind === 'calendar' && time.offsetMs === undefined;
    if (time.kind === 'instant' ? time.at < 0 : isLocal && localTimeOf(time, now, 'UTC') < 0)
      throw new InvalidArgumentError('write a time after 1970.');
    return { text, at: (zone, after) => instantOf(time, role, { now, zone, after }) };
  };
}

/** Returns the time `days` whole days after `start`, at the same local time of day. */
export function daysLater(start: number, days: number, zone: string): number {
  return firstInstantAtLocalTime(start + offsetAt(start, zone) + days * DAY_MS, zone, localTimeIn);
}

export interface PeriodFlags extends ZoneFlag {
  readonly start?: TimeFlag;
  readonly end?: TimeFlag;
}

/**
 * Returns `--start` and `--end` in RFC 3339, and notes that tell the user what had to be assumed. `formerStart` is the
 * start that holds without `--start`. The end is counted from the start, or from now if the start is in the past.
 */
export function periodOf(
  { end, start, tz }: PeriodFlags,
  formerStart = 0,
): { readonly startsAt?: string; readonly endsAt?: string; readonly notes: readonly string[] } {
  const notes: string[] = [];
  const read = (name: string, flag: TimeFlag, after: number): string => {
    const at = flag.at(tz ?? 'UTC', after);
    const assumption = assumptionAbout(flag.text, at, tz ?? null);
    if (assumption !== null) notes.push(`note: ${name} ${assumption}`);
    // At 18:05, `--end 18:00` mutes alerts for a whole day, which the user may not have meant.
    else if (/^\d?\d:/.test(flag.text) && at - after > DAY_MS / 2)
      notes.push(`note: ${name} ${flag.text} is read as ${timeTextIn(at, tz ?? null)}`);
    return new Date(at).toISOString();
  };
  const startsAt = start && read('--start', start, Date.now());
  const from = Math.max(Date.now(), startsAt === undefined ? formerStart : Date.parse(startsAt));
  const endsAt = end && read('--end', end, from);
  return { ...(startsAt && { startsAt }), ...(endsAt && { endsAt }), notes };
}

type PrintFlags = ZoneFlag & { readonly output?: string };

/** Returns the zone in which to print times. Returns null without `--tz`, and for the formats that programs read. */
export function printedZone({ output = 'table', tz }: PrintFlags): string | null {
  return ['table', 'wide', 'md'].includes(output) ? (tz ?? null) : null;
}

const TIME_FIELD = /(?:At|[sS]ince|^at|^from|^to|^until)$/;
const UTC_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/** Returns a node's answer with its times in {@link printedZone}. Labels and annotations stay as their authors wrote them. */
export function withLocalTimes<Answer>(answer: Answer, flags: PrintFlags): Answer {
  const zone = printedZone(flags);
  const convert = (key: string, value: unknown): unknown => {
    if (typeof value === 'string' && TIME_FIELD.test(key) && UTC_TIME.test(value))
      return timeTextIn(Date.parse(value), zone);
    if (typeof value !== 'object' || value === null || /^(?:labels|annotations)$/.test(key))
      return value;
    if (Array.isArray(value)) return value.map((each) => convert(key, each));
    const fields = Object.entries(value);
    return Object.fromEntries(fields.map(([name, each]) => [name, convert(name, each)]));
  };
  return zone === null ? answer : (convert('', answer) as Answer);
}
