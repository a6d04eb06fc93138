/** Bodies as shells and editors write them. */

import { expect, it } from 'vitest';
import { openHarness } from '../harness.ts';

const ALERTS = JSON.stringify([{ labels: { site: 'München' } }]);
const SILENCE = JSON.stringify({
  matchers: [{ name: 'site', value: 'München', isRegex: false }],
  startsAt: '',
  endsAt: '2999-01-01T00:00:00Z',
  createdBy: 'ann',
  comment: 'works',
});
const READINGS = '{"readings": [{"series": "münchen.load", "value": 1}]}';

it.each([
  ['a byte order mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}\r\n`, 'utf16le')],
])('bodies with %s are read', async (_, saved) => {
  const harness = await openHarness();
  await harness.post('/api/v2/alerts', saved(ALERTS));
  const { silenceID } = (await harness.post('/api/v2/silences', saved(SILENCE))).json() as {
    silenceID: string;
  };
  await harness.post('/tocsin/v1/observations', saved(READINGS));
  await harness.post('/tocsin/v1/observations', saved('köln.load 2'));

  expect((await harness.get('/api/v2/alerts')).json()).toMatchObject([
    { labels: { site: 'München' }, status: { silencedBy: [silenceID] } },
  ]);
  expect(['münchen.load', 'köln.load'].map((name) => harness.node.seriesId(name))).toEqual([0, 1]);
});

it('Latin-1 is refused with its place, except in alerts, which must not be lost', async () => {
  const harness = await openHarness();
  const post = (path: string, text: string) => harness.post(path, Buffer.from(text, 'latin1'));
  const refusal = 'the body is not UTF-8: it has an invalid byte, at line 1, column';

  expect((await post('/api/v2/silences', SILENCE)).json()).toContain(`${refusal} 39`);
  expect((await post('/tocsin/v1/observations', READINGS)).jsonOrDetail()).toContain(
    `${refusal} 28`,
  );
  expect(await post('/api/v2/alerts', ALERTS)).toMatchObject({ status: 200 });
});

it('a syntax error has its place in the whole body, also after many slices', async () => {
  const harness = await openHarness();
  const body = `[\n${'{"labels": {"a": "b"}},\n'.repeat(6_000)}{"labels": {"a: "b"}}\n]`;

  expect((await harness.post('/api/v2/alerts', body)).json()).toEqual(
    expect.stringMatching(/^the body is not JSON: .+, at line 6002, column 18$/),
  );
});

it('UTF-16 without a byte order mark is refused with a fix', async () => {
  const harness = await openHarness();

  expect((await harness.post('/api/v2/alerts', Buffer.from(ALERTS, 'utf16le'))).json()).toBe(
    'the body is not UTF-8: it has a zero byte, at line 1, column 2 (hint: save it as plain text in UTF-8)',
  );
});

it('an invisible character in a line of readings is named', async () => {
  const harness = await openHarness();

  expect(
    (await harness.post('/tocsin/v1/observations', 'a\u00a01\nb\u200b 2')).jsonOrDetail(),
  ).toBe(
    'line 1: is not "name value" or "name value time": it has <no-break space U+00A0>; ' +
      'line 2: invalid series name "b<zero-width space U+200B>"',
  );
});
