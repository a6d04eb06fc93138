/**
 * Computes who is on call at Opsgenie, by Opsgenie's documents, and shares no code with Tocsin.
 *
 * The documents leave two things open. Here, shifts of every type follow the schedule's clock, and a rotation keeps
 * turning while its restriction hides it.
 */

import type { MockAccount, MockRotation, MockSchedule, Reference, Window } from './description.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const WEEKDAYS = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];
const UNITS = { hourly: HOUR, daily: DAY, weekly: 7 * DAY };

const formats = new Map<string, Intl.DateTimeFormat>();
const offsets = new Map<string, number>();

/** Returns what the clocks of a zone show at an instant, as epoch milliseconds in UTC. */
export function clockAt(instant: number, timeZone: string): number {
  const offsetAt = (at: number): number => {
    const known = offsets.get(`${timeZone} ${at}`);
    if (known !== undefined) return known;
    const format =
      formats.get(timeZone) ??
      new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
    formats.set(timeZone, format);
    const [, sign, hours, minutes] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(at)) ?? [
      '',
      '+',
      0,
      0,
    ];
    const offset = (sign === '-' ? -1 : 1) * (Number(hours) * HOUR + Number(minutes) * MINUTE);
    offsets.set(`${timeZone} ${at}`, offset);
    return offset;
  };
  // Intl is slow, so the exact instant is looked up only on a day on which the clocks change.
  const midnight = instant - (instant % DAY);
  return instant + offsetAt(offsetAt(midnight) === offsetAt(midnight + DAY) ? midnight : instant);
}

/** Returns the first instant at which the clocks show this time. A skipped time moves on by the length of the jump. */
export function instantAt(clock: number, zone: string): number {
  const [before = 0, after = 0] = [clock - DAY, clock + DAY].map(
    (at) => clock - (clockAt(at, zone) - at),
  );
  return clockAt(before, zone) !== clock && clockAt(after, zone) === clock ? after : before;
}

/** Returns the start and end of each occurrence of a rotation's windows, from a week before `from` until `to`. */
function windowsOf(
  { timeRestriction }: MockRotation,
  zone: string,
  from: number,
  to: number,
): [number, number][] {
  if (!timeRestriction) return [[-Infinity, Infinity]];
  const windows: readonly Window[] =
    timeRestriction.type === 'time-of-day'
      ? [timeRestriction.restriction]
      : timeRestriction.restrictions;
  const isOn = (name: string | undefined, clock: number): boolean =>
    name === undefined || name === WEEKDAYS[new Date(clock).getUTCDay()];
  const found: [number, number][] = [];
  for (let day = from - (from % DAY) - 8 * DAY; day < to + DAY; day += DAY)
    for (const window of windows.filter(({ startDay }) => isOn(startDay, day))) {
      const start = day + window.startHour * HOUR + window.startMin * MINUTE;
      let end = day + window.endHour * HOUR + window.endMin * MINUTE;
      while (end <= start || !isOn(window.endDay, end)) end += DAY;
      found.push([instantAt(start, zone), instantAt(end, zone)]);
    }
  return found;
}

export interface MockPeriod {
  readonly from: number;
  to: number;
  readonly type: string;
  readonly recipient: Reference;
}

/** Returns the final periods of one rotation between two instants, with overrides and forwarding. */
export function periodsOf(
  account: MockAccount,
  { timezone: zone, overrides = [] }: MockSchedule,
  rotation: MockRotation,
  from: number,
  to: number,
): MockPeriod[] {
  const begins = Date.parse(rotation.startDate);
  const ends = rotation.endDate ? Date.parse(rotation.endDate) : Infinity;
  const length = UNITS[rotation.type] * rotation.length;
  const origin = clockAt(begins, zone);
  const startOf = (turn: number): number =>
    turn === 0 ? begins : instantAt(origin + turn * length, zone);
  let turn = Math.max(0, Math.floor((from - DAY - origin) / length));
  const windows = windowsOf(rotation, zone, from, to);
  const own = overrides.filter(
    ({ rotations }) => rotations.length === 0 || rotations.some(({ id }) => id === rotation.id),
  );
  const forwardings = account.forwardings ?? [];
  const edges = [from, to, ends, account.now, ...windows.flat()];
  for (const { startDate, endDate } of [...own, ...forwardings])
    edges.push(Date.parse(startDate), Date.parse(endDate));
  for (let next = turn; startOf(next) < to; next++) edges.push(startOf(next));
  const sorted = [...new Set(edges)].filter((at) => at >= from && at <= to).sort((a, b) => a - b);
  const periods: MockPeriod[] = [];
  for (const [index, at] of sorted.slice(0, -1).entries()) {
    while (startOf(turn + 1) <= at) turn++;
    if (at < begins || at >= ends || !windows.some(([start, end]) => start <= at && at < end))
      continue;
    const isNow = (span: { startDate: string; endDate: string }): boolean =>
      Date.parse(span.startDate) <= at && at < Date.parse(span.endDate);
    const override = own.findLast(isNow);
    const due = override?.user ?? rotation.participants[turn % rotation.participants.length];
    const forwarding = forwardings.find((rule) => isNow(rule) && rule.fromUser.id === due?.id);
    const recipient = forwarding?.toUser ?? due;
    if (recipient === undefined || recipient.type === 'none') continue;
    const type =
      at < account.now
        ? 'historical'
        : forwarding
          ? 'forwarding'
          : override
            ? 'override'
            : 'default';
    const last = periods.at(-1);
    const until = sorted[index + 1] ?? to;
    if (last?.to === at && last.type === type && last.recipient === recipient) last.to = until;
    else periods.push({ from: at, to: until, type, recipient });
  }
  return periods;
}
