/**
 * Formats shifts as iCalendar (RFC 5545).
 *
 * Names and comments are escaped, so they cannot inject properties. The UID of a shift does not depend on the requested
 * range.
 */

import type { LocalInstant } from '#commands/on-call/schedules.ts';
import { offsetAt } from '#fold/alerting/on-call/schedules/local-times.ts';
import { coveredOverridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { periodText } from '#fold/alerting/on-call/schedules/period-text.ts';
import type { Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import type { CalendarShift, CalendarShifts } from '#service/queries/on-call/calendar-shifts.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';

const LINE_BYTES_MAX = 75;

/** RFC 5545 requires at least one component, so a calendar without events gets this time zone, which no app shows. */
const UTC_ZONE = [
  'BEGIN:VTIMEZONE',
  'TZID:UTC',
  'BEGIN:STANDARD',
  'DTSTART:19700101T000000',
  'TZOFFSETFROM:+0000',
  'TZOFFSETTO:+0000',
  'END:STANDARD',
  'END:VTIMEZONE',
];

/**
 * Generates the calendar, with one event for each shift. An undefined piece only lets the caller yield. `person` is
 * used in the calendar's title.
 */
export function* calendarText(
  roster: Roster,
  shifts: CalendarShifts,
  { now, person }: { readonly now: number; readonly person: string | null },
): Generator<string | void> {
  const { name } = roster.schedule;
  const covered = (roster.absences ?? []).flatMap((each) => coveredOverridesOf(each, name));
  const overrides = new Map([...roster.overrides, ...covered].map((each) => [each.id, each]));
  const title = `On call: ${name}${person === null ? '' : ` (${person})`}`;
  yield lines([
    'BEGIN:VCALENDAR',
    'VERSION:2.0',
    'PRODID:-//Tocsin//On-call//EN',
    `X-WR-CALNAME:${escapeText(title)}`,
    // How often an app should refetch the calendar. The first property is from RFC 7986, and Outlook reads the second.
    'REFRESH-INTERVAL;VALUE=DURATION:PT1H',
    'X-PUBLISHED-TTL:PT1H',
  ]);
  let isEmpty = true;
  for (const shift of shifts) {
    if (shift === undefined) {
      yield;
      continue;
    }
    isEmpty = false;
    const notes = [
      ...shift.overrides
        .flatMap((id) => overrides.get(id) ?? [])
        .map((override) => overrideNote(roster, override, shift)),
      shift.isEndless && 'The schedule gives this shift no end.',
    ].filter(Boolean);
    yield lines([
      'BEGIN:VEVENT',
      `UID:${shift.wholeStartsAt}-${encodeURIComponent(name)}@tocsin`,
      `DTSTAMP:${dateTime(now)}`,
      `DTSTART:${dateTime(shift.startsAt)}`,
      // The format has whole seconds, and an event must end after its start.
      `DTEND:${dateTime(Math.max(shift.endsAt, shift.startsAt - (shift.startsAt % 1_000) + 1_000))}`,
      `SUMMARY:${escapeText(`${shift.people.join(' and ')} on call (${name})`)}`,
      ...(notes.length === 0 ? [] : [`DESCRIPTION:${escapeText(notes.join('\n'))}`]),
      // Mark the event as free time, so that a week on call does not block a week of meetings.
      'TRANSP:TRANSPARENT',
      'END:VEVENT',
    ]);
  }
  yield lines([...(isEmpty ? UTC_ZONE : []), 'END:VCALENDAR']);
}

/** Describes an override in the event of `shift`. If the override covers only a part of the event, adds its times. */
function overrideNote(
  { localTimeIn, schedule: { zone } }: Roster,
  { author, comment, endsAt, startsAt }: Override,
  shift: CalendarShift,
): string {
  const local = (at: number): LocalInstant => ({ at, offsetMs: offsetAt(at, zone, localTimeIn) });
  const isPartial = startsAt > shift.startsAt || endsAt < shift.endsAt;
  const times = isPartial
    ? `, ${periodText({ zone, start: local(startsAt), end: local(endsAt) })}`
    : '';
  return [`Override by ${author}${times}`, comment].filter(Boolean).join(': ');
}

function dateTime(epochMs: number): string {
  return new Date(epochMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
}

/**
 * Escapes a text value. Control characters other than line breaks become spaces, because the format cannot escape them.
 */
function escapeText(text: string): string {
  return text
    .replaceAll(/[\\;,]/g, '\\$&')
    .replaceAll(/\r\n|[\r\n\u2028\u2029]/g, '\\n')
    .replaceAll(/\p{Cc}/gu, ' ');
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${foldLine(line)}\r\n`).join('');
}

/** Folds a long line as RFC 5545 requires, without splitting a character. */
function foldLine(line: string): string {
  if (Buffer.byteLength(line) <= LINE_BYTES_MAX) return line;
  let text = '';
  let bytes = 0;
  for (const character of line) {
    const size = Buffer.byteLength(character);
    if (bytes + size > LINE_BYTES_MAX) [text, bytes] = [`${text}\r\n `, 1];
    text += character;
    bytes += size;
  }
  return text;
}
