/** Reads PagerDuty's two kinds of schedules, with the shifts that PagerDuty computes for them. */

import { z } from 'zod';
import { DAY_MS, SECOND_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Member, Period, Rotation, Schedule, Shift } from '../account.ts';
import { dailyWindows, dateText, DAY_MINUTES, instantText, WEEK_MS } from '../calendar.ts';
import { noteFields, type Audited } from '../fields.ts';
import { notesAbout } from '../notes.ts';
import { SHORT_YEAR } from '../schedules/notes.ts';
import type { Query } from '../vendor.ts';
import * as api from './api.ts';
import { event, place, rotationOfEvent } from './events.ts';

const listed = api.reference.extend({ time_zone: api.text, teams: api.teams.optional() });

const entry = z
  .object({ start: api.time, end: api.time, user: api.reference.nullish() })
  .transform(({ start, end, user }): Shift => ({
    from: start,
    to: end,
    people: user ? [api.named(user)] : [],
  }));

const layer = z.object({
  start: api.time.nullish(),
  end: api.time.nullish(),
  rotation_virtual_start: api.time.nullish(),
  rotation_turn_length_seconds: api.number,
  users: api.listOf(
    z.union([z.object({ user: api.reference }).transform(({ user }) => user), api.reference]),
  ),
  restrictions: api.listOf(
    z.object({
      type: api.text,
      start_day_of_week: api.number,
      start_time_of_day: z.string().regex(/^\d\d?:\d\d/),
      duration_seconds: z.number(),
    }),
  ),
});

/** These fields of a schedule, a layer or an event only repeat or display what the other fields say. */
const DERIVED = `users escalation_policies oncall overrides_subschedule rendered_schedule_entries
  rendered_coverage_percentage http_cal_url web_cal_url color`;

const layered = z.object({
  schedule: api.auditedItem(
    'a schedule',
    listed.extend({
      schedule_layers: api.listOf(layer),
      final_schedule: z
        .looseObject({ rendered_schedule_entries: z.array(entry).nullish() })
        .nullish(),
    }),
    DERIVED,
  ),
});

const assignment = z.object({
  start_time: api.time,
  end_time: api.time,
  member: place.nullish(),
  source: z.object({ type: api.text }).nullish(),
});

const shiftBased = z.object({
  schedule: api.auditedItem(
    'a schedule',
    listed.extend({
      rotations: api.listOf(z.object({ events: api.listOf(event) })),
      final_schedule: z
        .looseObject({ computed_shift_assignments: z.array(assignment).nullish() })
        .nullish(),
    }),
    DERIVED,
  ),
});

type Listed = z.infer<typeof listed>;

/**
 * The longest range of one request for shifts. PagerDuty documents no limit for a schedule, but lists who is on call
 * for at most 90 days, so this range is safe.
 */
const PART_MS = 90 * DAY_MS;

/** Reads the schedules that PagerDuty lists, and any other schedule in `named`. `users` gives the name for each id. */
export async function readSchedules(
  reading: api.Reading,
  named: readonly api.Reference[],
  users: ReadonlyMap<string, Member>,
): Promise<Schedule[]> {
  const { source, notes } = reading;
  const list = { field: 'schedules', item: listed };
  const withLayers = await api.readList(reading, { ...list, path: '/schedules' }, 'required');
  const withEvents = await api.readList(reading, { ...list, path: '/v3/schedules' }, 'optional');
  if (withEvents === null) {
    const text = `PagerDuty did not list shift-based schedules for this plan or token. If you have such a schedule, it is imported only if a policy names it.`;
    notes.push({ level: 'dropped', text, subject: null });
  }
  const mentioned: readonly Listed[] = [
    ...named,
    ...(withLayers ?? []),
    ...(withEvents ?? []).map((each) => ({ ...each, type: 'schedule_v3' })),
  ];
  for (const { id, teams = [] } of mentioned) reading.teams.add('schedule', id, teams);
  const all = uniqueBy(mentioned, ({ id }) => id);
  const schedules = await source.each('Reading the shifts of schedules', all, async (each) => {
    const schedule = each.type?.startsWith('schedule_v3')
      ? await readShiftBased(reading, each, users)
      : await readLayered(reading, each);
    if (schedule === null) {
      const text = `PagerDuty did not let this token read these schedules. They are not imported, so no step pages their people. Import again with a key of the whole account, or write the schedules by hand.`;
      notes.push({ level: 'action', text, subject: { kind: 'schedule', ...api.named(each) } });
    }
    return schedule ?? [];
  });
  return schedules.flat();
}

