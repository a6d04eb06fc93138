/**
 * The state is full: known series and alerts are updated, new ones are refused with the name of the
 * limit.
 */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import type { StateLimits } from '../../../../../src/commands/config/config.ts';
import type { Observe } from '../../../../../src/commands/input/observe.ts';
import { labelsFrom } from '../../../../../src/commands/labels.ts';
import type { Imported } from '../../../../../src/commands/notifications/imported.ts';
import type { LostReadings } from '../../../../../src/io/base/ports/ingest.ts';
import { Admission } from '../../../../../src/io/daemon/node/admission/admission.ts';
import type { MemoryPressure } from '../../../../../src/io/daemon/node/admission/memory-pressure.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import { rowsOf } from '../../../../../src/projections/fold/state/store/paged-table.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import {
  evaluationOf,
  ruleMonitors,
  type RuleResultSketch,
} from '../../../../support/rule-groups.ts';
import { config } from '../../../../support/scenario-config.ts';
import { Scenario } from '../../../../support/scenario.ts';
import { silence } from '../world.ts';

class World {
  readonly scenario: Scenario;
  readonly budget = {
    pressure: 'ample' as MemoryPressure,
    awaitsCollection: (): boolean => false,
    limitBytes: null,
    reserve: () => 0,
    release: () => undefined,
    shortfall: () => Promise.resolve(null),
  };
  isPruning = false;
  readonly clock = new HandClock(0);
  readonly proposed: Command[] = [];
  readonly offered: Observe[] = [];
  readonly lost: LostReadings[] = [];
  readonly refused: string[] = [];
  readonly admission: Admission;

  constructor(limits: Partial<StateLimits>, reducers = REDUCERS_MAX) {
    this.scenario = new Scenario({ config: null, reducers }).config(config(), limits);
    this.admission = new Admission(
      {
        clock: this.clock,
        budget: this.budget,
        state: () => this.scenario.state,
        time: () => ({ at: 0, offsetMs: 0 }),
        seriesId: (name) => this.#idOf(name),
        onRefused: (limit, count) => this.refused.push(`${limit} ${count}`),
      },
      {
        isPruning: () => this.isPruning,
        append: (commands) => {
          this.proposed.push(...commands);
          return Promise.resolve({ ok: true, index: 1, at: 1 });
        },
        offer: (readings) => this.offered.push(readings) > 0,
      },
    );
  }

  offer(...names: readonly string[]): boolean {
    return this.admission.admitReadings(readingsOf(names), (lost) => this.lost.push(lost));
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 10) {
      this.clock.advance(10);
      await setImmediate();
    }
  }

  #idOf(wanted: string): number {
    for (const [id, name] of rowsOf(this.scenario.state.series)) if (name === wanted) return id;
    return -1;
  }
}

function readingsOf(names: readonly string[]): Observe {
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return { kind: 'observe', source: 'carbon', names, ids, values: new Float64Array(names.length) };
}

const alert = (name: string): Command => ({
  kind: 'alerts',
  source: 'prometheus',
  alerts: [
    {
      labels: labelsFrom([['alertname', name]]),
      annotations: labelsFrom([]),
      generatorUrl: '',
      startsAt: 0,
      endsAt: 0,
    },
  ],
});

describe('while history is dropped for --retention', () => {
  it('alerts wait until that ends, and later ones do not overtake them', async () => {
    const world = new World({});
    world.isPruning = true;
    void world.admission.admit([alert('First')]);
    await world.pass(100);
    expect(world.proposed).toEqual([]);
    world.isPruning = false;
    void world.admission.admit([alert('Second')]);
    await world.pass(100);
    expect(world.proposed).toEqual([alert('First'), alert('Second')]);
  });

  it('alerts are accepted within a second, however long it takes', async () => {
    const world = new World({});
    world.isPruning = true;
    void world.admission.admit([alert('First')]);
    await world.pass(1_000);
    expect(world.proposed).toEqual([alert('First')]);
  });
});

it('alerts wait for a collection that may find the heap full, and are then judged by it', async () => {
  const world = new World({});
  world.budget.awaitsCollection = () => world.budget.pressure === 'ample';
  const answer = world.admission.admit([alert('First')]);
  await world.pass(100);
  world.budget.pressure = 'full';
  await world.pass(100);
  expect(await answer).toMatchObject({ ok: false, code: 'memory' });
  expect(world.proposed).toEqual([]);
});

describe('max_series', () => {
  it('accepts only the readings of known series from a message with new ones', () => {
    const world = new World({ maxSeries: 2 });
    expect(world.offer('a', 'b', 'c')).toBe(true);
    world.scenario.readings({ a: 1, b: 1 });
    expect(world.offer('a', 'c', 'd', 'b')).toBe(true);
    expect(world.offered.at(-1)?.names).toEqual(['a', 'b']);
    const sample = 'there are at least 2 series already (max_series)';
    expect(world.lost).toEqual([{ code: 'over-limit', count: 2, sample }]);
    expect(world.offer('c')).toBe(false);
    expect(world.refused).toEqual(['max_series 2', 'max_series 1']);
  });
});

