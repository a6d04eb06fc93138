/**
 * `tocsin oncall` shows who is on call, according to a running cluster or to a configuration file. It also manages
 * overrides, absences, people who leave, and links to calendars.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { problemText } from '#config/problems.ts';
import type { Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import {
  SCHEDULE_OPERATIONS,
  type ListedShift,
  type OnCallNow,
  type PostedOverride,
} from '#service/api/schedules.ts';
import {
  onCallNow,
  shiftJson,
  shiftsBetween,
  unknownName,
} from '#service/queries/on-call/schedules.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, nodeSubcommands } from '../shared/client.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import {
  daysLater,
  printedZone,
  setInputZone,
  timeParser,
  withLocalTimes,
  zoneOption,
  type TimeFlag,
} from '../shared/time-flags.ts';
import {
  createLink,
  listLinks,
  revokeLink,
  type LinkFlags,
  type LinksFlags,
} from './calendar-links.ts';
import { durationOf, userName } from './change-flags.ts';
import { whoWasOnCall } from './oncall-past.ts';
import {
  away,
  DRY_RUN,
  endAbsence,
  leave,
  listAbsences,
  type AbsencesFlags,
  type AwayFlags,
  type LeaveFlags,
  type ScheduleZoneFlags,
} from './people/absences.ts';
import { checkTeam, teamOption, type TeamFlags } from './team-option.ts';
import { unreachableText } from './unreachable.ts';

interface ListFlags extends TeamFlags, ScheduleZoneFlags {
  readonly output: Format;
  readonly config?: string;
  readonly at?: TimeFlag;
  readonly from?: TimeFlag;
  readonly to?: TimeFlag;
}

interface OverrideFlags extends NodeFlags, ScheduleZoneFlags {
  readonly start?: TimeFlag;
  readonly end?: TimeFlag;
  readonly duration?: number;
  readonly nobody?: true;
  readonly replace?: string;
  readonly author: string;
  readonly comment?: string;
  readonly dryRun?: true;
}

type Lines = NodeResponse<readonly string[]>;

export function oncallCommand(io: CommandIo): Command {
  const command = new Command('oncall').addHelpText('after', HELP);
  const sub = nodeSubcommands(command);
  listing('who', 'show who is on call now, and until when')
    .argument('[schedule]', 'show only this schedule')
    .addOption(teamOption('schedules').conflicts(['config', 'at']))
    .addOption(
      new Option('--at <time>', 'show who was on call at this past time')
        .argParser(timeParser('past'))
        .conflicts('config'),
    )
    .action((name: string | undefined, flags: ListFlags) => print(who(name, flags)));
  listing('shifts', 'show the shifts of a schedule; past shifts are shown as they were served')
    .argument('<schedule>', 'name of the schedule')
    .option('--since, --from <time>', 'start of the range (default: now)', timeParser('from'))
    .option('--until, --to <time>', 'end of the range (default: 4 weeks later)', timeParser('end'))
    .action((name: string, flags: ListFlags) => print(shifts(name, flags)));
  sub('override', 'put people, or nobody, on call for a period, and print the id of the override')
    .argument('<schedule>', 'name of the schedule')
    .argument('[person...]', 'name of each person to put on call')
    .option('--nobody', 'put nobody on call; use it instead of names')
    .option('--replace <person>', 'replace only this person, and not everybody on call')
    .option('--start <time>', 'start time (default: now)', timeParser('start'))
    .option('--end <time>', 'end time', timeParser('end'))
    .addOption(durationOption('how long the override lasts; use it instead of --end'))
    .option('-a, --author <name>', 'author of the override', userName())
    .option('-c, --comment <text>', 'comment that gives the reason')
    .option('--dry-run', 'print the warnings, and change nothing')
    .action((name: string, people: readonly string[], flags: OverrideFlags, self: Command) => {
      if (people.length === 0 && flags.nobody !== true)
        self.error('error: give the name of a person, or --nobody');
      if (people.length > 0 && flags.nobody === true)
        self.error('error: give either names or --nobody, not both');
      if ((flags.end ?? flags.duration) === undefined) {
        self.error('error: give --end TIME or --duration DURATION');
      }
      return print(override(name, people, flags, io));
    });
  sub('away', "give a person's shifts in every schedule to a cover, and show the resulting shifts")
    .argument('<person>', 'name of the person who is away')
    .requiredOption('--cover <person>', 'person who takes the shifts')
    .option('--start <time>', 'start time (default: now)', timeParser('start'))
    .option('--end <time>', 'end time, or the date of the last day', timeParser('last day'))
    .addOption(
      durationOption('how long the person is away; use it instead of --end').argParser(
        parseLengthOfAbsence,
      ),
    )
    .option('-a, --author <name>', 'author of the absence', userName())
    .option('-c, --comment <text>', 'comment of the absence (default: "PERSON is away")')
    .option('--dry-run', 'show the result, and change nothing')
    .action((person: string, flags: AwayFlags, self: Command) => {
      if ((flags.end ?? flags.duration) === undefined)
        self.error('error: give --end TIME or --duration DURATION');
      return print(away(person, flags, io));
    });
  sub('absences', 'show the running and coming absences')
    .argument('[person]', 'show only the absences of this person')
    .addOption(outputOption())
    .action((person: string | undefined, flags: AbsencesFlags) =>
      print(listAbsences(person, flags)),
    );
  sub('back', 'end a running absence, or cancel a coming absence, and print its id')
    .argument('<person>', 'name of the person who is away')
    .argument('[id]', 'id of the absence; needed only if the person has several')
    .action((person: string, id: string | undefined, flags: NodeFlags) =>
      print(endAbsence(person, id, flags)),
    );
  sub('leave', 'delete a person, give their duties to others, and show the resulting shifts')
    .argument('<person>', 'name of the person who leaves')
    .option(
      '--successor <person>',
      'person who takes their turns, overrides and pages; by default, the others move up',
    )
    .option('--dry-run', 'show the result, and change nothing')
    .action((person: string, flags: LeaveFlags) => print(leave(person, flags, io)));
  sub('cancel', 'cancel an override')
    .argument('<schedule>', 'name of the schedule')
    .argument('<id>', 'id of the override')
    .action((name: string, id: string, flags: NodeFlags) =>
      print(idOf(ask(SCHEDULE_OPERATIONS.cancelOverride, { name, id }, flags))),
    );
  sub(
    'link',
    'create a secret link to the calendar of a schedule, and print its URL; the URL cannot be shown again',
  )
    .argument('<schedule>', 'name of the schedule')
    .argument('[person]', 'include only the shifts of this person in the calendar')
    .option('-a, --author <name>', 'author of the link', userName())
    .option('-c, --comment <text>', 'comment, such as where the link is used')
    .action((name: string, person: string | undefined, flags: LinkFlags) =>
      print(createLink(name, person, flags)),
    );
  sub('links', 'show the secret links to calendars, without their URLs')
    .argument('[schedule]', 'list only the links to this schedule')
    .addOption(outputOption())
    .action((name: string | undefined, flags: LinksFlags) => print(listLinks(name, flags)));
  sub('revoke', 'revoke a secret link to a calendar')
    .argument('<link>', 'id or URL of the link')
    .action((link: string, flags: NodeFlags) => print(revokeLink(link, flags)));
  for (const each of command.commands)
    if (COMMANDS_WITH_TIMES.includes(each.name())) each.addOption(zoneOption());
  return command.hook('preAction', (_, called) => setInputZone(called));

  function listing(name: string, description: string): Command {
    return sub(name, description)
      .option(
        '--config <file>',
        'read the schedules from this configuration file instead of asking a node; overrides and absences are then not shown',
      )
      .addOption(outputOption());
  }

  async function print(asked: Promise<Lines>): Promise<void> {
    const lines = await asked;
    if (lines.ok) await new Output(io.stdout).lines(lines.value);
    io.finish(lines.ok ? EXIT.ok : await printFailure(lines, io));
  }
}

const COMMANDS_WITH_TIMES = ['who', 'shifts', 'override', 'away', 'absences', 'leave', 'links'];

/**
 * Parses the duration of an absence, and returns its end. Whole days and weeks follow the local clock, like shifts, so
 * the absence ends at the time of day at which it began, also across a daylight saving change.
 */
