/** Serves `POST /people/{name}/away`, which gives a person's shifts in every schedule to a cover for a while. */

import type { Context } from 'hono';
import {
  OVERRIDE_COMMENT_MAX,
  overridePeopleFields,
  peopleOfOverride,
} from '../../../../commands/on-call/overrides.ts';
import { peopleInRotations } from '../../../../commands/on-call/schedules.ts';
import { configOf } from '../../../../projections/match/routing.ts';
import { hasPerson } from '../../../../projections/on-call/directory.ts';
import { RANGE_DAYS_MAX, type Roster } from '../../../../projections/on-call/schedules/shifts.ts';
import { ruleRefusal } from '../../../../projections/rules.ts';
import type { State } from '../../../../projections/state.ts';
import type { Steps } from '../../../../projections/store/steps.ts';
import { postedAwaySchema, type AwayAnswer } from '../../../api/people/absences.ts';
import { bad, good, type Parsed } from '../../../lib/parsed.ts';
import { listText } from '../../../lib/text/message-words.ts';
import { DAY_MS } from '../../../lib/time/durations.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import {
  ownBackupsIn,
  ownBackupTexts,
  type OwnBackup,
  type RosterOf,
} from '../../../queries/on-call/own-backups.ts';
import { awayTooWarnings } from '../../../queries/on-call/relieved-people.ts';
import type { Period } from '../../../queries/on-call/replacement.ts';
import { resultingCalendars } from '../../../queries/on-call/resulting-shifts.ts';
import { unknownName } from '../../../queries/on-call/schedules.ts';
import { badRequest, problem } from '../../body/answers.ts';
import type { HttpEnv } from '../../env.ts';
import { clientTime, type HttpModules } from '../../modules.ts';
import { forbidden } from '../identity.ts';
import { bodyProblem, readAuthor, readInstant, readText } from '../posted-override.ts';
import { peopleOf, rostersOf } from '../schedules.ts';
import {
  commitOverrides,
  planReplacement,
  refusalIfFull,
  type PlannedOverride,
} from './replacing-overrides.ts';

const FORM = 'write {"startsAt"?: TIME, "endsAt": TIME, "cover": NAME, "author": TEXT}';
/** The most policies that a warning names. */
const NAMED_MAX = 10;

interface AwayRequest extends Omit<Period, 'people'> {
  readonly person: string;
  readonly cover: string;
  readonly author: string;
  readonly comment: string;
  readonly isDryRun: boolean;
}

export async function postAway(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const denied = forbidden(c, modules, 'override');
  if (denied !== null) return denied;
  const [{ state }, person] = [modules.node.view(), c.req.param('name') ?? ''];
  const tooEarly = ruleRefusal(state, 'absences', 'an absence');
  if (tooEarly !== null) return problem(c, 409, tooEarly);
  if (!hasPerson(state, person))
    return problem(c, 404, unknownName('person', person, peopleOf(state)));
  const read = readAbsence(c.get('body'), person, clientTime(modules.node));
  if (!read.ok) return badRequest(c, read);
  const absence = read.value;
  const { cover, endsAt, startsAt } = absence;
  if (!hasPerson(state, cover))
    return problem(c, 400, `cover: ${unknownName('person', cover, peopleOf(state))}`);

  const [rosters, work] = [rostersOf(modules), c.get('work')];
  const own = await work.steps(rostersNaming(rosters, person));
  const plan = await work.steps(planReplacement(own, person, { ...absence, people: [cover] }));
  if (!plan.ok) return badRequest(c, plan);
  const planned = plan.value;
  const ids = absence.isDryRun
    ? (refusalIfFull(c, modules, planned) ?? [])
    : await commitOverrides(c, modules, planned, {
        ...absence,
        absence: { person, startsAt, endsAt },
      });
  if (ids instanceof Response) return ids;
  const rosterOf = withPlanned(rosters, planned, ids);
  const changed = [...new Set(planned.map(({ schedule }) => schedule))];
  const schedules = await work.steps(resultingCalendars(rosterOf, changed, startsAt, endsAt));
  const warnings = [
    ...(planned.length === 0
      ? []
      : await work.steps(awayTooWarnings(rosters, cover, startsAt, endsAt))),
    ...(await work.steps(warningsOf(state, rosterOf, planned, absence))),
  ];
  const overrides = planned.map((each, i) => ({
    ...each,
    id: ids[i] ?? null,
    startsAt: timeText(each.startsAt),
    endsAt: timeText(each.endsAt),
  }));
  return c.json({ overrides, schedules, warnings } satisfies AwayAnswer);
}

