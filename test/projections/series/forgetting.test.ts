/**
 * After many alerts the state removes what is no longer needed, so that a node that runs for years
 * stays small.
 */

import { expect, it } from 'vitest';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { check, config, receiver } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

it('a delivered notification is kept for a day, without its content', () => {
  const scenario = new Scenario().push({ alertname: 'A' }).at('5:00');
  const rows = [...entries(scenario.state.notifications)].map(([, row]) => row);
  expect(rows.map(({ status, alerts }) => [status, alerts])).toEqual([['delivered', []]]);
  scenario.wait('23h');
  expect(scenario.state.notifications.size).toBe(2);
  scenario.wait('2h');
  expect(scenario.state.notifications.size).toBe(0);
});

it('a week after a day with many alerts only series, configuration and audit are left', () => {
  const model = config({
    checks: [
      check({ above: 90, for: '5m' }),
      check({ name: 'Silent', series: 'servers.*.up', missing: '10m' }),
    ],
    receivers: [receiver('team', true, false)],
  });
  const scenario = new Scenario({ config: model });
  scenario.answers('team', 503, 'ok', 404, 'dies before', 503, 'dies after');
  scenario.readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 95, 'servers.a.up': 1 });
  scenario.push({ alertname: 'A' }, { until: '3:00:00' }).push({ alertname: 'B' });
  scenario.silence('s1', ['alertname=B'], { until: '2:00:00' });
  scenario.at('2:00').silence('s2', ['alertname=C'], { edits: 's1', until: '48:00:00' });
  scenario.at('10:00').config(model).leads('node-2');
  scenario.at('20:00').readings({ 'servers.a.cpu': 50, 'servers.b.cpu': 50, 'servers.a.up': 1 });
  scenario.at('1:00:00').leads('node-3').at('2:00:00').leads('node-4').reading('servers.a.up', 1);
  scenario.config(config({ receivers: [receiver('team', true, false)] }));
  scenario.wait('7d');
  expect(scenario.notifications.length).toBeGreaterThan(3);

  const { config: applied, facts, series, readTimes, audit, reducers } = scenario.state;
  const kept = { config: applied, facts, series, readTimes, audit, reducers };
  expect(scenario.state).toEqual({ ...INITIAL_STATE, ...kept });
  expect(applied).not.toBeNull();
  expect(facts.seriesCount).toBe(3);
  expect(Object.keys(series)).toHaveLength(1);
});

it('and nothing is appended while nothing is due', () => {
  const scenario = new Scenario().push({ alertname: 'A' }).wait('2d');
  const entriesBefore = scenario.log.length;
  scenario.wait('7d');
  expect(scenario.log).toHaveLength(entriesBefore);
});
