/** What nodes conclude from their list of peers, on virtual time: who creates, joins, merges or recovers. */

import { describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../../../src/io/base/lib/seeded-random.ts';
import { World, type Setup } from './world.ts';

describe('nodes without data', () => {
  const NAMES: Readonly<Record<string, readonly string[]>> = {
    'to-a': ['a'],
    'to-b': ['b'],
    'two-families': ['[::1]', 'b'],
    'two-interfaces': ['x', 'b'],
    all: ['a', 'b', 'c'],
    five: ['a', 'b', 'c', 'd', 'e'],
  };

  it.each([
    ['a b', 1],
    ['to-a a b to-b down', 1],
    ['a two-families x', 1],
    ['a two-interfaces y', 1],
    ['all', 1],
    ['five', 0],
    ['to-a b to-b down gone', 0],
  ])('a and b with the list "%s" create %i cluster within seconds', async (list, clusters) => {
    const world = new World();
    world.resolve = (name) => NAMES[name] ?? [];
    for (const id of 'ab') world.start(id, list);
    await world.time.run(12_000);
    expect(world.founders()).toBe(clusters);
  });

  it('wait only once for an address that drops packets', async () => {
    const world = new World();
    const hosts = ['a', 'b'].map((id) => world.start(id, 'a b c'));
    await world.time.run(9_000);
    expect(hosts.filter(({ store }) => store.facts.clusterId !== null)).toHaveLength(2);
  });

  it('create one cluster while the addresses of their name still grow', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const world = new World(seed);
      const random = new SeededRandom(seed);
      const startedMs = new Map<string, number>();
      const lagMs = new Map<string, number>();
      world.resolve = (_, by) =>
        [...startedMs]
          .filter(([id, ms]) => id === by || ms + (lagMs.get(by) ?? 0) <= world.time.nowMs)
          .map(([id]) => id);
      for (const id of 'abcde') {
        startedMs.set(id, world.time.nowMs);
        lagMs.set(id, random.next() * 2_500);
        world.start(id, 'headless');
        await world.time.run(random.next() * 2_000);
      }
      await world.time.run(15_000);
      const clusters = [...world.hosts.values()].map(({ store }) => store.facts.clusterId);
      expect([seed, world.founders(), new Set(clusters).size]).toEqual([seed, 1, 1]);
    }
  });

  it.each(['listed', 3] as const)('wait beside data without a leader (%s)', async (size) => {
    const world = new World();
    const survivor = { clusterId: 'x', others: 'yz' };
    world.start('a', 'a b c', survivor);
    const b = world.start('b', 'a b c', { expect: size });
    world.start('c', 'a b c', { expect: size });
    await world.time.run(90_000);
    expect(b.log.join()).toContain('--standalone');
    // The survivor restarts.
    world.hosts.delete('a:1');
    await world.time.run(30_000);
    expect(world.founders()).toBe(0);
    // Its data is deleted.
    world.start('a', 'a b c', { expect: size });
    await world.time.run(10_000);
    expect(world.founders()).toBe(1);
  });

  it('join the latest epoch, although an earlier one has more members', async () => {
    const world = new World();
    world.start('a', 'a', { clusterId: 'x~1', hasLeader: true });
    for (const id of 'bc') world.start(id, id, { clusterId: 'x', hasLeader: true });
    const d = world.start('d', 'a b c d');
    await world.time.run(1_000);
    expect(d.store.facts.clusterId).toBe('x~1');
  });
});

