/** Members announce themselves in etcd and find one another, while etcd stops and restarts. */

import { describe, expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import type { Announced } from '../../../../src/io/daemon/discovery/address-book.ts';
import { createAnnouncer } from '../../../../src/io/daemon/discovery/announcer.ts';
import { openEtcdCalls } from '../../../../src/io/daemon/discovery/etcd-calls.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import {
  briskClock,
  Etcd,
  hasEtcd,
  HASTY,
  memberOf,
  node,
  PATIENT,
  seeker,
  until,
  type Seeker,
} from './etcd.ts';

const PREFIX = '/tocsin/tocsin/members/';

async function found({ discovery }: Seeker): Promise<readonly string[]> {
  const announced = await discovery.addresses().catch(() => []);
  return announced.map(({ name }) => name);
}

/** Waits until this node finds exactly these members. */
function sees(seen: Seeker, ...names: readonly string[]): Promise<void> {
  return until(async () => (await found(seen)).join() === names.join());
}

describe.skipIf(!hasEtcd)('announcing', () => {
  it('nodes find one another, with their addresses', async () => {
    const etcd = await Etcd.start();
    const first = await seeker(etcd.url);
    const second = await seeker(etcd.url);
    second.discovery.announce(node(2), memberOf('c'));
    first.discovery.announce(node(1), memberOf('c'));
    await sees(first, 'n1', 'n2');
    expect(await first.discovery.addresses()).toEqual([node(1), node(2)]);
  });

  it('a new address replaces the old one', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    seen.discovery.announce(
      node(1, { peerAddress: 'moved.example:9094', name: 'moved' }),
      memberOf('c'),
    );
    await sees(seen, 'moved');
    expect(await seen.discovery.addresses()).toEqual([
      node(1, { peerAddress: 'moved.example:9094', name: 'moved' }),
    ]);
  });

  it('a node that withdraws is removed at once, and may announce itself again', async () => {
    const etcd = await Etcd.start();
    // This clock stands, so that the withdrawal waits for its answer.
    const seen = await seeker(etcd.url, { clock: new HandClock(0) });
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    await seen.discovery.withdraw();
    expect(await found(seen)).toEqual([]);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
  });

  it('the entry of a node that crashed is removed when its lease expires; that of a running node stays', async () => {
    const etcd = await Etcd.start();
    let hasCrashed = false;
    const clock: Clock = {
      ...briskClock,
      after: (ms, task) => briskClock.after(ms, () => hasCrashed || task()),
    };
    const living = await seeker(etcd.url, { leaseSeconds: 1 });
    const dying = await seeker(etcd.url, { leaseSeconds: 1, clock });
    living.discovery.announce(node(1), memberOf('c'));
    dying.discovery.announce(node(2), memberOf('c'));
    await sees(living, 'n1', 'n2');
    hasCrashed = true;
    await sees(living, 'n1');
    expect(living.troubled()).toBe('');
  });

  it('a lease that ends before its entry is written is no outage', async () => {
    const etcd = await Etcd.start();
    const opened = await openEtcdCalls(
      { hosts: [etcd.url], auth: null },
      {},
      briskClock,
      PATIENT.answerLimits,
    );
    if (!opened.ok) throw new Error(opened.message);
    const real = opened.calls;
    let grants = 0;
    const grant = async (seconds: number): Promise<string> => {
      const lease = await real.grant(seconds);
      if (++grants === 1) await real.revoke(lease);
      return lease;
    };
    const outcome = await new Promise((resolve) => {
      const activity = () => ({ failed: resolve, worked: () => resolve('worked'), ended() {} });
      const identity = { restore: () => Promise.resolve() };
      const modules = { calls: { ...real, grant }, clock: briskClock, identity, activity };
      const announcer = createAnnouncer({ prefix: PREFIX, ...PATIENT }, modules);
      onTestFinished(() => announcer.withdraw().then(() => real.close()));
      announcer.announce(node(1), memberOf('c'));
    });
    expect([outcome, grants]).toEqual(['worked', 2]);
  });

  it('a revoked lease is granted again, once, without a log line', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    const { leases } = await etcd.client.leaseClient.leaseLeases();
    for (const { ID } of leases) await etcd.client.leaseClient.leaseRevoke({ ID });
    await sees(seen, 'n1');
    expect((await etcd.client.leaseClient.leaseLeases()).leases).toHaveLength(1);
    expect(seen.said()).toEqual([]);
  });

  it('a deleted or overwritten entry is repaired', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    await etcd.client.delete().prefix('/tocsin');
    await sees(seen, 'n1');
    await etcd.client.put(PREFIX + node(1).nodeId).value(JSON.stringify(node(1, { name: 'liar' })));
    await sees(seen, 'n1');
  });

  it('a member that was removed from its cluster deletes its entry', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    let isRemoved = false;
    seen.discovery.announce(node(1), () => memberOf('c', { isRemoved })());
    await sees(seen, 'n1');
    isRemoved = true;
    await sees(seen);
    expect((await etcd.client.leaseClient.leaseLeases()).leases).toEqual([]);
  });

  it('a restarted node moves its entry from the lease of its previous process to its own', async () => {
    const etcd = await Etcd.start();
    const key = PREFIX + node(1).nodeId;
    const { ID } = await etcd.client.leaseClient.leaseGrant({ TTL: 600 });
    await etcd.client
      .put(key)
      .value(JSON.stringify(node(1)))
      .lease(ID);
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await until(async () => (await etcd.client.get(key).exec()).kvs[0]?.lease !== ID);
    await etcd.client.leaseClient.leaseRevoke({ ID });
    expect(await found(seen)).toEqual(['n1']);
  });

  it('clusters with two names do not find one another', async () => {
    const etcd = await Etcd.start();
    const east = await seeker(etcd.url, { cluster: 'east' });
    const eastern = await seeker(etcd.url, { cluster: 'east.2' });
    east.discovery.announce(node(1), memberOf('c'));
    eastern.discovery.announce(node(2), memberOf('c'));
    await sees(east, 'n1');
    await sees(eastern, 'n2');
  });
});

