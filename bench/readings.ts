/**
 * `npm run bench -- readings [--hours=3]` measures how long it takes to plot one series from a log with 4,700 readings
 * a second. At that rate, two weeks of log take 20 GB.
 *
 * The first plot reads the series from the log. Then rollups of all series are built in the background, and later plots
 * are read from the rollups. Prints one JSON line, with times in milliseconds.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { RollupFiles } from '../src/io/daemon/app/history/rollup-files.ts';
import { readingsOf } from '../src/io/replay/readings/readings.ts';
import { minutesIn } from '../src/io/replay/readings/segment-readings.ts';
import { openRecording } from '../src/io/replay/recording/recording.ts';
import { brotliCompressor } from '../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../src/io/storage/disk/real-disk.ts';
import { encodeBatch } from '../src/log/codec.ts';
import { openLog } from '../src/log/open-log.ts';

const SERIES = 47_000;
/** Each series has a reading every ten seconds, and ten entries are made in a second. */
const ENTRIES_PER_ROUND = 100;
const ROUND_MS = 10_000;
const BEGIN = 1_700_000_000_000;
const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;

const { values } = parseArgs({ options: { hours: { type: 'string', default: '3' } } });
const hours = Number(values.hours);
const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-bench-'));
try {
  await record();
  console.log(JSON.stringify(await measure()));
} finally {
  await rm(folder, { recursive: true, force: true });
}

async function record(): Promise<void> {
  const disk = await createRealDisk({ directory: path.join(folder, 'log') });
  const opened = await openLog(
    { clusterId: 'bench', nodeId: 'bench', create: true },
    { disk, digest: nodeDigest, compressor: brotliCompressor },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  const { log } = opened;
  const count = SERIES / ENTRIES_PER_ROUND;
  // Some minutes more, so that the end of the range is in a closed segment.
  const entries = ((hours + 0.1) * HOUR_MS * ENTRIES_PER_ROUND) / ROUND_MS;
  let waiting: Promise<void> = Promise.resolve();
  for (let index = 1; index <= entries; index++) {
    const first = ((index - 1) % ENTRIES_PER_ROUND) * count;
    const ids = Int32Array.from({ length: count }, (_, i) => first + i);
    const readings = Float64Array.from(
      ids,
      (id) => Math.round(1_000 * Math.sin(index / 900 + id)) / 10,
    );
    const at = BEGIN + (index * ROUND_MS) / ENTRIES_PER_ROUND;
    const data = encodeBatch({
      at,
      commands: [{ kind: 'observe', source: 'carbon', names: [], ids, values: readings }],
    });
    waiting = log.append({ entries: [{ term: 1, index, type: 1, data }] });
    if (index % 256 === 0) await waiting;
  }
  await waiting;
  await log.compressClosed();
  await log.close();
}

async function measure(): Promise<object> {
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  const { recording } = opened;
  const rollups = new RollupFiles(path.join(folder, 'readings'), 1024 ** 3);
  const memory = { begins: new Map(), found: new Map() };
  const committedIndex = Infinity;
  const plot = (id: number) => {
    const series = { name: '', id, owns: () => true };
    return readingsOf(
      recording,
      { series, from: BEGIN, to: BEGIN + hours * HOUR_MS, stepMs: MINUTE_MS },
      { rollups, ...memory, committedIndex, onProgress: () => undefined },
    );
  };
  const first = await timed(() => plot(7));
  const again = await timed(() => plot(7));
  const rollUp = await timed(async () => {
    for (let next = rollups.takeWanted(); next !== null; next = rollups.takeWanted()) {
      await rollups.save(next, await minutesIn(recording, next, () => undefined));
    }
  });
  const other = await timed(() => plot(4_321));
  await recording.close();
  const { length: segments } = recording.segments;
  return { bench: 'readings', hours, segments, first, again, rollUp, other };
}

async function timed(
  work: () => Promise<unknown>,
): Promise<{ readonly ms: number; cpuMs: number }> {
  const [beganMs, used] = [performance.now(), process.cpuUsage()];
  await work();
  const { system, user } = process.cpuUsage(used);
  return {
    ms: Math.round(performance.now() - beganMs),
    cpuMs: Math.round((user + system) / 1_000),
  };
}
