/**
 * Writes the data directory of a busy node through the real fold: 30,000 series that report every 10 seconds. A third of
 * the series are under checks with windows, and two series begin an incident each minute.
 */

import path from 'node:path';
import type { Command } from '../../src/commands/command.ts';
import { timesField } from '../../src/commands/input/observe.ts';
import { SeededRandom } from '../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { readConfig } from '../../src/io/config/read.ts';
import { delivering } from '../../src/io/replay/what-if/outcome-models.ts';
import { VirtualLeader } from '../../src/io/replay/what-if/virtual-leader.ts';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../src/io/storage/disk/real-disk.ts';
import { openSnapshotStore } from '../../src/io/storage/snapshots/open.ts';
import { decodeBatch, encodeBatch } from '../../src/log/codec.ts';
import type { LogEntry } from '../../src/log/entry.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { freezeStates } from '../../src/projections/fold/state/transaction.ts';
import { EMPTY_CONFIG } from '../../src/raft/confchange.ts';
import { LAST_RELEASE, RELEASES } from '../../test/released/from-git.ts';

const START = Date.parse('2026-01-05T00:00:00Z');
const METRICS = 30;
const SERIES = 1_000 * METRICS;
const ENTRY_MS = 100;
const READINGS_PER_ENTRY = 300;
export const READINGS_PER_MINUTE = (READINGS_PER_ENTRY * 60_000) / ENTRY_MS;
/** The reducer version of the release that the benchmarks compare with. */
const REDUCERS = RELEASES[LAST_RELEASE].reducers;

/** The window function of each of the first metrics. The other metrics have plain checks. */
const WINDOWS = ['avg', 'avg', 'avg', 'avg', 'avg', 'avg', 'max', 'min', 'rate', 'rate'];
const CHECKS = Array.from({ length: METRICS }, (_, i) => {
  const value = i < WINDOWS.length ? `, value: '${WINDOWS[i]}(series, 5m)'` : '';
  return `{name: Check${i}, series: 'hosts.*.m${i}', above: 90, for: 1m${value}}`;
});
const FILE = `
route: {receiver: team, group_by: [alertname]}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [${CHECKS.join(', ')}]
`;

/** Returns the time that many minutes after the start of the log, as a command line takes it. */
export function minuteText(minutes: number): string {
  return new Date(START + minutes * 60_000).toISOString();
}

export async function logIn(folder: string): Promise<Log> {
  const disk = await createRealDisk({ directory: path.join(folder, 'log') });
  const opened = await openLog(
    { clusterId: 'bench', nodeId: 'bench', create: true },
    { disk, digest: nodeDigest, compressor: brotliCompressor },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  return opened.log;
}

/** Writes `minutes` of log, with a snapshot after each of the minutes in `snapshotsAt`. */
export async function writeBusyLog(
  folder: string,
  minutes: number,
  snapshotsAt: readonly number[],
): Promise<void> {
  freezeStates(false);
  const read = readConfig(FILE, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const log = await logIn(folder);
  const opened = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
  if (!opened.ok) throw new Error(opened.message);
  const projection = new Projection(INITIAL_STATE);
  const entries: LogEntry[] = [];
  let index = 0;
  const folded = {
    get state(): State {
      return projection.state;
    },
    append(at: number, commands: readonly Command[]): void {
      const data = encodeBatch({ at, commands });
      entries.push({ term: 1, index: ++index, type: 1, data });
      projection.apply(index, decodeBatch(data));
    },
  };
  const leader = new VirtualLeader(
    { node: 'bench', integrationTypes: new Set(['webhook']) },
    { log: folded, localTimeIn, outcomes: delivering() },
  );
  folded.append(START, [
    { kind: 'reducers', version: REDUCERS },
    { ...read.command, kind: 'config' },
  ]);
  leader.start(START);
  const readingsAt = senders();
  for (let minute = 1, at = START; minute <= minutes; minute++) {
    while (at < START + minute * 60_000) {
      leader.advanceTo((at += ENTRY_MS));
      folded.append(at, [readingsAt(at)]);
    }
    await log.append({ entries: entries.splice(0) });
    if (!snapshotsAt.includes(minute)) continue;
    const chain = Buffer.from((await log.chainAt(index)) ?? []).toString('hex');
    const config = { index: 0, confState: { ...EMPTY_CONFIG, voters: [log.identity.nodeId] } };
    const head = {
      reducerVersion: REDUCERS,
      clusterId: 'bench',
      index,
      term: 1,
      at,
      chain,
      config,
    };
    await opened.store.save(projection.keep(), head);
  }
  await log.compressClosed();
  await log.close();
  await opened.store.close();
}

/** Returns a function that gives the readings of the next entry. */
function senders(): (at: number) => Command {
  const random = new SeededRandom(1);
  const counters = new Float64Array(SERIES);
  const highUntil = new Float64Array(SERIES);
  let sent = 0;
  return (at) => {
    if (at % 30_000 === 0)
      highUntil[Math.floor(random.next() * SERIES)] = at + random.next() * 600_000;
    const isNew = sent < SERIES;
    const ids = Array.from({ length: READINGS_PER_ENTRY }, () => sent++ % SERIES);
    const valueOf = (id: number): number => {
      const level =
        (at < (highUntil[id] ?? 0) ? 200 : 20) + Math.round(3_000 * random.next()) / 100;
      if (WINDOWS[id % METRICS] !== 'rate') return level;
      return (counters[id] = (counters[id] ?? 0) + Math.round(10 * level));
    };
    return {
      kind: 'observe',
      source: 'carbon',
      names: isNew ? ids.map((id) => `hosts.h${Math.floor(id / METRICS)}.m${id % METRICS}`) : [],
      ids: Int32Array.from(ids, (id, i) => (isNew ? -1 - i : id)),
      values: Float64Array.from(ids, valueOf),
      ...timesField(ids.map(() => at - (at % 1_000))),
    };
  };
}
