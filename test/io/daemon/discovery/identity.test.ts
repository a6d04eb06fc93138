/**
 * Creation of a cluster through etcd: exactly one node creates it, whatever happens to etcd
 * meanwhile.
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import type { Standing } from '../../../../src/io/daemon/discovery/identity.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { freePort } from '../../../support/ports.ts';
import {
  Etcd,
  hasEtcd,
  HASTY,
  memberOf,
  node,
  patience,
  briskClock,
  RESTORE_MS,
  seeker,
  until,
  type Seeker,
} from './etcd.ts';

const KEY = '/tocsin/tocsin/identity';
const ann = node(1).nodeId;
const bob = node(2).nodeId;

describe.skipIf(!hasEtcd)('creating a cluster', () => {
  it('of many nodes that start at the same time exactly one creates it, and all have the same id', async () => {
    const etcd = await Etcd.start();
    const nodes = await Promise.all(
      [1, 2, 3, 4, 5].map(async (number) => ({ number, ...(await seeker(etcd.url)) })),
    );
    const claims = await Promise.all(
      nodes.map(({ number, discovery }) =>
        discovery.claim(node(number).nodeId, `cluster-of-${number}`, patience()),
      ),
    );
    const founders = claims.filter((claimed) => claimed?.founder);
    expect(founders).toHaveLength(1);
    expect(new Set(claims.map((claimed) => claimed?.clusterId))).toEqual(
      new Set([founders[0]?.clusterId]),
    );
  });

  it('a node that crashed before it created the cluster is chosen again, for the same cluster', async () => {
    const etcd = await Etcd.start();
    const { discovery } = await seeker(etcd.url);
    await discovery.claim(ann, 'first', patience());
    await discovery.close();
    const { discovery: again } = await seeker(etcd.url);
    expect(await again.claim(ann, 'second', patience())).toEqual({
      founder: true,
      clusterId: 'first',
    });
    expect(await again.claim(bob, 'third', patience())).toEqual({
      founder: false,
      clusterId: 'first',
    });
  });

  it('clusters with two names are created independently', async () => {
    const etcd = await Etcd.start();
    const { discovery: east } = await seeker(etcd.url, { cluster: 'east' });
    const { discovery: eastern } = await seeker(etcd.url, { cluster: 'east-2' });
    expect(await east.claim(ann, 'a', patience())).toMatchObject({ founder: true, clusterId: 'a' });
    expect(await eastern.claim(bob, 'b', patience())).toMatchObject({
      founder: true,
      clusterId: 'b',
    });
  });

  it('an etcd that is killed and restarted has lost nothing', async () => {
    const etcd = await Etcd.start();
    const { discovery } = await seeker(etcd.url);
    await discovery.claim(ann, 'first', patience());
    await etcd.kill();
    await etcd.start();
    expect(await discovery.claim(bob, 'second', patience())).toMatchObject({
      founder: false,
      clusterId: 'first',
    });
  });

  it('a node that starts before etcd waits for it, and logs this', async () => {
    const etcd = await Etcd.unstarted();
    const { discovery, logger, said } = await seeker(etcd.url);
    const claimed = discovery.claim(ann, 'first', patience());
    await until(() => said().length > 0);
    expect(discovery.troubles()).toMatchObject([
      { kind: 'etcd-unreachable', consequence: 'This node cannot join or create a cluster.' },
    ]);
    expect(logger.lines[0]).toMatchObject({
      level: 'warn',
      message: 'waiting for etcd',
      fields: {
        urls: [etcd.url],
        error: `connect ECONNREFUSED 127.0.0.1:${etcd.url.split(':').at(-1)}`,
      },
    });
    await etcd.start();
    expect(await claimed).toMatchObject({ founder: true, clusterId: 'first' });
    expect(said()).toEqual(['waiting for etcd', 'connected to etcd']);
    expect(discovery.troubles()).toEqual([]);
  });

  it('an unreadable identity is not replaced, and the trouble names its key', async () => {
    const etcd = await Etcd.start();
    await etcd.client.put(KEY).value('{"clusterId": 7');
    const fresh = await seeker(etcd.url);
    const member = await seeker(etcd.url);
    expect(await fresh.discovery.claim(ann, 'first', patience())).toBeNull();
    await announceOnce(member, memberOf('c'));
    for (const { discovery } of [fresh, member]) {
      expect(discovery.troubles()[0]?.problem).toContain(
        `${KEY} in etcd contains "{\\"clusterId\\": 7"`,
      );
    }
    expect(await etcd.client.get(KEY)).toBe('{"clusterId": 7');
    await member.discovery.withdraw();
    await etcd.client.delete().key(KEY);
    expect(await fresh.discovery.claim(ann, 'first', patience())).toMatchObject({ founder: true });
    expect(fresh.troubled()).toBe('');
  });

  it('a new node reports a cluster without members, and creates a cluster once the key is deleted', async () => {
    const etcd = await Etcd.start();
    const lost = await seeker(etcd.url);
    const fresh = await seeker(etcd.url);
    await announceOnce(lost, memberOf('c'));
    await fresh.discovery.claim(bob, 'new', patience());
    expect(fresh.troubled()).toBe('');
    await lost.discovery.close();
    expect(await fresh.discovery.claim(bob, 'new', patience())).toMatchObject({ founder: false });
    expect(fresh.discovery.troubles()).toMatchObject([
      {
        kind: 'etcd-other-cluster',
        remedy: expect.stringContaining(`etcdctl --endpoints ${etcd.url} del ${KEY}`) as string,
      },
    ]);
    await etcd.client.delete().key(KEY);
    expect(await fresh.discovery.claim(bob, 'new', patience())).toEqual({
      founder: true,
      clusterId: 'new',
    });
    expect(fresh.troubled()).toBe('');
  });
});

/** Announces the node `ann`, and waits for the end of its first round. */
async function announceOnce({ discovery }: Seeker, standing: () => Standing): Promise<void> {
  discovery.announce(node(1), standing);
  await until(async () => (await discovery.addresses()).some(({ nodeId }) => nodeId === ann));
}

