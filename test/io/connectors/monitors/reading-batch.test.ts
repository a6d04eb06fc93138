/** When the readings of a source are passed to the node. */

import { describe, expect, it } from 'vitest';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import {
  ReadingBatch,
  READINGS_MAX,
} from '../../../../src/io/connectors/monitors/reading-batch.ts';
import { KeepingIngest, KeepingLogger, StandingClock } from './world.ts';

const CALM = 0;
const IN_BREACH = 1;

/** A source whose values are the times at which it added them. */
function source({ isPoll = false, clock = new StandingClock(), rule = null } = {}) {
  const ingest = new KeepingIngest();
  ingest.waitRule = () => rule && { ...rule };
  const ingestCounters = new IngestCounters({ clock, logger: new KeepingLogger() });
  const batch = new ReadingBatch({ source: 'a', isPoll }, { clock, ingest, ingestCounters });
  const offeredAt = [];
  const offer = ingest.offer.bind(ingest);
  ingest.offer = (...all) => {
    offeredAt.push(clock.now());
    return offer(...all);
  };
  const add = (id = CALM) => batch.add(id, clock.now(), 1_700_000_000);
  const waitsMs = () =>
    ingest.offered.flatMap(({ values }, i) => Array.from(values, (at) => offeredAt[i] - at));
  /** Adds a reading every 5 ms. */
  const stream = (ms, id = CALM) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 5) {
      add(id);
      clock.pass(5);
    }
  };
  return { clock, ingest, batch, add, stream, offeredAt, waitsMs };
}

/** A source that has just passed on a command, at the end of a wait. Only the readings of `CALM` may wait. */
function calmSource() {
  const rule = { index: 1, isCurrent: true, mayWait: (id) => id === CALM };
  const made = source({ rule });
  while (made.offeredAt.length < 3) made.stream(5);
  made.offeredAt.length = made.ingest.offered.length = 0;
  return { ...made, rule };
}

describe('a stream whose readings may not wait', () => {
  it.each([1, 7, 60, 112, 224])(
    'with a reading every %d ms soon makes one command in 225 ms',
    (ms) => {
      const { clock, add, offeredAt, waitsMs } = source();
      const count = Math.floor(9_000 / ms);
      for (let i = 0; i < count; i++) {
        add();
        clock.pass(ms);
      }
      clock.pass(250);
      expect(offeredAt.length).toBeLessThanOrEqual(42 + 12);
      expect(waitsMs()).toHaveLength(count);
      expect(Math.max(...waitsMs())).toBeLessThanOrEqual(225);
    },
  );

  it('is passed on at the same moments as a stream that began later', () => {
    const early = source();
    const late = source({ clock: early.clock });
    for (let ms = 0; ms < 3_000; ms += 10) {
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

describe('a stream whose readings may wait', () => {
  it('makes one command in 900 ms', () => {
    const { stream, offeredAt, waitsMs } = calmSource();
    stream(9_000);
    expect(offeredAt.map((at) => at % 900)).toEqual(Array(10).fill(0));
    expect(Math.max(...waitsMs())).toBe(900);
  });

  it('is passed on whole and in order, 5 ms after a reading that may not wait', () => {
    const { add, stream, ingest, waitsMs } = calmSource();
    stream(100);
    add(IN_BREACH);
    stream(5);
    expect(ingest.offered.map(({ ids }) => [...ids])).toEqual([
      [...Array(20).fill(CALM), IN_BREACH, CALM],
    ]);
    expect(waitsMs().at(-2)).toBe(5);
  });

  it('is hurried at most every 25 ms', () => {
    const { stream, offeredAt } = calmSource();
    stream(150, IN_BREACH);
    expect(offeredAt.slice(1).map((at, i) => at - offeredAt[i])).toEqual(Array(5).fill(25));
  });

  it('is hurried at once again, a few seconds after a storm', () => {
    const { add, stream, waitsMs } = calmSource();
    stream(10_000, IN_BREACH);
    stream(3_100);
    add(IN_BREACH);
    stream(5);
    expect(waitsMs().at(-2)).toBe(5);
  });

  it('does not wait if a new series comes without a reading', () => {
    const { batch, stream, ingest } = calmSource();
    stream(100);
    batch.mention('new');
    stream(5);
    expect(ingest.offered.map(({ names }) => names)).toEqual([['new']]);
  });

  it.each([
    [
      'a new state forbids it',
      ({ rule }) => Object.assign(rule, { index: 2, mayWait: () => false }),
    ],
    ['the state lags', ({ rule }) => (rule.isCurrent = false)],
    ['the node is no longer ready', ({ ingest }) => (ingest.waitRule = () => null)],
    ['series are forgotten', ({ ingest }) => ingest.generation++],
  ])('stops waiting within 225 ms if %s', (_, change) => {
    const made = calmSource();
    made.stream(300);
    change(made);
    made.clock.pass(225);
    expect(made.waitsMs()).toHaveLength(60);
  });

  it('waits no longer if the wall clock is set back', () => {
    const { clock, stream, waitsMs } = calmSource();
    stream(500);
    clock.now = () => clock.monotonicMs() - 300;
    clock.pass(400);
    expect(waitsMs()).toHaveLength(100);
  });

  it('waits only 5 ms after a quiet second', () => {
    const { clock, add, waitsMs } = calmSource();
    clock.pass(1_000);
    add();
    clock.pass(5);
    expect(waitsMs()).toEqual([5]);
  });

  it('has no reading tested in a flood', () => {
    const { add, rule } = calmSource();
    for (let i = 0; i < READINGS_MAX; i++) add();
    let tests = 0;
    rule.mayWait = () => ++tests > 0;
    for (let i = 0; i < 3 * READINGS_MAX; i++) add();
    expect(tests).toBe(0);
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
