/** A change of one definition costs what its own series cost, and what is carried over to the next state is exact. */

import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import type { DefinitionChange } from '../../../src/commands/config/definitions.ts';
import { checkStatuses } from '../../../src/io/service/queries/checks/check-status.ts';
import { inhibitionRulesOf } from '../../../src/projections/decisions/suppressors/inhibition-rules.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import {
  alertCountOf,
  alertCounts,
  checksByName,
  checksNamed,
  checksWatching,
  seriesCountOf,
  seriesCounts,
} from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { summarizeFullPages } from '../../../src/projections/fold/sources/series/name-summaries.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { checksOf } from '../../../src/projections/fold/state/match/checks.ts';
import { GlobIndex } from '../../../src/projections/fold/state/match/glob-index.ts';
import { FIRST_DEFINED_ROUTE } from '../../../src/projections/fold/state/match/own-routes.ts';
import {
  allRoutes,
  configOf,
  routeAt,
  routesOf,
  routingOf,
} from '../../../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { listChanges } from '../../../src/projections/fold/state/store/list-changes.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { BreachCount } from '../../../src/projections/views/memory/breach-bytes.ts';
import { growthBy, growthByDefine } from '../../../src/projections/views/memory/reload-growth.ts';
import { check, config, expressionCheck } from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import { thorough } from '../../support/thorough.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

/** A fold, with what a node computes around a change. */
class History {
  readonly #projection = new Projection(INITIAL_STATE);
  readonly #bytes = new BreachCount();
  #index = 0;

  constructor(file: Parameters<typeof config>[0]) {
    this.fold({ kind: 'reducers', version: REDUCERS_MAX });
    this.fold({ kind: 'config', origin: 'a', source: '', externalUrl: null, config: config(file) });
  }

  get state(): State {
    return this.#projection.state;
  }

  fold(command: Command): void {
    this.#projection.fold(++this.#index, { at: 1_000 * this.#index, commands: [command] });
  }

  read(names: readonly string[], value: number): void {
    const ids = Int32Array.from(names, (_, i) => -1 - i);
    const values = new Float64Array(names.length).fill(value);
    this.fold({ kind: 'observe', source: 'carbon', names, ids, values });
  }

  bytes() {
    const checks = checksOf(this.state.config, this.state.facts);
    return runToCompletion(
      this.#bytes.of(this.state, checks, () => this.#projection.watchers(checks)),
    );
  }
}

function rowsFor(work: () => unknown): number {
  const before = rowsVisited();
  work();
  return rowsVisited() - before;
}

const KINDS = {
  plain: (name: string, series: string) => check({ name, series }),
  missing: (name: string, series: string) => check({ name, series, missing: '5m' }),
  windowed: (name: string, series: string) =>
    expressionCheck({ name, series, value: 'avg(series, 1m)', above: 90 }),
  named: (name: string, series: string) =>
    expressionCheck({
      name,
      series: { a: series, b: 'a.*.*' },
      value: 'max(a) + count(b)',
      above: 90,
    }),
};

describe('among 400 checks and 20,000 series of others', () => {
  const times = <Item>(length: number, item: (i: number) => Item): Item[] =>
    Array.from({ length }, (_, i) => item(i));
  let history: History;

  beforeAll(() => {
    history = new History({
      checks: times(200, (i) => KINDS.plain(`P${i}`, `app.p${i}.*`)),
      expressionChecks: times(200, (i) => KINDS.windowed(`W${i}`, `app.w${i}.*`)),
    });
    history.read(['a.b.c', 'a.b.d'], 95);
    history.read(
      times(20_000, (i) => `app.p${i % 200}.host${i}`),
      0,
    );
    history.bytes();
    runToCompletion(seriesCounts(history.state));
    runToCompletion(summarizeFullPages(history.state.series));
    history.fold(define(put(KINDS.plain('First', 'first.*'))));
  });

  it.each(Object.entries(KINDS))('a %s check reads and indexes only its own', (_, make) => {
    const indexed = vi.spyOn(GlobIndex.prototype, 'add');
    const changes = ['a.b.*', '*.b.*', 'a.b.c'].map((each) => put(make('Own', each), ownRoute()));
    for (const change of [...changes, remove('checks', 'Own')]) {
      indexed.mockClear();
      const rows = {
        admission: rowsFor(() => runToCompletion(growthByDefine([change], history.state))),
        fold: rowsFor(() => history.fold(define(change))),
        status: rowsFor(() =>
          checksNamed(history.state, 'Own').map((own) =>
            runToCompletion(runToCompletion(checkStatuses(history.state, 0, 0))(own)),
          ),
        ),
        budget: rowsFor(() => history.bytes()),
        metrics: rowsFor(() => runToCompletion(seriesCounts(history.state))),
      };
      expect(Object.entries(rows).filter(([, count]) => count > 300)).toEqual([]);
      expect(indexed.mock.calls.length).toBeLessThan(20);
    }
    indexed.mockRestore();
  });

  it('the inhibition rules are not compiled again', () => {
    const rules = () =>
      runToCompletion(
        inhibitionRulesOf(configOf(history.state).command.config, history.state.reducers.version),
      );
    const before = rules();
    history.fold(define(put(KINDS.plain('First', 'second.*'))));
    expect(rules()).toBe(before);
  });
});

