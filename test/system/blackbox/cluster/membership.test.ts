/** Real processes join and leave a cluster: by an operator, with TLS, and through etcd. */

import { mkdir, writeFile } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { TlsOptions } from '../../../../src/io/daemon/net/certificates.ts';
import { Etcd, hasEtcd } from '../../../io/daemon/discovery/etcd.ts';
import { ONE, STRANGER, TWO } from '../../../io/daemon/net/certificates.ts';
import { longDescribe } from '../../../support/long.ts';
import { members, refused, tocsin, together, until, type Member } from '../program.ts';
import { alertNames, betweenPushes, PATIENCE_MS, push, Site, statusOf } from './site.ts';

longDescribe('a cluster of three', () => {
  it(
    'an operator grows it to five and shrinks it to three members under load: nothing acknowledged is lost',
    async () => {
      const site = await Site.open();
      const three = await site.three();
      const pushed: string[] = [];
      let isDone = false;
      onTestFinished(() => void (isDone = true));
      const load = (async () => {
        for (; !isDone; pushed.push(`Load${pushed.length}`)) {
          await push([three[2]], `Load${pushed.length}`);
          await betweenPushes();
        }
      })();
      const join = ['--join', three[1].addresses.peer];
      const n4 = await site.start('n4', ...join);
      const n5 = await site.start('n5', ...join);
      await together([...three, n4, n5]);
      for (const name of ['n1', 'n2']) {
        const url = n5.url('');
        await until(async () => {
          const { code } = await tocsin('members', 'remove', name, '--url', url);
          // The answer of a leader that removes itself may be lost; the next try then finds no such member.
          return code === 0 || (await members(n5)).every((member) => member.name !== name);
        });
      }
      await together([three[2], n4, n5]);
      await push([n5], 'After');
      const listed = await tocsin('members', 'list', '--url', n4.url(''), '-o', 'json');
      const { members: rows } = JSON.parse(listed.stdout) as { members: Member[] };
      const names = rows.map(({ name }) => name);
      expect(names).toEqual(['n3', 'n4', 'n5']);
      const led = (await statusOf(n4)).role === 'leader';
      const lines = n4.log.length;
      const transfer = () => tocsin('members', 'transfer', 'n4', '--url', n5.url(''));
      let moved = await transfer();
      // 4 means "try again": under load n4 may not catch up within the time of one transfer.
      while (moved.code === 4) moved = await transfer();
      expect(moved).toMatchObject({ code: 0 });
      // By its log, because a pause may end its leadership before the next request.
      await until(
        () => led || n4.log.slice(lines).some((line) => line.includes('"role":"leader"')),
      );
      isDone = true;
      await load;
      expect(pushed.length).toBeGreaterThan(0);
      for (const daemon of [three[2], n4, n5]) {
        await until(async () => {
          const names = new Set(await alertNames(daemon));
          return pushed.every((name) => names.has(name));
        });
      }
    },
    PATIENCE_MS,
  );
});

longDescribe('TLS between members', () => {
  async function tlsFlags(site: Site, name: string, files: TlsOptions): Promise<string[]> {
    const flags: string[] = [];
    for (const [flag, text] of [
      ['--peer-cert', files.certificate],
      ['--peer-key', files.key],
      ['--peer-ca', files.ca],
    ] as const) {
      const file = `${site.folder}/${name}${flag}.pem`;
      await writeFile(file, text);
      flags.push(flag, file);
    }
    return flags;
  }

  it(
    'nodes with certificates of one CA form a cluster; a node of another CA, and one without TLS, are refused with the reason',
    async () => {
      const site = await Site.open();
      const one = await site.start('one', ...(await tlsFlags(site, 'one', ONE)));
      const join = ['--join', one.addresses.peer];
      // Its certificate names a node id, which a node keeps in its data directory.
      await mkdir(site.dataDir('n2'));
      const facts = { format: 1, nodeId: 'node-2', clusterId: null, starts: 1, founds: false };
      await writeFile(
        `${site.dataDir('n2')}/node.json`,
        JSON.stringify({ ...facts, others: [], isStandalone: false }),
      );
      const n2 = await site.start('n2', ...join, ...(await tlsFlags(site, 'n2', TWO)));
      await together([one, n2]);

      const plain = await site.start('plain', ...join);
      await until(() => plain.log.some((line) => line.includes('TLS')));
      const stranger = await refused(site.options('x', ...join, '--peer-cert', 'nowhere.pem'));
      expect(stranger).toMatchObject({ code: 2 });
      expect(stranger.stderr).toContain('--peer-key and --peer-ca');
      const other = await site.start('two', ...join, ...(await tlsFlags(site, 'two', STRANGER)));
      await until(() => other.log.some((line) => line.includes('TLS handshake failed')));
      await push([n2], 'Fine');
      expect(await members(one)).toHaveLength(2);
    },
    PATIENCE_MS,
  );
});

describe.skipIf(!hasEtcd)('--etcd', () => {
  it(
    'three start at the same time and form one cluster; etcd stops, and nothing changes',
    async () => {
      const etcd = await Etcd.start();
      const site = await Site.open();
      const flags = ['--etcd', etcd.url, '--cluster', 'prod'];
      const names = ['n1', 'n2', 'n3'];
      const daemons = await Promise.all(names.map((name) => site.start(name, ...flags)));
      await together(daemons);
      await etcd.kill();
      await push(daemons, 'WithoutEtcd');

      await Promise.all(daemons.map((daemon) => daemon.kill('SIGKILL')));
      await etcd.start();
      const again = await Promise.all(names.map((name) => site.start(name, ...flags)));
      await together(again);
      for (const daemon of again) expect(await alertNames(daemon)).toEqual(['WithoutEtcd']);
    },
    PATIENCE_MS,
  );
});
