/**
 * Laws of the fold, for random histories. Every history also passes the numbered invariants of
 * test/support/scenario-invariants.ts after each of its entries.
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { decodeBatch, encodeBatch } from '../../src/log/codec.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { hasRule } from '../../src/projections/fold/state/fold-rules.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { rowsOf } from '../../src/projections/fold/state/store/paged-table.ts';
import { sizesOf, stateFrom } from '../../src/projections/fold/state/tables/snapshot-pages.ts';
import { check, config } from '../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../support/scenario-fold.ts';
import {
  calm,
  histories,
  LAW_VERSIONS,
  people,
  play,
  rules,
  trouble,
} from '../support/scenario-histories.ts';
import { Scenario } from '../support/scenario.ts';
import { thorough } from '../support/thorough.ts';

const anyHistory = histories(calm, people, rules, trouble);

/** The short run tries a fifth of the histories at an old version, whose rules no longer change. */
function runsAt(reducers: number, count: number): { readonly numRuns: number } {
  return { numRuns: thorough(10 * count, reducers === REDUCERS_MAX ? count : count / 5) };
}

describe.each(LAW_VERSIONS)(
  'by reducer version %i, the same log gives the same state',
  (reducers) => {
    it('page for page, however often it is folded', async () => {
      await fc.assert(
        fc.property(anyHistory, (actions) => {
          const scenario = play(actions, reducers);
          expect(pageBytes(fold(scenario.log).state)).toEqual(pageBytes(scenario.state));
        }),
        runsAt(reducers, 40),
      );
    });

    it('page for page, when a snapshot is taken and loaded at any entry', async () => {
      await fc.assert(
        fc.property(anyHistory, fc.nat(), (actions, at) => {
          const { log, state } = play(actions, reducers);
          const cut = at % (log.length + 1);
          const base = reloaded(fold(log.slice(0, cut)).state);
          expect(pageBytes(fold(log, cut, base).state)).toEqual(pageBytes(state));
        }),
        runsAt(reducers, 60),
      );
    });

    it('page for page, in a process with empty caches', async () => {
      const { log, state } = play(
        (await fc.sample(anyHistory, { numRuns: 20, seed: 7 })).flat(),
        reducers,
      );
      const worker = new Worker(new URL('fresh-fold.mjs', import.meta.url), { workerData: log });
      expect(await once(worker, 'message')).toEqual([pageBytes(state)]);
    });

    it('when two histories continue from one state: neither affects the other', () => {
      const watching = config({ checks: [check({ series: 'servers.*.cpu' })] });
      const base = new Scenario({ config: watching, reducers }).state;
      const readings = (name: string): Uint8Array =>
        encodeBatch({
          at: 1_900_000_000_000,
          commands: [
            {
              kind: 'observe',
              source: 'carbon',
              names: [name],
              ids: Int32Array.of(-1),
              values: Float64Array.of(99),
            },
          ],
        });
      // Both names get the id 0, and only one of them is watched.
      fold([readings('something.else')], 0, base);
      expect(fold([readings('servers.a.cpu')], 0, base).state.alerts.size).toBe(1);
    });
  },
);

describe.each(LAW_VERSIONS)('by reducer version %i, the state', (reducers) => {
  it('is restored from its pages, including its sizes', async () => {
    await fc.assert(
      fc.property(anyHistory, (actions) => {
        const { state } = play(actions, reducers);
        const again = reloaded(state);
        // Groups have their alerts in another order.
        expect(pageBytes(again)).toEqual(pageBytes(state));
        expect(reloaded(again)).toEqual(again);
        expect(sizesOf(again)).toEqual(sizesOf(state));
      }),
      runsAt(reducers, 30),
    );
  });

  it.each(['alerts', 'alerts/1', 'nonsense', 'foldTimers', 'config/1', ''])(
    'has no place for a page called %o',
    (path) => {
      expect(() => stateFrom([{ path, page: {} }])).toThrow(`page ${path} belongs to no part`);
    },
  );

  it('is frozen at all levels, so that a fold cannot change its input', async () => {
    await fc.assert(
      fc.property(anyHistory, (actions) => {
        expectFrozen(play(actions, reducers).state, 'state');
      }),
      runsAt(reducers, 20),
    );
  });

  it('folding changes no command', async () => {
    await fc.assert(
      fc.property(anyHistory, (actions) => {
        const projection = new Projection(INITIAL_STATE);
        play(actions, reducers).log.forEach((bytes, i) => {
          const batch = decodeBatch(bytes);
          projection.apply(i + 1, batch);
          expect(Buffer.from(encodeBatch(batch))).toEqual(Buffer.from(bytes));
        });
      }),
      runsAt(reducers, 20),
    );
  });
});

