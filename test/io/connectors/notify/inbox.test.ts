/** `examples/inbox.mjs`: what a terminal shows of a notification, and its way to the web interface. */

import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';

interface Inbox {
  readonly startInbox: (port: number, print: (line: string) => void) => Promise<Server>;
}

const printed: string[] = [];
let server: Server;
beforeAll(async () => {
  const file = new URL('../../../../examples/inbox.mjs', import.meta.url).href;
  const { startInbox } = (await import(file)) as Inbox;
  server = await startInbox(0, (text) => printed.push(stripVTControlCharacters(text)));
});
afterAll(() => server.close());

it('prints the address of the history of an alert that fires', async () => {
  const alert = { labels: { alertname: 'HighCpu' }, fingerprint: '2ce10c860f6ccedb' };
  const { port } = server.address() as AddressInfo;
  const { status } = await fetch(`http://127.0.0.1:${port}/`, {
    method: 'POST',
    body: JSON.stringify({
      receiver: 'inbox',
      notification_reason: 'new alerts',
      externalURL: 'http://tocsin.example.com/prefix',
      alerts: [
        { ...alert, status: 'firing' },
        { ...alert, status: 'resolved' },
      ],
    }),
  });
  expect(status).toBe(200);
  expect(printed.map((text) => text.slice('00:00:00 '.length))).toEqual([
    'notification to inbox  ▲ FIRING   HighCpu  (new alerts)\n' +
      '         why: http://tocsin.example.com/prefix/#/alerts/2ce10c860f6ccedb',
    'notification to inbox  ✔ RESOLVED HighCpu  (new alerts)',
  ]);
});
