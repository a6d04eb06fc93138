/** Several real processes form a cluster and fail over; `cluster.long.test.ts` has restarts and recoveries. */

import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { expectProvenHistory } from '../history/proof.ts';
import { inProcess } from '../in-process.ts';
import { leaderOf, refused, tocsin, until } from '../program.ts';
import { alertNames, notificationsFor, PATIENCE_MS, push, Site, statusOf } from './site.ts';

describe('a cluster of three', () => {
  it(
    'accepts a push at any member, notifies once, and shows the same state at each member',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      const { receiver } = site;
      const { term } = await statusOf(await leaderOf(daemons));
      const names = ['Alert0', 'Alert1', 'Alert2'];
      for (const [i, daemon] of daemons.entries()) await push([daemon], `Alert${i}`);
      await until(() => names.every((name) => notificationsFor(receiver, name).length > 0));
      for (const daemon of daemons) await expect.poll(() => alertNames(daemon)).toEqual(names);
      const peers = daemons.map(({ addresses }, i) => ({
        name: `n${i + 1}`,
        address: addresses.peer,
      }));
      await expect
        .poll(() => daemons[1].get('/api/v2/status'))
        .toHaveProperty('cluster.peers', peers);
      await expect
        .poll(async () =>
          (await Promise.all(daemons.map(statusOf))).map(({ role }) => role).toSorted(),
        )
        .toEqual(['follower', 'follower', 'leader']);
      // Only an election may repeat a notification.
      const sent = receiver.notifications.length;
      const terms = (await statusOf(await leaderOf(daemons))).term - term + 1;
      expect(sent).toBeLessThanOrEqual(terms * names.length);
      expect(receiver.repeatedUnmarked()).toEqual([]);

      expect(await inProcess('verify', '--url', daemons[1].url(''))).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/n2, n\d, n\d have the same log and state\n$/),
      });

      for (const daemon of daemons) await daemon.kill('SIGTERM');
      const directories = ['n1', 'n2', 'n3'].map((name) => site.dataDir(name));
      const verified = await tocsin('verify', ...directories, '-o', 'json');
      expect(verified.code).toBe(0);
      const { common } = JSON.parse(verified.stdout) as {
        readonly common: { readonly to: number };
      };
      const reports = new Set<string>();
      for (const directory of directories) {
        const report = await tocsin('report', directory, '--to', String(common.to));
        expect(report.stderr).not.toContain('error');
        reports.add(report.stdout);
      }
      expect(reports.size).toBe(1);
      expect([...reports][0]).toContain('Alert2');
    },
    PATIENCE_MS,
  );

  it(
    'the leader is killed: all acknowledged alerts are there, nobody is notified again, and a replay and the snapshot agree',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      await push(daemons, 'Before');
      await until(() => notificationsFor(site.receiver, 'Before').length > 0);
      await until(async () => {
        const delivered = (await daemons[0].get(
          '/tocsin/v1/notifications?status=delivered',
        )) as object[];
        return delivered.length === 1;
      });
      const sent = notificationsFor(site.receiver, 'Before').length;

      const leader = await leaderOf(daemons);
      const rest = daemons.filter((daemon) => daemon !== leader);
      await leader.kill('SIGKILL');
      await push(rest, 'After');

      await until(() => notificationsFor(site.receiver, 'After').length > 0);
      expect(notificationsFor(site.receiver, 'Before')).toHaveLength(sent);
      expect(site.receiver.repeatedUnmarked()).toEqual([]);
      for (const daemon of rest) {
        await until(async () => (await alertNames(daemon)).length === 2);
      }

      for (const daemon of rest) await daemon.kill('SIGTERM');
      const survivor = `n${daemons.findIndex((daemon) => daemon !== leader) + 1}`;
      await expectProvenHistory(site.dataDir(survivor), ['Before', 'After']);
    },
    PATIENCE_MS,
  );
});

describe('nodes that may not join', () => {
  it('a node whose log was removed refuses to start, and creates no new cluster', async () => {
    const site = await Site.open();
    const n1 = await site.start('n1');
    await push([n1], 'Before');
    await n1.kill('SIGTERM');
    await rm(`${site.dataDir('n1')}/log`, { recursive: true });
    await rm(`${site.dataDir('n1')}/snapshots`, { recursive: true });
    const { code, stderr } = await refused(site.options('n1'));
    expect(code).toBe(5);
    expect(stderr).toContain('its log is gone');
  });
});
