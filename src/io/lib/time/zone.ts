/**
 * Local times in an IANA time zone, by the zone files of this machine or else the rules inside Node.js.
 *
 * Promise: a local time that the clocks skipped has no result, and one that they showed twice has
 * both, so that callers do not guess. Two members may have different rules, so only the leader reads
 * local times, when it decides, and never the fold.
 */

import type { LocalTime, LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import { DAY_MS } from './durations.ts';
import { findZone, isZoneName, nodeZoneName, type Zone } from './zone-database.ts';

/** The name of a zone, with `local` for that of this machine; null where no such zone is known. */
export function zoneNamed(name: string): string | null {
  if (name === 'local') return nodeZoneName(undefined);
  return isZoneName(name) ? (findZone(name)?.name ?? null) : null;
}

/**
 * By how many milliseconds the clocks of a zone are ahead of UTC at an instant. An unknown zone counts as UTC: a leader
 * with older rules than the member that read the configuration must still decide.
 */
export function offsetAt(epochMs: number, name: string): number {
  const zone = name === 'UTC' ? null : findZone(name);
  if (zone === null) return 0;
  const day = Math.floor(epochMs / DAY_MS);
  const key = `${day} ${name}`;
  let offsets = days.get(key);
  if (offsets?.zone !== zone) {
    if (days.size >= DAYS_KNOWN_MAX) days.clear();
    days.set(key, (offsets = offsetsOfDay(day * DAY_MS, zone)));
  }
  return epochMs < offsets.changesAt ? offsets.before : offsets.after;
}

/** Clocks change at most once in a day. */
interface DayOffsets {
  /** The reading of the zone's file from which the offsets come. */
  readonly zone: Zone;
  readonly before: number;
  readonly changesAt: number;
  readonly after: number;
}

/** Asking the rules takes up to a hundred times as long, and each escalating group asks for its schedules. */
const days = new Map<string, DayOffsets>();
const DAYS_KNOWN_MAX = 16_384;

function offsetsOfDay(start: number, zone: Zone): DayOffsets {
  let [low, high] = [start, Math.min(start + DAY_MS, DATE_MAX)];
  const [before, after] = [offsetByRules(low, zone), offsetByRules(high, zone)];
  if (before === after) return { zone, before, changesAt: high, after };
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetByRules(middle, zone) === before) low = middle;
    else high = middle;
  }
  return { zone, before, changesAt: high, after };
}

const DATE_MAX = 8.64e15;

function offsetByRules(epochMs: number, { name, rules }: Zone): number {
  if (rules === null) return formattedOffset(epochMs, name);
  return rules(Math.floor(epochMs / 1_000)).offsetSeconds * 1_000;
}

function formattedOffset(epochMs: number, zone: string): number {
  const fields = new Map(
    formatFor(zone)
      .formatToParts(epochMs)
      .map(({ type, value }) => [type, Number(value)]),
  );
  const field = (type: Intl.DateTimeFormatPartTypes): number => fields.get(type) ?? 0;
  const local = Date.UTC(
    field('year'),
    field('month') - 1,
    field('day'),
    field('hour'),
    field('minute'),
    field('second'),
  );
  return local - Math.floor(epochMs / 1_000) * 1_000;
}

/** The calendar fields that time intervals compare; an empty zone is UTC. */
export const localTimeIn: LocalTimeIn = (epochMs, zone): LocalTime => {
  const local = new Date(epochMs + offsetAt(epochMs, zone === '' ? 'UTC' : zone));
  const [year, month] = [local.getUTCFullYear(), local.getUTCMonth() + 1];
  return {
    epochMs,
    minuteOfDay: local.getUTCHours() * 60 + local.getUTCMinutes(),
    weekday: local.getUTCDay(),
    day: local.getUTCDate(),
    daysInMonth: new Date(Date.UTC(year, month, 0)).getUTCDate(),
    month,
    year,
  };
};

/**
 * The instants at which the clocks of a zone show a time; `local` has its fields as milliseconds since 1970
 * as if they were UTC. Empty for a time that was skipped, two for one that was shown twice.
 */
export function instantsOf(local: number, zone: string): readonly number[] {
  const offsets = [local - DAY_MS, local, local + DAY_MS].map((at) => offsetAt(at, zone));
  const instants = offsets
    .map((offset) => local - offset)
    .filter((at) => at + offsetAt(at, zone) === local);
  return [...new Set(instants)].sort((a, b) => a - b);
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Creating a format takes a thousand times as long as using it. */
function formatFor(zone: string): Intl.DateTimeFormat {
  const known = formats.get(zone);
  if (known !== undefined) return known;
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone: zone,
    calendar: 'gregory',
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
    second: 'numeric',
  });
  formats.set(zone, format);
  return format;
}
