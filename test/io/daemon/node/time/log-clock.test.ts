/** The time of entries when the clocks that it follows show wrong times. */

import { expect, test } from 'vitest';
import { LOG_TIME_LIMIT } from '../../../../../src/io/daemon/node/consensus/wire.ts';
import { LogClock } from '../../../../../src/io/daemon/node/time/log-clock.ts';
import { HandClock } from '../../../../support/hand-clock.ts';

/**
 * A regression: members had sent a leader times near the largest one that fits, so that its first
 * entry did not fit and the leader exited.
 */
test('wrong clocks of a majority cannot set log time beyond what entries can hold', () => {
  let nowMs = 0;
  const clock = {
    now: () => 1_000 + nowMs,
    monotonicMs: () => nowMs,
    after: () => () => undefined,
  };
  const liar = 2 * LOG_TIME_LIMIT;
  const middle = () => ({ low: liar, high: liar });
  const logClock = new LogClock({ clock, middle }, 0);
  logClock.tick(true);
  for (nowMs = 1_000; nowMs < 120_000; nowMs += 1_000) {
    logClock.tick(true);
    expect(logClock.now()).toBeLessThan(LOG_TIME_LIMIT);
  }
});

function follower(clock: HandClock): LogClock {
  const middle = () => ({ low: 0, high: 0 });
  const logClock = new LogClock({ clock, middle }, 0);
  logClock.follow(clock.now(), 0);
  return logClock;
}

test('a follower that was stopped keeps its time when it reads the frames that waited', () => {
  const clock = new HandClock(1_000_000);
  const logClock = follower(clock);
  clock.advance(600_000);
  for (const at of [1_001_000, 1_002_000, 1_003_000]) logClock.follow(at, 0);
  expect([logClock.now(), logClock.offsetMs()]).toEqual([clock.now(), 0]);
});

test('a follower knows the time of a leader that is slightly behind, and one late frame hardly changes it', () => {
  const clock = new HandClock(1_000_000);
  const logClock = follower(clock);
  for (let behindMs = 10; behindMs <= 100; behindMs += 10) {
    clock.advance(1_000);
    logClock.follow(clock.now() - behindMs, 0);
  }
  expect([logClock.now(), logClock.leaderNow()]).toEqual([clock.now(), clock.now() - 100]);
  logClock.follow(clock.now() - 450, 0);
  expect(logClock.leaderNow()).toBe(clock.now() - 120);
});

test('a follower takes the time of a leader that stays behind it', () => {
  const clock = new HandClock(1_000_000);
  const logClock = follower(clock);
  for (let frames = 0; frames < 2; frames++) {
    clock.advance(1_000);
    logClock.follow(clock.now() - 60_000, 0);
  }
  expect(logClock.now()).toBe(clock.now() - 60_000);
});
