/** Plans and commits the overrides that replace one person, in one schedule or in all schedules. */

import type { Context } from 'hono';
import {
  ABSENCES,
  COVERED_SHIFTS_MAX,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
  OVERRIDES_PER_SCHEDULE_MAX,
  type SetOverride,
} from '../../../../../commands/on-call/overrides.ts';
import { PEOPLE_ON_CALL_MAX } from '../../../../../commands/on-call/schedules.ts';
import {
  despiteField,
  overridesOf,
  type StoredOverrides,
} from '../../../../../projections/fold/alerting/on-call/schedules/overrides.ts';
import type { Roster } from '../../../../../projections/fold/alerting/on-call/schedules/shifts.ts';
import {
  peopleNamedBy,
  refusalIfNoChannel,
} from '../../../../../projections/fold/alerting/on-call/without-channels.ts';
import type { Interruptible } from '../../../../../projections/fold/state/store/interruptible.ts';
import { bad, good, type Parsed } from '../../../../base/lib/parsed.ts';
import { replacing, type Period } from '../../../../service/queries/on-call/replacement.ts';
import { editedOverrides } from '../../../../service/queries/on-call/resulting-shifts.ts';
import { shiftsBetween } from '../../../../service/queries/on-call/schedules.ts';
import { problem, refusalResponse } from '../../body/responses.ts';
import type { HttpEnv } from '../../env.ts';
import type { HttpModules } from '../../modules.ts';

export interface PlannedOverride extends Period {
  readonly schedule: string;
}

/** Returns the overrides that put `wanted.people` in the place of `replaced`, during the period `wanted`. */
export function* planReplacement(
  rosters: readonly Roster[],
  replaced: string,
  wanted: Period,
): Interruptible<Parsed<readonly PlannedOverride[]>> {
  const planned: PlannedOverride[] = [];
  for (const roster of rosters) {
    const { name: schedule } = roster.schedule;
    const shifts = yield* shiftsBetween(roster, wanted.startsAt, wanted.endsAt);
    if (!shifts.ok)
      return bad(`in ${JSON.stringify(schedule)}, ${shifts.message}`, 'give an earlier end');
    for (const period of yield* replacing(shifts.value, replaced, wanted.people)) {
      if (period.people.length > PEOPLE_ON_CALL_MAX)
        return bad(`over ${PEOPLE_ON_CALL_MAX} people would be on call`, 'name fewer people');
      if (planned.push({ schedule, ...period }) > COVERED_SHIFTS_MAX)
        return bad(`this needs over ${COVERED_SHIFTS_MAX} overrides`, 'give an earlier end');
    }
  }
  return good(planned);
}

/** Returns the overrides as they are once the planned overrides exist. In a dry run, each has the id `new`. */
export function withPlanned(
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

/** Returns the response with 429 if a schedule has no room for its planned overrides, or else null. */
export function refusalIfFull(
  c: Context<HttpEnv>,
  { node }: HttpModules,
  planned: readonly PlannedOverride[],
): Response | null {
  const { state } = node.view();
  const counts = new Map<string, number>();
  for (const { schedule } of planned) {
    const count = (counts.get(schedule) ?? overridesOf(state, schedule).length) + 1;
    if (count > OVERRIDES_PER_SCHEDULE_MAX) return tooMany(c, schedule);
    counts.set(schedule, count);
  }
  return null;
}

/** Commits all the overrides in one entry, or none. Resolves to their ids, or to the response that refuses them. */
export async function commitOverrides(
  c: Context<HttpEnv>,
  modules: HttpModules,
  planned: readonly PlannedOverride[],
  { absence, author, comment }: Pick<SetOverride, 'absence' | 'author' | 'comment'>,
): Promise<readonly string[] | Response> {
  const { node, random } = modules;
  const full = refusalIfFull(c, modules, planned);
  if (full !== null || planned.length === 0) return full ?? [];
  const [{ offsetMs }, actor] = [node.time(), c.get('actor')];
  const commands = planned.map(({ people, ...period }): SetOverride => ({
    kind: 'override',
    id: random.uuid(),
    ...period,
    ...overridePeopleFields(people),
    forgetAt: period.endsAt - offsetMs + OVERRIDE_KEEP_MS,
    author,
    comment,
    actor,
    ...(absence && { absence }),
  }));
  const proposed = await node.propose(commands);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const { state } = node.view();
  const isStored = ({ id, schedule }: SetOverride): boolean =>
    overridesOf(state, schedule).some((each) => each.id === id);
  const dropped = commands.find((each) => !isStored(each));
  if (dropped === undefined) return commands.map(({ id }) => id);
  // The fold drops an override if a concurrent request has reached the limit first, or has removed a person's last
  // channel. The other overrides must not stay.
  const cancellations = commands
    .filter(isStored)
    .map(({ id, schedule }) => ({ kind: 'cancelOverride' as const, schedule, id, actor }));
  const undone = cancellations.length === 0 ? null : await node.propose(cancellations);
  if (undone?.ok === false) return refusalResponse(c, undone);
  const unpageable = refusalIfNoChannel(state, peopleNamedBy(dropped));
  return unpageable === null ? tooMany(c, dropped.schedule) : problem(c, 400, unpageable);
}

function tooMany(c: Context<HttpEnv>, schedule: string): Response {
  const limit = `${OVERRIDES_PER_SCHEDULE_MAX} overrides, including the overrides that ended in the last 30 days`;
  const message = `not accepted: the schedule ${JSON.stringify(schedule)} can have ${limit}; cancel some`;
  return problem(c, 429, message);
}
