/** Reads OnCall's schedules, with their shifts, overrides and swaps, and the shifts that OnCall has computed. */

import { DAY_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Member, Period, Schedule, Shift } from '../account.ts';
import { dateText } from '../calendar.ts';
import { noteFields } from '../fields.ts';
import { notesAbout, type Note } from '../notes.ts';
import { coverageOfDraft, coverageOfShifts, differences, unionOf } from '../schedules/coverage.ts';
import { translate as draftOf } from '../schedules/translation.ts';
import type { Source } from '../vendor.ts';
import { FINAL_SHIFT, listIfAllowed, SHIFT, SWAP, type ApiSchedule, type ApiShift } from './api.ts';
import type { Members } from './people.ts';
import { closedUp, durationOf, instantOf, translate, type Dialect } from './rotations.ts';

/** What was fetched for one schedule. A part is null if OnCall does not reveal it. */
interface Fetched {
  readonly shifts: readonly ApiShift[] | null;
  readonly computed: readonly Shift[] | null;
  readonly swaps: readonly Period[];
  /** The times of the account's overrides that no schedule lists. Any of these overrides may belong to this schedule. */
  readonly strayOverrides: readonly Period[];
}

/** OnCall computes at most 365 days for one request. This leaves room for a margin on each side. */
const COMPUTED_SPAN_MS = 360 * DAY_MS;
/** If the rotations differ from OnCall for a greater share of the year, overrides are not the likely cause. */
const HIDDEN_OVERRIDES_SHARE_MAX = 0.25;
const LATE_OVERRIDE =
  'An override or a swap reaches beyond the verified time, and OnCall does not say who is on call then. Add the override by hand.';

export async function readSchedules(
  source: Source,
  listed: readonly ApiSchedule[],
  members: Members,
  notes: Note[],
): Promise<readonly Schedule[]> {
  if (listed.length === 0) return [];
  const all = (await listIfAllowed(source, SHIFT, '/api/v1/on_call_shifts/')) ?? [];
  // By default, OnCall leaves out the swaps that have already begun.
  const since = { starting_after: `${dateText(source.year.from - YEAR_MS)}T00:00:00Z` };
  const swaps = await listIfAllowed(source, SWAP, '/api/v1/shift_swaps/', since);
  const note = notesAbout(notes, null);
  if (swaps === null) {
    const text =
      "OnCall does not reveal its shift swaps. A schedule that has a swap therefore differs from its rotations, and gets OnCall's computed shifts.";
    note('approximated', text);
  }
  const taken = (swaps ?? []).filter(
    ({ benefactor, status }) => benefactor && status !== 'deleted',
  );
  // A schedule of the type calendar does not list the overrides that were made in the web interface.
  const claimed = new Set(listed.flatMap(({ shifts }) => shifts ?? []));
  const strayOverrides = all
    .filter(({ id, schedule, type }) => type === 'override' && !schedule && !claimed.has(id))
    .map((shift) => overrideOf(shift, shift.time_zone || 'UTC', members));
  for (const { from } of strayOverrides.filter(({ to }) => to > source.year.to))
    note('action', LATE_OVERRIDE, `from ${dateText(from)}`);
  const answers = await source.each('Reading the shifts of schedules', listed, async (schedule) => {
    const fetched = {
      shifts: await shiftsOf(source, schedule, all),
      computed: await computedShifts(source, schedule.id),
      swaps: taken
        .filter((swap) => swap.schedule === schedule.id)
        .map((swap) => ({ from: swap.swap_start, to: swap.swap_end })),
      strayOverrides: schedule.type === 'calendar' ? strayOverrides : [],
    };
    return { schedule, fetched };
  });
  for (const { fetched } of answers) members.learnFrom(fetched.computed ?? []);
  return answers.map(({ fetched, schedule }) =>
    scheduleOf(schedule, fetched, members, source.year, notes),
  );
}

async function shiftsOf(
  source: Source,
  { id, shifts: ids, type }: ApiSchedule,
  all: readonly ApiShift[],
): Promise<readonly ApiShift[] | null> {
  if (type === 'ical') return [];
  const listed = ids
    ? all.filter((shift) => shift.schedule === id || ids.includes(shift.id))
    : await listIfAllowed(source, SHIFT, '/api/v1/on_call_shifts/', { schedule_id: id });
  if (listed === null) return null;
  // The list of all shifts has no stable order, so its pages can repeat one shift and omit another.
  const shifts = new Map(listed.map((shift) => [shift.id, shift]));
  for (const omitted of (ids ?? []).filter((each) => !shifts.has(each))) {
    const shift = await source.getIfAllowed(
      SHIFT,
      `/api/v1/on_call_shifts/${encodeURIComponent(omitted)}/`,
    );
    if (shift === null) return null;
    shifts.set(omitted, shift);
  }
  return [...shifts.values()];
}

