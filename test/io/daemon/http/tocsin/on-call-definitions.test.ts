/** People, schedules and escalation policies as definitions of the API. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { faultsOfDefinitions } from '../../../../support/invariants/definitions.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON, openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

const FILE = `
route: {receiver: team}
receivers: [{name: team}]
people: [{name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/fay'}]}]
schedules: [{name: office, rotations: [{people: [fay], start: '2020-01-06T09:00', shift: 1w}]}]
escalations: [{name: slow, steps: [{notify: [office]}]}]
`;
const ANN = { ntfy_configs: [{ api_url: 'http://127.0.0.1:1/', topic: 'hunter2-topic' }] };
const ROTATION = { people: [['ann', 'fay'], 'fay'], start: '2020-01-06T09:00', shift: '1w' };
const PRIMARY = { rotations: [ROTATION] };
const PAGE = { steps: [{ notify: ['primary'], wait: '5m' }, { notify: ['office'] }] };
const LOAD = { series: 'load.*', above: 8, routes: [{ escalation: 'page' }] };

/** Folds a file, and returns whether the fold applied it. */
function apply(harness: ApiHarness, source: string): boolean {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  expect([...faultsOfDefinitions(harness.node.view().state)]).toEqual([]);
  return harness.node.view().state.config?.command.source === source;
}

async function open() {
  const harness = await openHarness();
  apply(harness, FILE);
  const send =
    (method: string) =>
    (path: string, body?: unknown, headers: Record<string, string> = {}): Promise<ApiResponse> =>
      harness.request(`/tocsin/v1/${path}`, { method, headers, body: JSON.stringify(body) });
  const get = send('GET');
  const put = send('PUT');
  const remove = send('DELETE');
  return { harness, get, put, remove, post: send('POST') };
}

/** Opens a cluster in which the API owns a person, a schedule, a policy, and a check that uses them. */
async function openWithAll() {
  const api = await open();
  const all = { 'people/ann': ANN, 'schedules/primary': PRIMARY, 'escalations/page': PAGE };
  for (const [path, body] of Object.entries({ ...all, 'checks/Load': LOAD })) {
    const answer = await api.put(`definitions/${path}`, body);
    expect([answer.status, answer.json()]).toMatchObject([201, { owner: 'api' }]);
  }
  expect([...faultsOfDefinitions(api.harness.node.view().state)]).toEqual([]);
  return api;
}

const outcome = (answer: ApiResponse): unknown => [answer.status, answer.jsonOrDetail()];
const refusal = (status: number, text: string): unknown => [status, expect.stringContaining(text)];