function readAbsence(body: unknown, person: string, now: number): Parsed<AwayRequest> {
  // Reject unknown keys. With a misspelt `dryRun`, the overrides would be created.
  const parsed = postedAwaySchema.strict().safeParse(body);
  if (!parsed.success) return bad(bodyProblem(parsed.error), FORM);
  const { cover, dryRun } = parsed.data;
  if (cover === person) return bad('cover is the person who is away', 'name somebody else');
  const author = readAuthor(parsed.data.author, 'say who enters the absence');
  if (!author.ok) return author;
  const written = parsed.data.comment || `${person} is away`.slice(0, OVERRIDE_COMMENT_MAX);
  const comment = readText('comment', written, OVERRIDE_COMMENT_MAX);
  if (!comment.ok) return comment;
  const start = readInstant('startsAt', parsed.data.startsAt ?? timeText(now));
  if (!start.ok) return start;
  const end = readInstant('endsAt', parsed.data.endsAt);
  if (!end.ok) return end;
  // Shifts that have been served stay as they were.
  const [startsAt, endsAt] = [Math.max(start.value, now), end.value];
  if (endsAt <= startsAt)
    return bad(
      `the absence ends at ${timeText(endsAt)}`,
      `give an end after ${timeText(startsAt)}`,
    );
  if (endsAt - startsAt > RANGE_DAYS_MAX * DAY_MS)
    return bad(`the absence lasts over ${RANGE_DAYS_MAX} days`, 'give an earlier end');
  const texts = { author: author.value, comment: comment.value };
  return good({ person, cover, startsAt, endsAt, ...texts, isDryRun: dryRun === true });
}

/** Returns the rosters whose rotations or overrides name the person. */
function* rostersNaming(rosters: readonly Roster[], person: string): Steps<readonly Roster[]> {
  const found: Roster[] = [];
  for (const roster of rosters) {
    yield;
    const isNamed =
      peopleInRotations(roster.schedule.rotations).includes(person) ||
      roster.overrides.some((each) => peopleOfOverride(each).includes(person));
    if (isNamed) found.push(roster);
  }
  return found;
}

/** Returns the rosters as they are once the planned overrides exist. In a dry run, each has the id `new`. */
function withPlanned(
  rosters: readonly Roster[],
  planned: readonly PlannedOverride[],
  ids: readonly string[],
): RosterOf {
  const byName = new Map(rosters.map((roster) => [roster.schedule.name, roster]));
  for (const [i, { people, schedule, ...times }] of planned.entries()) {
    const roster = byName.get(schedule);
    const unsaved = { id: ids[i] ?? 'new', author: '', comment: '', at: 0, forgetAt: 0 };
    const override = { ...unsaved, ...times, ...overridePeopleFields(people) };
    if (roster) byName.set(schedule, { ...roster, overrides: [...roster.overrides, override] });
  }
  return (name) => byName.get(name);
}

function* warningsOf(
  state: State,
  rosterOf: RosterOf,
  planned: readonly PlannedOverride[],
  { cover, person }: AwayRequest,
): Steps<readonly string[]> {
  const found: OwnBackup[] = [];
  for (const schedule of new Set(planned.map((each) => each.schedule))) {
    const covered = planned
      .filter((each) => each.schedule === schedule)
      .map((each) => ({ ...each, people: [cover] }));
    found.push(...(yield* ownBackupsIn(rosterOf, schedule, covered)));
  }
  const warnings = ownBackupTexts(found, 'choose another cover, or add an override for the backup');
  const policies = (configOf(state).command.config.escalations ?? [])
    .filter(({ steps }) => steps.some(({ notify }) => notify.includes(person)))
    .map(({ name }) => JSON.stringify(name));
  if (policies.length === 0) return warnings;
  const names = listText(policies.slice(0, NAMED_MAX), policies.length);
  const subject =
    policies.length === 1 ? `the policy ${names} names` : `the policies ${names} name`;
  return [
    ...warnings,
    `${subject} ${JSON.stringify(person)} directly, so they are still paged while they are away ` +
      '(hint: an override changes only schedules; let the step name a schedule)',
  ];
}
