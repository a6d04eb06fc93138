/**
 * Previews a check of 100 series over a day of the ordinary load, within the time limits of a node. The series belong
 * to 100 hosts, so each lies in a block of its own.
 *
 * Folding a day would take twenty minutes, so the directory has only a log, and the preview runs in this process. Its
 * limits count the processor time of all threads, so that other work on the machine does not decide the result.
 */

import path from 'node:path';
import type { Batch, Command } from '../../src/commands/command.ts';
import { DAY_MS } from '../../src/io/base/lib/time/durations.ts';
import { readPreviewed } from '../../src/io/config/definitions/previewed.ts';
import { readConfig } from '../../src/io/config/read.ts';
import { Previewer } from '../../src/io/replay/preview/previewer.ts';
import { endOf } from '../../src/io/replay/recording/range.ts';
import { limitedTo, openRecording } from '../../src/io/replay/recording/recording.ts';
import { previewQueryOf } from '../../src/io/service/queries/checks/preview-query.ts';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../src/io/storage/disk/real-disk.ts';
import { repack } from '../../src/log/by-series/repack.ts';
import { encodeBatch } from '../../src/log/codec.ts';
import { openLog } from '../../src/log/open-log.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { configOf } from '../../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import { configFor, INTERVAL_MS } from '../footprint/load.ts';
import { ENTRY_MS, senders } from '../past/ordinary-hour.ts';
import { THOROUGH } from './directories.ts';

const BEGINS_AT = Date.parse('2026-01-05T00:00:00Z');
/** Every 20th host. The series `cpu.1` of each has 15 digits. */
const SERIES = 'hosts.host-{0,*[02468]0}.cpu.1';
/** Entries are appended without waiting, but only this many at once. */
const WAITING_ENTRIES_MAX = 64;

export const CHECKS = {
  'a threshold': { series: SERIES, above: 90, for: '5m' },
  'avg(series, 5m)': { series: SERIES, value: 'avg(series, 5m)', above: 90 },
} as const;

function* batchesFor(ms: number): Generator<Batch> {
  const read = readConfig(configFor({ url: 'http://127.0.0.1:1/' }), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const first: readonly Command[] = [
    { kind: 'reducers', version: REDUCERS_MAX },
    { ...read.command, kind: 'config' },
  ];
  yield { at: BEGINS_AT, commands: first };
  const readingsUntil = senders({ beginsAt: BEGINS_AT });
  for (let at = BEGINS_AT + ENTRY_MS; at <= BEGINS_AT + ms; at += ENTRY_MS)
    yield { at, commands: [readingsUntil(at)] };
}

export async function writeDay(directory: string): Promise<void> {
  const disk = await createRealDisk({ directory: path.join(directory, 'log') });
  const opened = await openLog(
    { clusterId: 'bench', nodeId: 'bench', create: true },
    {
      disk,
      digest: nodeDigest,
      compressor: brotliCompressor,
      repack: (it) => repack(it, THOROUGH),
    },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  const { log } = opened;
  let index = 0;
  for (const batch of batchesFor(DAY_MS)) {
    const entry = { term: 1, index: ++index, type: 1, data: encodeBatch(batch) };
    const appended = log.append({ entries: [entry] });
    if (index % WAITING_ENTRIES_MAX === 0) await appended.then(() => log.compressClosed());
  }
  await log.append({ entries: [] });
  await log.compressClosed();
  for (const { sequence } of log.segments()) await log.repack(sequence);
  await log.close();
}

export interface DayPreview {
  readonly series: number;
  /** Whether the answer covers the whole day. */
  readonly isWhole: boolean;
  readonly seconds: number;
  readonly processorSeconds: number;
}

export async function previewDay(directory: string, check: object): Promise<DayPreview> {
  // The first round of readings creates all series, and the preview needs no more of the present state.
  const projection = new Projection(INITIAL_STATE);
  for (const [i, batch] of [...batchesFor(2 * INTERVAL_MS)].entries())
    projection.apply(i + 1, batch);
  const { state } = projection;
  const read = readPreviewed(
    { check: { ...check } },
    { applied: configOf(state).command, classicNames: false },
  );
  if (!read.ok) throw new Error(read.message);
  const query = runToCompletion(previewQueryOf(state, { ...read, from: '-24h', to: undefined }));
  const opened = await openRecording(directory);
  if (typeof query === 'string' || !opened.ok) throw new Error('there is nothing to preview');
  const { at: now, index: appliedIndex } = await endOf(opened.recording);
  const beganMs = performance.now();
  const used = process.cpuUsage();
  const elapsedMs = (): number => {
    const { system, user } = process.cpuUsage(used);
    return (user + system) / 1_000;
  };
  const moment = { appliedIndex, now, offsetMs: 0, listenedAt: now, elapsedMs };
  const result = await new Previewer().preview(
    limitedTo(opened.recording, appliedIndex),
    query,
    moment,
  );
  const seconds = (performance.now() - beganMs) / 1_000;
  const processorSeconds = elapsedMs() / 1_000;
  await opened.recording.close();
  if (!result.ok) throw new Error(result.message);
  const { from, series, to, truncated } = result.preview;
  const isWhole = !truncated && Date.parse(to) - Date.parse(from) >= DAY_MS;
  return { series, isWhole, seconds, processorSeconds };
}
