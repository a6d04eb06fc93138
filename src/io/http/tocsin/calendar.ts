/**
 * Shifts as iCalendar (RFC 5545).
 *
 * Promise: names and comments stay text, and the UID of a shift does not depend on the range that was asked for.
 */

import { uncutStart, type Roster, type Shift } from '../../../projections/on-call/shifts.ts';

const LINE_BYTES_MAX = 75;

/** One event for each shift that has a person, or that person; undefined is a pause. */
export function* calendarText(
  roster: Roster,
  shifts: readonly Shift[],
  { now, person }: { readonly now: number; readonly person: string | undefined },
): Generator<string | void> {
  const { name } = roster.schedule;
  const overrides = new Map(roster.overrides.map((each) => [each.id, each]));
  const title = `On call: ${name}${person === undefined ? '' : ` (${person})`}`;
  yield lines([
    'BEGIN:VCALENDAR',
    'VERSION:2.0',
    'PRODID:-//Tocsin//On-call//EN',
    `X-WR-CALNAME:${escaped(title)}`,
  ]);
  for (const [i, shift] of shifts.entries()) {
    if (shift.person === null || shift.person !== (person ?? shift.person)) continue;
    const began = i === 0 ? yield* uncutStart(roster, shift) : shift.startsAt;
    const override = overrides.get(shift.override ?? '');
    const about = [`Override by ${override?.author}`, override?.comment].filter(Boolean).join(': ');
    yield lines([
      'BEGIN:VEVENT',
      `UID:${began}-${encodeURIComponent(name)}@tocsin`,
      `DTSTAMP:${dateTime(now)}`,
      `DTSTART:${dateTime(shift.startsAt)}`,
      // The format has whole seconds, and an event must end after its start.
      `DTEND:${dateTime(Math.max(shift.endsAt, shift.startsAt - (shift.startsAt % 1_000) + 1_000))}`,
      `SUMMARY:${escaped(`${shift.person} on call (${name})`)}`,
      ...(override === undefined ? [] : [`DESCRIPTION:${escaped(about)}`]),
      // A week on call must not block a week of meetings.
      'TRANSP:TRANSPARENT',
      'END:VEVENT',
    ]);
  }
  yield lines(['END:VCALENDAR']);
}

function dateTime(epochMs: number): string {
  return new Date(epochMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
}

/** The format has no escape for control characters other than a line break. */
function escaped(text: string): string {
  return text
    .replaceAll(/[\\;,]/g, '\\$&')
    .replaceAll(/\r\n|[\r\n\u2028\u2029]/g, '\\n')
    .replaceAll(/\p{Cc}/gu, ' ');
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${folded(line)}\r\n`).join('');
}

/** Breaks between characters, never within one. */
function folded(line: string): string {
  if (Buffer.byteLength(line) <= LINE_BYTES_MAX) return line;
  let [text, bytes] = ['', 0];
  for (const character of line) {
    const size = Buffer.byteLength(character);
    if (bytes + size > LINE_BYTES_MAX) [text, bytes] = [`${text}\r\n `, 1];
    text += character;
    bytes += size;
  }
  return text;
}
