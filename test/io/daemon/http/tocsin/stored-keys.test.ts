/** The key of a heartbeat or an intake of the API is stored only as a hash. */

import { describe, expect, test } from 'vitest';
import { keyHashOf, storedKeyOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import {
  carriedDefinition,
  definitionsToCarry,
} from '../../../../../src/io/daemon/app/merge/carried-changes.ts';
import { define } from '../../../../support/scenario-definitions.ts';
import { NOON, openHarness } from '../harness.ts';

const KEY = 'a-key-that-nobody-can-guess';
const FILE = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

describe.each([
  ['heartbeats', { interval: '1h', grace: '1m' }, '/ping'],
  ['intakes', {}, '/in/webhook'],
] as const)('the key of one of the %s', (kind, rest, route) => {
  async function open() {
    const harness = await openHarness();
    const send = (method: string, path: string, body?: unknown) =>
      harness.request(`/tocsin/v1/definitions/${kind}/${path}`, {
        method,
        body: JSON.stringify(body),
      });
    const put = (key: string, path = 'job', more = {}) =>
      send('PUT', path, { ...rest, key, ...more });
    expect((await put(KEY)).status).toBe(201);
    return {
      harness,
      send,
      put,
      isStored: () => JSON.stringify(harness.node.view().state).includes(KEY),
      works: async (key = KEY) =>
        (await harness.post(`${route}/${encodeURIComponent(key)}`, { title: 'Down' })).status ===
        200,
    };
  }

  /** Like `open`, but the key is stored whole, as release 0.4.0 stored it. */
  async function openWithWholeKey() {
    const opened = await open();
    const { node } = opened.harness;
    const [first] = definitionsToCarry(node.view().state);
    if (first === undefined) throw new Error('the state has no definition');
    const [, { attachment, routes, text }, model] = first;
    const definition = { attachment, routes, model, text: text.replace(storedKeyOf(KEY), KEY) };
    node.fold([define({ kind, name: 'job', expected: null, definition })]);
    expect(opened.isStored()).toBe(true);
    return opened;
  }

  test('is not stored, and works after a masked PUT, a rename and a reload', async () => {
    const { harness, isStored, put, send, works } = await open();
    expect(isStored()).toBe(false);
    expect((await put('<secret>', 'job', { severity: 'warning' })).status).toBe(200);
    expect((await send('POST', 'job/rename', { name: 'new' })).status).toBe(200);
    const { definition } = (await send('GET', 'new?tagged=true')).json() as { definition: object };
    expect((await send('PUT', 'new', definition)).text).not.toContain(keyHashOf(KEY));
    const read = readConfig(FILE, { file: 'tocsin.yml' });
    if (read.ok) harness.node.fold([{ kind: 'config', ...read.command }]);
    expect([read.ok, await works(), isStored()]).toEqual([true, true, false]);
    expect([await works(storedKeyOf(KEY)), await works(keyHashOf(KEY))]).toEqual([false, false]);
  });

  test('can still be neither the key of another item nor the name', async () => {
    const { put, send } = await open();
    expect((await put(KEY, 'other')).text).toContain('has the same key');
    expect((await send('POST', 'job/rename', { name: KEY })).text).toContain('same as the name');
  });

  test('stays whole if an earlier release has stored it, until the next change', async () => {
    const { isStored, put, works } = await openWithWholeKey();
    const tagOf = async (key: string) =>
      (await put(key, 'job?onlyIfChanged=true')).headers.get('ETag');
    const tag = await tagOf(KEY);
    expect([await tagOf(KEY), await tagOf('<secret>'), isStored()]).toEqual([tag, tag, true]);
    await put('<secret>');
    expect([await works(), isStored()]).toEqual([true, false]);
  });

  test('is hashed when a merge carries it over, and is known to a cluster that has its hash', async () => {
    const old = (await openWithWholeKey()).harness.node.view().state;
    const carriedInto = (present: typeof old) =>
      [...definitionsToCarry(old)].map((each) =>
        carriedDefinition(each, { old, oldAt: NOON, present, now: NOON, isRelated: false }),
      );
    expect(carriedInto((await open()).harness.node.view().state)).toEqual(['known']);
    expect(carriedInto((await openHarness()).node.view().state)).toMatchObject([
      { definition: { text: expect.stringContaining(storedKeyOf(KEY)) } },
    ]);
  });
});

test('a key that an annotation quotes is masked there too', async () => {
  const harness = await openHarness();
  const body = { interval: '1h', grace: '1m', key: KEY, annotations: { fix: `curl /ping/${KEY}` } };
  const init = { method: 'PUT', body: JSON.stringify(body) };
  expect((await harness.request('/tocsin/v1/heartbeats/job', init)).text).toContain(
    '/ping/<secret>',
  );
});

test('an annotation that is added later is masked only if the PUT has the real key', async () => {
  const harness = await openHarness();
  const put = async (key: string, annotations = {}): Promise<string> => {
    const body = JSON.stringify({ interval: '1h', grace: '1m', key, annotations });
    return (await harness.request('/tocsin/v1/heartbeats/job', { method: 'PUT', body })).text;
  };
  await put(KEY);
  const annotations = { fix: `curl /ping/${KEY}` };
  expect(await put('<secret>', annotations)).toContain(`/ping/${KEY}`);
  expect(await put(KEY, annotations)).toContain('/ping/<secret>');
});

test('the hashed key of an intake is hidden in an alert whose body quotes the key', async () => {
  const harness = await openHarness();
  const init = { method: 'PUT', body: JSON.stringify({ key: KEY }) };
  await harness.request('/tocsin/v1/definitions/intakes/job', init);
  await harness.post(`/in/webhook/${KEY}`, { title: 'Down', message: `sent with ${KEY}` });
  const { text } = await harness.get('/api/v2/alerts');
  expect(text).toContain('sent with <key>');
  expect(text).not.toContain(KEY);
});

test('a file does not accept the stored form of a key', () => {
  const text = `${FILE}intakes: [{name: job, key: ${storedKeyOf(KEY)}}]`;
  expect(readConfig(text, { file: 'tocsin.yml' }).ok).toBe(false);
});
