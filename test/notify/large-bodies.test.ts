/** Bodies that take long to make, or much memory. */

import { expect, it } from 'vitest';
import { timeZones } from '../../src/io/daemon/time-zones.ts';
import { createNotifiers } from '../../src/io/notify/notifiers.ts';
import type { Delivery } from '../../src/io/ports.ts';
import type { NotifiedAlert } from '../../src/projections/state.ts';
import { Receiver } from '../blackbox/program.ts';
import { HandClock } from '../support/hand-clock.ts';
import { alert, notification } from './notifications.ts';

const { signal } = new AbortController();

function delivery({ url }: Receiver, alerts: readonly NotifiedAlert[]): Delivery {
  return {
    id: '7.0',
    notification: notification({ alerts }),
    try: 1,
    idempotencyKey: 'cluster/7.0',
    settings: JSON.stringify({ url, timeout_ms: 0, http_config: {} }),
    externalUrl: '',
    confirm: async () => ({ isFresh: () => true }),
  };
}

it('the time to make a body does not count as that of the receiver', async () => {
  const clock = new HandClock(0);
  const slow = {
    ...alert({ alertname: 'A' }),
    get generatorUrl() {
      clock.advance(60_000);
      return '';
    },
  };
  const { byType } = createNotifiers({ version: '1' }, { clock, zones: timeZones });
  const sent = byType.get('webhook')?.send(delivery(await Receiver.listen(), [slow]), signal);
  expect(await sent).toMatchObject({ result: 'delivered' });
});
