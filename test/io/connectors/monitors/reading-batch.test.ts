/** When the readings of a source are passed to the node. */

import { describe, expect, it } from 'vitest';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import {
  ReadingBatch,
  READINGS_MAX,
} from '../../../../src/io/connectors/monitors/reading-batch.ts';
import { KeepingIngest, KeepingLogger, StandingClock } from './world.ts';

/** A source whose values are the times at which it added them. */
function source({ isPoll = false, clock = new StandingClock() } = {}) {
  const ingest = new KeepingIngest();
  const ingestCounters = new IngestCounters({ clock, logger: new KeepingLogger() });
  const batch = new ReadingBatch({ source: 'a', isPoll }, { clock, ingest, ingestCounters });
  const offeredAt = [];
  const offer = ingest.offer.bind(ingest);
  ingest.offer = (...all) => {
    offeredAt.push(clock.now());
    return offer(...all);
  };
  const add = () => batch.add(0, clock.now(), 1_700_000_000);
  const waitsMs = () =>
    ingest.offered.flatMap(({ values }, i) => Array.from(values, (at) => offeredAt[i] - at));
  return { clock, add, offeredAt, waitsMs };
}

describe('a stream of readings', () => {
  it.each([1, 7, 60, 112, 224])('with a reading every %d ms makes one command in 225 ms', (ms) => {
    const { clock, add, offeredAt, waitsMs } = source();
    const count = Math.floor(9_000 / ms);
    for (let i = 0; i < count; i++) {
      add();
      clock.pass(ms);
    }
    clock.pass(250);
    expect(offeredAt.length).toBeLessThanOrEqual(42);
    expect(waitsMs()).toHaveLength(count);
    expect(Math.max(...waitsMs())).toBeLessThanOrEqual(225);
  });

  it('is passed on at the same moments as a stream that began later', () => {
    const early = source();
    const late = source({ clock: early.clock });
    for (let ms = 0; ms < 2_000; ms += 10) {
      early.add();
      if (ms >= 130) late.add();
      early.clock.pass(10);
    }
    expect(late.offeredAt.slice(-5)).toEqual(early.offeredAt.slice(-5));
  });

  it('waits only 5 ms after a quiet time', () => {
    const { clock, add, waitsMs } = source();
    for (let i = 0; i < 3; i++) {
      add();
      clock.pass(310);
    }
    expect(waitsMs()).toEqual([5, 5, 5]);
  });

  it('does not wait once a command is full', () => {
    const { add, waitsMs } = source();
    for (let i = 0; i < 2 * READINGS_MAX; i++) add();
    expect(waitsMs()).toHaveLength(2 * READINGS_MAX);
  });
});

it('the readings of a poll wait only 5 ms, however often it runs', () => {
  const { clock, add, waitsMs } = source({ isPoll: true });
  for (let i = 0; i < 4; i++) {
    add();
    clock.pass(20);
  }
  expect(waitsMs()).toEqual([5, 5, 5, 5]);
});