/** OnCall computes shifts on request, for any dates. Versions differ on whether the last day counts, hence the margins. */
async function computedShifts(source: Source, id: string): Promise<readonly Shift[] | null> {
  const shifts: Shift[] = [];
  for (let from = source.year.from; from < source.year.to; from += COMPUTED_SPAN_MS) {
    const to = Math.min(from + COMPUTED_SPAN_MS, source.year.to);
    const dates = { start_date: dateText(from - DAY_MS), end_date: dateText(to + 2 * DAY_MS) };
    const part = await listIfAllowed(
      source,
      FINAL_SHIFT,
      `/api/v1/schedules/${encodeURIComponent(id)}/final_shifts`,
      dates,
    );
    if (part === null) return null;
    for (const { shift_end, shift_start, user_email, user_pk, user_username } of part) {
      // Outside the dates of its request, a shift may still contain times at which a higher level replaces it.
      const within = { from: Math.max(shift_start, from), to: Math.min(closedUp(shift_end), to) };
      if (within.from < within.to)
        shifts.push({
          ...within,
          people: [{ id: user_pk, name: user_email || user_username || '' }],
        });
    }
  }
  return shifts;
}

function scheduleOf(
  given: ApiSchedule,
  fetched: Fetched,
  members: Members,
  year: Period,
  notes: Note[],
): Schedule {
  const id = given.id;
  const name = given.name || given.id;
  const note = notesAbout(notes, { kind: 'schedule', id, name });
  const range = fetched.computed === null ? { from: year.from, to: year.from } : year;
  const computed = {
    range,
    shifts: (fetched.computed ?? []).map((shift) => ({
      ...shift,
      people: shift.people.map((member) => members.get(member.id)),
    })),
  };
  // The day of margin covers every time zone.
  const shifts = (fetched.shifts ?? []).filter(
    (shift) =>
      (shift.frequency ? (shift.until ?? Infinity) : shift.start) + durationOf(shift) + DAY_MS >
      year.from,
  );
  noteFields(note, given, ...shifts);
  if (given.slack?.channel_id || given.slack?.user_group_id)
    note(
      'dropped',
      'OnCall announces the shifts in a Slack channel, or keeps a Slack user group filled with the people on call. Tocsin does neither.',
    );
  const repeating = shifts.filter(({ type }) => type !== 'override');
  const candidates = dialectsOf(given).map((dialect): Schedule => ({
    id,
    name,
    ...translate(repeating, dialect, members, year.from),
    computed,
    overrides: [
      ...shifts
        .filter(({ type }) => type === 'override')
        .map((shift) =>
          overrideOf(
            shift,
            shift.time_zone || (dialect.hasUtcDates ? 'UTC' : dialect.zone),
            members,
          ),
        ),
      ...fetched.swaps.map((swap) => ({ ...swap, people: [] })),
    ].filter(({ to }) => to > year.from),
  }));
  const schedule = closestOf(candidates, members);

  // Beyond the computed shifts, nothing says who is on call in a swap, or in an override that names no user.
  const isUnknown = ({ people, to }: Shift): boolean => to > range.to && people.length === 0;
  for (const { from } of schedule.overrides.filter(isUnknown))
    note('action', LATE_OVERRIDE, `from ${dateText(Math.max(from, range.to))}`);
  const overrides = schedule.overrides
    .map((each) => (isUnknown(each) ? { ...each, to: range.to } : each))
    .filter(({ from, to }) => Math.max(from, range.from) < to);

  const named = new Set(
    schedule.rotations.flatMap(({ turns }) => turns.flat().map((member) => member.id)),
  );
  const users = repeating.flatMap((shift) =>
    [shift.users ?? [], ...(shift.rolling_users ?? [])].flatMap((ids) => ids ?? []),
  );
  const passedOver = new Set(users.filter((user) => !members.has(user) && !named.has(user)));
  if (passedOver.size > 0)
    note(
      'approximated',
      'A rotation names a user who no longer exists. OnCall does not page this user, and neither does Tocsin.',
      [...passedOver].map((user) => members.get(user).name).join(', '),
    );

  if (given.type === 'ical' || given.ical_url_overrides)
    note(
      'action',
      'OnCall reads shifts or overrides from an iCalendar URL, and Tocsin does not. Later changes of that calendar will not reach Tocsin, so make them in Tocsin from now on.',
    );
  const untranslatable =
    given.type === 'ical'
      ? 'its shifts come from an iCalendar URL'
      : fetched.shifts === null
        ? 'OnCall does not reveal all of its rotations'
        : schedule.untranslatable;
  if (untranslatable !== undefined)
    return { ...schedule, rotations: [], overrides, untranslatable };

  const possible = given.ical_url_overrides
    ? [range]
    : fetched.strayOverrides.filter(({ to }) => to > range.from);
  const differing = (possible.length === 0 ? [] : differingTimes(schedule, members)).filter(
    ({ from, to }) => unionOf(possible, range).some((each) => each.from <= from && to <= each.to),
  );
  if (
    differing.length > 0 &&
    lengthOf(differing) <= HIDDEN_OVERRIDES_SHARE_MAX * lengthOf([range])
  ) {
    overrides.push(...differing.map((period) => ({ ...period, people: [] })));
    note(
      'approximated',
      "OnCall does not list all overrides of the schedule, so overrides are imported where OnCall's computed shifts differ from the rotations. Check that you know these overrides.",
      `${differing.length}, the first on ${dateText(differing[0]?.from ?? 0)}`,
    );
  }
  return { ...schedule, overrides };
}

