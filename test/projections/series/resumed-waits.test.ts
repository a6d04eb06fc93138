/** After a long gap a wait for input has the time left that it had, and senders get time to return. */

import { describe, expect, it } from 'vitest';
import { gapsSince, listenedSince } from '../../../src/projections/fold/state/time/gaps.ts';
import { configOf } from '../../io/config/reading.ts';
import { World } from '../../io/daemon/node/world.ts';
import { span } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const ROUTING = `
route: {receiver: team, group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`;

/** Each fires ten minutes after its last input. A plain check knows that time to a tenth of its duration. */
const WAITS = {
  missing: "checks: [{name: W, series: 'a.*', missing: 545455ms}]",
  'missing()': "checks: [{name: W, series: {x: 'a.<k>'}, when: 'missing(x, 10m)'}]",
  stale_after: "checks: [{name: W, series: 'a.*', above: 5, stale_after: 599999ms, no_data: fire}]",
  heartbeat: 'heartbeats: [{name: W, interval: 9m, grace: 1m}]',
};

function waiting(text: string, value = 1): Scenario {
  return new Scenario({ config: configOf(ROUTING + text), reducers: 9 }).reading('a.b', value);
}

function changes(scenario: Scenario): readonly string[] {
  return scenario.timeline('firing', 'resolved').map((line) => line.split(' ', 2).join(' '));
}

describe.each(Object.entries(WAITS))('%s', (_, text) => {
  it('has the time left that it had', () => {
    const scenario = waiting(text).at('4:00').dies().at('34:00').leads('b').at('59:00');
    expect(changes(scenario)).toEqual(['40:00 firing']);
  });

  it('leaves senders two minutes after each long gap', () => {
    const scenario = waiting(text).at('9:59').dies().at('20:00').leads('b');
    scenario.at('21:00').dies().at('30:00').leads('c').at('59:00');
    expect(changes(scenario)).toEqual(['32:00 firing']);
  });

  it('is later only by the length of a short gap', () => {
    const scenario = waiting(text).at('9:59').dies().at('10:04').leads('b').at('59:00');
    expect(changes(scenario)).toEqual(['10:05 firing']);
  });

  it('goes on firing through a gap', () => {
    const scenario = waiting(text).at('10:30').dies().at('20:00').leads('b');
    scenario
      .at('20:30')
      .config(configOf(ROUTING + text))
      .at('59:00');
    expect(changes(scenario)).toEqual(['10:00 firing']);
  });
});

it('a wait of under two minutes begins again', () => {
  const scenario = waiting("checks: [{name: W, series: 'a.*', missing: 30s}]");
  scenario.at('0:29').dies().at('5:00').leads('b').at('9:00');
  expect(changes(scenario)).toEqual(['5:30 firing']);
});

it('a window that runs empty just after a gap is no recovery', () => {
  const text =
    "checks: [{name: W, series: {x: 'a.<k>'}, value: 'avg(x, 1m)', above: 5, no_data: resolve}]";
  const scenario = waiting(text, 9).at('0:55').dies().at('5:00').leads('b');
  scenario.at('6:30').reading('a.b', 9).at('7:00');
  expect(changes(scenario)).toEqual(['0:00 firing']);
});

it('an outage of long ago does not lengthen a wait that more gaps interrupt than are kept', () => {
  const scenario = new Scenario({ reducers: 9 })
    .wait('1h')
    .dies()
    .wait('7d')
    .leads('b')
    .wait('30d');
  const since = scenario.now;
  for (let i = 0; i < 100; i++) scenario.wait('10m').dies().wait('5s').leads('b');
  expect(scenario.state.facts.gaps).toHaveLength(64);
  expect(gapsSince(scenario.state.facts, since)).toBe(span('500s'));
  expect(listenedSince(scenario.state.facts, scenario.now, span('1000m'))).toBe(since);
});

it('a quiet time before a restart is no gap', async () => {
  const config = configOf(`${ROUTING}checks: [{name: W, series: 'a.*', missing: 10m}]`);
  const world = await new World({ config }).start();
  await world.reading('a.b', 1);
  await world.wait('7m');
  await world.kill().wait('1m');
  await world.start();
  await world.wait('5m');
  expect(world.notified()).toEqual([expect.stringMatching(/^12:[01]\d.* firing W/)]);
});
