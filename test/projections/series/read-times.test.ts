/** The coarse time of the last reading of each series, and the times of the edits of checks. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { checksByName } from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { seriesGenerationOf } from '../../../src/projections/fold/sources/series/series-ids.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { unknownCounts, InstanceStatuses } from '../../../src/projections/views/census/unknown.ts';
import { thorough } from '../../support/thorough.ts';

const MINUTE_MS = 60_000;

function fileWith(checks: string): ApplyConfig {
  const source = `route: {receiver: team}\nreceivers: [{name: team}]\nchecks: [${checks}]`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

const above = (limit: number): ApplyConfig => fileWith(`{name: C, series: 's.*', above: ${limit}}`);

/** A member that folds everything, beside one that restarts before each entry and so has no cache. */
class History {
  readonly running = new Projection(INITIAL_STATE);
  restarted = INITIAL_STATE;
  at = Date.UTC(2026, 0, 5);
  #index = 0;

  constructor(version = REDUCERS_MAX) {
    this.fold({ kind: 'reducers', version }, above(1));
  }

  fold(...commands: readonly Command[]): void {
    const batch = { at: this.at, commands };
    this.running.fold(++this.#index, batch);
    const fresh = new Projection(this.restarted);
    fresh.fold(this.#index, batch);
    this.restarted = fresh.state;
  }

  /** Healthy readings of the series with these numbers. */
  readings(numbers: readonly number[]): Command {
    const names: string[] = [];
    const ids = numbers.map((number) => {
      const id = this.running.seriesId(`s.${number}`);
      return id >= 0 ? id : -names.push(`s.${number}`);
    });
    return {
      kind: 'observe',
      source: 'carbon',
      names,
      ids: Int32Array.from(ids),
      values: new Float64Array(ids.length),
      generation: seriesGenerationOf(this.running.state.facts),
    };
  }

  verdict(number: number): string | undefined {
    const { state } = this.running;
    const [check] = checksByName(state).get('C') ?? [];
    const id = this.running.seriesId(`s.${number}`);
    return check && new InstanceStatuses(state, this.at).ofSeries(check, id);
  }
}

const SERIES = Array.from({ length: 70 }, (_, i) => i);

describe('read times', () => {
  it('tell exactly which series were read since an edit, on a running and on a restarted member', async () => {
    const some = fc.shuffledSubarray(SERIES, { minLength: 1 });
    const step = fc.record({
      passMs: fc.constantFrom(0, 0, 1, 4 * MINUTE_MS, 16 * MINUTE_MS),
      before: some,
      change: fc.constantFrom('none', 'none', 'edit', 'forget'),
      after: fc.oneof(fc.constant([]), some),
    });
    const property = fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const history = new History();
      /** The time of the last reading of each series; null if an edit came after it. */
      const readAt = new Map<number, number | null>();
      let limit = 1;
      for (const { after, before, change, passMs } of steps) {
        history.at += passMs;
        history.fold(history.readings(before));
        for (const number of before) readAt.set(number, history.at);
        const commands: Command[] = [];
        let later = after;
        if (change === 'edit') {
          commands.push(above(++limit));
          for (const number of readAt.keys()) readAt.set(number, null);
        } else if (change === 'forget') {
          const ids = Int32Array.from(before, (number) => history.running.seriesId(`s.${number}`));
          commands.push({ kind: 'forgetSeries', ids, knownUntil: history.at });
          for (const number of before) readAt.delete(number);
          later = after.filter((number) => !before.includes(number));
        }
        history.fold(...commands, history.readings(later));
        for (const number of later) readAt.set(number, history.at);
        let unknown = 0;
        for (const [number, at] of readAt) {
          const verdict = history.verdict(number);
          if (verdict !== 'ok') unknown++;
          if (at === null) expect(verdict).toBe('not-evaluated');
          else if (history.at - at <= 10 * MINUTE_MS) expect(verdict).toBe('ok');
          else if (history.at - at > 15 * MINUTE_MS) expect(verdict).toBe('no-value');
        }
        const [counted] = runToCompletion(
          unknownCounts(history.running.state, history.at),
        ).unknown.values();
        expect(counted?.count ?? 0).toBe(unknown);
      }
      expect(history.restarted).toEqual(history.running.state);
    });
    await fc.assert(property, { numRuns: thorough(2_000, 30) });
  });

  it('are written once in a period, in one row for 32 series', () => {
    const history = new History();
    history.fold(history.readings(SERIES));
    const { state } = history.running;
    history.at += MINUTE_MS;
    history.fold(history.readings(SERIES));
    expect(history.running.state.readTimes).toBe(state.readTimes);
    history.at += 5 * MINUTE_MS;
    history.fold(history.readings(SERIES.toReversed()));
    const rows = Array.from(rowsOf(history.running.state.readTimes), ([, row]) => row.length);
    expect(rows).toEqual([2, 2, 2]);
  });

  it('do not age while no node listens', () => {
    const history = new History();
    history.fold(history.readings([0]));
    const previousAt = history.at;
    history.at += 60 * MINUTE_MS;
    history.fold({ kind: 'lead', node: 'n1', previousAt });
    expect(history.verdict(0)).toBe('ok');
  });

  it('end with their series, and edits end with their check', () => {
    const history = new History();
    history.fold(history.readings([0]));
    history.fold({ kind: 'forgetSeries', ids: Int32Array.of(0), knownUntil: history.at });
    history.fold(fileWith(''));
    expect([history.restarted.readTimes, history.restarted.checkEdits]).toEqual([{}, {}]);
  });
});

describe('in version 8', () => {
  it('nothing is recorded, so after the switch a series is unknown until its next reading', () => {
    const history = new History(8);
    history.fold(history.readings([0, 1]), above(2));
    expect([history.restarted.readTimes, history.restarted.checkEdits]).toEqual([{}, {}]);
    expect(history.verdict(0)).toBe('ok');
    history.fold({ kind: 'reducers', version: 9 }, history.readings([1]));
    expect([history.verdict(0), history.verdict(1)]).toEqual(['not-evaluated', 'ok']);
  });
});

it.for([
  ['is made again at once for 5,000 plain series', '', false],
  ['is reused for 5,000 series with a window', "value: 'avg(series, 5m)', ", true],
] as const)('the count of unknown instances %s', ([, value, isReused]) => {
  const history = new History();
  history.fold(fileWith(`{name: C, series: 's.*', ${value}above: 1}`));
  history.fold(history.readings(Array.from({ length: 5_000 }, (_, i) => i)));
  const countAfter = (ms: number) =>
    runToCompletion(unknownCounts(history.running.state, history.at + ms));

  const first = countAfter(0);

  expect(countAfter(100) === first).toBe(isReused);
  expect(countAfter(1_000)).not.toBe(first);
});
