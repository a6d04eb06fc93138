import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import net, { type AddressInfo } from 'node:net';
import os from 'node:os';
import tls from 'node:tls';
import { promisify } from 'node:util';
import { asyncScheduler, firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { tcpMonitor } from '../../src/io/monitors/tcp/tcp-monitor.ts';
import { BASE, configOf, problemsOf } from '../config/reading.ts';
import { freePort } from '../support/ports.ts';
import { hasOpenssl, webCertificate } from '../support/web-certificates.ts';
import { patientClock } from '../support/patient-clock.ts';
import { unconfiguredNode } from './world.ts';

/** One poll without retries, by the settings as they are written in the file. */
async function poll(settings: object, timeoutMs = 20_000) {
  const { monitors } = configOf(`${BASE}monitors: [{name: db, tcp: ${JSON.stringify(settings)}}]`);
  const results = tcpMonitor.run(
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

describe.runIf(hasOpenssl)('a tcp monitor with TLS', () => {
  let folder = '';
  const openssl = (line: string) =>
    promisify(execFile)('openssl', line.split(' '), { cwd: folder });
  const read = (file: string) => readFile(`${folder}/${file}`, 'utf8');

  async function sign(name: string, by: string, days: number, extension: string): Promise<void> {
    await writeFile(`${folder}/${name}.ext`, extension);
    await openssl(
      `req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=${name} -keyout ${name}.key -out ${name}.csr`,
    );
    await openssl(
      `x509 -req -in ${name}.csr -CA ${by}.crt -CAkey ${by}.key -set_serial 1 -days ${days} -extfile ${name}.ext -out ${name}.crt`,
    );
  }

  beforeAll(async () => {
    folder = await mkdtemp(`${os.tmpdir()}/tocsin-tcp-`);
    await webCertificate(folder, 'root');
    await sign('middle', 'root', 10, 'basicConstraints=CA:TRUE');
    await sign('leaf', 'middle', 30, 'subjectAltName=DNS:localhost');
    await sign('expired', 'root', -1, 'subjectAltName=DNS:localhost').catch(() =>
      // Newer versions of OpenSSL refuse negative days.
      openssl(
        'x509 -req -in expired.csr -CA root.crt -CAkey root.key -not_before 20200101000000Z -not_after 20200102000000Z -extfile expired.ext -out expired.crt',
      ),
    );
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  async function serve(...chain: readonly string[]) {
    const cert = (await Promise.all(chain.map((name) => read(`${name}.crt`)))).join('');
    const names: string[] = [];
    const server = tls.createServer({
      cert,
      key: await read(`${chain[0]}.key`),
      SNICallback: (name, done) => {
        names.push(name);
        done(null);
      },
    });
    return { names, port: await portOf(server) };
  }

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

  it('trusts the authorities of the machine', async () => {
    vi.stubEnv('SSL_CERT_FILE', `${folder}/root.crt`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { port } = await serve('leaf', 'middle');
    expect(await poll({ address: `localhost:${port}`, tls: true })).toMatchObject({ 'db.up': 1 });
  });
});
