/** Duplicates in one body, and bodies of which only a part was committed. */

import { expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { check, config } from '../../../../support/scenario-config.ts';
import { openHarness } from '../harness.ts';

it('a series twice in one body is judged twice, in the order of the body', async () => {
  const checks = [check({ series: 'servers.*.cpu' })];
  const harness = await openHarness({}, config({ checks }));
  await harness.post('/tocsin/v1/observations', 'servers.a.cpu 1\nservers.a.cpu 99');
  await harness.post('/tocsin/v1/observations', 'servers.b.cpu 99\nservers.b.cpu 1');
  expect((await harness.get('/api/v2/alerts')).json()).toMatchObject([
    { labels: { series: 'servers.a.cpu' } },
  ]);
});

it('an alert twice in one push is one alert, with the values of the last one', async () => {
  const harness = await openHarness();
  const labels = { alertname: 'Twice' };
  await harness.post('/api/v2/alerts', [
    { labels, annotations: { summary: 'first' } },
    { labels, annotations: { summary: 'last' } },
  ]);
  expect((await harness.get('/api/v2/alerts')).json()).toMatchObject([
    { labels, annotations: { summary: 'last' } },
  ]);
});

it('when a part of a body was committed, only the rest counts as lost', async () => {
  const harness = await openHarness();
  const propose = harness.node.propose.bind(harness.node);
  harness.node.propose = (commands) => {
    const answer = propose(commands);
    harness.node.refusal = { ok: false, code: 'busy', message: 'the queue is full' };
    return answer;
  };
  const readings = Array.from({ length: HTTP_LIMITS.readingsPerCommand + 3 }, (_, i) => `a ${i}`);
  const answer = await harness.post('/tocsin/v1/observations', readings.join('\n'));
  expect(answer.status).toBe(503);
  expect(answer.text).toContain(`already committed: ${HTTP_LIMITS.readingsPerCommand} readings`);
  const { text } = await harness.get('/metrics');
  expect(text).toContain('tocsin_observations_dropped_total{reason="not-committed"} 3');
});

it('a push that is refused midway says how many of its alerts were committed', async () => {
  const harness = await openHarness();
  const propose = harness.node.propose.bind(harness.node);
  const results = [
    { ok: false, code: 'over-limit', message: 'full', leftOut: 7 },
    null,
    { ok: false, code: 'memory', message: 'too little memory' },
  ] as const;
  let count = 0;
  harness.node.propose = async (commands) => results[count++] ?? (await propose(commands));
  const alerts = Array.from({ length: 2 * HTTP_LIMITS.alertsPerCommand + 1 }, (_, i) => ({
    labels: { alertname: `A${i}` },
  }));
  const answer = await harness.post('/api/v2/alerts', alerts);
  expect(answer.status).toBe(429);
  expect(answer.text).toContain(
    `too little memory (already committed: ${2 * HTTP_LIMITS.alertsPerCommand - 7} alerts of this request)`,
  );
});
