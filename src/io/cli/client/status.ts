/**
 * `tocsin status` prints what needs attention in a running cluster, and then a table with one row for each member.
 * Members that do not answer also get a row.
 *
 * Exit code 0 means that the node answered and knows a leader. Code 4 means that it knows no leader, or that it did not
 * answer in time; the error message then has the address and the cause.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { bytesText, counted } from '#base/lib/text/counted.ts';
import { unreachedText } from '#base/lib/text/failure-text.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { RULE_OPERATIONS } from '#service/api/rules.ts';
import { shardText } from '#state/match/ownership.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { replacementWarnings } from '#views/replacement-warnings.ts';
import type { Fetched, NodeFlags } from '../shared/ask-node.ts';
import { withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { pathOf } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { cellText, outputOption, tableLines, type Column } from '../shared/render-table.ts';
import { zoneOption } from '../shared/time-flags.ts';
import { accountsWarnings, downWarnings, loginNotes, peerWarnings } from './member-health.ts';
import {
  historyLines,
  holeWarnings,
  leapWarnings,
  logTimeWarnings,
  logWarnings,
  sizeWarnings,
} from './member-history.ts';
import {
  leaderlessLines,
  removalOf,
  toleranceLines,
  troubleLines,
  upgradeLines,
} from './member-troubles.ts';
import { fetchMemberStatus, fetchStatus, type NodeAnswer } from './status-answer.ts';
import { unreachableLines } from './unreachable.ts';
import { urgentAlertLines } from './urgent-alerts.ts';

const STATUS_FORMATS = ['table', 'json'] as const;

const AWAY: Fetched<never> = { ok: false, message: 'it is away' };

export interface StatusFlags extends NodeFlags {
  readonly output: (typeof STATUS_FORMATS)[number];
}

export function statusCommand(io: CommandIo): Command {
  return withNodeOptions(new Command('status'))
    .addOption(zoneOption())
    .addOption(outputOption(STATUS_FORMATS))
    .addHelpText('after', HELP)
    .action(async (flags: StatusFlags) => io.finish(await status(flags, io)));
}

const HELP = `
The output begins with the troubles of Tocsin itself on each member that answers, such as a lost
majority, a refused sender or an unusable file of a secret, each with its consequence and remedy.

Then comes what else needs attention: alerts that reach nobody, alerts for which nobody is on
call, intakes at max_open, channels whose notifications fail or whose answers cannot arrive, members
whose last reload failed, and the most urgent alerts that fire and are not muted. Warnings follow on
stderr: members that are down, refused peers, checks that match no series, intakes that have refused
a request, unknown keys of intakes, failing monitors, and failing Prometheus rules.
An upgrade that is not yet finalized is shown last.

The table has one row for each member. Some of its columns:
  ROLE      the member's Raft role; "shadow" means that it decides on notifications but sends none
  LAG       how many log entries the member is behind the leader
  DISK      the size of the member's log
  CLOCK     how far the member's clock is ahead of the leader's clock
  ALERTS    the number of firing alerts
  SILENCES  the number of active silences

Below the table, a line says how many more members may fail. Each member that is away has a line
that says when the cluster will forget it.

A second table says how far back each member's log and journal reach. HOLES counts the ranges that
are missing within the journal, and a warning gives their times. With --backup-dir, LAST BACKUP
is the age of the member's newest verified backup.

Exit codes:
  0  the node responded and knows a leader
  2  invalid command line
  4  the node did not respond, or knows no leader

Examples:
  tocsin status
  tocsin status --url http://10.0.0.7:9093/alerts -o json`;

/** Requests and prints the status, and returns the exit code. */
export async function status(
  allFlags: StatusFlags,
  { stdout, stderr }: Terminals,
): Promise<ExitCode> {
  const { output: format, ...flags } = allFlags;
  // Pass the format too, so that the members' times stay in UTC for JSON.
  const answer = await fetchStatus(allFlags);
  if (!answer.ok) return new Output(stderr).fail(EXIT.unavailable, answer.message);
  const node = answer.value;
  const others = node.members.filter(({ nodeId }) => nodeId !== node.nodeId);
  const asked = await Promise.all(
    others.map(async (member) => ({
      member,
      // A machine that is switched off would delay the command until the timeout. Without a leader, it may be needed.
      answer:
        member.away !== undefined && node.leader !== null
          ? AWAY
          : await fetchMemberStatus(flags, member, node),
    })),
  );
  const answers = [node, ...asked.flatMap(({ answer: its }) => (its.ok ? [its.value] : []))];
  const closed = asked.flatMap(({ member: { name, nodeId }, answer: its }) =>
    !its.ok && its.isUnauthorized ? [{ name, nodeId }] : [],
  );
  const seen = answers.find(({ role }) => role === 'leader') ?? node;
  const out = new Output(stdout);
  const diagnostics = new Output(stderr);
  // What needs attention comes first, and the worst of it at the top: notifications that cannot be sent outrank a
  // warning about a check.
  if (node.leader === null)
    await diagnostics.lines(leaderlessLines(node, [...answers, ...closed], format === 'table'));
  if (format === 'table') {
    await out.lines([
      ...troubleLines(answers.toSorted(byName)),
      ...(await attentionLines(seen, answers, flags)),
    ]);
    if (node.active.alerts > 0) await out.lines(await urgentAlertLines(flags));
  }
  await diagnostics.lines([
    // A removed member hears from nobody, so it takes all members for down.
    ...(removalOf(seen) === undefined ? downWarnings(seen.members) : []),
    ...peerWarnings(answers.toSorted(byName)),
    ...accountsWarnings(node, answers.toSorted(byName)),
    ...holeWarnings(answers.toSorted(byName)),
    ...logWarnings(answers.toSorted(byName)),
    ...sizeWarnings(answers.toSorted(byName)),
    ...logTimeWarnings(seen),
    ...leapWarnings(answers),
    ...waitingWarnings(seen),
    ...attentionWarnings(seen),
    ...answers.toSorted(byName).flatMap(unknownKeyWarnings),
    ...replacedWarnings(seen),
    ...loginNotes(closed),
  ]);
  if (format === 'json') {
    const cluster = asked.map(({ member, answer: its }) => ({
      ...member,
      status: its.ok ? its.json : null,
      ...(its.ok ? {} : { problem: its.message }),
    }));
    const json = {
      schema: 'tocsin.status/1',
      ...(answer.json as object),
      ...(cluster.length === 0 ? {} : { cluster }),
    };
    await out.lines([JSON.stringify(json, null, 2)]);
  } else {
    const silent = asked.flatMap(({ member, answer: its }) =>
      its.ok
        ? []
        : [
            {
              ...member,
              why: its.isUnauthorized ? 'needs login' : its === AWAY ? 'away' : 'no answer',
            },
          ],
    );
    const rows = [
      ...answers.map((each): Row => ({ name: each.name, node: each, seen })),
      ...silent.map(({ name, nodeId, why }): Row => ({ name, node: null, nodeId, seen, why })),
    ];
    // A member that follows the leader, and still has no way to the log, may not replace a member that fails.
    const isAnyWaiting = answers.some(
      ({ leader, troubles = [] }) =>
        leader !== null && troubles.some(({ kind }) => kind === 'no-leader'),
    );
    // A leader that still runs the last release may not know yet that another member was upgraded.
    const { upgrade } = [seen, ...answers].find((each) => each.upgrade.canGoBack) ?? seen;
    await out.lines([
      ...tableLines(COLUMNS, rows.toSorted(byName)),
      ...(isAnyWaiting ? [] : toleranceLines(seen)),
      ...historyLines(answers.toSorted(byName)),
      ...(seen.shard === undefined ? [] : ['', `shard ${shardText(seen.shard)}`]),
      ...(seen.senders === undefined ? [] : ['', ...tableLines(SENDER_COLUMNS, seen.senders)]),
      ...upgradeLines(upgrade),
    ]);
  }
  return node.leader === null ? EXIT.unavailable : EXIT.ok;
}

