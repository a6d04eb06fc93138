/** Inhibition: a firing alert mutes others. */

import { describe, expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { config, inhibit, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const LONG = { until: '23:00:00' };
const RULE = inhibit('severity="critical"', 'severity="warning"', 'cluster');

function scenario(...rules: readonly ReturnType<typeof inhibit>[]): Scenario {
  return new Scenario({ config: config({ route: route({ by: 'all' }), inhibitRules: rules }) });
}

const alert = (alertname: string, severity: string, cluster?: string) =>
  cluster === undefined ? { alertname, severity } : { alertname, severity, cluster };

describe('a firing source', () => {
  it('mutes a target of the same cluster, is named as the cause, and stops when it resolves', () => {
    const d = scenario(RULE);
    d.push(alert('Outage', 'critical', 'eu'), LONG).push(alert('Slow', 'warning', 'eu'), LONG);
    d.at('6:00')
      .push(alert('Outage', 'critical', 'eu'), { until: '6:00' })
      .at('20:00');
    expect(d.notified()).toEqual([
      '0:30 team | first notification | firing Outage(eu,critical)',
      '10:30 team | all alerts resolved | resolved Outage(eu,critical)',
      '10:30 team | first notification | firing Slow(eu,warning)',
    ]);
    expect(d.withheld()[0]).toMatch(
      /^0:30 team \| every alert is muted \| inhibited:[0-9a-f]{16}$/,
    );
  });

  it('does not reach another cluster', () => {
    const d = scenario(RULE);
    d.push(alert('Outage', 'critical', 'eu'), LONG).push(alert('Slow', 'warning', 'us'), LONG);
    expect(d.at('1:00').notified()).toHaveLength(2);
  });

  it('reaches a target if both lack the label', () => {
    const d = scenario(RULE);
    d.push(alert('Outage', 'critical'), LONG).push(alert('Slow', 'warning'), LONG).at('1:00');
    expect(d.notified()).toEqual(['0:30 team | first notification | firing Outage(critical)']);
  });

  it('that is itself silenced still inhibits', () => {
    const d = scenario(RULE);
    d.silence('s1', ['alertname=Outage'], { until: '1:00:00' });
    d.push(alert('Outage', 'critical', 'eu'), LONG).push(alert('Slow', 'warning', 'eu'), LONG);
    expect(d.at('1:00').notified()).toEqual([]);
  });
});

describe('an alert that is source and target of one rule', () => {
  const both = inhibit('alertname=~"A|B"', 'alertname=~"A|B|C"');

  it('does not inhibit itself, nor another that is both', () => {
    const d = scenario(both);
    d.push({ alertname: 'A' }, LONG).push({ alertname: 'B' }, LONG).at('1:00');
    expect(d.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '0:30 team | first notification | firing B',
    ]);
  });

  it('inhibits one that is only a target', () => {
    const d = scenario(inhibit('alertname=~"A|B"', 'alertname=~"C"'));
    d.push({ alertname: 'A' }, LONG).push({ alertname: 'C' }, LONG).at('1:00');
    expect(d.notified()).toEqual(['0:30 team | first notification | firing A']);
  });
});

describe('an alertname that is only the name of an intake', () => {
  const ofIntake = (id: string, severity: string, alertname = 'zabbix') => ({
    alertname,
    intake: 'zabbix',
    intake_id: id,
    host: 'db1',
    severity,
  });
  const scenarioWith = (equal: readonly string[], reducers = REDUCERS_MAX) => {
    const inhibitRules = [inhibit('severity="critical"', 'severity="warning"', ...equal)];
    return new Scenario({
      config: config({ route: route({ by: 'all' }), inhibitRules }),
      reducers,
    });
  };
  const CRITICAL = ofIntake('1', 'critical');
  const WARNING = ofIntake('2', 'warning');
  const namesake = (severity: string) => ({ alertname: 'zabbix', host: 'db1', severity });

  it.each([
    ['another alert of the intake', CRITICAL, WARNING],
    ['another item of the same list', CRITICAL, ofIntake('1', 'warning')],
    ['a source with that name', namesake('critical'), WARNING],
    ['a target with that name', CRITICAL, namesake('warning')],
  ])('does not make an alert equal to %s', (_, source, target) => {
    const d = scenarioWith(['alertname', 'host']).push(source, LONG).push(target, LONG).at('1:00');
    expect(d.notified()).toHaveLength(2);
  });

  it('leaves alone a rule that compares other labels, and a name that the sender has given', () => {
    const byHost = scenarioWith(['host']).push(CRITICAL, LONG).push(WARNING, LONG);
    expect(byHost.at('1:00').notified()).toHaveLength(1);
    const named = scenarioWith(['alertname']).push(ofIntake('1', 'critical', 'Disk'), LONG);
    expect(
      named
        .push(ofIntake('2', 'warning', 'Disk'), LONG)
        .at('1:00')
        .notified(),
    ).toHaveLength(1);
  });

  it('is compared like any name until the upgrade is finalized', () => {
    const d = scenarioWith(['alertname'], 10).push(CRITICAL, LONG).push(WARNING, LONG).at('1:00');
    expect(d.notified()).toHaveLength(1);
    d.append({ kind: 'reducers', version: 11 });
    expect(d.at('6:00').notified()).toHaveLength(2);
  });
});
