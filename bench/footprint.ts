/**
 * Measures what the ordinary load costs: 3,000 readings a second from 2,000 hosts. See footprint/load.ts.
 *
 * - `cluster`: three members of this build, beside three members of the last release.
 * - `limit`: the bytes that a node writes on a directory at its size limit, and on a copy with twice that limit.
 * - `alone`: the memory and the stalls of a member that has lost its majority. It takes over an hour, and runs only with `--only`.
 *
 * `--only=PART` runs one part. `--minutes=N` sets the measured time. The default of 10 includes exactly one snapshot.
 * The default of `alone` is 60.
 * `--snapshot-mb=N` sets the size of the snapshots at the limit. `--against=COMMIT` replaces the last release.
 * `--members=1` runs one node of each build, for a machine that cannot carry six.
 */

import { once } from 'node:events';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { MINUTE_MS } from '../src/io/base/lib/time/durations.ts';
import { buildFromGit, LAST_RELEASE } from '../test/released/from-git.ts';
import { Cluster, startNode } from './cluster/members.ts';
import { inScratch, kill, progress, until } from './cluster/process.ts';
import { BUNDLED_MAIN } from './cluster/program.ts';
import { residentMbOverTime, stallsAlone } from './footprint/alone.ts';
import { costOfLoad, type Cost } from './footprint/cost.ts';
import { configFor } from './footprint/load.ts';
import { fillToLimit } from './soak/at-limit.ts';
import { Receiver } from './storm/receiver.ts';

/** The targets for a member that is alone. */
const ALONE_MAX = { ratio: 1.2, stallMs: 100 };
const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: { against: TEXT, members: TEXT, only: TEXT, minutes: TEXT, 'snapshot-mb': TEXT },
  strict: false,
});
const RELEASE = String(values.against ?? LAST_RELEASE);
const measureMs = Number(values.minutes ?? (values.only === 'alone' ? 60 : 10)) * MINUTE_MS;
const memberCount = values.members === '1' ? 1 : 3;
const snapshotMb = Number(values['snapshot-mb'] ?? 2_000);
if (!(measureMs > 0 && snapshotMb >= 100)) {
  process.stderr.write('--minutes needs a number above 0, and --snapshot-mb a number from 100\n');
  process.exit(2);
}
if ((values.only ?? 'cluster') === 'cluster') await compareWithRelease();
if ((values.only ?? 'limit') === 'limit') await inScratch(compareAtLimit);
if (values.only === 'alone') await compareAlone();

async function compareWithRelease(): Promise<void> {
  const theirMain = await inScratch((folder) => buildFromGit(process.cwd(), RELEASE, () => folder));
  // The speed of a virtual machine drifts within minutes, so both clusters are measured at the same time.
  const [ours, theirs] = await Promise.all([
    costOfCluster(BUNDLED_MAIN, measureMs),
    theirMain === null ? null : costOfCluster(theirMain, measureMs),
  ]);
  const row = (what: string, key: keyof Cost, digits: number): void => {
    const ratio = theirs === null ? '' : (ours[key] / theirs[key]).toFixed(2);
    printRow(what, ours[key].toFixed(digits), theirs?.[key].toFixed(digits) ?? '', ratio);
  };
  printRow('THE ORDINARY LOAD', 'MEASURED', RELEASE, 'RATIO');
  row('cores, all members together', 'cores', 3);
  row('syncs a second, each member', 'syncsPerSecond', 1);
  row('GB written a day, each member', 'gbWrittenPerDay', 1);
  row('resident MB, each member', 'residentMb', 0);
  row('ms from a reading to its webhook', 'latencyMs', 0);
  console.log(JSON.stringify({ bench: 'footprint', release: RELEASE, ours, theirs }));
}

