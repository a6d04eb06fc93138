/**
 * `tocsin alert` lists and pushes the alerts of a running cluster. Its subcommands follow amtool.
 *
 * Exit code 0 means that the list is complete, or that the pushed alert is committed.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { intakeHeadline } from '#base/lib/text/intake-text.ts';
import { labelsFrom } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { AckAnswer } from '#service/api/acks.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import type { AlertAnswer, PostedAlert } from '#service/api/alertmanager.ts';
import { API_V2 } from '#service/api/api-v2.ts';
import { ask, askAndPrint, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import {
  collectLabels,
  collectMatchers,
  collectPairs,
  filterQuery,
  labelText,
  type LabelPairs,
} from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellText,
  listLines,
  outputOption,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import {
  periodOf,
  timeParser,
  withLocalTimes,
  zoneOption,
  type PeriodFlags,
} from '../shared/time-flags.ts';
import { ackCommands, askAcks } from './alert-acks.ts';
import { closeCommand } from './alert-close.ts';
import { noteCommands } from './alert-notes.ts';
import { askDetails, keepAlertsOfTeam } from './alert-values.ts';
import { askStaleness } from './stale-alerts.ts';
import { checkTeam, teamOption, type TeamFlags } from './team-option.ts';

interface ListFlags extends TeamFlags {
  readonly output: Format;
  readonly active?: boolean;
  readonly silenced?: boolean;
  readonly inhibited?: boolean;
  readonly unprocessed?: boolean;
  readonly acked?: boolean;
  readonly pending?: boolean;
  readonly receiver?: string;
}

interface AddFlags extends NodeFlags, PeriodFlags {
  readonly annotation: LabelPairs;
  readonly generatorUrl?: string;
}

export function alertCommand(io: CommandIo): Command {
  const list = new Command('ls')
    .alias('query')
    .description('list alerts; muted alerts are hidden by default')
    .argument(
      '[matchers...]',
      'show only alerts that match, such as severity=critical or team=~"web|db"',
      collectMatchers,
    )
    .option('-a, --active', 'show alerts that are not muted')
    .option('-s, --silenced', 'show silenced alerts')
    .option('-i, --inhibited', 'show inhibited alerts')
    .option('-u, --unprocessed', 'show alerts that are not routed yet')
    .option('--acked', 'show only acknowledged alerts, muted or not, and who acknowledged them')
    .addOption(
      new Option(
        '--pending',
        'show instead the alerts that are in breach and do not fire yet',
      ).conflicts(['active', 'silenced', 'inhibited', 'unprocessed', 'acked', 'receiver', 'team']),
    )
    .option(
      '-r, --receiver <expression>',
      'show alerts whose receiver matches this regular expression',
    )
    .addOption(teamOption('alerts'))
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (matchers: readonly Matcher[], flags: ListFlags) => {
      const run = flags.pending ? (await import('./alert-pending.ts')).listPending : listAlerts;
      io.finish(await run(matchers, flags, io));
    });
  const add = new Command('add')
    .description('push an alert, as Prometheus does')
    .argument('<labels...>', 'labels of the alert, such as alertname=Down host=h1', collectLabels)
    .addOption(
      new Option('--annotation <name=value>', 'annotation of the alert; may be repeated')
        .default([], 'none')
        .argParser(collectPairs),
    )
    .option(
      '--start <time>',
      'when the alert began, such as 09:00 or 2h for two hours ago (default: now)',
      timeParser('past'),
    )
    .option('--end <time>', 'end time (default: after resolve_timeout)', timeParser('end'))
    .addOption(zoneOption())
    .option('--generator-url <url>', 'URL of the source of the alert')
    .action(async (labels: LabelPairs, flags: AddFlags) =>
      io.finish(await addAlert(labels, flags, io)),
    );
  const command = new Command('alert').addHelpText('after', HELP);
  for (const each of [list, add, ...ackCommands(io), ...noteCommands(io), closeCommand(io)]) {
    command.addCommand(withNodeOptions(each));
  }
  return command;
}

const HELP = `
If the first matcher or label has no operator, it is the alert name: Down means alertname=Down.

In the table of ls, VALUE is the newest value of a check or a Prometheus rule. A pushed alert has no
value. The column is left out if no alert has a value. STATE adds "acked" if somebody has
acknowledged the alert, and "unstaffed" if nobody is on call in its escalation policy.
NO-DATA-SINCE appears if the series of an alert have had no reading for stale_after. Without
matchers, a warning on stderr names the alerts that reach nobody, because no route has a channel.

${CLIENT_EXIT_CODES}

Examples:
  tocsin alert ls severity=critical
  tocsin alert ls --silenced --inhibited -o json
  tocsin alert add Down host=h1 --annotation summary="h1 is down"
  tocsin alert ack Down host=h1 --duration 2h --comment "rebooting"
  tocsin alert escalate Down host=h1
  tocsin alert close intake=zabbix intake_id=4711`;

function columnsOf(
  isStale: (labels: AlertAnswer['labels']) => boolean,
  details: ReadonlyMap<string, AlertDetails>,
  flags: ListFlags,
): readonly Column<AlertAnswer>[] {
  const stateOf = ({ fingerprint, labels, status }: AlertAnswer): string => {
    const { acknowledgedBy = null, unstaffed = null } = details.get(fingerprint) ?? {};
    const marks = {
      stale: isStale(labels) || details.get(fingerprint)?.isStale === true,
      acked: acknowledgedBy !== null,
      unstaffed: unstaffed !== null,
    };
    const set = Object.entries(marks).flatMap(([mark, isSet]) => (isSet ? [mark] : []));
    return [status.state, ...set].join(',');
  };
  const valueOf = ({ fingerprint }: AlertAnswer): string => {
    const value = details.get(fingerprint)?.value ?? null;
    return value === null ? '' : numberText(value);
  };
  const hasValues = [...details.values()].some(({ value }) => value !== null);
  const noDataSince = ({ fingerprint }: AlertAnswer): string =>
    withLocalTimes(details.get(fingerprint), flags)?.noDataSince ?? '';
  const hasNoData = [...details.values()].some((each) => each.noDataSince !== undefined);
  return [
    { title: 'ALERT', text: ({ labels }) => labels['alertname'] ?? '' },
    { title: 'STATE', text: stateOf },
    ...(hasValues ? [{ title: 'VALUE', text: valueOf }] : []),
    { title: 'STARTS', text: ({ startsAt }) => startsAt },
    ...(hasNoData ? [{ title: 'NO-DATA-SINCE', text: noDataSince }] : []),
    { title: 'LABELS', text: ({ labels }) => labelText(labels) },
    {
      title: 'SUMMARY',
      text: ({ annotations, fingerprint, labels }) =>
        (flags.output !== 'csv'
          ? intakeHeadline(labelsFrom(Object.entries(labels)), annotations)
          : undefined) ??
        annotations['summary'] ??
        annotations['description'] ??
        details.get(fingerprint)?.breach ??
        details.get(fingerprint)?.job ??
        '',
    },
  ];
}

type AckedAlert = AlertAnswer & { readonly ack: AckAnswer };

const ACKED_COLUMNS: readonly Column<AckedAlert>[] = [
  { title: 'ALERT', text: ({ labels }) => labels['alertname'] ?? '' },
  { title: 'STATE', text: ({ status }) => status.state },
  { title: 'BY', text: ({ ack }) => (ack.held ? `${ack.author} (held)` : ack.author) },
  { title: 'EXPIRES', text: ({ ack }) => ack.expiresAt ?? '' },
  { title: 'LABELS', text: ({ labels }) => labelText(labels) },
  { title: 'COMMENT', text: ({ ack }) => ack.comment },
];

async function listAlerts(
  matchers: readonly Matcher[],
  flags: ListFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { acked = false, active, inhibited, output, receiver, silenced, unprocessed } = flags;
  const isAnyGiven = [active, silenced, inhibited, unprocessed].includes(true);
  const query = {
    ...filterQuery(matchers),
    active: active ?? !isAnyGiven,
    silenced: silenced ?? (acked && !isAnyGiven),
    inhibited: inhibited ?? (acked && !isAnyGiven),
    unprocessed: unprocessed ?? (acked && !isAnyGiven),
    receiver,
  };
  const checked = await checkTeam(flags);
  if (!checked.ok) return printFailure(checked, io);
  const all = await ask(API_V2.listAlerts, { query }, flags);
  const asked = all.ok ? await keepAlertsOfTeam(all.value, flags) : all;
  if (!asked.ok) return printFailure(asked, io);
  if (acked) return listAcked(asked.value, flags, io);
  // Scripts read the other formats, so only the tables for people get more than Alertmanager's API has.
  const isForPeople = asked.value.length > 0 && (output === 'table' || output === 'wide');
  const [isStale, details] = isForPeople
    ? await Promise.all([askStaleness(flags), askDetails(matchers, flags)])
    : [() => false, new Map<string, AlertDetails>()];
  const columns = columnsOf(isStale, details, flags);
  const rows = withLocalTimes(asked.value, flags);
  await new Output(io.stdout).lines(listLines('alerts', columns, rows, output));
  // Only the overview warns. A script that looks for certain alerts keeps an empty stderr, which cron would mail.
  if (matchers.length === 0) await new Output(io.stderr).lines(reachWarnings(asked.value, details));
  return EXIT.ok;
}

/** The most alert names in the warning about alerts that reach nobody. */
const NAMES_MAX = 10;