function parseLengthOfAbsence(text: string): TimeFlag {
  const ms = durationOf(text);
  const isDays = /^(?:\d+[wd])+$/.test(text);
  return { text, at: (zone, start) => (isDays ? daysLater(start, ms / DAY_MS, zone) : start + ms) };
}

function durationOption(description: string): Option {
  return new Option('-d, --duration <duration>', description)
    .argParser(durationOf)
    .conflicts('end');
}

const HELP = `
Write a time as 2027-01-05T09:00:00+01:00, "tomorrow 09:00", now, +2h or -1d. A time of day, such as
09:00, means its next occurrence. The --end of away includes the whole day if you give only a date.
A time without a zone is in the time zone of the schedule, unless you give --tz; TOCSIN_TZ changes
only how times are printed. The command away uses the zone of the person's first schedule.

A member that has no leader, or has not caught up, answers the command who from its last state, and
says how old that state is. Later overrides and edits are then missing.

${CLIENT_EXIT_CODES}

Examples:
  tocsin oncall who
  tocsin oncall who primary --at 2027-03-22T03:00
  tocsin oncall shifts primary --from 2027-03-22 --to 2027-04-05 --config tocsin.yml
  tocsin oncall override primary ben --start 18:00 --end 09:00 --comment "ana is ill"
  tocsin oncall override primary ana ben --duration 2d
  tocsin oncall away ana --cover ben --start 2027-08-02 --end 2027-08-13 --dry-run
  tocsin oncall back ana
  tocsin oncall leave ana --successor cem
  tocsin oncall link primary ana --comment "her phone"`;

