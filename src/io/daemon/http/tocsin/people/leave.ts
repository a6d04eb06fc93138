/**
 * Serves `POST /people/{name}/leave`. One `define` command deletes the person, and puts the successor in their place in
 * every definition. The fold then does the rest: see `projections/fold/admin/definitions/leavers.ts`.
 */

import type { Context } from 'hono';
import type { Actor } from '../../../../../commands/actor.ts';
import type { Command } from '../../../../../commands/command.ts';
import type { Config } from '../../../../../commands/config/config.ts';
import { definitionKey } from '../../../../../commands/config/definitions.ts';
import {
  isCalendarLinkOf,
  isLeaversName,
  isOverrideOf,
  isPageTo,
} from '../../../../../projections/fold/admin/definitions/leavers.ts';
import { titleOf } from '../../../../../projections/fold/admin/definitions/references.ts';
import { suspendedAck } from '../../../../../projections/fold/alerting/on-call/dips.ts';
import {
  directoryOf,
  hasPerson,
} from '../../../../../projections/fold/alerting/on-call/directory.ts';
import { storedIn } from '../../../../../projections/fold/alerting/on-call/schedules/overrides.ts';
import { listShifts } from '../../../../../projections/fold/alerting/on-call/schedules/shifts.ts';
import { ruleRefusal } from '../../../../../projections/fold/state/fold-rules.ts';
import { configOf, routingOf } from '../../../../../projections/fold/state/match/routing.ts';
import type { State } from '../../../../../projections/fold/state/state.ts';
import type { Interruptible } from '../../../../../projections/fold/state/store/interruptible.ts';
import { entries, get } from '../../../../../projections/fold/state/store/table.ts';
import { isOfAccount } from '../../../../../projections/fold/state/tables/accounts.ts';
import { listText } from '../../../../base/lib/text/message-words.ts';
import { DAY_MS } from '../../../../base/lib/time/durations.ts';
import type { Declined, WantedChange } from '../../../../base/ports/definitions.ts';
import { commandsFor } from '../../../../service/actions/action.ts';
import { planSuccession } from '../../../../service/actions/people/succession.ts';
import { bodyProblem } from '../../../../service/actions/posted-fields.ts';
import { postedLeaveSchema, type LeaveAnswer } from '../../../../service/api/people/absences.ts';
import {
  onlyAdminWarnings,
  personOf,
  sessionsWhere,
  tokensMadeBy,
  voidedLinkWarnings,
} from '../../../../service/queries/accounts.ts';
import { referrersOf } from '../../../../service/queries/dependents.ts';
import {
  comingAbsences,
  lostCoverWarnings,
  standInWarnings,
} from '../../../../service/queries/on-call/absences.ts';
import {
  backupOffersField,
  LOOK_AHEAD_MS,
  nextBackupWarnings,
  ownBackupsIn,
  ownBackupTexts,
  type OwnBackup,
} from '../../../../service/queries/on-call/own-backups.ts';
import {
  backupSchedulesOf,
  resultingCalendars,
  rostersIn,
  withReplacedPeople,
} from '../../../../service/queries/on-call/resulting-shifts.ts';
import { peopleOf, unknownName } from '../../../../service/queries/on-call/schedules.ts';
import { unopenedInvitationWarnings } from '../../../../service/queries/on-call/unopened-invitations.ts';
import type { WebSettings } from '../../auth/web-settings.ts';
import { problem } from '../../body/responses.ts';
import type { HttpEnv } from '../../env.ts';
import { clientTime, logTimeNow, type HttpModules } from '../../modules.ts';
import { waysInWarnings } from '../../sign-in/ways-in.ts';
import { refusedChange } from '../definition-changes.ts';
import { principalOf } from '../identity.ts';
import { silenceWarnings } from './leaver-silences.ts';

const FORM = 'write {"successor": NAME, "dryRun"?: true}';
const NOT_ENDED =
  'the person is deleted, but their acknowledgements and calendar links may remain (hint: take over their alerts, and revoke their links)';