function reachWarnings(
  alerts: readonly AlertAnswer[],
  details: ReadonlyMap<string, AlertDetails>,
): readonly string[] {
  const lost = alerts.filter(
    ({ fingerprint }) => details.get(fingerprint)?.reachesNobody?.isOnPurpose === false,
  );
  if (lost.length === 0) return [];
  const names = [...new Set(lost.map(({ labels }) => labels['alertname'] ?? '(no name)'))];
  const shown = [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['…'] : [])];
  const count = counted(lost.length, 'alert reaches', 'alerts reach');
  return [`warning: ${count} nobody: ${cellText(shown.join(', '))} (see tocsin status)`];
}

async function listAcked(
  alerts: readonly AlertAnswer[],
  flags: ListFlags,
  io: Terminals,
): Promise<ExitCode> {
  const asked = await askAcks(flags);
  if (!asked.ok) return printFailure(asked, io);
  const acks = new Map(withLocalTimes(asked.value, flags).map((ack) => [ack.fingerprint, ack]));
  const rows = alerts.flatMap((alert): readonly AckedAlert[] => {
    const ack = acks.get(alert.fingerprint);
    return ack === undefined ? [] : [{ ...alert, ack }];
  });
  await new Output(io.stdout).lines(listLines('alerts', ACKED_COLUMNS, rows, flags.output));
  return EXIT.ok;
}

async function addAlert(labels: LabelPairs, flags: AddFlags, io: Terminals): Promise<ExitCode> {
  const { annotation: annotations, generatorUrl } = flags;
  const { notes, ...period } = periodOf(flags);
  await new Output(io.stderr).lines(notes);
  const alert: PostedAlert = {
    labels: Object.fromEntries(labels),
    annotations: Object.fromEntries(annotations),
    ...period,
    ...(generatorUrl === undefined ? {} : { generatorURL: generatorUrl }),
  };
  return askAndPrint(API_V2.pushAlerts, { body: [alert] }, { flags, io });
}
