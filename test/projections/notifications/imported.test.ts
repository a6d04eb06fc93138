/** A new cluster imports what Alertmanager has notified, and continues from there. */

import { describe, expect, it } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import type { Imported } from '../../../src/commands/notifications/imported.ts';
import { labelHash } from '../../../src/projections/fold/alerting/notifications/label-hash.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { labelsObject } from '../../../src/projections/views/views.ts';
import { configCommand, pushed } from '../../io/daemon/node/world.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const HIGH_CPU = { alertname: 'HighCpu', host: 'h1' };
const DISK_FULL = { alertname: 'HighCpu', host: 'h2' };

function hashOf(labels: Readonly<Record<string, string>>): string {
  return labelHash(labelsFrom(Object.entries(labels)));
}

/** At 8:00 the receiver was notified of the first alert. */
function imported(
  scenario: Scenario,
  changes: Partial<Imported['notified'][number]> = {},
): Imported {
  return {
    kind: 'imported',
    group: '{}:{alertname="HighCpu"}',
    receiver: 'team',
    expiresAt: scenario.now + 120 * 3_600_000,
    notified: [
      {
        integration: 'team/webhook[0]',
        at: scenario.now - 60_000,
        firing: [hashOf(HIGH_CPU)],
        resolved: [],
        ...changes,
      },
    ],
  };
}

function newScenario(): Scenario {
  const repeating = config({ route: route({ repeat: '1h' }), receivers: [receiver('team')] });
  return new Scenario({ config: repeating });
}

describe('a notification that Alertmanager has sent', () => {
  it('is not sent again, and its repeat interval continues', () => {
    const scenario = newScenario();
    scenario
      .append(imported(scenario))
      .push(HIGH_CPU, { from: 'unset', until: '2:00:00' })
      .at('58:00');
    expect(scenario.notified()).toEqual([]);
    scenario.at('1:05:30');
    expect(scenario.notified()).toEqual([
      '1:00:30 team | repeat interval elapsed | firing HighCpu(h1)',
    ]);
  });

  it('also counts when alerts come before the import', () => {
    const scenario = newScenario();
    scenario
      .push(HIGH_CPU, { from: 'unset', until: '2:00:00' })
      .at('0:10')
      .append(imported(scenario))
      .at('5:00');
    expect(scenario.notified()).toEqual([]);
  });

  it('gives the same state to a member that has restarted meanwhile', () => {
    const hosts = ['h1', 'h2', 'h3', 'h4', 'h5'].map((host) => ({ ...HIGH_CPU, host }));
    const scenario = newScenario();
    for (const labels of hosts) scenario.push(labels);
    const restarted = reloaded(scenario.state);
    const from = scenario.log.length;
    scenario.append(imported(scenario, { firing: hosts.map(hashOf) }));
    expect(pageBytes(fold(scenario.log, from, restarted).state)).toEqual(pageBytes(scenario.state));
  });

  it('lists its alerts as earlier builds do, after two reloads and a refresh in one entry', () => {
    const hosts = ['h1', 'h2', 'h3', 'h4', 'h5'].map((host) => ({ ...HIGH_CPU, host }));
    const byHost = config({ route: route({ by: ['host'] }) });
    const byName = config();
    const scenario = new Scenario({ config: byHost, reducers: 5 });
    scenario.append(imported(scenario, { firing: hosts.map(hashOf) }));
    for (const labels of hosts) scenario.push(labels);
    const stored = [...entries(scenario.state.alerts)];
    const refresh = pushed(scenario.now, labelsObject(stored[0]?.[1].labels ?? []));

    scenario.wait('1s').commit(configCommand(byHost), refresh, configCommand(byName));

    const told = Array.from(entries(scenario.state.groups), ([, group]) => group.told);
    expect(told).toMatchObject([{ 'team/webhook[0]': { firing: stored.map(([key]) => key) } }]);
  });

  it('does not affect other alerts of the group', () => {
    const scenario = newScenario();
    scenario.append(imported(scenario)).push(HIGH_CPU).push(DISK_FULL).at('5:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | new alerts added | firing HighCpu(h1) HighCpu(h2)',
    ]);
  });

  it('is followed by that of the end, also when the resolved alert is the first push', () => {
    const scenario = newScenario();
    scenario.append(imported(scenario)).push(HIGH_CPU, { until: '0:00' }).at('10:00');
    expect(scenario.notified()).toEqual(['0:30 team | all alerts resolved | resolved HighCpu(h1)']);
  });

  it('no longer counts once the group has ended, and is not restored by the same import', () => {
    const scenario = newScenario();
    const command = imported(scenario);
    scenario
      .append(command)
      .push(HIGH_CPU)
      .at('1:00')
      .push(HIGH_CPU, { until: '1:00' })
      .at('10:00');
    expect(scenario.notified()).toEqual(['5:30 team | all alerts resolved | resolved HighCpu(h1)']);
    scenario.append(command).push(HIGH_CPU).at('11:00');
    expect(scenario.notified().slice(1)).toEqual([
      '10:30 team | first notification | firing HighCpu(h1)',
    ]);
  });

  it('expires when it would have expired in Alertmanager', () => {
    const scenario = newScenario();
    scenario.append(imported(scenario)).wait('6d');
    expect(scenario.state.imported.size).toBe(0);
  });
});