const WHO_COLUMNS: readonly Column<OnCallNow>[] = [
  { title: 'SCHEDULE', text: ({ name }) => name },
  { title: 'PERSON', text: ({ people }) => people.join(', ') },
  { title: 'UNTIL', text: ({ until }) => until ?? '' },
];

const LAST_STATE_COLUMN: Column<OnCallNow> = {
  title: 'LAST KNOWN STATE',
  text: ({ lastState }) => `${spanText(lastState?.ageMs ?? 0)} old; later changes are missing`,
};

const UNREACHABLE_COLUMN: Column<OnCallNow> = {
  title: 'CANNOT BE REACHED',
  text: ({ name, unreachable = [] }) =>
    unreachable
      .map((each) => {
        const when = each.schedules.find((schedule) => schedule.name === name)?.when ?? 'now';
        return `${each.name}, on call ${when} (${unreachableText(each)})`;
      })
      .join(', '),
};

async function who(name: string | undefined, flags: ListFlags): Promise<Lines> {
  const { at } = flags;
  const asked = await (at === undefined ? everybodyOnCall(flags) : whoWasOnCall(name, at, flags));
  if (!asked.ok) return asked;
  // The check needs a leader. A schedule of the team proves that the team exists.
  if (!asked.value.some(({ team }) => team === flags.team)) {
    const checked = await checkTeam(flags);
    if (!checked.ok) return checked;
  }
  const named = asked.value.filter((each) => each.name === (name ?? each.name));
  if (name !== undefined && named.length === 0) return noSchedule(name, asked.value);
  const rows = withLocalTimes(named, flags).filter(({ team }) => team === (flags.team ?? team));
  const hasUnreachable = rows.some(({ unreachable }) => unreachable !== undefined);
  const columns = [
    ...WHO_COLUMNS,
    ...(rows.some(({ lastState }) => lastState !== undefined) ? [LAST_STATE_COLUMN] : []),
    ...(hasUnreachable ? [UNREACHABLE_COLUMN] : []),
  ];
  return { ok: true, value: listLines('schedules', columns, rows, flags.output) };
}

async function everybodyOnCall(flags: ListFlags): Promise<NodeResponse<readonly OnCallNow[]>> {
  if (flags.config === undefined) return ask(SCHEDULE_OPERATIONS.list, {}, flags);
  const rosters = await rostersIn(flags.config);
  if (!rosters.ok) return rosters;
  return {
    ok: true,
    value: rosters.value.map((each) => runToCompletion(onCallNow(each, Date.now()))),
  };
}

interface ZonedShifts {
  readonly zone: string;
  readonly rows: readonly ListedShift[];
}

async function shifts(name: string, flags: ListFlags): Promise<Lines> {
  const { config, output } = flags;
  const asked = await (config === undefined
    ? nodeShifts(name, flags)
    : fileShifts(name, config, flags));
  if (!asked.ok) return asked;
  const rows = asked.value.rows;
  const zone = printedZone(flags) ?? asked.value.zone;
  const local = (time: string): string => timeTextIn(Date.parse(time), zone).replace('.000', '');
  const columns: readonly Column<ListedShift>[] = [
    { title: 'STARTS', text: ({ startsAt }) => local(startsAt) },
    { title: 'ENDS', text: ({ endsAt }) => local(endsAt) },
    { title: 'PERSON', text: personCell },
    { title: 'OVERRIDE', text: (shift) => shift.override ?? '' },
  ];
  return { ok: true, value: listLines('shifts', columns, rows, output) };
}

/** An empty cell means that nobody is on call, so other shifts without people get a word. */
function personCell({ noSchedule: isAbsent, people, unknown }: ListedShift): string {
  if (unknown === true) return '(unknown)';
  return isAbsent === true ? '(no schedule)' : people.join(', ');
}

