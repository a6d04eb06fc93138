/** A simulated receiver closes a connection that waits, just as the next notification leaves. */

import { expect, test } from 'vitest';
import type { Delivery } from '../../../src/io/base/ports/notifier.ts';
import { Receivers } from '../../support/simulator/receivers.ts';
import { VirtualClock } from '../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../support/simulator/virtual-time.ts';

const DELIVERY = {
  id: '7.0',
  idempotencyKey: 'c/7.0',
  try: 1,
  notification: { integration: 'team/webhook[0]', alerts: [], reason: '', uncertain: false },
  confirm: async () => ({ isFresh: () => true }),
} as unknown as Delivery;

test('the outcome is unknown, nobody has read it, and the next one has a new connection', async () => {
  const time = new VirtualTime();
  const clock = new VirtualClock({ epochMs: 0 }, { time });
  const receivers = new Receivers({ answer: { status: 200 }, idleMs: () => 100 }, { time });
  const notifier = receivers.notifier('webhook', { clock });
  const send = (): Promise<unknown> => {
    return time.until(notifier.send(DELIVERY, new AbortController().signal));
  };
  expect(await send()).toMatchObject({ result: 'delivered' });
  await time.run(150);
  expect(await send()).toMatchObject({ result: 'unknown', status: 0 });
  expect(await send()).toMatchObject({ result: 'delivered' });
  expect(receivers.notifications.map(({ accepted }) => accepted)).toEqual([true, false, true]);
  expect([receivers.reused, receivers.unread]).toEqual([1, 1]);
});