/**
 * Returns the paragraphs about alerts that reach nobody, policies in which nobody is on call, failing integrations and
 * failed reloads. Each paragraph ends with an empty line.
 */
async function attentionLines(
  seen: NodeAnswer,
  answers: readonly NodeAnswer[],
  flags: NodeFlags,
): Promise<readonly string[]> {
  const failing = seen.deliveries.filter(({ failingSince }) => failingSince !== null);
  return [
    ...unstaffedLines(seen),
    ...reachLines(seen),
    ...expiredLines(seen),
    ...fullIntakeLines(seen),
    ...(await unreachableLines(seen.attention?.unreachable?.first ?? [], flags)),
    ...failingLines(
      'CANNOT NOTIFY',
      failing.filter(({ owed }) => owed > 0),
    ),
    // Nothing is retried for these channels, so they may work again.
    ...failingLines(
      'LAST ATTEMPT FAILED',
      failing.filter(({ owed }) => owed === 0),
    ),
    ...connectionLines(seen),
    ...announcementLines(seen),
    ...answers.toSorted(byName).flatMap(reloadLines),
    ...answers.toSorted(byName).flatMap(configFileLines),
  ];
}

interface Row {
  readonly name: string;
  /** The member's own status, or null if it did not answer. */
  readonly node: NodeAnswer | null;
  readonly nodeId?: string;
  /** Why the status is missing. */
  readonly why?: string;
  /**
   * The status that supplies the lag and clock offset of all members. It comes from the leader if the leader answered.
   */
  readonly seen: NodeAnswer;
}

