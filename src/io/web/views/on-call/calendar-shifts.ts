/**
 * Loads the shifts of the calendar. The past has a request of its own, because the server reads it from the history. The
 * present and the future are then shown without waiting for it.
 */

import type { ListedShift, ScheduleDetails } from '#service/api/schedules.ts';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';
import { shiftsOf } from './data.ts';

/** A shift with its start and end in milliseconds since 1970. */
interface Span {
  readonly shift: ListedShift;
  readonly start: number;
  readonly end: number;
  /** Whether the server has said that the shift is over. The clock of the browser may be behind the server's clock. */
  readonly isServed: boolean;
}

interface Period {
  readonly from: number;
  readonly to: number;
  readonly present: number;
}

const iso = (at: number): string => new Date(at).toISOString();

export function useShifts(schedule: ScheduleDetails, { from, present, to }: Period) {
  const hasFuture = to > present;
  // Without `from`, the shifts begin at the server's present.
  const ahead = { ...(from > present && { from: iso(from) }), to: iso(to) };
  const planned = useData(hasFuture ? shiftsOf(schedule, ahead) : null, ['config', 'overrides']);
  const future = hasFuture && !planned.isOld ? (planned.value ?? []) : [];
  // The past ends where the planned shifts begin. So the past is loaded again whenever the planned shifts are.
  const end = hasFuture ? future[0]?.startsAt : iso(to);
  const hasPast = from < present && pastPoint === null && end !== undefined;
  const behind = { schedule: schedule.name, from: iso(from), to: end };
  const served = useData(hasPast ? resource('/history/shifts', { query: behind }) : null);
  // An earlier answer stays in use until the next one arrives, because the past does not change.
  const { schedules = [], unknown = [] } = (hasPast && served.value) || {};
  const past = spansOf(
    [
      ...(schedules.find(({ name }) => name === schedule.name)?.shifts ?? []),
      ...unknown.map((each) => ({ ...each, people: [], unknown: true as const })),
    ],
    true,
  );
  return {
    shifts: joined(past, spansOf(future, false)),
    problem: (hasFuture ? planned.problem : null) ?? (hasPast ? served.problem : null),
    refresh: served.refresh,
  };
}

function spansOf(shifts: readonly ListedShift[], isServed: boolean): readonly Span[] {
  return shifts
    .map((shift) => ({
      shift,
      start: Date.parse(shift.startsAt),
      end: Date.parse(shift.endsAt),
      isServed,
    }))
    .sort((a, b) => a.start - b.start);
}

/** Returns the past and then the future. A shift that runs through both stays one shift. */
function joined(past: readonly Span[], future: readonly Span[]): readonly Span[] {
  const last = past.at(-1);
  const first = future[0];
  return last !== undefined && last.end === first?.start && keyOf(last.shift) === keyOf(first.shift)
    ? [...past.slice(0, -1), { ...first, start: last.start }, ...future.slice(1)]
    : [...past, ...future];
}

function keyOf({ override, people, unknown }: ListedShift): string {
  return JSON.stringify([people, override, unknown]);
}
