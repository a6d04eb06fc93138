/**
 * `npm run bench -- preview [--others=2000] [--every=10] [--kind=named]` measures how long it takes to preview a check
 * of 100 series over one day of log. Every series has a reading every `--every` seconds, and the log has one entry a
 * second.
 *
 * Prints one JSON line for each check, with times in milliseconds. `first` is the preview that reads the log, and
 * `again` is a second preview with another threshold.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { Command } from '../src/commands/command.ts';
import { readPreviewed } from '../src/io/config/definitions/previewed.ts';
import { Previewer } from '../src/io/replay/preview/previewer.ts';
import { limitedTo, openRecording } from '../src/io/replay/recording/recording.ts';
import { previewQueryOf } from '../src/io/service/queries/checks/preview-query.ts';
import { brotliCompressor } from '../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../src/io/storage/disk/real-disk.ts';
import { encodeBatch } from '../src/log/codec.ts';
import { openLog } from '../src/log/open-log.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { configOf } from '../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../src/projections/fold/state/store/interruptible.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { check, config } from '../test/support/scenario-config.ts';

const SERIES = 100;
const ENTRIES = 86_400;
const BEGIN = 1_700_000_000_000;

const CHECKS = {
  threshold: (above: number) => ({ series: 'web.*.cpu', above, for: '5m' }),
  missing: (minutes: number) => ({ series: 'web.*.cpu', missing: `${minutes}m` }),
  window: (above: number) => ({ series: 'web.*.cpu', value: 'avg(series, 5m)', above }),
  named: (above: number) => ({ series: { cpu: 'web.<host>.cpu' }, value: 'max(cpu, 5m)', above }),
};

const { values } = parseArgs({
  options: {
    others: { type: 'string', default: '2000' },
    every: { type: 'string', default: '10' },
    kind: { type: 'string' },
  },
});
const others = Number(values.others);
const every = Number(values.every);
const names = Array.from({ length: SERIES + others }, (_, i) =>
  i < SERIES ? `web.h${i}.cpu` : `db.h${i}.load`,
);
const checks = Array.from({ length: 1_000 }, (_, i) =>
  check({ name: `Load${i}`, series: `db.h${SERIES + i}.load`, above: 200 }),
);
const FIRST: readonly Command[] = [
  { kind: 'reducers', version: REDUCERS_MAX },
  { kind: 'config', origin: '', source: '', externalUrl: null, config: config({ checks }) },
  {
    kind: 'observe',
    source: 'carbon',
    names,
    ids: Int32Array.from(names, (_, i) => -1 - i),
    values: new Float64Array(names.length),
  },
];

freezeStates(false);
const projection = new Projection(INITIAL_STATE);
projection.apply(1, { at: BEGIN, commands: FIRST });
const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-bench-'));
try {
  await record();
  for (const [kind, written] of Object.entries(CHECKS)) {
    if ((values.kind ?? kind) !== kind) continue;
    const previewer = new Previewer();
    const first = await timed(previewer, written(90));
    const again = await timed(previewer, written(95));
    console.log(JSON.stringify({ bench: 'preview', kind, others, every, first, again }));
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}

/** Each series is above 90 about four times a day. */
function readingsAt(second: number): Command {
  const length = Math.ceil((names.length - (second % every)) / every);
  const ids = Int32Array.from({ length }, (_, i) => (second % every) + i * every);
  const readings = Float64Array.from(ids, (id) => Math.round(100 * Math.sin(second / 3_400 + id)));
  return { kind: 'observe', source: 'carbon', names: [], ids, values: readings };
}

async function record(): Promise<void> {
  const disk = await createRealDisk({ directory: path.join(folder, 'log') });
  const opened = await openLog(
    { clusterId: 'bench', nodeId: 'bench', create: true },
    { disk, digest: nodeDigest, compressor: brotliCompressor },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  const { log } = opened;
  for (let index = 1; index <= ENTRIES; index++) {
    const commands = index === 1 ? FIRST : [readingsAt(index)];
    const data = encodeBatch({ at: BEGIN + (index - 1) * 1_000, commands });
    const appended = log.append({ entries: [{ term: 1, index, type: 1, data }] });
    if (index % 256 === 0 || index === ENTRIES) await appended;
  }
  await log.compressClosed();
  await log.close();
}

async function timed(previewer: Previewer, written: Record<string, unknown>): Promise<object> {
  const beganMs = performance.now();
  const used = process.cpuUsage();
  const { state } = projection;
  const context = { applied: configOf(state).command, classicNames: false };
  const read = readPreviewed({ check: written }, context);
  if (!read.ok) throw new Error(read.message);
  const query = runToCompletion(previewQueryOf(state, { ...read, from: '-1d', to: undefined }));
  const opened = await openRecording(folder);
  if (typeof query === 'string' || !opened.ok) throw new Error('there is nothing to preview');
  const now = BEGIN + ENTRIES * 1_000;
  const result = await previewer.preview(limitedTo(opened.recording, ENTRIES), query, {
    appliedIndex: ENTRIES,
    now,
    offsetMs: 0,
    listenedAt: now,
    // The limits of time would hide a slow run.
    elapsedMs: () => 0,
  });
  await opened.recording.close();
  if (!result.ok) throw new Error(result.message);
  const { system, user } = process.cpuUsage(used);
  return {
    ms: Math.round(performance.now() - beganMs),
    cpuMs: Math.round((user + system) / 1_000),
    alerts: result.preview.alerts.length,
  };
}
