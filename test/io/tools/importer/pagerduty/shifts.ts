/**
 * Computes who is on call in a schedule of the mock, from PagerDuty's documents and RFC 5545. It imports nothing from
 * src. A local time is written `2026-03-02T10:00`, and follows the clock of its schedule.
 */

export interface Restriction {
  /** 1 is Monday. Absent in a daily restriction. */
  readonly day?: number;
  readonly at: string;
  readonly hours: number;
}

export interface Layer {
  readonly users: readonly string[];
  readonly start: string;
  readonly end?: string;
  readonly virtualStart?: string;
  readonly turnHours: number;
  readonly restrictions?: readonly Restriction[];
}

export interface RecurringEvent {
  /** Null is an empty member. */
  readonly members: readonly (string | null)[];
  /** The first shift. */
  readonly start: string;
  readonly end: string;
  readonly rule: string;
  readonly shiftsPerMember?: number;
  readonly isEveryMember?: boolean;
  readonly since?: string;
  readonly until?: string;
}

export interface MockOverride {
  readonly user: string;
  readonly start: string;
  readonly end: string;
  /** In a shift-based schedule: the index of the event whose member is replaced. Absent for a custom shift. */
  readonly event?: number;
}

export interface MockSchedule {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  /** The name under which the API shows the zone, if it is not IANA's. */
  readonly zoneName?: string;
  /** As in the web app, where the last layer wins. */
  readonly layers?: readonly Layer[];
  /** A schedule with events is shift-based. */
  readonly events?: readonly RecurringEvent[];
  /** The last override wins. */
  readonly overrides?: readonly MockOverride[];
}

export interface Entry {
  readonly start: number;
  readonly end: number;
  readonly user: string | null;
  readonly source?: string;
}

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const formats = new Map<string, Intl.DateTimeFormat>();
const dailyOffsets = new Map<string, number>();

