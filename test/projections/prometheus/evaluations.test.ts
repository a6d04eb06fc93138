/** Prometheus rules in the fold: `for`, `keep_firing_for`, failures, gaps, reloads, shared labels and capacity. */

import { describe, expect, it } from 'vitest';
import type { StateLimits } from '../../../src/commands/config/config.ts';
import { alertTexts } from '../../../src/io/base/template/alert-texts.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { waitingSets } from '../../../src/projections/views/prometheus/views.ts';
import { checkState } from '../../support/invariants/state.ts';
import {
  evaluationOf,
  ruleMonitors,
  type RuleResultSketch,
  type RuleSketch,
} from '../../support/rule-groups.ts';
import { config, span } from '../../support/scenario-config.ts';
import { reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const configWith = (...rules: readonly RuleSketch[]) =>
  config({ monitors: ruleMonitors('10s', ...rules) });

class RuleScenario extends Scenario {
  constructor(
    rules: readonly RuleSketch[],
    limits?: Partial<StateLimits>,
    reducers = REDUCERS_MAX,
  ) {
    super({ config: null, reducers });
    this.config(configWith(...rules), limits);
  }

  /** An evaluation with these results at each of the clock times. */
  evaluates(clocks: string, ...results: readonly RuleResultSketch[]): this {
    for (const clock of clocks.split(' ')) {
      this.at(clock).append(...evaluationOf(this.state, this.now, ...results));
      checkState(this.state);
    }
    return this;
  }

  events(): readonly string[] {
    return this.timeline(
      'firing',
      'resolved',
      'alertCleared',
      'alertDeferred',
      'ruleHealth',
      'ignored',
    );
  }

  summaries(): readonly unknown[] {
    return this.firing().map(({ texts }) => alertTexts(texts)['summary']);
  }
}

describe('for', () => {
  it('ends at an evaluation and never by a timer, and begins again after a result without the label set', () => {
    const scenario = new RuleScenario([{ for: '25s' }]).evaluates('0:00 0:10', { a: 1, b: 1 });
    scenario.evaluates('0:20', { a: 1 }).evaluates('0:30', { a: 1, b: 1 });
    const [waiting] = [...waitingSets(scenario.state)].filter((each) => each !== undefined);
    expect(scenario.clock(waiting?.firesAt)).toBe('1:00');
    scenario.evaluates('5:00', { a: 1, b: 1 }).evaluates('5:10', { b: 1 });
    expect(scenario.events()).toEqual([
      '0:20 alertCleared Down(b)',
      '0:30 firing Down(a)',
      '5:00 firing Down(b)',
      '5:10 resolved Down(a): recovered',
    ]);
  });

  it('starts the alert at the time of the evaluation, with texts that follow each one and are never rendered', () => {
    const scenario = new RuleScenario([{}]).at('0:03');
    scenario.append(...evaluationOf(scenario.state, scenario.now - 3_000, { a: 1 }));
    scenario.evaluates('0:10', { a: 'NaN' });
    expect(scenario.summaries()).toEqual(['{{ $value }} is NaN']);
    expect(scenario.firing()).toMatchObject([
      { startsAt: scenario.now - 10_000, generatorUrl: 'http://prom/graph' },
    ]);
    expect(scenario.at('0:40').notifications[0]?.alerts).toMatchObject([{ value: null }]);
  });

  it('goes on from a snapshot', () => {
    const scenario = new RuleScenario([{ for: '20s' }]).evaluates('0:00 0:10', { a: 1 });
    const projection = new Projection(reloaded(scenario.state));
    const at = scenario.now + 10_000;
    const commands = evaluationOf(projection.state, at, { a: 1 });
    expect(projection.apply(99, { at, commands })).toMatchObject([{ kind: 'firing' }]);
  });
});

it('keep_firing_for counts from the first evaluation without the label set, and not for a pending one', () => {
  const scenario = new RuleScenario([{ for: '10s', keepFiringFor: '20s' }]).evaluates('0:00', {
    a: 1,
  });
  scenario.evaluates('0:10', { a: 1, b: 1 }).evaluates('0:20 0:30', {}).evaluates('0:40', { a: 2 });
  scenario.evaluates('0:50 1:00', {});
  expect(scenario.summaries()).toEqual(['{{ $value }} is 2']);
  expect(scenario.evaluates('1:10', {}).events()).toEqual([
    '0:10 firing Down(a)',
    '0:20 alertCleared Down(b)',
    '1:10 resolved Down(a): recovered',
  ]);
});

describe('an evaluation', () => {
  it('is ignored if it is repeated, overtaken, not newer, or from the future', () => {
    const scenario = new RuleScenario([{}]).evaluates('0:00', {}).at('0:20');
    const [late, next] = [10_000, 0].map((ago) =>
      evaluationOf(scenario.state, scenario.now - ago, { [ago]: 1 }),
    );
    scenario.append(...(next ?? []), ...(next ?? []), ...(late ?? []));
    scenario.append(...evaluationOf(scenario.state, scenario.now, {}));
    scenario.append(...evaluationOf(scenario.state, scenario.now + span('1h'), {}));
    expect(scenario.events()).toEqual([
      '0:20 firing Down(0)',
      ...Array.from({ length: 3 }, () => '0:20 ignored evaluation: it is outdated'),
      '0:20 ignored evaluation: its time is in the future',
    ]);
  });

  it('in several commands is judged at its end, in steps, and the next one makes up for a lost end', () => {
    const { now, state } = new RuleScenario([{}]);
    const many = Object.fromEntries(
      Array.from({ length: 1_000 }, (_, i) => [`${'h'.repeat(300)}-${i}`, 1]),
    );
    const projection = new Projection(state);
    const parts = evaluationOf(state, now, many);
    expect(parts.length).toBeGreaterThan(1);
    projection.apply(10, { at: now, commands: parts.slice(0, -1) });
    expect(projection.state.alerts.size).toBe(0);
    const at = now + 10_000;
    const task = projection.foldInterruptibly(11, {
      at,
      commands: evaluationOf(projection.state, at, many),
    });
    expect([...task].length).toBeGreaterThan(10);
    expect(projection.state.alerts.size).toBe(1_000);
    checkState(projection.state);
  });
});

describe('a failure', () => {
  it('changes nothing, and other rules go on', () => {
    const scenario = new RuleScenario([{ for: '20s' }, { name: 'Slow', for: '10s' }]);
    scenario.evaluates('0:00', { a: 1 }, { a: 1 }).evaluates('0:10 0:20', 'timeout', { a: 1 });
    expect(scenario.evaluates('0:30', { a: 1 }, 'limit').events()).toEqual([
      '0:10 rule Down: timeout',
      '0:10 firing Slow(a)',
      '0:30 rule Down: ok',
      '0:30 firing Down(a)',
      '0:30 rule Slow: limit',
    ]);
  });

  it.each([
    ['fail', '0:30 0:50 1:00'],
    ['stop', ''],
  ])('keeps alerts for series_expiry if evaluations %s', (_, failures) => {
    const scenario = new RuleScenario([{}], { seriesExpiryMs: span('1m') }).evaluates('0:00 0:10', {
      a: 1,
    });
    if (failures !== '') scenario.evaluates(failures, 'timeout');
    scenario.evaluates('2:00', { a: 1 });
    expect(scenario.timeline('firing', 'resolved')).toEqual([
      '0:00 firing Down(a)',
      '1:10 resolved Down(a): expired',
      '2:00 firing Down(a)',
    ]);
  });

  it('is not assumed between the evaluations of a long interval, nor in a gap', () => {
    const scenario = new RuleScenario([{}], { seriesExpiryMs: span('1s') }).evaluates('0:00 0:10', {
      a: 1,
    });
    scenario.dies().at('9:00').leads('node-2').evaluates('9:10', { a: 1 });
    expect(scenario.events()).toEqual(['0:00 firing Down(a)']);
  });
});

describe('a gap', () => {
  it('that is shorter than the interval delays nothing, although an evaluation falls into it', () => {
    const scenario = new RuleScenario([{ for: '30s' }]).evaluates('0:00 0:10', { a: 1 });
    scenario.at('0:19').dies().at('0:22').leads('node-2').evaluates('0:30', { a: 1 });
    expect(scenario.events()).toEqual(['0:30 firing Down(a)']);
  });

  it('counts towards neither duration, and the time before it is kept', () => {
    const scenario = new RuleScenario([{ for: '40s', keepFiringFor: '30s' }]).evaluates(
      '0:00 0:10 0:20',
      {
        a: 1,
      },
    );
    scenario
      .dies()
      .at('10:05')
      .leads('node-2')
      .evaluates('10:10 10:20', { a: 1 })
      .evaluates('10:30', {});
    scenario.dies().at('20:05').leads('node-1').evaluates('20:10 20:20 20:30', {});
    expect(scenario.events()).toEqual([
      '10:20 firing Down(a)',
      '20:30 resolved Down(a): recovered',
    ]);
  });
});

it('a reload keeps the state of the same rule, and ends a removed one', () => {
  const scenario = new RuleScenario([{ for: '1h' }, { name: 'Slow' }, { name: 'Full', for: '1h' }]);
  scenario.evaluates('0:00', { a: 1 }, { a: 1 }, { a: 1 });
  scenario.config(configWith({ for: '10s', expr: 'up < 1' })).evaluates('0:10', { a: 1 });
  scenario.config(configWith({ for: '1h' })).evaluates('0:20', { a: 1 });
  scenario.at('0:25').config(config());
  expect(scenario.events()).toEqual([
    '0:00 firing Slow(a)',
    '0:00 resolved Slow(a): check changed',
    '0:00 alertCleared Full(a)',
    '0:10 firing Down(a)',
    '0:25 resolved Down(a): check changed',
  ]);
  const { alertingRules, labelSets, ruleGroups } = scenario.state;
  expect([alertingRules.size, labelSets.size, ruleGroups.size]).toEqual([0, 0, 0]);
});

describe('the same labels', () => {
  it('of two rules are one alert, which ends with the last of them', () => {
    const scenario = new RuleScenario([{}, { id: 'second', for: '10s' }]).evaluates(
      '0:00 0:10',
      { a: 1 },
      { a: 2 },
    );
    expect(scenario.summaries()).toEqual(['{{ $value }} is 1']);
    expect(scenario.evaluates('0:20', {}, { a: 2 }).summaries()).toEqual(['{{ $value }} is 2']);
    expect(scenario.evaluates('0:30', {}, {}).events()).toEqual([
      '0:00 firing Down(a)',
      '0:30 resolved Down(a): recovered',
    ]);
  });

  it('are pending once, and again if the rule that fired them ends before another', () => {
    const scenario = new RuleScenario([{ for: '10s' }, { id: 'second', for: '1h' }]);
    scenario.evaluates('0:00', { a: 1 }, { a: 1 }).evaluates('0:10', {}, {});
    scenario
      .evaluates('0:20 0:30', { a: 1 }, { a: 1 })
      .evaluates('0:40', {}, { a: 1 })
      .evaluates('0:50', {}, {});
    expect(scenario.timeline('alertPending', 'alertCleared', 'firing', 'resolved')).toEqual([
      '0:00 alertPending Down(a)',
      '0:10 alertCleared Down(a)',
      '0:20 alertPending Down(a)',
      '0:30 firing Down(a)',
      '0:40 resolved Down(a): recovered',
      '0:40 alertPending Down(a)',
      '0:50 alertCleared Down(a)',
    ]);
  });

  it.each([
    [8, ['0:15 resolved Down(a): expired', '0:20 firing Down(a)']],
    [9, []],
  ])('of a push that ends before the rule does, at version %i', (reducers, between) => {
    const labels = { alertname: 'Down', instance: 'a' };
    const scenario = new RuleScenario([{}], undefined, reducers)
      .evaluates('0:00', { a: 1 })
      .push(labels, { until: '0:15' });
    scenario.evaluates('0:10 0:20', { a: 1 }).push(labels, { until: '0:45' }).evaluates('0:30', {});
    expect(scenario.at('1:00').events()).toEqual([
      '0:00 firing Down(a)',
      ...between,
      '0:45 resolved Down(a): expired',
    ]);
  });
});

it('an alert without capacity is deferred, and fires at the first evaluation that finds some', () => {
  const scenario = new RuleScenario([{}], { maxAlerts: 1 }).evaluates('0:00', { a: 1 });
  scenario.evaluates('0:10 0:20', { a: 1, b: 1 });
  expect([...waitingSets(scenario.state)]).toContainEqual(
    expect.objectContaining({ isDeferred: true }),
  );
  scenario.config(configWith({}), { maxAlerts: 2 }).evaluates('0:30', { a: 1, b: 1 });
  expect(scenario.events()).toEqual([
    '0:00 firing Down(a)',
    '0:10 alertDeferred Down(b)',
    '0:30 firing Down(b)',
  ]);
});
