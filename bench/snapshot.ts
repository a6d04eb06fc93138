/**
 * Measures a snapshot after 1 % of 1,000,000 series have changed. The same run measures a full snapshot of that state,
 * and a bare synced write. Prints a table, and one JSON line for each case.
 *
 * Processor time includes the threads of LevelDB. On a busy machine it is more reliable than elapsed time.
 *
 * A series changes by entering a breach, which writes a row and a timer. In the first case the changed series are
 * adjacent, as when a rack fails. In the second case they are spread over all pages, which is the worst case.
 */

import { closeSync, fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import type { Command } from '../src/commands/command.ts';
import type { Config } from '../src/commands/config/config.ts';
import type { SnapshotStore, SnapshotWritten } from '../src/io/base/ports/snapshots.ts';
import { openSnapshotStore } from '../src/io/storage/snapshots/open.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { REDUCER_VERSION } from '../src/projections/fold/state/tables/reducers.ts';
import { EMPTY_CONFIG } from '../src/raft/confchange.ts';
import { check, config } from '../test/support/scenario-config.ts';

const SERIES = Number(process.env['SERIES'] ?? 1_000_000);
const CHANGED = SERIES / 100;
const BATCH = 50_000;
/** Measured rounds of each case; the median counts. */
const ROUNDS = 5;
const START_MS = 1_767_571_200_000;

const CASES: readonly (readonly [name: string, series: (i: number) => number])[] = [
  ['together', (i) => i],
  ['spread', (i) => i * 100],
];

const base = new Projection(INITIAL_STATE);
let index = 0;
apply(base, {
  kind: 'config',
  origin: 'bench',
  source: '',
  externalUrl: null,
  config: configuration(),
});
for (let from = 0; from < SERIES; from += BATCH) apply(base, firstReadings(from));

for (const [name, series] of CASES) {
  const ids = Array.from({ length: CHANGED }, (_, i) => series(i));
  const rounds: Round[] = [];
  // The first round warms the compiler up and is not counted.
  for (let i = 0; i <= ROUNDS; i++) rounds.push(await round(ids));
  report(name, rounds.slice(1));
}

interface Round {
  /** The longest time for which the event loop was held during the saves. */
  readonly heldMs: number;
  readonly full: Written;
  readonly changed: Written;
  /** One write of as many bytes as changed, and its sync. */
  readonly syncMs: number;
}

interface Written extends SnapshotWritten {
  readonly cpuMs: number;
}

/** A new store, a full snapshot, 1 % of changes, another snapshot. */
async function round(ids: readonly number[]): Promise<Round> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-bench-'));
  const opened = await openSnapshotStore({ folder });
  if (!opened.ok) throw new Error(opened.message);
  const projection = new Projection(base.keep());
  const full = await measured(() => save(opened.store, projection));
  apply(projection, readings(ids));
  const changed = await measured(() => save(opened.store, projection));
  await opened.store.close();
  const syncMs = bareSyncMs(path.join(folder, 'bare'), changed.written.bytesWritten);
  rmSync(folder, { recursive: true });
  return {
    full: full.written,
    changed: changed.written,
    heldMs: Math.max(full.heldMs, changed.heldMs),
    syncMs,
  };
}

function bareSyncMs(file: string, bytes: number): number {
  const fd = openSync(file, 'w');
  const began = performance.now();
  writeSync(fd, new Uint8Array(bytes));
  fdatasyncSync(fd);
  const tookMs = performance.now() - began;
  closeSync(fd);
  return tookMs;
}

async function measured(
  run: () => Promise<SnapshotWritten>,
): Promise<{ written: Written; heldMs: number }> {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  // Begins with an idle loop, so that what was done before the save is not counted.
  await setTimeout(20);
  delay.enable();
  const before = process.cpuUsage();
  const written = await run();
  const { user, system } = process.cpuUsage(before);
  delay.disable();
  return { written: { ...written, cpuMs: (user + system) / 1e3 }, heldMs: delay.max / 1e6 };
}

function report(name: string, rounds: readonly Round[]): void {
  const full = typical(rounds.map((each) => each.full));
  const changed = typical(rounds.map((each) => each.changed));
  const loopHeldMs = Math.round(median(rounds.map((each) => each.heldMs)));
  const syncMs = median(rounds.map((each) => each.syncMs));
  const line = (label: string, { tookMs, cpuMs, bytesWritten, chunksWritten }: Written): string =>
    [
      label.padEnd(22),
      `${tookMs.toFixed(0)} ms`.padStart(9),
      `${cpuMs.toFixed(0)} ms of a core`.padStart(18),
      `${(bytesWritten / 1e6).toFixed(2)} MB`.padStart(10),
      `${chunksWritten} chunks`.padStart(13),
    ].join('');
  const percent = (part: number, whole: number): string => `${((100 * part) / whole).toFixed(2)} %`;
  const timeShare = percent(changed.tookMs, full.tookMs);
  const cpuShare = percent(changed.cpuMs, full.cpuMs);
  const byteShare = percent(changed.bytesWritten, full.bytesWritten);
  console.log(line(`${SERIES} series, full`, full));
  console.log(line(`1 % changed, ${name}`, changed));
  console.log(
    `  of the time ${timeShare}, of the processor time ${cpuShare}, of the bytes ${byteShare}; ` +
      `a bare synced write of the same bytes takes ${syncMs.toFixed(1)} ms; event loop held ${loopHeldMs} ms at most`,
  );
  console.log(
    JSON.stringify({
      bench: 'snapshot',
      name,
      series: SERIES,
      timeShare,
      cpuShare,
      byteShare,
      syncMs,
      loopHeldMs,
    }),
  );
}

/** All rounds write the same; their times are medians. */
function typical(written: readonly Written[]): Written {
  const [first] = written;
  if (first === undefined) throw new Error('nothing was measured');
  const tookMs = median(written.map((each) => each.tookMs));
  return { ...first, tookMs, cpuMs: median(written.map((each) => each.cpuMs)) };
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

function save(store: SnapshotStore, projection: Projection): Promise<SnapshotWritten> {
  const zeros = '00'.repeat(32);
  return store.save(projection.keep(), {
    reducerVersion: REDUCER_VERSION,
    clusterId: 'bench',
    index: ++index,
    term: 1,
    at: START_MS,
    chain: zeros,
    config: { index: 0, confState: { ...EMPTY_CONFIG, voters: ['node'] } },
  });
}

function apply(projection: Projection, command: Command): void {
  projection.apply(++index, { at: START_MS + index, commands: [command] });
}

function firstReadings(from: number): Command {
  const count = Math.min(BATCH, SERIES - from);
  const names = Array.from({ length: count }, (_, i) => nameOf(from + i));
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return { kind: 'observe', source: 'bench', names, ids, values: new Float64Array(count).fill(1) };
}

/** Breaches with values of their own, so that no two pages are alike. */
function readings(ids: readonly number[]): Command {
  const values = Float64Array.from(ids, (id) => 90 + (((id + 1) * 0.618_033_988_749_895) % 10));
  return { kind: 'observe', source: 'bench', names: [], ids: Int32Array.from(ids), values };
}

function nameOf(i: number): string {
  return `servers.web-${Math.floor(i / 100)}.cpu.core${i % 100}.user`;
}

function configuration(): Config {
  return config({
    receivers: [{ name: 'team', integrations: [] }],
    checks: [check({ series: 'servers.*.cpu.*.user', for: '5m' })],
  });
}
