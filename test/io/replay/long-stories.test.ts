/** A history that `explain` shortens still reads true from top to bottom. */

import { expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { ack } from '../../projections/on-call/scenario.ts';
import type { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith } from './incident.ts';

const hooks = (count: number): string =>
  `webhook_configs: [${Array.from({ length: count }, (_, i) => `{url: 'http://127.0.0.1:1/${i}'}`).join()}]`;
const onCall = (channels: number): string => `
global: {resolve_timeout: 1d}
route: {receiver: team, escalation: ops, group_by: [alertname], group_wait: 0s, group_interval: 1m}
receivers: [{name: team, ${hooks(1)}}]
people: [{name: ana, ${hooks(channels)}}, {name: eli, ${hooks(channels)}}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 5m}, {notify: [eli]}]}]
`;
const TEAM = `
global: {resolve_timeout: 1d}
route: {receiver: team, group_wait: 10s, group_interval: 1m}
receivers: [{name: team, ${hooks(1)}}]
`;
const MEMORY = { alertname: 'Memory' };
const resolve = (scenario: Scenario, until: string): Scenario =>
  scenario.at(until).push(MEMORY, { until });

async function story({ log }: Scenario): Promise<readonly string[]> {
  const folder = await temporaryFolder();
  await record(folder, { batches: log });
  return (await ask(explainCommand, folder, 'Memory')).text.trimEnd().split('\n').slice(1);
}

test.each([1, 6, 12])(
  'shows that an acknowledged alert resolved and fired again, with %i channels for each person',
  async (channels) => {
    const scenario = ack(scenarioWith(onCall(channels)).push(MEMORY).at('1:00'), MEMORY, 'ana');
    resolve(scenario, '7:10').at('7:13').push(MEMORY).at('20:00');
    const lines = await story(scenario);
    expect(lines.join('\n')).toMatch(
      /ana acknowledged[^]* it resolved[^]*the acknowledgement of ana ended with the alert[^]*00:07:13\.000 +#\d+ +it fired again[^]*eli was paged/,
    );
    expect(lines.length).toBeLessThanOrEqual(28);
  },
);

test('does not count the pages of a second firing in a line of the first', async () => {
  const source = onCall(1).replaceAll("/0'}", "/0', send_resolved: false}");
  const scenario = resolve(scenarioWith(source).push(MEMORY), '2:00').at('3:00:00').push(MEMORY);
  expect((await story(scenario.at('3:01:00'))).join('\n')).toMatch(
    /it fired again[^]*ana was paged/,
  );
});

test.each([
  ['a receiver', TEAM],
  ['an escalation', onCall(1)],
])('keeps a night of flapping short, and ends with the last firing, for %s', async (_, source) => {
  const scenario = scenarioWith(source);
  for (let minute = 0; minute < 120; minute += 10)
    resolve(scenario.at(`${minute}:00`).push(MEMORY), `${minute + 3}:00`);
  const lines = await story(scenario.at('120:00').push(MEMORY).at('122:00'));
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.join('\n')).toMatch(
    /fired 11 times, for 3m at most[^]*02:00:00\.000 +#\d+ +it fired again/,
  );
  expect(
    lines.slice(lines.findIndex((line) => line.includes('it fired again'))).join(),
  ).not.toContain('resolved:');
});
