/**
 * Measures how far apart three members may be. Proxies delay all bytes between the members, and the members get 3,000
 * readings a second. For each round trip, the table has the time from a breach to its webhook, the elections without a
 * fault, and the time from `kill -9` of the leader to the next commit.
 *
 * `--rtt=50,150` sets the round trips in milliseconds. From 500 ms, no page is sent, and the benchmark fails. The proxies
 * lose nothing, and do not limit the bandwidth.
 */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { HIDDEN_HOST } from '../src/io/cli/chaos/peer-proxies.ts';
import { killAndWrite } from './cluster/failover.ts';
import { startNode, type Member } from './cluster/members.ts';
import { freePort, inScratch, kill, pause, percentile, until } from './cluster/process.ts';
import { BUNDLED_MAIN } from './cluster/program.ts';

const BREACHES = 9;
const KILLS = 5;
const PAGE_MS_MAX = 60_000;
/** Each member gets this many readings ten times a second. */
const READINGS = 100;

const { values } = parseArgs({ options: { rtt: { type: 'string' } }, strict: false });
const webhook = createHttpServer((request, answer) =>
  request.resume().on('end', () => answer.end()),
);
await once(webhook.listen(0, '127.0.0.1'), 'listening');
const CONFIG = `
route: {receiver: hook, group_by: [series], group_wait: 0s}
receivers:
  - name: hook
    webhook_configs: [{url: 'http://127.0.0.1:${(webhook.address() as AddressInfo).port}/'}]
checks: [{name: High, series: 'servers.*.cpu', above: 90}]
`;

printRow(['ROUND TRIP MS', 'PAGE MS', 'ELECTIONS', 'FAILOVER MS', 'SLOWEST FAILOVER']);
for (const rttMs of String(values.rtt ?? '0,50,150,300')
  .split(',')
  .map(Number)) {
  const figures = { rttMs, ...(await inScratch((folder) => measure(folder, rttMs))) };
  printRow(Object.values(figures).map((each) => each.toFixed(0)));
  console.log(JSON.stringify({ bench: 'distance', ...figures }));
}
webhook.close();

async function measure(folder: string, rttMs: number): Promise<Record<string, number>> {
  const config = path.join(folder, 'tocsin.yml');
  await writeFile(config, CONFIG);
  const ports = [await freePort(), await freePort(), await freePort()];
  const proxies = ports.map((port) => delayingProxy(port, rttMs / 2));
  const peers = ports.map((port) => `127.0.0.1:${port}`).join();
  const start = (i: number): Promise<Member> =>
    startNode({ folder, config, main: BUNDLED_MAIN }, `n${i + 1}`, [
      `--peer=${HIDDEN_HOST}:${ports[i]}`,
      '--advertise=127.0.0.1',
      `--peers=${peers}`,
    ]);
  const members = await Promise.all([0, 1, 2].map(start));
  const load = setInterval(() => members.forEach((member, i) => send(member, linesOf(i))), 100);
  await untilReady(members);
  const termBefore = await newestTerm(members);
  const pagesMs: number[] = [];
  for (let i = 0; i < BREACHES; i++) {
    await pause(2_000);
    const startedAtMs = performance.now();
    send(members[i % members.length] as Member, `servers.hot${i}.cpu 99\n`);
    await once(webhook, 'request', { signal: AbortSignal.timeout(PAGE_MS_MAX) });
    pagesMs.push(performance.now() - startedAtMs);
  }
  const elections = (await newestTerm(members)) - termBefore;
  const failoversMs: number[] = [];
  while (failoversMs.length < KILLS) {
    const statuses = await Promise.all(members.map((member) => member.status()));
    const at = statuses.findIndex(({ role }) => role === 'leader');
    const leader = members[at];
    if (leader === undefined) continue;
    failoversMs.push(await killAndWrite(leader, members.toSpliced(at, 1)));
    members[at] = await start(at);
    await untilReady(members);
  }
  clearInterval(load);
  await Promise.all(members.map(({ child }) => kill(child)));
  for (const proxy of proxies) proxy.close();
  return {
    pageMs: percentile(pagesMs, 0.5),
    elections,
    failoverMs: percentile(failoversMs, 0.5),
    slowestFailoverMs: Math.max(...failoversMs),
  };
}

/** Passes on the bytes of the member behind `port`, and the end of each connection, after `delayMs`. */
function delayingProxy(port: number, delayMs: number): Server {
  const pass = (from: Socket, to: Socket): void => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), delayMs));
    from.on('error', () => undefined).on('close', () => setTimeout(() => to.destroy(), delayMs));
  };
  return createServer({ noDelay: true }, (dialler) => {
    const member = connect({ host: HIDDEN_HOST, port, noDelay: true });
    pass(dialler, member);
    pass(member, dialler);
  }).listen(port, '127.0.0.1');
}

function linesOf(member: number): string {
  return Array.from({ length: READINGS }, (_, i) => `servers.m${member}-${i}.cpu 10\n`).join('');
}

/** A member that is down or starting refuses the lines. */
function send({ addresses }: Member, lines: string): void {
  const port = Number(addresses.carbon.split(':')[1]);
  connect(port, '127.0.0.1')
    .on('error', () => undefined)
    .end(lines);
}

async function untilReady(members: readonly Member[]): Promise<void> {
  for (const { url } of members) await until(async () => (await fetch(`${url}/-/ready`)).ok, 100);
}

async function newestTerm(members: readonly Member[]): Promise<number> {
  return Math.max(...(await Promise.all(members.map((each) => each.metric('tocsin_raft_term')))));
}

function printRow(cells: readonly string[]): void {
  console.log(
    cells
      .map((cell) => cell.padEnd(15))
      .join(' ')
      .trimEnd(),
  );
}
