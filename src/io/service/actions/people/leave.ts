/**
 * Removes a person who leaves. One `define` command deletes the person, and puts the successor in their place in
 * every definition. The fold then does the rest: see `projections/fold/admin/definitions/leavers.ts`. Without a
 * successor, the other people move up in the turns, and further commands end the leaver's overrides and acknowledgements.
 */

import { warningFields } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { WantedChange } from '#base/ports/definitions.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Command } from '#commands/command.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import {
  isCalendarLinkOf,
  isLeaversName,
  isOverrideOf,
  isPageTo,
} from '#fold/admin/definitions/leavers.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { suspendedAck } from '#fold/alerting/on-call/dips.ts';
import { directoryOf, hasPerson } from '#fold/alerting/on-call/directory.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { listShifts } from '#fold/alerting/on-call/schedules/shifts.ts';
import type { Span } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { isOfAccount } from '#state/tables/accounts.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { API } from '../../api/operations.ts';
import type { LeaveAnswer } from '../../api/people/absences.ts';
import {
  onlyAdminWarnings,
  personOf,
  sessionsWhere,
  tokensMadeBy,
  voidedLinkWarnings,
} from '../../queries/accounts.ts';
import { referrersOf } from '../../queries/dependents.ts';
import {
  absencesDuring,
  awayText,
  comingAbsences,
  lacksCover,
  lostCoverWarnings,
  standInWarnings,
  type KnownAbsence,
} from '../../queries/on-call/absences.ts';
import {
  backupOffersField,
  LOOK_AHEAD_MS,
  nextBackupWarnings,
  ownBackupsIn,
  ownBackupTexts,
  type OwnBackup,
} from '../../queries/on-call/own-backups.ts';
import {
  backupSchedulesOf,
  editedOverrides,
  resultingCalendars,
  rostersIn,
  withReplacedPeople,
} from '../../queries/on-call/resulting-shifts.ts';
import { unknownPerson } from '../../queries/on-call/schedules.ts';
import { unopenedInvitationWarnings } from '../../queries/on-call/unopened-invitations.ts';
import { commandsFor, refusal, type Refusal } from '../action.ts';
import type { ActionInput, ChangedDefinitions, PlannedChange, Situation } from '../change.ts';
import { bodyProblem } from '../posted-fields.ts';
import { silenceWarnings } from './leaver-silences.ts';
import { planSuccession } from './succession.ts';

const FORM = 'write {"successor"?: NAME, "dryRun"?: true}';
const NOT_ENDED =
  'the person is deleted, but their acknowledgements, calendar links and test pages may remain (hint: take over their alerts, and revoke their links)';
/** How far ahead the answer shows the resulting shifts. */
const CALENDAR_MS = 12 * 7 * DAY_MS;
/** The most definitions or duties that a refusal names. */
const NAMED_MAX = 10;

type Leave = typeof API.absences.leave;

interface Leaving {
  readonly leaver: string;
  readonly successor: string | undefined;
}

/** Returns the warnings about the grants and passwords of the web configuration that still let the leaver in. */
type WaysIn = (leaver: {
  readonly name: string;
  readonly email: string | null;
  readonly login: string;
  readonly groups: readonly string[] | null;
}) => readonly Warning[];

export function leave({ body, name }: ActionInput<Leave>, waysIn: WaysIn): PlannedChange<Leave> {
  if (!body.success) return refusal('invalid', `${bodyProblem(body.error)}; ${FORM}`);
  const leaving = { leaver: name, successor: body.data.successor };
  return {
    ok: true,
    definitions: (situation) => planLeaving(leaving, situation),
    *finish(changed, situation) {
      const answer = yield* answerOf({ ...leaving, ...changed }, situation, waysIn);
      return {
        commands: [
          ...(yield* testPageCommands(name, situation)),
          ...(leaving.successor === undefined ? yield* endingCommands(name, situation) : []),
        ],
        answer,
        partialAnswer: { ...answer, ...warningFields([NOT_ENDED, ...(answer.warningParts ?? [])]) },
      };
    },
  };
}

function* planLeaving(
  { leaver, successor }: Leaving,
  situation: Situation,
): Interruptible<readonly WantedChange[] | Refusal> {
  const { state, wallTime } = situation;
  if (!hasPerson(state, leaver)) return refusal('not-found', unknownPerson(state, leaver));
  const key = definitionKey('people', leaver);
  // The file can refer only to its own people. So for a person of the API, the API owns every reference.
  if (get(state.definitions, key) === undefined) {
    const users = (yield* referrersOf(state, key)).map(
      ({ kind, name, owner }) =>
        `${titleOf(kind, name)} of the ${owner === 'api' ? 'API' : 'file'}`,
    );
    const first =
      users.length === 0
        ? ''
        : `write the successor's name in ${listText(users.slice(0, NAMED_MAX), users.length)}, then `;
    const fix = `${first}remove the person from the file, and reload`;
    return refusal(
      'conflict',
      `${titleOf('people', leaver)} is owned by the configuration file: ${fix}`,
    );
  }
  if (successor === leaver)
    return refusal('invalid', 'successor is the person who leaves: name somebody else');
  if (successor !== undefined && !hasPerson(state, successor))
    return refusal('invalid', `successor: ${unknownPerson(state, successor)}`);
  const planned = yield* planSuccession(state, leaver, successor, wallTime);
  if ('declined' in planned) return refusal('conflict', planned.declined);
  if (successor !== undefined) return planned.changes;
  const duties = [...new Set([...planned.needsSuccessor, ...(yield* dutiesOf(leaver, situation))])];
  if (duties.length === 0) return planned.changes;
  const where = listText(duties.slice(0, NAMED_MAX), duties.length);
  return refusal('invalid', `${titleOf('people', leaver)} is ${where}: name a successor`);
}

