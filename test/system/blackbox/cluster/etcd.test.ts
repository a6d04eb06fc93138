/** Real processes with an etcd that loses its data, names another cluster, or stops. */

import { describe, expect, it } from 'vitest';
import { Etcd, hasEtcd } from '../../../io/daemon/discovery/etcd.ts';
import { longIt } from '../../../support/long.ts';
import { isReady, members, tocsin, together, until, type Daemon } from '../program.ts';
import { PATIENCE_MS, Site, statusOf } from './site.ts';

const IDENTITY = '/tocsin/tocsin/identity';

function announced(etcd: Etcd): Promise<number> {
  return etcd.client.getAll().prefix('/tocsin/tocsin/members/').count();
}

async function clusterOf(daemon: Daemon): Promise<string> {
  return (await statusOf(daemon)).clusterId;
}

/** Waits until `daemon` has a trouble of this kind, and returns what `tocsin status` prints then. */
async function statusWith(daemon: Daemon, kind: string): Promise<string> {
  await until(
    async () => (await statusOf(daemon)).troubles?.some((each) => each.kind === kind) === true,
  );
  const { stderr, stdout } = await tocsin('status', '--url', daemon.url(''));
  return stdout + stderr;
}

/** Empties etcd, waits until `member` has announced itself again, and expects a new node to join that member. */
async function joinsAfterLoss(etcd: Etcd, site: Site, member: Daemon): Promise<void> {
  await until(async () => (await isReady(member)) && (await announced(etcd)) === 1);
  await etcd.wipe();
  await etcd.start();
  await until(async () => (await announced(etcd)) === 1);
  const fresh = await site.start('n2', '--etcd', etcd.url);
  await until(async () => (await clusterOf(fresh)) !== '');
  expect(await clusterOf(fresh)).toBe(await clusterOf(member));
  await until(async () => (await etcd.client.get(IDENTITY)) !== null);
  expect(await etcd.client.get(IDENTITY).json()).toMatchObject({
    clusterId: await clusterOf(member),
  });
}

describe.skipIf(!hasEtcd)('--etcd', { timeout: PATIENCE_MS }, () => {
  it('after etcd has lost its data, a new node joins the cluster', async () => {
    const etcd = await Etcd.start();
    const site = await Site.open();
    await joinsAfterLoss(etcd, site, await site.start('n1', '--etcd', etcd.url));
  });

  it('`tocsin status` says that etcd names another cluster, until the key is deleted', async () => {
    const etcd = await Etcd.start();
    const site = await Site.open();
    const member = await site.start('n1', '--etcd', etcd.url);
    await until(() => isReady(member));
    await etcd.client.put(IDENTITY).value(JSON.stringify({ clusterId: 'other', founder: 'x' }));
    const shown = await statusWith(member, 'etcd-other-cluster');
    expect(shown).toContain(`The key ${IDENTITY} in etcd names the cluster "other"`);
    expect(shown).toContain(`etcdctl --endpoints ${etcd.url} del ${IDENTITY}`);
    await etcd.client.delete().key(IDENTITY);
    await member.logged('trouble ended');
    expect(await etcd.client.get(IDENTITY).json()).toMatchObject({
      clusterId: await clusterOf(member),
    });
  });

  longIt(
    '`tocsin status` says that etcd is unreachable, on a member and on a new node, without the password',
    async () => {
      const etcd = await Etcd.start();
      const site = await Site.open();
      const flags = ['--etcd', etcd.url.replace('//', '//tocsin:sesame@')];
      const member = await site.start('n1', ...flags);
      await until(() => isReady(member));
      await etcd.kill();
      const fresh = await site.start('n2', ...flags);
      const shown = [
        await statusWith(member, 'etcd-unreachable'),
        await statusWith(fresh, 'etcd-unreachable'),
      ];
      expect(shown[0]).toContain(`etcd at ${etcd.url} does not answer`);
      expect(shown[0]).toContain('works without etcd');
      expect(shown[1]).toContain('This node cannot join or create a cluster.');
      expect(await isReady(member)).toBe(true);

      // The new node is already asking when etcd returns, and etcd is empty then.
      await etcd.wipe();
      await etcd.start();
      await member.logged('etcd reachable again');
      await until(async () => (await clusterOf(fresh)) !== '');
      expect(await clusterOf(fresh)).toBe(await clusterOf(member));
      expect([...shown, ...member.log, ...fresh.log].join()).not.toContain('sesame');
    },
  );

  longIt(
    'a node that waits for a lost cluster creates a new cluster once the key is deleted',
    async () => {
      const etcd = await Etcd.start();
      const site = await Site.open();
      await etcd.client.put(IDENTITY).value(JSON.stringify({ clusterId: 'lost', founder: 'gone' }));
      const fresh = await site.start('n1', '--etcd', etcd.url);
      await fresh.logged('no members are registered yet');
      await etcd.client.delete().key(IDENTITY);
      await until(() => isReady(fresh));
      expect(await clusterOf(fresh)).not.toBe('lost');
    },
  );

  longIt('a removed member that keeps running does not stay announced', async () => {
    const etcd = await Etcd.start();
    const site = await Site.open();
    const n1 = await site.start('n1', '--etcd', etcd.url);
    await until(() => isReady(n1));
    const others = await Promise.all(
      ['n2', 'n3'].map((name) => site.start(name, '--etcd', etcd.url)),
    );
    await together([n1, ...others]);
    await until(async () => (await announced(etcd)) === 3);
    await until(
      async () => (await tocsin('members', 'remove', 'n3', '--url', n1.url(''))).code === 0,
    );
    await until(async () => (await announced(etcd)) === 2);
    const entries = Object.values(
      await etcd.client.getAll().prefix('/tocsin/tocsin/members/').json(),
    );
    expect(entries).not.toContainEqual(expect.objectContaining({ name: 'n3' }));
    expect(await members(n1)).toHaveLength(2);
  });
});