function askIntl(at: number, timeZone: string): number {
  const format =
    formats.get(timeZone) ??
    new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  const [, sign, hours = 0, minutes = 0] = /GMT([-+])(\d\d):(\d\d)/.exec(format.format(at)) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

export function utcOffset(at: number, zone: string): number {
  const [before = 0, after] = [0, 1].map((next) => {
    const day = Math.floor(at / DAY) + next;
    const offset = dailyOffsets.get(zone + day) ?? askIntl(day * DAY, zone);
    dailyOffsets.set(zone + day, offset);
    return offset;
  });
  return before === after ? before : askIntl(at, zone);
}

const wall = (local: string): number => Date.parse(`${local}Z`);

/** Returns the instant of a local time. As in RFC 5545, a skipped or repeated time has the offset before the change. */
export function instant(local: string | number, zone: string): number {
  const clock = typeof local === 'string' ? wall(local) : local;
  const [early = 0, late = 0] = [-DAY, DAY].map((away) => clock - utcOffset(clock + away, zone));
  const shows = (at: number): boolean => at + utcOffset(at, zone) === clock;
  return shows(early) || !shows(late) ? early : late;
}

function within(entries: readonly Entry[], start: number, end: number): Entry[] {
  return entries
    .map((entry) => ({
      ...entry,
      start: Math.max(entry.start, start),
      end: Math.min(entry.end, end),
    }))
    .filter((entry) => entry.start < entry.end);
}

function coveredBy(lower: readonly Entry[], upper: readonly Entry[]): Entry[] {
  return upper.reduce<Entry[]>(
    (entries, top) => [
      ...within(entries, -Infinity, top.start),
      top,
      ...within(entries, top.end, Infinity),
    ],
    [...lower],
  );
}

function layerEntries(layer: Layer, zone: string, since: number, until: number): Entry[] {
  const origin = wall(layer.virtualStart ?? layer.start);
  const length = layer.turnHours * HOUR;
  const count = layer.users.length;
  const turns: Entry[] = [];
  for (
    let turn = Math.floor((since - DAY - origin) / length);
    origin + turn * length < until + DAY;
    turn++
  ) {
    const [start = 0, end = 0] = [turn, turn + 1].map((each) =>
      instant(origin + each * length, zone),
    );
    turns.push({ start, end, user: layer.users[((turn % count) + count) % count] ?? null });
  }
  const end = layer.end === undefined ? until : Math.min(until, instant(layer.end, zone));
  const active = within(turns, Math.max(since, instant(layer.start, zone)), end);
  if (!layer.restrictions?.length) return active;
  const allowed: Entry[] = [];
  for (let date = (Math.floor(since / DAY) - 8) * DAY; date < until + DAY; date += DAY) {
    for (const { day, at, hours } of layer.restrictions) {
      if (day !== undefined && day % 7 !== new Date(date).getUTCDay()) continue;
      const opens = date + wall(`1970-01-01T${at}`);
      allowed.push(...within(active, instant(opens, zone), instant(opens + hours * HOUR, zone)));
    }
  }
  return allowed;
}

/** Walks the calendar from the first shift of an event, and tests each day or hour against the event's rule. */
function eventEntries(event: RecurringEvent, zone: string, until: number): Entry[] {
  const rule = new URLSearchParams(event.rule.replace('RRULE:', '').replaceAll(';', '&'));
  const first = wall(event.start);
  const every = Number(rule.get('INTERVAL') ?? 1);
  const dayName = (at: number): string => new Date(at).toUTCString().slice(0, 2).toUpperCase();
  const monday = (at: number): number => at - ((new Date(at).getUTCDay() + 6) % 7) * DAY;
  const frequency = rule.get('FREQ');
  const days = rule.get('BYDAY') ?? (frequency === 'WEEKLY' ? dayName(first) : null);
  const step = frequency === 'HOURLY' ? HOUR : DAY;
  const isDue = (at: number): boolean => {
    if (days !== null && !days.includes(dayName(at))) return false;
    if (frequency === 'MONTHLY') return new Date(at).getUTCDate() === new Date(first).getUTCDate();
    const passed =
      frequency === 'WEEKLY' ? (monday(at) - monday(first)) / (7 * DAY) : (at - first) / step;
    return passed % every === 0;
  };
  const entries: Entry[] = [];
  for (let at = first, shift = 0; at < until + DAY; at += step) {
    if (!isDue(at)) continue;
    const turn = Math.floor(shift++ / (event.shiftsPerMember ?? 1)) % event.members.length;
    const times = { start: instant(at, zone), end: instant(at + wall(event.end) - first, zone) };
    for (const user of event.isEveryMember ? event.members : event.members.slice(turn, turn + 1)) {
      entries.push({ ...times, user, source: 'schedule_rotation' });
    }
  }
  const end = event.until === undefined ? Infinity : instant(event.until, zone);
  return within(entries, instant(event.since ?? event.start, zone), end);
}

export function overrideEntry({ user, start, end }: MockOverride, zone: string): Entry {
  return { user, start: instant(start, zone), end: instant(end, zone) };
}

/** Returns the final schedule, cut off at `since` and `until`. */
export function finalEntries(schedule: MockSchedule, since: number, until: number): Entry[] {
  const { zone, layers = [], events, overrides = [] } = schedule;
  const overridesOf = (event: number | undefined): Entry[] =>
    overrides.filter((each) => each.event === event).map((each) => overrideEntry(each, zone));
  const entries =
    events === undefined
      ? [
          ...layers.map((layer) => layerEntries(layer, zone, since, until)),
          overridesOf(undefined),
        ].reduce(coveredBy, [])
      : [
          ...events.flatMap((event, index) => {
            const own = eventEntries(event, zone, until);
            const replaced = overridesOf(index).flatMap(({ user, start, end }) =>
              within(own, start, end).map((entry) => ({
                ...entry,
                user,
                source: 'schedule_rotation_override',
              })),
            );
            return coveredBy(own, replaced);
          }),
          ...overridesOf(undefined).map((entry) => ({ ...entry, source: 'custom_shift' })),
        ];
  return within(entries, since, until).sort((a, b) => a.start - b.start);
}