function rangeQuery({ from, to }: Period): Query {
  return { since: instantText(from), until: instantText(to) };
}

/** The answer about a schedule for one part of the year. */
type Part<T> = Period & { readonly schedule: T };

/** Asks for a schedule once for each part of the year. The result is empty if the token may not read the schedule. */
async function readParts<T extends Listed & Audited>(
  { source, notes, teams }: api.Reading,
  schema: z.ZodType<{ schedule: T }>,
  path: string,
  query: Query,
): Promise<Part<T>[]> {
  const parts: Part<T>[] = [];
  for (let from = source.year.from; from < source.year.to; from += PART_MS) {
    const range = { from, to: Math.min(from + PART_MS, source.year.to) };
    const asked = { ...query, ...rangeQuery(range) };
    const answer = await source.getIfAllowed(schema, path, asked);
    const schedule = (answer ?? parts[0])?.schedule;
    if (schedule === undefined) break;
    const note = notesAbout(notes, { kind: 'schedule', ...api.named(schedule) });
    if (answer === null) {
      note('action', SHORT_YEAR, `until ${dateText(from)}`);
      break;
    }
    noteFields(note, schedule);
    teams.add('schedule', schedule.id, schedule.teams ?? []);
    parts.push({ ...range, schedule });
  }
  return parts;
}

/**
 * Joins the shifts of the parts, so that a shift that spans two parts is one shift again. The range ends before the
 * first part that has no list of shifts, because a missing list does not mean that nobody is on call.
 */
function joinParts<T>(
  year: Period,
  parts: readonly Part<T>[],
  shiftsIn: (schedule: T) => readonly Shift[] | null | undefined,
): Schedule['computed'] {
  const shifts: (Omit<Shift, 'to'> & { to: number })[] = [];
  let end = year.from;
  for (const part of parts) {
    const found = shiftsIn(part.schedule);
    if (!found) break;
    for (const { people, ...times } of found) {
      const shift = {
        from: Math.max(times.from, part.from),
        to: Math.min(times.to, part.to),
        people,
      };
      if (shift.from >= shift.to) continue;
      const beginning =
        shift.from === part.from &&
        shifts.find((other) => other.to === part.from && other.people[0]?.id === people[0]?.id);
      if (beginning) beginning.to = shift.to;
      else shifts.push(shift);
    }
    end = part.to;
  }
  return { range: { from: year.from, to: end }, shifts };
}

function zoneOf(name: string | null | undefined): Pick<Schedule, 'zone' | 'untranslatable'> {
  const zone = api.ianaZone(name ?? 'UTC');
  if (zone !== null) return { zone };
  return { zone: 'UTC', untranslatable: `Tocsin does not know its time zone "${name}"` };
}