describe.each(LAW_VERSIONS)('by reducer version %i, readings', (reducers) => {
  const reading = fc.tuple(
    fc.constantFrom('servers.a.cpu', 'servers.b.cpu', 'x', 'y'),
    fc.constantFrom(10, 50, 85, 95),
  );

  it('of one time give the same state in one batch or in many', async () => {
    await fc.assert(
      fc.property(fc.array(reading, { maxLength: 30 }), fc.array(fc.nat(4)), (readings, sizes) => {
        const model = config({
          checks: [
            check({ above: 90, recover: 80, for: '1m' }),
            check({ name: 'Low', below: 20 }),
            check({ name: 'Silent', missing: '10m' }),
          ],
        });
        const joined = new Scenario({ config: model, reducers });
        joined.commit(observation(joined, readings));
        const split = new Scenario({ config: model, reducers });
        let rest = readings;
        for (const size of [...sizes, readings.length]) {
          split.commit(observation(split, rest.slice(0, size)));
          rest = rest.slice(size);
        }
        expect(pageBytes(split.state)).toEqual(pageBytes(joined.state));
      }),
      runsAt(reducers, 100),
    );
  });

  it('that change nothing return the same object', () => {
    const scenario = new Scenario({
      reducers,
      config: config({
        checks: [check({ above: 90, recover: 80 }), check({ name: 'N', missing: '10m' })],
      }),
    });
    scenario.readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 50, other: 1 }).at('0:40');
    // Every half minute, any reading records that the carbon stream still flows.
    scenario.reading('other', 1);
    const before = scenario.state;
    // The state of today keeps the newest reading of a series in breach.
    const breach = hasRule(reducers, 'newestValues') ? 95 : 85;
    scenario.readings({ 'servers.a.cpu': breach, 'servers.b.cpu': 89, other: 1e9 });
    expect(scenario.state).toBe(before);
  });

  it('of an id that was never assigned change nothing', () => {
    const scenario = new Scenario({
      config: config({ checks: [check({ series: '*' })] }),
      reducers,
    });
    // The first reading records that the carbon stream has begun.
    const before = scenario.reading('not.watched', 1).state;
    scenario.append({
      kind: 'observe',
      source: 'carbon',
      names: [],
      ids: Int32Array.of(1, 7, 2_147_483_647),
      values: Float64Array.of(99, 99, 99),
    });
    expect(scenario.state).toBe(before);
  });

  it('write one page, whatever the number of series', () => {
    const scenario = new Scenario({
      reducers,
      config: config({ checks: [check({ series: 's.*', above: 90, for: '1h' })] }),
    });
    const many = Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`s.${i}`, 95]));
    scenario.readings(many);
    const before = scenario.state;
    scenario.reading('s.3000', 50);
    const changed = Object.entries(scenario.state.breaches[0] ?? {}).filter(
      ([page, rows]) => rows !== before.breaches[0]?.[Number(page)],
    );
    expect(changed.map(([page]) => page)).toEqual(['2']);
    expect(scenario.state.series).toBe(before.series);
  });
});

function observation(
  scenario: Scenario,
  readings: readonly (readonly [string, number])[],
): Command {
  const known = new Map(Array.from(rowsOf(scenario.state.series), ([id, name]) => [name, id]));
  const names = [...new Set(readings.map(([name]) => name))].filter((name) => !known.has(name));
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids: Int32Array.from(readings.map(([name]) => known.get(name) ?? -1 - names.indexOf(name))),
    values: Float64Array.from(readings.map(([, value]) => value)),
  };
}

function expectFrozen(value: unknown, where: string): void {
  if (value === null || typeof value !== 'object') return;
  if (!Object.isFrozen(value)) throw new Error(`${where} is not frozen`);
  for (const [key, inner] of Object.entries(value)) expectFrozen(inner, `${where}.${key}`);
}
