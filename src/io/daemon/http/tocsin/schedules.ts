/**
 * Serves the routes of on-call schedules: who is on call, shifts, calendars and overrides.
 *
 * The present and the future are computed from the configuration and the overrides of one state. Past shifts come from the
 * history.
 */

import type { Context } from 'hono';
import { ABSENCES, peopleOfOverride } from '../../../../commands/on-call/overrides.ts';
import { teamOf } from '../../../../projections/fold/admin/definitions/teams.ts';
import { hasPerson } from '../../../../projections/fold/alerting/on-call/directory.ts';
import {
  coveredOverridesOf,
  storedIn,
} from '../../../../projections/fold/alerting/on-call/schedules/overrides.ts';
import {
  rosterOf,
  type Roster,
} from '../../../../projections/fold/alerting/on-call/schedules/shifts.ts';
import { refusalIfNoChannel } from '../../../../projections/fold/alerting/on-call/without-channels.ts';
import { ruleRefusal } from '../../../../projections/fold/state/fold-rules.ts';
import type { Interruptible } from '../../../../projections/fold/state/store/interruptible.ts';
import { good } from '../../../base/lib/parsed.ts';
import { DAY_MS, MINUTE_MS } from '../../../base/lib/time/durations.ts';
import { timeText } from '../../../base/lib/time/time-text.ts';
import { readInstant } from '../../../service/actions/posted-fields.ts';
import { API } from '../../../service/api/operations.ts';
import type { Unreachable } from '../../../service/api/unreachable.ts';
import { unreachableOnCall } from '../../../service/queries/notifications/unreachable.ts';
import { absenceJson, comingAbsences } from '../../../service/queries/on-call/absences.ts';
import {
  FEED_PAST_MS,
  shiftsOfFeed,
  shiftsOfRange,
} from '../../../service/queries/on-call/calendar-shifts.ts';
import { overrideEffects } from '../../../service/queries/on-call/override-effects.ts';
import {
  onCallNow,
  peopleOf,
  scheduleDetails,
  shiftJson,
  shiftRange,
  shiftsBetween,
  unknownName,
} from '../../../service/queries/on-call/schedules.ts';
import {
  badRequest,
  jsonList,
  jsonText,
  listText,
  problem,
  refusalResponse,
  textStream,
  type TextParts,
} from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { calendarText } from './calendar.ts';
import { forbidden } from './identity.ts';
import {
  commitOverrides,
  planReplacement,
  refusalIfFull,
  withPlanned,
} from './people/replacing-overrides.ts';
import { readPostedOverride } from './posted-override.ts';
import { getServedShifts, withServedShifts } from './served-shifts.ts';

/** A range that began this recently, and goes on, counts as beginning now. A client's "now" is always a little old. */
const PRESENT_MS = MINUTE_MS;
/** A calendar reads this much more of the past, to find the start of its first shift. The event's UID has that start. */
const SHIFT_START_MS = 35 * DAY_MS;

export function scheduleRoutes(serve: Serve, modules: HttpModules): void {
  serve(API.schedules.list, (c) => {
    const now = clientTime(modules.node);
    const rows = scheduleRows(modules, rostersOf(modules), (roster) => onCallNow(roster, now));
    return jsonList(c, rows);
  });
  serve(API.schedules.onCall, getOnCall);
  serve(API.schedules.shifts, getShifts);
  serve(API.schedules.served, getServedShifts);
  serve(API.schedules.calendar, getCalendar);
  serve(API.schedules.createOverride, postOverride);
  serve(API.schedules.cancelOverride, deleteOverride);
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

async function postOverride(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const schedule = c.req.param('name') ?? '';
  const denied = forbidden(c, modules, 'override', { schedule });
  if (denied !== null) return denied;
  const { state } = node.view();
  const tooEarly = ruleRefusal(state, 'overrides', 'an override');
  if (tooEarly !== null) return problem(c, 409, tooEarly);
  const [before] = rostersOf(modules, schedule);
  if (before === undefined) return noSchedule(c, modules, schedule);
  const { at, offsetMs } = node.time();
  const posted = readPostedOverride(c.get('body'), at + offsetMs);
  if (!posted.ok) return badRequest(c, posted);
  const { endsAt, replaces, startsAt } = posted.value;
  const people = peopleOfOverride(posted.value);
  const unknown = [people, replaces ?? []].flat().find((person) => !hasPerson(state, person));
  const work = c.get('work');
  const wanted = { people, startsAt, endsAt };
  const plan =
    replaces === undefined
      ? good([{ schedule, ...wanted }])
      : await work.steps(planReplacement([before], replaces, wanted));
  if (!plan.ok) return badRequest(c, plan);
  const planned = plan.value;
  const notYet = planned.some((each) => each.people.length !== 1)
    ? ruleRefusal(state, 'overridePeople', 'an override with several people or nobody')
    : null;
  if (notYet !== null) return problem(c, 409, notYet);
  if (unknown !== undefined)
    return problem(c, 400, unknownName('person', unknown, peopleOf(state)));
  const unpageable = refusalIfNoChannel(state, people);
  if (unpageable !== null) return problem(c, 400, unpageable);
  if (planned.length === 0)
    return problem(c, 400, `${JSON.stringify(replaces)} is not on call in this time`);
  const ids = posted.value.isDryRun
    ? (refusalIfFull(c, modules, planned) ?? [])
    : await commitOverrides(c, modules, planned, posted.value);
  if (ids instanceof Response) return ids;
  const change = { before, wanted, planned, stored: withPlanned(storedIn(state), planned, ids) };
  const effects = await work.steps(overrideEffects(state, change, at + offsetMs));
  const overrides = planned.map((each, i) => ({
    id: ids[i] ?? '',
    startsAt: timeText(each.startsAt),
    endsAt: timeText(each.endsAt),
  }));
  return c.json({
    id: ids[0] ?? '',
    ...(replaces !== undefined && { overrides }),
    ...effects,
  });
}

/** Cancels an override, or gives back a covered shift of an absence. This works even if its schedule is no longer in the configuration. */
async function deleteOverride(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const [schedule, id] = [c.req.param('name') ?? '', c.req.param('id') ?? ''];
  const denied = forbidden(c, modules, 'cancelOverride', { schedule });
  if (denied !== null) return denied;
  if (!hasOverride(modules, schedule, id)) {
    if (rostersOf(modules, schedule).length === 0) return noSchedule(c, modules, schedule);
    return problem(c, 404, `the schedule "${schedule}" has no override ${JSON.stringify(id)}`);
  }
  const actor = c.get('actor');
  const proposed = await modules.node.propose([{ kind: 'cancelOverride', schedule, id, actor }]);
  return proposed.ok ? c.json({ id }) : refusalResponse(c, proposed);
}

function hasOverride({ node }: HttpModules, schedule: string, id: string): boolean {
  const stored = storedIn(node.view().state);
  const covered = stored(ABSENCES).flatMap((each) => coveredOverridesOf(each, schedule));
  return [...stored(schedule), ...covered].some((each) => each.id === id);
}

export function noSchedule(c: Context<HttpEnv>, modules: HttpModules, name: string): Response {
  const known = rostersOf(modules).map(({ schedule }) => schedule.name);
  return problem(c, 404, unknownName('schedule', name, known));
}
