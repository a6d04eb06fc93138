/** An idle node processes several ticks at once, and misses none. */

import { expect, it } from 'vitest';
import { Ticker } from '../../../../src/io/daemon/node/ticker.ts';
import { HandClock } from '../../../support/hand-clock.ts';

const TICK_MS = 100;

class World {
  readonly clock = new HandClock(0);
  /** For how long the process was stopped. */
  stalledMs = 0;
  together = 1;
  ticks = 0;
  wakeups = 0;
  readonly lateMs: number[] = [];
  random = 0.5;
  readonly ticker = new Ticker(TICK_MS, {
    random: { next: () => this.random, uuid: () => '' },
    clock: {
      now: () => this.clock.now(),
      monotonicMs: () => this.clock.monotonicMs() + this.stalledMs,
      after: (delayMs, task) => this.clock.after(delayMs, task),
    },
    tick: (lateMs) => {
      this.ticks++;
      this.lateMs.push(lateMs);
    },
    ticksTogether: () => {
      this.wakeups++;
      return this.together;
    },
  });

  constructor(together = 1) {
    this.together = together;
    this.ticker.start();
    [this.ticks, this.wakeups] = [0, 0];
  }

  pass(ms: number): void {
    for (let i = 0; i < ms; i++) this.clock.advance(1);
  }
}

it('a node that needs the next tick gets one after the other', () => {
  const world = new World(1);
  world.pass(1_000);
  expect([world.ticks, world.wakeups]).toEqual([10, 10]);
});

it('an idle leader gets the same number, and wakes half as often', () => {
  const world = new World(2);
  world.pass(1_000);
  expect([world.ticks, world.wakeups]).toEqual([10, 5]);
});

it('a follower processes its ticks when a heartbeat wakes it, also one that is a little early', () => {
  const world = new World(3);
  for (let i = 0; i < 10; i++) {
    world.pass(i % 2 === 0 ? 190 : 210);
    world.ticker.awake();
  }
  expect([world.ticks, world.wakeups]).toEqual([20, 10]);
});

it('frames between two ticks cause none', () => {
  const world = new World(3);
  for (let i = 0; i < 300; i++) {
    world.ticker.awake();
    world.pass(1);
  }
  expect(world.ticks).toBe(2);
});

it('the heartbeats stop: the ticks continue, one by one near the election timeout', () => {
  const world = new World(3);
  world.together = 1;
  world.pass(1_000);
  expect([world.ticks, world.wakeups]).toEqual([10, 8]);
});

it('the connection to the leader breaks between two ticks: the next one comes within the time of one', () => {
  const world = new World(3);
  world.together = 1;
  world.pass(150);
  world.ticker.hurry();
  world.pass(49);
  expect(world.ticks).toBe(0);
  world.pass(1);
  expect(world.ticks).toBe(1);
  world.pass(100);
  expect(world.ticks).toBe(2);
});

it('members that ticked with the same heartbeats tick at different times when the leader is gone', () => {
  const at = (random: number, isBroken: boolean): number => {
    const world = new World(3);
    world.random = random;
    world.together = 1;
    if (isBroken) world.ticker.hurry();
    let ms = 0;
    for (const ticks = isBroken ? 1 : 4; world.ticks < ticks; ms++) world.pass(1);
    return ms;
  };
  expect([at(0.2, true), at(0.7, true)]).toEqual([20, 70]);
  expect([at(0.2, false), at(0.7, false)]).toEqual([370, 420]);
});

it('a process that was stopped does not catch up on ticks, and reports how late it was', () => {
  const world = new World(2);
  world.lateMs.length = 0;
  world.stalledMs = 4_800;
  world.pass(200);
  expect(world.lateMs).toEqual([4_800, 4_800]);
});

it('a node that has stopped ticks no more', () => {
  const world = new World(3);
  world.ticker.stop();
  world.ticker.awake();
  world.ticker.hurry();
  world.pass(1_000);
  expect(world.ticks).toBe(0);
});