describe.skipIf(!hasEtcd)('an etcd that stops and restarts', () => {
  it('is one trouble once it has been down for the set time, and no trouble before', async () => {
    const etcd = await Etcd.unstarted();
    let nowMs = 0;
    let retries = 0;
    const clock: Clock = {
      ...briskClock,
      monotonicMs: () => nowMs,
      after(ms, task) {
        if (ms === 1_000) retries++;
        return briskClock.after(ms, task);
      },
    };
    const { discovery } = await seeker(etcd.url, { clock, troubleAfterMs: 10_000 });
    discovery.announce(node(1), memberOf('c'));
    discovery.watch(() => undefined);
    await until(() => retries > 0);
    nowMs = 9_999;
    expect(discovery.troubles()).toEqual([]);
    nowMs = 10_000;
    expect(discovery.troubles()).toMatchObject([
      {
        kind: 'etcd-unreachable',
        problem: expect.stringContaining(
          `etcd at ${etcd.url} does not answer: connect ECONNREFUSED`,
        ) as string,
        consequence: expect.stringContaining('works without etcd') as string,
        remedy: expect.stringContaining('Start etcd') as string,
      },
    ]);
  });

  it('was down when the node started: the node is announced as soon as etcd is reachable', async () => {
    const etcd = await Etcd.unstarted();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await until(() => seen.troubled() === 'etcd-unreachable');
    await etcd.start();
    await sees(seen, 'n1');
    await until(() => seen.troubled() === '');
  });

  it('is killed for longer than the lease lasts: the node is announced again', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    await etcd.kill();
    await until(() => seen.troubled() === 'etcd-unreachable');
    await etcd.start();
    // etcd may revoke the rest of the old lease; afterwards the node has a new one.
    const { leases } = await etcd.client.leaseClient.leaseLeases();
    for (const { ID } of leases) await etcd.client.leaseClient.leaseRevoke({ ID }).catch(() => {});
    await sees(seen, 'n1');
    await until(() => seen.troubled() === '');
  });

  it('is stopped with open connections, and continues', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url, HASTY);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    etcd.signal('SIGSTOP');
    await until(() => seen.troubled() === 'etcd-unreachable');
    etcd.signal('SIGCONT');
    await until(() => seen.troubled() === '');
    await sees(seen, 'n1');
  });

  it('is down when the node withdraws: the withdrawal ends nevertheless', async () => {
    const etcd = await Etcd.start();
    const seen = await seeker(etcd.url);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    await etcd.kill();
    await seen.discovery.withdraw();
    // The first call may still find the old connection.
    await expect.poll(() => seen.discovery.addresses().catch(String)).toContain('ECONNREFUSED');
    await seen.discovery.close();
  });

  it('has one member that is down: the others answer', async () => {
    const dead = await Etcd.unstarted();
    const living = await Etcd.start();
    const seen = await seeker(`${dead.url},${living.url}`);
    for (let round = 0; round < 10; round++) expect(await seen.discovery.addresses()).toEqual([]);
    seen.discovery.announce(node(1), memberOf('c'));
    await sees(seen, 'n1');
    expect(seen.troubled()).toBe('');
  });
});

