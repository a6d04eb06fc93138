/**
 * `npm run bench -- soak [--minutes=60] [--snapshot-mb=2000] [--from=FOLDER] …` runs a node on a copy of the aged
 * installation, whose flags it also takes. The copy is filled up to its size limit, with `--snapshot-mb` of snapshots.
 * The node receives 3,000 readings a second and some alerts, and History is open. `--from` names an installation that
 * has already been written.
 *
 * Each minute, it prints what the node holds and has written. The run fails if a request fails, if a reading is
 * dropped, or if the directory exceeds its limit. A long run also fails if memory, descriptors, threads or the bytes
 * written do not level off, if the node writes too much, or if it hardly ever had to free space.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import path from 'node:path';
import { DAY_MS, MINUTE_MS } from '../src/io/base/lib/time/durations.ts';
import { readInstallation } from '../src/io/tools/sample/installation.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { cachedInstallation, copyInstallation } from './aged/cache.ts';
import { readAgedFlags, refuse } from './aged/flags.ts';
import { cpuSeconds, inScratch, pause } from './cluster/process.ts';
import { withNode, type RunningNode } from './history/running-node.ts';
import { fillToLimit } from './soak/at-limit.ts';
import { DiskWatch } from './soak/disk-watch.ts';
import { Load } from './soak/load.ts';
import { folderBytes, HEAP_PROBE, usageOf, writtenBytes, type Usage } from './soak/usage.ts';

const SAMPLES_PER_MINUTE = 20;
/** A shorter run is not judged, because windows and caches are still filling. */
const JUDGED_MINUTES_MIN = 30;
/**
 * A figure has levelled off if its lowest value rises by at most this much from the middle third of the run to the last
 * third. Only the lowest values are comparable, because minutes can pass between two full garbage collections.
 */
const RISES_MAX: Usage = { residentMb: 25, heapMb: 5, buffersMb: 5, descriptors: 2, threads: 1 };
const FIGURES = Object.keys(RISES_MAX) as (keyof Usage)[];
/**
 * The last third of the run may write this much more than the middle third. LevelDB writes in bursts of about 100 MB,
 * and a third has only a few of them.
 */
const WRITTEN_RISE_MB_MAX = 300;
/** Twice what a node may write below its size limit. */
const WRITTEN_GB_A_DAY_MAX = 24;
/** A run in which the node freed space less often has not tested the size limit. */
const CUTS_MIN = 3;
const MB = 1_000_000;
const FOLDERS = ['log', 'snapshots', 'journal'];
const NTFY_CONFIRMATION = '{"id":"1","event":"message"}';

const { isFresh, options, own } = readAgedFlags(['minutes', 'snapshot-mb', 'from']);
const minutes = Number(own('minutes') ?? 2);
if (!Number.isInteger(minutes) || minutes < 1) refuse('--minutes needs a whole number from 1 on');
const snapshotMb = Number(own('snapshot-mb') ?? 2_000);
if (!(snapshotMb >= 100 && snapshotMb <= 6_000))
  refuse('--snapshot-mb needs a number from 100 to 6000');
const from = own('from');

freezeStates(false);
const original = await (from === undefined
  ? cachedInstallation(options, isFresh)
  : readInstallation(from));
let notifications = 0;
const receiver = createServer((request, response) => {
  notifications++;
  request.resume().on('end', () => response.end(NTFY_CONFIRMATION));
});
await once(receiver.listen(options.port, '127.0.0.1'), 'listening').catch((error: Error) =>
  refuse(`the receiver cannot listen (${error.message}); choose another --port`),
);
await inScratch(async (folder) => {
  const copy = await copyInstallation(original, `${folder}/aged`);
  const { limitBytes, retention } = await fillToLimit(copy.dataDir, snapshotMb);
  const extras = { flags: ['--retention', retention], probe: HEAP_PROBE };
  await withNode(copy, (node) => soak(node, copy.dataDir, limitBytes), extras);
});
receiver.close();

