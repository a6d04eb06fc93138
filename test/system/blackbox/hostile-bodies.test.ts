/**
 * Every route that needs no credential gets bodies that are costly to parse, several at once, on a node with little
 * memory. The routes come from the server's table, so a new route is tested by being listed there.
 */

import { request } from 'node:http';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { ROUTES } from '../../../src/io/daemon/http/route-table.ts';
import { thorough } from '../../support/thorough.ts';
import { configFile, Receiver, scratch, start, until, type Daemon } from './program.ts';

const KEY = 'key-of-the-intake-0123456789';
const REAL_KEY = 'key-of-another-intake-0123456789';
const PING_KEY = 'key-of-the-heartbeat-0123456789';
const MB = 1_000_000;

const times = (count: number, text: string): string => Array(count).fill(text).join();
const list = (count: number, item: string): string => `{"alerts":[${times(count, item)}]}`;
const names = (item: number): string =>
  Array.from({ length: 100 }, (_, i) => `"${(item * 100 + i).toString(36)}":1`).join();

interface Shape {
  readonly title: string;
  readonly make: () => string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

const FORM = { 'content-type': 'application/x-www-form-urlencoded' };

const EMPTY_OBJECTS = list(60, `{"a":[${times(16_000, '{}')}]}`);

const QUICK_SHAPES: readonly Shape[] = [
  { title: 'empty objects', make: () => EMPTY_OBJECTS },
  { title: 'one long word', make: () => 'a'.repeat(3 * MB) },
];

const SHAPES: readonly Shape[] = [
  ...QUICK_SHAPES,
  { title: 'nested lists', make: () => list(60, '['.repeat(16_000) + ']'.repeat(16_000)) },
  { title: 'open brackets', make: () => '['.repeat(3 * MB) },
  {
    title: 'names that never repeat',
    make: () =>
      `{"alerts":[${Array.from({ length: 4_000 }, (_, i) => `{"a":{${names(i)}}}`).join()}]}`,
  },
  {
    title: 'values between several lists',
    make: () =>
      `{${Array.from({ length: 60 }, (_, i) => `"alerts":[{}],"${i}":[${times(16_000, '{}')}]`).join()}}`,
  },
  { title: 'empty alerts', make: () => list(32_000, '{"status":"resolved"}') },
  { title: 'a small body of empty objects', make: () => `{"a":[${times(10_000, '{}')}]}` },
  { title: 'raw line breaks and escapes', make: () => `{"a":"${'\n\\n'.repeat(MB)}"}` },
  { title: 'no UTF-8', make: () => Buffer.from(`{"a":"${'\x80'.repeat(MB)}"}`, 'latin1') },
  { title: 'JSON in a string', make: () => JSON.stringify(EMPTY_OBJECTS) },
  { title: 'JSON in a form', make: () => `payload=${EMPTY_OBJECTS}`, headers: FORM },
  { title: 'empty fields', make: () => 'a=&'.repeat(MB), headers: FORM },
  { title: 'escapes in a form', make: () => `a=${'%ff'.repeat(MB)}`, headers: FORM },
  {
    title: 'empty parts',
    make: () => '--b\r\nContent-Disposition: form-data; name="a"\r\n\r\n\r\n'.repeat(50_000),
    headers: { 'content-type': 'multipart/form-data; boundary=b' },
  },
  {
    title: 'gzip that grows a thousandfold',
    make: () => gzipSync(Buffer.alloc(64 * MB, '[')),
    headers: { 'content-encoding': 'gzip' },
  },
];

const OPEN_ROUTES = Object.entries(ROUTES)
  .filter(([, { hasSecretPath, scope }]) => scope === 'public' || hasSecretPath === true)
  .map(([route]) => route.split(' ') as [method: string, path: string]);

/** Resolves to the status, or to 0 if the node has closed the connection before it has read the whole body. */
function send(url: string, method: string, body: Buffer, headers: object): Promise<number> {
  return new Promise((resolve) => {
    const all = { ...headers, 'content-length': body.length };
    const sent = request(url, { method, headers: all, agent: false }, (response) => {
      resolve(response.statusCode ?? 0);
      sent.destroy();
    });
    sent.on('error', () => resolve(0)).end(body);
  });
}

/** Sends a body several times at once to a route, with `key` in each place where the route may expect a key. */
function burst(
  daemon: Daemon,
  [method, path]: readonly [string, string],
  key: string,
  body: Buffer,
  { headers }: Shape,
): Promise<number[]> {
  const url = daemon.url(path.replace(/:(?:key|heartbeat|token)/, key).replaceAll(/:\w+/g, 'log'));
  const all = { ...headers, authorization: `GenieKey ${key}`, 'x-routing-key': key };
  const count = body.length < 100_000 ? 100 : thorough(8, 4);
  return Promise.all(Array.from({ length: count }, () => send(url, method, body, all)));
}

const CAPS = [
  { title: 'a heap of 128 MiB', env: { NODE_OPTIONS: '--max-old-space-size=128' } },
  { title: 'a memory limit of 256 MiB', flags: ['--memory-limit', '256Mi'] },
];

it.each(thorough(CAPS, CAPS.slice(0, 1)))(
  'a node with $title survives costly bodies on each route without a credential, and then pages',
  async (cap) => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(
      folder,
      `
route: {receiver: nobody}
receivers: [{name: nobody}, {name: team, webhook_configs: [{url: '${receiver.url}'}]}]
heartbeats: [{name: job, interval: 1h, grace: 1h, key: ${PING_KEY}}]
intakes:
  - {name: flooded, key: ${KEY}, max_open: 100}
  - {name: real, key: ${REAL_KEY}, routes: [{receiver: team}]}
`,
    );
    const daemon = await start({ config, dataDir: `${folder}/data`, ...cap });
    await until(async () => (await fetch(daemon.url('/-/ready'))).status === 200);

    for (const shape of thorough(SHAPES, QUICK_SHAPES)) {
      const body = Buffer.from(shape.make());
      for (const route of OPEN_ROUTES) {
        const what = `${shape.title} at ${route.join(' ')}`;
        const strangers = await burst(daemon, route, 'a-key-that-nobody-has', body, shape);
        const isRefusalDue = route[0] !== 'GET' && route[1] !== '/logout';
        const accepted = strangers.filter((status) => isRefusalDue && status > 0 && status < 400);
        const key = route[1].startsWith('/ping/') ? PING_KEY : KEY;
        const takesKey = ROUTES[route.join(' ')]?.carriesAlerts === true;
        const senders = takesKey ? await burst(daemon, route, key, body, shape) : [];
        const failed = [...strangers, ...senders].filter((status) => status === 500);
        const health = await fetch(daemon.url('/-/healthy')).catch(() => null);
        expect([what, accepted, failed, health?.status]).toEqual([what, [], [], 200]);
      }
    }

    const answer = await daemon.post(`/in/webhook/${REAL_KEY}`, { title: 'Down' });
    expect(answer.status).toBe(200);
    await until(() => receiver.notifications.length > 0);
    expect(receiver.notifications[0]?.alerts).toMatchObject([{ annotations: { summary: 'Down' } }]);
    expect(daemon.log.filter((line) => line.includes('memory is nearly full'))).toEqual([]);
  },
  thorough(900_000, 120_000),
);
