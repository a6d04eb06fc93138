/**
 * `npm run bench -- soak [--minutes=60] [--from=FOLDER] …` runs a node on a copy of the aged installation, whose flags
 * it also takes. The node receives 3,000 readings a second and some alerts, and History is open. `--from` names an
 * installation that has already been written.
 *
 * Each minute, it prints what the node holds. The run fails if memory, descriptors or threads do not level off, if a
 * request fails, or if a reading is dropped. The disk is only shown, because the log grows until its retention ends.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import path from 'node:path';
import { MINUTE_MS } from '../src/io/lib/time/durations.ts';
import { readInstallation } from '../src/io/sample/installation.ts';
import { freezeStates } from '../src/projections/transaction.ts';
import { cachedInstallation, copyInstallation } from './aged/cache.ts';
import { readAgedFlags, refuse } from './aged/flags.ts';
import { cpuSeconds, inScratch, pause } from './cluster/process.ts';
import { withNode, type RunningNode } from './history/running-node.ts';
import { Load } from './soak/load.ts';
import { folderMb, HEAP_PROBE, usageOf, type Usage } from './soak/usage.ts';

const SAMPLES_PER_MINUTE = 20;
/** A shorter run is not judged, because windows and caches are still filling. */
const JUDGED_MINUTES_MIN = 30;
/**
 * A figure has levelled off if its lowest value rises by at most this much from the middle third of the run to the last
 * third. Only the lowest values are comparable, because minutes can pass between two full garbage collections.
 */
const RISES_MAX: Usage = { residentMb: 25, heapMb: 5, buffersMb: 5, descriptors: 2, threads: 1 };
const FIGURES = Object.keys(RISES_MAX) as (keyof Usage)[];
const FOLDERS = ['log', 'snapshots', 'journal'];
const NTFY_CONFIRMATION = '{"id":"1","event":"message"}';

const { isFresh, options, own } = readAgedFlags(['minutes', 'from']);
const minutes = Number(own('minutes') ?? 2);
if (!Number.isInteger(minutes) || minutes < 1) refuse('--minutes needs a whole number from 1 on');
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
  await withNode(copy, (node) => soak(node, copy.dataDir), HEAP_PROBE);
});
receiver.close();

async function soak(node: RunningNode, dataDir: string): Promise<void> {
  const load = new Load(node, options.series);
  const rows: Usage[] = [];
  printRow(['minute', ...FIGURES, ...FOLDERS.map((name) => `${name}Mb`), 'cpuSeconds']);
  while (rows.length < minutes) {
    const secondsBefore = cpuSeconds(node.child);
    const usage = await lowestOfMinute(node);
    rows.push(usage);
    const disk = FOLDERS.map((name) => folderMb(path.join(dataDir, name)));
    const seconds = cpuSeconds(node.child) - secondsBefore;
    printRow([rows.length, ...FIGURES.map((figure) => usage[figure]), ...disk, seconds]);
  }
  load.stop();
  const { failures, readings } = load;
  const dropped = await droppedReadings(node);
  console.log(`\n${readings} readings, ${dropped} dropped; ${notifications} notifications`);
  for (const failure of new Set(failures)) console.log(`FAILED: ${failure}`);
  if (dropped > 0 || failures.length > 0) process.exitCode = 1;
  if (minutes >= JUDGED_MINUTES_MIN) judge(rows);
  else console.log(`Growth was not judged: that needs --minutes=${JUDGED_MINUTES_MIN} or more.`);
  const counts = { readings, dropped, notifications, failures: failures.length };
  console.log(JSON.stringify({ bench: 'soak', minutes, ...counts, last: rows.at(-1) }));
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
