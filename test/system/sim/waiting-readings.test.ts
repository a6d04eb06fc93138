/** A carbon stream on simulated members: calm readings share one entry a second, and no alert waits for that entry. */

import { beforeAll, describe, expect, it } from 'vitest';
import { IngestCounters } from '../../../src/io/connectors/monitors/ingest-counters.ts';
import { ReadingBatch } from '../../../src/io/connectors/monitors/reading-batch.ts';
import { KeepingLogger } from '../../io/connectors/monitors/world.ts';
import { check, config, expressionCheck } from '../../support/scenario-config.ts';
import { threeMembers } from './cluster-by-hand.ts';

const WEATHER = { delayMsMin: 1, delayMsMax: 3, lossShare: 0, doubledShare: 0, bulkDelayMs: 0 };
const CHECKS = {
  checks: [
    check({ series: '*.cpu', above: 90 }),
    check({ name: 'Gone', series: '*.beat', missing: '3s' }),
  ],
  expressionChecks: [
    expressionCheck({ name: 'Load', series: '*.load', value: 'avg(series, 1m)', above: 90 }),
  ],
};

/** Three members, the leader first. While time passes, each member gets calm readings every 50 ms. */
async function streamingCluster() {
  const { cluster, hosts } = await threeMembers({ seed: 1, config: config(CHECKS) });
  cluster.network.weather = WEATHER;
  const senders = hosts.map(({ clock, process: { node } }) => {
    const ingestCounters = new IngestCounters({ clock, logger: new KeepingLogger() });
    const batch = new ReadingBatch({ source: 'carbon' }, { clock, ingest: node, ingestCounters });
    return (name, value, { seconds = Math.floor(clock.now() / 1_000), closes = false } = {}) => {
      batch.addNamed(name, value, seconds);
      if (closes) batch.hurryInCluster();
    };
  });
  const { node: leader } = hosts[0].process;
  const changes = [];
  leader.onApplied((_, { transitions }) => {
    for (const { transition } of transitions)
      if (['firing', 'resolved'].includes(transition.kind)) changes.push(transition.kind);
  });
  let turn = 0;
  const pass = async (ms) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      const host = turn++ % 40;
      for (const [i, send] of senders.entries()) {
        send(`web${i}-${host}.cpu`, 1);
        send(`web${i}-${host}.load`, 1);
      }
      await cluster.time.run(Math.min(50, ms - passedMs));
    }
  };
  for (const send of senders) send('db.cpu', 1);
  await pass(20_000);
  return { leader, senders, changes, pass };
}

let streaming;
beforeAll(async () => {
  streaming = await streamingCluster();
});

it('the calm readings of all members share one entry a second', async () => {
  const { leader, pass } = streaming;
  const before = leader.view().index;
  await pass(9_000);
  expect(leader.view().index - before).toBe(10);
});

describe.each([
  ['the leader', 0],
  ['a follower', 1],
])('among the calm readings of %s', (_, place) => {
  it('a reading fires or resolves its alert within 100 ms', async () => {
    const { senders, changes, pass } = streaming;
    for (const value of [99, 1, 99, 1]) {
      senders[place]('db.cpu', value);
      await pass(100);
      expect(changes.splice(0)).toEqual([value > 90 ? 'firing' : 'resolved']);
      await pass(1_200);
    }
  });

  it.each([
    ['the same member', place],
    ['another member', 2],
  ])(
    'a recovery does not wait, although %s has not yet committed the breach',
    async (__, other) => {
      const { leader, senders, changes, pass } = streaming;
      for (let round = 0; round < 3; round++) {
        // If the recovery had the next second as its timestamp, the alert would linger.
        const seconds = Math.floor(leader.time().at / 1_000);
        senders[other]('db.cpu', 99, { seconds });
        await pass(6);
        senders[place]('db.cpu', 1, { seconds });
        await pass(300);
        expect(changes.splice(0)).toEqual(['firing', 'resolved']);
        await pass(2_000);
      }
    },
  );

  it('a healthy reading of a closed connection does not resolve the breach that another member gets next', async () => {
    const { leader, senders, changes, pass } = streaming;
    for (let round = 0; round < 3; round++) {
      const seconds = Math.floor(leader.time().at / 1_000);
      senders[place]('db.cpu', 1, { seconds, closes: true });
      await pass(300);
      senders[2]('db.cpu', 99, { seconds });
      await pass(1_500);
      expect(changes.splice(0)).toEqual(['firing']);
      senders[2]('db.cpu', 1);
      await pass(2_100);
      expect(changes.splice(0)).toEqual(['resolved']);
    }
  });

  it('a series that reports just in time is never missing', async () => {
    const { senders, changes, pass } = streaming;
    for (const gapMs of [2_900, 500, 2_900, 1_200, 2_950, 2_950, 100, 2_800, 1_000]) {
      senders[place](`db${place}.beat`, 1);
      await pass(gapMs);
    }
    expect(changes).toEqual([]);
    await pass(3_500);
    expect(changes.splice(0)).toEqual(['firing']);
  });
});