it('alerts have the hashes by which Alertmanager 0.33 names them in its notification log', () => {
  expect(hashOf({ alertname: 'A', host: 'h2' })).toBe('835e7ef8a9267757');
  expect(hashOf({ alertname: 'A', host: 'h1', severity: 'x' })).toBe('d33a1e4f418cfb38');
});

describe('an import that asks to stay for a thousand years', () => {
  function forAges(reducers: number): Scenario {
    const scenario = new Scenario({ reducers });
    return scenario.append({
      ...imported(scenario),
      expiresAt: Date.parse('3026-01-05T00:00:00Z'),
    });
  }

  it('is removed after five days', () => {
    const scenario = forAges(REDUCERS_MAX);
    expect(scenario.wait('119h').state.imported.size).toBe(1);
    expect(scenario.wait('1h').state.imported.size).toBe(0);
  });

  it('stays under version 5, and is removed five days after the switch', () => {
    const scenario = forAges(5).wait('30d').append({ kind: 'reducers', version: REDUCERS_MAX });
    expect(scenario.wait('119h').state.imported.size).toBe(1);
    expect(scenario.wait('1h').state.imported.size).toBe(0);
  });
});

it('alerts that join a large imported group do not each search its list', () => {
  const scenario = newScenario();
  const all = Array.from({ length: 2_000 }, (_, i) => ({ ...HIGH_CPU, host: `h${i}` }));
  let reads = 0;
  const firing = new Proxy(all.map(hashOf), {
    get: (list, key) => {
      reads++;
      return Reflect.get(list, key) as unknown;
    },
  });
  const alerts = all.map((each) => ({
    labels: labelsFrom(Object.entries(each)),
    annotations: [],
    generatorUrl: '',
    startsAt: 0,
    endsAt: 0,
  }));
  const projection = fold(scenario.log);
  const push = (index: number, from: number, to: number): unknown =>
    projection.apply(index, {
      at: scenario.now,
      commands: [{ kind: 'alerts', source: 'Prometheus', alerts: alerts.slice(from, to) }],
    });
  const notified = (): readonly string[] | undefined =>
    [...entries(projection.state.groups)][0]?.[1].told['team/webhook[0]']?.firing;

  projection.apply(10, { at: scenario.now, commands: [imported(scenario, { firing })] });
  push(11, 0, 1_000);
  const earlier = notified();
  push(12, 1_000, 2_000);

  expect(notified()).toEqual(alerts.map(({ labels }) => fingerprint(labels)));
  expect(earlier).toHaveLength(1_000);
  expect(reads).toBeLessThan(20 * all.length);
});
