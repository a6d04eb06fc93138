/** No route, tool or log shows a password, an invitation, a token, a cookie or their hashes, not even to an admin. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { keyHashOf } from '../../../src/io/base/lib/key-hash.ts';
import { COMMANDS } from '../../../src/io/replay/recording/fold.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import { TOCSIN_API } from '../../../src/io/service/api/operation.ts';
import { OPERATIONS } from '../../../src/io/service/api/operations.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { journalText } from '../../support/journal-files.ts';
import { inProcess } from './in-process.ts';
import { configFile, isReady, scratch, start, until } from './program.ts';

const FILE = 'route: {receiver: nobody}\nreceivers: [{name: nobody}]\n';
const CHANNEL = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
const ADMIN = 'a-token-that-administers';
const PASSWORD = 'a planted password';
const WRONG_PASSWORD = 'a mistyped password';
/** Matches the start of a bcrypt hash. */
const PASSWORD_HASH = /\$2[aby]\$\d\d\$/;

/** Returns the bytes of all files below a folder. */
async function contentOf(folder: string): Promise<string> {
  const found = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = found
    .filter((each) => each.isFile())
    .map((each) => path.join(each.parentPath, each.name));
  return (await Promise.all(files.map((file) => readFile(file, 'latin1')))).join('\n');
}

/** Returns all commands of a log as JSON, because a search in the log's files can miss a stored string. */
async function commandsOf(directory: string): Promise<string> {
  const opened = await openRecording(directory);
  if (!opened.ok) throw new Error(opened.message);
  let text = '';
  for await (const item of opened.recording.read({ from: 1, to: Infinity }))
    if (item.kind === 'entry' && item.entry.type === COMMANDS)
      text += JSON.stringify(decodeBatch(item.entry.data));
  await opened.recording.close();
  return text;
}

