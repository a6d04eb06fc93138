/**
 * Why a notification was given up, and why a command had no effect: with the reason that the fold
 * recorded.
 */

import { describe, expect, test } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { replay } from '../../../src/io/cli/history/replay.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

const LONG = { until: '99:00:00' };
const TWO = [receiver('team'), receiver('other')];
const TO_TEAM = config({ route: route({ wait: '10s', interval: '1m' }), receivers: TWO });
const TO_OTHER = config({
  route: route({ to: 'other', wait: '10s', interval: '1m' }),
  receivers: TWO,
});

/** The timeline events of a kind, as `time cause`, or with another field than the cause. */
async function eventsOf(
  scenario: Scenario,
  what: string,
  field = 'cause',
): Promise<readonly string[]> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  const stdout = new Captured();
  const args = { from: null, to: null, alert: null, format: 'jsonl', color: false } as const;
  await replay({ directory: folder, ...args }, { stdout, stderr: new Captured() });
  return stdout.lines
    .map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>)
    .filter((each) => each['what'] === what)
    .map((each) => `${String(each['at']).slice(14, 19)} ${String(each[field])}`);
}

async function table(scenario: Scenario): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  const stdout = new Captured();
  const args = { from: null, to: null, alert: null, format: 'wide', color: false } as const;
  await replay({ directory: folder, ...args }, { stdout, stderr: new Captured() });
  return stdout.text;
}

/** A receiver that answers no attempt for a long time. */
function down(model: Config = TO_TEAM): Scenario {
  return new Scenario({ config: model }).answers('team', ...Array<number>(40).fill(503));
}

describe('a notification that was given up', () => {
  test('because its group was decided anew while the receiver was down', async () => {
    const scenario = down().push({ alertname: 'A' }, LONG).at('1:30');

    expect(await eventsOf(scenario, 'replaced')).toEqual(['01:10 newer decision']);
    expect(await table(scenario)).toContain(
      'was given up: a newer decision about its group replaces it',
    );
    const owed = (await eventsOf(scenario, 'notify', 'notification')).map((each) => each.slice(6));
    expect(await eventsOf(scenario, 'replaced', 'replacedBy')).toEqual([`01:10 ${owed[1]}`]);
  });

  test('because the end of its only alert was not accepted for a day', async () => {
    const scenario = new Scenario({ config: config({ route: route({ interval: '12h' }) }) });
    scenario.push({ alertname: 'A' }).at('1:00').answers('team', 404, 404).wait('2d');

    expect(await eventsOf(scenario, 'dropped', 'receiver')).toEqual(['00:30 team']);
    expect(await eventsOf(scenario, 'replaced')).toEqual(['00:30 alerts dropped']);
    expect(await table(scenario)).toContain('its resolution is no longer sent to team');
  });

  test('because a reload routed its alerts elsewhere: no decision was taken', async () => {
    const scenario = down().push({ alertname: 'A' }, LONG).at('0:30').config(TO_OTHER).at('0:50');

    expect(await eventsOf(scenario, 'replaced')).toEqual(['00:30 reload']);
    expect(await table(scenario)).toContain(
      'was given up: the new configuration has no such group for its receiver',
    );
    expect(await table(scenario)).not.toContain('a newer decision');
  });

  test('because a reload removed its group during an attempt, and the attempt failed', async () => {
    const scenario = new Scenario({ config: TO_TEAM }).answers('team', 'hangs');
    scenario.push({ alertname: 'A' }, LONG).at('0:30').config(TO_OTHER).at('0:50');
    scenario.answersNow('team', 503).at('0:55');

    expect(await eventsOf(scenario, 'replaced')).toEqual(['00:50 group gone']);
    expect(await table(scenario)).toContain('its group no longer existed when the attempt failed');
  });

  test('because a reload removed its group and another one restored it, which does not restore its notifications', async () => {
    const scenario = new Scenario({ config: TO_TEAM }).answers('team', 'hangs');
    scenario.push({ alertname: 'A' }, LONG).at('0:30').config(TO_OTHER).at('0:32').config(TO_TEAM);
    scenario.at('0:35').answersNow('team', 503).at('0:37');

    expect(await eventsOf(scenario, 'replaced')).toEqual(['00:35 group gone']);
  });

  test('because the integration was removed from its receiver', async () => {
    const two = receiver('team');
    const [webhook] = two.integrations;
    if (webhook === undefined) throw new Error('a receiver has an integration');
    const second = { ...webhook, position: 1 };
    const both = config({
      route: route({ wait: '10s', interval: '1m' }),
      receivers: [{ ...two, integrations: [webhook, second] }],
    });
    const scenario = new Scenario({ config: both });
    scenario.answers('team/webhook[1]', ...Array<number>(40).fill(503));
    scenario.push({ alertname: 'A' }, LONG).at('0:30');
    scenario.config(config({ route: route({ wait: '10s', interval: '1m' }) })).at('3:00');

    expect(await eventsOf(scenario, 'replaced')).toEqual(['00:30 integration gone']);
    expect(await table(scenario)).toContain('its receiver no longer has this channel');
  });
});

describe('a decision without effect', () => {
  test('from before a reload is not reported as a second use of a tick', async () => {
    const scenario = new Scenario({ config: TO_TEAM })
      .push({ alertname: 'A' }, LONG)
      .at('0:09')
      .dies();
    scenario.at('0:10');
    const decided = scenario.decisions();
    scenario.at('0:11').config(TO_TEAM);
    scenario.commit(...decided);
    scenario.config(config({ receivers: TWO, route: route({ routes: [route({ when: [] })] }) }));
    scenario.commit(...decided);

    expect(await eventsOf(scenario, 'ignored', 'why')).toEqual([
      '00:11 its tick is not the next one of its group: 0 {}:{alertname="A"}',
      '00:11 its tick is of a group that is gone: 0 {}:{alertname="A"}',
    ]);
  });
});

describe('an alert that fires', () => {
  test('because readings are missing shows no reading, and the name of its check', async () => {
    const missing = config({
      checks: [check({ name: 'Gone', series: 'a.*', missing: '1m' })],
    });
    const scenario = new Scenario({ config: missing }).reading('a.b', 42).at('10:00');

    expect(await eventsOf(scenario, 'firing', 'value')).toEqual([expect.stringMatching(/ null$/)]);
    expect(await eventsOf(scenario, 'firing', 'check')).toEqual([expect.stringMatching(/ Gone$/)]);
    expect(await table(scenario)).toContain('no reading [');
    expect(await table(scenario)).not.toContain('value 0');
  });
});

describe('an alert that was pushed', () => {
  const SHORT = { until: '0:30' };

  test('names who pushed it, also when it fires again with the same labels', async () => {
    const scenario = new Scenario({ config: TO_TEAM }).push({ alertname: 'A' }, SHORT).at('1:00');
    scenario.push({ alertname: 'A' }, { until: '1:30' }).at('2:00');

    expect(await eventsOf(scenario, 'firing', 'pushedBy')).toEqual([
      '00:00 Prometheus',
      '01:00 Prometheus',
    ]);
  });
});

describe('a request that two leaders have recorded', () => {
  test('is shown once, because it took effect once', async () => {
    const scenario = new Scenario({ config: TO_TEAM });
    const request = {
      kind: 'request',
      node: 'node-2',
      incarnation: 1,
      sequence: 1,
      settledBelow: 0,
    } as const;
    const backup = { kind: 'admin', action: 'backup', subject: '', detail: '' } as const;
    scenario.append(request, backup).at('0:10').append(request, backup);

    expect(await eventsOf(scenario, 'admin', 'action')).toEqual(['00:00 backup']);
  });
});
