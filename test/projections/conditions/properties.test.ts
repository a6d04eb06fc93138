/** Random expression checks under random histories: the fold against the naive evaluator, and through reloads. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelValue, type Labels } from '../../../src/commands/labels.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { valueOf } from '../../../src/projections/fold/alerting/alerts/values.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { compileFormula } from '../../../src/projections/fold/sources/conditions/formula.ts';
import { STEP } from '../../../src/projections/fold/sources/legacy/header.ts';
import { seriesGenerationOf } from '../../../src/projections/fold/sources/series/series-ids.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { rowAt } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { listeningTime } from '../../../src/projections/fold/state/time/gaps.ts';
import { checkState } from '../../support/invariants/state.ts';
import { check, config, expressionCheck } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { thorough } from '../../support/thorough.ts';
import { sketches, steps, type Step } from './arbitraries.ts';
import { NaiveCheck, type Sketch } from './naive-check.ts';

const START = Date.parse('2026-01-05T00:00:00Z');
const TICK_MS = 100;
const OTHER = expressionCheck({
  name: 'Other',
  series: { a: 'a.<k>' },
  value: 'sum(a, 9s)',
  above: 99,
});

/** A log with an entry for each step and each deadline, and no notifications. */
class History {
  readonly log: Uint8Array[] = [];
  /** `+1000 firing x/critical`, of the random check. */
  readonly events: string[] = [];
  projection = new Projection(INITIAL_STATE);
  now = START;
  #config: Config;

  constructor(first: Config, version: number) {
    this.#config = first;
    this.append({ kind: 'reducers', version });
    this.apply(first);
  }

  get listened(): number {
    return listeningTime(this.projection.state.facts, this.now);
  }

  apply(model: Config): void {
    this.#config = model;
    this.append({ kind: 'config', origin: '', source: '', externalUrl: null, config: model });
  }

  append(command: Command): void {
    const batch = { at: this.now, commands: [command] };
    for (const each of this.projection.apply(this.log.push(encodeBatch(batch)), batch)) {
      if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
      if (labelValue(each.labels, 'alertname') !== 'Random') continue;
      this.events.push(`+${this.now - START} ${each.kind} ${nameOf(each.labels)}`);
    }
    checkState(this.projection.state);
  }

