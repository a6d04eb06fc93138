import { expect, test } from 'vitest';
import { bad, good } from '../../../../src/io/base/lib/parsed.ts';
import { exclusive, maybe, text, textTrees, url } from '../../../../src/io/base/schema/fields.ts';
import type { GlobalSettings } from '../../../../src/io/base/schema/global.ts';
import { parseYaml } from '../../../../src/io/config/files/yaml.ts';
import { integrationSchema } from '../../../../src/io/connectors/notify/integration-schema.ts';

const schema = integrationSchema({
  type: 'pigeon',
  sendResolved: false,
  hasTimeout: true,
  keys: {
    api_url: maybe(url),
    token: maybe(text(10)),
    token_file: maybe(text(10)),
    title: maybe(text(10)),
    details: maybe(textTrees),
  },
  defaults: { title: 'hello' },
  check: (given, context) => exclusive(context, given, ['token', 'token_file']),
  fromGlobal: (given, global) =>
    given.api_url === undefined && global.slack_api_url === undefined
      ? bad('has no api_url', 'add it')
      : good({ api_url: global.slack_api_url }),
});

function settingsOf(item: string, global: Partial<GlobalSettings> = {}) {
  const read = schema.item.safeParse(parseYaml(item).root);
  if (!read.success) return read.error.issues.map(({ message }) => message);
  return read.data.settings(global as GlobalSettings);
}

test('an item has the defaults of its type, and the values of `global` for the keys that it leaves out', () => {
  const global = { slack_api_url: 'http://a', http_config: { bearer_token: 't' } };
  expect(settingsOf('{}', global as Partial<GlobalSettings>)).toEqual(
    good({
      api_url: 'http://a',
      title: 'hello',
      timeout_ms: 0,
      http_config: { bearer_token: 't' },
    }),
  );
  const item = "{api_url: 'http://b', title: '', timeout: 1m, details: {a: [007, {b: ~}]}}";
  expect(settingsOf(item, global as Partial<GlobalSettings>)).toEqual(
    good({
      api_url: 'http://b',
      title: '',
      timeout_ms: 60_000,
      http_config: { bearer_token: 't' },
      details: { a: ['007', { b: null }] },
    }),
  );
});

test('an item is refused when a required key is neither in it nor in `global`, and for keys that exclude each other', () => {
  expect(settingsOf('{}')).toEqual(bad('has no api_url', 'add it'));
  expect(settingsOf('{token: a, token_file: b}')).toEqual([
    'at most one of token & token_file must be configured',
  ]);
});

test('settings that an earlier build stored get the defaults of newer keys', () => {
  expect(schema.stored.parse({ api_url: 'http://a', later: 1 })).toEqual({
    api_url: 'http://a',
    title: 'hello',
    timeout_ms: 0,
    http_config: {},
  });
});
