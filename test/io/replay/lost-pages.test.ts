/** What `--fail-if-lost` counts as lost while a chat still hears of the alert. */

import { expect, test } from 'vitest';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
const fileWith = (route: string, chat = 'slack'): string => `
global: {resolve_timeout: 1d}
route:
  receiver: ${chat}
  group_by: [alertname]
  group_wait: 5s
  routes:
    - {matchers: ['severity="critical"'], continue: true, ${route}}
    - {receiver: ${chat}}
receivers:
  - {name: slack, slack_configs: [{api_url: 'http://127.0.0.1:1/', channel: ops}]}
  - {name: hook, ${HOOK}}
  - {name: gateway, ${HOOK}}
  - {name: mail, email_configs: [{to: a@example.org, from: b@example.org, smarthost: '127.0.0.1:1'}]}
  - {name: pagerduty, pagerduty_configs: [{routing_key: k, url: 'http://127.0.0.1:1/'}]}
  - {name: opsgenie, opsgenie_configs: [{api_key: k, api_url: 'http://127.0.0.1:1/'}]}
people: [{name: ana, ${HOOK}}, {name: ben, ${HOOK}}]
escalations:
  - {name: urgent, steps: [{notify: [ana], wait: 5m}, {notify: [ben], wait: 1h}]}
  - {name: second, steps: [{notify: [ben], wait: 1h}]}
  - {name: machines, steps: [{notify: [gateway], wait: 1h}]}
  - {name: mails, steps: [{notify: [mail], wait: 1h}]}
`;
const TYPO = `route.routes.0.matchers=['severity="critcal"']`;

/** Two hosts are down together. After they have recovered, one of them is down again. */
async function whatIf(file: string, set: string, ...flags: readonly string[]) {
  const down = (host: string) => ({ alertname: 'Down', severity: 'critical', host });
  const scenario = scenarioWith(file).push(down('a')).push(down('b')).at('8:00');
  for (const host of ['a', 'b']) scenario.push(down(host), { from: '0:00', until: '8:00' });
  const folder = await recorded(scenario.at('50:00').push(down('a')).at('59:00'));
  const all = ['--set', set, '--fail-if-lost', '-o', 'json', ...flags];
  const { code, text } = await ask(whatIfCommand, folder, ...all);
  return { code, ...whatIfSchema.parse(JSON.parse(text)) };
}

test('a misspelt matcher that ends all paging loses the incidents', async () => {
  const { code, lostIncidents, people } = await whatIf(fileWith('escalation: urgent'), TYPO);

  const lost = { receivers: ['ana', 'ben'], hasWoken: true, isStillNotified: true };
  expect(lostIncidents).toMatchObject([
    { ...lost, alerts: ['Down', 'Down'], alertCount: 2 },
    { ...lost, alerts: ['Down'], alertCount: 1 },
  ]);
  expect(people).toMatchObject([{ b: 0 }, { b: 0 }]);
  expect(code).toBe(1);
});

test.for([
  ['escalation: urgent', 'hook', TYPO, 1],
  ['escalation: urgent', 'slack', 'escalations.urgent.urgency=low', 1],
  ['escalation: machines', 'hook', TYPO, 1],
  ['receiver: pagerduty', 'hook', TYPO, 1],
  ['receiver: opsgenie', 'slack', TYPO, 1],
  ['receiver: gateway', 'slack', TYPO, 1],
  ['receiver: gateway', 'hook', TYPO, 1],
  ['receiver: gateway', 'slack', 'route.routes.0.receiver=hook', 1],
  ['receiver: gateway', 'hook', 'route.group_wait=1m', 0],
  ['receiver: gateway', 'hook', 'route.routes.0.receiver=pagerduty', 0],
  ['escalation: second', 'slack', 'escalations.second.steps.0.notify=[slack]', 1],
  ['escalation: second', 'slack', 'escalations.second.steps.0.notify=[mail]', 1],
  ['escalation: second', 'slack', 'escalations.second.steps.0.notify=[gateway]', 0],
  ['escalation: mails', 'slack', TYPO, 1],
  ['receiver: mail', 'slack', TYPO, 0],
  ['escalation: urgent', 'slack', 'route.routes.0.escalation=second', 0],
  ['receiver: pagerduty', 'slack', 'route.routes.0.receiver=opsgenie', 0],
] as const)('%s beside the chat %s, with %s, exits with %i', async ([route, chat, set, code]) => {
  expect((await whatIf(fileWith(route, chat), set)).code).toBe(code);
});

test('a webhook that gets a new name loses nothing', async () => {
  const renames = ['receivers.gateway.name=pager', 'escalations.machines.steps.0.notify=[pager]'];
  const flags = renames.flatMap((each) => ['--set', each]);
  const file = fileWith('receiver: gateway', 'hook');
  expect((await whatIf(file, 'route.routes.0.receiver=pager', ...flags)).code).toBe(0);
});

test.for([
  ['ana', 1],
  ['slack', 0],
] as const)('--receiver %s exits with %i', async ([receiver, code]) => {
  const file = fileWith('escalation: urgent');
  expect((await whatIf(file, TYPO, '--receiver', receiver)).code).toBe(code);
});