/** Returns every dialect, the most likely first. OnCall's web interface stores shifts in UTC, whatever zone it shows. */
function dialectsOf({ time_zone, type }: ApiSchedule): readonly Dialect[] {
  const isWeb = type === 'web';
  const zones = isWeb ? ['UTC', time_zone || 'UTC'] : [time_zone || 'UTC'];
  return [...new Set(zones)].flatMap((zone) =>
    [true, false].flatMap((hasUtcDates) =>
      [isWeb, !isWeb].flatMap((cutsAtUntil) =>
        [false, true].map((keepsEmptyGroups) => ({
          zone,
          hasUtcDates,
          cutsAtUntil,
          keepsEmptyGroups,
        })),
      ),
    ),
  );
}

function overrideOf(shift: ApiShift, zone: string, members: Members): Shift {
  const ids = shift.users?.length ? shift.users : (shift.rolling_users?.[0] ?? []);
  return {
    from: instantOf(shift.start, zone),
    to: instantOf(shift.start + durationOf(shift), zone),
    people: ids.map((id) => members.get(id)),
  };
}

/** Returns the candidate that differs from OnCall's computed shifts for the shortest time. */
function closestOf(candidates: readonly Schedule[], members: Members): Schedule {
  const distinct = uniqueBy(candidates, (each) => JSON.stringify({ ...each, computed: null }));
  const compared = [];
  for (const schedule of distinct) {
    const differingMs = distinct.length === 1 ? 0 : lengthOf(differingTimes(schedule, members));
    if (differingMs === 0) return schedule;
    compared.push({ schedule, differingMs });
  }
  return compared.reduce((best, each) => (each.differingMs < best.differingMs ? each : best))
    .schedule;
}

/** Returns the times, outside the overrides, at which the rotations have other people than OnCall's computed shifts. */
function differingTimes(
  { computed, overrides, rotations, untranslatable, zone }: Schedule,
  members: Members,
): readonly Period[] {
  const { range } = computed;
  if (untranslatable !== undefined || range.to <= range.from) return [];
  const idsOf = (people: readonly Member[]): string[] =>
    people.map(({ id }) => id).filter((id) => members.has(id));
  const draft = draftOf(
    rotations,
    { zone, skipsHiddenTurns: false, turnsOf: (turns) => turns.map(idsOf) },
    range.from,
  );
  const ours = draft.chains.flat().length === 0 ? [] : coverageOfDraft(draft, range);
  if (ours === null) return [range];
  const theirs = coverageOfShifts(
    computed.shifts.map((shift) => ({ ...shift, people: idsOf(shift.people) })),
    range,
  );
  const marked = (periods: readonly Period[], mark: string) =>
    periods.map(({ from, to }) => ({ from, to, people: [mark] }));
  const different = unionOf([...differences(theirs, coverageOfShifts(ours, range))], range);
  return coverageOfShifts(
    [...marked(different, 'different'), ...marked(overrides, 'overridden')],
    range,
  )
    .filter(({ people }) => people.join() === 'different')
    .map(({ from, to }) => ({ from, to }));
}

function lengthOf(periods: readonly Period[]): number {
  return periods.reduce((sum, { from, to }) => sum + to - from, 0);
}
