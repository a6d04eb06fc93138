/** `GET /tocsin/v1/integrations` and the attempts of `GET notifications`: how deliveries went. */

import { expect, it } from 'vitest';
import type { Outcome } from '../../../../../src/commands/notifications/delivery.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

/** An attempt with this duration. */
function attempt(
  harness: ApiHarness,
  {
    number,
    result,
    status,
    tookMs,
  }: { number: number; tookMs: number } & Pick<Outcome, 'result' | 'status'>,
): void {
  const [notification = ''] = Object.values(harness.node.view().state.groups.directories)
    .flatMap((directory) => Object.values(directory))
    .flatMap(({ rows }) => rows)
    .flatMap(({ owed }) => Object.values(owed));
  harness.node.fold([{ kind: 'attempt', notification, try: number, node: 'n1' }]);
  harness.clock.advance(tookMs);
  harness.node.fold([
    { kind: 'outcome', notification, try: number, result, status, detail: '', tookMs },
  ]);
}

it('an integration that was slow and then fails is described by both', async () => {
  const harness = await openHarness();
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  harness.clock.advance(30_000);
  harness.node.decide();
  attempt(harness, { number: 1, result: 'retry', status: 503, tookMs: 20 });
  expect((await harness.get('/tocsin/v1/integrations')).json()).toMatchObject([
    {
      integration: 'team/webhook[0]',
      type: 'webhook',
      delivered: 0,
      owed: 1,
      medianMs: null,
      failures: 1,
      lastResult: 'retry 503',
    },
  ]);

  harness.clock.advance(1_000);
  attempt(harness, { number: 2, result: 'delivered', status: 200, tookMs: 70 });
  expect((await harness.get('/tocsin/v1/integrations')).json()).toMatchObject([
    { delivered: 1, owed: 0, medianMs: 70, slowestMs: 70, failures: 0, failingSince: null },
  ]);
  expect((await harness.get('/tocsin/v1/notifications?integration=other')).json()).toEqual([]);
  const path = `/tocsin/v1/notifications?integration=${encodeURIComponent('team/webhook[0]')}`;
  expect((await harness.get(path)).json()).toMatchObject([
    {
      status: 'delivered',
      attempts: [
        { tookMs: 20, node: 'n1', result: 'retry 503' },
        { tookMs: 70, node: 'n1', result: 'delivered 200' },
      ],
    },
  ]);
});
