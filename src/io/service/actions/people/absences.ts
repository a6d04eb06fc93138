/** Enters and ends absences. An absence gives a person's shifts in every schedule to a cover for a while. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Config } from '#commands/config/config.ts';
import {
  ABSENCE_ITEMS_MAX,
  ABSENCES,
  OVERRIDE_COMMENT_MAX,
  OVERRIDE_KEEP_MS,
  peopleOfOverride,
  type Absence,
} from '#commands/on-call/overrides.ts';
import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import {
  hasRoomFor,
  overlaps,
  overridesOf,
  storedIn,
  type StoredOverrides,
} from '#fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  RANGE_DAYS_MAX,
  type Roster,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import { absentPerson, type Span } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { API } from '../../api/operations.ts';
import type { AwayAnswer } from '../../api/people/absences.ts';
import {
  absencesDuring,
  awayText,
  comingAbsences,
  lacksCover,
  standInWarnings,
} from '../../queries/on-call/absences.ts';
import {
  coveredPeriods,
  keptParts,
  type CoveredPeriod,
} from '../../queries/on-call/covered-shifts.ts';
import {
  backupOffersField,
  ownBackupsIn,
  ownBackupTexts,
  type OwnBackup,
} from '../../queries/on-call/own-backups.ts';
import {
  backupSchedulesOf,
  editedOverrides,
  resultingCalendars,
  rostersIn,
  type RosterOf,
} from '../../queries/on-call/resulting-shifts.ts';
import { unknownPerson } from '../../queries/on-call/schedules.ts';
import { unopenedInvitationWarnings } from '../../queries/on-call/unopened-invitations.ts';
import { invalid, refusal, type Planned } from '../action.ts';
import type { ActionInput, PlannedChange, Situation } from '../change.ts';
import { mayAct } from '../may-act.ts';
import { bodyProblem, readAuthor, readInstant, readText } from '../posted-fields.ts';
import { refusalIfUnpageable, type NewOverrides } from './overrides.ts';

const FORM = 'write {"startsAt"?: TIME, "endsAt": TIME, "cover": NAME, "author": TEXT}';
/** The most policies that a warning names. */
const NAMED_MAX = 10;

type Enter = typeof API.absences.away;
type End = typeof API.absences.end;

interface AwayRequest extends Absence {
  readonly cover: string;
  readonly author: string;
  readonly comment: string;
  readonly isDryRun: boolean;
}

/** An absence as it will be stored. `ids` has the id of the override for each of the periods. */
interface Entered extends NewOverrides {
  /** Null in a dry run. */
  readonly id: string | null;
  readonly periods: readonly CoveredPeriod[];
}

export function* enterAbsence(
  { body, name: person }: ActionInput<Enter>,
  situation: Situation,
): Interruptible<PlannedChange<Enter>> {
  const { principal, state, wallTime } = situation;
  const denied = mayAct(principal, 'override', { state });
  if (denied !== null) return denied;
  if (!hasPerson(state, person)) return refusal('not-found', unknownPerson(state, person));
  const read = readAbsence(body, person, wallTime);
  if (!read.ok) return invalid(read);
  const absence = read.value;
  const { cover } = absence;
  if (!hasPerson(state, cover)) return refusal('invalid', `cover: ${unknownPerson(state, cover)}`);
  const unpageable = refusalIfUnpageable(state, [cover, person]);
  if (unpageable !== null) return unpageable;
  const entered = yield* storeAbsence(absence, situation);
  if (!entered.ok) return entered;
  return { ...entered, answer: yield* answerOf(state, absence, entered, wallTime) };
}

export function* endAbsence(
  { id, name: person }: ActionInput<End>,
  { principal, state, wallTime }: Situation,
): Interruptible<PlannedChange<End>> {
  const denied = mayAct(principal, 'cancelOverride', { state });
  if (denied !== null) return denied;
  if (!hasPerson(state, person)) return refusal('not-found', unknownPerson(state, person));
  const all = yield* comingAbsences(configOf(state).command.config, storedIn(state), wallTime);
  const absence = all.find(
    (each) => each.person === person && each.parts.some((part) => part.id === id),
  );
  if (absence === undefined) {
    const who = JSON.stringify(person);
    return refusal('not-found', `${who} has no running or coming absence ${JSON.stringify(id)}`);
  }
  const { actor } = principal;
  const commands = absence.parts.map((each) => ({
    kind: 'cancelOverride' as const,
    ...each,
    actor,
  }));
  return { ok: true, commands, answer: { id } };
}

