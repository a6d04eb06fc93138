/** The routes behind the forms of the web interface: their fields, the shifts of a draft, and the guided setup. */

import { describe, expect, test } from 'vitest';
import { FORM_KINDS, type FormField, type Hint } from '../../../../../src/io/base/ports/forms.ts';
import { formsOf } from '../../../../../src/io/config/definitions/tree.ts';
import { formOf } from '../../../../../src/io/config/forms/form.ts';
import { HINTS } from '../../../../../src/io/config/forms/hints.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { INTEGRATIONS } from '../../../../../src/io/connectors/notify/registry.ts';
import type { AuditAnswer } from '../../../../../src/io/service/api/administration.ts';
import type { SetupProgress } from '../../../../../src/io/service/api/forms.ts';
import { PROBLEM_JSON, type ProblemParts } from '../../../../../src/io/service/api/problems.ts';
import { problemsOf } from '../../../../../src/io/web/views/definitions/editor/problems.ts';
import { faultOf } from '../../../../../src/io/web/views/definitions/forms/faults.ts';
import { proposalOf, withValue } from '../../../../../src/io/web/views/definitions/forms/values.ts';
import { override } from '../../../../support/schedules.ts';
import { NOON, openHarness, type ApiResponse } from '../harness.ts';

const EMPTY = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
const HOOK = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
const ROTATION = { people: ['ann', ['ann', 'ben']], start: '2020-01-06T09:00', shift: '1d' };

async function open(source = EMPTY) {
  const harness = await openHarness();
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const put = (path: string, body: unknown, headers = {}): Promise<ApiResponse> =>
    harness.request(`/tocsin/v1/definitions/${path}`, {
      method: 'PUT',
      headers,
      body: JSON.stringify(body),
    });
  const define = async (path: string, body: unknown): Promise<void> => {
    const answer = await put(path, body);
    if (answer.status > 201) throw new Error(answer.text);
  };
  const setup = async (): Promise<unknown> => (await harness.get('/tocsin/v1/setup')).json();
  return { harness, put, define, setup };
}

/** Returns the field at a path of keys. The items of lists and maps need no step in the path. */
function fieldAt(form: FormField | undefined, ...keys: readonly string[]): FormField | undefined {
  const [key, ...rest] = keys;
  if (key === undefined || form === undefined) return form;
  const inner = (form.item ?? form).fields?.find((each) => each.key === key);
  return fieldAt(inner, ...rest);
}

