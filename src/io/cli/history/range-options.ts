/**
 * Defines and parses the flags that select a point or a range of the log. All commands that read a recording share
 * them.
 */

import { Option, type Command } from 'commander';
import type { Parsed } from '#base/lib/parsed.ts';
import { parseRange, type ReadRange } from '#replay/reader/written-range.ts';
import type { Clock } from '#replay/recording/point.ts';
import { durationFlag } from '../shared/flag-values.ts';
import { zoneOption, type ZoneFlag } from '../shared/time-flags.ts';

export { zoneOption, type ZoneFlag };

/** The values of the flags that {@link rangeOptions} defines. */
export interface RangeFlags extends ZoneFlag {
  readonly from?: string;
  readonly to?: string;
  readonly around?: string;
  /** The time on each side of `around`, in milliseconds. */
  readonly within?: number;
}

/** The paragraph of help that explains points, for every command that accepts them. */
export const POINT_HELP = `
A point is a moment in the history. Write it in one of these forms:
  now, 2h, -2h                   now, or that long ago
  2026-01-05T03:00:00Z, 03:00    a time; a time without a date is today, and without a zone is in
                                 UTC or in --tz
  "2026-01-05 03:00:00 +0100"    a time as a log prints it, also with UTC, or as in syslog
  2026-01-05, yesterday, monday  the start of that day; "yesterday 03:00" is a time on that day
  @1767582000, @1767582000123ms  seconds or milliseconds since 1970
  1200                           the index of a log entry
  config:3                       when the third configuration was applied
  silence:ID                     when that silence was created`;

export function rangeOptions(): readonly Option[] {
  return [
    new Option(
      '--since, --from <point>',
      'start of the range, such as 2h, yesterday, a time, a log index or config:N',
    ),
    new Option(
      '--until, --to <point>',
      'end of the range, in the same forms as --from; 04:00 is the next 04:00 after the start, and the same day in both flags selects that whole day',
    ),
    new Option('--around <point>', 'middle of the range; use it instead of --from and --to'),
    new Option(
      '--within <duration>',
      'how far the range extends on each side of --around (default: 5m)',
    ).argParser(durationFlag),
    zoneOption(),
  ];
}

export function clockOf({ tz }: ZoneFlag): Clock {
  return { now: Date.now(), zone: tz ?? null };
}

/** Parses the range flags. Exits with a usage error if they are not a valid range. */
export function rangeOf(flags: RangeFlags, command: Command, excludesEnd = false): ReadRange {
  const { around, from, to, within: withinMs } = flags;
  return valueOr(parseRange({ around, from, to, withinMs, excludesEnd }, clockOf(flags)), command);
}

function valueOr<Value>(parsed: Parsed<Value>, command: Command): Value {
  return parsed.ok ? parsed.value : command.error(`error: ${sentenceOf(parsed)}`);
}

/** Formats a problem as its message, followed by its hint if it has one. */
export function sentenceOf({ hint, message }: { readonly hint: string; readonly message: string }) {
  return hint === '' ? message : `${message} (hint: ${hint})`;
}