  /** Calls `passed` at each tick and each deadline of a silence. */
  take(step: Step, passed: () => void = () => {}): void {
    const { projection } = this;
    switch (step.is) {
      case 'readings': {
        const all = step.values.map(([name]) => name);
        const names = [...new Set(all)].filter((name) => projection.seriesId(name) < 0);
        const generation = seriesGenerationOf(projection.state.facts);
        return this.append({
          kind: 'observe',
          ...(generation === 0 ? {} : { generation }),
          source: 'carbon',
          names,
          ids: Int32Array.from(all, (name) =>
            names.includes(name) ? -1 - names.indexOf(name) : projection.seriesId(name),
          ),
          values: Float64Array.from(step.values, ([, value]) => value),
        });
      }
      case 'silence':
        for (const end = this.now + step.ms; this.now < end; passed()) {
          const dueAt = nextTimer(projection.state.foldTimers);
          this.now = Math.max(this.now, Math.min(dueAt, this.now - (this.now % TICK_MS) + TICK_MS));
          if (dueAt <= this.now) this.append({ kind: 'clock' });
        }
        return;
      case 'gap':
        this.now += step.ms;
        return this.append({ kind: 'lead', node: 'a', previousAt: this.now - step.ms });
      case 'forget': {
        const ids = Int32Array.of(projection.seriesId(step.series)).filter((id) => id >= 0);
        if (ids.length > 0) this.append({ kind: 'forgetSeries', ids, knownUntil: this.now });
        return;
      }
      case 'snapshot':
        this.projection = new Projection(reloaded(projection.state));
        return;
      case 'other reload': {
        const before = this.#config.expressionChecks ?? [];
        const after = before[0] === OTHER ? before.slice(1) : [OTHER, ...before];
        return this.apply({ ...this.#config, expressionChecks: after });
      }
    }
  }

  /** The values of the firing alerts of the random check, by name. */
  firing(): ReadonlyMap<string, number | null> {
    const { state } = this.projection;
    return new Map(
      [...entries(state.alerts)]
        .filter(([, { origin, resolved }]) => origin?.check === 'Random' && !resolved)
        .map(([, alert]) => [nameOf(alert.labels), valueOf(state, alert)]),
    );
  }
}

function nameOf(labels: Labels): string {
  const [series, capture, severity] = ['series', 'k', 'severity'].map((name) =>
    labelValue(labels, name),
  );
  return `${series}${capture}/${severity}`;
}

/** Returns how many alerts began or ended. */
function compare(sketch: Sketch, all: readonly Step[], version: number): number {
  const { check: random } = sketch;
  const history = new History(config({ expressionChecks: [random] }), version);
  const nameOfLevel = (key: string, level: number): string =>
    `${key}/${random.levels[level]?.severity ?? ''}`;
  const expected: string[] = [];
  const naive = new NaiveCheck(sketch, START, (event, key, level) =>
    expected.push(`+${history.now - START} ${event} ${nameOfLevel(key, level)}`),
  );
  const isOverSeries = JSON.stringify([sketch.value, sketch.when]).includes('across');
  const judgedAt = new Map<string, number>();
  // The fold may choose when the second of an instance begins, but not skip a change after it.
  const mayJudge = (key: string): boolean => {
    if (!random.isNamed || !isOverSeries) return true;
    const [[, row] = []] = [...entries(history.projection.state.instances)].filter(
      ([, each]) => each.checkId === checkId && each.captures.join() === key,
    );
    const before = judgedAt.get(key) ?? 0;
    const after = row?.judgedAt ?? NaN;
    judgedAt.set(key, after);
    if (after !== before && after < before + 1_000) throw new Error(`${key} is judged too often`);
    return after !== before || history.now >= after + 1_000;
  };
  const [checkId] = Object.values(history.projection.state.facts.checkIds);
  const tick = (): void => {
    for (const key of judgedAt.keys()) if (!naive.instances.has(key)) judgedAt.delete(key);
    naive.tick(history.listened, mayJudge);
    const firing = history.firing();
    for (const { hasValue, key, levels, value } of naive.instances.values()) {
      for (const level of levels.keys()) {
        const shown = firing.get(nameOfLevel(key, level));
        if (hasValue && shown !== undefined && shown !== value) {
          throw new Error(`at +${history.now - START} ${key} has ${shown} and not ${value}`);
        }
      }
    }
  };
  tick();
  for (const step of [...all, { is: 'silence', ms: 12_000 } as const]) {
    history.take(step, tick);
    if (step.is === 'gap' && step.ms > 10_000) naive.resumptions.push(history.listened);
    if (step.is === 'forget' && history.projection.seriesId(step.series) < 0)
      naive.forget(step.series);
    // A series outlasts its expiry only while an alert may report that its readings are missing.
    else if (step.is === 'forget')
      expect([history.firing().size > 0, JSON.stringify(sketch)]).toEqual([
        true,
        expect.stringMatching(/"noData":"fire"|missing/),
      ]);
    for (const [name, value] of step.is === 'readings' ? step.values : []) {
      const id = history.projection.seriesId(name);
      const foldSteps = Object.fromEntries(
        (rowAt(history.projection.state.tracks, id) ?? [])
          .filter((track) => track.checkId === checkId)
          .map(({ input, samples }) => [random.inputs[input]?.name ?? '', samples[STEP] ?? 0]),
      );
      naive.read(name, id, { at: history.listened, logTime: history.now, value, foldSteps });
    }
    tick();
  }
  expect(history.events.toSorted()).toEqual(expected.toSorted());
  if (all.some((step) => step.is === 'snapshot')) {
    expect(pageBytes(history.projection.state)).toEqual(pageBytes(fold(history.log).state));
  }
  return expected.length;
}

describe('random expression checks', () => {
  const histories = fc.array(steps, { maxLength: 40, size: 'max' });

  const withoutSteps = sketches.filter(({ check: each }) => {
    const compiled = compileFormula(each);
    return !each.isNamed && compiled.ok && compiled.formula.shortestWindowMs === Infinity;
  });

  it.each([
    ['under reducer version 9', 9, sketches],
    ['without steps', REDUCERS_MAX, withoutSteps],
  ])(
    '%s fire and resolve when the naive evaluator does, with its values',
    async (_, version, checks) => {
      const numRuns = thorough(5_000, 40);
      let events = 0;
      await fc.assert(
        fc.property(
          checks,
          histories,
          (sketch, all) => void (events += compare(sketch, all, version)),
        ),
        { numRuns },
      );
      expect(events).toBeGreaterThan(numRuns / 2);
    },
    600_000,
  );

  it('keep their invariants through reloads and an upgrade, and leave no row behind', async () => {
    const plain = fc.constantFrom({ above: 1 }, { above: 1, for: '2s' }, { missing: '2s' });
    const configs = fc.oneof(
      { arbitrary: sketches.map((each) => config({ expressionChecks: [each.check] })), weight: 3 },
      plain.map((each) => config({ checks: [check({ name: 'Random', series: 'a.*', ...each })] })),
    );
    const eras = fc.array(fc.tuple(configs, fc.array(steps, { maxLength: 10, size: 'max' })), {
      minLength: 2,
      maxLength: 6,
    });
    await fc.assert(
      fc.property(eras, fc.nat(2), (all, upgraded) => {
        const history = new History(config(), 9);
        for (const [era, [model, own]] of all.entries()) {
          if (era === upgraded) history.append({ kind: 'reducers', version: REDUCERS_MAX });
          history.apply(model);
          for (const step of own) history.take(step);
        }
        expect(pageBytes(history.projection.state)).toEqual(pageBytes(fold(history.log).state));
        history.apply(config());
        const { instances, tracks } = history.projection.state;
        expect([tracks, instances.size, history.firing().size]).toEqual([{}, 0, 0]);
      }),
      { numRuns: thorough(2_000, 25) },
    );
  }, 600_000);
});
