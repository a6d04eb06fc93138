/** Serves the routes of absences. An absence gives a person's shifts in every schedule to a cover for a while. */

import type { Context } from 'hono';
import type { Config } from '../../../../../commands/config/config.ts';
import {
  ABSENCE_ITEMS_MAX,
  ABSENCES,
  OVERRIDE_COMMENT_MAX,
  OVERRIDE_KEEP_MS,
  peopleOfOverride,
  type Absence,
} from '../../../../../commands/on-call/overrides.ts';
import { peopleInRotations } from '../../../../../commands/on-call/schedules.ts';
import { hasPerson } from '../../../../../projections/fold/alerting/on-call/directory.ts';
import {
  hasRoomFor,
  overlaps,
  overridesOf,
  storedIn,
  type StoredOverrides,
} from '../../../../../projections/fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  RANGE_DAYS_MAX,
  type Roster,
} from '../../../../../projections/fold/alerting/on-call/schedules/shifts.ts';
import {
  absentPerson,
  type Span,
} from '../../../../../projections/fold/alerting/on-call/schedules/stand-ins.ts';
import { refusalIfNoChannel } from '../../../../../projections/fold/alerting/on-call/without-channels.ts';
import { hasRule, ruleRefusal } from '../../../../../projections/fold/state/fold-rules.ts';
import { configOf } from '../../../../../projections/fold/state/match/routing.ts';
import type { State } from '../../../../../projections/fold/state/state.ts';
import type { Interruptible } from '../../../../../projections/fold/state/store/interruptible.ts';
import type { Override } from '../../../../../projections/fold/state/tables/on-call/overrides.ts';
import { bad, good, type Parsed } from '../../../../base/lib/parsed.ts';
import { listText } from '../../../../base/lib/text/message-words.ts';
import { DAY_MS } from '../../../../base/lib/time/durations.ts';
import { timeText } from '../../../../base/lib/time/time-text.ts';
import {
  bodyProblem,
  readAuthor,
  readInstant,
  readText,
} from '../../../../service/actions/posted-fields.ts';
import { postedAwaySchema, type AwayAnswer } from '../../../../service/api/people/absences.ts';
import {
  absenceJson,
  absencesDuring,
  awayText,
  comingAbsences,
  lacksCover,
  standInWarnings,
  type KnownAbsence,
} from '../../../../service/queries/on-call/absences.ts';
import {
  coveredPeriods,
  keptParts,
  type CoveredPeriod,
} from '../../../../service/queries/on-call/covered-shifts.ts';
import {
  backupOffersField,
  ownBackupsIn,
  ownBackupTexts,
  type OwnBackup,
} from '../../../../service/queries/on-call/own-backups.ts';
import {
  backupSchedulesOf,
  editedOverrides,
  resultingCalendars,
  rostersIn,
  type RosterOf,
} from '../../../../service/queries/on-call/resulting-shifts.ts';
import { peopleOf, unknownName } from '../../../../service/queries/on-call/schedules.ts';
import { unopenedInvitationWarnings } from '../../../../service/queries/on-call/unopened-invitations.ts';
import { badRequest, problem, refusalResponse } from '../../body/responses.ts';
import type { HttpEnv } from '../../env.ts';
import { clientTime, type HttpModules } from '../../modules.ts';
import { forbidden } from '../identity.ts';
import {
  commitOverrides,
  planReplacement,
  refusalIfFull,
  withPlanned,
} from './replacing-overrides.ts';

const FORM = 'write {"startsAt"?: TIME, "endsAt": TIME, "cover": NAME, "author": TEXT}';
/** The most policies that a warning names. */
const NAMED_MAX = 10;

interface AwayRequest extends Absence {
  readonly cover: string;
  readonly author: string;
  readonly comment: string;
  readonly isDryRun: boolean;
}

/** An absence that was entered, or that a dry run would enter. */
interface Entered {
  /** Null if nothing was stored. */
  readonly id: string | null;
  readonly periods: readonly CoveredPeriod[];
  /** The id of the override for each of the periods. Empty in a dry run. */
  readonly ids: readonly string[];
  /** The overrides and absences, including this absence. */
  readonly stored: StoredOverrides;
}

export async function postAway(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const denied = forbidden(c, modules, 'override');
  if (denied !== null) return denied;
  const [{ state }, person] = [modules.node.view(), c.req.param('name') ?? ''];
  const tooEarly = ruleRefusal(state, 'absences', 'an absence');
  if (tooEarly !== null) return problem(c, 409, tooEarly);
  if (!hasPerson(state, person))
    return problem(c, 404, unknownName('person', person, peopleOf(state)));
  const now = clientTime(modules.node);
  const read = readAbsence(c.get('body'), person, now);
  if (!read.ok) return badRequest(c, read);
  const absence = read.value;
  const { cover } = absence;
  if (!hasPerson(state, cover))
    return problem(c, 400, `cover: ${unknownName('person', cover, peopleOf(state))}`);
  const unpageable = refusalIfNoChannel(state, [cover, person]);
  if (unpageable !== null) return problem(c, 400, unpageable);
  const enter = hasRule(state, 'storedAbsences') ? storeAbsence : storeAsOverrides;
  const entered = await enter(c, modules, state, absence);
  if (entered instanceof Response) return entered;
  return c.json(await c.get('work').steps(answerOf(state, absence, entered, now)));
}

