/**
 * Measures the capacity of a shard of three members behind the real carbon-c-relay: the processor time for a reading,
 * the memory for a series, and the processor time of the relay. Each figure comes from the member that needed the most.
 * `--series=N` sets the number of series in both cases, `--only=window` runs one case, and `--release=COMMIT` measures a
 * release.
 */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster, type Member } from './cluster/members.ts';
import { cpuSeconds, freePort, inScratch, kill, launch, until } from './cluster/process.ts';
import { programToMeasure } from './cluster/program.ts';
import { isLost, jitterSeconds } from './footprint/jitter.ts';

interface Case {
  readonly name: string;
  readonly series: number;
  readonly keys: string;
  readonly firstRounds: number;
}

const MEASURED_ROUNDS = 10;
/** The time between two points of a series, as collectd sends them. */
const INTERVAL_S = 10;
/** Lines that are sent before the members must have applied them; fewer than the relay's queue holds. */
const WINDOW = 100_000;
/** The first rounds are not measured. They register the names, and fill the windows. */
const CASES: readonly Case[] = [
  { name: 'plain', series: 1_000_000, keys: '', firstRounds: 1 },
  { name: 'window', series: 100_000, keys: ", value: 'avg(series, 5m)'", firstRounds: 32 },
];

const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: { series: TEXT, only: TEXT },
  strict: false,
});
const main = await programToMeasure();
console.log('CHECK   SERIES    READINGS/CORE-S  RSS MB  BYTES/SERIES  RELAY LINES/CORE-S');
for (const given of CASES) {
  const { name } = given;
  if ((values.only ?? name) !== name) continue;
  const series = Number(values['series'] ?? given.series);
  const result = await inScratch((folder) => measure(folder, { ...given, series }));
  const widths = [16, 7, 13, 0];
  const cells = Object.values(result).map((each, i) =>
    `${Math.round(each)}`.padEnd(widths[i] ?? 0),
  );
  console.log([name.padEnd(7), `${series}`.padEnd(9), ...cells].join(' '));
  console.log(JSON.stringify({ bench: 'shards', check: name, series, ...result }));
}

async function measure(
  folder: string,
  { firstRounds, keys, series }: Case,
): Promise<Record<string, number>> {
  const cluster = await Cluster.start(
    folder,
    `shard: {name: a, of: [a]}
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: High, series: 'servers.*.cpu.*', above: 90, for: 1h${keys}}]`,
    [],
    3,
    main,
  );
  const port = await freePort();
  const file = path.join(folder, 'relay.conf');
  await writeFile(
    file,
    `listen type linemode 127.0.0.1:${port} proto tcp;
cluster shards jump_fnv1a_ch ${(await cluster.leader()).addresses.carbon}=a;
match * send to shards stop;\n`,
  );
  const relay = launch('carbon-c-relay', ['-f', file, '-s', '-w2', '-q250000', '-T30000'], {
    stdio: 'ignore',
  });
  try {
    let socket = undefined as unknown as Socket;
    await until(() => once((socket = connect(port, '127.0.0.1')), 'connect').then(Boolean));
    const empty = cluster.members.map(residentBytes);
    const rounds = firstRounds + MEASURED_ROUNDS;
    // The rounds follow each other without a pause, so their timestamps begin in the past.
    const firstTime = Math.floor(Date.now() / 1000) - rounds * INTERVAL_S;
    const sent = { lines: 0 };
    const send = (round: number): Promise<void> =>
      sendRound(socket, cluster, series, round, firstTime + round * INTERVAL_S, sent);
    for (let round = 0; round < firstRounds; round++) await send(round);
    const processes = [relay, ...cluster.members.map(({ child }) => child)];
    const before = processes.map(cpuSeconds);
    for (let round = firstRounds; round < rounds; round++) await send(round);
    const [ofRelay = NaN, ...ofMembers] = processes.map((p, i) => cpuSeconds(p) - (before[i] ?? 0));
    const full = cluster.members.map(residentBytes);
    socket.destroy();
    return {
      readingsPerCoreSecond: (MEASURED_ROUNDS * series) / Math.max(...ofMembers),
      residentMb: Math.max(...full) / 1e6,
      bytesPerSeries: Math.max(...full.map((bytes, i) => bytes - (empty[i] ?? 0))) / series,
      relayLinesPerCoreSecond: (MEASURED_ROUNDS * series) / ofRelay,
    };
  } finally {
    await Promise.all([kill(relay), cluster.stop()]);
  }
}

/** One reading of each series, of which one in a hundred begins or ends a breach. */
async function sendRound(
  socket: Socket,
  cluster: Cluster,
  series: number,
  round: number,
  time: number,
  sent: { lines: number },
): Promise<void> {
  for (let from = 0; from < series; from += WINDOW) {
    const to = Math.min(series, from + WINDOW);
    let lines = '';
    for (let i = from; i < to; i++) {
      const value = (i + round) % 200 === 0 ? 99 : 20 + ((i + round) % 50);
      if (isLost(i, round)) continue;
      lines += `servers.web-${i >>> 6}.cpu.core${i & 63} ${value} ${time + jitterSeconds(i >>> 6, round)}\n`;
      sent.lines++;
    }
    socket.write(lines);
    await until(async () => {
      const applied = await cluster.metrics('tocsin_observations_applied_total');
      const dropped = await cluster.metrics('tocsin_observations_dropped_total');
      if (dropped.some(Boolean)) {
        console.error(`the members dropped readings: ${dropped.join(', ')}`);
        process.exit(1);
      }
      return Math.min(...applied) >= sent.lines;
    }, 400);
  }
}

function residentBytes({ child }: Member): number {
  return (
    1024 * Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1])
  );
}
