/** An edit that only renames a check, or changes its labels, loses no alert and invents no escalation. */

import { expect, test } from 'vitest';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { reload } from '../cli/plan-site.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
const fileWith = (check) => `
route:
  receiver: chat
  group_by: ['...']
  group_wait: 0s
  repeat_interval: 20m
  routes: [{matchers: ['severity="critical"'], escalation: ops}]
receivers: [{name: chat, ${HOOK}}]
people: [{name: abe, ${HOOK}}, {name: bea, ${HOOK}}]
escalations: [{name: ops, steps: [{notify: [abe], wait: 10m}, {notify: [bea], wait: 5h}]}]
checks: [{name: Backlog, ${check}, stale_after: 1d, labels: {severity: critical}}]
`;
const CHECKS = [
  "series: 'queue.*', above: 100",
  "series: 'queue.*', above: 100, for: 1m",
  "series: {q: 'queue.<host>'}, value: q, above: 100",
];

/** Both queues fire, and Abe acknowledges only the first. */
async function whatIf(check, setting, ...flags) {
  const scenario = scenarioWith(fileWith(check)).at('1:00');
  scenario.readings({ 'queue.a': 500, 'queue.b': 500 }).at('5:00');
  const alerts = [scenario.firing()[0].fingerprint];
  const terms = { author: 'abe', comment: '', durationMs: null };
  scenario.append({ kind: 'ack', alerts, before: scenario.log.length + 1, ...terms });
  const all = ['--set', setting, '--fail-if-lost', '-o', 'json', ...flags];
  const { code, text } = await ask(whatIfCommand, await recorded(scenario.at('59:00')), ...all);
  const { people = [] } = JSON.parse(text);
  return { code, pages: Object.fromEntries(people.map(({ a, b, name }) => [name, [a, b]])) };
}

test.for(CHECKS)('a check with %s', async (check) => {
  for (const setting of ['checks.Backlog.name=Queue', 'checks.Backlog.labels.tier=one']) {
    expect(await whatIf(check, setting)).toEqual({ code: 0, pages: { abe: [2, 2], bea: [1, 1] } });
  }
});

test.for(CHECKS)('a label that ends the paging loses the alerts of %s', async (check) => {
  expect((await whatIf(check, 'checks.Backlog.labels.severity=critcal')).code).toBe(1);
});

test.for(CHECKS)('an alert of %s that fires before the range goes on', async (check) => {
  const flags = ['--from', '2026-01-05T00:30:00Z', '--warm-up', '0s'];
  expect((await whatIf(check, 'checks.Backlog.labels.tier=one', ...flags)).code).toBe(0);
});

test.for([
  { kind: 'ack', comment: '', durationMs: null },
  { kind: 'escalate' },
  { kind: 'note', text: 'looking' },
])('a late $kind for an alert that the record has relabelled changes nothing', async (answer) => {
  const file = fileWith(CHECKS[0]);
  const scenario = scenarioWith(file).at('1:00').readings({ 'queue.a': 500 }).at('3:00');
  const alerts = scenario.firing().map(({ fingerprint }) => fingerprint);
  reload(scenario, file.replace('name: Backlog', 'name: Queue')).at('5:00');
  scenario.append({ ...answer, alerts, author: 'abe', before: scenario.log.length + 1 });
  const folder = await recorded(scenario.at('30:00'), [scenario.log.length]);

  const { code, talk } = await ask(whatIfCommand, folder, '--set', 'route.group_wait=0s');

  expect({ code, talk }).toMatchObject({ code: 0 });
});
