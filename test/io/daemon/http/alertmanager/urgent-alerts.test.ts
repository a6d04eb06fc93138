/**
 * `GET /tocsin/v1/alerts?first=N`: what the web interface shows of thousands of alerts before it
 * has read all of them.
 */

import { expect, it } from 'vitest';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { urgentList } from '../../../../../src/io/daemon/http/alertmanager/alert-rows.ts';
import type { AlertAnswer } from '../../../../../src/io/service/api/alertmanager.ts';
import { explain } from '../../../../../src/io/service/queries/explain/explain.ts';
import { check, config, matcher } from '../../../../support/scenario-config.ts';
import { Scenario } from '../../../../support/scenario.ts';
import { NOON, openHarness } from '../harness.ts';

const alert = (alertname: string, severity: string, minutes: number) => ({
  labels: { alertname, severity },
  startsAt: new Date(NOON - minutes * 60_000).toISOString(),
});

it('the most urgent alerts come first, without silenced ones', async () => {
  const harness = await openHarness();
  await harness.post('/api/v2/alerts', [
    alert('Info', 'info', 1),
    alert('OldCritical', 'critical', 60),
    alert('Silenced', 'critical', 2),
    alert('Strange', 'purple', 0),
    alert('Page', 'PAGE', 5),
    alert('Warning', 'warning', 3),
  ]);
  await harness.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: 'Silenced', isRegex: false, isEqual: true }],
    startsAt: new Date(NOON).toISOString(),
    endsAt: new Date(NOON + 3_600_000).toISOString(),
    createdBy: 'ann',
    comment: 'known',
  });
  const names = async (query: string): Promise<readonly (string | undefined)[]> => {
    const answer = await harness.get(`/tocsin/v1/alerts?${query}`);
    expect(answer.status).toBe(200);
    return (answer.json() as readonly AlertAnswer[]).map(({ labels }) => labels['alertname']);
  };
  expect(await names('first=3')).toEqual(['Page', 'OldCritical', 'Warning']);
  expect(await names('first=200')).toHaveLength(5);
  expect(await names('first=9&filter=severity!~"crit.*|PAGE"')).toEqual([
    'Warning',
    'Info',
    'Strange',
  ]);
  for (const query of ['', 'first=0', 'first=201', 'first=x', 'first=1.5', 'first=-1']) {
    expect([query, (await harness.get(`/tocsin/v1/alerts?${query}`)).status]).toEqual([query, 400]);
  }
});

it('pauses after each alert on whose labels an expression is tried', () => {
  const scenario = new Scenario();
  const count = 30;
  for (let i = 0; i < count; i++) scenario.push({ alertname: 'A', i: String(i) });
  const query = {
    wantsLabels: () => false,
    hasRegexMatchers: true,
    wantsReceivers: () => true,
    wantsStatus: () => true,
  };
  const moment = { state: scenario.state, now: scenario.now, localTimeIn, externalUrl: '' };
  const pauses = Array.from(urgentList(moment, query, 5)).filter((part) => part === undefined);
  expect(pauses.length).toBeGreaterThanOrEqual(count);
});

it('an explanation pauses after each breach on whose labels an expression is tried', () => {
  const scenario = new Scenario({ config: config({ checks: [check({ for: '5m' })] }) });
  const count = 30;
  scenario.readings(
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`servers.${i}.cpu`, 99])),
  );
  const selector = { matchers: [matcher('series=~"servers.1.*"')] };
  const task = explain({ state: scenario.state, now: scenario.now, localTimeIn }, selector, '');
  let pauses = 0;
  let step = task.next();
  for (; step.done !== true; step = task.next()) pauses++;
  expect(step.value.pending).toHaveLength(11);
  expect(pauses).toBeGreaterThanOrEqual(count);
});
