/** A new configuration: rules change, and what was notified stays notified. */

import { describe, expect, it } from 'vitest';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const A = { alertname: 'A' };
const LONG = { until: '99:00:00' };
const NEW_ROUTE_FIRST = config({
  route: route({ routes: [route({ to: 'other', when: ['alertname=Z'] }), route({ when: [] })] }),
  receivers: [receiver('team'), receiver('other')],
});
const OLD_ROUTE = config({
  route: route({ routes: [route({ when: [] })] }),
  receivers: [receiver('team'), receiver('other')],
});

describe('timers', () => {
  it('start again at the reload, as in Alertmanager: the ticks count from there', () => {
    const scenario = new Scenario().push(A, LONG).at('3:00').config(config());
    scenario.at('4:00').push({ alertname: 'A', host: 'b' }, LONG).at('10:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '8:00 team | new alerts added | firing A A(b)',
    ]);
  });

  it('a group in its group_wait starts it again', () => {
    const scenario = new Scenario().push(A, LONG).at('0:20').config(config()).at('1:00');
    expect(scenario.notified()).toEqual(['0:50 team | first notification | firing A']);
  });

  it('a decision from before the reload is not used after it', () => {
    const scenario = new Scenario().push(A, LONG).at('0:29').dies().at('0:30');
    const decided = scenario.decisions();
    scenario.at('0:31').config(config());
    const before = scenario.state;
    scenario.commit(...decided);
    expect(scenario.state).toBe(before);
  });
});

describe('what was notified', () => {
  it('stays notified under the same configuration', () => {
    const scenario = new Scenario().push(A, LONG).at('1:00').config(config()).at('3:59:00');
    expect(scenario.notified()).toHaveLength(1);
  });

  it('stays notified when the route moves in the tree', () => {
    const scenario = new Scenario({ config: OLD_ROUTE })
      .push(A, LONG)
      .at('1:00')
      .config(NEW_ROUTE_FIRST);
    scenario.at('3:59:00');
    expect(scenario.notified()).toHaveLength(1);
  });

  it('stays notified when the route moves while the notification is being sent', () => {
    const scenario = new Scenario({ config: OLD_ROUTE }).answers('team', 'hangs').push(A, LONG);
    scenario.at('1:00').config(NEW_ROUTE_FIRST).at('2:00').answersNow('team', 'ok').at('3:59:00');
    expect(scenario.notified()).toEqual(['2:00 team | first notification | firing A']);
  });

  it('stays notified to each of two routes that differ only in their place', () => {
    const twice = config({
      route: route({
        routes: [route({ when: ['x=1'], continue: true }), route({ when: ['x=1'] })],
      }),
    });
    const scenario = new Scenario({ config: twice }).push({ ...A, x: '1' }, LONG).at('1:00');
    scenario.config(twice).at('3:59:00');
    expect(scenario.notified()).toHaveLength(2);
  });

  it('does not count for a receiver with another name: it is notified', () => {
    const scenario = new Scenario().push(A, LONG).at('1:00');
    scenario.config(config({ route: route({ to: 'crew' }), receivers: [receiver('crew')] }));
    scenario.at('2:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '1:00 crew | first notification | firing A',
    ]);
  });

  it('to one integration does not count for a new one next to it', () => {
    const scenario = new Scenario().push(A, LONG).at('1:00');
    scenario.config(config({ receivers: [receiver('team', true, true)] })).at('2:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '1:00 team/webhook[1] | first notification | firing A',
    ]);
  });
});