/** Describes the leaver's duties as a cover, overrides and open pages that would be left to nobody without a successor. */
function* dutiesOf(leaver: string, { now, state, wallTime }: Situation): Interruptible<string[]> {
  const duties: string[] = [];
  const others = editedOverrides(storedIn(state), (list) =>
    list.filter((each) => !isAloneIn(state, each, leaver)),
  );
  const rosterOf = rostersIn(configOf(state).command.config, others);
  for (const [schedule, { list }] of entries(state.overrides)) {
    yield;
    for (const each of list.filter((one) => isOverrideOf(leaver, one, now))) {
      const roster = rosterOf(schedule);
      const shifts =
        roster && (yield* listShifts(roster, Math.max(each.startsAt, wallTime), each.endsAt));
      if (each.absence !== undefined)
        duties.push(`the cover of ${JSON.stringify(each.absence.person)}`);
      else if (shifts?.some(({ people }) => people.length === 0))
        duties.push(`needed for an override that fills a gap of ${titleOf('schedules', schedule)}`);
    }
  }
  for (const [, alert] of entries(state.alerts)) {
    yield;
    if (isPageTo(state, leaver, alert)) duties.push('the recipient of an open page by hand');
  }
  return duties;
}

/** Whether an override names no other person who still exists. An override keeps the names of people who have left. */
function isAloneIn(state: State, override: Override, person: string): boolean {
  const people = peopleOfOverride(override);
  return (
    people.includes(person) && people.every((each) => each === person || !hasPerson(state, each))
  );
}

/** Returns the commands that close the test pages to the leaver, which no successor takes. */
function* testPageCommands(
  leaver: string,
  { principal: { actor }, state }: Situation,
): Interruptible<Command[]> {
  const commands: Command[] = [];
  for (const [fingerprint, { page, resolved }] of entries(state.alerts)) {
    yield;
    if (page?.isTest === true && page.to === leaver && !resolved)
      commands.push({ kind: 'closePage', fingerprint, actor });
  }
  return commands;
}

/**
 * Returns the commands that end the leaver's acknowledgements, calendar links, overrides and absences, if there is no
 * successor. An override that has other people too goes on with these people.
 */
function* endingCommands(
  leaver: string,
  { now, principal: { actor }, state, wallTime }: Situation,
): Interruptible<Command[]> {
  const acknowledged: string[] = [];
  for (const [fingerprint, { dip }] of entries(state.alerts)) {
    yield;
    const ack = get(state.acks, fingerprint) ?? suspendedAck(dip, now);
    if (isLeaversName(state, leaver, ack?.author)) acknowledged.push(fingerprint);
  }
  const commands = [...commandsFor(acknowledged, (alerts) => ({ kind: 'unack', alerts, actor }))];
  for (const [id, link] of entries(state.calendarLinks)) {
    yield;
    if (isCalendarLinkOf(leaver, link)) commands.push({ kind: 'revokeCalendarLink', id, actor });
  }
  for (const [schedule, { list }] of entries(state.overrides)) {
    yield;
    for (const each of list)
      if (
        each.endsAt > wallTime &&
        (each.absence?.person === leaver || isAloneIn(state, each, leaver))
      )
        commands.push({ kind: 'cancelOverride', schedule, id: each.id, actor });
  }
  return commands;
}

type Change = Leaving & ChangedDefinitions;

