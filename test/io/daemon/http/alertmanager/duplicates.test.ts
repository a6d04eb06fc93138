/** Duplicates in one body, and bodies of which only a part was committed. */

import { expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { check, config } from '../../../../support/scenario-config.ts';
import { openDesk } from '../harness.ts';

it('a series twice in one body is judged twice, in the order of the body', async () => {
  const checks = [check({ series: 'servers.*.cpu' })];
  const desk = await openDesk({}, config({ checks }));
  await desk.post('/tocsin/v1/observations', 'servers.a.cpu 1\nservers.a.cpu 99');
  await desk.post('/tocsin/v1/observations', 'servers.b.cpu 99\nservers.b.cpu 1');
  expect((await desk.get('/api/v2/alerts')).json()).toMatchObject([
    { labels: { series: 'servers.a.cpu' } },
  ]);
});

it('an alert twice in one push is one alert, with the values of the last one', async () => {
  const desk = await openDesk();
  const labels = { alertname: 'Twice' };
  await desk.post('/api/v2/alerts', [
    { labels, annotations: { summary: 'first' } },
    { labels, annotations: { summary: 'last' } },
  ]);
  expect((await desk.get('/api/v2/alerts')).json()).toMatchObject([
    { labels, annotations: { summary: 'last' } },
  ]);
});

it('when a part of a body was committed, only the rest counts as lost', async () => {
  const desk = await openDesk();
  const propose = desk.node.propose.bind(desk.node);
  desk.node.propose = (commands) => {
    const answer = propose(commands);
    desk.node.refusal = { ok: false, code: 'busy', message: 'the queue is full' };
    return answer;
  };
  const readings = Array.from({ length: HTTP_LIMITS.readingsPerCommand + 3 }, (_, i) => `a ${i}`);
  const answer = await desk.post('/tocsin/v1/observations', readings.join('\n'));
  expect(answer.status).toBe(503);
  expect(answer.text).toContain(`already committed: ${HTTP_LIMITS.readingsPerCommand} readings`);
  const { text } = await desk.get('/metrics');
  expect(text).toContain('tocsin_observations_dropped_total{reason="not-committed"} 3');
});

it('a push that is refused midway says how many of its alerts were committed', async () => {
  const desk = await openDesk();
  const propose = desk.node.propose.bind(desk.node);
  const results = [
    { ok: false, code: 'over-limit', message: 'full', leftOut: 7 },
    null,
    { ok: false, code: 'memory', message: 'too little memory' },
  ] as const;
  let count = 0;
  desk.node.propose = async (commands) => results[count++] ?? (await propose(commands));
  const alerts = Array.from({ length: 2 * HTTP_LIMITS.alertsPerCommand + 1 }, (_, i) => ({
    labels: { alertname: `A${i}` },
  }));
  const answer = await desk.post('/api/v2/alerts', alerts);
  expect(answer.status).toBe(429);
  expect(answer.text).toContain(
    `too little memory (already committed: ${2 * HTTP_LIMITS.alertsPerCommand - 7} alerts of this request)`,
  );
});
