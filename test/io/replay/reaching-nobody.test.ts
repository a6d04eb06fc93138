/** What `report` and `explain` say about a team that pages through a subscription, and whose root route has no channel. */

import { describe, expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

const fileWith = (severity: string): string => `
global: {resolve_timeout: 1d}
route:
  receiver: default
  group_by: [alertname]
  group_wait: 5s
  routes: [{matchers: ['env="test"'], receiver: 'null'}]
receivers: [{name: default}, {name: 'null'}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
escalations:
  - {name: urgent, steps: [{notify: [ana]}]}
  - {name: can-wait, urgency: low, steps: [{notify: [ana]}]}
subscriptions:
  - {name: critical, matchers: ['severity="${severity}"'], escalation: urgent}
  - {name: warnings, matchers: ['severity="warning"'], escalation: can-wait}
`;
const RIGHT = fileWith('critical');
const TYPO = fileWith('critcal');
const DOWN = { alertname: 'Down', severity: 'critical' };

function reload(scenario: Scenario, source: string): Scenario {
  const applied = scenarioWith(source).state.config;
  if (applied === null) throw new Error('there is no configuration');
  return scenario.append({ kind: 'config', ...applied.command });
}

/** Down fires at 0:10, and the typo is corrected at 1:23. */
const slip = (): Scenario =>
  reload(scenarioWith(TYPO).at('0:10').push(DOWN).at('1:23'), RIGHT).at('3:00');

async function reported(scenario: Scenario, ...flags: readonly string[]): Promise<string> {
  const { text } = await ask(reportCommand, await recorded(scenario), '-o', 'md', ...flags);
  return text.replaceAll('\\', '');
}

describe('a report', () => {
  test('lists an alert that reached nobody, and counts its wait for the first notification', async () => {
    const text = await reported(slip());
    expect(text).toContain(
      '| 00:00:10 – 00:01:23 | default | Down | reached nobody: no subscription matches, and the receiver default has no channel |',
    );
    expect(text).toContain('| slowest first notification | 1m13s |');
    const json = JSON.parse(
      (await ask(reportCommand, await recorded(slip()), '-o', 'json')).text,
    ) as unknown;
    expect(reportSchema.parse(json).reachingNobody).toMatchObject([{ receiver: 'default' }]);
  });

  test('lists an alert that loses its subscription while it fires', async () => {
    const scenario = reload(scenarioWith(RIGHT).push(DOWN).at('1:00'), TYPO).at('9:00');
    expect(await reported(scenario)).toMatch(
      /from 00:01:00 on \| default \| Down \| reached nobody/,
    );
  });

  test('lists an alert that reached nobody before its range', async () => {
    const text = await reported(slip(), '--from', '2026-01-05T00:01:00Z');
    expect(text).toMatch(/00:01:23 \| default \| Down \| reached nobody/);
  });

  test('does not list an alert that is paged for, or dropped on purpose', async () => {
    const scenario = scenarioWith(RIGHT).push(DOWN).push({ alertname: 'Watchdog' });
    scenario.push({ alertname: 'Trial', env: 'test' }).at('1:00');
    expect(await reported(scenario)).toContain('Nothing was held back, and nothing was lost.');
  });
});

describe('explain', () => {
  const explained = async (scenario: Scenario, ...flags: readonly string[]): Promise<string> =>
    (await ask(explainCommand, await recorded(scenario), 'Down', ...flags)).text;

  test('mentions the receiver without a channel only while no subscription pages', async () => {
    const noise = 'nothing was sent';
    expect(await explained(scenarioWith(RIGHT).push(DOWN).at('9:00'))).not.toContain(noise);
    expect(await explained(slip())).toContain(noise);
  });

  test('still answers why that receiver was not notified', async () => {
    const scenario = scenarioWith(RIGHT).push(DOWN, { until: '1:00' }).at('9:00');
    expect(await explained(scenario, '--why-not', 'default')).toContain('default has no channels');
  });

  test.each([
    ['warning', true],
    ['critical', false],
  ])('says whether the message for a %s alert was quiet', async (severity, isQuiet) => {
    const scenario = scenarioWith(RIGHT).push({ alertname: 'Down', severity }).at('1:00');
    const text = await explained(scenario, '--why-not', 'ana');
    expect(text).toContain('why not ana: the receiver was notified at');
    expect(text.includes('by a quiet message, which pages nobody')).toBe(isQuiet);
  });
});
