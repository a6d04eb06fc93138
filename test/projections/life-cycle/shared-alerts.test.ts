/** Several sources that fire one label set. */

import { describe, expect, it } from 'vitest';
import { evaluationOf, ruleMonitors } from '../../support/rule-groups.ts';
import { Scenario } from '../../support/scenario.ts';
import { checks, fileOf, firing, pages, resolutions } from './scenario.ts';

const LABELS = { alertname: 'Down', instance: 'a' };

interface Source {
  readonly receiver: string;
  start(scenario: Scenario): unknown;
  stop(scenario: Scenario): unknown;
}

const evaluate = (scenario: Scenario, result: Record<string, number>) =>
  scenario.append(...evaluationOf(scenario.state, scenario.now, result));

const SOURCES: Record<string, Source> = {
  check: {
    receiver: 'own',
    start: (scenario) => scenario.reading('a.load', 9),
    stop: (scenario) => scenario.reading('a.load', 0),
  },
  push: {
    receiver: 'team',
    start: (scenario) => scenario.push(LABELS, { until: '59:00' }),
    stop: (scenario) => scenario.push(LABELS, { from: '0:00', until: scenario.clock() }),
  },
  rule: {
    receiver: 'team',
    start: (scenario) => evaluate(scenario, { a: 1 }),
    stop: (scenario) => evaluate(scenario, {}),
  },
};

const CONFIG = {
  ...checks("name: Down, series: {x: '<instance>.load'}, above: 5, routes: [{receiver: own}]"),
  monitors: ruleMonitors('10m', {}),
};

const PAIRS = Object.keys(SOURCES).flatMap((first) =>
  Object.keys(SOURCES).flatMap((second) => (first === second ? [] : [[first, second]])),
);

describe('an alert with two sources', () => {
  it.each(PAIRS)('reaches the receivers of a %s and a %s, and ends with the last', (...names) => {
    const [first, second] = names.map((name) => SOURCES[name]) as [Source, Source];
    for (const [early, late] of [
      [first, second],
      [second, first],
    ] as const) {
      const scenario = new Scenario({ config: CONFIG });
      first.start(scenario.wait('1m'));
      second.start(scenario.wait('1m'));
      const receivers = pages(scenario.wait('1m')).map((each) => each.split(' ')[0]);
      expect(new Set(receivers)).toEqual(new Set([first.receiver, second.receiver]));
      early.stop(scenario.wait('1m'));
      early.stop(scenario.wait('1m'));
      scenario.config(CONFIG).wait('1m');
      expect([firing(scenario).length, resolutions(scenario)]).toEqual([1, []]);
      late.stop(scenario);
      expect(resolutions(scenario.wait('1m')).toSorted()).toEqual(pages(scenario).toSorted());
      expect(scenario.timeline('firing', 'resolved')).toHaveLength(2);
    }
  });

  it("goes on as the rule's alert when the last push of Prometheus expires", () => {
    const scenario = new Scenario({ config: CONFIG }).push(LABELS, { until: '4:00' });
    evaluate(scenario.at('1:00'), { a: 1 });
    expect([firing(scenario.at('9:00')).length, resolutions(scenario)]).toEqual([1, []]);
    expect(scenario.firing()[0]?.generatorUrl).toBe('http://prom/graph');
  });

  it('is not resolved with its push after an edit has given its check other labels', () => {
    const { check, push } = SOURCES as Record<'check' | 'push', Source>;
    const scenario = new Scenario({ config: CONFIG });
    for (const source of [check, push]) source.start(scenario.wait('1m'));
    const edited = "name: Down, series: {x: '<instance>.load'}, above: 5, severity: page";
    scenario.wait('1m').config(checks(`${edited}, routes: [{receiver: own}]`));
    for (const step of ['stop', 'stop', 'start', 'stop'] as const) push[step](scenario.wait('1m'));
    expect(resolutions(scenario.wait('1m'))).toEqual([]);
    check.stop(scenario);
    expect(resolutions(scenario.wait('1m')).toSorted()).toEqual(pages(scenario).toSorted());
  });

  it('is resolved for the receiver of a check that was renamed during the push', () => {
    const { check, push } = SOURCES as Record<'check' | 'push', Source>;
    const scenario = new Scenario({ config: CONFIG });
    for (const source of [check, push]) source.start(scenario.wait('1m'));
    const renamed = "name: Busy, series: {x: '<instance>.load'}, above: 5";
    scenario.wait('1m').config(checks(`${renamed}, routes: [{receiver: own}]`));
    for (const source of [push, check]) source.stop(scenario.wait('1m'));
    expect(resolutions(scenario.wait('1m')).toSorted()).toEqual(pages(scenario).toSorted());
  });

  it('is not ended by the end of a push that never fired', () => {
    const scenario = new Scenario({
      config: fileOf('heartbeats: [{name: job, interval: 1m, grace: 1m}]'),
    });
    scenario.at('3:00').push({ alertname: 'job' }, { from: '2:00', until: '3:00' });
    expect(firing(scenario.at('4:00'))).toHaveLength(1);
  });

  it('ends with the last of two checks that have one name', () => {
    const scenario = new Scenario({
      config: checks(
        "name: Down, series: {x: '<instance>.load'}, above: 5",
        'name: Down, series: {x: b.disk}, above: 5, labels: {instance: a}',
      ),
    });
    scenario.readings({ 'a.load': 9, 'b.disk': 9 }).wait('1m').reading('b.disk', 0).wait('1m');
    expect(resolutions(scenario)).toEqual([]);
    expect(resolutions(scenario.reading('a.load', 0).wait('1m'))).toHaveLength(1);
  });
});