function* storeAbsence(
  { author, comment, cover, endsAt, isDryRun, person, startsAt }: AwayRequest,
  { newId, now, principal: { actor }, state, wallTime }: Situation,
): Interruptible<Planned<Entered>> {
  const { config } = configOf(state).command;
  const absence = { person, startsAt, endsAt };
  const id = newId();
  const forgetAt = endsAt - (wallTime - now) + OVERRIDE_KEEP_MS;
  const content = { id, person: cover, startsAt, endsAt, forgetAt, author, comment, absence };
  const withAbsence = (more: Partial<Override>): StoredOverrides =>
    editedOverrides(storedIn(state), (list, key) =>
      key === ABSENCES ? [...list, { ...content, at: 0, ...more }] : list,
    );
  const stored = withAbsence({});
  if (yield* lacksCover(config, stored, absence, startsAt)) {
    const all = yield* comingAbsences(config, stored, startsAt);
    const ofCover = absencesDuring(all, [cover], absence).map((each) => awayText(config, each));
    const why = 'so the covers would form a circle, or end with a deleted person';
    return refusal('conflict', `cover: ${ofCover.join(', and ')}, ${why}; name another cover`);
  }
  // The person may also have shifts as the cover of somebody else.
  const absent = stored(ABSENCES)
    .filter((each) => overlaps(each, absence))
    .map(absentPerson);
  const rosters = yield* rostersNaming(config, stored, new Set(absent));
  const plan = yield* coveredPeriods(rosters, absence);
  if (!plan.ok) return invalid(plan);
  const periods = plan.value;
  const coveredShifts = periods.map(({ cover: taker, people: _people, ...period }) => ({
    ...period,
    id: isDryRun ? 'new' : newId(),
    person: taker,
  }));
  const full = refusal(
    'full',
    `not accepted: a cluster can have ${ABSENCE_ITEMS_MAX} absences and covered shifts, including the absences that ended in the last 30 days; end some absences`,
  );
  if (!hasRoomFor(ABSENCES, overridesOf(state, ABSENCES), [{ coveredShifts }])) return full;
  return {
    ok: true,
    commands: [{ kind: 'override', schedule: ABSENCES, ...content, coveredShifts, actor }],
    id: isDryRun ? null : id,
    ids: isDryRun ? [] : coveredShifts.map((each) => each.id),
    periods,
    stored: withAbsence({ coveredShifts }),
    // The fold drops the absence if a concurrent request has reached the limit first, or has removed a person's last channel.
    refusalIfDropped: (after) =>
      overridesOf(after, ABSENCES).some((each) => each.id === id)
        ? null
        : (refusalIfUnpageable(after, [cover, person]) ?? full),
  };
}

function readAbsence(
  parsed: ActionInput<Enter>['body'],
  person: string,
  now: number,
): Parsed<AwayRequest> {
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
  const startsAt = Math.max(start.value, now);
  const endsAt = end.value;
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
  const found: Roster[] = [];
  const rosterOf: RosterOf = rostersIn(config, stored);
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
    ...warningFields([
      ...absencesDuring(earlier, [person], absence)
        .filter(({ isStored, row }) => isStored && row.person !== cover)
        .map(
          (each) =>
            `${awayText(config, each)} already, with the cover ${JSON.stringify(each.row.person)}; ` +
            `while the two absences overlap, ${JSON.stringify(cover)} is the cover ` +
            '(hint: to change the cover for the whole time, end the earlier absence)',
        ),
      ...unopenedInvitationWarnings(before, [cover]),
      ...standInWarnings(config, earlier, cover, absence),
      ...ownBackupTexts(ownBackups, 'choose another cover, or add an override for the backup'),
      ...directStepWarnings(config, person),
    ]),
    ...backupOffersField(ownBackups),
  };
}

function spanJson({ endsAt, startsAt }: Span): { startsAt: string; endsAt: string } {
  return { startsAt: timeText(startsAt), endsAt: timeText(endsAt) };
}

function directStepWarnings({ escalations = [] }: Config, person: string): readonly string[] {
  const policies = escalations
    .filter(({ steps }) => steps.some(({ notify }) => notify.includes(person)))
    .map(({ name }) => JSON.stringify(name));
  if (policies.length === 0) return [];
  const names = listText(policies.slice(0, NAMED_MAX), policies.length);
  const subject =
    policies.length === 1 ? `the policy ${names} names` : `the policies ${names} name`;
  const effect =
    'so the cover is paged in these steps too, and no shift notice says so (hint: tell the cover)';
  return [`${subject} ${JSON.stringify(person)} directly, ${effect}`];
}