function byName(a: Pick<Row, 'name'>, b: Pick<Row, 'name'>): number {
  return compareStrings(a.name, b.name);
}

function memberOf({ node, nodeId, seen }: Row): NodeAnswer['members'][number] | undefined {
  return seen.members.find((member) => member.nodeId === (node?.nodeId ?? nodeId));
}

/** Joins the names that a node has listed, and ends with `…` if there are more. */
function namesText({ count, names }: { count: number; names: readonly string[] }): string {
  return cellText([...names, ...(count > names.length ? ['…'] : [])].join(', '));
}

function reachLines({ attention }: NodeAnswer): readonly string[] {
  if (attention?.reachingNobody === undefined) return [];
  const { alerts, count, emptySchedule, matchers } = attention.reachingNobody;
  const cause = cellText(unreachedText(attention.reachingNobody));
  const about = count === 1 ? cause : `for the first of them, ${cause}`;
  const wayOut =
    emptySchedule === undefined
      ? 'add one'
      : `add an override to the schedule ${cellText(emptySchedule)}`;
  return [
    `${counted(count, 'alert reaches', 'alerts reach')} nobody: ${namesText(alerts)}`,
    `  ${about}; ${wayOut}${matchers === null ? '' : `, or create a subscription for ${cellText(matchers)}`}`,
    '',
  ];
}

function expiredLines({ attention }: NodeAnswer): readonly string[] {
  if (attention?.expiredAlerts === undefined) return [];
  const { alerts, count } = attention.expiredAlerts;
  return [
    `${counted(count, 'alert is no longer reported by its sender', 'alerts are no longer reported by their sender')}: ${namesText(alerts)}`,
    '  no recovery was reported, so the problems may remain; check that the sender still runs',
    '',
  ];
}

function unstaffedLines({ attention }: NodeAnswer): readonly string[] {
  return (attention?.unstaffedPolicies ?? []).flatMap(({ alerts, policy }) => [
    `nobody is on call in the policy ${cellText(policy)}, so these alerts do not escalate: ${namesText(alerts)}`,
    '  to put somebody on call, run: tocsin oncall override SCHEDULE PERSON --end +8h',
    '',
  ]);
}

