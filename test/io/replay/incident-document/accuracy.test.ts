/** The document of an incident agrees with what the receivers saw, and with the thresholds that were in force. */

import { expect, it } from 'vitest';
import { actorOf } from '../../../../src/commands/actor.ts';
import { incidentMarkdown } from '../../../../src/io/service/api/incident-markdown.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { configOf, scenarioWith } from '../incident.ts';
import { COMPANY, down } from '../incidents/company.ts';
import { documentOf, linesOf } from './opening.ts';

const UTC = { zone: null };
/** Only ben is paged, who has one channel. */
const bensCompany = (): Scenario => scenarioWith(COMPANY.replace('notify: [ana]', 'notify: [ben]'));

it('dates the first page by its delivery, and not by an attempt whose result was lost', async () => {
  const scenario = bensCompany().answers('ben/webhook[0]', 'dies before', 503, 503, 503, 'ok');

  const incident = await documentOf(
    scenario.at('1:00').push(down('h1')).at('1:10').leads('node-2').at('9:00'),
  );

  const deliveredAt = incident.timeline.find(({ what }) => what === 'paged')?.at;
  expect(deliveredAt).toBeDefined();
  expect(incident).toMatchObject({
    firstPagedAt: deliveredAt,
    people: [{ person: 'ben', pagedAt: deliveredAt, pages: 1 }],
  });
});

it('dates a page that a service confirms later by its acceptance', async () => {
  const scenario = bensCompany().answers('ben/webhook[0]', 'accepted');
  scenario.at('1:00').push(down('h1')).at('2:00');
  const { at, id: notification } = scenario.notifications[0]!;
  const outcome = { try: 1, result: 'delivered', status: 200, detail: '', tookMs: 0 } as const;
  scenario.append({ kind: 'outcome', notification, ...outcome }).at('3:00');

  expect((await documentOf(scenario)).firstPagedAt).toBe(new Date(at).toISOString());
});

it('counts no page as delivered while its delivery is unconfirmed', async () => {
  const scenario = bensCompany().answers('ben/webhook[0]', 'dies before', ...Array(99).fill(503));

  const incident = await documentOf(
    scenario.at('1:00').push(down('h1')).at('1:10').leads('node-2').at('2:00'),
  );

  expect(incident).toMatchObject({
    firstPagedAt: null,
    people: [{ pagedAt: null, pages: 0, unconfirmedPages: 1 }],
  });
  const markdown = incidentMarkdown(incident, UTC);
  expect(markdown).toMatch(/\| ben \| 1 unconfirmed page at 00:01:\d\d \| none \|/);
  expect(markdown).not.toContain('The first page was sent');
});

const HOT = { alertname: 'Hot', series: 'cpu.a' };
const fileWith = (above: number) => `
route: {receiver: chat}
receivers: [{name: chat}]
checks: [{name: Hot, series: 'cpu.*', above: ${above}}]
`;

function reload(scenario: Scenario, above: number): Scenario {
  const source = fileWith(above);
  const file = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
  return scenario.append({ kind: 'config', ...file, actor: actorOf('token', 'backup.key') });
}

it('draws the last threshold of the incident beside the former threshold, and no later one', async () => {
  const scenario = scenarioWith(fileWith(90)).at('1:00').readings({ 'cpu.a': 94 });
  reload(scenario.at('2:00'), 85).readings({ 'cpu.a': 87 });
  const whileFiring = await documentOf(scenario.at('3:00'), HOT);
  reload(scenario.readings({ 'cpu.a': 10 }).at('5:00'), 50).wait('1h');

  for (const { graph } of [whileFiring, await documentOf(scenario, HOT)])
    expect(graph?.lines.map(({ title }) => title)).toEqual([
      'breach above 85',
      'formerly breach above 90',
    ]);
  expect(linesOf(whileFiring).join()).toContain('reloaded, by a command on the server');
});
