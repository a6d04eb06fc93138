/**
 * When the outcomes of attempts are appended: in batches when there are many, and at once when
 * there is only one.
 */

import { expect, test } from 'vitest';
import type { Outcome } from '../../../../../src/commands/notifications/delivery.ts';
import { OutcomeBatch } from '../../../../../src/io/daemon/node/delivery/outcome-batch.ts';
import { VirtualClock } from '../../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../../support/simulator/virtual-time.ts';

function batches(): {
  readonly time: VirtualTime;
  readonly batch: OutcomeBatch;
  readonly reported: string[][];
} {
  const time = new VirtualTime();
  const clock = new VirtualClock({ epochMs: 0 }, { time });
  const reported: string[][] = [];
  const report = (outcomes: readonly Outcome[]): void => {
    reported.push(outcomes.map(({ notification }) => notification));
  };
  return { time, batch: new OutcomeBatch({ clock, report }), reported };
}

function outcomeOf(notification: string): Outcome {
  const result = 'delivered';
  return { kind: 'outcome', notification, try: 1, result, status: 200, detail: '', tookMs: 1 };
}

test('the outcome of a single notification is appended at once', () => {
  const { batch, reported } = batches();
  batch.add(outcomeOf('1.0'), true);
  expect(reported).toEqual([['1.0']]);
});

test('while other attempts are in progress, outcomes wait briefly for one another, and share an entry', async () => {
  const { time, batch, reported } = batches();
  batch.add(outcomeOf('1.0'), false);
  batch.add(outcomeOf('1.1'), false);
  expect(reported).toEqual([]);
  expect(batch.waiting).toHaveLength(2);
  await time.run(100);
  expect(reported).toEqual([['1.0', '1.1']]);

  for (let i = 0; i < 300; i++) batch.add(outcomeOf(`2.${i}`), i === 299);
  expect(reported.slice(1).map(({ length }) => length)).toEqual([128, 128, 44]);
  await time.run(100);
  expect(reported).toHaveLength(4);
});
