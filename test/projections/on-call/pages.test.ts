/** A person pages a person, a schedule or an escalation policy by hand. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { endingOf } from '../../../src/io/base/lib/text/endings.ts';
import { lacksLinkKey } from '../../../src/projections/fold/alerting/on-call/acks.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { longIt } from '../../support/long.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import {
  ack,
  scenarioOf,
  end,
  escalateCommand,
  fingerprintOf,
  MINUTE,
  onCall,
  person,
  START,
} from './scenario.ts';

const labelsOf = (to: string) => ({ alertname: 'TocsinPage', id: '1', to });

function page(scenario: Scenario, to: string): Scenario {
  const labels = labelsFrom(Object.entries(labelsOf(to)));
  return scenario.append({ kind: 'page', labels, to, summary: 'help', author: 'dee' });
}

const close = (scenario: Scenario, to: string) =>
  scenario.append({ kind: 'closePage', fingerprint: fingerprintOf(labelsOf(to)) });

/** What receivers got, without the labels of the page. */
const sent = (scenario: Scenario) =>
  scenario.notified().map((line) => line.replace(/ TocsinPage\S*/, ''));

/** A configuration without any escalation policy, whose route waits five minutes. */
function onlyPeople(names: Readonly<Record<string, string>>): Config {
  const people = Object.entries(names).map(([name, settings]) => {
    const { integrations, ...rest } = person(name);
    return { ...rest, integrations: integrations.map((each) => ({ ...each, settings })) };
  });
  return config({ route: route({ wait: '5m' }), receivers: [receiver('team'), ...people] });
}