/** How far ahead the answer shows the resulting shifts. */
const CALENDAR_MS = 12 * 7 * DAY_MS;
/** The most definitions of the file that a refusal names. */
const NAMED_MAX = 10;

interface Leaving {
  readonly leaver: string;
  readonly successor: string | undefined;
}

interface Rejection {
  readonly status: 400 | 404 | 409;
  readonly message: string;
}

export async function postLeave(
  c: Context<HttpEnv>,
  modules: HttpModules,
  settings: WebSettings,
): Promise<Response> {
  // Reject unknown keys. With a misspelt `dryRun`, the person would be deleted.
  const parsed = postedLeaveSchema.strict().safeParse(c.get('body'));
  if (!parsed.success) return problem(c, 400, `${bodyProblem(parsed.error)}; ${FORM}`);
  const leaving = { leaver: c.req.param('name') ?? '', successor: parsed.data.successor };
  const work = c.get('work');
  const principal = principalOf(c, modules);
  let wanted: readonly WantedChange[] = [];
  const changed = await modules.definitions.change<Rejection>(
    async (state) => {
      const planned = await work.steps(planLeaving(state, leaving, logTimeNow(modules.node)));
      if (!('declined' in planned)) wanted = planned;
      return planned;
    },
    principal,
    { isDryRun: parsed.data.dryRun === true },
  );
  if ('declined' in changed) return problem(c, changed.declined.status, changed.declined.message);
  if (!changed.ok) return refusedChange(c, changed);
  const change = { ...leaving, wanted, before: changed.before, after: changed.config };
  const answer = await work.steps(answerOf(change, modules, settings));
  if (leaving.successor !== undefined || parsed.data.dryRun === true) return c.json(answer);
  const endings = await work.steps(
    endingCommands(changed.state, leaving.leaver, logTimeNow(modules.node), principal.actor),
  );
  const hasEnded = endings.length === 0 || (await modules.node.propose(endings)).ok;
  return c.json(hasEnded ? answer : { ...answer, warnings: [NOT_ENDED, ...answer.warnings] });
}

function* planLeaving(
  state: State,
  { leaver, successor }: Leaving,
  now: number,
): Interruptible<readonly WantedChange[] | Declined<Rejection>> {
  const decline = (status: Rejection['status'], message: string): Declined<Rejection> => ({
    declined: { status, message },
  });
  const tooEarly = ruleRefusal(state, 'leavers', 'a person who leaves with a successor');
  if (tooEarly !== null) return decline(409, tooEarly);
  if (!hasPerson(state, leaver))
    return decline(404, unknownName('person', leaver, peopleOf(state)));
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
    return decline(409, `${titleOf('people', leaver)} is owned by the configuration file: ${fix}`);
  }
  if (successor === leaver)
    return decline(400, 'successor is the person who leaves: name somebody else');
  if (successor === undefined && (yield* hasDuties(state, leaver, now)))
    return decline(
      400,
      `${titleOf('people', leaver)} has a turn, a step, an override or an open page: name a successor`,
    );
  if (successor !== undefined && !hasPerson(state, successor))
    return decline(400, `successor: ${unknownName('person', successor, peopleOf(state))}`);
  const planned = yield* planSuccession(state, leaver, successor);
  return 'declined' in planned ? decline(409, planned.declined) : planned;
}

/** Whether the leaver has anything that a successor must take. */
function* hasDuties(state: State, leaver: string, now: number): Interruptible<boolean> {
  for (const [, { list }] of entries(state.overrides)) {
    yield;
    if (list.some((each) => isOverrideOf(leaver, each, now))) return true;
  }
  for (const [, alert] of entries(state.alerts)) {
    yield;
    if (isPageTo(state, leaver, alert)) return true;
  }
  const users = yield* referrersOf(state, definitionKey('people', leaver));
  return users.some(({ kind }) => kind !== 'teams');
}

/** Returns the commands that end the leaver's acknowledgements and calendar links. The fold ends them only if there is a successor. */
function* endingCommands(
  state: State,
  leaver: string,
  now: number,
  actor: Actor | undefined,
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
  return commands;
}