export async function getAbsences(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const absences = await askedAbsences(c, modules);
  if (absences instanceof Response) return absences;
  const { config } = configOf(modules.node.view().state).command;
  return c.json(absences.map((each) => absenceJson(config, each)));
}

export async function deleteAbsence(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const absences = forbidden(c, modules, 'cancelOverride') ?? (await askedAbsences(c, modules));
  if (absences instanceof Response) return absences;
  const [id, actor] = [c.req.param('id') ?? '', c.get('actor')];
  const absence = absences.find(({ parts }) => parts.some((each) => each.id === id));
  if (absence === undefined) {
    const who = JSON.stringify(c.req.param('name'));
    return problem(c, 404, `${who} has no running or coming absence ${JSON.stringify(id)}`);
  }
  const proposed = await modules.node.propose(
    absence.parts.map((each) => ({ kind: 'cancelOverride', ...each, actor })),
  );
  return proposed.ok ? c.json({ id }) : refusalResponse(c, proposed);
}

/** Resolves to the running and coming absences of the person in the path, or to the response with 404. */
async function askedAbsences(
  c: Context<HttpEnv>,
  { node }: HttpModules,
): Promise<readonly KnownAbsence[] | Response> {
  const [{ state }, person] = [node.view(), c.req.param('name') ?? ''];
  if (!hasPerson(state, person))
    return problem(c, 404, unknownName('person', person, peopleOf(state)));
  const { config } = configOf(state).command;
  const all = await c.get('work').steps(comingAbsences(config, storedIn(state), clientTime(node)));
  return all.filter((each) => each.person === person);
}