describe('a form', () => {
  test.each(FORM_KINDS)('for %s has a field for each key of the schema', async (kind) => {
    const { harness } = await open();
    const form = (await harness.get(`/tocsin/v1/forms/${kind}`)).json() as FormField;
    // The API refuses keys that name a file, and a hint of null removes a field.
    const keys = Object.keys(formsOf(kind)[0]?.properties ?? {}).filter(
      (key) => !key.endsWith('_file') && HINTS[kind].keys?.[key] !== null,
    );
    expect(keys).toContain('name');
    // This cluster has no teams.
    const expected = keys.filter((key) => key !== 'team');
    expect(form.fields?.map(({ key }) => key)).toEqual(expect.arrayContaining(expected));
    expect(JSON.stringify(form)).not.toMatch(/"key":"\w+_file"/);
  });

  test('exists only for some kinds, and the error lists them', async () => {
    const answer = await (await open()).harness.get('/tocsin/v1/forms/constructor');
    expect([answer.status, answer.text]).toEqual([404, expect.stringContaining('people')]);
  });

  test('offers every integration as a channel, and marks the secrets', () => {
    const form = formOf('people');
    const channels = form.fields?.filter(({ isChannel }) => isChannel).map(({ key }) => key);
    expect(new Set(channels)).toEqual(
      new Set(INTEGRATIONS.map(({ schema }) => `${schema.type}_configs`)),
    );
    expect(fieldAt(form, 'slack_configs', 'api_url')).toMatchObject({ isSecret: true });
    expect(fieldAt(form, 'slack_configs', 'channel')?.isSecret).toBeUndefined();
    expect(fieldAt(form, 'slack_configs', 'send_resolved')).toMatchObject({
      type: 'flag',
      placeholder: 'false',
    });
  });

  test("offers an urgency for a person's channel, but not for a receiver's channel", () => {
    expect(fieldAt(formOf('people'), 'email_configs', 'urgency')).toMatchObject({
      title: 'Only for urgency',
      options: ['high', 'low'],
    });
    expect(fieldAt(formOf('receivers'), 'email_configs', 'urgency')).toBeUndefined();
  });

  test('lets several people share a shift', () => {
    expect(fieldAt(formOf('schedules'), 'rotations', 'people')?.item).toMatchObject({
      type: 'name',
      refersTo: ['people'],
      canShare: true,
    });
  });

  test('has no hint for a channel key that does not exist', () => {
    const strays = (hint: Hint | null, field: FormField | undefined, path: string): string[] =>
      field === undefined
        ? [path]
        : Object.entries(hint?.keys ?? {}).flatMap(([key, inner]) =>
            strays(inner, fieldAt(field, key), `${path}.${key}`),
          );
    const hints = INTEGRATIONS.map(({ schema }) => [
      `${schema.type}_configs`,
      { keys: schema.hints },
    ]);
    expect(strays({ keys: Object.fromEntries(hints) }, formOf('receivers'), '')).toEqual([]);
  });

  test('proposes values that the server accepts once the names are filled in', async () => {
    const { define, harness } = await open();
    const proposed = (kind: (typeof FORM_KINDS)[number], ...path: (string | number)[]) => {
      const named = withValue(proposalOf(formOf(kind), new Date(NOON)), ['name'], undefined);
      return path.length === 0 ? named : withValue(named, path, 'ann');
    };
    await define('people/ann', HOOK);
    await define('heartbeats/backup', proposed('heartbeats'));
    await define('schedules/primary', proposed('schedules', 'rotations', 0, 'people', 0));
    await define('escalations/ops', proposed('escalations', 'steps', 0, 'notify', 0));
    expect((await harness.get('/tocsin/v1/on-call')).json()).toMatchObject({
      schedules: [{ name: 'primary', peopleOnCall: ['ann'] }],
    });
  });

  test.each([
    ['people', { webhook_configs: [{ url: 'nonsense' }] }, ['webhook_configs', 0, 'url']],
    ['people', { webhook_configs: [{}] }, ['webhook_configs', 0, 'url']],
    ['heartbeats', { interval: 'daily', grace: '1h' }, ['interval']],
    ['heartbeats', { interval: '1d', grace: '1h', labels: { a: [] } }, ['labels', 'a']],
    ['escalations', { steps: [{ notify: ['team', 'nobody'] }] }, ['steps', 0, 'notify', 1]],
  ] as const)('for %s shows the error of %j at its field', async (kind, draft, path) => {
    const answer = await (await open()).put(`${kind}/x`, draft, { Accept: PROBLEM_JSON });
    const parts = answer.json() as ProblemParts;
    const faults = problemsOf({ message: '', parts }).map((each) =>
      faultOf(formOf(kind), draft, each),
    );
    expect(faults.map((fault) => fault.path)).toEqual([path]);
  });
});

describe('the preview of a schedule', () => {
  const preview = '/tocsin/v1/schedule-preview';

  test('has the shifts that the saved schedule has, with its overrides, and writes nothing', async () => {
    const { define, harness } = await open();
    const schedule = { name: 'primary', location: 'Europe/Berlin', rotations: [ROTATION] };
    const from = new Date(NOON).toISOString();
    const to = new Date(NOON + 4e8).toISOString();
    await define('people/ann', HOOK);
    await define('people/ben', HOOK);
    await define('schedules/primary', schedule);
    harness.node.fold([override('o1', 'ben', NOON, NOON + 600_000)]);
    const saved = await harness.get(`/tocsin/v1/schedules/primary/shifts?from=${from}&to=${to}`);
    const { index } = harness.node.view();
    expect(saved.json()).toContainEqual(expect.objectContaining({ people: ['ben'] }));
    expect((await harness.post(preview, { schedule, from, to })).json()).toEqual(saved.json());
    expect(harness.node.view().index).toBe(index);
  });

  test('passes over the person who is on call in a draft that it backs up', async () => {
    const { define, harness } = await open();
    for (const name of ['ann', 'ben']) await define(`people/${name}`, HOOK);
    const schedule = { rotations: [{ ...ROTATION, people: ['ann', 'ben'] }] };
    const backedUp = { name: 'primary', rotations: [{ ...ROTATION, people: ['ann'] }] };

    const shifts = (await harness.post(preview, { schedule, backedUp })).json() as {
      people: string[];
    }[];

    expect(new Set(shifts.flatMap(({ people }) => people))).toEqual(new Set(['ben']));
  });

  test.each([
    [{ schedule: {}, backedUp: {} }, 'the body must be'],
    [{}, 'the body must be'],
    [{ schedule: { rotations: [ROTATION] } }, 'rotations[0].people[0]'],
    [{ schedule: {}, from: 'soon' }, 'from'],
  ])('refuses %j', async (body, text) => {
    const answer = await (await open()).harness.post(preview, body);
    expect([answer.status, answer.text]).toEqual([400, expect.stringContaining(text)]);
  });
});

