/** Files of `_file` keys that cannot work: the warning of the configuration reader, and the trouble of a running node. */

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readHttpSettings } from '../../../../src/io/base/http-client/settings.ts';
import type { HttpConfig } from '../../../../src/io/base/schema/http-config.ts';
import { jsonSchemaOf, type JsonSchema } from '../../../../src/io/base/schema/json-schema.ts';
import { formsBelow } from '../../../../src/io/config/definitions/tree.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { flawOfFile, namesFiles } from '../../../../src/io/config/files/named-files.ts';
import { globalIn } from '../../../../src/io/config/read.ts';
import { SECTIONS } from '../../../../src/io/config/sections.ts';
import { realClock } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { SecretFiles } from '../../../../src/io/daemon/app/troubles/secret-files.ts';
import { InstantNode } from '../../../support/instant-node.ts';

async function scratch(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'tocsin-secret-files-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

async function watched(folder: string, isShadow = false) {
  const node = new InstantNode(realClock);
  const globalOf = (source: string) => Promise.resolve(globalIn(source, null));
  const files = new SecretFiles({ node, clock: realClock, globalOf, isShadow });
  const apply = async (text: string): Promise<readonly string[]> => {
    const file = join(folder, 'tocsin.yml');
    await writeFile(file, `route: {receiver: team}\n${text}`);
    const read = await readConfigFile({ file });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    node.fold([{ kind: 'config', ...read.command }]);
    return read.warnings.map(
      ({ message, path }) => `${path}: ${message.replace(`${folder}/`, '')}`,
    );
  };
  const problem = async (): Promise<string | undefined> => {
    await files.checkRound();
    return files.troubles('n1')[0]?.problem.replaceAll(`${folder}/`, '');
  };
  return { apply, problem };
}

test.each([
  ['token_file', 'secret\n', null],
  ['token_file', '', 'is empty'],
  ['token_file', ' \r\n\t', 'has only white space'],
  ['token_file', Buffer.from([0x73, 0xff]), 'is not text in UTF-8'],
  [
    'basic_auth.password_file',
    '',
    'is empty, so an empty password is sent (if you want that, remove the key)',
  ],
  ['api_key_file', 'secret', null],
  ['url_file', 'https://a.example/secret\n', null],
  ['url_file', '{{ .CommonLabels.url }}', null],
  ['slack_api_url_file', 'secret', 'has no http or https URL'],
  ['chat_id_file', '-100', null],
  ['chat_id_file', '@secret', 'has no number'],
  ['tls_config.ca_file', '-----BEGIN CERTIFICATE-----', null],
  ['tls_config.cert_file', 'secret', 'has no certificate in PEM'],
  ['tls_config.key_file', '-----BEGIN EC PRIVATE KEY-----', null],
  ['tls_config.key_file', '-----BEGIN CERTIFICATE-----', 'has no private key in PEM'],
])('the file of %s with %j: %s', async (key, content, flaw) => {
  const file = join(await scratch(), 'file');
  await writeFile(file, content);
  expect(await flawOfFile(file, key)).toBe(flaw);
});

test('an empty file gets a warning, and is a trouble until it is repaired, and again when it breaks', async () => {
  // given
  const folder = await scratch();
  const { apply, problem } = await watched(folder);
  const token = join(folder, 'token');
  await writeFile(token, '');
  const text = `global: {pushover_token_file: token}
receivers: [{name: team, pushover_configs: [{user_key: a}, {user_key: b}]}]`;
  // when, then
  expect(await apply(text)).toEqual(['global.pushover_token_file: token is empty']);
  expect(await problem()).toBe('n1 cannot use global.pushover_token_file: token is empty.');
  await writeFile(token, 'secret');
  expect(await problem()).toBeUndefined();
  await rm(token);
  expect(await problem()).toContain('token cannot be read here (ENOENT)');
  await mkdir(token);
  expect(await problem()).toContain('token is a directory');
  await apply('receivers: [{name: team}]');
  expect(await problem()).toBeUndefined();
});

const MIXED = `receivers:
  - name: team
    opsgenie_configs: [{api_key: k, details: {log_file: /no/secret}}]
    webhook_configs: [{url: 'http://a.example', http_config: {http_headers: {x-a: {files: [header]}}}}]
monitors:
  - {name: shop, http: {url: 'http://a.example', http_config: {bearer_token_file: bearer}}}`;

test('the trouble names the channel or the monitor, and a key of the user names no file', async () => {
  const { apply, problem } = await watched(await scratch());
  expect((await apply(MIXED)).join()).not.toContain('log_file');
  expect(await problem()).toMatch(
    /^n1 cannot use http_config.http_headers.x-a.files of the channel team\/webhook\[0\]: header [^;]*; \S+_file of the monitor shop: bearer [^;]*$/,
  );
});

test('a shadow needs only the files of its monitors', async () => {
  const { apply, problem } = await watched(await scratch(), true);
  await apply(MIXED);
  expect(await problem()).toMatch(/^n1 cannot use \S+ of the monitor shop: [^;]*$/);
});

test('a round reads at most 100 files, and the next round goes on with the others', async () => {
  const { apply, problem } = await watched(await scratch());
  const more = Array.from(
    { length: 130 },
    (_, i) => `{name: r${i}, webhook_configs: [{url_file: u${i}}]}`,
  );
  await apply(`receivers: [{name: team}, ${more.join(', ')}]`);
  expect(await problem()).toMatch(/; and 97 more\.$/);
  expect(await problem()).toMatch(/; and 127 more\.$/);
});

test('a key names a file if the schema knows it, and never in a map whose keys the user chooses', () => {
  const wrong = new Set<string>();
  const walk = (own: readonly JsonSchema[], path: readonly string[]): void => {
    const forms = [...own, ...formsBelow(own, null)];
    const keys = new Set(forms.flatMap(({ properties = {} }) => Object.keys(properties)));
    // A value of any shape has no type.
    const isFree =
      formsBelow(forms, 'log_file').some(({ properties }) => properties === undefined) ||
      own.some((form) => !['type', 'enum', 'const', '$ref'].some((key) => key in form));
    if (isFree && namesFiles([...path, 'log_file'])) wrong.add(`${path.slice(-2).join('.')}.*`);
    for (const key of keys) {
      if (key.endsWith('_file') && !namesFiles([...path, key])) wrong.add([...path, key].join('.'));
      if (key !== 'routes') walk(formsBelow(forms, key), [...path, key]);
    }
  };
  for (const section of ['global', 'receivers', 'people', 'monitors'] as const)
    walk(formsBelow([{ items: jsonSchemaOf(SECTIONS[section]) }], null), [section]);
  expect([...wrong]).toEqual([]);
});

test('without its empty password_file, basic_auth sends the same header, and the trouble ends', async () => {
  const folder = await scratch();
  const { apply, problem } = await watched(folder);
  const file = join(folder, 'empty');
  await writeFile(file, '');
  for (const basic_auth of [{ username: 'key', password_file: file }, { username: 'key' }]) {
    const webhook = { url: 'http://a.example', http_config: { basic_auth } };
    await apply(`receivers: [{name: team, webhook_configs: [${JSON.stringify(webhook)}]}]`);
    expect((await problem())?.includes('remove the key') ?? false).toBe(
      'password_file' in basic_auth,
    );
    const settings = await readHttpSettings({ basic_auth } as HttpConfig);
    expect(settings.headers).toEqual({ authorization: `Basic ${btoa('key:')}` });
  }
});
