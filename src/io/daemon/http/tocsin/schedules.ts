/**
 * Serves the routes of on-call schedules: who is on call, shifts, calendars and overrides.
 *
 * The present and the future are computed from the configuration and the overrides of one state. Past shifts come from the
 * history.
 */

import type { Context } from 'hono';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { rosterOf, type Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import { cancelOverride, createOverride } from '#service/actions/people/overrides.ts';
import { readInstant } from '#service/actions/posted-fields.ts';
import { API } from '#service/api/operations.ts';
import type { Unreachable } from '#service/api/unreachable.ts';
import { unreachableOnCall } from '#service/queries/notifications/unreachable.ts';
import { absenceJson, comingAbsences } from '#service/queries/on-call/absences.ts';
import {
  FEED_PAST_MS,
  shiftsOfFeed,
  shiftsOfRange,
} from '#service/queries/on-call/calendar-shifts.ts';
import {
  onCallNow,
  peopleOf,
  scheduleDetails,
  shiftJson,
  shiftRange,
  shiftsBetween,
  unknownName,
  unknownSchedule,
} from '#service/queries/on-call/schedules.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  badRequest,
  jsonList,
  jsonText,
  listText,
  problem,
  textStream,
  type TextParts,
} from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import { serveChange } from '../serve-change.ts';
import type { Serve } from '../serve.ts';
import { calendarText } from './calendar.ts';
import { getServedShifts, withServedShifts } from './served-shifts.ts';

/** A range that began this recently, and goes on, counts as beginning now. A client's "now" is always a little old. */
const PRESENT_MS = MINUTE_MS;
/** A calendar reads this much more of the past, to find the start of its first shift. The event's UID has that start. */
const SHIFT_START_MS = 35 * DAY_MS;

export function scheduleRoutes(serve: Serve, modules: HttpModules): void {
  serve(API.schedules.list, (c) => {
    const { node } = modules;
    const now = clientTime(node);
    const ageMs = node.time().at - node.view().at;
    const age = node.ready() ? {} : { lastState: { at: timeText(now - ageMs), ageMs } };
    const rows = scheduleRows(modules, rostersOf(modules), function* (roster) {
      return { ...(yield* onCallNow(roster, now)), ...age };
    });
    return jsonList(c, rows);
  });
  serve(API.schedules.onCall, getOnCall);
  serve(API.schedules.shifts, getShifts);
  serve(API.schedules.served, getServedShifts);
  serve(API.schedules.calendar, getCalendar);
  serveChange(serve, API.schedules.createOverride, createOverride);
  serveChange(serve, API.schedules.cancelOverride, cancelOverride);
}

/**
 * Returns the rosters of all schedules, or only of the schedule called `name`. A roster is a schedule with its
 * overrides.
 */
export function rostersOf({ localTimeIn, node }: HttpModules, name?: string): readonly Roster[] {
  const { state } = node.view();
  const config = state.config?.command.config;
  if (config?.schedules === undefined) return [];
  return config.schedules
    .filter((schedule) => schedule.name === (name ?? schedule.name))
    .map((schedule) => rosterOf(config, schedule, storedIn(state), localTimeIn));
}

/** Returns the people and receivers that cannot be reached, with the schedules that have them on call now or next. */
export function unreachableOf(modules: HttpModules): Interruptible<readonly Unreachable[]> {
  return unreachableOnCall(modules.node.view().state, rostersOf(modules), clientTime(modules.node));
}

function* scheduleRows(
  modules: HttpModules,
  rosters: readonly Roster[],
  rowOf: (roster: Roster) => Interruptible<object>,
): Generator<object | void> {
  const all = yield* unreachableOf(modules);
  for (const roster of rosters) {
    const row = yield* rowOf(roster);
    const unreachable = all.filter(({ schedules }) =>
      schedules.some(({ name }) => name === roster.schedule.name),
    );
    const team = teamOf(modules.node.view().state, 'schedules', roster.schedule.name);
    yield { ...row, team, ...(unreachable.length > 0 && { unreachable }) };
  }
}

