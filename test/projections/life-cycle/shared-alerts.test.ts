/** Several sources that fire one label set. */

import { describe, expect, it } from 'vitest';
import { evaluationOf, ruleMonitors } from '../../support/rule-groups.ts';
import { Desk } from '../../support/scenario.ts';
import { checks, fileOf, firing, pages, resolutions } from './desk.ts';

const LABELS = { alertname: 'Down', instance: 'a' };

interface Source {
  readonly receiver: string;
  start(desk: Desk): unknown;
  stop(desk: Desk): unknown;
}

const evaluate = (desk: Desk, result: Record<string, number>) =>
  desk.append(...evaluationOf(desk.state, desk.now, result));

const SOURCES: Record<string, Source> = {
  check: {
    receiver: 'own',
    start: (desk) => desk.reading('a.load', 9),
    stop: (desk) => desk.reading('a.load', 0),
  },
  push: {
    receiver: 'team',
    start: (desk) => desk.push(LABELS, { until: '59:00' }),
    stop: (desk) => desk.push(LABELS, { from: '0:00', until: desk.clock() }),
  },
  rule: {
    receiver: 'team',
    start: (desk) => evaluate(desk, { a: 1 }),
    stop: (desk) => evaluate(desk, {}),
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
      const desk = new Desk({ config: CONFIG });
      first.start(desk.wait('1m'));
      second.start(desk.wait('1m'));
      const receivers = pages(desk.wait('1m')).map((each) => each.split(' ')[0]);
      expect(new Set(receivers)).toEqual(new Set([first.receiver, second.receiver]));
      early.stop(desk.wait('1m'));
      early.stop(desk.wait('1m'));
      desk.config(CONFIG).wait('1m');
      expect([firing(desk).length, resolutions(desk)]).toEqual([1, []]);
      late.stop(desk);
      expect(resolutions(desk.wait('1m')).toSorted()).toEqual(pages(desk).toSorted());
      expect(desk.timeline('firing', 'resolved')).toHaveLength(2);
    }
  });

  it("goes on as the rule's alert when the last push of Prometheus expires", () => {
    const desk = new Desk({ config: CONFIG }).push(LABELS, { until: '4:00' });
    evaluate(desk.at('1:00'), { a: 1 });
    expect([firing(desk.at('9:00')).length, resolutions(desk)]).toEqual([1, []]);
    expect(desk.firing()[0]?.generatorUrl).toBe('http://prom/graph');
  });

  it('is not resolved with its push after an edit has given its check other labels', () => {
    const { check, push } = SOURCES as Record<'check' | 'push', Source>;
    const desk = new Desk({ config: CONFIG });
    for (const source of [check, push]) source.start(desk.wait('1m'));
    const edited = "name: Down, series: {x: '<instance>.load'}, above: 5, severity: page";
    desk.wait('1m').config(checks(`${edited}, routes: [{receiver: own}]`));
    for (const step of ['stop', 'stop', 'start', 'stop'] as const) push[step](desk.wait('1m'));
    expect(resolutions(desk.wait('1m'))).toEqual([]);
    check.stop(desk);
    expect(resolutions(desk.wait('1m')).toSorted()).toEqual(pages(desk).toSorted());
  });

  it('is resolved for the receiver of a check that was renamed during the push', () => {
    const { check, push } = SOURCES as Record<'check' | 'push', Source>;
    const desk = new Desk({ config: CONFIG });
    for (const source of [check, push]) source.start(desk.wait('1m'));
    const renamed = "name: Busy, series: {x: '<instance>.load'}, above: 5";
    desk.wait('1m').config(checks(`${renamed}, routes: [{receiver: own}]`));
    for (const source of [push, check]) source.stop(desk.wait('1m'));
    expect(resolutions(desk.wait('1m')).toSorted()).toEqual(pages(desk).toSorted());
  });

  it('is not ended by the end of a push that never fired', () => {
    const desk = new Desk({ config: fileOf('heartbeats: [{name: job, interval: 1m, grace: 1m}]') });
    desk.at('3:00').push({ alertname: 'job' }, { from: '2:00', until: '3:00' });
    expect(firing(desk.at('4:00'))).toHaveLength(1);
  });

  it('ends with the last of two checks that have one name', () => {
    const desk = new Desk({
      config: checks(
        "name: Down, series: {x: '<instance>.load'}, above: 5",
        'name: Down, series: {x: b.disk}, above: 5, labels: {instance: a}',
      ),
    });
    desk.readings({ 'a.load': 9, 'b.disk': 9 }).wait('1m').reading('b.disk', 0).wait('1m');
    expect(resolutions(desk)).toEqual([]);
    expect(resolutions(desk.reading('a.load', 0).wait('1m'))).toHaveLength(1);
  });
});
