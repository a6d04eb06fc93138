/** Receivers on one ntfy server share its rate limit: steps go first, and retries do not race. */

import { expect, test } from 'vitest';
import type { Notifier } from '../../../../../src/io/base/ports/notifier.ts';
import { config, route, span } from '../../../../support/scenario-config.ts';
import { World } from '../world.ts';

const BURST = 10;
const REFILL_MS = 5_000;

function topic(name: string, url: string) {
  const settings = JSON.stringify({ api_url: url, topic: name });
  return { name, integrations: [{ type: 'ntfy', position: 0, sendResolved: true, settings }] };
}

test('a step gets the next free place although warnings wait, and every warning arrives', async () => {
  const arrived: { readonly receiver: string; readonly atMs: number }[] = [];
  let refused = 0;
  const server: Notifier = {
    type: 'ntfy',
    probe: () => Promise.resolve(true),
    send: ({ notification: { receiver } }) => {
      const atMs = world.time.nowMs;
      if (arrived.length >= BURST + Math.floor(atMs / REFILL_MS)) {
        refused++;
        return Promise.resolve({ result: 'retry', status: 429, detail: 'limit reached' });
      }
      arrived.push({ receiver, atMs });
      return Promise.resolve({ result: 'delivered', status: 200, detail: '' });
    },
  };
  const paging = {
    ...route({ to: 'none', wait: '0s', when: ['alertname=Down'] }),
    escalation: 'ops',
  };
  const world: World = new World({
    notifiers: [server],
    config: config({
      resolveTimeoutMs: span('1d'),
      route: route({ wait: '0s', routes: [paging] }),
      receivers: [
        topic('team', 'http://127.0.0.1:9'),
        { ...topic('ana', 'http://127.0.0.1:9/'), isPerson: true },
        { name: 'none', integrations: [] },
      ],
      escalations: [{ name: 'ops', steps: [{ notify: ['ana'], waitMs: span('1h') }] }],
    }),
  });
  await world.start();
  await world.push(...Array.from({ length: 30 }, (_, i) => ({ alertname: `Warning${i}` })));
  await (await world.wait('8s')).push({ alertname: 'Down' });
  await world.wait('2m');
  expect(arrived.filter(({ atMs }) => atMs >= 8_000)[0]?.receiver).toBe('ana');
  expect(arrived.find(({ receiver }) => receiver === 'ana')?.atMs).toBeLessThan(12_000);
  expect(arrived).toHaveLength(31);
  // The backlog lasts 105 s. The queue learns the rate of the server, so it causes fewer refusals than it has warnings.
  expect(refused).toBeLessThan(30);
});
