/** Which stored secret a mask keeps, when a definition has several channels that look alike. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { lacksLinkKey } from '../../../../../src/projections/fold/alerting/on-call/acks.ts';
import { get } from '../../../../../src/projections/fold/state/store/table.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { openHarness } from '../harness.ts';

interface Channel {
  url: string;
  [key: string]: unknown;
}

/** A cluster in which the API owns `kind`/ed, whose webhooks are `channels`. A short URL stands for `http://h/URL`. */
async function open(kind: string, channels: readonly Channel[], key = 'k'.repeat(72)) {
  const harness = await openHarness();
  const read = readConfig('{route: {receiver: team}, receivers: [{name: team}]}', { file: 'f' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const path = `/tocsin/v1/definitions/${kind}/ed`;
  const save = (...list: readonly Channel[]) => {
    const urlOf = (url: string) => (/^\w+$/.test(url) ? `http://h/${url}` : url);
    const body = { webhook_configs: list.map((each) => ({ ...each, url: urlOf(each.url) })) };
    return harness.request(path, { method: 'PUT', body: JSON.stringify(body) });
  };
  await save(...channels);
  expect(lacksLinkKey(harness.node.view().state)).toBe(true);
  harness.node.fold([{ kind: 'linkKey', key }]);
  const stored = () => {
    const { text = '' } = get(harness.node.view().state.definitions, `${kind}/ed`) ?? {};
    return JSON.parse(text.replaceAll('http://h/', '')).webhook_configs as Channel[];
  };
  const exported = async (query = '') =>
    parse((await harness.request(`/tocsin/v1/definitions${query}`, {})).text)[kind][0]
      .webhook_configs as [Channel, Channel, Channel];
  return { harness, exported, path, save, stored };
}

const A = { url: 'A' };
const B = { url: 'B' };
const C = { url: 'C' };
const PLAIN = { url: '<secret>' };
const QUIET = { send_resolved: false };

describe('a tagged mask', () => {
  test('keeps its channel, also if that channel now looks like a removed channel', async () => {
    const { exported, save, stored } = await open('people', [A, { ...B, after: '5m' }]);
    const [, { url }] = await exported();
    expect((await save({ url })).json()).not.toHaveProperty('warningParts');
    expect(stored()).toEqual([B]);
  });

  test('means the same when a file is applied twice', async () => {
    const { exported, save, stored } = await open('people', [A, B, C]);
    const [a, b] = await exported();
    for (let i = 0; i < 2; i++) {
      expect((await save(b, { ...a, after: '5m' })).status).toBe(200);
      expect(stored()).toEqual([B, { ...A, after: '5m' }]);
    }
  });

  test('keeps its channel over the version of another editor, or is refused', async () => {
    const { exported, save, stored } = await open('receivers', [A, B, C]);
    const [a, b, c] = await exported('?tagged=true');
    await save(b, c);
    expect((await save(a, b)).jsonOrDetail()).toMatch(
      /^webhook_configs\[0\].url: .*not stored any more/,
    );
    expect(stored()).toEqual([B, C]);
    await save(b);
    expect(stored()).toEqual([B]);
  });

  test('can be mixed with plain masks and new secrets', async () => {
    const { exported, save, stored } = await open('receivers', [A, B]);
    const [a] = await exported('?tagged=true');
    expect((await save(PLAIN, C, a)).json()).not.toHaveProperty('warningParts');
    expect(stored()).toEqual([B, C, A]);
  });

  test('works neither under another key nor in another cluster', async () => {
    const one = await open('people', [A, B]);
    const other = await open('people', [A, B], 'x'.repeat(72));
    const [a] = await one.exported();
    expect((await other.save(a)).status).toBe(400);
    const moved = { ...C, http_config: { authorization: { credentials: a.url } } };
    expect((await one.save(moved)).status).toBe(400);
    expect((await one.save({ ...C, payload: { text: a.url } })).text).not.toContain('h/A');
    expect(JSON.stringify(one.stored())).not.toContain('"A"');
  });

  test.each(['<secret 30d21e5>', '<secret 30d21e54', '<secret30d21e54>', '<secret', '<Secret>'])(
    'is refused if it is damaged: %s',
    async (credentials) => {
      const { save } = await open('receivers', [A]);
      const saved = await save({ ...A, http_config: { authorization: { credentials } } });
      expect(saved.jsonOrDetail()).toMatch(/credentials: .*mistyped/);
    },
  );

  test('inside a visible URL keeps its part of the URL', async () => {
    const proxied = (token: string) => ({ proxy_url: `http://u:${token}@proxy:1` });
    const both = [A, B].map((each) => ({ ...each, http_config: proxied(`pass${each.url}`) }));
    const { exported, save, stored } = await open('receivers', both);
    const [, b] = await exported('?tagged=true');
    await save(JSON.parse(JSON.stringify(b).replace('proxy:1', 'proxy:2')));
    expect(stored()).toEqual([{ ...B, http_config: { proxy_url: 'http://u:passB@proxy:2' } }]);
  });

  test('is left out of a plain export where all channels of a type have the same secret', async () => {
    const login = { http_config: { basic_auth: { username: 'u', password: 'shared' } } };
    const channels = [A, B].map((each) => ({ ...each, ...login }));
    const { exported, save, stored } = await open('people', channels);
    const [a, b] = await exported();
    const shown = { http_config: { basic_auth: { username: 'u', password: '<secret>' } } };
    const url = expect.stringMatching(/^<secret \w{8}>$/);
    expect([a, b]).toEqual([0, 1].map(() => ({ url, ...shown })));
    await save(b);
    expect(stored()).toEqual([channels[1]]);
  });

  test('is shown for a receiver only on request', async () => {
    const { harness, exported, path } = await open('receivers', [A, B]);
    expect(await exported()).toEqual([PLAIN, PLAIN]);
    expect((await harness.request(path, {})).text).not.toContain('<secret ');
    const [a] = await exported('?tagged=true');
    expect((await harness.request(`${path}?tagged=true`, {})).text).toContain(a.url);
  });
});

describe('a plain mask among channels that look alike', () => {
  test('is refused if nothing says which channel was removed', async () => {
    const { save, stored } = await open('receivers', [A, B]);
    expect((await save(PLAIN)).jsonOrDetail()).toMatch(
      /fits several stored items.*export --tagged/,
    );
    expect(stored()).toEqual([A, B]);
  });

  test.each([
    ['a channel is replaced', [A, B], [PLAIN, C], /item 1 of 2.*item 2 are dropped/],
    ['a channel is removed', [A, { ...B, ...QUIET }], [PLAIN], /item 1 of 2.*item 2 are dropped/],
    [
      'settings are swapped',
      [A, { ...B, ...QUIET }],
      [{ ...PLAIN, ...QUIET }, PLAIN],
      /item 2 of 2, but might also be item 1/,
    ],
  ])('gets one warning if %s', async (_, before, after, warning) => {
    const { save } = await open('receivers', before);
    expect((await save(...after)).json()).toMatchObject({
      warningParts: withSentences([expect.stringMatching(warning)]),
    });
  });

  test('never takes a secret that another channel spells out', async () => {
    const { save, stored } = await open('receivers', [A, B]);
    for (let i = 0; i < 2; i++) {
      expect((await save(PLAIN, { ...A, ...QUIET })).json()).not.toHaveProperty('warningParts');
      expect(stored()).toEqual([B, { ...A, ...QUIET }]);
    }
  });

  test('stays with its URL, if the file spells out the URL', async () => {
    const signed = (url: string, credentials = '<secret>') => ({
      url,
      http_config: { authorization: { credentials } },
    });
    const a = signed('A', 'tokA');
    const b = signed('B', 'tokB');
    const c = signed('C', 'tokC');
    const { save, stored } = await open('receivers', [a, b]);
    expect((await save(signed('B'), signed('A'))).json()).not.toHaveProperty('warningParts');
    expect(stored()).toEqual([b, a]);
    await save(c, signed('B'), signed('A'));
    expect(stored()).toEqual([c, b, a]);
    await save(signed('<secret>', 'tokB'), signed('<secret>', 'tokB'), signed('<secret>', 'tokB'));
    expect(stored().map(({ url }) => url)).toEqual(['C', 'B', 'A']);
  });

  test('keeps the order, and warns, if a channel is inserted before edited channels', async () => {
    const alerts = (channel: Channel, max_alerts: number) => ({ ...channel, max_alerts });
    const { save, stored } = await open('receivers', [alerts(A, 1), alerts(B, 2)]);
    expect((await save(C, alerts(PLAIN, 3), alerts(PLAIN, 4))).json()).toHaveProperty(
      'warningParts',
    );
    expect(stored()).toEqual([C, alerts(A, 3), alerts(B, 4)]);
  });

  test('gets no warning if each channel stays in its place', async () => {
    const { save, stored } = await open('receivers', [A, B]);
    expect((await save(PLAIN, { ...PLAIN, ...QUIET }, C)).json()).not.toHaveProperty(
      'warningParts',
    );
    expect(stored()).toEqual([A, { ...B, ...QUIET }, C]);
  });
});