async function readLayered(reading: api.Reading, item: Listed): Promise<Schedule | null> {
  const { source, notes } = reading;
  const { year } = source;
  const path = api.pathTo('/schedules', item);
  const clock = zoneOf(
    item.time_zone ?? (await source.getIfAllowed(layered, path))?.schedule.time_zone,
  );
  // Without `time_zone`, restrictions may come in the zone of the token's user, and nothing in the answer says so.
  const parts = await readParts(reading, layered, path, { time_zone: clock.zone });
  const schedule = parts[0]?.schedule;
  if (schedule === undefined) return null;

  const overrides = new Map<string, Shift>();
  for (const range of [year, { from: year.to, to: year.to + YEAR_MS }]) {
    const schema = z.object({ overrides: api.listOf(entry) });
    const query = { ...rangeQuery(range), overflow: 'true' };
    const answer = await source.getIfAllowed(schema, `${path}/overrides`, query);
    for (const each of answer?.overrides ?? []) overrides.set(JSON.stringify(each), each);
    if (answer !== null) continue;
    const text = `PagerDuty did not let this token read the overrides of these schedules. Compare "tocsin oncall shifts" with PagerDuty's calendar.`;
    notes.push({ level: 'action', text, subject: { kind: 'schedule', ...api.named(schedule) } });
    break;
  }
  return {
    ...api.named(schedule),
    ...clock,
    // PagerDuty lists the layer with the highest priority first.
    rotations: schedule.schedule_layers
      .filter(({ users }) => users.length > 0)
      .map((each) => rotationOfLayer(each, clock.zone, year.from)),
    computed: joinParts(year, parts, (each) => each.final_schedule?.rendered_schedule_entries),
    overrides: [...overrides.values()].filter(({ to }) => to > year.from),
  };
}

function rotationOfLayer(of: z.infer<typeof layer>, zone: string, now: number): Rotation {
  const windows = of.restrictions.flatMap(({ type, start_day_of_week: day, ...restriction }) => {
    const [hour = 0, minute = 0] = restriction.start_time_of_day.split(':').map(Number);
    const minuteOfDay = hour * 60 + minute;
    const minutes = Math.ceil(restriction.duration_seconds / 60);
    if (type === 'daily_restriction') return dailyWindows(minuteOfDay, minutes);
    // PagerDuty counts from Monday as 1.
    return [{ startMinute: ((day || 7) - 1) * DAY_MINUTES + minuteOfDay, minutes }];
  });
  const from = of.start ?? of.rotation_virtual_start ?? now;
  return {
    turns: of.users.map((user) => [api.named(user)]),
    firstTurnAt: of.rotation_virtual_start ?? from,
    turnMs: (of.rotation_turn_length_seconds ?? 0) * SECOND_MS || WEEK_MS,
    from,
    to: of.end ?? null,
    ...(windows.length > 0 && { hours: { zone, windows } }),
    together: false,
  };
}

async function readShiftBased(
  reading: api.Reading,
  item: Listed,
  users: ReadonlyMap<string, Member>,
): Promise<Schedule | null> {
  const { year } = reading.source;
  const query = { 'include[]': ['final_schedule'] };
  const parts = await readParts(reading, shiftBased, api.pathTo('/v3/schedules', item), query);
  const schedule = parts[0]?.schedule;
  if (schedule === undefined) return null;

  const peopleIn = ({ user_id: id }: z.infer<typeof place>): Member[] =>
    id ? [users.get(id) ?? { id, name: id }] : [];
  const shiftsThat = (
    isWanted: (each: z.infer<typeof assignment>) => boolean,
  ): Schedule['computed'] =>
    joinParts(year, parts, (part) =>
      part.final_schedule?.computed_shift_assignments?.filter(isWanted).map((each) => ({
        from: each.start_time,
        to: each.end_time,
        people: peopleIn(each.member ?? {}),
      })),
    );
  const events = schedule.rotations
    .flatMap((rotation) => rotation.events)
    .filter((each) => (each.effective_until ?? Infinity) > year.from);
  const clock = zoneOf(events[0]?.start_time.time_zone ?? schedule.time_zone);
  const translated = events.map((each) => rotationOfEvent(each, clock.zone, peopleIn));
  const untranslatable = translated.find((each) => typeof each === 'string');
  return {
    ...api.named(schedule),
    ...clock,
    ...(untranslatable !== undefined && { untranslatable }),
    // No event hides another event.
    rotations: translated
      .filter((each) => typeof each !== 'string')
      .map((rotation, index) => ({ ...rotation, together: index > 0 })),
    computed: shiftsThat(({ member }) => Boolean(member?.user_id)),
    overrides: shiftsThat((each) => /override|custom_shift/.test(each.source?.type ?? '')).shifts,
  };
}
