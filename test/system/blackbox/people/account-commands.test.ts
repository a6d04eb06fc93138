/** The commands for accounts and tokens, and the backup key as the credential of a command, on one real node. */

import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { DOCUMENTS } from '../../../../src/io/cli/shared/documents.ts';
import { inProcess } from '../in-process.ts';
import {
  command,
  configFile,
  isReady,
  PROGRAM,
  Receiver,
  scratch,
  start,
  until,
} from '../program.ts';

const OLD = ' a first pässword: long ';
const NEW = 'a second long password';

async function open(...flags: readonly string[]) {
  const folder = await scratch();
  const { url } = await Receiver.listen();
  const config = await configFile(folder, 'route: {receiver: team}\nreceivers: [{name: team}]');
  const options = { config, dataDir: `${folder}/${flags.length === 0 ? 'данные' : 'data'}` };
  const node = await start({ ...options, flags });
  await until(() => isReady(node));
  return { folder, node, options, person: { webhook_configs: [{ url }] } };
}

function withInput(input: string, ...args: readonly string[]) {
  return command('sh', '-c', 'printf %s "$0" | "$@"', input, ...PROGRAM, ...args);
}

it('leads from an open port to accounts and tokens', { timeout: 120_000 }, async () => {
  const { folder, node: first, options, person } = await open();
  let node = first;
  const run = (...args: readonly string[]) => inProcess(...args, '--url', node.url(''));
  for (const name of ['ana', 'ben']) await node.define(`definitions/people/${name}`, person);
  const token = await run('token', 'add', 'prometheus');
  expect(token.stdout).toMatch(/^tocsin_\w+\n$/);
  expect(token.stderr).toMatch(/Scopes: push\. Expires: never[^]*--accounts/);

  await node.kill('SIGKILL');
  node = await start({ ...options, env: { TOCSIN_ACCOUNTS: 'true' } });
  await until(() => isReady(node));
  const invited = await run('invite', 'ana', '--role', 'admin');
  expect(invited.stdout).toMatch(/^http:\S+#\/invitation\/\w+\n$/);
  expect(invited.stderr).toContain('ana has the role admin');
  expect((await run('account', 'ls')).stderr).toBe('note: people without an account: ben\n');
  expect(await withInput(`${OLD}\r\n`, 'account', 'redeem', invited.stdout.trim())).toMatchObject({
    code: 0,
  });
  expect(await run('account', 'redeem', invited.stdout)).toMatchObject({ code: 1 });
  const change = () =>
    withInput(`${OLD}\n${NEW}`, 'account', 'password', 'ana', '--url', node.url(''));
  expect(await change()).toMatchObject({ code: 0, stdout: 'ana has a new password.\n' });
  expect((await change()).stderr).toContain('the name or the old password is wrong');

  await writeFile(`${folder}/ana.yml`, `basic_auth: {username: ana, password: ${NEW}}`);
  const asAna = `--web-client-config=${folder}/ana.yml`;
  const documents = {
    token: await run(
      'token',
      'add',
      'ci/cd',
      '--scope=read,push',
      '--scope=silence',
      '--expires=90d',
      '-ojson',
      asAna,
    ),
    tokens: await run('token', 'list', '-ojson'),
    invitation: await run('invite', 'ben', '-ojson'),
    accounts: await run('account', 'ls', '-ojson'),
  };
  for (const [name, { stdout }] of Object.entries(documents))
    expect(DOCUMENTS[name]?.parse(JSON.parse(stdout))).toEqual(JSON.parse(stdout));
  expect((await run('token', 'ls')).stdout).toMatch(/ci\/cd +read, push, silence +- +active +20/);
  expect((await run('token', 'add', 'x', '--scope=write')).code).toBe(2);
  expect((await run('account', 'role', 'ben', 'viewer')).stdout).toBe('ben has the role viewer.\n');

  for (const args of [['alert', 'add', 'Down'], ['replay'], ['backup', `${folder}/backup`]])
    expect(await run(...args)).toMatchObject({ code: 0 });
  const status = await inProcess(
    'status',
    '-ojson',
    '--url',
    node.url('').replace('127.0.0.1', 'localhost'),
  );
  expect(JSON.parse(status.stdout)).not.toHaveProperty('troubles');

  const left = await run('oncall', 'leave', 'ana', '--successor', 'ben');
  expect(left.stdout).toContain('1 account\nTokens that keep working: ci/cd');
  // Wrong credentials are reported, although the key is within reach.
  expect(await run('status', asAna)).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('revoked'),
  });
  expect((await run('token', 'revoke', 'ci/cd')).code).toBe(0);
  expect((await run('account', 'end', 'ben')).code).toBe(0);
  expect((await run('account', 'ls', '-ojsonl')).stdout).toBe('');

  expect((await run('invite', 'Zoë M')).stderr).toContain('Created the person Zoë M');

  const { stderr } = await inProcess('restore', `${folder}/backup`, `${folder}/restored`);
  expect(stderr).toMatch(
    /\nana +admin +active.*\nben +viewer +invited[^]*\nci\/cd .*\nprometheus +push/,
  );
  expect(stderr).not.toMatch(/[0-9a-f]{40}|\$2[aby]\$/);
});

