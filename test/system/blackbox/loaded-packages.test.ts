/**
 * A node loads a large package only if its configuration needs it, because a loaded package stays in memory. A client
 * command loads none, so that it starts quickly.
 */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { command, configFile, isReady, scratch, start, until } from './program.ts';

/** The build with one file for each module. In the bundle, most packages have no file of their own. */
const MAIN = path.resolve(import.meta.dirname, '../../../dist/io/cli/main.js');

const LOADED_ON_USE = [
  '@aws-sdk',
  '@smithy',
  'bcryptjs',
  'cockatiel',
  'etcd3',
  'jose',
  'nodemailer',
  'openid-client',
  'protobufjs',
  'socks',
  'undici',
];

/** Runs a node with this receiver, and returns the packages of `LOADED_ON_USE` that it has loaded. */
async function packagesLoadedFor(receiver: string): Promise<readonly string[]> {
  const config = await configFile(
    await scratch(),
    `route: {receiver: team}\nreceivers: [{name: team, ${receiver}}]\n`,
  );
  // At exit, Node.js writes the URL of every loaded file into this folder.
  const coverage = await scratch();
  const env = { NODE_V8_COVERAGE: coverage };
  const daemon = await start({ config, dataDir: `${await scratch()}/data`, main: MAIN, env });
  await until(() => isReady(daemon));
  await daemon.getWhenReady('/api/v2/receivers');
  expect(await daemon.kill('SIGTERM')).toBe(0);
  return packagesIn(coverage);
}

/** Returns the packages of `LOADED_ON_USE` that the coverage reports in this folder name. */
async function packagesIn(coverage: string): Promise<readonly string[]> {
  const files = await readdir(coverage);
  const report = (
    await Promise.all(files.map((file) => readFile(path.join(coverage, file), 'utf8')))
  ).join();
  expect(report).toContain('/node_modules/zod/');
  return LOADED_ON_USE.filter((name) => report.includes(`/node_modules/${name}/`));
}

it('a node with a webhook receiver loads none of the large packages', async () => {
  expect(await packagesLoadedFor("webhook_configs: [{url: 'http://127.0.0.1:9/'}]")).toEqual([]);
});

it('a node with an email receiver loads nodemailer before its first mail', async () => {
  const email =
    "email_configs: [{to: a@example.com, from: b@example.com, smarthost: '127.0.0.1:9'}]";
  expect(await packagesLoadedFor(email)).toEqual(['nodemailer']);
});

it('a node loads the packages for SNS and for a SOCKS5 proxy before its first notification', async () => {
  const keys = 'sigv4: {region: eu-west-1, access_key: a, secret_key: b}';
  const proxy = "http_config: {proxy_url: 'socks5://127.0.0.1:9'}";
  const sns = `sns_configs: [{api_url: 'http://127.0.0.1:9/', topic_arn: t, ${keys}, ${proxy}}]`;
  expect(await packagesLoadedFor(sns)).toEqual(['@aws-sdk', '@smithy', 'socks']);
});

it('alert ls loads none of the large packages', async () => {
  const coverage = await scratch();
  const args = [MAIN, 'alert', 'ls', '--url', 'http://127.0.0.1:1'];
  const { stderr } = await command(
    'env',
    `NODE_V8_COVERAGE=${coverage}`,
    process.execPath,
    ...args,
  );
  expect(stderr).toContain('ECONNREFUSED');
  expect(await packagesIn(coverage)).toEqual([]);
});