describe('the test of a draft', () => {
  test('is refused like a PUT if the draft is invalid, or would read a file', async () => {
    const { harness, put } = await open();
    for (const item of [{ url: 'nonsense' }, { url_file: 'hook.url' }, { url: '<secret>' }]) {
      const definition = { webhook_configs: [item] };
      const tested = await harness.post('/tocsin/v1/receivers/x/test', { definition });
      expect([tested.status, tested.text]).toEqual([
        400,
        (await put('receivers/x', definition)).text,
      ]);
    }
  });
});

describe('the facts for the setup', () => {
  test('say that nobody can be notified until a route leads to a channel', async () => {
    const { define, harness, setup } = await open();
    expect(await setup()).toMatchObject({ canNotify: false, receiver: null, hasSeries: false });
    await define('people/ann', HOOK);
    await define('escalations/ops', { steps: [{ notify: ['ann'] }] });
    await define('checks/Unheard', { series: 'a', above: 1 });
    await harness.post('/tocsin/v1/observations', 'a 0');
    expect(await setup()).toMatchObject({
      canNotify: false,
      person: 'ann',
      escalation: 'ops',
      hasSeries: true,
      source: null,
    });
    await define('checks/Heard', { series: 'a', above: 1, routes: [{ escalation: 'ops' }] });
    expect(await setup()).toMatchObject({
      canNotify: true,
      treeNotifies: false,
      source: { kind: 'checks', name: 'Heard' },
    });
  });

  test.each([
    ['a nested route', 'route: {receiver: team, routes: [{routes: [{receiver: chat}]}]}', true],
    [
      'the route of a check',
      'route: {receiver: team}\nchecks: [{name: A, series: a, above: 1, routes: [{receiver: chat}]}]',
      true,
    ],
    ['no route', 'route: {receiver: team}', false],
  ])('count %s of the file to a channel', async (_, text, canNotify) => {
    const receivers = JSON.stringify([{ name: 'team' }, { name: 'chat', ...HOOK }]);
    const { setup } = await open(`${text}\nreceivers: ${receivers}`);
    expect(await setup()).toMatchObject({ canNotify, receiver: 'chat' });
  });
});

test('the setup knows of paging, of a pushed alert, and of a page that was answered and closed', async () => {
  const { define, harness, setup } = await open();
  await define('people/ann', HOOK);
  await define('escalations/ops', { steps: [{ notify: ['ann'] }] });
  await define('subscriptions/db', { matchers: ['team="db"'], escalation: 'ops' });
  const page = { to: 'ann', summary: 'test', author: 'ann' };
  const { fingerprint } = (await harness.post('/tocsin/v1/pages', page)).json() as {
    fingerprint: string;
  };
  expect(await setup()).toMatchObject({
    answeredPage: null,
    pagesCritical: false,
    pushedAlert: null,
  });

  await harness.post('/tocsin/v1/acks', { alerts: [fingerprint], author: 'ann' });
  await harness.request(`/tocsin/v1/pages/${fingerprint}`, { method: 'DELETE' });
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  await define('subscriptions/all', { matchers: ['severity="critical"'], escalation: 'ops' });
  expect(await setup()).toMatchObject({
    answeredPage: { author: 'ann', isInMessage: false },
    answeredPages: [{ person: 'ann' }],
    answersInMessages: [],
    pagesCritical: true,
    pushedAlert: 'Down',
  });

  const before = (await setup()) as SetupProgress;
  await harness.post('/tocsin/v1/definitions/people/ann/rename', { name: 'anna' });
  const renamed = (sign: object) => ({ ...sign, person: 'anna' });
  expect(await setup()).toMatchObject({
    answeredPages: before.answeredPages.map(renamed),
    channelChanges: expect.arrayContaining(
      before.channelChanges.filter(({ person }) => person === 'ann').map(renamed),
    ),
  });
  const { events } = (await harness.get('/tocsin/v1/audit')).json() as AuditAnswer;
  const rename = { from: 'people/ann', to: 'people/anna' };
  expect(events.flatMap((event) => event.rename ?? [])).toEqual([rename, rename]);
});

test.each(['the API', 'the file'])(
  'only a changed channel voids the test of a person of %s',
  async (owner) => {
    const { define, harness, setup } = await open();
    const changesAfter = async (person: object): Promise<unknown> => {
      const read = readConfig(`${EMPTY}people: ${JSON.stringify([{ name: 'ann', ...person }])}`, {
        file: 'tocsin.yml',
      });
      if (owner === 'the API') await define('people/ann', person);
      else if (read.ok) harness.node.fold([{ kind: 'config', ...read.command }]);
      return ((await setup()) as { readonly channelChanges: unknown }).channelChanges;
    };
    const first = await changesAfter(HOOK);
    expect(await changesAfter({ login: 'a.silva', ...HOOK })).toEqual(first);
    expect(await changesAfter({ webhook_configs: [{ url: 'http://127.0.0.1:2/' }] })).not.toEqual(
      first,
    );
  },
);