describe.skipIf(!hasEtcd)('watching', () => {
  it('reports the present members at first, and then each change, also across a restart of etcd', async () => {
    const etcd = await Etcd.start();
    const watcher = await seeker(etcd.url);
    const other = await seeker(etcd.url);
    const heard: string[] = [];
    const end = watcher.discovery.watch((announced) => heard.push(namesOf(announced)));
    await until(() => heard.length === 1);
    watcher.discovery.announce(node(1), memberOf('c'));
    await until(() => heard.at(-1) === 'n1');
    await etcd.kill();
    await until(() => watcher.troubled() === 'etcd-unreachable');
    other.discovery.announce(node(2), memberOf('c'));
    await etcd.start();
    await until(() => heard.at(-1) === 'n1,n2');
    await other.discovery.withdraw();
    await until(() => heard.at(-1) === 'n1');
    expect(heard[0]).toBe('');
    await until(() => watcher.troubled() === '');
    end();
  });

  it('reports nothing after it has ended', async () => {
    const etcd = await Etcd.start();
    const watcher = await seeker(etcd.url);
    const other = await seeker(etcd.url);
    const heard: string[] = [];
    const ended: string[] = [];
    watcher.discovery.watch((announced) => ended.push(namesOf(announced)))();
    watcher.discovery.watch((announced) => heard.push(namesOf(announced)));
    other.discovery.announce(node(2), memberOf('c'));
    await until(() => heard.at(-1) === 'n2');
    expect(ended).toEqual([]);
  });

  it('an etcd with wrong entries: each is skipped and named once', async () => {
    const etcd = await Etcd.start();
    const liar = (key: string, value: string) => etcd.client.put(PREFIX + key).value(value);
    const { nodeId } = node(3);
    await liar('a', 'no JSON');
    await liar('b', 'null');
    await liar(nodeId, JSON.stringify(node(4)));
    await liar('c', JSON.stringify(node(5, { nodeId: 'c', peerAddress: 'nowhere' })));
    await liar('d', JSON.stringify(node(5, { nodeId: 'd', httpAddress: '1.2.3.4:99999999' })));
    await liar('e', JSON.stringify(node(5, { nodeId: 'e', name: '\u001b[2J' })));
    await liar('f', JSON.stringify({ ...node(6, { nodeId: 'f' }), newInSomeLaterVersion: true }));
    const seen = await seeker(etcd.url);
    expect(await found(seen)).toEqual(['n6']);
    expect(await found(seen)).toEqual(['n6']);
    expect(seen.logger.lines.map(({ fields }) => fields['key'])).toEqual(
      [nodeId, 'a', 'b', 'c', 'd', 'e'].map((key) => PREFIX + key),
    );
    await liar('a', 'another lie');
    await found(seen);
    expect(seen.logger.lines.at(-1)?.fields).toMatchObject({ key: `${PREFIX}a` });
    expect(seen.logger.lines).toHaveLength(7);
  });
});

function namesOf(announced: readonly Announced[]): string {
  return announced.map(({ name }) => name).join();
}