function* answerOf(
  change: Change,
  { now, wallTime }: Situation,
  waysIn: WaysIn,
): Interruptible<LeaveAnswer> {
  // `before` is the state that still has the leaver.
  const { before, leaver, successor, wanted } = change;
  const changed = wanted
    .filter(({ value }) => value !== null)
    .map(({ kind, name }) => ({ kind, name }));
  const schedules = new Set(
    changed.filter(({ kind }) => kind === 'schedules').map(({ name }) => name),
  );
  const sessions = yield* sessionsWhere(before, (each) => personOf(before, each) === leaver);
  let overrides = 0;
  let pages = 0;
  const ended = {
    acknowledgements: 0,
    sessions: sessions.size,
    calendarLinks: 0,
    ...(get(before.accounts, leaver) && { accounts: 1 }),
  };
  for (const [schedule, { list }] of entries(before.overrides)) {
    yield;
    for (const { coveredShifts = [] } of list.filter((each) => isOverrideOf(leaver, each, now))) {
      overrides++;
      for (const each of [{ schedule }, ...coveredShifts]) schedules.add(each.schedule);
    }
  }
  for (const [fingerprint, alert] of entries(before.alerts)) {
    yield;
    if (isPageTo(before, leaver, alert)) pages++;
    const ack = get(before.acks, fingerprint) ?? suspendedAck(alert.dip, now);
    if (isLeaversName(before, leaver, ack?.author)) ended.acknowledgements++;
  }
  for (const [, link] of entries(before.calendarLinks)) {
    yield;
    if (isCalendarLinkOf(leaver, link)) ended.calendarLinks++;
  }
  const person = routingOf(configOf(before).command.config).receivers.get(leaver);
  const ofProvider = [...sessions.values()].filter((each) => !isOfAccount(each));
  const groups = ofProvider.length === 0 ? null : ofProvider.flatMap((each) => each.groups);
  const stillLetIn = waysIn({
    name: leaver,
    email: person?.email ?? null,
    // A person without `login` may still have a password, most likely under their own name.
    login: person?.login ?? leaver,
    groups,
  });
  const { warnings: ofShifts, ...calendars } = yield* calendarsOf(
    change,
    [...schedules].sort(),
    wallTime,
  );
  const silences = yield* silenceWarnings(before, leaver, now);
  const tokens = yield* tokensMadeBy(before, leaver, wallTime);
  const lastAdmin = yield* onlyAdminWarnings(before, leaver);
  const warnings = [
    ...lastAdmin,
    ...(yield* voidedLinkWarnings(before, (each) => each === leaver, wallTime)),
    ...ofShifts,
    ...silences,
    ...stillLetIn,
    ...tokens.warnings,
  ];
  return {
    changed,
    handedOver: { overrides: successor === undefined ? 0 : overrides, pages },
    ended: { ...ended, ...(successor === undefined && overrides > 0 && { overrides }) },
    ...calendars,
    ...warningFields(warnings),
    ...(tokens.names.length > 0 && { tokens: tokens.names }),
  };
}

/** Returns the resulting shifts of the changed `schedules`, and the warnings about these shifts. */
function* calendarsOf(
  { before, config, leaver, successor, wanted }: Change,
  schedules: readonly string[],
  from: number,
): Interruptible<Pick<LeaveAnswer, 'backupOffers' | 'schedules'> & { warnings: Warning[] }> {
  const stored = withReplacedPeople(storedIn(before), (name) =>
    name === leaver ? (successor ?? name) : name,
  );
  const rosterOf = rostersIn(config, stored);
  const shown = [...new Set([...schedules, ...backupSchedulesOf(config, schedules)])];
  const calendars = yield* resultingCalendars(rosterOf, shown, from, from + CALENDAR_MS);
  // A step that named the leaver now names the successor, who may be on call in the schedule of another step.
  const inPolicies = wanted
    .filter(({ kind }) => kind === 'escalations')
    .flatMap(({ name }) => directoryOf(config).policies.get(name)?.steps ?? [])
    .flatMap(({ notify }) => notify);
  const found: OwnBackup[] = [];
  for (const name of new Set([...schedules, ...inPolicies])) {
    const roster = rosterOf(name);
    const shifts = roster && (yield* listShifts(roster, from, from + LOOK_AHEAD_MS));
    const all = yield* ownBackupsIn(rosterOf, name, shifts ?? []);
    found.push(...all.filter(({ person }) => successor === undefined || person === successor));
  }
  const year = { startsAt: from, endsAt: from + LOOK_AHEAD_MS };
  const result = { ...backupOffersField(found), schedules: calendars };
  const endedCovers = yield* endedCoverWarnings(before, leaver, year);
  if (successor === undefined) {
    const movingUp = calendars.flatMap(({ shifts }) => shifts.flatMap(({ people }) => people));
    const warnings = [
      ...unopenedInvitationWarnings(before, movingUp),
      ...endedCovers,
      ...ownBackupTexts(found, 'name a successor, or change the rotations afterwards'),
    ];
    return { ...result, warnings };
  }
  const covered: KnownAbsence[] = [];
  for (const absence of yield* comingAbsences(config, stored, from))
    if (!absence.isStored || !(yield* lacksCover(config, stored, absence, from)))
      covered.push(absence);
  const warnings = [
    ...unopenedInvitationWarnings(before, [successor]),
    ...endedCovers,
    ...(yield* lostCoverWarnings(config, stored, from)),
    ...(schedules.length === 0 ? [] : standInWarnings(config, covered, successor, year)),
    ...(yield* nextBackupWarnings(rosterOf, shown, successor, from)),
    ...ownBackupTexts(found, 'choose another successor, or change the rotations afterwards'),
  ];
  return { ...result, warnings };
}

/** Returns a warning for each absence of the leaver in the span, because its cover no longer takes any shift. */
function* endedCoverWarnings(before: State, leaver: string, span: Span): Interruptible<string[]> {
  const { config } = configOf(before).command;
  const absences = yield* comingAbsences(config, storedIn(before), span.startsAt);
  return absencesDuring(absences, [leaver], span).map(
    (absence) =>
      `${awayText(config, absence)}; that absence ends, so its cover ${JSON.stringify(absence.row.person)} no longer takes these shifts`,
  );
}
