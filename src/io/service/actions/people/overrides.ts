/** Makes and cancels overrides. An override puts people on call in one schedule for a while. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import {
  ABSENCES,
  COVERED_SHIFTS_MAX,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
  OVERRIDES_PER_SCHEDULE_MAX,
  peopleOfOverride,
  type SetOverride,
} from '#commands/on-call/overrides.ts';
import { PEOPLE_ON_CALL_MAX } from '#commands/on-call/schedules.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import {
  coveredOverridesOf,
  despiteField,
  overridesOf,
  storedIn,
  type StoredOverrides,
} from '#fold/alerting/on-call/schedules/overrides.ts';
import type { Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import { peopleNamedBy, refusalIfNoChannel } from '#fold/alerting/on-call/without-channels.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { API } from '../../api/operations.ts';
import { overrideEffects } from '../../queries/on-call/override-effects.ts';
import { replacing, type Period } from '../../queries/on-call/replacement.ts';
import { editedOverrides, rostersIn } from '../../queries/on-call/resulting-shifts.ts';
import { shiftsBetween, unknownPerson, unknownSchedule } from '../../queries/on-call/schedules.ts';
import { invalid, refusal, type Planned, type Refusal } from '../action.ts';
import type { ActionInput, CommandsChange, Dropped, PlannedChange, Situation } from '../change.ts';
import { mayAct } from '../may-act.ts';
import { readPostedOverride } from './posted-override.ts';

type Create = typeof API.schedules.createOverride;
type Cancel = typeof API.schedules.cancelOverride;

interface PlannedOverride extends Period {
  readonly schedule: string;
}

export function* createOverride(
  { body, name: schedule }: ActionInput<Create>,
  situation: Situation,
): Interruptible<PlannedChange<Create>> {
  const { principal, state, wallTime } = situation;
  const denied = mayAct(principal, 'override', { state, schedule });
  if (denied !== null) return denied;
  const before = rosterNamed(state, schedule);
  if (before === undefined) return refusal('not-found', unknownSchedule(state, schedule));
  const posted = readPostedOverride(body, wallTime);
  if (!posted.ok) return invalid(posted);
  const { endsAt, replaces, startsAt } = posted.value;
  const people = peopleOfOverride(posted.value);
  const wanted = { people, startsAt, endsAt };
  const plan =
    replaces === undefined
      ? good([{ schedule, ...wanted }])
      : yield* planReplacement(before, replaces, wanted);
  if (!plan.ok) return invalid(plan);
  const planned = plan.value;
  const unknown = [people, replaces ?? []].flat().find((person) => !hasPerson(state, person));
  if (unknown !== undefined) return refusal('invalid', unknownPerson(state, unknown));
  const unpageable = refusalIfUnpageable(state, people);
  if (unpageable !== null) return unpageable;
  if (planned.length === 0)
    return refusal('invalid', `${JSON.stringify(replaces)} is not on call in this time`);
  const change = storeOverrides(schedule, planned, posted.value, situation);
  if (!change.ok) return change;
  const { ids, stored } = change;
  const effects = yield* overrideEffects(state, { before, wanted, planned, stored }, wallTime);
  const overrides = planned.map((each, i) => ({
    id: ids[i] ?? '',
    startsAt: timeText(each.startsAt),
    endsAt: timeText(each.endsAt),
  }));
  const answer = { id: ids[0] ?? '', ...(replaces !== undefined && { overrides }), ...effects };
  return { ...change, answer };
}

/** Cancels an override, or gives back a covered shift of an absence. This works even if its schedule is no longer in the configuration. */
export function cancelOverride(
  { id, name: schedule }: ActionInput<Cancel>,
  { principal, state }: Situation,
): PlannedChange<Cancel> {
  const denied = mayAct(principal, 'cancelOverride', { state, schedule });
  if (denied !== null) return denied;
  const covered = overridesOf(state, ABSENCES).flatMap((each) =>
    coveredOverridesOf(each, schedule),
  );
  if (![...overridesOf(state, schedule), ...covered].some((each) => each.id === id)) {
    if (rosterNamed(state, schedule) === undefined)
      return refusal('not-found', unknownSchedule(state, schedule));
    return refusal('not-found', `the schedule "${schedule}" has no override ${JSON.stringify(id)}`);
  }
  const { actor } = principal;
  return { ok: true, commands: [{ kind: 'cancelOverride', schedule, id, actor }], answer: { id } };
}

function rosterNamed(state: State, schedule: string): Roster | undefined {
  return state.config === null
    ? undefined
    : rostersIn(state.config.command.config, storedIn(state))(schedule);
}