async function soak(node: RunningNode, dataDir: string, limitBytes: number): Promise<void> {
  const load = new Load(node, options.series);
  const watch = new DiskWatch(dataDir);
  const rows: Usage[] = [];
  const writtenMb: number[] = [];
  const folders = FOLDERS.map((name) => `${name}Mb`);
  printRow(['minute', ...FIGURES, ...folders, 'writtenMb', 'cpuSeconds']);
  while (rows.length < minutes) {
    const secondsBefore = cpuSeconds(node.child);
    const writtenBefore = writtenBytes(node.child);
    const usage = await lowestOfMinute(node);
    rows.push(usage);
    const disk = FOLDERS.map((name) => folderBytes(path.join(dataDir, name)) / MB);
    const written = (writtenBytes(node.child) - writtenBefore) / MB;
    writtenMb.push(written);
    const seconds = cpuSeconds(node.child) - secondsBefore;
    printRow([rows.length, ...FIGURES.map((figure) => usage[figure]), ...disk, written, seconds]);
  }
  load.stop();
  watch.stop();
  const { failures, readings } = load;
  const dropped = await droppedReadings(node);
  console.log(`\n${readings} readings, ${dropped} dropped; ${notifications} notifications`);
  for (const failure of new Set(failures)) console.log(`FAILED: ${failure}`);
  if (dropped > 0 || failures.length > 0) process.exitCode = 1;
  const { cuts, peakBytes } = watch;
  const gbADay = (sumOf(writtenMb) / 1_000 / minutes) * (DAY_MS / MINUTE_MS);
  const sizes = `${Math.ceil(peakBytes / MB)} MB of its limit of ${limitBytes / MB} MB`;
  check(peakBytes <= limitBytes, `the directory took at most ${sizes}`);
  if (minutes >= JUDGED_MINUTES_MIN) {
    check(cuts >= CUTS_MIN, `the node freed space ${cuts} times; the minimum is ${CUTS_MIN}`);
    judgeWrites(writtenMb, gbADay);
    judge(rows);
  } else {
    console.log(`Growth and writes were not judged: that needs --minutes=${JUDGED_MINUTES_MIN}.`);
  }
  const counts = { readings, dropped, notifications, failures: failures.length };
  const disk = { cuts, gbADay, limitBytes, peakBytes };
  console.log(JSON.stringify({ bench: 'soak', minutes, ...counts, ...disk, last: rows.at(-1) }));
}

/** Prints a finding, and fails the run unless `isGood`. */
function check(isGood: boolean, finding: string): void {
  console.log(`${isGood ? 'ok' : 'FAILED'}: ${finding}`);
  if (!isGood) process.exitCode = 1;
}

function judgeWrites(writtenMb: readonly number[], gbADay: number): void {
  check(
    gbADay <= WRITTEN_GB_A_DAY_MAX,
    `the node wrote ${gbADay.toFixed(1)} GB a day; the maximum is ${WRITTEN_GB_A_DAY_MAX}`,
  );
  const third = Math.floor(writtenMb.length / 3);
  const middle = Math.round(sumOf(writtenMb.slice(-2 * third, -third)));
  const last = Math.round(sumOf(writtenMb.slice(-third)));
  check(
    last - middle <= WRITTEN_RISE_MB_MAX,
    `the node wrote ${middle} MB in the middle third and ${last} MB in the last third; ` +
      `that may rise by ${WRITTEN_RISE_MB_MAX} MB`,
  );
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0);
}

/** Returns the lowest sample of each figure in the next minute. The lowest sample contains the least garbage. */
async function lowestOfMinute({ child }: RunningNode): Promise<Usage> {
  const lowest = { ...(await usageOf(child)) };
  for (let sample = 0; sample < SAMPLES_PER_MINUTE; sample++) {
    await pause(MINUTE_MS / SAMPLES_PER_MINUTE);
    const usage = await usageOf(child);
    for (const figure of FIGURES) lowest[figure] = Math.min(lowest[figure], usage[figure]);
  }
  return lowest;
}

async function droppedReadings({ url }: RunningNode): Promise<number> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  const counts = [...metrics.matchAll(/^tocsin_observations_dropped_total\S* (\d+)/gm)];
  return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}

function judge(rows: readonly Usage[]): void {
  const third = Math.floor(rows.length / 3);
  console.log('\nThe lowest values of the middle third and of the last third:');
  printRow(['', 'middle', 'last', 'may rise by', '']);
  for (const figure of FIGURES) {
    const values = rows.map((row) => row[figure]);
    const middle = Math.min(...values.slice(-2 * third, -third));
    const last = Math.min(...values.slice(-third));
    const isLevel = last - middle <= RISES_MAX[figure];
    if (!isLevel) process.exitCode = 1;
    printRow([figure, middle, last, RISES_MAX[figure], isLevel ? 'level' : 'GROWS']);
  }
}

function printRow(cells: readonly (number | string)[]): void {
  const texts = cells.map((cell) => (typeof cell === 'string' ? cell : +cell.toFixed(1)));
  console.log(texts.map((text) => `${text}`.padStart(12)).join(''));
}
