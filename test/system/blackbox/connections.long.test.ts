/** Clients that never finish a request or never read, with the real limits: others are still served. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect as connectHttp2 } from 'node:http2';
import { afterEach, expect, it } from 'vitest';
import { destroyClients, type RawClient } from '../../support/raw-http.ts';
import { hasOpenssl, webCertificate } from '../../support/web-certificates.ts';
import { answer, clients, daemon, namesOf, PATIENCE_MS, push } from './connection-crowd.ts';
import { scratch, until } from './program.ts';

afterEach(destroyClients);

it.each([
  ['bodies', (client: RawClient) => void client.send('/api/v2/alerts', { text: '[', length: 9 })],
  ['headers', (client: RawClient) => void client.write('GET /-/healthy HTTP/1.1\r\nX-Slow: ')],
])(
  'probes, the leader lookup and pushes do not wait for 1,400 connections with unfinished %s',
  { timeout: PATIENCE_MS },
  async (_, attack) => {
    const at = await daemon();
    await clients(at, 1_400, attack);
    for (const path of ['/-/healthy', '/-/ready', '/-/leader', '/tocsin/v1/status']) {
      expect([path, (await answer(at, path)).statuses]).toEqual([path, [200]]);
    }
    expect((await answer(at, '/api/v2/alerts', push('New'))).statuses).toEqual([200]);
    expect((await answer(at, '/tocsin/v1/observations', 'web.load 1\n')).statuses).toEqual([200]);
    destroyClients();
    await until(async () => (await answer(at, '/api/v2/alerts')).statuses[0] === 200);
    expect(await namesOf(at)).toEqual(['New']);
  },
);

it(
  'clients that do not read, and pipelined ones that disconnect, do not block other readers',
  { timeout: PATIENCE_MS },
  async () => {
    const at = await daemon();
    for (let part = 0; part < 3; part++) {
      const alerts = Array.from({ length: 200 }, (_, i) => ({
        labels: { alertname: `A${i}`, part: `${part}` },
        annotations: { long: 'x'.repeat(60_000) },
      }));
      expect((await at.post('/api/v2/alerts', alerts)).status).toBe(200);
    }
    const piping = await clients(at, 4, async (client) => {
      client.socket.once('data', () => client.socket.pause());
      client.write('GET /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(16));
      await until(() => client.text.length > 0);
    });
    for (const { socket } of piping) socket.destroy();
    await clients(at, 32, ({ socket }) => {
      socket.once('data', () => socket.pause());
      socket.write('GET /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\n\r\n');
    });
    expect((await answer(at, '/-/healthy')).statuses).toEqual([200]);
    expect((await answer(at, '/api/v2/alerts', push('New'))).statuses).toEqual([200]);
    expect((await answer(at, '/metrics')).statuses).toEqual([200]);
    await until(async () => (await answer(at, '/api/v2/silences')).statuses[0] === 200);
  },
);

it.skipIf(!hasOpenssl)(
  'a push over HTTP/2 does not wait for 1,400 handshakes that never end',
  { timeout: PATIENCE_MS },
  async () => {
    const folder = await scratch();
    const { cert, key } = await webCertificate(folder, 'server');
    const files = { cert_file: `${folder}/web.crt`, key_file: `${folder}/web.key` };
    await writeFile(files.cert_file, cert);
    await writeFile(files.key_file, key);
    const web = `${folder}/web.yml`;
    await writeFile(web, JSON.stringify({ tls_server_config: files }));
    const at = await daemon('--web-config', web);
    await clients(at, 1_400, (client) => void client.write('\x16\x03\x01\x40\x00\x01'));
    const session = connectHttp2(`https://${at.addresses.http}`, { ca: cert });
    const stream = session.request({ ':path': '/api/v2/alerts', ':method': 'POST' });
    stream.end(push('New'));
    const [headers] = (await once(stream, 'response')) as [Record<string, unknown>];
    session.destroy();
    expect(headers[':status']).toBe(200);
  },
);
