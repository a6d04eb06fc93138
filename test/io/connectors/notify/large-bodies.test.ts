/** Bodies that take long to make, or much memory. */

import { expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import type { NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { Receiver } from '../../../system/blackbox/program.ts';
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

it('bodies share a limit, and say how many alerts they leave out for it', async () => {
  const receiver = await Receiver.listen();
  const omitted: number[] = [];
  const { byType } = createNotifiers(
    { version: '1', bodyBytesMax: 2_000_000 },
    { clock: new HandClock(0), zones: timeZones, onOmitted: (count) => omitted.push(count) },
  );
  const annotations = ['text', 'x'.repeat(50_000)];
  const alerts = Array.from({ length: 40 }, (_, i) => alert({ n: `${i}` }, { annotations }));
  const large = delivery(receiver, alerts);
  const send = async (each: Delivery): Promise<unknown> =>
    byType.get('webhook')?.send(each, signal);

  // The second is sent while the first holds its body, and the third after both.
  await send({ ...large, confirm: () => send(large).then(large.confirm) });
  await send(large);

  const [count = 0] = omitted;
  expect(omitted).toHaveLength(1);
  expect(count).toBeLessThan(30);
  expect(receiver.notifications.map((each) => each.alerts.length)).toEqual([40 - count, 40, 40]);
  expect(receiver.notifications).toMatchObject([count, 0, 0].map((n) => ({ truncatedAlerts: n })));
});
