/** In B, people answer as quickly as they really did, counted from their page. */

import { expect, test } from 'vitest';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
const FILE = `
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 0s, group_interval: 3m}
receivers: [{name: chat, ${HOOK}}]
people: [{name: abe, ${HOOK}}, {name: bea, ${HOOK}}, {name: cy, ${HOOK}}, {name: dan, ${HOOK}}]
escalations:
  - {name: ops, ack_hold: 0s, ack_timeout: 1h, steps: [{notify: [abe], wait: 10m}, {notify: [bea], wait: 5h}]}
  - {name: db, steps: [{notify: [dan], wait: 5h}]}
checks: [{name: Backlog, series: 'queue.*', above: 100, for: 15m, stale_after: 1d}]
`;

/** The alert fires at 15:00, and Abe is paged at once. */
const backlog = (file = FILE): Scenario => scenarioWith(file).reading('queue.a', 500);

/** Answers for all alerts that fire. */
function answer(scenario: Scenario, author: string, more: object = {}): Scenario {
  const alerts = scenario.firing().map(({ fingerprint }) => fingerprint);
  const before = scenario.log.length + 1;
  const terms = { comment: '', durationMs: null };
  return scenario.append({ kind: 'ack', alerts, author, before, ...terms, ...more });
}

/** Returns the pages of each person, as `in A → in B`. */
async function pagesWith(scenario: Scenario, ...settings: readonly string[]) {
  const flags = settings.flatMap((each) => ['--set', each]);
  const { text } = await ask(whatIfCommand, await recorded(scenario), ...flags, '-o', 'json');
  const { people = [] } = whatIfSchema.parse(JSON.parse(text));
  return Object.fromEntries(people.map(({ a, b, name }) => [name, `${a} → ${b}`]));
}

test.for([
  'checks.Backlog.for=30m',
  'checks.Backlog.for=20m',
  'checks.Backlog.for=1m',
  'route.group_wait=20m',
])('%s invents no escalation', async (setting) => {
  const scenario = answer(backlog().at('23:00'), 'abe').at('60:00');
  expect(await pagesWith(scenario, setting)).toEqual({ abe: '1 → 1' });
});

test('tune invents no escalation', async () => {
  const folder = await recorded(answer(backlog().at('23:00'), 'abe').at('60:00'));
  const flags = ['--check', 'Backlog', '--for', '1m,30m,2m', '-o', 'json'];
  const { values } = JSON.parse((await ask(tuneCommand, folder, ...flags)).text);
  expect(values).toMatchObject(['15m', '1m', '30m', '2m'].map((value) => ({ value, firings: 1 })));
  for (const { delivered } of values) expect(Object.keys(delivered)).toEqual(['abe', 'chat']);
});

test.for(['checks.Backlog.for=20m', 'checks.Backlog.for=1m'])(
  '%s saves no escalation that a slow answer has caused',
  async (setting) => {
    const scenario = answer(backlog().at('27:00'), 'abe').at('60:00');
    expect(await pagesWith(scenario, setting)).toEqual({ abe: '1 → 1', bea: '1 → 1' });
  },
);

test('a step that waits less than the answer takes pages the next person', async () => {
  const scenario = answer(backlog().at('23:00'), 'abe').at('60:00');
  const pages = await pagesWith(scenario, 'escalations.ops.steps.0.wait=5m');
  expect(pages).toEqual({ abe: '1 → 1', bea: '0 → 1' });
});

test('the person of a later step answers after their own page', async () => {
  const scenario = answer(backlog().at('27:00'), 'bea').at('60:00');
  const pages = await pagesWith(scenario, 'escalations.ops.steps.0.wait=20m');
  expect(pages).toEqual({ abe: '1 → 1', bea: '1 → 1' });
});