function costOfCluster(main: string, ms: number): Promise<Cost> {
  progress(`${memberCount} members of ${main}`);
  return withReceiver((receiver) =>
    inScratch(async (folder) => {
      const cluster = await Cluster.start(folder, configFor(receiver), [], memberCount, main);
      return costOfLoad(cluster.members, receiver, ms).finally(() => cluster.stop());
    }),
  );
}

async function compareAtLimit(folder: string): Promise<void> {
  progress(`filling a directory with ${snapshotMb} MB of snapshots`);
  const filled = path.join(folder, 'filled');
  await mkdir(filled);
  await withReceiver(async (receiver) => {
    const cluster = await Cluster.start(filled, configFor(receiver), [], 1, BUNDLED_MAIN);
    const { child } = await cluster.leader();
    child.kill('SIGTERM');
    await once(child, 'exit');
  });
  const { limitBytes, retention } = await fillToLimit(path.join(filled, 'n1'), snapshotMb);
  const copy = path.join(folder, 'copy');
  await cp(filled, copy, { recursive: true });
  const [atLimit, below] = await Promise.all([
    gbWrittenPerDay(filled, retention),
    gbWrittenPerDay(copy, retention.replace(/[^,]+$/, `${Math.ceil((2 * limitBytes) / 1e6)}MB`)),
  ]);
  printRow('ONE NODE', 'AT LIMIT', 'BELOW', 'RATIO');
  printRow('GB written a day', atLimit.toFixed(1), below.toFixed(1), (atLimit / below).toFixed(2));
  console.log(JSON.stringify({ bench: 'footprint', snapshotMb, limit: { atLimit, below } }));
}

async function compareAlone(): Promise<void> {
  const stalls = await withReceiver(stallsAlone);
  // A process takes more memory while the machine is busy, so both clusters are measured at the same time.
  const [aloneMb, memberMb] = await Promise.all([
    withReceiver((receiver) => residentMbOverTime(receiver, measureMs, true)),
    withReceiver((receiver) => residentMbOverTime(receiver, measureMs, false)),
  ]);
  const ratio = Math.max(...aloneMb) / (memberMb.reduce((sum, mb) => sum + mb) / memberMb.length);
  printRow('A MEMBER THAT IS ALONE', 'MEASURED', 'TARGET');
  printRow('resident MB over time, alone', aloneMb.map(Math.round).join(' '));
  printRow('the same with a majority', memberMb.map(Math.round).join(' '));
  printRow('highest alone, to the mean of a member', ratio.toFixed(2), `≤ ${ALONE_MAX.ratio}`);
  printRow(
    'longest stall until it pages, in ms',
    stalls.longestMs.toFixed(0),
    `< ${ALONE_MAX.stallMs}`,
  );
  printRow('longest garbage collection, in ms', stalls.longestGcMs.toFixed(0));
  console.log(JSON.stringify({ bench: 'footprint', alone: { memberMb, aloneMb, stalls } }));
  if (ratio > ALONE_MAX.ratio || stalls.longestMs >= ALONE_MAX.stallMs) process.exitCode = 1;
}

function gbWrittenPerDay(folder: string, retention: string): Promise<number> {
  return withReceiver(async (receiver) => {
    const config = path.join(folder, 'tocsin.yml');
    await writeFile(config, configFor(receiver));
    const files = { folder, config, main: BUNDLED_MAIN };
    const node = await startNode(files, 'n1', ['--retention', retention]);
    try {
      await until(async () => (await node.status()).ready);
      return (await costOfLoad([node], receiver, measureMs)).gbWrittenPerDay;
    } finally {
      await kill(node.child);
    }
  });
}

async function withReceiver<T>(use: (receiver: Receiver) => Promise<T>): Promise<T> {
  const receiver = await Receiver.start();
  return use(receiver).finally(() => receiver.stop());
}

function printRow(what: string, ...cells: readonly string[]): void {
  console.log([what.padEnd(40), ...cells.map((cell) => cell.padEnd(10))].join(' ').trimEnd());
}
