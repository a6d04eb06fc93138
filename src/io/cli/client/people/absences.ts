/** `tocsin oncall away`, `absences` and `back` enter, list and end absences. `leave` replaces a person for good. */

import { EXIT } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import {
  ABSENCE_OPERATIONS,
  type PostedAway,
  type ResultingCalendar,
} from '#service/api/people/absences.ts';
import {
  SCHEDULE_OPERATIONS,
  type ListedAbsence,
  type OnCallAnswer,
} from '#service/api/schedules.ts';
import { unknownName } from '#service/queries/on-call/schedules.ts';
import { ask, type NodeFlags, type NodeResponse } from '../../shared/ask-node.ts';
import type { Terminals } from '../../shared/command-io.ts';
import { Output } from '../../shared/render-output.ts';
import { listLines, type Column, type Format } from '../../shared/render-table.ts';
import { printedZone, type TimeFlag, type ZoneFlag } from '../../shared/time-flags.ts';

export interface ScheduleZoneFlags extends ZoneFlag {
  /**
   * The zone of `--tz`, but not of TOCSIN_TZ. It replaces the schedule's zone for the times that the user writes. A
   * variable that was set for reading the history must not move an override.
   */
  readonly inputZone?: string;
}

export interface AwayFlags extends NodeFlags, ScheduleZoneFlags {
  readonly cover: string;
  readonly start?: TimeFlag;
  readonly end?: TimeFlag;
  readonly duration?: TimeFlag;
  readonly author: string;
  readonly comment?: string;
  readonly dryRun?: true;
}

export interface AbsencesFlags extends NodeFlags, ScheduleZoneFlags {
  readonly output: Format;
}

export interface LeaveFlags extends NodeFlags, ScheduleZoneFlags {
  readonly successor?: string;
  readonly dryRun?: true;
}

type Lines = NodeResponse<readonly string[]>;

export const DRY_RUN = 'This was a dry run, so nothing has changed.';

export async function away(person: string, flags: AwayFlags, io: Terminals): Promise<Lines> {
  const onCall = await askOnCall(flags);
  if (!onCall.ok) return onCall;
  const now = Date.parse(onCall.value.now);
  const zone = zoneOfPerson(onCall.value, person);
  const { author, comment, cover, dryRun = false } = flags;
  const from = flags.start?.at(flags.inputZone ?? zone, now) ?? now;
  const to = (flags.end ?? flags.duration)?.at(flags.inputZone ?? zone, from) ?? from;
  const times = { startsAt: timeText(from), endsAt: timeText(to) };
  const body: PostedAway = { ...times, cover, author, comment, dryRun };
  const asked = await ask(ABSENCE_OPERATIONS.away, { name: person, body }, flags);
  if (!asked.ok) return asked;
  const { id = null, overrides, partlyCovered = [] } = asked.value;
  await new Output(io.stderr).lines(
    warningSentences(asked.value).map((each) => `warning: ${each}`),
  );
  const lines = [
    `${person} is away ${spanText(times, flags.tz ?? zone)}${id === null ? '' : ` (absence ${id})`}.`,
    ...partlyCovered.map(
      ({ schedule, ...kept }) =>
        `A shift is only partly covered: ${person} is on call in ${schedule} ${spanText(kept, flags.tz ?? zoneOfSchedule(onCall.value, schedule))}.`,
    ),
    '',
    ...calendarLines(asked.value.schedules, onCall.value, flags),
    overrides.length === 0
      ? `${person} has no shift in that time.${id === null ? '' : ` If a later change gives them a shift, ${cover} takes it.`}`
      : `${cover} covers for ${person}, with ${counted(overrides.length, 'override')}.`,
  ];
  return { ok: true, value: dryRun ? [...lines, DRY_RUN] : lines };
}

export async function listAbsences(
  person: string | undefined,
  flags: AbsencesFlags,
): Promise<Lines> {
  const onCall = await askOnCall(flags);
  if (!onCall.ok) return onCall;
  const { absences = [], people } = onCall.value;
  if (person !== undefined && !people.includes(person))
    return { ok: false, exit: EXIT.refused, message: unknownName('person', person, people) };
  const zoneOf = (row: ListedAbsence): string =>
    printedZone(flags) ?? zoneOfPerson(onCall.value, row.person);
  const columns: readonly Column<ListedAbsence>[] = [
    { title: 'ID', text: ({ id }) => id },
    { title: 'PERSON', text: (row) => row.person },
    { title: 'COVER', text: ({ cover }) => cover ?? '' },
    { title: 'STARTS', text: (row) => local(row.startsAt, zoneOf(row)) },
    { title: 'ENDS', text: (row) => local(row.endsAt, zoneOf(row)) },
    { title: 'COMMENT', text: ({ comment }) => comment },
  ];
  const rows = absences.filter((each) => each.person === (person ?? each.person));
  return { ok: true, value: listLines('absences', columns, rows, flags.output) };
}