test('somebody who is paged in place of the person who answered is as quick', async () => {
  const scenario = answer(backlog().at('23:00'), 'abe').at('60:00');
  const settings = ['escalations.ops.steps.0.notify=[cy]', 'checks.Backlog.for=30m'];
  expect(await pagesWith(scenario, ...settings)).toEqual({ abe: '1 → 0', cy: '0 → 1' });
});

test('somebody who is paged in place of a person who did not answer does not answer either', async () => {
  const scenario = answer(backlog().at('27:00'), 'bea').at('60:00');
  const pages = await pagesWith(scenario, 'escalations.ops.steps.0.notify=[cy]');
  expect(pages).toEqual({ abe: '1 → 0', bea: '1 → 1', cy: '0 → 1' });
});

test('an answer before any notification counts from the firing', async () => {
  const file = FILE.replace('group_wait: 0s', 'group_wait: 5m');
  const scenario = answer(backlog(file).at('17:00'), 'abe').at('60:00');
  expect(await pagesWith(scenario, 'checks.Backlog.for=30m')).toEqual({});
});

test('an answer of somebody who was not paged counts from the first page', async () => {
  const scenario = answer(backlog().at('23:00'), 'cy').at('60:00');
  expect(await pagesWith(scenario, 'checks.Backlog.for=30m')).toEqual({ abe: '1 → 1' });
});

test('an answer to a group holds for the alerts that are left in B', async () => {
  const scenario = backlog().at('3:00').reading('queue.b', 500).at('21:00');
  answer(scenario, 'abe').at('25:00').reading('queue.a', 0).at('70:00');
  expect(await pagesWith(scenario, 'checks.Backlog.for=30m')).toEqual({ abe: '2 → 1' });
});

test.for([[], ['checks.Backlog.for=30m'], ['checks.Backlog.for=1m']])(
  'an answer to a whole page also covers an alert that only B has in that page %s',
  async (more) => {
    const scenario = answer(backlog().reading('queue.b', 90).at('23:00'), 'abe').at('60:00');
    const pages = await pagesWith(scenario, 'checks.Backlog.above=80', ...more);
    expect(pages).toEqual({ abe: '1 → 1' });
  },
);

test.for(['checks.Backlog.for=30m', 'checks.Backlog.for=1m'])(
  'with %s, the page after an expired acknowledgement gets its own answer',
  async (setting) => {
    const scenario = answer(answer(backlog().at('23:00'), 'abe').at('88:00'), 'abe').at('130:00');
    expect(await pagesWith(scenario, setting)).toEqual({ abe: '2 → 2' });
  },
);

test('a reassignment follows the page too', async () => {
  const scenario = backlog().at('18:00');
  const alerts = scenario.firing().map(({ fingerprint }) => fingerprint);
  scenario.append({ kind: 'reassign', alerts, author: 'abe', to: 'db', before: 2 ** 40 });
  answer(scenario.at('20:00'), 'dan').at('60:00');
  const pages = await pagesWith(scenario, 'checks.Backlog.for=30m');
  expect(pages).toEqual({ abe: '1 → 1', dan: '1 → 1' });
});

test('an answer does not wait for a later firing if B has left out its own firing', async () => {
  const scenario = answer(backlog().at('18:00'), 'abe').at('20:00').reading('queue.a', 0);
  scenario.at('60:00').reading('queue.a', 500).at('110:00');
  const pages = await pagesWith(scenario, 'checks.Backlog.for=30m');
  expect(pages).toEqual({ abe: '2 → 1', bea: '1 → 1' });
});

test('a change that moves no page moves no answer', async () => {
  const scenario = answer(answer(backlog().at('27:00'), 'bea').at('40:00'), 'abe', { take: true });
  const folder = await recorded(scenario.at('120:00'));
  const flags = ['--set', 'checks.Backlog.above=101', '-o', 'json'];
  const { code, text } = await ask(whatIfCommand, folder, ...flags);
  expect(JSON.parse(text)).toMatchObject({ pages: [], proof: { firstDifference: null } });
  expect(code).toBe(0);
});
