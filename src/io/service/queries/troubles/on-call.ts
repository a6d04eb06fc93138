/** Finds the schedules that run out, the policies that an override leaves empty, and the people on call who cannot hear a page. */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import type { OnCallSchedule } from '#commands/on-call/schedules.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { offsetAt } from '#fold/alerting/on-call/schedules/local-times.ts';
import { OnCallNow, rosterAtLogTime } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { localText } from '#fold/alerting/on-call/schedules/period-text.ts';
import { partsOf, peopleAt, type Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import { hasAnybody } from '#fold/alerting/on-call/step-targets.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { pagingPolicyOf } from '../on-call/paging-policy.ts';
import { hasUnopenedInvitation } from '../on-call/unopened-invitations.ts';
import { withOthers, type Finding, type Scene } from './finding.ts';

const WARN_BEFORE_MS = 7 * DAY_MS;
/** If a schedule goes on with other rotations, the gaps that an ended rotation leaves count as meant after this time. */
const MEANT_AFTER_MS = 30 * DAY_MS;
/** The most parts of shifts that the search in one schedule examines. */
const PARTS_MAX = 2_000;
/** People are often invited and put on call in one sitting, and then need a while to open their invitation. */
const INVITATION_WAIT_MS = 10 * 60_000;

export function* onCallFindings(scene: Scene): Interruptible<readonly Finding[]> {
  const { config, localTimeIn, now, state } = scene;
  const { escalations = [] } = config;
  const { schedules } = directoryOf(config);
  const onCall = new OnCallNow(state, now, localTimeIn);
  const rosterOf = (schedule: OnCallSchedule) => rosterAtLogTime(state, schedule, now, localTimeIn);
  const gaps = [] as Finding[];
  const people = new Set<string>();
  const addGap = (subject: string, problem: string, remedy: string): void =>
    void gaps.push({
      kind: 'schedule-gap',
      subject,
      problem,
      consequence: 'Alerts then wake nobody there.',
      remedy,
    });
  for (const name of new Set(
    escalations.flatMap(({ steps }) => steps.flatMap(({ notify }) => notify)),
  )) {
    yield;
    const schedule = schedules.get(name);
    for (const person of schedule === undefined ? [onCall.coverOf(name)] : onCall.people(name))
      people.add(person);
    // With the key `gaps`, a schedule has the alert `TocsinScheduleGap` in place of this one.
    if (schedule === undefined || schedule.gapWarningMs !== undefined) continue;
    const { clock, roster } = rosterOf(schedule);
    const at = yield* firstGapOfEndedRotation(roster, clock);
    if (at === null) continue;
    const from = localText(
      { at, offsetMs: offsetAt(at, schedule.zone, roster.localTimeIn) },
      'iso',
    );
    const problem =
      at <= clock
        ? `Nobody is on call in the schedule ${name}, because a rotation has ended.`
        : `Nobody is on call in the schedule ${name} from ${from} (${schedule.zone}), because a rotation ends.`;
    addGap(name, problem, 'Move the end of the rotation, or add a rotation.');
  }
  // An override without a person is meant for its schedule. Few people mean to leave a whole policy empty.
  for (const { name, steps, urgency } of escalations) {
    yield;
    const emptied = steps
      .flatMap(({ notify }) => notify)
      .find((each) => {
        const schedule = schedules.get(each);
        if (schedule === undefined || onCall.people(each).length > 0) return false;
        const { clock, roster } = rosterOf(schedule);
        return peopleAt({ ...roster, overrides: [] }, clock).length > 0;
      });
    const policy =
      urgency === 'low' || emptied === undefined ? undefined : pagingPolicyOf(config, name);
    if (policy === undefined || hasAnybody({ state, onCall }, policy)) continue;
    const problem = `Nobody is on call in any step of the policy ${name}, because of an override in the schedule ${emptied}.`;
    addGap(`policy ${name}`, problem, 'Cancel the override, or put somebody on call.');
  }
  const invited = [...people]
    .filter((person) => hasUnopenedInvitation(state, person))
    .map((subject) => ({
      kind: 'unopened-invitation',
      subject,
      waitMs: INVITATION_WAIT_MS,
      problem: `${subject} is on call, but has never opened their invitation.`,
      consequence: 'A page to them may go unheard.',
      remedy: 'Ask them to open the link and to set up their phone, or invite them again.',
    }));
  return [...withOthers(scene, gaps, 'schedules'), ...withOthers(scene, invited, 'people')];
}

/**
 * Returns the first time in the coming week at which nobody is on call only because a rotation has ended, or null. Gaps
 * from time intervals, empty turns and overrides without a person are meant.
 */
function* firstGapOfEndedRotation(given: Roster, clock: number): Interruptible<number | null> {
  const { backsUp: _backsUp, ...schedule } = given.schedule;
  const to = clock + WARN_BEFORE_MS;
  // The end of a rotation is a local time, which lies within a day of the instant.
  const ends = schedule.rotations.map(({ end }) => end ?? Infinity);
  if (Math.min(...ends) > to + DAY_MS) return null;
  const endedFrom = Math.min(clock - MEANT_AFTER_MS, Math.max(...ends));
  const rotations = schedule.rotations.map((each) =>
    (each.end ?? -Infinity) >= endedFrom ? { ...each, end: null } : each,
  );
  const overrides = given.overrides.filter((each) => peopleOfOverride(each).length > 0);
  const roster = { ...given, schedule, overrides };
  const endless = { ...given, schedule: { ...schedule, rotations } };
  let parts = 0;
  for (const { endsAt, people, startsAt } of partsOf(roster, clock, to)) {
    yield;
    if (++parts > PARTS_MAX) break;
    for (const part of people.length === 0 ? partsOf(endless, startsAt, endsAt) : []) {
      yield;
      if (part.people.length > 0) return part.startsAt;
      if (++parts > PARTS_MAX) break;
    }
  }
  return null;
}
