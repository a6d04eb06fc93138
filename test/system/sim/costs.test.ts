/** What a cluster spends on notifications and on readings, counted in messages and entries. */

import { expect, test } from 'vitest';
import { decodeFrame } from '../../../src/io/daemon/node/consensus/wire.ts';
import type { Message } from '../../../src/raft/types.ts';
import { observed } from '../../io/daemon/node/world.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

const WEATHER = { delayMsMin: 1, delayMsMax: 1, lossShare: 0, doubledShare: 0 };

async function watchedCluster() {
  const checks = [check({ series: '*.cpu', above: 90 })];
  const model = config({ route: route({ by: ['alertname'], wait: '0s' }), checks });
  let confirmations = 0;
  const { cluster, hosts } = await threeMembers(
    { seed: 1, config: model },
    { effect: (_, { type }) => void (confirmations += Number(type === 'readReady')) },
  );
  const [leader, follower] = hosts.map(({ process }) => process?.node);
  if (leader === undefined || follower === undefined) throw new Error('a member has ended');
  // Each follower has asked once, to become ready.
  confirmations = 0;
  cluster.network.weather = WEATHER;
  const toFollower: Message[] = [];
  cluster.network.onSent = (to, bytes) => {
    if (to !== hosts[1].nodeId) return;
    const { frame } = decodeFrame({ clusterId: leader.status().clusterId, nodeId: to }, bytes);
    if (frame.kind === 'raft') toFollower.push(...frame.messages);
  };
  return { cluster, leader, follower, toFollower, confirmations: () => confirmations };
}

test('an attempt that was just committed is sent without another round to the quorum', async () => {
  const { cluster, confirmations, leader } = await watchedCluster();

  await cluster.time.until(leader.propose([alert('Down')]));
  await cluster.time.run(1_000);

  expect([cluster.receivers.notifications.length, confirmations()]).toEqual([1, 0]);
});

test('an attempt whose commit took long is confirmed again before it is sent', async () => {
  const { cluster, confirmations, leader } = await watchedCluster();
  cluster.network.weather = { ...WEATHER, bulkDelayMs: 200 };

  await cluster.time.until(leader.propose([alert('Down')]));
  await cluster.time.run(2_000);

  expect([cluster.receivers.notifications.length, confirmations()]).toEqual([1, 1]);
});

test('the commit of an alert travels with its decision', async () => {
  const { cluster, follower, leader, toFollower } = await watchedCluster();

  await cluster.time.until(leader.propose([alert('Down')]));
  await cluster.time.run(50);

  const appends = toFollower.flatMap((each) => (each.type === 'append' ? [each] : []));
  const sizes = appends.map(({ entries }) => entries.length);
  expect(sizes.slice(0, 2)).toEqual([1, 1]);
  // The last commit travels alone, and does not wait for a heartbeat.
  expect(appends.at(-1)).toMatchObject({ entries: [], commit: leader.view().index });
  expect(follower.view().index).toBe(leader.view().index);
});

test.each([
  ['a few polled readings are appended as they come', 10, { min: 35, max: 50 }],
  ['full commands share fewer entries', 8_192, { min: 12, max: 20 }],
])('every 5 ms for 250 ms: %s', async (_, count, entries) => {
  // given
  const { cluster, leader } = await watchedCluster();
  const calm = Object.fromEntries(Array.from({ length: count }, (__, i) => [`web${i}.cpu`, 1]));
  await cluster.time.until(leader.propose([observed(leader, calm)]));
  const readings = { ...observed(leader, calm), source: 'g' };
  const before = leader.view().index;
  let lost = 0;
  // when
  for (let ms = 0; ms < 250; ms += 5) {
    leader.offer(readings, () => lost++);
    await cluster.time.run(5);
  }
  leader.offer(observed(leader, { 'web7.cpu': 99 }), () => lost++);
  const appended = leader.view().index - before;
  await cluster.time.run(65);
  // then
  expect(appended).toBeGreaterThanOrEqual(entries.min);
  expect(appended).toBeLessThanOrEqual(entries.max);
  expect([cluster.receivers.notifications.length, lost]).toEqual([1, 0]);
});
