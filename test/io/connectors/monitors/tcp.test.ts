import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import os from 'node:os';
import type tls from 'node:tls';
import { promisify } from 'node:util';
import { asyncScheduler, firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { httpMonitor } from '../../../../src/io/connectors/monitors/http/http-monitor.ts';
import { tcpMonitor } from '../../../../src/io/connectors/monitors/tcp/tcp-monitor.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { freePort } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { hasOpenssl, webCertificate } from '../../../support/web-certificates.ts';
import { BASE, configOf, problemsOf } from '../../config/reading.ts';
import { unconfiguredNode } from './world.ts';

/** One poll without retries, by the settings as they are written in the file. With a `url` the monitor is `http`. */
async function poll(settings: object, timeoutMs = 20_000) {
  const [type, monitor] = 'url' in settings ? ['http', httpMonitor] : ['tcp', tcpMonitor];
  const { monitors } = configOf(
    `${BASE}monitors: [{name: db, ${type}: ${JSON.stringify(settings)}}]`,
  );
  const results = monitor.run(
    { ...monitors[0]!, intervalMs: 1, timeoutMs },
    {
      clock: patientClock,
      conditionsOf: () => [],
      lateAfterMs: 0,
      node: unconfiguredNode,
      random: { next: () => 0, uuid: () => '' },
      scheduler: asyncScheduler,
      userAgent: '',
    },
  );
  const { problem, readings } = await firstValueFrom(results);
  return { problem, ...Object.fromEntries(readings) };
}

async function portOf(server: net.Server, host = '127.0.0.1'): Promise<number> {
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const LATENCY = { 'db.latency_ms': expect.any(Number) as number };
const hasIpv6 = Object.values(os.networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
);

describe('a tcp monitor', () => {
  it.for(hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'])('connects to %s', async (host) => {
    const server = net.createServer((socket) => socket.resume());
    const address = `${host === '::1' ? '[::1]' : host}:${await portOf(server, host)}`;
    expect(await poll({ address })).toEqual({ problem: null, 'db.up': 1, ...LATENCY });
    // It ends only when the monitor has closed its connection.
    await once(server.close(), 'close');
  });

  it('reports a closed port', async () => {
    const address = `127.0.0.1:${await freePort()}`;
    expect(await poll({ address })).toEqual({ problem: `${address}: ECONNREFUSED`, 'db.up': 0 });
  });

  it('reports a port that does not speak TLS, and one that is silent', async () => {
    const talks = net.createServer((socket) => socket.on('error', () => {}).end('220 ready\r\n'));
    const silent = net.createServer((socket) => socket.on('error', () => {}).resume());
    const settings = { tls: true, tls_config: { insecure_skip_verify: true } };
    expect(await poll({ ...settings, address: `127.0.0.1:${await portOf(talks)}` })).toEqual({
      problem: expect.stringContaining('does not answer with TLS') as string,
      'db.up': 0,
    });
    expect(await poll({ ...settings, address: `127.0.0.1:${await portOf(silent)}` }, 50)).toEqual({
      problem: 'no answer within 50 ms',
      'db.up': 0,
    });
    await once(silent.close(), 'close');
  });

  it.for([
    ['tcp: {address: db}', 'is not a host with a port'],
    ['tcp: {address: "db:70000"}', 'is not a host with a port'],
    ['tcp: {address: "::1:443"}', 'is not a host with a port'],
    ['tcp: {address: "db:1"}, poll_from: some', 'does not say who polls'],
    ['graphite: {url: "http://g", targets: [a]}, poll_from: all', 'cannot poll from all'],
  ] as const)('%s is refused', ([settings, message]) => {
    const problems = problemsOf(`${BASE}monitors: [{name: db, ${settings}}]`);
    expect(JSON.stringify(problems)).toContain(message);
  });
});

describe.runIf(hasOpenssl)('a monitor with TLS', () => {
  let folder = '';
  const openssl = (line: string) =>
    promisify(execFile)('openssl', line.split(' '), { cwd: folder });
  const read = (file: string) => readFile(`${folder}/${file}`, 'utf8');

  /** Signs the request of `subject`, so that one key and name can have several certificates. */
  async function certify(name: string, subject: string, by: string, days: number, more = '') {
    const line = `x509 -req -in ${subject}.csr -CA ${by}.crt -CAkey ${by}.key -extfile ${subject}.ext -out ${name}.crt${more}`;
    await openssl(`${line} -days ${days}`).catch(() =>
      // Newer versions of OpenSSL refuse negative days.
      openssl(`${line} -not_before 20200101000000Z -not_after 20200102000000Z`),
    );
  }

  const EC = 'ec -pkeyopt ec_paramgen_curve:P-256';

  async function sign(name: string, by: string, days: number, extension: string, key = EC) {
    await writeFile(`${folder}/${name}.ext`, extension);
    await openssl(
      `req -new -nodes -newkey ${key} -subj /CN=${name} -keyout ${name}.key -out ${name}.csr`,
    );
    await certify(name, name, by, days);
  }

  beforeAll(async () => {
    folder = await mkdtemp(`${os.tmpdir()}/tocsin-tcp-`);
    const authority = 'basicConstraints=CA:TRUE';
    const names = 'subjectAltName=DNS:localhost';
    await webCertificate(folder, 'root');
    await webCertificate(folder, 'old');
    await sign('middle', 'root', 10, authority);
    await sign('leaf', 'middle', 30, `${names},DNS:*.internal,IP:::1`);
    await sign('expired', 'root', -1, names);
    await sign('small', 'root', 10, names, 'rsa:1024');
    await certify('sha1', 'small', 'root', 10, ' -sha1');
    await certify('middle-expired', 'middle', 'root', -1);
    await writeFile(`${folder}/root.ext`, authority);
    await openssl('req -new -key root.key -subj /CN=root -out root.csr');
    await certify('root-expired', 'root', 'old', -1);
    await certify('root-soon', 'root', 'old', 2);
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  const serve = (...chain: readonly string[]) => serveWith({}, ...chain);

  async function serveWith(options: tls.TlsOptions, ...chain: readonly string[]) {
    const cert = (await Promise.all(chain.map((name) => read(`${name}.crt`)))).join('');
    const names: string[] = [];
    const SNICallback: tls.TlsOptions['SNICallback'] = (name, done) => {
      names.push(name);
      done(null);
    };
    const key = options.key ?? (await read(`${chain[0]}.key`));
    const ciphers = 'DEFAULT:@SECLEVEL=0';
    const server = https.createServer(
      { cert, key, ciphers, SNICallback, ...options },
      (_, response) => response.end(),
    );
    return { names, port: await portOf(server) };
  }

  /** The results of a `tcp` and an `http` monitor of one server. */
  function pollBoth(port: number, config: object = {}) {
    const { tls_config } = trusting({ server_name: 'localhost', ...config });
    return Promise.all([
      poll({ address: `127.0.0.1:${port}`, tls: true, tls_config }),
      poll({ url: `https://127.0.0.1:${port}/`, http_config: { tls_config } }),
    ]);
  }

  const both = (result: object): object[] => [result, result];

  const TEN_DAYS = { ...LATENCY, 'db.cert_days': expect.closeTo(10, 1) as number };
  const trusting = (others = {}) => ({
    tls: true,
    tls_config: { ca_file: `${folder}/root.crt`, ...others },
  });

  it('gives the earliest end in the chain, and sends the name of the host', async () => {
    const { names, port } = await serve('leaf', 'middle');
    const up = { problem: null, 'db.up': 1, ...TEN_DAYS };
    expect(await poll({ address: `localhost:${port}`, ...trusting() })).toEqual(up);
    const named = trusting({ server_name: 'localhost' });
    expect(await poll({ address: `127.0.0.1:${port}`, ...named })).toEqual(up);
    expect(names).toEqual(['localhost', 'localhost']);
  });

  it('gives the days of a certificate that fails verification', async () => {
    const { port } = await serve('leaf', 'middle');
    const down = (text: string) => ({
      problem: expect.stringContaining(text) as string,
      'db.up': 0,
      ...TEN_DAYS,
    });
    const address = `localhost:${port}`;
    expect(await poll({ address, tls: true })).toEqual(down('no known authority'));
    expect(await poll({ address: `127.0.0.1:${port}`, ...trusting() })).toEqual(
      down('another host name'),
    );
    const skipping = { tls: true, tls_config: { insecure_skip_verify: true } };
    expect(await poll({ address, ...skipping })).toMatchObject({ 'db.up': 1, ...TEN_DAYS });
  });

  it('gives negative days after the end', async () => {
    const { port } = await serve('expired');
    expect(await poll({ address: `localhost:${port}`, ...trusting() })).toMatchObject({
      problem: expect.stringContaining('has expired') as string,
      'db.up': 0,
      'db.cert_days': expect.toSatisfy((days: number) => days < -0.9) as number,
    });
  });

  it.for([
    ['leaf middle root-expired', 'root', 1, 10],
    ['leaf root-expired middle-expired middle', 'root', 1, 10],
    ['leaf middle root-soon', 'old', 1, 2],
    ['leaf middle root-soon', 'old root', 1, 10],
    ['leaf middle', 'leaf', 1, 30],
    ['leaf middle root-expired', 'old', 0, -1],
    ['expired root-soon', 'root', 0, -1],
  ] as const)(
    'counts only the needed part of %s, trusting %s',
    async ([sent, trusted, up, days]) => {
      const { port } = await serve(...sent.split(' '));
      const ca = (await Promise.all(trusted.split(' ').map((name) => read(`${name}.crt`)))).join(
        '',
      );
      for (const result of await pollBoth(port, { ca, ca_file: undefined })) {
        // An expired certificate ended yesterday or long ago, depending on the version of OpenSSL.
        const isRight = (got: number): boolean => Math.max(-1, Math.round(got)) === days;
        expect(result).toMatchObject({
          'db.up': up,
          'db.cert_days': expect.toSatisfy(isRight) as number,
        });
      }
    },
  );

  it.for([
    ['localhost.', 1, ['localhost', 'localhost']],
    ['db.internal', 1, ['db.internal', 'db.internal']],
    ['a.db.internal', 0, ['a.db.internal', 'a.db.internal']],
    ['::1', 1, []],
    ['::2', 0, []],
  ] as const)('sends and checks the name %s as Go does', async ([server_name, up, sent]) => {
    const { names, port } = await serve('leaf', 'middle');
    expect(await pollBoth(port, { server_name })).toMatchObject(both({ 'db.up': up }));
    expect(names).toEqual(sent);
  });

  it.for([
    ['TLSv1', 'TLS10', 1],
    ['TLSv1', 'TLS11', 0],
    ['TLSv1.1', 'TLS11', 1],
    ['TLSv1.1', undefined, 0],
    ['TLSv1.2', undefined, 1],
    ['TLSv1.2', 'TLS13', 0],
    ['TLSv1.3', 'TLS10', 1],
  ] as const)(
    'with a small key, %s and min_version %s has up %i',
    async ([version, min_version, up]) => {
      const { port } = await serveWith({ minVersion: version, maxVersion: version }, 'small');
      expect(await pollBoth(port, { min_version })).toMatchObject(both({ 'db.up': up }));
    },
  );

  it('refuses a certificate that is signed with SHA-1, whatever min_version is', async () => {
    const { port } = await serveWith({ key: await read('small.key') }, 'sha1');
    expect(await pollBoth(port)).toMatchObject(both({ 'db.up': 0 }));
    expect(await pollBoth(port, { min_version: 'TLS10' })).toMatchObject(
      both({ 'db.up': 0, problem: expect.stringContaining('SHA-1') as string }),
    );
    expect(await pollBoth(port, { insecure_skip_verify: true })).toMatchObject(
      both({ 'db.up': 1 }),
    );
  });

  it.runIf(hasTool('gnutls-serv'))('reaches a server without secure renegotiation', async () => {
    const port = await freePort();
    const priority = 'NORMAL:-VERS-TLS1.3:%DISABLE_SAFE_RENEGOTIATION';
    const line = `--http -a -p ${port} --priority ${priority} --x509certfile small.crt --x509keyfile small.key`;
    const server = spawn('gnutls-serv', line.split(' '), {
      cwd: folder,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    onTestFinished(() => void server.kill('SIGKILL'));
    let printed = '';
    while (!/listening.*done/.test(printed)) printed += String(await once(server.stderr, 'data'));
    expect(await pollBoth(port)).toMatchObject(both({ 'db.up': 1, ...TEN_DAYS }));
  });

  it('trusts the authorities of the machine', async () => {
    vi.stubEnv('SSL_CERT_FILE', `${folder}/root.crt`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { port } = await serve('leaf', 'middle');
    expect(await poll({ address: `localhost:${port}`, tls: true })).toMatchObject({ 'db.up': 1 });
  });
});