async function silentServer(): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as { port: number }).port}`;
}

describe('an unreachable etcd', () => {
  it('may accept the connection and send nothing: the wait ends with the signal', async () => {
    // This clock stands, so that only the deadlines of gRPC end a call.
    const options = { ...HASTY, clock: new HandClock(0) };
    const { discovery, logger, said } = await seeker(await silentServer(), options);
    const stop = new AbortController();
    const claimed = discovery.claim(ann, 'first', stop.signal);
    await until(() => said().length > 0);
    expect(logger.lines[0]?.fields['error']).toMatch(/^Deadline exceeded/);
    await expect(discovery.addresses()).rejects.toThrow(/Deadline exceeded/);
    stop.abort(new Error('told to stop'));
    await expect(claimed).rejects.toThrow('told to stop');
  });

  it('gets more time after a call that the client has lost', async () => {
    const clock = new HandClock(0);
    const answerLimits = { firstMs: 60_000, slowMs: 90_000 };
    const { discovery } = await seeker(await silentServer(), { answerLimits, clock });
    for (const seconds of [120, 180]) {
      const asked = discovery.addresses();
      clock.advance(180_000);
      await expect(asked).rejects.toThrow(`no response within ${seconds} s`);
    }
  });

  it('does not delay a node that stops', async () => {
    const { discovery } = await seeker(`http://127.0.0.1:${await freePort()}`);
    const stop = new AbortController();
    const claimed = discovery.claim(ann, 'first', stop.signal);
    discovery.announce(node(1), memberOf('c'));
    discovery.watch(() => undefined);
    const ended = claimed.catch((error: unknown) => error);
    stop.abort(new Error('told to stop'));
    await discovery.close();
    expect(await ended).toEqual(new Error('told to stop'));
  });
});