async function storeAbsence(
  c: Context<HttpEnv>,
  { node, random }: HttpModules,
  state: State,
  { author, comment, cover, endsAt, isDryRun, person, startsAt }: AwayRequest,
): Promise<Entered | Response> {
  const [{ config }, work, absence] = [
    configOf(state).command,
    c.get('work'),
    { person, startsAt, endsAt },
  ];
  const [id, forgetAt] = [random.uuid(), endsAt - node.time().offsetMs + OVERRIDE_KEEP_MS];
  const content = { id, person: cover, startsAt, endsAt, forgetAt, author, comment, absence };
  const withAbsence = (more: Partial<Override>): StoredOverrides =>
    editedOverrides(storedIn(state), (list, key) =>
      key === ABSENCES ? [...list, { ...content, at: 0, ...more }] : list,
    );
  const stored = withAbsence({});
  if (await work.steps(lacksCover(config, stored, absence, startsAt))) {
    const all = await work.steps(comingAbsences(config, stored, startsAt));
    const ofCover = absencesDuring(all, [cover], absence).map((each) => awayText(config, each));
    const why = 'so the covers would form a circle, or end with a deleted person';
    return problem(c, 409, `cover: ${ofCover.join(', and ')}, ${why}; name another cover`);
  }
  // The person may also have shifts as the cover of somebody else.
  const absent = stored(ABSENCES)
    .filter((each) => overlaps(each, absence))
    .map(absentPerson);
  const rosters = await work.steps(rostersNaming(config, stored, new Set(absent)));
  const plan = await work.steps(coveredPeriods(rosters, absence));
  if (!plan.ok) return badRequest(c, plan);
  const periods = plan.value;
  const coveredShifts = periods.map(({ cover: taker, people: _people, ...period }) => ({
    ...period,
    id: isDryRun ? 'new' : random.uuid(),
    person: taker,
  }));
  const full = `not accepted: a cluster can have ${ABSENCE_ITEMS_MAX} absences and covered shifts, including the absences that ended in the last 30 days; end some absences`;
  if (!hasRoomFor(ABSENCES, overridesOf(state, ABSENCES), [{ coveredShifts }]))
    return problem(c, 429, full);
  const entered = { periods, stored: withAbsence({ coveredShifts }) };
  if (isDryRun) return { ...entered, id: null, ids: [] };
  const proposed = await node.propose([
    { kind: 'override', schedule: ABSENCES, ...content, coveredShifts, actor: c.get('actor') },
  ]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  // The fold drops the absence if a concurrent request has reached the limit first, or has removed a person's last channel.
  const { state: after } = node.view();
  if (!overridesOf(after, ABSENCES).some((each) => each.id === id)) {
    const unpageable = refusalIfNoChannel(after, [cover, person]);
    return unpageable === null ? problem(c, 429, full) : problem(c, 400, unpageable);
  }
  return { ...entered, id, ids: coveredShifts.map((each) => each.id) };
}

/** Enters an absence in the form that members before reducer version 12 know: one override for each shift. */
async function storeAsOverrides(
  c: Context<HttpEnv>,
  modules: HttpModules,
  state: State,
  request: AwayRequest,
): Promise<Entered | Response> {
  const { cover, endsAt, person, startsAt } = request;
  const [{ config }, stored, work] = [configOf(state).command, storedIn(state), c.get('work')];
  const own = await work.steps(rostersNaming(config, stored, new Set([person])));
  const plan = await work.steps(planReplacement(own, person, { ...request, people: [cover] }));
  if (!plan.ok) return badRequest(c, plan);
  const absence = { person, startsAt, endsAt };
  const ids = request.isDryRun
    ? (refusalIfFull(c, modules, plan.value) ?? [])
    : await commitOverrides(c, modules, plan.value, { ...request, absence });
  if (ids instanceof Response) return ids;
  const periods = plan.value.map((each) => ({ ...each, cover }));
  return { id: ids[0] ?? null, periods, ids, stored: withPlanned(stored, plan.value, ids) };
}

function readAbsence(body: unknown, person: string, now: number): Parsed<AwayRequest> {
  // Reject unknown keys. With a misspelt `dryRun`, the absence would be entered.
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

/** Returns the rosters whose rotations or overrides name one of the people. */
function* rostersNaming(
  config: Config,
  stored: StoredOverrides,
  people: ReadonlySet<string>,
): Interruptible<readonly Roster[]> {
  const [found, rosterOf]: [Roster[], RosterOf] = [[], rostersIn(config, stored)];
  for (const { name, rotations } of config.schedules ?? []) {
    yield;
    const named = [...peopleInRotations(rotations), ...stored(name).flatMap(peopleOfOverride)];
    const roster = named.some((each) => people.has(each)) ? rosterOf(name) : undefined;
    if (roster !== undefined) found.push(roster);
  }
  return found;
}

function* answerOf(
  before: State,
  absence: AwayRequest,
  { id, ids, periods, stored }: Entered,
  now: number,
): Interruptible<AwayAnswer> {
  const { cover, endsAt, person, startsAt } = absence;
  const { config } = configOf(before).command;
  const rosterOf = rostersIn(config, stored);
  const changed = [...new Set(periods.map(({ schedule }) => schedule))];
  const partlyCovered = [];
  for (const { schedule, ...period } of periods) {
    const roster = rosterOf(schedule);
    for (const part of roster ? yield* keptParts(roster, absence, period, now) : [])
      partlyCovered.push({ schedule, ...spanJson(part) });
  }
  const ownBackups: OwnBackup[] = [];
  for (const schedule of changed) {
    const own = periods.filter((each) => each.schedule === schedule);
    const covered = own.map((each) => ({ ...each, people: [each.cover] }));
    ownBackups.push(...(yield* ownBackupsIn(rosterOf, schedule, covered)));
  }
  // A schedule with `backs_up` may have relied on the person, although the person has no turn in this time.
  for (const roster of yield* rostersNaming(config, stored, new Set([person]))) {
    if (roster.schedule.backsUp === undefined) continue;
    const shifts = (yield* listShifts(roster, startsAt, endsAt)) ?? [];
    ownBackups.push(...(yield* ownBackupsIn(rosterOf, roster.schedule.name, shifts)));
  }
  const shown = [...new Set([...changed, ...backupSchedulesOf(config, changed)])];
  const earlier = yield* comingAbsences(config, storedIn(before), now);
  return {
    id,
    overrides: periods.map(({ people, schedule, ...period }, i) => ({
      schedule,
      people,
      ...spanJson(period),
      id: ids[i] ?? null,
    })),
    partlyCovered,
    schedules: yield* resultingCalendars(rosterOf, shown, startsAt, endsAt),
    warnings: [
      ...absencesDuring(earlier, [person], absence)
        .filter(({ isStored, row }) => isStored && row.person !== cover)
        .map(
          (each) =>
            `${awayText(config, each)} already, with the cover ${JSON.stringify(each.row.person)}, who is not told of this change ` +
            '(hint: to change the cover, end that absence too)',
        ),
      ...unopenedInvitationWarnings(before, [cover]),
      ...standInWarnings(config, earlier, cover, absence),
      ...ownBackupTexts(ownBackups, 'choose another cover, or add an override for the backup'),
      ...directStepWarnings(config, person, hasRule(before, 'storedAbsences')),
    ],
    ...backupOffersField(ownBackups),
  };
}

function spanJson({ endsAt, startsAt }: Span): { startsAt: string; endsAt: string } {
  return { startsAt: timeText(startsAt), endsAt: timeText(endsAt) };
}

function directStepWarnings(
  { escalations = [] }: Config,
  person: string,
  isStored: boolean,
): readonly string[] {
  const policies = escalations
    .filter(({ steps }) => steps.some(({ notify }) => notify.includes(person)))
    .map(({ name }) => JSON.stringify(name));
  if (policies.length === 0) return [];
  const names = listText(policies.slice(0, NAMED_MAX), policies.length);
  const subject =
    policies.length === 1 ? `the policy ${names} names` : `the policies ${names} name`;
  const effect = isStored
    ? 'so the cover is paged in these steps too, and no shift notice says so (hint: tell the cover)'
    : 'so they are still paged while they are away (hint: finalize the upgrade before you enter the absence)';
  return [`${subject} ${JSON.stringify(person)} directly, ${effect}`];
}
