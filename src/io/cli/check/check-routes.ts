/**
 * `tocsin check routes FILE [LABELS…]` shows which receivers an alert is routed to. It needs no running node.
 *
 * The command calls the same routing function as the cluster, so their results agree.
 */

import { Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { curlLine } from '#base/lib/text/curl-line.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { labelsFrom, type Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { readConfigFile } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import { withChatMark } from '#state/config/chats.ts';
import {
  groupOf,
  routesOf,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import { firstNotifications } from '#tools/pipeline-test/alerts-at-once.ts';
import { classicNamesOption } from '../shared/classic-names.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import type { ListRow } from '../shared/documents.ts';
import { readJsonList } from '../shared/json-file.ts';
import { collectLabels, type LabelPairs } from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';

interface Flags {
  readonly output: Format;
  readonly alerts?: string;
  readonly expect?: readonly string[];
  readonly classicNames: boolean;
}

export function checkRoutesCommand(io: CommandIo): Command {
  return new Command('routes')
    .description(
      'show which receivers an alert is routed to; without labels, show the routing tree',
    )
    .argument('<file>', 'a configuration file')
    .argument('[labels...]', 'labels of an alert, such as alertname=Down team=web', collectLabels)
    .option(
      '--alerts <file>',
      'JSON file with alerts, as GET /api/v2/alerts returns them; counts the notifications that they would cause if all fired now',
    )
    .option(
      '--expect <receivers>',
      'fail unless the alert is routed to exactly these receivers, in this order, separated by commas',
      (text) => text.split(','),
    )
    .addOption(outputOption())
    .addOption(classicNamesOption())
    .addHelpText('after', HELP)
    .action(async (file: string, labels: LabelPairs = [], flags: Flags) =>
      io.finish(await checkRoutes(file, labels, flags, io)),
    );
}

const HELP = `
Exit codes:
  0  success
  1  the receivers differ from --expect, or a file is invalid
  2  invalid command line

Examples:
  tocsin check routes alertmanager.yml
  tocsin check routes alertmanager.yml severity=critical team=web --expect web-pager
  ${curlLine('localhost:9093/api/v2/alerts')} |
    tocsin check routes new.yml --alerts /dev/stdin`;

async function checkRoutes(
  file: string,
  labels: LabelPairs,
  { alerts, classicNames, expect, output }: Flags,
  io: Terminals,
): Promise<ExitCode> {
  const stderr = new Output(io.stderr);
  const stdout = new Output(io.stdout);
  const read = await readConfigFile({ file, classicNames });
  if (!read.ok) {
    await stderr.lines(read.problems.map((problem) => `error: ${problemText(problem)}`));
    return EXIT.refused;
  }
  const routing = routingOf(withChatMark(REDUCERS_MAX, read.command.config));
  if (alerts !== undefined) {
    const list = await readAlerts(alerts);
    if (typeof list === 'string') return stderr.fail(EXIT.refused, list);
    await stdout.lines(listLines('receivers', COUNT_COLUMNS, countsOf(read.command, list), output));
    return EXIT.ok;
  }
  if (labels.length === 0 && expect === undefined) {
    await stdout.lines(
      output === 'table' || output === 'wide'
        ? [routing.root, ...routing.subscriptions.nodes].flatMap((top) => [
            ...treeLines(routing, top, 0),
          ])
        : listLines('routes', ROUTE_COLUMNS, routing.nodes.map(rowOf), output),
    );
    return EXIT.ok;
  }
  const alert = labelsFrom(labels);
  const taken = routesOf(routing, alert).map((node) => ({
    ...rowOf(node),
    group: groupOf(node, alert).text,
  }));
  await stdout.lines(listLines('routes', takenColumns(taken), taken, output));
  const receivers = taken.map(({ receiver }) => receiver);
  if (expect === undefined || expect.join() === receivers.join()) return EXIT.ok;
  return stderr.fail(
    EXIT.refused,
    `expected ${expect.join(', ')}, but the alert is routed to ${receivers.join(', ')}`,
  );
}

interface RouteRow {
  readonly receiver: string;
  readonly escalation?: string;
  readonly subscription?: string;
  readonly matchers: readonly string[];
  readonly groupWait: string;
  readonly groupInterval: string;
  readonly repeatInterval: string;
}

interface TakenRoute extends RouteRow {
  readonly group: string;
}

function rowOf({ route }: RouteNode): RouteRow {
  return {
    receiver: route.receiver,
    ...(route.escalation !== undefined && { escalation: route.escalation }),
    ...(route.subscription !== undefined && { subscription: route.subscription }),
    matchers: route.matchers.map(matcherText),
    groupWait: durationText(route.groupWaitMs),
    groupInterval: durationText(route.groupIntervalMs),
    repeatInterval: durationText(route.repeatIntervalMs),
  };
}

const TIME_COLUMNS: readonly Column<RouteRow>[] = [
  { title: 'RECEIVER', text: ({ receiver }) => receiver },
  { title: 'WAIT', text: ({ groupWait }) => groupWait },
  { title: 'INTERVAL', text: ({ groupInterval }) => groupInterval },
  { title: 'REPEAT', text: ({ repeatInterval }) => repeatInterval },
];

const ROUTE_COLUMNS: readonly Column<RouteRow>[] = [
  ...TIME_COLUMNS,
  { title: 'MATCHERS', text: ({ matchers }) => matchers.join(' ') },
];

function takenColumns(taken: readonly TakenRoute[]): readonly Column<TakenRoute>[] {
  const policy: Column<TakenRoute> = { title: 'ESCALATION', text: (row) => row.escalation ?? '' };
  return [
    ...TIME_COLUMNS,
    ...(taken.some(({ escalation }) => escalation !== undefined) ? [policy] : []),
    { title: 'GROUP', text: ({ group }) => group },
  ];
}

function* treeLines(routing: Routing, node: RouteNode, depth: number): Generator<string> {
  const { groupInterval, groupWait, matchers, receiver, repeatInterval } = rowOf(node);
  const when = matchers.length === 0 ? (depth === 0 ? 'default' : 'all') : matchers.join(' ');
  const otherwise = routing.yielding.isOtherwise(node) ? ', otherwise' : '';
  const further = node.route.continue ? ', continue' : otherwise;
  const times = `wait ${groupWait}, interval ${groupInterval}, repeat ${repeatInterval}${further}`;
  const { escalation, subscription } = node.route;
  const lead = subscription === undefined ? '  '.repeat(depth) : `subscription ${subscription}: `;
  const policy = escalation === undefined ? '' : `, escalation ${escalation}`;
  yield `${lead}${when} → ${receiver}${policy} (${times})`;
  for (const child of node.children) yield* treeLines(routing, child, depth + 1);
}

type ReceiverCount = ListRow<'receivers'>;

const COUNT_COLUMNS: readonly Column<ReceiverCount>[] = [
  { title: 'RECEIVER', text: ({ receiver }) => receiver },
  { title: 'ALERTS', text: ({ alerts }) => String(alerts) },
  { title: 'GROUPS', text: ({ groups }) => String(groups) },
  { title: 'NOTIFICATIONS', text: ({ notifications }) => String(notifications) },
  { title: 'WITHHELD', text: ({ withheld }) => String(withheld) },
];

/** Returns the counts for every receiver that a route names, including receivers that would get no notification. */
function countsOf(
  command: Omit<ApplyConfig, 'kind'>,
  alerts: readonly Labels[],
): readonly ReceiverCount[] {
  const routing = routingOf(withChatMark(REDUCERS_MAX, command.config));
  const found = new Map(
    routing.nodes.map(({ route }) => [
      route.receiver,
      { alerts: new Set<Labels>(), groups: new Set<string>() },
    ]),
  );
  for (const labels of alerts) {
    for (const node of routesOf(routing, labels)) {
      const counts = found.get(node.route.receiver);
      counts?.alerts.add(labels);
      counts?.groups.add(groupOf(node, labels).key);
    }
  }
  const first = firstNotifications(
    alerts,
    { kind: 'config', ...command },
    { at: Date.now(), localTimeIn },
  );
  return [...found].map(([receiver, counts]) => ({
    receiver,
    alerts: counts.alerts.size,
    groups: counts.groups.size,
    notifications: first.get(receiver)?.notifications ?? 0,
    withheld: first.get(receiver)?.withheld.size ?? 0,
  }));
}

const alertSchema = z.object({ labels: z.record(z.string(), z.string()) });

/** Returns the labels of each alert in a JSON file, or an error message. */
async function readAlerts(file: string): Promise<readonly Labels[] | string> {
  const alerts = await readJsonList(file, 'alert', alertSchema);
  if (typeof alerts === 'string') return alerts;
  return alerts.map(({ labels }) => labelsFrom(Object.entries(labels)));
}