describe.skipIf(!hasEtcd)('an etcd that has lost the identity', () => {
  it.each([
    ['its disk', (etcd: Etcd) => etcd.wipe().then(() => etcd.start())],
    ['only that key', (etcd: Etcd) => etcd.client.delete().key(KEY).exec()],
  ])('with %s gets it from a member, and no node creates the cluster again', async (_, lose) => {
    const etcd = await Etcd.start();
    const member = await seeker(etcd.url);
    await member.discovery.claim(ann, 'c', patience());
    await announceOnce(member, memberOf('c'));
    await lose(etcd);
    await until(async () => (await etcd.client.get(KEY)) !== null);
    await member.discovery.close();
    const { discovery } = await seeker(etcd.url);
    for (const nodeId of [ann, bob]) {
      expect(await discovery.claim(nodeId, 'new', patience())).toEqual({
        founder: false,
        clusterId: 'c',
      });
    }
  });

  it('does not get it from a member without a leader, but a new node creates no cluster beside that member', async () => {
    const etcd = await Etcd.start();
    const member = await seeker(etcd.url);
    const { discovery } = await seeker(etcd.url);
    await announceOnce(member, memberOf('c', { hasLeader: false }));
    expect(await discovery.claim(bob, 'new', patience())).toBeNull();
    expect(await etcd.client.get(KEY)).toBeNull();
    await member.discovery.close();
    expect(await discovery.claim(bob, 'new', patience())).toMatchObject({ founder: true });
  });

  it('does not get it from a removed member', async () => {
    const etcd = await Etcd.start();
    const { discovery } = await seeker(etcd.url);
    let rounds = 0;
    discovery.announce(node(1), () => {
      rounds++;
      return memberOf('c', { isRemoved: true })();
    });
    await until(() => rounds > 1);
    expect(await etcd.client.getAll().keys()).toEqual([]);
  });

  it('makes a node that has waited for etcd wait for the members too', async () => {
    const etcd = await Etcd.unstarted();
    const held: (() => void)[] = [];
    const clock: Clock = {
      ...briskClock,
      after(ms, task) {
        if (ms !== RESTORE_MS) return briskClock.after(ms, task);
        held.push(task);
        return () => undefined;
      },
    };
    const fresh = await seeker(etcd.url, { clock });
    const claimed = fresh.discovery.claim(bob, 'new', patience());
    await until(() => fresh.troubled() !== '');
    await etcd.start();
    await until(() => held.length > 0);
    await announceOnce(await seeker(etcd.url), memberOf('c'));
    held[0]?.();
    expect(await claimed).toEqual({ founder: false, clusterId: 'c' });
  });
});

describe.skipIf(!hasEtcd)('an identity that differs from the cluster of a member', () => {
  it.each([
    ['an earlier epoch is replaced', 'c', true, 'c~1', undefined],
    ['an earlier epoch stays while the member has no leader', 'c', false, 'c', undefined],
    ['a later epoch stays', 'c~2', true, 'c~2', 'start it with an empty data directory'],
    ['another cluster stays', 'd', true, 'd', `del ${KEY}`],
  ])('%s', async (_, before, hasLeader, after, remedy) => {
    const etcd = await Etcd.start();
    const other = await seeker(etcd.url);
    const member = await seeker(etcd.url);
    await other.discovery.claim(bob, before, patience());
    await announceOnce(member, memberOf('c~1', { hasLeader }));
    expect(await etcd.client.get(KEY).json()).toMatchObject({ clusterId: after });
    expect(member.discovery.troubles().map((trouble) => trouble.remedy)).toEqual(
      remedy === undefined ? [] : [expect.stringContaining(remedy)],
    );
  });

  it('is a trouble until the key is deleted', async () => {
    const etcd = await Etcd.start();
    const member = await seeker(etcd.url);
    await etcd.client.put(KEY).value(JSON.stringify({ clusterId: 'd', founder: bob }));
    await announceOnce(member, memberOf('c'));
    expect(member.troubled()).toBe('etcd-other-cluster');
    await etcd.client.delete().key(KEY);
    await until(() => member.troubled() === '');
    expect(await etcd.client.get(KEY).json()).toMatchObject({ clusterId: 'c' });
  });
});
