/** Answers that grow with the size of groups are made in parts. */

import { setImmediate } from 'node:timers/promises';
import { Hono } from 'hono';
import { expect, it } from 'vitest';
import type { HttpEnv } from '../../../../../src/io/daemon/http/env.ts';
import { messageRoute } from '../../../../../src/io/daemon/http/tocsin/routes.ts';
import { explanationSchema } from '../../../../../src/io/service/api/notifications.ts';
import { openHarness } from '../harness.ts';

it('streams an explanation, which repeats the notifications for each alert', async () => {
  const harness = await openHarness();
  const alerts = Array.from({ length: 300 }, (_, i) => ({ labels: { alertname: 'A', i: `${i}` } }));
  await harness.post('/api/v2/alerts', alerts);
  harness.clock.advance(30_000);
  harness.node.decide();
  const answer = await harness.get('/tocsin/v1/explain?alert=alertname=A');
  expect(explanationSchema.parse(answer.json()).alerts).toHaveLength(100);
  expect(answer.headers.get('content-length')).toBeNull();
});

it('renders one message at a time', async () => {
  let running = 0;
  let most = 0;
  const previewMessage = async (): Promise<null> => {
    most = Math.max(most, ++running);
    await setImmediate();
    running--;
    return null;
  };
  const { node } = await openHarness();
  const app = new Hono<HttpEnv>().get('/:id', messageRoute({ node, previewMessage }));
  await Promise.all([1, 2, 3].map(async (id) => app.request(`/${id}.0`)));
  expect(most).toBe(1);
});
