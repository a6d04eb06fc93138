/**
 * Connections of the real program under attack, with its real limits: pushes and probes are still
 * served.
 */

import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../support/long.ts';
import { destroyClients, RawClient } from '../../support/raw-http.ts';
import { answer, clients, CONFIG, daemon, namesOf, PATIENCE_MS, push } from './connection-crowd.ts';
import { configFile, scratch, start, until, type Daemon } from './program.ts';

afterEach(destroyClients);

async function metrics(at: Daemon): Promise<string> {
  return (await fetch(at.url('/metrics'))).text();
}

longIt(
  'with more idle connections than the limit no push is refused, and no request in progress is cut',
  { timeout: PATIENCE_MS },
  async () => {
    const at = await daemon();
    const slow = await RawClient.open(at.addresses.http);
    slow.send('/api/v2/alerts', { text: '[', length: push('Slow').length });
    const idle = await clients(at, 1_400, async (client) => {
      client.send('/-/healthy');
      await until(() => client.statuses.length === 1 || client.isClosed);
    });
    expect((await answer(at, '/api/v2/alerts', push('New'))).statuses).toEqual([200]);
    expect((await answer(at, '/api/v2/alerts')).statuses).toEqual([200]);
    await until(() => idle[0]?.isClosed === true);
    expect(idle.at(-1)?.isClosed).toBe(false);
    expect(idle.filter(({ isClosed }) => !isClosed).length).toBeGreaterThan(900);
    slow.write(push('Slow').slice(1));
    await until(() => slow.statuses.length > 0);
    expect(slow.statuses).toEqual([200]);
    expect((await namesOf(at)).toSorted()).toEqual(['New', 'Slow']);
    expect(await metrics(at)).toMatch(
      /tocsin_http_connections_closed_total\{reason="room"\} [1-9]/,
    );
  },
);

it(
  'with few file descriptors, idle connections leave those that the log needs',
  { timeout: PATIENCE_MS },
  async () => {
    const folder = await scratch();
    const config = await configFile(folder, CONFIG);
    const at = await start({ config, dataDir: `${folder}/data`, descriptors: 300 });
    const port = Number(at.addresses.carbon.split(':').at(-1));
    const senders = Array.from({ length: 400 }, () => connect(port, '127.0.0.1'));
    onTestFinished(() => senders.forEach((socket) => void socket.destroy()));
    for (const socket of senders) socket.on('error', () => undefined);
    await clients(at, 200, () => undefined);
    expect((await answer(at, '/-/healthy')).statuses).toEqual([200]);
    expect((await answer(at, '/api/v2/alerts', push('New'))).statuses).toEqual([200]);
    // It opens files of the log and of the snapshots.
    expect(await at.kill('SIGTERM')).toBe(0);
  },
);

it('X-Forwarded-For counts behind --trusted-proxy only', { timeout: PATIENCE_MS }, async () => {
  const folder = await scratch();
  const web = `${folder}/web.yml`;
  await writeFile(web, `tokens: [{name: a, scopes: [read], sha256: ${'0'.repeat(64)}}]\n`);
  // An address gets another attempt every few seconds, so the number before the first 429 depends on time.
  const statuses = async (at: Daemon): Promise<readonly number[]> => {
    const seen = new Set<number>();
    for (let i = 0; i < 30; i++) {
      const headers = { authorization: `Bearer wrong-${i}`, 'x-forwarded-for': `10.0.0.${i}` };
      seen.add((await fetch(at.url('/metrics'), { headers })).status);
    }
    return [...seen];
  };
  expect(await statuses(await daemon('--web-config', web))).toEqual([401, 429]);
  const proxies = ['--trusted-proxy', '192.0.2.0/24', '--trusted-proxy', '127.0.0.1'];
  expect(await statuses(await daemon('--web-config', web, ...proxies))).toEqual([401]);
});
