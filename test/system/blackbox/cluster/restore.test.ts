/** A backup is restored beside running members, on several members, and after the loss of all disks. */

import { readFile, rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { Etcd, hasEtcd } from '../../../io/daemon/discovery/etcd.ts';
import { lastReleaseBuild } from '../../../released/builds.ts';
import { freePorts } from '../../../support/ports.ts';
import { inProcess } from '../in-process.ts';
import { isReady, refused, start, together, until, type Daemon } from '../program.ts';
import { alertNames, PATIENCE_MS, push, Site, statusOf } from './site.ts';

async function backUp(site: Site, member: Daemon): Promise<void> {
  await push([member], 'Before');
  await until(async () => (await alertNames(member)).includes('Before'));
  expect((await inProcess('backup', '--url', member.url(''), `${site.folder}/backup`)).code).toBe(
    0,
  );
}

async function restore(site: Site, name: string): Promise<void> {
  await rm(site.dataDir(name), { recursive: true, force: true });
  expect((await inProcess('restore', `${site.folder}/backup`, site.dataDir(name))).code).toBe(0);
}

async function addresses(count: number): Promise<readonly string[]> {
  return (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
}

/** Starts nodes that were all restored. Expects that all but one exit with 2, and returns that node and its name. */
async function onlyOneStarts(site: Site, flagsByName: Record<string, readonly string[]>) {
  const names = Object.keys(flagsByName);
  const results = await Promise.allSettled(
    names.map((name) => site.start(name, ...flagsByName[name])),
  );
  const errors = results.flatMap((each) => (each.status === 'rejected' ? each.reason.message : []));
  expect(errors).toEqual(
    names.slice(1).map(() => expect.stringMatching(/^ended with 2:.*was restored/s)),
  );
  const index = results.findIndex(({ status }) => status === 'fulfilled');
  return { name: names[index], founder: results[index].value as Daemon };
}

describe('a restored node', { timeout: PATIENCE_MS }, () => {
  it.for(['this build', 'the last release'])(
    'leaves the working members of %s alone',
    async (release, { skip }) => {
      const build = release === 'this build' ? {} : { main: await lastReleaseBuild(skip) };
      const site = await Site.open();
      const peers = await addresses(3);
      const options = (i: number, ...flags: string[]) =>
        site.options(`n${i}`, '--peer', peers[i], ...flags);
      const listed = ['--peers', peers.join()];
      const working = await Promise.all(
        [0, 1].map((i) => start({ ...options(i, ...listed), ...build })),
      );
      await until(() => isReady(working[0]));
      await backUp(site, working[0]);
      await push(working, 'After');
      const { clusterId } = await statusOf(working[0]);
      await restore(site, 'n2');
      // A start without flags can ask nobody. It must not spare later starts the question, nor take the listed members over.
      const unflagged = await start(options(2));
      await until(() => isReady(unflagged));
      await unflagged.kill('SIGTERM');

      for (const flags of [listed, ['--join', peers[1]]]) {
        expect(await refused(options(2, ...flags))).toMatchObject({
          code: 2,
          stderr: expect.stringContaining(
            `has data of the cluster ${clusterId}, which the backup would replace`,
          ),
        });
      }

      // The message says to empty the directory.
      await rm(site.dataDir('n2'), { recursive: true });
      const joined = await start(options(2, ...listed));
      await together([...working, joined]);
      expect(await statusOf(joined)).toMatchObject({ clusterId });
      expect(await alertNames(joined)).toEqual(['After', 'Before']);
      expect(working.flatMap(({ log }) => log).join()).not.toContain('merging');
    },
  );

  it('that has started without flags is a normal member once a node has joined it', async () => {
    const site = await Site.open();
    const peers = await addresses(2);
    await backUp(site, await site.start('lost'));
    await restore(site, 'n0');
    const founder = await site.start('n0', '--peer', peers[0]);
    const joined = await site.start('n1', '--peer', peers[1], '--join', peers[0]);
    await together([founder, joined]);

    await founder.kill('SIGTERM');
    const again = await site.start('n0', '--peer', peers[0], '--join', peers[1]);

    await together([again, joined]);
    expect(await alertNames(again)).toEqual(['Before']);
  });

  it('is not started again by the Debian unit after it has refused', async () => {
    const unit = await readFile('packaging/debian/tocsin.service', 'utf8');

    expect(/^RestartPreventExitStatus=(.*)/m.exec(unit)?.[1]?.split(' ')).toEqual(
      expect.arrayContaining(['2', '5']),
    );
  });

  it('is the only founder if the backup is on every member, and restarts like any member', async () => {
    const site = await Site.open();
    const peers = await addresses(3);
    const lost = await site.start('lost');
    await backUp(site, lost);
    await lost.kill('SIGKILL');
    const flags = Object.fromEntries(
      peers.map((peer, i) => [`n${i}`, ['--peer', peer, '--peers', peers.join()]]),
    );
    for (const name of Object.keys(flags)) await restore(site, name);

    const { founder, name } = await onlyOneStarts(site, flags);

    const other = name === 'n0' ? 'n1' : 'n0';
    await rm(site.dataDir(other), { recursive: true });
    const joined = await site.start(other, ...flags[other]);
    await together([founder, joined]);
    await founder.kill('SIGKILL');
    expect(await alertNames(await site.start(name, ...flags[name]))).toEqual(['Before']);
  });

  it.skipIf(!hasEtcd)(
    'refuses beside a member in etcd, and founds beside its old keys',
    async () => {
      const etcd = await Etcd.start();
      const site = await Site.open();
      const flags = ['--etcd', etcd.url];
      const member = await site.start('n1', ...flags);
      await backUp(site, member);
      const { clusterId } = await statusOf(member);
      const identity = () => etcd.client.get('/tocsin/tocsin/identity').json();
      for (const name of ['n2', 'n3']) await restore(site, name);

      expect(await refused(site.options('n2', ...flags))).toMatchObject({ code: 2 });
      expect(await identity()).toMatchObject({ clusterId });

      await member.kill('SIGKILL');
      const { founder } = await onlyOneStarts(site, { n2: flags, n3: flags });
      const joined = await site.start('n4', ...flags);
      await together([founder, joined]);
      expect(await alertNames(joined)).toEqual(['Before']);
      await until(async () => (await identity()).clusterId === `${clusterId}~1`);
    },
  );
});
