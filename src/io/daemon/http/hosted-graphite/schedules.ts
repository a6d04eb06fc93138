/**
 * Serves `/schedules` of the Hosted Graphite API. A scheduled mute is a time interval in a zone with a fixed UTC
 * offset.
 */

import type { Context, Hono } from 'hono';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { WEEKDAYS } from '#base/lib/time/weekdays.ts';
import type { WantedChange } from '#base/ports/definitions.ts';
import type { State } from '#state/state.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import { ALERTS, schedulesOf } from './alert-request.ts';
import { commit, createdResponse, renamedInUsers } from './changes.ts';
import {
  bodyOf,
  choiceOf,
  invalid,
  isAbsent,
  minutesOf,
  nameOf,
  textsOf,
  type Form,
} from './form.ts';
import { Collection, removal, type Item } from './items.ts';
import { matchingAny, pageOf, valuesOf } from './lists.ts';

const FIELDS = ['name', 'start_time', 'duration', 'timezone', 'repeat'];
const DAYS = WEEKDAYS.map((day) => day.slice(0, 3));
const DAY_MINUTES = DAY_MS / MINUTE_MS;

interface ScheduleRequest {
  readonly start_time: string;
  readonly duration: number;
  readonly timezone: string;
  readonly repeat: readonly string[];
  /** The start of a one-time mute, in epoch milliseconds. */
  readonly startsAt?: number;
}

export const SCHEDULES = new Collection<ScheduleRequest>('time_intervals', 'scheduled mute');

export function scheduleRoutes(app: Hono<HttpEnv>, modules: HttpModules): void {
  const { node, random } = modules;
  app.get('/schedules', (c) => list(c, node.view().state));
  app.get('/schedules/:id', (c) => {
    const { state } = node.view();
    return c.json(schedulesJson(state, [SCHEDULES.withId(state, c.req.param('id'))])[0]);
  });
  app.post('/schedules', async (c) => {
    const form = await bodyOf(c, FIELDS);
    const id = random.uuid();
    if (form instanceof Response) return form;
    const changes = changesOf(id, form, null, clientTime(node));
    return (await commit(c, modules, () => changes)) ?? createdResponse(c, id);
  });
  app.put('/schedules/:id', async (c) => {
    const form = await bodyOf(c, FIELDS);
    if (form instanceof Response) return form;
    const plan = (state: State): readonly WantedChange[] => {
      const before = SCHEDULES.withId(state, c.req.param('id'));
      const name = nameOf('name', { name: before.name, ...form }.name);
      const changes = changesOf(before.id, { ...form, name }, before, clientTime(node));
      return [...changes, ...renamedInUsers(state, before, name)];
    };
    return (await commit(c, modules, plan)) ?? c.json({});
  });
  app.delete('/schedules/:id', async (c) => {
    const plan = (state: State) => [removal(SCHEDULES.withId(state, c.req.param('id')).row)];
    return (await commit(c, modules, plan)) ?? c.json({});
  });
}

function list(c: Context<HttpEnv>, state: State): Response {
  const matching = matchingAny(SCHEDULES.in(state).values(), [
    [valuesOf(c, 'name'), ({ name }) => name],
    [valuesOf(c, 'id'), ({ id }) => id],
    [valuesOf(c, 'duration').map((each) => minutesOf('duration', each)), (s) => s.request.duration],
    [valuesOf(c, 'start_time').map(startTimeOf), ({ request }) => request.start_time],
    // In a URL query, the plus of `UTC+2` is decoded as a space.
    [valuesOf(c, 'timezone').map((zone) => zone.replace(' ', '+')), (s) => s.request.timezone],
    [valuesOf(c, 'repeat').map(dayOf), ({ request }) => request.repeat],
  ]);
  const { next, page } = pageOf(c, matching);
  return c.json({ scheduled_mutes: schedulesJson(state, page), next_page: next });
}

function schedulesJson(state: State, items: readonly Item<ScheduleRequest>[]): readonly object[] {
  const users = new Map(items.map(({ name }) => [name, [] as string[]]));
  for (const alert of ALERTS.in(state).values()) {
    for (const name of schedulesOf(alert)) users.get(name)?.push(alert.id);
  }
  return items.map(({ id, name, request: { duration, repeat, start_time, timezone } }) => {
    return { name, id, duration, alerts: users.get(name)?.sort(), start_time, timezone, repeat };
  });
}