function fullIntakeLines({ attention }: NodeAnswer): readonly string[] {
  const full = attention?.fullIntakes;
  if (full === undefined) return [];
  return [
    `${counted(full.count, 'intake is at max_open, and refuses', 'intakes are at max_open, and refuse')} new alerts: ${namesText(full)}`,
    '  raise max_open, or close alerts with: tocsin alert close intake=NAME',
    '',
  ];
}

function connectionLines({ attention }: NodeAnswer): readonly string[] {
  return (attention?.downConnections ?? []).flatMap((down) => {
    const { integration, integrations, problem, since } = down;
    const others = integrations > 1 ? ` and ${counted(integrations - 1, 'more channel')}` : '';
    return [
      `answers to ${integration}${others} cannot arrive since ${since ?? '?'}`,
      `  ${problem}`,
      '',
    ];
  });
}

function announcementLines({ failedAnnouncements = [] }: NodeAnswer): readonly string[] {
  return failedAnnouncements.flatMap(({ failingSince, integration, lastResult }) => [
    `${integration} has taken no announcement since ${failingSince ?? '?'}: it cannot tell whether this cluster is up`,
    `  ${lastResult}`,
    '',
  ]);
}

function reloadLines({ failedReloads, name }: NodeAnswer): readonly string[] {
  const isConfigRefused = failedReloads.some(({ file }) => file === 'config');
  return failedReloads.flatMap((failed) => [
    ...failedLines(name, failed),
    ...(failed.file === 'web-config' && !isConfigRefused
      ? ['  --config was not refused: a reload applies that file all the same']
      : []),
    '',
  ]);
}

function configFileLines({ configFile, name }: NodeAnswer): readonly string[] {
  if (configFile === undefined) return [];
  const text =
    configFile === 'differs'
      ? 'differs from the applied configuration (hint: `tocsin reload` on this member applies the file; if the file is outdated, copy the current file there)'
      : 'cannot be read, so a reload would fail (hint: `tocsin check config FILE` on this member says why)';
  return [`${name}: the configuration file on disk ${text}`, ''];
}

function failedLines(
  name: string,
  { at, file, problems, result }: NodeAnswer['failedReloads'][number],
): readonly string[] {
  const kept = file === 'config' ? 'configuration' : 'one';
  const [what, effect] =
    result === 'refused'
      ? ['refused', `the running ${kept} is kept`]
      : ['not confirmed', 'it may still be applied'];
  const why = problems ?? ['the reason is in its log, and is shown here with the scope admin'];
  return [
    `${name}: the last reload of --${file} was ${what} at ${at ?? '?'}: ${effect}`,
    ...why.map((line) => `  ${line}`),
  ];
}

/** A channel does not count as failing if Tocsin itself is the cause, such as a leader that its members answer too slowly. */
function waitingWarnings({ appliedAt, deliveries }: NodeAnswer): readonly string[] {
  const late = deliveries.filter(
    ({ failingSince, owedSince }) =>
      failingSince === null &&
      Date.parse(appliedAt ?? '') - Date.parse(owedSince ?? '') > MINUTE_MS,
  );
  if (late.length === 0) return [];
  const names = namesText({
    count: late.length,
    names: late.slice(0, 3).map((each) => each.integration),
  });
  return [
    `warning: notifications for ${names} have waited for over a minute: the leader's log has the reason of each failed attempt`,
  ];
}

function attentionWarnings({ attention }: NodeAnswer): readonly string[] {
  if (attention === undefined) return [];
  const kinds = [
    [attention.unmatchedChecks, 'check matches nothing', 'checks match nothing', 'checks'],
    [attention.unknownChecks, 'check has no value', 'checks have no value', 'checks'],
    [
      attention.refusingIntakes,
      'intake has a refusal or a warning within 24 hours',
      'intakes have a refusal or a warning within 24 hours',
      'intakes',
    ],
    [attention.failingMonitors, 'monitor fails', 'monitors fail', 'monitors'],
    [attention.failingRules, 'rule fails', 'rules fail', null],
  ] as const;
  return kinds.flatMap(([found, singular, plural, kind]) => {
    if (found === undefined || found.count === 0) return [];
    const where =
      kind === null ? `GET ${pathOf(RULE_OPERATIONS.list, {})}` : `tocsin definition ls ${kind}`;
    return `warning: ${counted(found.count, singular, plural)}: ${namesText(found)} (see ${where})`;
  });
}

