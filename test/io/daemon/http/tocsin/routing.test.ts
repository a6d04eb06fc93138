/** `GET /tocsin/v1/routing` and `GET /tocsin/v1/routing/match`, and the editor's warning that is built on them. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type {
  Forecast,
  RoutingAnswer,
  TakenRoute,
} from '../../../../../src/io/service/api/routing.ts';
import { lostPolicies } from '../../../../../src/io/web/views/definitions/editor/lost-policies.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const hook = (name: string): string =>
  `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/hunter2-${name}'}]}`;
const FILE = `
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 0s
  routes:
    - {matchers: ['audit=yes'], receiver: nobody, continue: true, mute_time_intervals: [always]}
    - {matchers: ['host=~"db.*"'], receiver: db, routes: [{matchers: ['env!=test'], escalation: dba}]}
    - {matchers: ['severity=critical'], escalation: ops}
receivers: [${hook('chat')}, ${hook('db')}, {name: nobody}]
time_intervals: [{name: always, time_intervals: [{weekdays: ['sunday:saturday']}]}]
people: [${hook('ana')}, ${hook('ben')}]
schedules: [{name: primary, rotations: [{people: [ana], start: '2020-01-06T09:00', shift: 1w}]}]
escalations:
  - {name: ops, steps: [{notify: [primary], wait: 5m}, {notify: [ana, ben]}]}
  - {name: dba, steps: [{notify: [ben]}]}
checks: [{name: OfFile, series: a, above: 1, routes: [{receiver: db}]}]
`;

async function open(): Promise<ApiHarness> {
  const read = readConfig(FILE, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const harness = await openHarness({}, read.command.config);
  const put = (path: string, body: object) =>
    harness.request(`/tocsin/v1/definitions/${path}`, {
      method: 'PUT',
      body: JSON.stringify(body),
    });
  await put('escalations/own', { steps: [{ notify: ['ben'] }] });
  await put('checks/OfApi', { series: 'b', above: 1, routes: [{ escalation: 'own' }] });
  return harness;
}

const routingOf = async (harness: ApiHarness) =>
  (await harness.get('/tocsin/v1/routing')).json() as RoutingAnswer;
const ask = (harness: ApiHarness, labels: readonly string[]) =>
  harness.get(
    `/tocsin/v1/routing/match?${labels.map((each) => `label=${encodeURIComponent(each)}`).join('&')}`,
  );
const match = async (harness: ApiHarness, ...labels: readonly string[]) =>
  (await ask(harness, labels)).json() as readonly TakenRoute[];

it('lists the tree, then the own routes, and who is on call in each step', async () => {
  const routing = await routingOf(await open());
  expect(routing.routes.map((each) => [each.ownRouteOf, each.receiver, each.escalation])).toEqual([
    [null, 'chat', null],
    [null, 'nobody', null],
    [null, 'db', null],
    [null, 'db', 'dba'],
    [null, 'chat', 'ops'],
    ['OfFile', 'db', null],
    ['OfApi', 'chat', 'own'],
  ]);
  expect(routing.escalations).toMatchObject([
    { owner: 'file', steps: [{ notify: ['primary'], recipients: ['ana'] }, { waitMs: null }] },
    { name: 'dba' },
    { name: 'own', owner: 'api' },
  ]);
  expect(JSON.stringify(routing)).not.toContain('hunter2');
});

it.for([
  ['alertname=A'],
  ['alertname=A', 'audit=yes', 'severity=critical'],
  ['alertname=A', 'host=db1', 'note=a=b, "c"'],
  ['alertname=A', 'host=db1', 'env=test', 'severity=critical'],
])('names the routes of the groups that a pushed alert joins (%#)', async (labels) => {
  const harness = await open();
  const taken = await match(harness, ...labels);
  const pairs = labels.map((each) => each.split(/=(.*)/, 2));
  await harness.post('/api/v2/alerts', [{ labels: Object.fromEntries(pairs) as object }]);
  const groups = [...entries(harness.node.view().state.groups)].map(([, { route }]) => route);
  expect(taken.map(({ id }) => id)).toEqual(groups.sort((a, b) => a - b));
});

it('uses the own routes of the check that alertname names', async () => {
  const harness = await open();
  expect(await match(harness, 'alertname=OfApi', 'severity=critical')).toMatchObject([
    { ownRouteOf: 'OfApi', escalation: 'own', group: { alertname: 'OfApi' } },
  ]);
  expect(await match(harness, 'alertname=OfFile')).toMatchObject([{ ownRouteOf: 'OfFile' }]);
});

it.for([
  [
    ['alertname=OfApi', 'severity=critical'],
    ['ben', 'chat'],
  ],
  [['alertname=OfFile'], ['db']],
  [
    ['alertname=A', 'severity=critical'],
    ['ana', 'chat', 'ana', 'ben'],
  ],
])('forecasts the messages for %j, and changes nothing', async ([labels = [], receivers]) => {
  const harness = await open();
  const before = harness.node.view();
  const query = labels.map((each) => `label=${each}`).join('&');

  const answer = await harness.get(`/tocsin/v1/routing/forecast?${query}`);

  expect((answer.json() as Forecast).messages.map(({ receiver }) => receiver)).toEqual(receivers);
  expect(harness.node.view().state).toBe(before.state);
});

it('says what would mute the alert, and which integration fails', async () => {
  const harness = await open();
  await harness.post('/api/v2/silences', {
    matchers: [{ name: 'env', value: 'test', isRegex: false }],
    startsAt: new Date(NOON).toISOString(),
    endsAt: new Date(NOON + 3_600_000).toISOString(),
    createdBy: 'ana',
    comment: 'tests',
  });
  const causes = async (...labels: string[]) =>
    (await match(harness, ...labels)).map(({ mutedBy }) => mutedBy.map(({ kind }) => kind));
  expect(await causes('audit=yes', 'host=db1')).toEqual([['interval'], []]);
  expect(await causes('env=test')).toEqual([['silence']]);

  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' } }]);
  harness.node.decide();
  const [[notification = ''] = []] = entries(harness.node.view().state.notifications);
  const about = { notification, try: 1 };
  harness.node.fold([{ kind: 'attempt', ...about, node: 'n1' }]);
  harness.node.fold([
    { kind: 'outcome', ...about, result: 'retry', status: 503, detail: 'busy', tookMs: 1 },
  ]);
  const failing = (await routingOf(harness)).recipients.flatMap((each) => each.failing);
  expect(failing).toMatchObject([{ receiver: 'chat', reason: '503' }]);
});

it('refuses a label without a name, and a label that is given twice', async () => {
  const harness = await open();
  for (const labels of [['critical'], ['=a'], ['a=1', 'a=2']])
    expect([labels, (await ask(harness, labels)).status]).toEqual([labels, 400]);
});

describe('the policies that a check loses by its own routes', () => {
  const LEVELS = 'series: a, above: {warning: 1, critical: 2}';
  it.for<[string, string[]]>([
    [LEVELS, []],
    [`${LEVELS}, routes: [{receiver: db}]`, ['ops']],
    [`${LEVELS}, routes: [{receiver: db, continue: true}]`, []],
    [`${LEVELS}, routes: [{receiver: db, escalation: own}]`, []],
    [`${LEVELS}, routes: [{receiver: db, matchers: ['severity=warning']}]`, []],
    [`${LEVELS}, routes: [{receiver: db, match: {severity: critical}}]`, ['ops']],
    ['series: a, above: 1, routes: [{receiver: db}]', []],
    ['interval: 1h, labels: {severity: critical}, routes: [{receiver: db}]', ['ops']],
    ["series: 'a.<host>', above: 1, routes: [{receiver: db}]", ['dba']],
    ["series: 'a.<host>', above: 1, labels: {env: test}, routes: [{receiver: db}]", []],
  ])('%s', async ([keys, lost]) => {
    const { routes } = await routingOf(await open());
    expect(lostPolicies(parse(`{name: New, ${keys}}`) as Record<string, unknown>, routes)).toEqual(
      lost,
    );
  });

  it.for<[string, string[]]>([
    ['', []],
    [', routes: [{receiver: db}]', ['ops']],
    [', routes: [{receiver: db, continue: true}]', []],
  ])('a subscription is lost like a route of the tree: %j', async ([keys, lost]) => {
    const harness = await open();
    const body = JSON.stringify({ matchers: ['team="web"'], escalation: 'ops' });
    await harness.request('/tocsin/v1/definitions/subscriptions/web', { method: 'PUT', body });
    const check = parse(`{name: New, series: a, above: 1, labels: {team: web}${keys}}`);
    expect(lostPolicies(check, (await routingOf(harness)).routes)).toEqual(lost);
  });
});
