/**
 * Compares everybody's coming shifts with the shifts that they had before the untold changes, on the leader.
 *
 * Both sides are computed now, for the same period and with the same time zone rules. So only a change can make them
 * differ, and the passing of time cannot. `alerting/on-call/schedules/shift-changes.ts` folds the result.
 */

import type { Config } from '#commands/config/config.ts';
import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import {
  ALL_SCHEDULES,
  COMPARED_PEOPLE_MAX,
  mergedChanges,
  peopleInRotations,
  type PersonalChanges,
  type ScheduleReview,
} from '#commands/on-call/schedules.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { copyOf } from '#fold/alerting/on-call/schedules/former-schedule.ts';
import { offsetAt } from '#fold/alerting/on-call/schedules/local-times.ts';
import {
  overridesOf,
  storedIn,
  type StoredOverrides,
} from '#fold/alerting/on-call/schedules/overrides.ts';
import { remainingPeople } from '#fold/alerting/on-call/schedules/schedules.ts';
import {
  partsOf,
  RANGE_DAYS_MAX,
  rosterOf,
  type Roster,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import { absencesOfPerson } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import { wantsNotices } from '#fold/alerting/on-call/schedules/watch-rows.ts';
import { configOf, routingInterruptibly, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import type { FormerConfig } from '#state/tables/on-call/schedule-watches.ts';

const DAY_MS = 86_400_000;
/** A change is told if it begins within eight weeks, or before the end of a changed override or absence. */
const COMPARED_MS = 56 * DAY_MS;
/**
 * The most parts of shifts that are compared in one schedule, because pages wait while the leader compares. That is
 * enough for eight weeks of hourly shifts. A schedule with shorter shifts is compared less far ahead.
 */
const PARTS_MAX = 1_500;
/** After this many parts, overrides and schedules, or this many people with changes, the comparison goes on in the next log entry. */
const WORK_PER_ENTRY = 500;
const PEOPLE_PER_ENTRY = 50;
/** The most changes that one review lists, so that it fits into a log entry. Further changes are only counted. */
const LISTED_PER_ENTRY = 2 * COMPARED_PEOPLE_MAX;

/** Returns the review of the row `ALL_SCHEDULES` at log time `now`. It compares the next few schedules. */
export function* compareShifts(
  state: State,
  now: number,
  localTimeIn: LocalTimeIn,
): Interruptible<ScheduleReview> {
  const { untold, version } = existing(state.scheduleWatches, ALL_SCHEDULES);
  if (untold === undefined) throw new Error('the row of untold changes has no former shifts');
  const { config } = configOf(state).command;
  const former = untold.config === undefined ? config : yield* restored(config, untold.config);
  const kept = new Map(untold.overrides.map(({ key, list }) => [key, list]));
  const clock = localTimeIn(now, 'UTC').epochMs;
  const byClock: LocalTimeIn = (at, zone) => localTimeIn(at + now - clock, zone);
  const rosterIn = (side: Config, name: string, stored: StoredOverrides): Roster | undefined => {
    const schedule = directoryOf(side).schedules.get(name);
    return schedule && rosterOf(side, schedule, stored, byClock);
  };
  const names = new Set(
    [config, former].flatMap((each) => [...directoryOf(each).schedules.keys()]),
  );
  let { compared } = untold.comparison;
  let work = 0;
  let isUrgent = false;
  let people: readonly PersonalChanges[] = [];
  for (const name of [...names].slice(compared)) {
    yield;
    if (work >= WORK_PER_ENTRY || people.length >= PEOPLE_PER_ENTRY) break;
    const before = rosterIn(former, name, (key) => kept.get(key) ?? overridesOf(state, key));
    const after = rosterIn(config, name, storedIn(state));
    const difference = yield* differenceOf(before, after, clock);
    const changes = difference.changes.filter(({ person }) => {
      const receiver = routingOf(config).receivers.get(person);
      return receiver !== undefined && wantsNotices(receiver);
    });
    // A new schedule is never urgent. Otherwise a setup or an import would send a notice for each of its steps.
    const waitEndsAt = clock + Math.max(0, untold.dueAt - now);
    isUrgent ||= before !== undefined && changes.some(({ startsAt }) => startsAt <= waitEndsAt);
    const roster = after ?? before;
    if (roster !== undefined && changes.length > 0)
      people = mergedChanges([
        ...people,
        ...changes.map((each) => asPersonal(each, roster, clock)),
      ]);
    work += 1 + difference.work;
    compared++;
  }
  const listedMax = Math.floor(LISTED_PER_ENTRY / Math.min(people.length, COMPARED_PEOPLE_MAX));
  people = people
    .slice(0, COMPARED_PEOPLE_MAX)
    .map((each) => ({ ...each, listed: each.listed.slice(0, listedMax) }));
  return {
    kind: 'scheduleReview',
    schedule: ALL_SCHEDULES,
    basedOn: version,
    decidedAt: now,
    clock,
    change: null,
    outlook: null,
    comparison: { compared, isComplete: compared >= names.size, isUrgent, people },
  };
}

const restoredConfigs = new WeakMap<FormerConfig, Config>();

/** Returns a configuration that has the former schedules and people. It serves only to compute shifts. */
function* restored(config: Config, former: FormerConfig): Interruptible<Config> {
  const { people, ...lists } = former;
  const result = restoredConfigs.get(former) ?? {
    ...config,
    ...lists,
    receivers: people.map((name) => ({ name, integrations: [], isPerson: true })),
  };
  restoredConfigs.set(former, result);
  yield* routingInterruptibly(result);
  return result;
}

/** A period that one person has gained or lost in one schedule. Its times are wall-clock times. */
interface Change {
  readonly person: string;
  readonly isGained: boolean;
  readonly startsAt: number;
  endsAt: number | null;
  /** The one person with the opposite change during the whole period, or null if there is no such person. */
  other: string | null;
}

/** Returns the changes of one schedule from `clock` on, in order. A roster is undefined if the schedule is new or deleted. */
function* differenceOf(
  before: Roster | undefined,
  after: Roster | undefined,
  clock: number,
): Interruptible<{ readonly changes: readonly Change[]; readonly work: number }> {
  const old = inputsOf(before, clock);
  const now = inputsOf(after, clock);
  const overrides = [...old.overrides, ...now.overrides];
  const changed = overrides.filter(([text]) => old.overrides.has(text) !== now.overrides.has(text));
  const changes: Change[] = [];
  if (changed.length === 0 && isSameData(old.schedules, now.schedules))
    return { changes, work: overrides.length };
  const horizon = changed.reduce((last, [, endsAt]) => Math.max(last, endsAt), clock + COMPARED_MS);
  const end = clock + RANGE_DAYS_MAX * DAY_MS;
  const formerAt = partReader(before, clock, end);
  const currentAt = partReader(after, clock, end);
  let running: Change[] = [];
  let parts = 0;
  // A change that begins before the horizon is followed to its end.
  for (
    let at = clock;
    at < end && parts < PARTS_MAX && (at < horizon || running.length > 0);
    parts++
  ) {
    yield;
    const former = formerAt(at);
    const current = currentAt(at);
    const gained = current.people.filter((each) => !former.people.includes(each));
    const lost = former.people.filter((each) => !current.people.includes(each));
    for (const change of running)
      if (!(change.isGained ? gained : lost).includes(change.person)) change.endsAt = at;
    running = running.filter(({ endsAt }) => endsAt === null);
    for (const person of [...gained, ...lost]) {
      const isGained = gained.includes(person);
      const others = isGained ? lost : gained;
      const other = others.length === 1 ? (others[0] ?? null) : null;
      const known = running.find((each) => each.person === person);
      if (known !== undefined && known.other !== other) known.other = null;
      if (known !== undefined || at >= horizon) continue;
      const change = { person, isGained, startsAt: at, endsAt: null, other };
      changes.push(change);
      running.push(change);
    }
    at = Math.min(former.endsAt, current.endsAt);
  }
  return { changes, work: overrides.length + parts };
}

/** Returns a function that gives the part of a shift at a time. Its calls must come in the order of time. */
function partReader(
  roster: Roster | undefined,
  from: number,
  to: number,
): (at: number) => Pick<Shift, 'people' | 'endsAt'> {
  const parts = roster && partsOf(roster, from, to);
  let part: Pick<Shift, 'people' | 'endsAt'> = { people: [], endsAt: parts ? from : to };
  return (at) => (part = part.endsAt > at ? part : (parts?.next().value as Shift));
}

/**
 * Returns everything that decides the shifts of a schedule from `clock` on, so that an untouched schedule needs no
 * comparison. `overrides` maps a description of each override and absence to its end.
 */
function inputsOf(
  roster: Roster | undefined,
  clock: number,
): { readonly schedules: readonly unknown[]; readonly overrides: ReadonlyMap<string, number> } {
  if (roster === undefined) return { schedules: [], overrides: new Map() };
  const { absences = [], backedUpOverrides = [], config, schedule } = roster;
  const primary = directoryOf(config).schedules.get(schedule.backsUp ?? '');
  const schedules = primary === undefined ? [schedule] : [schedule, primary];
  const all = [...roster.overrides, ...backedUpOverrides];
  const people = new Set([
    ...peopleInRotations(schedules.flatMap(({ rotations }) => rotations)),
    ...all.flatMap(peopleOfOverride),
  ]);
  // This loop also visits the covers that it adds, because a cover can be away too.
  for (const person of people)
    for (const absence of absencesOfPerson(absences, person)) {
      all.push(absence);
      people.add(absence.person);
    }
  const described = all
    .filter(({ endsAt }) => endsAt > clock)
    .map((each) => {
      const returned = each.coveredShifts?.map(({ isReturned }) => isReturned);
      return [
        JSON.stringify([each.id, remainingPeople(config, each), returned]),
        each.endsAt,
      ] as const;
    });
  return {
    schedules: schedules.map((each) => copyOf(config, each)),
    overrides: new Map(described),
  };
}

function asPersonal(
  { endsAt, isGained, other, person, startsAt }: Change,
  { localTimeIn, schedule: { name, zone } }: Roster,
  clock: number,
): PersonalChanges {
  const local = (at: number) => ({ at, offsetMs: offsetAt(at, zone, localTimeIn) });
  // The second at which the leader has compared a running shift means nothing to the reader.
  const start = local(startsAt === clock ? clock - (clock % 60_000) : startsAt);
  const period = { zone, start, end: endsAt === null ? null : local(endsAt) };
  const listed = [{ schedule: name, isGained, period, other }];
  return { person, gained: Number(isGained), lost: Number(!isGained), listed };
}