/** Ends the absence with the given id. Without an id, ends the only absence of the person. */
export async function endAbsence(
  person: string,
  id: string | undefined,
  flags: NodeFlags,
): Promise<Lines> {
  const listed = await ask(ABSENCE_OPERATIONS.list, { name: person }, flags);
  if (!listed.ok) return listed;
  const [first, second] = listed.value;
  const chosen = id ?? (second === undefined ? first?.id : undefined);
  if (chosen === undefined) {
    const message =
      first === undefined
        ? `${person} has no running or coming absence`
        : `${person} has ${listed.value.length} absences; give one of the ids that \`tocsin oncall absences\` shows`;
    return { ok: false, exit: EXIT.refused, message };
  }
  const ended = await ask(ABSENCE_OPERATIONS.end, { name: person, id: chosen }, flags);
  return ended.ok ? { ok: true, value: [ended.value.id] } : ended;
}

export async function leave(person: string, flags: LeaveFlags, io: Terminals): Promise<Lines> {
  const onCall = await askOnCall(flags);
  if (!onCall.ok) return onCall;
  const { dryRun = false, successor } = flags;
  const body = { successor, dryRun };
  const asked = await ask(ABSENCE_OPERATIONS.leave, { name: person, body }, flags);
  if (!asked.ok) return asked;
  const { changed, ended, handedOver, schedules, tokens = [] } = asked.value;
  await new Output(io.stderr).lines(
    warningSentences(asked.value).map((each) => `warning: ${each}`),
  );
  const definitions = changed.map(({ kind, name }) => `${kind}/${name}`).join(', ') || 'none';
  const lines = [
    ...calendarLines(schedules, onCall.value, flags),
    `Deleted: people/${person}`,
    `Changed: ${definitions}`,
    successor === undefined
      ? `No successor: removed from ${counted(ended.overrides ?? 0, 'override')}`
      : `Taken by ${successor}: ${counted(handedOver.overrides, 'override')}, ${counted(handedOver.pages, 'open page')}`,
    `Ended: ${counted(ended.acknowledgements, 'acknowledgement')}, ${counted(ended.sessions, 'session')}, ${counted(ended.calendarLinks, 'calendar link')}${ended.accounts ? ', 1 account' : ''}`,
    ...(tokens.length === 0 ? [] : [`Tokens that keep working: ${tokens.join(', ')}`]),
  ];
  return { ok: true, value: dryRun ? [...lines, DRY_RUN] : lines };
}

/** The answer has the node's clock, and the time zone of each schedule. */
function askOnCall(flags: NodeFlags): Promise<NodeResponse<OnCallAnswer>> {
  return ask(SCHEDULE_OPERATIONS.onCall, {}, flags);
}

/** Returns the time zone of the person's first schedule. */
function zoneOfPerson({ schedules }: OnCallAnswer, person: string): string {
  return (
    (schedules.find(({ people }) => people.includes(person)) ?? schedules[0])?.location ?? 'UTC'
  );
}

function zoneOfSchedule({ schedules }: OnCallAnswer, name: string): string {
  return schedules.find((each) => each.name === name)?.location ?? 'UTC';
}

function local(time: string, zone: string): string {
  return timeTextIn(Date.parse(time), zone).replace(/\.\d{3}/, '');
}

function spanText(
  { endsAt, startsAt }: Pick<ListedAbsence, 'endsAt' | 'startsAt'>,
  zone: string,
): string {
  return `from ${local(startsAt, zone)} until ${local(endsAt, zone)}`;
}

/** Returns a table of the shifts, each in the time zone of its schedule or of `--tz`, followed by an empty line. */
function calendarLines(
  calendars: readonly ResultingCalendar[],
  onCall: OnCallAnswer,
  { tz }: ZoneFlag,
): readonly string[] {
  const rows = calendars.flatMap(({ name, shifts }) => {
    const zone = tz ?? zoneOfSchedule(onCall, name);
    return shifts.map((shift) => ({ ...shift, name, zone }));
  });
  const columns: readonly Column<(typeof rows)[number]>[] = [
    { title: 'SCHEDULE', text: ({ name }) => name },
    { title: 'STARTS', text: ({ startsAt, zone }) => local(startsAt, zone) },
    { title: 'ENDS', text: ({ endsAt, zone }) => local(endsAt, zone) },
    { title: 'PERSON', text: ({ people }) => people.join(', ') },
    { title: 'OVERRIDE', text: ({ override }) => override ?? '' },
  ];
  return rows.length === 0 ? [] : [...listLines('shifts', columns, rows, 'table'), ''];
}
