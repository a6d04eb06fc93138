/**
 * Asks the history thread for the shifts of the past. Today's schedule cannot give them, because it may have been edited
 * since. The present and the future never need that thread.
 */

import type { Context } from 'hono';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Roster, Shift } from '#fold/alerting/on-call/schedules/shifts.ts';
import { readInstant } from '#service/actions/posted-fields.ts';
import { HISTORY_PATHS } from '#service/api/history.ts';
import type { ServedShiftsAnswer } from '#service/api/schedules.ts';
import { badRequest, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { askHistory } from '../history.ts';
import { clientTime, type HttpModules } from '../modules.ts';

/** An answer that also has the future waits this long for the past, and is then sent without the past. */
const WAIT_MS = 15_000;

/** Answers `GET /history/shifts`. */
export function getServedShifts(
  c: Context<HttpEnv>,
  { history, node }: HttpModules,
): Response | Promise<Response> {
  const now = clientTime(node);
  const from = readInstant('from', c.req.query('from') ?? '');
  if (!from.ok) return badRequest(c, from);
  const to = readInstant('to', c.req.query('to') || timeText(now));
  if (!to.ok) return badRequest(c, to);
  const end = Math.min(to.value, now);
  if (end <= from.value)
    return problem(c, 400, `from must be in the past, and before to; it is now ${timeText(now)}`);
  return askHistory(c, history, { url: urlOf(c.req.query('schedule') ?? '', from.value, end) });
}

function urlOf(schedule: string, from: number, to: number): string {
  const query = new URLSearchParams({ schedule, from: timeText(from), to: timeText(to) });
  return `${HISTORY_PATHS.shifts}?${query.toString()}`;
}

/**
 * Returns the roster with the shifts that were served from `from` until `to` or now. Returns the reason as text if the
 * history thread has not answered.
 */
export async function withServedShifts(
  c: Context<HttpEnv>,
  { clock, history, isPastState, node }: HttpModules,
  roster: Roster,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<Roster | string> {
  // A request with `at` asks what the schedule of that time said.
  if (isPastState === true) return roster;
  const end = Math.min(to, clientTime(node));
  const timeout = new AbortController();
  const cancelTimer = end < to ? clock.after(WAIT_MS, () => timeout.abort()) : null;
  try {
    const gone = AbortSignal.any([c.get('exchange').endSignal(), timeout.signal]);
    const answer = await history.ask({ url: urlOf(roster.schedule.name, from, end) }, gone);
    if (!answer.ok) return answer.message;
    const json: unknown = await new Response(answer.body).json();
    if (answer.status !== 200) return String(json);
    return { ...roster, served: withoutHoles(json as ServedShiftsAnswer, from, end) };
  } catch (error) {
    return (error as Error).message;
  } finally {
    cancelTimer?.();
  }
}

/** Returns shifts that cover the whole period. Time that is known, but has no shift, is before the schedule existed. */
function withoutHoles(answer: ServedShiftsAnswer, from: number, to: number): readonly Shift[] {
  const unknown = answer.unknown.map((each) => ({ ...each, people: [], unknown: true as const }));
  const served = (answer.schedules[0]?.shifts ?? []).map(
    ({ away, endsAt, override, passedOver, people, startsAt }) => ({
      people,
      startsAt,
      endsAt,
      ...(override !== undefined && { override }),
      ...(away && { away }),
      ...(passedOver && { passedOver }),
    }),
  );
  const known: readonly Shift[] = [...served, ...unknown]
    .map((it) => ({ ...it, startsAt: Date.parse(it.startsAt), endsAt: Date.parse(it.endsAt) }))
    .sort((a, b) => a.startsAt - b.startsAt);
  return [...known, undefined].flatMap((shift, i): Shift[] => {
    const startsAt = known[i - 1]?.endsAt ?? from;
    const endsAt = shift?.startsAt ?? to;
    const hole = { people: [], startsAt, endsAt, noSchedule: true as const };
    return [...(startsAt < endsAt ? [hole] : []), ...(shift === undefined ? [] : [shift])];
  });
}