describe('people, schedules and escalations', () => {
  test('are listed after the items of the file, each under its own kind', async () => {
    const { get } = await openWithAll();
    const listed = async (kind: string): Promise<string[]> =>
      ((await get(`definitions/${kind}`)).json() as { name: string; owner: string }[]).map(
        ({ name, owner }) => `${name} ${owner}`,
      );
    expect(await listed('people')).toEqual(['fay file', 'ann api']);
    expect(await listed('receivers')).toEqual(['team file']);
    expect(await listed('schedules')).toEqual(['office file', 'primary api']);
    expect(await listed('escalations')).toEqual(['slow file', 'page api']);
    expect((await get('definitions/checks')).json()).toEqual((await get('checks')).json());
    expect((await get('definitions/receivers/ann')).status).toBe(404);
    expect((await get('on-call')).json()).toMatchObject({
      people: ['fay', 'ann'],
      schedules: [{ name: 'office' }, { name: 'primary' }],
    });
  });

  test('have versions, and a person keeps the secrets that a PUT leaves masked', async () => {
    const { harness, get, put } = await openWithAll();
    const read = await get('definitions/people/ann');
    const { definition } = read.json() as { definition: object };
    expect(JSON.stringify(definition)).toContain('<secret>');
    const ifMatch = { 'If-Match': read.headers.get('ETag') ?? '' };
    const edited = { ...definition, resolved_contract: 'unless_muted' };
    expect((await put('definitions/people/ann', edited, ifMatch)).status).toBe(200);
    expect((await put('definitions/people/ann', edited, ifMatch)).status).toBe(412);
    expect(JSON.stringify(harness.node.view().state.config?.command.config)).toContain('hunter2');
    for (const path of ['definitions', 'definitions/people', 'audit'])
      expect((await get(path)).text).not.toContain('hunter2');
    expect((await get('audit')).text).toContain('people/ann');
  });

  test('are refused with the key that is wrong', async () => {
    const { put } = await openWithAll();
    const cases: readonly (readonly [string, object, number, string])[] = [
      ['people/ann', {}, 400, 'needs a channel'],
      ['people/bob', { webhook_configs: [{ url_file: '/u' }] }, 400, 'cannot name a file'],
      ['people/fay', ANN, 409, 'the person "fay" is owned by the configuration file'],
      ['people/team', ANN, 409, 'the receiver "team" is owned by the configuration file'],
      ['people/primary', ANN, 400, 'name: a schedule "primary" exists already'],
      ['receivers/ann', {}, 400, 'name: a person "ann" exists already'],
      ['schedules/team', PRIMARY, 400, 'name: a receiver "team" exists already'],
      [
        'schedules/s',
        { rotations: [{ ...ROTATION, people: ['an'] }] },
        400,
        'people[0]: there is no person "an"',
      ],
      ['schedules/s', { rotations: [{ ...ROTATION, people: ['team'] }] }, 400, 'is a receiver'],
      ['escalations/e', { steps: [{ notify: ['nobody'] }] }, 400, 'steps[0].notify[0]'],
      ['escalations/slow', PAGE, 409, 'configuration file'],
      ['checks/C', { ...LOAD, routes: [{ receiver: 'ann' }] }, 400, 'is a person'],
    ];
    for (const [path, body, status, text] of cases) {
      const answer = await put(`definitions/${path}`, body);
      expect([path, outcome(answer)]).toEqual([path, refusal(status, text)]);
    }
  });

  test('cannot be deleted while something uses them', async () => {
    const { harness, remove } = await openWithAll();
    const chain = [
      ['people/ann', 'the person "ann" is used by the schedule "primary"'],
      ['schedules/primary', 'the schedule "primary" is used by the policy "page"'],
      ['escalations/page', 'the policy "page" is used by the check "Load"'],
    ] as const;
    for (const [path, text] of chain)
      expect(outcome(await remove(`definitions/${path}`))).toEqual(refusal(409, text));
    expect((await remove('definitions/receivers/ann')).status).toBe(404);
    for (const path of ['checks/Load', ...chain.map(([each]) => each).toReversed()])
      expect((await remove(`definitions/${path}`)).status).toBe(200);
    expect([...faultsOfDefinitions(harness.node.view().state)]).toEqual([]);
  });

  test('a person whom an override puts on call cannot be deleted until it ends', async () => {
    const { harness, post, put, remove } = await open();
    await put('definitions/people/ann', ANN);
    const [startsAt, endsAt] = [NOON, NOON + 60_000].map((at) => new Date(at).toISOString());
    const override = { person: 'ann', startsAt, endsAt, author: 'fay' };
    expect((await post('schedules/office/overrides', override)).status).toBeLessThan(300);
    expect(outcome(await remove('definitions/people/ann'))).toEqual(refusal(409, 'override'));
    harness.clock.advance(61_000);
    expect((await remove('definitions/people/ann')).status).toBe(200);
  });

  test('are renamed with their references, their secrets and their overrides', async () => {
    const { harness, get, post, put } = await openWithAll();
    await put('definitions/people/ann', { ...ANN, email: 'ann@example.test' });
    const endsAt = new Date(NOON + 60_000).toISOString();
    await post('schedules/primary/overrides', { person: 'ann', endsAt, author: 'fay' });
    const rename = async (path: string, name: unknown) =>
      outcome(await post(`definitions/${path}/rename`, { name }));

    for (const path of ['people/ann', 'schedules/primary', 'escalations/page'])
      expect(await rename(path, `${path} 2`)).toEqual([200, { ok: true }]);

    expect(parse((await get('definitions')).text)).toMatchObject({
      checks: [{ routes: [{ escalation: 'escalations/page 2' }] }],
      people: [{ name: 'people/ann 2' }],
      schedules: [{ rotations: [{ people: [['people/ann 2', 'fay'], 'fay'] }] }],
      escalations: [{ steps: [{ notify: ['schedules/primary 2'] }, { notify: ['office'] }] }],
    });
    expect((await get('on-call')).json()).toMatchObject({
      schedules: [{}, { overrides: [{ people: ['people/ann 2'], ignored: false }] }],
    });
    expect(JSON.stringify(harness.node.view().state.config?.command.config)).toContain('hunter2');
    expect([...faultsOfDefinitions(harness.node.view().state)]).toEqual([]);
  });

  test('follow the rename of a receiver, as a fallback and in a step', async () => {
    const { get, post, put } = await open();
    await put('definitions/receivers/spare', { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] });
    await put('definitions/people/ann', { ...ANN, fallback: 'spare', deliver_within: '2m' });
    await put('definitions/escalations/page', { steps: [{ notify: ['ann', 'spare'] }] });
    const answer = await post('definitions/receivers/spare/rename', { name: 'backup' });
    expect(outcome(answer)).toEqual([200, { ok: true }]);
    expect(parse((await get('definitions')).text)).toMatchObject({
      people: [{ fallback: 'backup' }],
      escalations: [{ steps: [{ notify: ['ann', 'backup'] }] }],
    });
  });

  test('are not renamed to a name that is taken, or if the file owns them', async () => {
    const { post } = await openWithAll();
    const cases = [
      ['people/ann', 'fay', 409, 'exists already'],
      ['people/ann', 'ann', 409, 'exists already'],
      ['people/ann', 'primary', 400, 'exists already'],
      ['people/ann', '..', 400, 'cannot be the name'],
      ['people/ann', 7, 400, 'the body must be'],
      ['people/fay', 'gil', 409, 'configuration file'],
      ['people/nobody', 'gil', 404, 'nobody'],
    ] as const;
    for (const [path, name, status, text] of cases) {
      const answer = await post(`definitions/${path}/rename`, { name });
      expect([name, outcome(answer)]).toEqual([name, refusal(status, text)]);
    }
  });

  test('a reload keeps them, unless it removes what they use or takes one of their names', async () => {
    const { harness, get } = await openWithAll();
    expect(apply(harness, FILE.replaceAll('office', 'desk'))).toBe(false);
    expect(apply(harness, FILE.replaceAll('fay', 'gil'))).toBe(false);
    expect(apply(harness, FILE.replace('{name: team}', '{name: team}, {name: primary}'))).toBe(
      false,
    );
    expect(apply(harness, FILE.replace(/escalations.*/, ''))).toBe(true);
    const exported = parse((await get('definitions')).text) as object;
    expect(Object.keys(exported)).toEqual(['checks', 'people', 'schedules', 'escalations']);
    expect((await get('definitions/escalations')).json()).toMatchObject([{ name: 'page' }]);
  });

  test('two people cannot have one identity, whoever owns them', async () => {
    const { harness, put } = await open();
    const ann = { ...ANN, email: 'ann@example.test' };
    await put('definitions/people/ann', ann);
    expect((await put('definitions/people/ann', ann)).status).toBe(200);
    const twin = await put('definitions/people/bob', { ...ANN, email: 'Ann@example.test' });
    expect(outcome(twin)).toEqual(refusal(400, 'have the same email'));
    expect(apply(harness, FILE.replace('name: fay,', `name: fay, email: ${ann.email},`))).toBe(
      false,
    );
  });

  test('get the warnings that a file would get', async () => {
    const { put } = await openWithAll();
    const warnings = async (path: string, body: object): Promise<unknown> =>
      warningsIn((await put(`definitions/${path}`, body)).json());
    const gap = expect.stringContaining('nobody is on call in the schedule "s"') as unknown;
    await put('time_intervals/days', { time_intervals: [{ weekdays: ['sunday:saturday'] }] });
    const rotations = [{ ...ROTATION, active_time_intervals: ['days'] }];
    expect(await warnings('schedules/s', { rotations })).toEqual([]);
    const mondays = { time_intervals: [{ weekdays: ['monday'] }] };
    expect(await warnings('time_intervals/days', mondays)).toContainEqual(gap);
    expect(await warnings('schedules/s', { rotations })).toContainEqual(
      expect.stringMatching(/^nobody is on call in the schedule "s"/),
    );
    expect(await warnings('escalations/e', { steps: [{ notify: ['team'] }] })).toEqual([
      expect.stringContaining('steps[0].notify: this step notifies nobody'),
    ]);
    expect(await warnings('people/bob', ANN)).toContainEqual(
      expect.stringContaining('"ann" gets the pages of "bob"'),
    );
  });

  test.each([
    ['an empty turn', [{ ...ROTATION, people: ['fay', []] }]],
    [
      'together',
      [
        { ...ROTATION, people: ['fay'] },
        { ...ROTATION, people: ['fay'], together: true },
      ],
    ],
  ])('can have %s', async (_, rotations) => {
    const { put } = await open();
    expect((await put('definitions/schedules/s', { rotations })).status).toBe(201);
  });
});