describe('members', () => {
  const led = (clusterId: string, others = '', more: Setup = {}): Setup => ({
    clusterId,
    others,
    hasLeader: true,
    ...more,
  });

  it.each<[string, string, Record<string, Setup>, string]>([
    ['a later epoch', 'a b c', { a: led('x~1'), b: led('x', 'ac'), c: led('x', 'ab') }, 'bc'],
    ['more members', 'a b c', { a: led('x'), b: led('y', 'c'), c: led('y', 'b') }, 'a'],
    ['the smaller id', 'a b', { a: led('y'), b: led('x') }, 'a'],
    ['a removal', 'a b', { a: led('x', '', { removed: 'b' }), b: led('x', 'a') }, 'b'],
    [
      'two recoveries of one cluster',
      'a b',
      { a: led('x~1', '', { removed: 'b' }), b: led('x~1', '', { removed: 'a' }) },
      'b',
    ],
    ['a lost majority', 'a b', { a: { clusterId: 'x', others: 'yz' }, b: led('y') }, 'a'],
    ['a silent member', 'a b c', { a: led('x'), b: led('y', 'c') }, ''],
    ['labels', 'a b', { a: led('x', '', { label: '1' }), b: led('y', '', { label: '2' }) }, ''],
    ['a shadow', 'a b', { a: led('x'), b: led('shadow-y') }, ''],
  ])('with %s, on the list "%s", merge as their rank says', async (_, list, nodes, merging) => {
    const world = new World();
    for (const [id, setup] of Object.entries(nodes)) world.start(id, list, setup);
    await world.time.run(60_000);
    const merged = [...world.hosts].filter(([, { verdict }]) => verdict?.kind === 'merge');
    expect(merged.map(([address]) => address[0]).join('')).toBe(merging);
  });

  it('do not merge because of an election', async () => {
    const world = new World();
    const b = world.start('b', 'a b c', { clusterId: 'y', others: 'c' });
    world.start('c', 'a b c', { clusterId: 'y', others: 'b' });
    world.start('a', 'a b c', led('x'));
    await world.time.run(10_000);
    expect(b.verdict).toBeNull();
    expect(b.list.view()).toMatchObject({ size: 3, inCluster: 2, isOutranked: true });
  });

  it('wait for a node that never merges only until it could have noticed them', async () => {
    const world = new World();
    world.start('a', 'a', led('x'));
    world.start('c', 'a b c', led('y', 'b'));
    const b = world.start('b', 'a b c', led('y', 'c'));
    await world.time.run(8_000);
    expect(b.list.view()).toMatchObject({ isOutranked: false, contenders: ['a:1'] });
    await world.time.run(5_000);
    expect(b.list.view()).toMatchObject({ isOutranked: false, contenders: [] });
  });

  const ALL = ['a:1', 'b:1', 'c:1'];
  const member = { clusterId: 'x', others: 'bc' };

  it.each<[string, string, Setup, boolean]>([
    ['the list was changed to itself', 'a', { wantedList: ALL }, true],
    ['it has one peer and no peer port', '', { forcesRecovery: true, expect: null }, true],
    ['its peers are only unreachable', 'a b c', { wantedList: ALL }, false],
    ['the list always named only itself', 'a', {}, false],
    ['the one address is another', 'b', { wantedList: ALL }, false],
    ['its name has lost the other addresses', 'headless', { wantedList: ['headless:1'] }, false],
    ['it is already alone', 'a', { wantedList: ALL, others: '' }, false],
  ])('recover or not if %s', async (_, list, setup, recovers) => {
    const world = new World();
    world.resolve = () => ['a'];
    const a = world.start('a', list, { ...member, ...setup });
    await world.time.run(recovers ? 4_000 : 600_000);
    expect(a.verdict).toEqual(recovers ? { kind: 'recover' } : null);
  });

  it.each([
    [120_000, { kind: 'recover' }],
    [200_000, null],
  ])('obey the order if the others stop after %i ms: %o', async (ms, verdict) => {
    const world = new World();
    for (const id of 'bc') world.start(id, 'a b c', led('x', 'a'));
    const a = world.start('a', 'a', { ...member, wantedList: ALL });
    await world.time.run(2_000);
    a.hasLeader = true;
    await world.time.run(ms);
    expect(a.verdict).toBeNull();
    for (const id of 'bc') world.hosts.delete(`${id}:1`);
    await world.time.run(60_000);
    expect(a.verdict).toEqual(verdict);
    expect(a.store.facts.wantedList).toEqual(verdict === null ? [] : ALL);
  });
});