it('another server on loopback never gets the key of a node', { timeout: 60_000 }, async () => {
  const { folder, node } = await open('--accounts');
  const refusal = await fetch(node.url('/tocsin/v1/status'));
  const copied = (name: string) => ({ [name]: refusal.headers.get(name) ?? '' });
  const file = copied('tocsin-backup-key-file');
  const proof = copied('tocsin-backup-key-proof');
  const received: string[] = [];
  let headers: OutgoingHttpHeaders = {};
  const server = createServer((request, response) => {
    received.push(...request.rawHeaders);
    response.writeHead(403, headers).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `--url=127.0.0.1:${(server.address() as AddressInfo).port}`;

  for (headers of [file, { ...file, ...proof }]) {
    for (const args of [
      ['invite', 'ana'],
      ['backup', `${folder}/backup`],
    ])
      expect((await inProcess(...args, url)).stderr).toContain(
        'has not proved that this is its own key',
      );
  }

  expect(received).not.toContain((await readFile(`${folder}/data/backup.key`, 'utf8')).trim());
});

it('reads one file of a password alike from stdin and as password_file', async () => {
  const { folder, node } = await open('--accounts');
  const file = `${folder}/ana.password`;
  const client = `${folder}/client.yml`;
  await writeFile(client, `basic_auth: {username: ana, password_file: ${file}}`);
  const run = (...args: readonly string[]) => inProcess(...args, '--url', node.url(''));
  const redeem = async (content: string | Buffer) => {
    await writeFile(file, content);
    const link = (await run('invite', 'ana')).stdout.trim();
    return command('sh', '-c', '"$@" < "$0"', file, ...PROGRAM, 'account', 'redeem', link);
  };

  // PowerShell writes UTF-16 with a byte order mark.
  for (const content of [`\n${OLD}\n`, Buffer.from(`\uFEFF${NEW}\r\n`, 'utf16le')]) {
    expect(await redeem(content)).toMatchObject({ code: 0 });
    expect(await run('status', '--web-client-config', client)).toMatchObject({ code: 0 });
  }
  for (const [content, problem] of [
    [`${NEW}\nand a remark\n`, 'stdin has 2 lines'],
    [Buffer.from(OLD, 'latin1'), 'is not UTF-8'],
  ] as const)
    expect(await redeem(content)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(problem),
    });
  // This pipe stays open until the program has ended, and has the password twice.
  const script = 'mkfifo "$0.pipe"; exec 3<>"$0.pipe"; cat "$0" >&3; "$@" <&3';
  await writeFile(file, `${NEW}\n${NEW}\n`);
  const link = (await run('invite', 'ana')).stdout.trim();
  const redeemed = await command('sh', '-c', script, file, ...PROGRAM, 'account', 'redeem', link);
  expect(redeemed).toMatchObject({ code: 0 });
}, 120_000);
