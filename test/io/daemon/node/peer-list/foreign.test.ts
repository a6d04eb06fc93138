/** Two installations on one network stay apart, and upgrades and new labels keep one installation together. */

import { describe, expect, it } from 'vitest';
import { World, type Setup } from './world.ts';

const RUNNING: Setup = { clusterId: 'x', hasLeader: true };

describe('a node without data, and a running node that it reaches', () => {
  it.each<[string, string, Setup, string, Setup, boolean]>([
    ['two labels and a common name', 'a b', { label: '1' }, 'a', { label: '2' }, false],
    ['two labels and --join', 'a', { label: '1', expect: 2 }, '', { label: '2' }, false],
    ['no label and no common name', 'to-a b', {}, 'a', {}, false],
    ['one label and no common name', 'to-a b', { label: '1' }, 'a', {}, false],
    ['a list of all, and a peer without a list', 'a b', {}, '', {}, false],
    ['a list without itself, and another list of all', 'to-a', {}, 'a', {}, false],
    [
      'a label, and its own name leading to a peer without a list',
      'to-b',
      { label: '1' },
      '',
      {},
      false,
    ],
    [
      'its own name leading to a peer with a label and no list',
      'to-b',
      {},
      '',
      { label: '1' },
      false,
    ],
    ['the same label and no common name', 'to-a b', { label: '1' }, 'a', { label: '1' }, true],
    ['one label and a common name', 'a b', { label: '1' }, 'a', {}, true],
    ['a common name in another spelling', 'TO-A. b', {}, 'to-a', {}, true],
    ['one label and --join', 'to-a', { label: '1', expect: 2 }, 'a', {}, true],
    ['a list without itself, and a peer without a list', 'a', {}, '', {}, true],
    ['lists that name only each other', 'a', {}, 'b', {}, true],
    ['a merge into a peer without a list', 'a b', { mergesInto: 'x' }, '', {}, true],
  ])('with %s', async (_, list, setup, listOfPeer, peer, joins) => {
    const world = new World();
    world.resolve = () => ['a'];
    world.start('a', listOfPeer, { ...RUNNING, ...peer });
    await world.time.run(10_000);
    const b = world.start('b', list, setup);
    await world.time.run(20_000);
    expect(b.store.facts.clusterId).toBe(joins ? 'x' : null);
    expect(b.list.guard.refusals()).toHaveLength(joins ? 0 : 1);
    expect(b.log.join().includes('listed peer refused')).toBe(!joins);
  });
});

describe('crossed names', () => {
  it('do not keep a majority from forming its cluster, however long they last', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const world = new World(seed);
      world.resolve = (name) => [name === 'to-c' ? 'x' : name.slice(3)];
      world.start('x', 'x', RUNNING);
      const hosts = ['c', 'b', 'a'].map((id) => world.start(id, 'to-a to-b to-c'));
      await world.time.run(10_000);
      const clusters = new Set(hosts.map(({ store }) => store.facts.clusterId));
      expect([seed, ...clusters]).toEqual([seed, expect.stringMatching(/../)]);
    }
  });

  it.each([
    ['1', '2'],
    ['1', ''],
    ['', ''],
  ])('between empty nodes with the labels "%s" and "%s" give two clusters', async (...labels) => {
    const world = new World();
    const crossed: Readonly<Record<string, string>> = { c: 'f', f: 'c' };
    world.resolve = (name) => [crossed[name.slice(3)] ?? name.slice(3)];
    const sets = ['abc', 'def'].map((ids, i) => {
      const list = ids.replace(/./g, 'to-$& ').trim();
      return ids.split('').map((id) => world.start(id, list, { label: labels[i] ?? '' }));
    });
    await world.time.run(10_000);
    world.resolve = (name) => [name.slice(3)];
    await world.time.run(20_000);
    const clusters = sets.map((set) => [...new Set(set.map(({ store }) => store.facts.clusterId))]);
    expect(clusters).toEqual([[expect.any(String)], [expect.any(String)]]);
    expect(clusters[0]).not.toEqual(clusters[1]);
    expect(sets.flat().flatMap(({ list }) => list.guard.refusals())).toEqual([]);
  });

  it.each([
    ['a higher rank', 'w'],
    ['a restored backup of this cluster', 'x~1'],
  ])('do not merge a member into a cluster with %s', async (_, clusterId) => {
    const world = new World();
    world.resolve = () => ['d'];
    world.start('d', 'd', { clusterId, hasLeader: true });
    const a = world.start('a', 'a reused', RUNNING);
    await world.time.run(60_000);
    expect(a.verdict).toBeNull();
    expect(a.list.view()).toMatchObject({ isOutranked: false, contenders: [] });
  });
});

describe('a change of the label', () => {
  it('keeps the members together, and is logged', async () => {
    const world = new World();
    world.start('a', 'a b', { ...RUNNING, others: 'b', label: 'old' });
    const b = world.start('b', 'a b', { ...RUNNING, others: 'a', label: 'new' });
    await world.time.run(10_000);
    expect(b.list.view()).toMatchObject({ inCluster: 2, allAnswered: true });
    expect(b.log.join()).toContain('a member has another cluster label');
  });

  it('lets empty nodes wait beside the old data, and says why', async () => {
    const world = new World();
    world.start('a', 'a b c', { ...RUNNING, label: 'old' });
    const b = world.start('b', 'a b c', { label: 'new' });
    world.start('c', 'a b c', { label: 'new' });
    await world.time.run(60_000);
    expect(world.founders()).toBe(0);
    expect(b.log.join()).toContain('first restart all of them without a label');
  });
});

describe('a join request', () => {
  const applicant = { nodeId: 'c', name: 'c', peerAddress: 'c:1', httpAddress: '', clusterId: '' };

  it.each([
    ['2', true],
    ['1', false],
    ['', false],
  ])(
    'with the label "%s" is judged alike by members with and without a label',
    async (label, isRefused) => {
      const world = new World();
      const members = [
        world.start('a', '', { ...RUNNING, others: 'b', label: '1' }),
        world.start('b', '', { ...RUNNING, others: 'a' }),
      ];
      world.start('c', 'x', { label });
      const refusals = Promise.all(members.map(({ list }) => list.refusalOf(applicant)));
      await world.time.run(1_000);
      expect((await refusals).map((each) => each !== null)).toEqual([isRefused, isRefused]);
    },
  );

  it('is not sent to another node than etcd has at the address', async () => {
    const world = new World();
    world.start('a', '', RUNNING);
    const { guard } = world.start('b', '', { ...RUNNING, expect: null }).list;
    const answers = Promise.all([guard.askToJoin('a:1', ['gone']), guard.askToJoin('a:1', ['a'])]);
    await world.time.run(1_000);
    expect(await answers).toMatchObject([{ ok: false, code: 'refused' }, { ok: true }]);
  });
});
