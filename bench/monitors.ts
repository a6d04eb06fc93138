/**
 * Measures what 10,000 heartbeats and 1,000 probes at an interval of 15 s cost each of three members: processor time,
 * log entries, and the longest stall. The target is under 15 % of a core. The probes use TCP, TLS and HTTP in equal
 * parts, and pings go to the members in turn.
 *
 * Processor time is measured in a separate cluster without the stall watcher, which wakes a member 100 times a second.
 */

import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import { pathToFileURL } from 'node:url';
import { webCertificate } from '../test/support/web-certificates.ts';
import { Cluster } from './cluster/members.ts';
import { cpuSeconds, inScratch, pause } from './cluster/process.ts';
import { stallsSince } from './storm/stalls.ts';

const HEARTBEATS = 10_000;
const PROBES = 1_000;
const INTERVAL_MS = 15_000;
/** Seconds between two pings of each job. */
const PING_SECONDS = [Infinity, 300, 60, 15];

let polls = 0;

async function addressOf(server: net.Server): Promise<string> {
  server.on('connection', (socket: net.Socket) => {
    polls++;
    socket.on('error', () => undefined);
  });
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: PROBES }).unref(), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function configuration(folder: string): Promise<string> {
  const { cert, certFile, key } = await webCertificate(folder, 'probed');
  const plain = await addressOf(net.createServer((socket) => socket.resume()));
  const secure = await addressOf(
    tls.createServer({ cert, key }, (socket) => socket.on('error', () => 0)),
  );
  const web = await addressOf(http.createServer((_, response) => response.end()));
  const kinds = [
    `tcp: {address: '${plain}'}`,
    `tcp: {address: '${secure}', tls: true, tls_config: {ca_file: '${certFile}'}}`,
    `http: {url: 'http://${web}/'}`,
  ];
  const items = (count: number, item: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => `\n  - {${item(i)}}`).join('');
  return `route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: Down, series: '*.up', below: 1}]
heartbeats:${items(HEARTBEATS, (i) => `name: job${i}, interval: 10m, grace: 1m`)}
monitors:${items(PROBES, (i) => `name: probe${i}, poll_from: any, ${kinds[i % kinds.length]}`)}
`;
}

/** Pings evenly for one interval of the probes; returns how many got 200. */
async function ping({ members }: Cluster, everySeconds: number): Promise<number> {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 256 });
  const answers: Promise<boolean>[] = [];
  const startMs = performance.now();
  for (let ms = 0; ms < INTERVAL_MS; ms = performance.now() - startMs) {
    for (let i = answers.length; i < (ms / 1_000) * (HEARTBEATS / everySeconds); i++) {
      const url = `${members[i % members.length]?.url}/ping/job${i % HEARTBEATS}`;
      const answer = once(http.get(url, { agent }), 'response') as Promise<[http.IncomingMessage]>;
      answers.push(
        answer.then(
          ([response]) => response.resume().statusCode === 200,
          () => false,
        ),
      );
    }
    await pause(2);
  }
  const answered = (await Promise.all(answers)).filter(Boolean).length;
  agent.destroy();
  return answered;
}

async function measure(cluster: Cluster, everySeconds: number): Promise<void> {
  const sample = async () => {
    const status = await fetch(`${cluster.members[0]?.url}/tocsin/v1/status`);
    const { commitIndex } = (await status.json()) as { commitIndex: number };
    const cpu = cluster.members.map(({ child }) => cpuSeconds(child));
    return { commitIndex, cpu, polls, seconds: performance.now() / 1_000 };
  };
  const before = await sample();
  const pings = await ping(cluster, everySeconds);
  const after = await sample();
  const rate = (count: number): number => count / (after.seconds - before.seconds);
  const figures = {
    pingsPerSecond: Math.round(rate(pings)),
    pollsPerSecond: Math.round(rate(after.polls - before.polls)),
    entriesPerSecond: Math.round(rate(after.commitIndex - before.commitIndex)),
    corePercents: after.cpu.map((each, i) => Math.round(100 * rate(each - (before.cpu[i] ?? 0)))),
  };
  const cells = Object.values(figures).map((each) => [each].flat().join(' · ').padStart(15));
  console.log(cells.join(''));
  console.log(JSON.stringify({ bench: 'monitors', ...figures }));
}

async function withCluster(
  nodeFlags: readonly string[],
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  await inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, await configuration(folder), nodeFlags);
    try {
      await use(cluster);
    } finally {
      await cluster.stop();
    }
  });
}

console.log(['PINGS/S', 'POLLS/S', 'ENTRIES/S', '% OF CORE'].map((t) => t.padStart(15)).join(''));
await withCluster([], async (cluster) => {
  await ping(cluster, 60);
  for (const seconds of PING_SECONDS) await measure(cluster, seconds);
});
await inScratch(async (folder) => {
  const notes = path.join(folder, 'stalls');
  await mkdir(notes);
  process.env['TOCSIN_BENCH_WATCH'] = notes;
  const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
  await withCluster([`--import=${watch}`], async (cluster) => {
    const startedAt = Date.now();
    await ping(cluster, 15);
    await ping(cluster, 15);
    const { longestMs, stack } = stallsSince(notes, startedAt);
    console.log(`longest stall: ${Math.round(longestMs)} ms`, ...stack);
    console.log(JSON.stringify({ bench: 'monitors', stallMs: longestMs }));
  });
});