describe('what is owed', () => {
  it('to a receiver that the route no longer names is not sent', () => {
    const scenario = new Scenario().answers('team', 503).push(A, LONG).at('0:30');
    scenario.config(config({ route: route({ to: 'crew' }), receivers: [receiver('crew')] }));
    scenario.at('5:00');
    expect(scenario.notified()).toEqual(['0:30 crew | first notification | firing A']);
    expect([...entries(scenario.state.notifications)].map(([, row]) => row.status).sort()).toEqual([
      'delivered',
      'replaced',
    ]);
  });

  it('and is being sent to such a receiver ends with its outcome', () => {
    const scenario = new Scenario().answers('team', 'hangs').push(A, LONG).at('1:00');
    scenario.config(config({ route: route({ to: 'crew' }), receivers: [receiver('crew')] }));
    scenario.at('2:00').answersNow('team', 503).at('5:00');
    expect(scenario.notified()).toEqual(['1:00 crew | first notification | firing A']);
  });

  it('of an end that was not notified yet is notified after the reload', () => {
    const scenario = new Scenario().push(A, LONG).at('1:00').push(A, { until: '1:00' });
    scenario.at('2:00').config(config()).at('3:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '2:00 team | all alerts resolved | resolved A',
    ]);
  });
});

describe('checks', () => {
  const cpu = check({ above: 90, for: '5m' });

  it('one that is removed resolves its alert, and a pending breach is dropped', () => {
    const scenario = new Scenario({ config: config({ checks: [cpu] }) });
    scenario.reading('servers.a.cpu', 95).at('4:00').reading('servers.b.cpu', 95).at('6:00');
    scenario.config(config()).at('30:00');
    expect(scenario.timeline('firing', 'resolved')).toEqual([
      '5:00 firing HighCpu(servers.a.cpu)',
      '6:00 resolved HighCpu(servers.a.cpu): check changed',
    ]);
    expect(scenario.state.breaches).toEqual({});
  });

  it('one that no longer watches a series resolves the alert of that series only', () => {
    const scenario = new Scenario({ config: config({ checks: [check()] }) });
    scenario.readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 95 }).at('1:00');
    scenario.config(config({ checks: [check({ series: 'servers.a.cpu' })] }));
    expect(scenario.timeline('resolved')).toEqual([
      '1:00 resolved HighCpu(servers.b.cpu): check changed',
    ]);
  });

  it('one that stays keeps its pending breach: `for` does not start again', () => {
    const scenario = new Scenario({ config: config({ checks: [cpu] }) });
    scenario
      .reading('servers.a.cpu', 95)
      .at('4:00')
      .config(config({ checks: [cpu] }))
      .at('5:00');
    expect(scenario.timeline('firing')).toEqual(['5:00 firing HighCpu(servers.a.cpu)']);
  });

  it('one with another threshold judges by the next reading', () => {
    const scenario = new Scenario({ config: config({ checks: [check({ above: 90 })] }) });
    scenario.reading('servers.a.cpu', 95).at('1:00');
    scenario.config(config({ checks: [check({ above: 97 })] }));
    expect(scenario.timeline('resolved')).toEqual([]);
    scenario.at('2:00').reading('servers.a.cpu', 95);
    expect(scenario.timeline('resolved')).toEqual([
      '2:00 resolved HighCpu(servers.a.cpu): recovered',
    ]);
  });

  it('one that is restored and a new one apply to known series', () => {
    const scenario = new Scenario({ config: config({ checks: [check()] }) });
    scenario.reading('servers.a.cpu', 95).at('1:00').config(config()).at('2:00');
    scenario.config(config({ checks: [check(), check({ name: 'Hot', above: 94 })] }));
    scenario.reading('servers.a.cpu', 95);
    expect(scenario.timeline('firing').slice(1)).toEqual([
      '2:00 firing HighCpu(servers.a.cpu)',
      '2:00 firing Hot(servers.a.cpu)',
    ]);
    expect(scenario.state.facts.nextCheckId).toBe(4);
  });

  it('one that is restored keeps its id before version 4', () => {
    const scenario = new Scenario({ config: config({ checks: [check()] }), reducers: 3 });
    const { nextCheckId } = scenario.state.facts;
    scenario.config(config()).config(config({ checks: [check()] }));
    expect(scenario.state.facts.nextCheckId).toBe(nextCheckId);
  });
});
