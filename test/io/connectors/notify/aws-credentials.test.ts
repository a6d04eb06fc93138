/**
 * Where a receiver for SNS finds its credentials, region and authorities. The SDK gets files of a
 * temporary folder, and STS and SNS are a server on loopback.
 */

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http, { type RequestListener } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { DeliveryResult } from '../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { CERTIFICATE, KEY } from './certificate.ts';
import { notification } from './notifications.ts';
import { startSink } from './sink.ts';

let home = '';
/** Each test has its own, because the process keeps temporary credentials by region. */
let region = '';
let regions = 0;
/** How far the clock of the notifiers is ahead. */
let aheadMs = 0;
/** The action of each request, and the key that signed the request. */
let calls: string[] = [];
let last = { authorization: '', headers: {} as http.IncomingHttpHeaders, body: '' };
/** The error code with which the next request of an action is refused. */
let refusals = new Map<string, string>();

const answerAws: RequestListener = (request, response) => {
  void request.toArray().then((chunks) => {
    const body = Buffer.concat(chunks as Buffer[]).toString();
    const { authorization = '' } = request.headers;
    const action = new URLSearchParams(body).get('Action') ?? 'Container';
    calls.push(`${action} ${/Credential=(\w+)/.exec(authorization)?.[1] ?? '-'}`);
    last = { authorization, headers: request.headers, body };
    const code = refusals.get(action);
    if (refusals.delete(action)) {
      const error = `<Error><Code>${code}</Code><Message>${body}</Message></Error>`;
      response.writeHead(403).end(`<ErrorResponse>${error.replaceAll('&', ' ')}</ErrorResponse>`);
      return;
    }
    const issued = {
      AccessKeyId: `ISSUED${calls.length}`,
      SecretAccessKey: 'issued-secret',
      [action === 'Container' ? 'Token' : 'SessionToken']: 'issued-token',
      Expiration: new Date(Date.now() + 3_600_000).toISOString(),
    };
    const xml = Object.entries(issued).map(([name, text]) => `<${name}>${text}</${name}>`);
    const result = `<${action}Result><Credentials>${xml.join('')}</Credentials></${action}Result>`;
    const whole = `<${action}Response>${result}</${action}Response>`;
    response.end(action === 'Container' ? JSON.stringify(issued) : whole);
  });
};