async function nodeShifts(name: string, flags: ListFlags): Promise<NodeResponse<ZonedShifts>> {
  const clock = await clockOf(name, flags);
  if (!clock.ok) return clock;
  const { now, zone } = clock.value;
  const from = flags.from?.at(flags.inputZone ?? zone, now) ?? now;
  const to = flags.to && iso(flags.to.at(flags.inputZone ?? zone, from));
  const input = { name, query: { from: iso(from), to }, readsHistory: true };
  const asked = await ask(SCHEDULE_OPERATIONS.shifts, input, flags);
  return asked.ok ? { ok: true, value: { zone, rows: asked.value } } : asked;
}

async function fileShifts(
  name: string,
  file: string,
  flags: ListFlags,
): Promise<NodeResponse<ZonedShifts>> {
  const rosters = await rostersIn(file);
  if (!rosters.ok) return rosters;
  const roster = rosters.value.find(({ schedule }) => schedule.name === name);
  if (roster === undefined)
    return noSchedule(
      name,
      rosters.value.map(({ schedule }) => schedule),
    );
  const now = Date.now();
  const { zone } = roster.schedule;
  const from = flags.from?.at(flags.inputZone ?? zone, now) ?? now;
  const to = flags.to?.at(flags.inputZone ?? zone, from);
  const listed = runToCompletion(shiftsBetween(roster, from, to));
  if (!listed.ok) return rejected(`${listed.message}; ${listed.hint}`);
  return { ok: true, value: { zone, rows: listed.value.map(shiftJson) } };
}

async function rostersIn(file: string): Promise<NodeResponse<readonly Roster[]>> {
  // The configuration reader is imported only here, because loading it takes longer than a request to a node.
  const { readConfigFile } = await import('#config/files/file.ts');
  const read = await readConfigFile({ file, classicNames: false });
  if (!read.ok) return rejected(read.problems.map(problemText).join('\nerror: '));
  const { config } = read.command;
  const { schedules = [] } = config;
  return {
    ok: true,
    value: schedules.map((schedule) => ({ config, schedule, overrides: [], localTimeIn })),
  };
}

async function override(
  name: string,
  people: readonly string[],
  flags: OverrideFlags,
  io: CommandIo,
): Promise<Lines> {
  const clock = await clockOf(name, flags);
  if (!clock.ok) return clock;
  const { now, zone } = clock.value;
  const { author, comment, duration = 0, end, start } = flags;
  const from = start?.at(flags.inputZone ?? zone, now) ?? now;
  const to = end?.at(flags.inputZone ?? zone, from) ?? from + duration;
  const body: PostedOverride = {
    people,
    startsAt: iso(from),
    endsAt: iso(to),
    author,
    comment,
    replaces: flags.replace,
    dryRun: flags.dryRun,
  };
  const added = await ask(SCHEDULE_OPERATIONS.createOverride, { name, body }, flags);
  if (!added.ok) return added;
  const { overrides = [added.value] } = added.value;
  await new Output(io.stderr).lines(
    warningSentences(added.value).map((each) => `warning: ${each}`),
  );
  return { ok: true, value: flags.dryRun ? [DRY_RUN] : overrides.map(({ id }) => id) };
}

/**
 * Returns the node's current time and the time zone of the schedule. The node's clock is used so that an override that
 * starts "now" takes effect at once, even if this machine's clock is ahead.
 */
async function clockOf(
  schedule: string,
  flags: NodeFlags,
): Promise<NodeResponse<{ readonly now: number; readonly zone: string }>> {
  const asked = await ask(SCHEDULE_OPERATIONS.onCall, { query: { schedule } }, flags);
  if (!asked.ok) return asked;
  const { now, schedules } = asked.value;
  return { ok: true, value: { now: Date.parse(now), zone: schedules[0]?.location ?? 'UTC' } };
}

async function idOf(asked: Promise<NodeResponse<{ readonly id: string }>>): Promise<Lines> {
  const answer = await asked;
  return answer.ok ? { ok: true, value: [answer.value.id] } : answer;
}

function noSchedule(
  name: string,
  known: readonly { readonly name: string }[],
): NodeResponse<never> {
  return rejected(
    unknownName(
      'schedule',
      name,
      known.map((each) => each.name),
    ),
  );
}

function rejected(message: string): {
  readonly ok: false;
  readonly exit: ExitCode;
  readonly message: string;
} {
  return { ok: false, exit: EXIT.refused, message };
}

function iso(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