describe('max_alerts', () => {
  it('refreshes firing alerts, and refuses the rest with the limit', async () => {
    const world = new World({ maxAlerts: 1 });
    world.scenario.append(alert('Old'));
    const answer = await world.admission.admit([alert('New'), alert('Old')]);
    expect(answer).toMatchObject({ ok: false, code: 'over-limit' });
    expect(answer).toHaveProperty('message', expect.stringContaining('max_alerts'));
    expect(world.proposed).toEqual([alert('Old')]);
  });
});

it('label sets of rules count against max_series and memory, and known ones always pass', async () => {
  const world = new World({}, 8);
  const scenario = world.scenario.config(config({ monitors: ruleMonitors('1m', {}) }), {
    maxSeries: 2,
  });
  scenario.append(...evaluationOf(scenario.state, scenario.now, { a: 1 })).wait('1m');
  const admit = (result: RuleResultSketch) =>
    world.admission.admit(evaluationOf(scenario.state, scenario.now, result));
  expect(await admit({ a: 1, b: 1, c: 1 })).toMatchObject({ code: 'over-limit' });
  expect(await admit({ a: 1, b: 1 })).toMatchObject({ ok: true });
  world.budget.pressure = 'full';
  expect(await admit({ a: 1, b: 1 })).toMatchObject({ code: 'memory' });
  expect(await admit({ a: 2 })).toMatchObject({ ok: true });
});

describe('memory', () => {
  it('that is short at a member refuses new series only', async () => {
    const world = new World({});
    world.scenario.readings({ a: 1 });
    world.budget.pressure = 'short';
    expect(world.offer('a', 'b')).toBe(true);
    expect(world.lost).toMatchObject([{ code: 'memory', count: 1 }]);
    expect(await world.admission.admit([alert('New')])).toMatchObject({ ok: true });
  });

  it('that is nearly full at another member refuses new alerts and silences, and refreshes known ones', async () => {
    const world = new World({});
    world.scenario.append(alert('Old'));
    world.budget.pressure = 'full';
    const answer = await world.admission.admit([
      alert('New'),
      alert('Old'),
      silence('s', 0, 1, 'a="b"'),
    ]);
    expect(answer).toMatchObject({ code: 'memory' });
    expect(world.proposed).toEqual([alert('Old')]);
  });

  it('that is nearly full here refuses all input, but not requests that expire a silence', async () => {
    const world = new World({});
    world.scenario.readings({ a: 1 });
    world.budget.pressure = 'critical';
    expect(world.offer('a')).toBe(false);
    expect(await world.admission.admit([alert('New')])).toMatchObject({ code: 'memory' });
    expect(await world.admission.admit([{ kind: 'expireSilence', id: 'x' }])).toMatchObject({
      ok: true,
    });
    expect(world.refused).toEqual(['memory 1', 'memory 1']);
  });
});

describe('imported notifications', () => {
  /** The notification counts as one, and so does each of its alerts. */
  const imported = (group: string, alerts: number, expiresAt = 1_000): Imported => {
    const firing = Array.from({ length: alerts }, (_, i) => String(i).padStart(16, '0'));
    const notified = [{ integration: 'team/webhook[0]', at: 1, firing, resolved: [] }];
    return { kind: 'imported', group, receiver: 'team', expiresAt, notified };
  };

  it.each(['full', 'critical'] as const)('are refused while memory is %s', async (memory) => {
    const world = new World({});
    world.budget.pressure = memory;
    expect(await world.admission.admit([imported('a', 1)])).toMatchObject({ code: 'memory' });
    expect(world.proposed).toEqual([]);
  });

  it('name no more alerts than max_alerts, and the same import may be repeated at the limit', async () => {
    const world = new World({ maxAlerts: 10 });
    world.scenario.append(imported('a', 5, world.scenario.now + 1_000));
    const together = [imported('b', 3), imported('c', 3), imported('a', 5)];
    const answers = await Promise.all(together.map((each) => world.admission.admit([each])));
    expect(answers).toMatchObject([{ ok: true }, { code: 'over-limit' }, { ok: true }]);
    expect(world.refused).toEqual(['max_alerts 4']);
  });

  it('expire within five days, also under a version of the fold that would keep them', async () => {
    const world = new World({});
    await world.admission.admit([imported('a', 1, Date.parse('3026-01-05T00:00:00Z'))]);
    expect(world.proposed).toEqual([imported('a', 1, 120 * 3_600_000)]);
  });
});