async function listen(server: http.Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

function write(name: string, text: string): string {
  writeFileSync(path.join(home, name), text);
  return path.join(home, name);
}

const keysOf = (key: string): string => `aws_access_key_id = ${key}\naws_secret_access_key = s\n`;

beforeEach(async () => {
  home = mkdtempSync(path.join(tmpdir(), 'tocsin-aws-'));
  regions += 1;
  aheadMs = 0;
  [region, calls, refusals] = [`eu-test-${regions}`, [], new Map()];
  for (const name of Object.keys(process.env)) {
    if (name.startsWith('AWS_') && name !== 'AWS_EC2_METADATA_DISABLED')
      vi.stubEnv(name, undefined);
  }
  vi.stubEnv('HOME', home);
  vi.stubEnv('AWS_CONFIG_FILE', write('config', `[default]\nregion = ${region}\n`));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', path.join(home, 'credentials'));
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${await listen(http.createServer(answerAws))}`);
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(home, { recursive: true });
});

async function publish(sigv4 = '', httpConfig = ''): Promise<DeliveryResult> {
  const item = `{topic_arn: a, sigv4: {${sigv4}}, http_config: {${httpConfig}}}`;
  const source = `route: {receiver: r}\nreceivers: [{name: r, sns_configs: [${item}]}]`;
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const notifiers = createNotifiers(
    { version: '0.1.0' },
    { clock: { ...patientClock, now: () => Date.now() + aheadMs }, zones: timeZones },
  );
  onTestFinished(() => notifiers.close());
  const delivery = {
    id: '7.0',
    notification: notification(),
    try: 1,
    idempotencyKey: 'cluster/7.0',
    settings: read.command.config.receivers[0]?.integrations[0]?.settings ?? '',
    externalUrl: 'http://tocsin.example.com',
    confirm: async () => ({ isFresh: () => true }),
  };
  const { signal } = new AbortController();
  return (await notifiers.byType.get('sns')?.send(delivery, signal)) as DeliveryResult;
}

const ROLE = 'arn:aws:iam::123456789012:role/pager';

test('a profile gives the region and a role, and the SDK prints nothing', async () => {
  const printed = [vi.spyOn(process, 'emitWarning'), vi.spyOn(console, 'warn')];
  const nested = 's3 =\n  region = other\n';
  const role = `role_arn = ${ROLE}\nsource_profile = base\n`;
  write('config', `[profile ops]\nRegion = ${region} # near\n${nested}${role}`);
  write('credentials', `[base]\n${keysOf('BASE')}`);

  await Promise.all([publish('profile: ops'), publish('profile: ops')]);
  await publish('profile: ops');

  expect(calls).toEqual(['AssumeRole BASE', ...Array.from({ length: 3 }, () => 'Publish ISSUED1')]);
  expect(last.authorization).toContain(`/${region}/sns/`);
  expect(last.headers['x-amz-security-token']).toBe('issued-token');
  expect(printed.flatMap((spy) => spy.mock.calls)).toEqual([]);
});

test('the variables come before AWS_PROFILE and after a profile of the settings; files are read again', async () => {
  vi.stubEnv('AWS_REGION', region);
  vi.stubEnv('AWS_PROFILE', 'ops');
  for (const key of ['OLD', 'NEW']) {
    write('credentials', `[ops]\n${keysOf(key)}`);
    await publish();
  }
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'VARIABLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 's');
  await publish();
  await publish('profile: ops');
  expect(calls).toEqual(['Publish OLD', 'Publish NEW', 'Publish VARIABLE', 'Publish NEW']);
});

test('a credential_process gives keys; one that fails is named without its command', async () => {
  const keys = write('keys', '{"Version":1,"AccessKeyId":"PROCESS","SecretAccessKey":"s"}');
  write('credentials', `[default]\ncredential_process = cat ${keys}\n`);
  await publish();
  write('credentials', '[default]\ncredential_process = false a-planted-secret\n');
  expect(await publish()).toMatchObject({
    result: 'retry',
    detail:
      'cannot be sent: sigv4: the credential_process of the profile failed; run it to see why',
  });
  expect(calls).toEqual(['Publish PROCESS']);
});

test('a web identity is exchanged, and a refusal does not show its token', async () => {
  vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', write('token', 'a-planted-secret'));
  vi.stubEnv('AWS_ROLE_ARN', ROLE);
  refusals.set('AssumeRoleWithWebIdentity', 'AccessDenied');
  const refused = await publish();
  expect(refused).toMatchObject({ result: 'retry', detail: expect.stringMatching(/AccessDenied/) });
  expect(refused.detail).not.toContain('a-planted-secret');
  await publish();
  expect(calls.slice(1)).toEqual(['AssumeRoleWithWebIdentity -', 'Publish ISSUED2']);
});

test('a role is kept for those who assumed it, until SNS says that it has expired', async () => {
  const as = (key: string) => publish(`access_key: ${key}, secret_key: s, role_arn: '${ROLE}'`);
  for (const key of ['ANN', 'BO', 'ANN']) await as(key);
  refusals.set('Publish', 'ExpiredToken');
  expect([(await as('BO')).result, (await as('BO')).result]).toEqual(['retry', 'delivered']);
  expect(calls.join(', ')).toBe(
    'AssumeRole ANN, Publish ISSUED1, AssumeRole BO, Publish ISSUED3, Publish ISSUED1, ' +
      'Publish ISSUED3, AssumeRole BO, Publish ISSUED7',
  );
});

test("the service of a container gets neither the receiver's proxy nor its headers", async () => {
  const { proxyUrl, requests } = await startSink();
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `${process.env['AWS_ENDPOINT_URL']}/role`);
  const httpConfig = `proxy_url: '${proxyUrl}', http_headers: {X-Team: {values: [web]}}`;
  await publish('', httpConfig);
  // The SDK asks again if this process is paused for a second.
  expect(new Set(calls)).toEqual(new Set(['Container -']));
  expect(last.headers).not.toHaveProperty('x-team');
  expect(requests.map(({ headers }) => headers['authorization'])).toEqual([
    expect.stringMatching(/Credential=ISSUED\d\//),
  ]);
});

test.each([
  ['', "the endpoint of the container's role failed: Server responded with status: 503"],
  [`role_arn: '${ROLE}'`, "the endpoint of the container's role failed"],
])('credentials outlive their failing endpoint until they expire: {%s}', async (sigv4, cause) => {
  let isDown = false;
  const endpoint = http.createServer((request, response) => {
    if (isDown) response.writeHead(503).end();
    else answerAws(request, response);
  });
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `http://127.0.0.1:${await listen(endpoint)}/`);
  await publish(sigv4);
  [isDown, aheadMs] = [true, 57 * 60_000];
  refusals.set('AssumeRole', 'ServiceUnavailable');
  expect(await publish(sigv4)).toMatchObject({ result: 'delivered' });
  aheadMs = 61 * 60_000;
  expect(await publish(sigv4)).toMatchObject({
    result: 'retry',
    detail: expect.stringContaining(cause),
  });
  [isDown, aheadMs] = [false, 0];
  expect(await publish(sigv4)).toMatchObject({ result: 'delivered' });
});

test.each([
  [503, 'the metadata service of the EC2 instance failed: it answers 503'],
  [404, 'there are no credentials'],
])('a metadata service that answers %i is reported as: %s', async (status, cause) => {
  const service = http.createServer((_, response) => response.writeHead(status).end());
  vi.stubEnv('AWS_EC2_METADATA_SERVICE_ENDPOINT', `http://127.0.0.1:${await listen(service)}`);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'false');
  expect((await publish()).detail).toContain(cause);
});

test('AWS_CA_BUNDLE names the authorities of STS and SNS', async () => {
  const port = await listen(https.createServer({ cert: CERTIFICATE, key: KEY }, answerAws));
  vi.stubEnv('AWS_ENDPOINT_URL', `https://127.0.0.1:${port}`);
  const sigv4 = `access_key: ANN, secret_key: s, role_arn: '${ROLE}'`;
  const tls = 'tls_config: {server_name: hook.example.com}';
  expect((await publish(sigv4, tls)).detail).toContain('no known authority');
  vi.stubEnv('AWS_CA_BUNDLE', write('bundle.pem', CERTIFICATE));
  expect(await publish(sigv4, tls)).toMatchObject({ result: 'delivered' });
  expect(calls).toEqual(['AssumeRole ANN', 'Publish ISSUED1']);
});

test('without credentials or a region the outcome says what to add', async () => {
  expect((await publish()).detail).toContain('there are no credentials; add access_key');
  write('config', '');
  expect((await publish()).detail).toContain('has no region; add region');
  expect(calls).toEqual([]);
});