function changesOf(
  id: string,
  given: Form,
  before: Item<ScheduleRequest> | null,
  now: number,
): readonly WantedChange[] {
  const form: Form = { ...before?.request, ...given };
  const name = nameOf('name', form['name']);
  const read: ScheduleRequest = {
    start_time: startTimeOf(form['start_time']),
    duration: minutesOf('duration', form['duration']),
    timezone: timezoneOf(form['timezone']),
    repeat: [...new Set(textsOf('repeat', form['repeat'], 100).map(dayOf))],
  };
  const hasTimes = FIELDS.some((field) => field !== 'name' && field in given);
  const kept = hasTimes ? unfinishedStart(before?.request, read, now) : before?.request.startsAt;
  const request =
    read.repeat.length > 0 ? read : { ...read, startsAt: kept ?? nextStart(read, now) };
  const hours = hoursOf(request);
  // The names of the `Etc/GMT` zones have the opposite sign: UTC+2 is `Etc/GMT-2`.
  const location = hours === 0 ? 'UTC' : `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`;
  const value = { name, time_intervals: partsOf(request).map((part) => ({ ...part, location })) };
  return SCHEDULES.stored(id, request, value, before);
}

function startTimeOf(value: unknown): string {
  if (isAbsent(value)) throw invalid('start_time', 'is required');
  const isTime = typeof value === 'string' && /^(?:[01]?\d|2[0-3]):[0-5]\d$/.test(value);
  if (isTime) return value.padStart(5, '0');
  throw invalid('start_time', 'must be HH:MM, from 00:00 to 23:59');
}

function timezoneOf(value: unknown): string {
  if (isAbsent(value)) return 'UTC';
  const ZONE = /^UTC(?:[+-][1-9]|-1[0-2]|\+1[0-4])?$/;
  if (typeof value === 'string' && ZONE.test(value)) return value;
  throw invalid('timezone', 'must be UTC, or from UTC-12 to UTC+14 in whole hours');
}

function dayOf(text: string): string {
  return choiceOf('repeat', text.toLowerCase(), DAYS);
}

function hoursOf({ timezone }: ScheduleRequest): number {
  return Number(timezone.slice('UTC'.length));
}

function startMinuteOf({ start_time: time }: ScheduleRequest): number {
  return Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
}

/** Returns the end of a mute. Its duration is rounded up, because time intervals have whole minutes. */
function endOf(startsAt: number, { duration }: ScheduleRequest): number {
  return startsAt + Math.ceil(duration) * MINUTE_MS;
}

/**
 * Returns the start to keep when a one-time mute is updated, or undefined to choose a new start. A mute that has not
 * ended keeps its day unless its start time or zone changes.
 */
function unfinishedStart(
  before: ScheduleRequest | undefined,
  after: ScheduleRequest,
  now: number,
): number | undefined {
  if (before?.startsAt === undefined || endOf(before.startsAt, before) <= now) return undefined;
  const isSame = before.start_time === after.start_time && before.timezone === after.timezone;
  return isSame ? before.startsAt : undefined;
}

/**
 * Returns the start of a one-time mute: today, or tomorrow if today's mute would already be over. A start time within
 * the last hour counts as today, even if that was before midnight.
 */
function nextStart(request: ScheduleRequest, now: number): number {
  const offsetMs = hoursOf(request) * HOUR_MS;
  const midnight = Math.floor((now + offsetMs) / DAY_MS) * DAY_MS - offsetMs;
  const today = midnight + startMinuteOf(request) * MINUTE_MS;
  const starts = now - (today - DAY_MS) < HOUR_MS ? [today - DAY_MS, today] : [today];
  return starts.find((start) => endOf(start, request) > now) ?? today + DAY_MS;
}

/** Returns the `time_intervals` of a mute, one for each day that it touches. */
function partsOf(request: ScheduleRequest): readonly object[] {
  const { duration, repeat, startsAt } = request;
  const start = startMinuteOf(request);
  const end = start + Math.min(Math.ceil(duration), repeat.length > 0 ? 7 * DAY_MINUTES : Infinity);
  return Array.from({ length: Math.ceil(end / DAY_MINUTES) }, (_, day) => {
    const [from, to] = [start, end].map((minute) => clockText(minute - day * DAY_MINUTES));
    const times = [{ start_time: from, end_time: to }];
    if (startsAt === undefined) {
      return { times, weekdays: repeat.map((each) => WEEKDAYS[(DAYS.indexOf(each) + day) % 7]) };
    }
    const date = new Date(startsAt + hoursOf(request) * HOUR_MS + day * DAY_MS);
    return {
      times,
      years: [String(date.getUTCFullYear())],
      months: [String(date.getUTCMonth() + 1)],
      days_of_month: [String(date.getUTCDate())],
    };
  });
}

/** Formats a minute of the day as `HH:MM`, clamped to the range from 00:00 to 24:00. */
function clockText(minute: number): string {
  const within = Math.min(Math.max(minute, 0), DAY_MINUTES);
  const parts = [Math.floor(within / 60), within % 60];
  return parts.map((part) => String(part).padStart(2, '0')).join(':');
}