async function getOnCall(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const name = c.req.query('schedule');
  const rosters = rostersOf(modules, name);
  if (name !== undefined && rosters.length === 0) return noSchedule(c, modules, name);
  const now = clientTime(modules.node);
  const { state } = modules.node.view();
  const policies = state.config?.command.config.escalations ?? [];
  const notifiedFirst = new Set(policies.flatMap(({ steps }) => steps[0]?.notify ?? []));
  const pagedFirst = rosters
    .map(({ schedule }) => schedule.name)
    .filter((each) => notifiedFirst.has(each));
  const config = state.config?.command.config;
  const coming = config
    ? await c.get('work').steps(comingAbsences(config, storedIn(state), now))
    : [];
  const head = JSON.stringify({
    now: timeText(now),
    people: (state.config?.command.config.receivers ?? [])
      .filter(({ integrations, isPerson }) => isPerson === true && integrations.length > 0)
      .map(({ name }) => name),
    ...(config &&
      coming.length > 0 && { absences: coming.map((each) => absenceJson(config, each)) }),
    ...(pagedFirst.length > 0 && { pagedFirst }),
  });
  function* text(): Generator<string | void> {
    yield `${head.slice(0, -1)},"schedules":`;
    yield* listText(scheduleRows(modules, rosters, (roster) => scheduleDetails(roster, now)));
    yield '}';
  }
  return jsonText(c, text());
}

interface AskedRange {
  readonly roster: Roster;
  readonly from: number;
  readonly to: number;
}

/** Returns the schedule and the range that a request names, or an error response. */
function askedRange(c: Context<HttpEnv>, modules: HttpModules): AskedRange | Response {
  const name = c.req.param('name') ?? '';
  const [roster] = rostersOf(modules, name);
  if (roster === undefined) return noSchedule(c, modules, name);
  const from = readInstant('from', c.req.query('from') || timeText(clientTime(modules.node)));
  if (!from.ok) return badRequest(c, from);
  const end = c.req.query('to') ?? '';
  const to = end === '' ? undefined : readInstant('to', end);
  if (to?.ok === false) return badRequest(c, to);
  const range = shiftRange(from.value, to?.value);
  return range.ok ? { roster, ...range.value } : badRequest(c, range);
}

async function getShifts(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const asked = askedRange(c, modules);
  if (asked instanceof Response) return asked;
  const { from, to } = asked;
  const now = clientTime(modules.node);
  const isAboutNow = from >= now - PRESENT_MS && to > now;
  let roster = isAboutNow ? asked.roster : await withServedShifts(c, modules, asked.roster, asked);
  if (typeof roster === 'string') {
    if (to <= now) return noPast(c, roster);
    const served = [{ people: [], startsAt: from, endsAt: now, unknown: true } as const];
    roster = { ...asked.roster, served };
  }
  const shifts = await c.get('work').steps(shiftsBetween(roster, from, to));
  return shifts.ok ? jsonList(c, shifts.value.map(shiftJson)) : badRequest(c, shifts);
}

function noPast(c: Context<HttpEnv>, reason: string): Response {
  return problem(c, 503, `the shifts of the past could not be read: ${reason}`);
}

async function getCalendar(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const asked = askedRange(c, modules);
  if (asked instanceof Response) return asked;
  const person = c.req.query('person') || null;
  const people = peopleOf(modules.node.view().state);
  if (person !== null && !people.includes(person)) {
    return problem(c, 400, unknownName('person', person, people));
  }
  if (!c.req.query('from') && !c.req.query('to'))
    return feedAnswer(c, modules, asked.roster, person);
  const now = clientTime(modules.node);
  const period = { from: Math.min(asked.from, now) - SHIFT_START_MS, to: asked.to };
  const served = await withServedShifts(c, modules, asked.roster, period);
  if (typeof served === 'string' && asked.to <= now) return noPast(c, served);
  const roster = typeof served === 'string' ? asked.roster : served;
  const shifts = await c.get('work').steps(shiftsBetween(roster, asked.from, asked.to));
  if (!shifts.ok) return badRequest(c, shifts);
  const events = shiftsOfRange(roster, shifts.value, person);
  return calendarAnswer(c, calendarText(roster, events, { now, person }));
}

/**
 * Responds with the calendar that people subscribe to. If `person` is null, it has the shifts of all people. If the
 * history does not answer, the past comes from today's schedule, so that no app deletes the events of the last weeks.
 */
export async function feedAnswer(
  c: Context<HttpEnv>,
  modules: HttpModules,
  planned: Roster,
  person: string | null,
): Promise<Response> {
  const now = clientTime(modules.node);
  const period = { from: now - FEED_PAST_MS - SHIFT_START_MS, to: Infinity };
  const served = await withServedShifts(c, modules, planned, period);
  const roster = typeof served === 'string' ? planned : served;
  return calendarAnswer(
    c,
    calendarText(roster, shiftsOfFeed(roster, now, person), { now, person }),
  );
}

function calendarAnswer(c: Context<HttpEnv>, text: TextParts): Response {
  return textStream(c, 'text/calendar; charset=utf-8', text);
}

export function noSchedule(c: Context<HttpEnv>, modules: HttpModules, name: string): Response {
  return problem(c, 404, unknownSchedule(modules.node.view().state, name));
}
