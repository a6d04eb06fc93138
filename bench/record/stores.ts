/**
 * Generates the recordings that `npm run bench -- record` reads: weeks of a busy node, and a storm in which everything
 * fires. The same seed gives the same entries.
 */

import type { Command } from '../../src/commands/command.ts';
import type { Observe } from '../../src/commands/input/observe.ts';
import { SeededRandom } from '../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { delivering } from '../../src/io/replay/what-if/outcome-models.ts';
import { VirtualLeader } from '../../src/io/replay/what-if/virtual-leader.ts';
import { check, config, receiver, route } from '../../test/support/scenario-config.ts';
import { RecordWriter } from './record-writer.ts';

export const BEGIN = Date.parse('2026-01-05T00:00:00Z');
const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

const CLUSTER = { node: 'n1', integrationTypes: new Set(['webhook']) };

/** Readings of a number of series in turn, of which one in a hundred crosses the threshold. */
class Readings {
  readonly #count: number;
  readonly #random: SeededRandom;
  readonly #values: Float64Array;
  #next = 0;

  constructor(count: number, seed: number) {
    this.#count = count;
    this.#random = new SeededRandom(seed);
    this.#values = Float64Array.from({ length: count }, () => 20 + 50 * this.#random.next());
  }

  take(size: number): Observe {
    const first = this.#next;
    const isNew = first < this.#count;
    this.#next += size;
    const ids = new Int32Array(size);
    const values = new Float64Array(size);
    const names: string[] = [];
    for (let i = 0; i < size; i++) {
      const id = (first + i) % this.#count;
      const isNamed = isNew && first + i < this.#count;
      if (isNamed) names.push(`servers.web-${id}.cpu.user`);
      ids[i] = isNamed ? -names.length : id;
      values[i] = this.#valueOf(id);
    }
    return { kind: 'observe', source: 'carbon', names, ids, values };
  }

  /** A random walk below the threshold, with two decimals as in real data. */
  #valueOf(id: number): number {
    const chance = this.#random.next();
    if (chance < CROSSING / 2) return 95;
    const before = this.#values[id] as number;
    const walked = Math.round(100 * Math.min(89, Math.max(1, before + 4 * chance - 2))) / 100;
    this.#values[id] = walked;
    return walked;
  }
}

/** The share of readings that change something: each that crosses is back with the next one. */
const CROSSING = 0.01;

function configuration(model: Parameters<typeof config>[0]): Command {
  return {
    kind: 'config',
    origin: 'bench.yml',
    source: '',
    externalUrl: null,
    config: config(model),
  };
}

/** `entries` of ten readings each, spread over two weeks. */
export async function writeEntries(folder: string, entries: number): Promise<void> {
  const writer = await RecordWriter.open({ folder, snapshotMs: HOUR_MS });
  writer.append(BEGIN, [
    configuration({ checks: [check({ series: 'servers.*.cpu.user', for: '1h' })] }),
  ]);
  const readings = new Readings(1_000, 1);
  for (let i = 1; i < entries; i++) {
    writer.append(BEGIN + Math.floor((i * 14 * DAY_MS) / entries), [readings.take(10)]);
    await writer.breathe();
  }
  await writer.close();
}

/** When the busy hour of {@link writeWeeks} begins. */
export const BUSY_AT = BEGIN + 5 * DAY_MS + 7 * HOUR_MS;

/** Two weeks of a quiet log with one hour in which `busyReadings` come. */
export async function writeWeeks(folder: string, busyReadings: number): Promise<void> {
  const writer = await RecordWriter.open({
    folder,
    snapshotMs: HOUR_MS,
    segmentBytesMax: 512 * 1_024,
  });
  writer.append(BEGIN, [
    configuration({ checks: [check({ series: 'servers.*.cpu.user', for: '1h' })] }),
  ]);
  const readings = new Readings(20_000, 2);
  const busyMs = (HOUR_MS * BATCH) / busyReadings;
  for (let at = BEGIN + SECOND_MS; at < BEGIN + 14 * DAY_MS;) {
    const isBusy = at >= BUSY_AT && at < BUSY_AT + HOUR_MS;
    writer.append(Math.floor(at), [readings.take(isBusy ? BATCH : QUIET)]);
    await writer.breathe();
    at += isBusy ? busyMs : 5 * MINUTE_MS;
  }
  await writer.close();
}

/** Readings in an entry of a busy node, and of a quiet one. */
const BATCH = 4_096;
const QUIET = 2_000;

/** The time from which on {@link writeStorm} has only a few entries. */
export const STORM_OVER_AT = BEGIN + HOUR_MS;

/** So many alerts fire in two groups, and go on firing while little else happens. */
export async function writeStorm(folder: string, alerts: number): Promise<void> {
  const writer = await RecordWriter.open({ folder, snapshotMs: HOUR_MS });
  const leader = new VirtualLeader(CLUSTER, {
    log: writer,
    localTimeIn,
    outcomes: delivering(40),
  });
  const append = async (at: number, ...commands: readonly Command[]): Promise<void> => {
    leader.advanceTo(at);
    writer.append(at, commands);
    await writer.flush();
  };
  const checks = ['web', 'db'].map((team) =>
    check({ name: `High-${team}`, series: `servers.${team}-*.cpu`, labels: { team } }),
  );
  writer.append(BEGIN, [
    configuration({
      route: route({ by: ['team'], wait: '30s', interval: '5m', repeat: '4h' }),
      receivers: [receiver('team')],
      checks,
    }),
  ]);
  leader.start(BEGIN);
  const size = 10_000;
  for (let first = 0; first < alerts; first += size) {
    const count = Math.min(size, alerts - first);
    const names = Array.from(
      { length: count },
      (_, i) => `servers.${i % 2 === 0 ? 'web' : 'db'}-${first + i}.cpu`,
    );
    const at = BEGIN + 1 + first / size;
    await append(
      at,
      observed(names, (i) => -1 - i, 95),
    );
  }
  // Single alerts recover and fire again, as in any storm; each changes a group of all.
  for (let i = 1; i <= 20; i++) {
    const at = STORM_OVER_AT + i * 20 * SECOND_MS;
    await append(
      at,
      observed([], () => Math.floor(i / 2), i % 2 === 1 ? 10 : 95),
    );
  }
  leader.advanceTo(STORM_OVER_AT + 10 * MINUTE_MS);
  await writer.close();
}

function observed(names: readonly string[], id: (i: number) => number, value: number): Observe {
  const ids = Int32Array.from({ length: Math.max(1, names.length) }, (_, i) => id(i));
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids,
    values: new Float64Array(ids.length).fill(value),
  };
}
