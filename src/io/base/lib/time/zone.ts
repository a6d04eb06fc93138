/**
 * Converts between instants and local times in an IANA time zone. It uses the zone files of this machine, or else the
 * rules built into Node.js.
 *
 * A local time that the clocks skipped maps to no instant, and a repeated local time maps to two, so callers need not
 * guess.
 *
 * Two members may have different rules. Therefore the fold never computes local times; only the leader does, when it
 * makes a decision.
 */

import type { LocalTime, LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { DAY_MS } from './durations.ts';
import { findZone, isZoneName, nodeZoneName, type Zone } from './zone-database.ts';

/** Returns the name under which a zone is known, or null if it is unknown. `local` selects this machine's zone. */
export function zoneNamed(name: string): string | null {
  if (name === 'local') return nodeZoneName(undefined);
  return isZoneName(name) ? (findZone(name)?.name ?? null) : null;
}

/**
 * Returns how many milliseconds the clocks of a zone are ahead of UTC at an instant. An unknown zone counts as UTC,
 * because a leader must keep deciding even if its zone files are older than the files of the member that read the
 * configuration.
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

/** The offsets of a zone during one UTC day, before and after `changesAt`. Clocks change at most once a day. */
interface DayOffsets {
  /** The zone object from which the offsets were computed. It is replaced when the zone's file is read again. */
  readonly zone: Zone;
  readonly before: number;
  readonly changesAt: number;
  readonly after: number;
}

/**
 * Caches offsets by day and zone. Evaluating the rules takes up to a hundred times as long, and every escalating group
 * needs the offsets for its schedules.
 */
const days = new Map<string, DayOffsets>();
const DAYS_KNOWN_MAX = 16_384;

function offsetsOfDay(start: number, zone: Zone): DayOffsets {
  let low = start;
  let high = Math.min(start + DAY_MS, DATE_MAX);
  const before = offsetByRules(low, zone);
  const after = offsetByRules(high, zone);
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

/** Returns the calendar fields with which time intervals are compared. An empty zone means UTC. */
export const localTimeIn: LocalTimeIn = (epochMs, zone): LocalTime => {
  const local = new Date(epochMs + offsetAt(epochMs, zone === '' ? 'UTC' : zone));
  const year = local.getUTCFullYear();
  const month = local.getUTCMonth() + 1;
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
 * Returns the instants at which the clocks of a zone show the time `local`, which is in epoch milliseconds as if the
 * zone were UTC. The result is empty for a skipped time, and has two instants for a repeated time.
 */
export function instantsOf(local: number, zone: string): readonly number[] {
  const offsets = [local - DAY_MS, local, local + DAY_MS].map((at) => offsetAt(at, zone));
  const instants = offsets
    .map((offset) => local - offset)
    .filter((at) => at + offsetAt(at, zone) === local);
  return [...new Set(instants)].sort((a, b) => a - b);
}

/**
 * Returns the first instant of a date in a zone. `date` is in epoch milliseconds as if the zone were UTC. If the clocks
 * skip midnight, the date begins when they change.
 */
export function startOfDay(date: number, zone: string): number {
  return instantsOf(date, zone)[0] ?? date - offsetAt(date - DAY_MS, zone);
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns the cached format for a zone. Creating a format takes a thousand times as long as using it. */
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