interface Change extends Leaving {
  readonly wanted: readonly WantedChange[];
  /** The state that still has the leaver. */
  readonly before: State;
  readonly after: Config;
}

function* answerOf(
  change: Change,
  modules: HttpModules,
  settings: WebSettings,
): Interruptible<LeaveAnswer> {
  const { before, leaver, wanted } = change;
  const now = logTimeNow(modules.node);
  const changed = wanted
    .filter(({ value }) => value !== null)
    .map(({ kind, name }) => ({ kind, name }));
  const schedules = new Set(
    changed.filter(({ kind }) => kind === 'schedules').map(({ name }) => name),
  );
  const sessions = yield* sessionsWhere(before, (each) => personOf(before, each) === leaver);
  const handedOver = { overrides: 0, pages: 0 };
  const ended = {
    acknowledgements: 0,
    sessions: sessions.size,
    calendarLinks: 0,
    ...(get(before.accounts, leaver) && { accounts: 1 }),
  };
  for (const [schedule, { list }] of entries(before.overrides)) {
    yield;
    for (const { coveredShifts = [] } of list.filter((each) => isOverrideOf(leaver, each, now))) {
      handedOver.overrides++;
      for (const each of [{ schedule }, ...coveredShifts]) schedules.add(each.schedule);
    }
  }
  for (const [fingerprint, alert] of entries(before.alerts)) {
    yield;
    if (isPageTo(before, leaver, alert)) handedOver.pages++;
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
  const waysIn = waysInWarnings(settings, {
    name: leaver,
    email: person?.email ?? null,
    // A person without `login` may still have a password, most likely under their own name.
    login: person?.login ?? leaver,
    groups,
  });
  const calendars = yield* calendarsOf(change, [...schedules].sort(), modules);
  const silences = yield* silenceWarnings(before, leaver, now);
  const tokens = yield* tokensMadeBy(before, leaver, clientTime(modules.node));
  const lastAdmin = yield* onlyAdminWarnings(before, leaver);
  const warnings = [
    ...lastAdmin,
    ...(yield* voidedLinkWarnings(before, (each) => each === leaver, clientTime(modules.node))),
    ...calendars.warnings,
    ...silences,
    ...waysIn,
    ...tokens.warnings,
  ];
  return {
    changed,
    handedOver,
    ended,
    ...calendars,
    warnings,
    ...(tokens.names.length > 0 && { tokens: tokens.names }),
  };
}

/** Returns the resulting shifts of the changed `schedules`, and the warnings about the successor. */
function* calendarsOf(
  { after: config, before, leaver, successor, wanted }: Change,
  schedules: readonly string[],
  { node }: HttpModules,
): Interruptible<Pick<LeaveAnswer, 'backupOffers' | 'schedules' | 'warnings'>> {
  if (successor === undefined) return { schedules: [], warnings: [] };
  const from = clientTime(node);
  const stored = withReplacedPeople(storedIn(before), (name) =>
    name === leaver ? successor : name,
  );
  const rosterOf = rostersIn(config, stored);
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
    found.push(...all.filter(({ person }) => person === successor));
  }
  const absences = yield* comingAbsences(config, stored, from);
  const year = { startsAt: from, endsAt: from + LOOK_AHEAD_MS };
  const shown = [...new Set([...schedules, ...backupSchedulesOf(config, schedules)])];
  return {
    ...backupOffersField(found),
    schedules: yield* resultingCalendars(rosterOf, shown, from, from + CALENDAR_MS),
    warnings: [
      ...unopenedInvitationWarnings(before, [successor]),
      ...(yield* lostCoverWarnings(config, stored, from)),
      ...(schedules.length === 0 ? [] : standInWarnings(config, absences, successor, year)),
      ...(yield* nextBackupWarnings(rosterOf, shown, successor, from)),
      ...ownBackupTexts(found, 'choose another successor, or change the rotations afterwards'),
    ],
  };
}
