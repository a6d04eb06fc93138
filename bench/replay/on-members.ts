/**
 * Measures whether a what-if disturbs the member that runs it. Three members get the ordinary load, and four alerts a
 * second are pushed. The delay from a push to its page is measured without a what-if, and then while a follower and the
 * leader run plans and what-ifs without a pause. The run fails after an election, or if a page takes a second.
 */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { CarbonSenders } from '../cluster/carbon-senders.ts';
import { Cluster, type Member } from '../cluster/members.ts';
import { inScratch, launch, pause, percentile } from '../cluster/process.ts';
import { BUNDLED_MAIN } from '../cluster/program.ts';

const SERIES = 30_000;
const READINGS_PER_SECOND = 3_000;
const PHASE_MS = 30_000;
const PUSH_EVERY_MS = 250;
const LATE_MS = 1_000;
/** A page that has not arrived this long after the last push counts as lost. */
const LOST_MS = 5_000;

export async function measureOnMembers(): Promise<void> {
  const pagedAt = new Map<string, number>();
  const receiver = createServer((request, response) => {
    void json(request).then((body) => {
      const { alertname } = (body as { groupLabels: { alertname: string } }).groupLabels;
      if (!pagedAt.has(alertname)) pagedAt.set(alertname, performance.now());
      return response.end();
    });
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const file = `
route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:${(receiver.address() as AddressInfo).port}/'}]}]
checks:
  - {name: Load, series: 'servers.*.cpu.core1*', value: 'avg(series, 5m)', above: 1000, for: 5m}
  - {name: Cpu, series: 'servers.*.cpu.core2*', above: 1000, for: 5m}`;
  await inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, file, [], 3, BUNDLED_MAIN);
    const edited = path.join(folder, 'edited.yml');
    await writeFile(edited, file.replace('above: 1000', 'above: 900'));
    const commands = [
      ['plan', edited],
      ['what-if', '--set', 'checks.Load.above=900', '--all-series'],
    ];
    const senders = await CarbonSenders.start(cluster, SERIES);
    await senders.teach();
    senders.steady(READINGS_PER_SECOND);
    await pause(LOST_MS);
    const leader = await cluster.leader();
    const follower = cluster.members.find((each) => each !== leader);
    await measure('no what-if', { leader, pagedAt });
    await measure('what-ifs on a follower', { leader, pagedAt, commands, asked: follower });
    await measure('what-ifs on the leader', { leader, pagedAt, commands, asked: leader });
    await senders.stop();
    await cluster.stop();
  });
  receiver.close();
}

interface Phase {
  readonly leader: Member;
  /** When the first page of each alert has arrived, by the name of the alert. */
  readonly pagedAt: ReadonlyMap<string, number>;
  /** The member that runs the what-ifs. */
  readonly asked?: Member | undefined;
  /** Each of these command lines is repeated by a client of its own. */
  readonly commands?: readonly (readonly string[])[];
}

async function measure(
  what: string,
  { asked, commands = [], leader, pagedAt }: Phase,
): Promise<void> {
  const termOf = async (): Promise<number> =>
    ((await (await fetch(`${leader.url}/tocsin/v1/status`)).json()) as { term: number }).term;
  const term = await termOf();
  const endMs = performance.now() + PHASE_MS;
  // Two clients keep the member busy, because one waits for its turn while the other starts again.
  const clients = asked === undefined ? [] : commands.map((each) => askUntil(asked, each, endMs));
  const pushes: Promise<unknown>[] = [];
  const pushedAt = new Map<string, number>();
  while (performance.now() < endMs) {
    const alertname = `${what} ${pushedAt.size}`;
    pushedAt.set(alertname, performance.now());
    const body = JSON.stringify([{ labels: { alertname } }]);
    pushes.push(fetch(`${leader.url}/api/v2/alerts`, { method: 'POST', body }));
    await pause(PUSH_EVERY_MS);
  }
  await Promise.all([...pushes, pause(LOST_MS)]);
  const whatIfs = (await Promise.all(clients)).reduce((sum, each) => sum + each, 0);
  const delays = Array.from(pushedAt, ([name, at]) => (pagedAt.get(name) ?? Infinity) - at);
  const [medianMs, slowestMs] = [percentile(delays, 0.5), Math.max(...delays)].map(Math.round);
  const elections = (await termOf()) - term;
  const figures = { whatIfs, pages: delays.length, medianMs, slowestMs, elections };
  console.log(JSON.stringify({ bench: 'what-if', what, ...figures }));
  if (elections > 0 || delays.some((ms) => ms >= LATE_MS)) process.exitCode = 1;
}

/** Repeats a command until `endMs`, and returns the number of runs. */
async function askUntil(
  { url }: Member,
  command: readonly string[],
  endMs: number,
): Promise<number> {
  let runs = 0;
  for (; performance.now() < endMs; runs++) {
    const args = [...command, '--url', url];
    const child = launch(process.execPath, [BUNDLED_MAIN, ...args], { stdio: 'ignore' });
    const [code] = (await once(child, 'exit')) as [number];
    // The exit code 3 says that a notification still waits at the end of the log.
    if (code !== 0 && code !== 3) throw new Error(`${command[0]} has ended with ${code}`);
  }
  return runs;
}
