/**
 * Measures the processor time of a build in a storm, a client command, a start and a reload, so that `bench release` can
 * compare builds.
 */

import { execFile, type ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { Cluster, type Member } from '../cluster/members.ts';
import { cpuSeconds, inScratch, pause, until } from '../cluster/process.ts';
import { pushAlerts } from './load.ts';
import { Receiver } from './receiver.ts';
import { notifying } from './rows.ts';

const GROUPS = 3_000;
const LISTED_ALERTS = 20;
const RECEIVERS = 1_000;
/** The kernel counts processor time in ticks of 10 ms, so one measurement runs the command several times. */
const COMMAND_RUNS = 8;
const MS_PER_TICK = 10;
/** The wait after which a storm counts as failed. */
const GIVE_UP_MS = 60_000;
/** The wait for a node to finish the work of its start, or to record its last deliveries. */
const SETTLE_MS = 1_000;
/** The wait for the work that follows a start or a reload, such as recording the configuration in the journal. */
const JOURNAL_MS = 4_000;

/** Returns the processor time of all threads of a new node, from the first push until all groups have been notified. */
export function stormCpuMs(main: string): Promise<number> {
  return withNode(main, async ({ child, url }, receiver) => {
    await pause(SETTLE_MS);
    const before = cpuSeconds(child);
    await notifyGroups(url, receiver, GROUPS);
    return (cpuSeconds(child) - before) * 1_000;
  });
}

/** Returns the processor time of all threads of one `tocsin alert ls`. The time of the node does not count. */
export function clientCpuMs(main: string): Promise<number> {
  return withNode(main, async ({ url }, receiver) => {
    await notifyGroups(url, receiver, LISTED_ALERTS);
    const args = [main, 'alert', 'ls', '--url', url];
    const before = endedChildrenCpuMs();
    for (let i = 0; i < COMMAND_RUNS; i++) {
      const { stdout } = await promisify(execFile)(process.execPath, args);
      if (stdout.match(/^HighLatency/gm)?.length !== LISTED_ALERTS)
        throw new Error(`alert ls did not list ${LISTED_ALERTS} alerts:\n${stdout}`);
    }
    return (endedChildrenCpuMs() - before) / COMMAND_RUNS;
  });
}

/** Returns the processor time of all threads of a new node, from the start of its process until it is ready. */
export function startCpuMs(main: string): Promise<number> {
  return withNode(main, async ({ child }) => cpuSeconds(child) * 1_000);
}

/**
 * Returns the processor time of all threads of a node for its first reload, including the work that follows the answer.
 * The node has started with 1,000 receivers, and the edit changes the URL of one receiver.
 */
export function reloadCpuMs(main: string): Promise<number> {
  return withNode(
    main,
    async ({ child, url }, receiver, folder) => {
      // A real reload comes long after the start, when the worker threads of the start have ended.
      await pause(JOURNAL_MS);
      await until(() => !hasWorkerThread(child), 250);
      const edited = manyReceivers(receiver.url).replace('?team=0', '?team=edited');
      await writeFile(path.join(folder, 'tocsin.yml'), edited);
      const before = cpuSeconds(child);
      const answer = await fetch(`${url}/-/reload`, { method: 'POST' });
      if (!answer.ok) throw new Error(`the reload failed: ${await answer.text()}`);
      await pause(JOURNAL_MS);
      return (cpuSeconds(child) - before) * 1_000;
    },
    manyReceivers,
  );
}

function hasWorkerThread({ pid }: ChildProcess): boolean {
  const tasks = `/proc/${pid}/task`;
  return readdirSync(tasks).some(
    (task) => readFileSync(`${tasks}/${task}/comm`, 'utf8') === 'WorkerThread\n',
  );
}

/** Returns a configuration in which each of 1,000 teams has a route and a webhook. */
function manyReceivers(url: string): string {
  const teams = Array.from({ length: RECEIVERS }, (_, team) => team);
  return [
    'route:',
    '  receiver: team-0',
    '  routes:',
    ...teams.map((team) => `    - matchers: [team="${team}"]\n      receiver: team-${team}`),
    'receivers:',
    ...teams.map(
      (team) => `  - name: team-${team}\n    webhook_configs:\n      - url: ${url}?team=${team}`,
    ),
  ].join('\n');
}

/** Pushes one alert for each group, and waits until the receiver has been notified of all groups. */
async function notifyGroups(url: string, receiver: Receiver, groups: number): Promise<void> {
  const giveUpAt = (await pushAlerts([url], { count: groups, groups })) + GIVE_UP_MS;
  while (receiver.groups.size < groups) {
    if (performance.now() > giveUpAt)
      throw new Error(`only ${receiver.groups.size} of ${groups} groups were notified`);
    await pause(25);
  }
  await pause(SETTLE_MS);
}

function withNode(
  main: string,
  use: (node: Member, receiver: Receiver, folder: string) => Promise<number>,
  configurationFor: (receiverUrl: string) => string = notifying,
): Promise<number> {
  return inScratch(async (folder) => {
    const receiver = await Receiver.start();
    const cluster = await Cluster.start(folder, configurationFor(receiver.url), [], 1, main);
    try {
      return await use(await cluster.leader(), receiver, folder);
    } finally {
      await cluster.stop();
      receiver.stop();
    }
  });
}

/** Returns the processor time of all child processes of this process that have ended. */
function endedChildrenCpuMs(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  // The fields `cutime` and `cstime`. They are counted from the end of the program's name, which may contain blanks.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) * MS_PER_TICK;
}
