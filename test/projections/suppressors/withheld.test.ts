/** What each silence has withheld, as the state counts it from reducer version 5 on. */

import { describe, expect, it } from 'vitest';
import { EXPIRED_KEEP_MS } from '../../../src/projections/fold/alerting/muting/silences.ts';
import { WITHHELD_NAMED } from '../../../src/projections/fold/alerting/muting/withheld.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { Scenario } from '../../support/scenario.ts';

const down = (host: string) => ({ alertname: 'Down', host });
const LONG = { until: '23:00:00' };

function withheldBy(scenario: Scenario, silence: string) {
  const row = get(scenario.state.withheld, silence);
  if (row === undefined) return 'nothing';
  const named = Object.values(row.latest).map(({ labels }) => labels);
  return `${row.alerts} in ${row.decisions}: ${named.join(' ')}`;
}

describe('a silence', () => {
  it('names the alerts that it withheld, each once, however often its group was decided', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['alertname=Down'], { until: '1:00:00' });
    scenario.silence('s2', ['host=b'], { until: '1:00:00' }).push(down('a'), LONG).at('1:00');
    expect(withheldBy(scenario, 's1')).toBe('1 in 1: {alertname="Down", host="a"}');
    expect(withheldBy(scenario, 's2')).toBe('nothing');

    scenario.push(down('b'), LONG).at('11:00');
    const both = '{alertname="Down", host="a"} {alertname="Down", host="b"}';
    expect(withheldBy(scenario, 's1')).toBe(`2 in 3: ${both}`);
    expect(withheldBy(scenario, 's2')).toBe('1 in 2: {alertname="Down", host="b"}');
  });

  it('counts the notifications that would have been sent, not the ticks of the group', () => {
    const course = (scenario: Scenario): Scenario =>
      scenario.push(down('a'), LONG).at('20:00').push(down('b'), LONG).at('9:00:00');
    const scenario = new Scenario();
    course(scenario.silence('s1', ['alertname=Down'], LONG));
    const sent = course(new Scenario()).state.notifications.size;
    expect(sent).toBe(4);
    expect(get(scenario.state.withheld, 's1')).toMatchObject({
      decisions: 108,
      notifications: sent,
    });
  });

  it('counts no notification for an alert that was notified before, until its repeat', () => {
    const scenario = new Scenario().push(down('a'), LONG).at('1:00');
    scenario.silence('s1', ['alertname=Down'], LONG).at('3:00:00');
    expect(get(scenario.state.withheld, 's1')?.notifications).toBe(0);
    expect(get(scenario.at('5:00:00').state.withheld, 's1')?.notifications).toBe(1);
  });

  it('has no count of notifications if it withheld some before version 8', () => {
    const scenario = new Scenario({ reducers: 7 });
    scenario.silence('s1', ['alertname=Down'], LONG).push(down('a'), LONG).at('1:00');
    scenario.append({ kind: 'reducers', version: 8 }).push(down('b'), LONG).at('11:00');
    expect(get(scenario.state.withheld, 's1')).not.toHaveProperty('notifications');
  });

  it('counts all withheld alerts and names some of them', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['alertname=Down'], { until: '1:00:00' });
    for (let i = 0; i < 50; i++) scenario.push(down(`host-${i}`), LONG);
    scenario.at('21:00');
    const row = get(scenario.state.withheld, 's1');
    expect(row?.alerts).toBe(50);
    expect(Object.keys(row?.latest ?? {})).toHaveLength(WITHHELD_NAMED);
  });

  it('is removed together with its record of withheld alerts', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '10:00' }).push(down('a'), LONG).at('11:00');
    expect(withheldBy(scenario, 's1')).toMatch(/^1 in 2/);
    scenario.until(scenario.now + EXPIRED_KEEP_MS);
    expect(scenario.state.withheld.size).toBe(0);
  });

  it('has no such record while members of an earlier build may read the state', () => {
    const scenario = new Scenario({ reducers: 4 });
    scenario.silence('s1', ['host=a'], { until: '10:00' }).push(down('a'), LONG).at('5:00');
    expect(scenario.state.withheld.size).toBe(0);
  });
});