/** Each member knows only the requests that it has refused itself. A trouble that names the sender replaces this warning. */
function unknownKeyWarnings({ attention, name, troubles = [] }: NodeAnswer): readonly string[] {
  if (attention?.unknownIntakeKeys === undefined) return [];
  const { count, lastAddress, lastAt, lastFormat } = attention.unknownIntakeKeys;
  if (troubles.some(({ addresses }) => addresses?.includes(lastAddress))) return [];
  const last = cellText(`the last from ${lastAddress} (${lastFormat}) at ${lastAt}`);
  return [
    `warning: ${name} has refused ${counted(count, 'request')} with a key that no intake has, ${last}: correct the key in the sender`,
  ];
}

function replacedWarnings({ replacedDefinitions }: NodeAnswer): readonly string[] {
  if (replacedDefinitions === undefined) return [];
  const { at, count, first } = replacedDefinitions;
  return replacementWarnings(first, count).map((text) => `warning: at ${at ?? '?'} ${text}`);
}

function roleText({ role, shadow }: NodeAnswer): string {
  return shadow ? `${role}, shadow` : role;
}

const of = (text: (node: NodeAnswer) => string | number) => (row: Row) =>
  row.node === null ? '' : String(text(row.node));

const COLUMNS: readonly Column<Row>[] = [
  { title: 'NAME', text: ({ name }) => name },
  { title: 'ROLE', text: ({ node, why = '' }) => (node === null ? why : roleText(node)) },
  { title: 'LEADER', text: of((node) => node.leader ?? '') },
  { title: 'READY', text: of((node) => (node.ready ? 'yes' : 'no')) },
  { title: 'TERM', text: of((node) => node.term) },
  { title: 'COMMITTED', text: of((node) => node.commitIndex) },
  { title: 'APPLIED', text: of((node) => node.appliedIndex) },
  { title: 'LAG', text: (row) => String(memberOf(row)?.lag ?? '') },
  { title: 'SNAPSHOT', text: of((node) => node.snapshotIndex) },
  { title: 'DISK', text: of((node) => bytesText(node.logBytes)) },
  {
    title: 'CLOCK',
    text: (row) => {
      const ms = memberOf(row)?.clockOffsetMs;
      return ms === undefined || ms === null ? '' : `${ms > 0 ? '+' : ''}${Math.round(ms)} ms`;
    },
  },
  { title: 'SERIES', text: of((node) => node.tables.series) },
  { title: 'ALERTS', text: of((node) => node.active.alerts) },
  { title: 'SILENCES', text: of((node) => node.active.silences) },
];

type Failing = NodeAnswer['deliveries'][number];

function failingLines(title: string, rows: readonly Failing[]): readonly string[] {
  const channel: Column<Failing> = { title, text: ({ integration }) => integration };
  return rows.length === 0 ? [] : [...tableLines([channel, ...FAILING_COLUMNS], rows), ''];
}

const FAILING_COLUMNS: readonly Column<Failing>[] = [
  { title: 'SINCE', text: ({ failingSince }) => failingSince ?? '' },
  { title: 'ATTEMPTS', text: ({ failures }) => String(failures) },
  { title: 'OWED', text: ({ owed }) => String(owed) },
  { title: 'LAST ANSWER', text: ({ lastResult }) => lastResult },
];

const SENDER_COLUMNS: readonly Column<NonNullable<NodeAnswer['senders']>[number]>[] = [
  { title: 'SENDER', text: ({ name }) => name },
  { title: 'STATE', text: ({ state }) => state },
  { title: 'HEARD', text: ({ heardAt }) => heardAt ?? 'never' },
];