it('the index of patterns does not grow with those that are gone', () => {
  const history = new History({ checks: [check()] });
  const lineages = new Set<object>();
  for (let i = 0; i < 600; i++) {
    history.fold(define(put(KINDS.plain('Own', `own${i}.*`))));
    lineages.add(checksOf(history.state.config, history.state.facts).index.lineage);
  }
  expect(lineages.size).toBe(3);
});

it('routes are indexed again only after many changes, and are those of a new process', () => {
  const history = new History({});
  const names = Array.from({ length: 40 }, (_, i) => `C${i}`);
  const own = (name: string) => put(KINDS.plain(name, 'a.*'), ownRoute());
  history.fold(define(...names.map(own)));
  const positions = Array.from({ length: 90 }, (_, i) => FIRST_DEFINED_ROUTE + i);
  const routesIn = (applied: Config) => {
    const routing = routingOf(applied);
    return [
      allRoutes(routing).map(({ index }) => index),
      positions.map((position) => routeAt(routing, position)?.key),
      names.map((name) => routesOf(routing, ['alertname', name]).map(({ index }) => index)),
    ];
  };
  let indexed = 0;
  for (const change of names.flatMap((name) => [remove('checks', name), own(name)])) {
    history.fold(define(change));
    const { config: applied } = configOf(history.state).command;
    if (routingOf(applied).defined.base === null) indexed++;
    expect(routesIn(applied)).toEqual(routesIn(structuredClone(applied)));
  }
  expect(indexed).toBe(2);
});

it('the changes of a list turn the one into the other', async () => {
  const list = fc.shuffledSubarray([1, 2, 3, 4, 5, 6]);
  await fc.assert(
    fc.property(list, list, (before, after) => {
      const { added, removed } = listChanges(before, after);
      expect(before.filter((each) => !removed.includes(each))).toEqual(
        after.filter((each) => !added.includes(each)),
      );
    }),
    { seed: 1 },
  );
});

it('counts that are carried through changes equal the counts of a new process, also for earlier states', async () => {
  const NAMES = ['a.b.c', 'a.b.d', 'a.x.c', 'b.b.c', 'a.b', 'a.b.c;dc=eu.1', 'a.b.c;dc=us;os=x'];
  const PATTERNS = ['a.b.*', '*.b.*', 'a.b.c', '{a,b}.*.c', 'a.b.c;dc=eu.1', 'a.*.c;dc=*', 'z.*'];
  const name = fc.constantFrom('A', 'B', 'C');
  const step = fc.oneof(
    fc
      .tuple(fc.constantFrom(...Object.values(KINDS)), name, fc.constantFrom(...PATTERNS))
      .map(([make, own, pattern]): DefinitionChange => put(make(own, pattern))),
    name.map((own) => remove('checks', own)),
    fc.record({ names: fc.subarray(NAMES), value: fc.constantFrom(0, 95) }),
  );
  const census = (state: State) => {
    const series = runToCompletion(seriesCounts(state));
    const alerts = runToCompletion(alertCounts(state));
    const counts = [...checksByName(state).values()].flat().map((each) => {
      const own = runToCompletion(seriesCountOf(each, state.series));
      expect(series(each.id).all).toBe(own.all);
      expect(runToCompletion(alertCountOf(each, state))).toEqual(
        alerts.get(each.id) ?? { pending: 0, firing: 0 },
      );
      return own.byInput.map((count, i) => [count, series(each.id).byInput[i] ?? 0]);
    });
    return {
      counts,
      watching: NAMES.map((each) => checksWatching(state, each).map(({ id }) => id)),
    };
  };
  // So many that a new process counts by names, and not by patterns.
  const many = Array.from({ length: 20 }, (_, i) => `f${i}`);
  const file = {
    checks: many.map((each) => KINDS.plain(each, `${each}.*`)),
    expressionChecks: many.map((each) => KINDS.windowed(`w${each}`, `${each}.*`)),
  };
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 12 }), (steps) => {
      const history = new History(file);
      const seen = steps.map((each) => {
        const before = history.state;
        if ('names' in each) history.read(each.names, each.value);
        else history.fold(define(each));
        const fresh = structuredClone(history.state);
        if (!('names' in each)) {
          expect(runToCompletion(growthByDefine([each], before)).breaches).toEqual(
            runToCompletion(growthBy(configOf(fresh).command.config, before)).breaches,
          );
        }
        const checks = checksOf(fresh.config, fresh.facts);
        const { present, worst } = runToCompletion(new BreachCount().of(fresh, checks, () => []));
        expect(history.bytes()).toMatchObject({ present, worst });
        const expected = census(fresh);
        expect(census(history.state)).toEqual(expected);
        return { state: history.state, expected };
      });
      for (const { expected, state } of seen) expect(census(state)).toEqual(expected);
    }),
    { seed: 1, numRuns: thorough(12, 5) },
  );
});