it('only the log, the snapshots and backups have the hashes, and nothing has the secrets', async () => {
  const folder = await scratch();
  const at = (name: string): string => path.join(folder, name);
  await writeFile(at('admin'), ADMIN);
  await writeFile(at('web.yml'), 'tokens: [{name: admin, scopes: [admin], token_file: admin}]');
  const config = await configFile(folder, FILE);
  const dataDir = at('data');
  const flags = ['--accounts', '--web-config', at('web.yml'), '--log-level', 'debug'];
  const daemon = await start({ config, dataDir, flags });
  await until(() => isReady(daemon));
  const ask = (where: string, init: RequestInit = {}) =>
    fetch(daemon.url(where), {
      ...init,
      headers: { authorization: `Bearer ${ADMIN}`, 'content-type': 'application/json' },
    });
  const cookies: string[] = [];
  const change = async (method: string, where: string, body: object, isOk = true) => {
    const answer = await ask(TOCSIN_API + where, { method, body: JSON.stringify(body) });
    const text = await answer.text();
    cookies.push(...answer.headers.getSetCookie().map((each) => each.split(/[=;]/)[1] ?? ''));
    expect(answer.ok, `${where}: ${text}`).toBe(isOk);
    return JSON.parse(text) as { url: string; token: string };
  };
  const invited = async () =>
    (await change('POST', '/people/privat-ana/invitation', {})).url.replace(/.*\//, '');
  const events = (await ask(`${TOCSIN_API}/events`)).text().catch(String);

  await change('PUT', '/definitions/people/privat-ana', CHANNEL);
  const secret = await invited();
  await change('POST', '/invitations/redeem', { secret, password: PASSWORD });
  await change('POST', '/invitations/redeem', { secret, password: PASSWORD }, false);
  await change('POST', '/sign-in', { name: 'privat-ana', password: WRONG_PASSWORD }, false);
  const { token } = await change('POST', '/tokens', { name: 'privat-ci', scopes: ['read'] });
  const keys = [secret, await invited(), token, ...cookies];
  await change('POST', '/definitions/people/privat-ana/rename', { name: 'privat-anna' });
  await change('POST', '/people/privat-ben/invitation', { createPerson: true });
  const secrets = [...keys, PASSWORD, WRONG_PASSWORD];
  const hashes = keys.map(keyHashOf);
  const inspect = (source: string, text: string): void => {
    // Tools cut long values, so the start of a value counts too.
    expect
      .soft(
        [...secrets, ...hashes].filter((each) => text.includes(each.slice(0, 16))),
        source,
      )
      .toEqual([]);
    expect.soft(text, source).not.toMatch(PASSWORD_HASH);
  };
  const tool = async (...args: string[]): Promise<string> => {
    const { code, stderr, stdout } = await inProcess(...args);
    expect.soft(code, `${args.join(' ')}: ${stderr}`).toBe(0);
    inspect(args.join(' '), stdout + stderr);
    return stdout;
  };

  const routes = OPERATIONS.filter(
    (each) => each.method === 'GET' && !/^\/(events|backup)$/.test(each.path),
  )
    .flatMap((each) => (each.hasPast ? [each.path, `${each.path}?at=now`] : each.path))
    .map((each) => TOCSIN_API + each.replace(/\{\w+\}/, 'privat-anna'));
  for (const route of [...routes, '/metrics', '/status', '/api/v2/status'])
    inspect(route, await (await ask(route)).text());
  const remote = async (credentials: string): Promise<string[]> => {
    await writeFile(at('client.yml'), `authorization: {credentials: ${credentials}}`);
    return ['--url', daemon.url(''), '--web-client-config', at('client.yml')];
  };
  const asReader = await remote(token);
  expect(await tool('snapshot', 'show', 'now', '-o', 'json', ...asReader)).not.toContain(
    'privat-ci',
  );
  for (const line of ['show now -o wide', 'show now -o json', 'diff config:1 now -o json'])
    expect(await tool('snapshot', ...line.split(' '), ...asReader)).not.toMatch(/session[: ]\w/);
  const refused = await inProcess('snapshot', 'show', 'now', '--table', 'accounts', ...asReader);
  expect(refused.stderr).toContain('needs the scope admin');
  const asAdmin = await remote(ADMIN);
  for (const line of ['log', 'replay --full', 'snapshot show now', 'snapshot diff config:1 now'])
    for (const format of ['wide', 'json'])
      expect(await tool(...line.split(' '), '-o', format, ...asAdmin)).toContain('privat-ci');
  await tool('backup', at('backup'), ...asAdmin);
  await daemon.kill('SIGTERM');

  expect(await events).toContain('data:');
  inspect('the event stream', await events);
  inspect('the process log', daemon.log.join('\n'));
  const journal = await journalText(dataDir);
  expect(journal).toContain('redeemInvitation');
  inspect('the journal', journal);
  expect(await tool('snapshot', 'show', at('backup'), '-o', 'json')).toContain('privat-ci');
  await tool('snapshot', 'diff', dataDir, 'config:1', 'latest', '-o', 'json');
  await tool('snapshot', 'verify', dataDir);
  await tool('restore', at('backup'), '--data-dir', at('restored'));
  await writeFile(
    at('other.yml'),
    `${FILE}people: [${JSON.stringify({ name: 'privat-anna', ...CHANNEL })}]`,
  );
  await tool('what-if', dataDir, '--config', at('other.yml'), '-o', 'json');
  await tool('test', '--record', dataDir, at('recorded.yml'));
  inspect('the recorded test', await readFile(at('recorded.yml'), 'utf8'));
  await tool('export', dataDir, '--redact', '--out', at('export'));
  await tool('verify', at('export'));
  const exported =
    (await commandsOf(at('export'))) +
    (await tool('snapshot', 'show', at('export'), 'now', '-o', 'json'));
  inspect('the redacted export', exported);
  expect(exported).not.toContain('privat');

  const stored = (await contentOf(folder)) + (await commandsOf(dataDir));
  expect(await readFile(at('backup'), 'latin1')).toContain(keyHashOf(token));
  expect(stored).toMatch(PASSWORD_HASH);
  expect([...secrets, ...hashes].filter((each) => stored.includes(each))).toEqual(hashes);
}, 120_000);
