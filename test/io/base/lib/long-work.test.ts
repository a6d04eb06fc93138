/** A notification about thousands of alerts is made in parts, and other work runs between them. */

import { expect, it } from 'vitest';
import { runInSlices } from '../../../../src/io/base/lib/long-work.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { preparedTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { templateDataInterruptibly } from '../../../../src/io/connectors/notify/template-data.ts';
import { webhookPayload } from '../../../../src/io/connectors/notify/webhook/payload.ts';
import type { Interruptible } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { alert, notification } from '../../connectors/notify/notifications.ts';

it('yields to other work, however many works there are', async () => {
  let turns = 0;
  function* untilTurn(count: number): Interruptible<number> {
    while (turns < count) yield;
    return count;
  }
  const timer = setInterval(() => turns++, 1);
  expect(await Promise.all([2, 5, 1, 3].map((count) => runInSlices(untilTurn(count))))).toEqual([
    2, 5, 1, 3,
  ]);
  clearInterval(timer);
});

it('shares its time: a hundred short works at once do not hold the event loop', async () => {
  const turns = new Set<number>();
  let turn = 0;
  const timer = setInterval(() => turn++, 0);
  function* millisecond(): Interruptible<void> {
    const endMs = performance.now() + 1;
    while (performance.now() < endMs);
    turns.add(turn);
    yield;
  }
  await Promise.all(Array.from({ length: 100 }, () => runInSlices(millisecond())));
  clearInterval(timer);
  expect(turns.size).toBeGreaterThan(10);
});

it('lets other work run between the slow templates of notifications that begin at once', async () => {
  let turn = 0;
  const timer = setInterval(() => turn++, 0);
  const delivery = { notification: notification({}), externalUrl: 'http://tocsin' };
  const render = async (): Promise<number> => {
    await preparedTexts(delivery, { clock: { now: () => 0 }, zones: timeZones });
    const endMs = performance.now() + 15;
    while (performance.now() < endMs);
    return turn;
  };
  const turns = await Promise.all(Array.from({ length: 10 }, render));
  clearInterval(timer);
  expect(new Set(turns).size).toBe(turns.length);
});

it('pauses after each alert, in the data and in the body of a webhook', () => {
  const alerts = Array.from({ length: 500 }, (_, i) => alert({ alertname: 'A', host: `h${i}` }));
  const about = notification({ alerts });
  const count = <T>(task: Interruptible<T>): readonly [number, T] => {
    for (let pauses = 0; ; pauses++) {
      const step = task.next();
      if (step.done === true) return [pauses, step.value];
    }
  };
  const [dataPauses, data] = count(templateDataInterruptibly(about, 'http://tocsin'));
  const [bodyPauses, body] = count(webhookPayload(about, data, 0));
  expect(Math.min(dataPauses, bodyPauses)).toBeGreaterThanOrEqual(alerts.length);
  expect(data.CommonLabels).toEqual({ alertname: 'A' });
  expect((JSON.parse(body.toString()) as { alerts: unknown[] }).alerts).toHaveLength(alerts.length);
});
