/** Which entries the core keeps in memory. */

import { expect, test } from 'vitest';
import { Cluster } from './cluster.ts';

test('applied entries stay in memory only for a peer that follows; one that was down gets them from the disk', () => {
  const options = { electionTicks: 10, heartbeatTicks: 1, seed: 1, limits: { doneBytesMax: 200 } };
  const cluster = new Cluster(['a', 'b', 'c'], options);
  const commit = (ref: number): void => {
    cluster.step('a', { type: 'propose', ref, data: new Uint8Array(100) });
    cluster.settle();
  };
  cluster.campaign('a');
  cluster.settle();
  cluster.crash('c');

  for (let ref = 1; ref <= 10; ref++) commit(ref);
  expect(cluster.status('a').windowBytes).toBeGreaterThan(1_000);
  expect(cluster.status('b').windowBytes).toBeLessThanOrEqual(200);

  cluster.step('a', { type: 'unreachable', to: 'c' });
  commit(11);
  expect(cluster.status('a').windowBytes).toBeLessThanOrEqual(200);

  cluster.start('c');
  cluster.tickAll(3);
  cluster.settle();
  expect(cluster.status('c').commitIndex).toBe(cluster.status('a').commitIndex);
});