describe('a page by hand', () => {
  it('goes to a person at once, and every ten minutes until it is acknowledged', () => {
    const scenario = page(scenarioOf(onlyPeople({ ben: '{}' })), 'ben').at('15:00');
    expect(sent(ack(scenario, labelsOf('ben'), 'ben').at('5:00:00'))).toEqual([
      '0:00 ben | escalation step | firing',
      '10:00 ben | escalation step | firing',
    ]);
  });

  it('stays acknowledged after ack_timeout, but not after a duration that its author gave', () => {
    const paged = () => page(scenarioOf(onCall({ ackTimeoutMs: 60 * MINUTE })), 'ben').at('1:00');
    expect(sent(ack(paged(), labelsOf('ben'), 'ben').at('5:00:00'))).toHaveLength(1);
    expect(sent(ack(paged(), labelsOf('ben'), 'ben', 30 * MINUTE).at('35:00'))).toEqual([
      '0:00 ben | escalation step | firing',
      '31:00 ben | escalation step | firing',
    ]);
  });

  it.for([
    [14, 'closed'],
    [13, 'resolved'],
  ])(
    'at reducer version %i, ends as %s if a person cancels it as a request for help',
    ([reducers, ending]) => {
      const fingerprint = fingerprintOf(labelsOf('ben'));
      const scenario = page(new Scenario({ config: onCall(), reducers }), 'ben').at('1:00');

      scenario.append({ kind: 'closePage', fingerprint, closedBy: 'dee' }).at('2:00');

      expect(endingOf(get(scenario.state.alerts, fingerprint))).toBe(ending);
    },
  );

  it('ends after one round if it only tests a phone', () => {
    const labels = labelsFrom(Object.entries(labelsOf('ben')));
    const scenario = scenarioOf(onlyPeople({ ben: '{}' })).append({
      kind: 'page',
      labels,
      to: 'ben',
      summary: 'test',
      author: 'dee',
      isTest: true,
    });
    expect(sent(scenario.at('25:00'))).toEqual([
      '0:00 ben | escalation step | firing',
      '10:00 ben | all alerts resolved | resolved',
    ]);
  });

  it('has a link although the configuration has no policy', () => {
    expect(lacksLinkKey(scenarioOf(onlyPeople({ ben: '{}' })).state)).toBe(true);
    expect(lacksLinkKey(scenarioOf(onlyPeople({})).state)).toBe(false);
  });

  it('follows the steps of a policy, and can be escalated', () => {
    const scenario = page(scenarioOf(), 'ops')
      .at('2:00')
      .append(escalateCommand(labelsOf('ops')));
    expect(sent(scenario.at('20:00'))).toEqual([
      '0:00 ana | escalation step | firing',
      '2:00 ben | escalation step | firing',
    ]);
  });

  it('is handed over with the shift of its schedule', () => {
    expect(sent(page(scenarioOf().at('55:00'), 'primary').at('1:01:00'))).toEqual([
      '55:00 ana | escalation step | firing',
      '1:00:00 cy | hand-over | firing',
    ]);
  });

  it('climbs from a schedule to the schedule that backs it up', () => {
    const schedules = (onCall().schedules ?? []).flatMap((primary) => {
      const rotations = primary.rotations.map((each) => ({ ...each, people: ['ben'] }));
      return [primary, { ...primary, name: 'secondary', rotations, backsUp: 'primary' }];
    });
    expect(sent(page(scenarioOf(onCall({ schedules })), 'primary').at('15:00'))).toEqual([
      '0:00 ana | escalation step | firing',
      '10:00 ben | escalation step | firing',
    ]);
  });

  it('waits for the end of a gap in its schedule', () => {
    const schedules = (onCall().schedules ?? []).map((each) => ({
      ...each,
      rotations: each.rotations.map((one) => ({ ...one, start: START + 30 * MINUTE })),
    }));
    expect(sent(page(scenarioOf(onCall({ schedules })), 'primary').at('35:00'))).toEqual([
      '30:00 ana | escalation step | firing',
    ]);
  });

  it('resolves at once when it is closed, and then leaves the state', () => {
    const scenario = close(close(page(scenarioOf(), 'ben').at('0:30'), 'ben'), 'ben').wait('2d');
    expect(sent(scenario)).toEqual([
      '0:00 ben | escalation step | firing',
      '0:30 ben | all alerts resolved | resolved',
    ]);
    expect([scenario.state.alerts.size, scenario.state.groups.size]).toEqual([0, 0]);
  });

  longIt('resolves after a day', () => {
    const scenario = ack(page(scenarioOf(), 'ben'), labelsOf('ben')).at('24:02:00');
    expect(scenario.timeline('resolved')).toEqual([
      '24:00:00 resolved TocsinPage(1,ben): page expired',
    ]);
    expect(sent(scenario).at(-1)).toMatch(/^24:0[01]:00 ben \| all alerts resolved/);
  });

  it('counts as expired after its day, and as resolved if it was closed in time', () => {
    const endingIn = ({ state }: Scenario) =>
      endingOf(get(state.alerts, fingerprintOf(labelsOf('ben'))));
    const acknowledged = () => ack(page(scenarioOf(), 'ben'), labelsOf('ben'));
    expect(endingIn(acknowledged().at('24:00:01'))).toBe('page expired');
    expect(endingIn(close(acknowledged().at('5:00'), 'ben'))).toBe('resolved');
  });

  it('is withheld during a silence, and goes out afterwards', () => {
    const scenario = scenarioOf().silence('s', ['to=ben'], { until: '4:30' });
    expect(sent(page(scenario, 'ben').at('9:00'))).toEqual(['5:00 ben | escalation step | firing']);
  });

  it('is sent once after a failover, also if its command arrives twice', () => {
    const scenario = page(scenarioOf().dies(), 'ben').at('0:20').restarts().leads('node-2');
    expect(sent(page(scenario, 'ben').at('9:00'))).toEqual(['0:20 ben | escalation step | firing']);
  });

  it('follows the new name of its person, and repeats nothing at a reload', () => {
    const scenario = page(scenarioOf(onlyPeople({ ben: '{"url":"b"}' })), 'ben').at('1:00');
    scenario.config(onlyPeople({ ben: '{"url":"b"}' })).at('2:00');
    scenario.config(onlyPeople({ benno: '{"url":"b"}' })).at('11:30');
    expect(sent(close(scenario, 'ben'))).toEqual([
      '0:00 ben | escalation step | firing',
      '10:00 benno | escalation step | firing',
      '11:30 benno | all alerts resolved | resolved',
    ]);
  });

  it.each(['ops', 'primary'])('follows the new name of %s', (to) => {
    const renamed = JSON.stringify(onCall()).replaceAll(`"${to}"`, '"other"');
    const scenario = page(scenarioOf(), to).at('1:00');
    expect(sent(scenario.config(JSON.parse(renamed) as Config).at('11:00'))).toEqual(
      sent(page(scenarioOf(), to).at('11:00')),
    );
  });

  it('takes the routing tree if its person is removed, and returns with the person', () => {
    const before = onlyPeople({ ben: '{"url":"b"}' });
    const after = onlyPeople({});
    const scenario = page(scenarioOf(before), 'ben').at('1:00').config(after).at('20:00');
    expect(sent(scenario.config(before).at('21:00'))).toEqual([
      '0:00 ben | escalation step | firing',
      expect.stringMatching(/^\d:00 team \| first notification \| firing$/),
      '20:00 ben | escalation step | firing',
    ]);
    expect(close(scenario, 'ben').wait('2d').state.groups.size).toBe(0);
  });
});

describe('a pushed alert with the labels of a page', () => {
  it('takes the routing tree, and cannot be closed as a page', () => {
    const scenario = scenarioOf(onlyPeople({ ben: '{}' }));
    close(scenario.push(labelsOf('ben'), { until: '1:00:00' }), 'ben').at('20:00');
    expect(sent(scenario)).toEqual(['5:00 team | first notification | firing']);
  });

  it('neither resolves nor revives the page', () => {
    const scenario = end(page(scenarioOf(), 'ben').at('1:00'), labelsOf('ben'));
    expect(scenario.firing()).toHaveLength(1);
    expect(close(scenario, 'ben').push(labelsOf('ben')).firing()).toEqual([]);
  });
});