/** Refuses to put a person on call who has no channel. */
export function refusalIfUnpageable(state: State, people: readonly string[]): Refusal | null {
  const message = refusalIfNoChannel(state, people);
  return message === null ? null : refusal('invalid', message);
}

/** Returns the overrides that put `wanted.people` in the place of `replaced`, during the period `wanted`. */
function* planReplacement(
  roster: Roster,
  replaced: string,
  wanted: Period,
): Interruptible<Parsed<readonly PlannedOverride[]>> {
  const { name: schedule } = roster.schedule;
  const shifts = yield* shiftsBetween(roster, wanted.startsAt, wanted.endsAt);
  if (!shifts.ok)
    return bad(`in ${JSON.stringify(schedule)}, ${shifts.message}`, 'give an earlier end');
  const planned: PlannedOverride[] = [];
  for (const period of yield* replacing(shifts.value, replaced, wanted.people)) {
    if (period.people.length > PEOPLE_ON_CALL_MAX)
      return bad(`over ${PEOPLE_ON_CALL_MAX} people would be on call`, 'name fewer people');
    if (planned.push({ schedule, ...period }) > COVERED_SHIFTS_MAX)
      return bad(`this needs over ${COVERED_SHIFTS_MAX} overrides`, 'give an earlier end');
  }
  return good(planned);
}

/** Returns the overrides as they are once the planned overrides exist. In a dry run, each has the id `new`. */
function withPlanned(
  stored: StoredOverrides,
  planned: readonly PlannedOverride[],
  ids: readonly string[],
): StoredOverrides {
  const added = planned.map(({ people, ...period }, i) => ({
    ...period,
    ...overridePeopleFields(people),
    ...despiteField(stored(ABSENCES), people, period),
    id: ids[i] ?? 'new',
    author: '',
    comment: '',
    at: 0,
    forgetAt: 0,
  }));
  return editedOverrides(stored, (list, key) => [
    ...list,
    ...added.filter(({ schedule }) => schedule === key),
  ]);
}

/** What the commands of an override or an absence will store. */
export interface NewOverrides extends Pick<CommandsChange<never>, 'refusalIfDropped'> {
  /** The id of each new override. Empty in a dry run. */
  readonly ids: readonly string[];
  /** All overrides and absences, including the new overrides. */
  readonly stored: StoredOverrides;
}

/** Returns the commands that store the planned overrides. Either all these overrides stay, or none. */
function storeOverrides(
  schedule: string,
  planned: readonly PlannedOverride[],
  {
    author,
    comment,
    isDryRun,
  }: Pick<SetOverride, 'author' | 'comment'> & { readonly isDryRun: boolean },
  { newId, now, principal: { actor }, state, wallTime }: Situation,
): Planned<NewOverrides> {
  if (overridesOf(state, schedule).length + planned.length > OVERRIDES_PER_SCHEDULE_MAX)
    return scheduleIsFull(schedule);
  const commands = planned.map(({ people, ...period }): SetOverride => ({
    kind: 'override',
    id: newId(),
    ...period,
    ...overridePeopleFields(people),
    forgetAt: period.endsAt - (wallTime - now) + OVERRIDE_KEEP_MS,
    author,
    comment,
    actor,
  }));
  const ids = isDryRun ? [] : commands.map(({ id }) => id);
  return {
    ok: true,
    commands,
    ids,
    stored: withPlanned(storedIn(state), planned, ids),
    refusalIfDropped: (after) => droppedOverride(after, commands),
  };
}

/**
 * The fold drops an override if a concurrent request has reached the limit first, or has removed a person's last
 * channel. The other overrides must not stay.
 */
function droppedOverride(after: State, commands: readonly SetOverride[]): Dropped | null {
  const isStored = ({ id, schedule }: SetOverride): boolean =>
    overridesOf(after, schedule).some((each) => each.id === id);
  const dropped = commands.find((each) => !isStored(each));
  if (dropped === undefined) return null;
  const undo = commands
    .filter(isStored)
    .map(({ actor, id, schedule }) => ({ kind: 'cancelOverride' as const, schedule, id, actor }));
  const refused =
    refusalIfUnpageable(after, peopleNamedBy(dropped)) ?? scheduleIsFull(dropped.schedule);
  return { ...refused, undo };
}

function scheduleIsFull(schedule: string): Refusal {
  const limit = `${OVERRIDES_PER_SCHEDULE_MAX} overrides, including the overrides that ended in the last 30 days`;
  const message = `not accepted: the schedule ${JSON.stringify(schedule)} can have ${limit}; cancel some`;
  return refusal('full', message);
}
