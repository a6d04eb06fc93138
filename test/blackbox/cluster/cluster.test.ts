/**
 * Several real processes as one cluster: discovery, fail-over, changes of membership, and restarts.
 */

import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { Etcd, hasEtcd } from '../../discovery/etcd.ts';
import type { TlsOptions } from '../../../src/io/net/certificates.ts';
import { ONE, STRANGER, TWO } from '../../net/certificates.ts';
import { lasting } from '../../support/ports.ts';
import {
  configFile,
  isReady,
  leaderOf,
  members,
  Receiver,
  refused,
  scratch,
  start,
  tocsin,
  together,
  until,
  type Daemon,
  type Member,
} from '../program.ts';

/** Some scenarios start ten processes, each of which takes seconds on a busy machine. */
const PATIENCE_MS = 120_000;

/** A folder with a configuration, and daemons that start in it by their names. */
class Site {
  readonly folder: string;
  readonly config: string;
  readonly receiver: Receiver;

  private constructor(folder: string, config: string, receiver: Receiver) {
    this.folder = folder;
    this.config = config;
    this.receiver = receiver;
  }

  static async open(): Promise<Site> {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(
      folder,
      `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
`,
    );
    return new Site(folder, config, receiver);
  }

  dataDir(name: string): string {
    return `${this.folder}/${name}`;
  }

  options(name: string, ...flags: readonly string[]) {
    return { config: this.config, dataDir: this.dataDir(name), name, flags };
  }

  start(name: string, ...flags: readonly string[]): Promise<Daemon> {
    return start(this.options(name, ...flags));
  }

  /** n1 creates the cluster and the others join it; all are voters when the promise resolves. */
  async three(): Promise<[Daemon, Daemon, Daemon]> {
    const n1 = await this.start('n1', ...(await lasting('--peer')));
    const n2 = await this.start('n2', '--join', n1.addresses.peer, ...(await lasting('--peer')));
    const n3 = await this.start('n3', '--join', n1.addresses.peer, ...(await lasting('--peer')));
    await together([n1, n2, n3]);
    return [n1, n2, n3];
  }
}

/** Pushes as Prometheus does: to one member after the other, until one says 200. */
async function push(daemons: readonly Daemon[], alertname: string): Promise<void> {
  for (let i = 0; ; i++) {
    const daemon = daemons[i % daemons.length];
    const answer = await daemon
      ?.post('/api/v2/alerts', [{ labels: { alertname } }])
      .catch(() => undefined);
    if (answer?.status === 200) return;
  }
}

async function alertNames(daemon: Daemon): Promise<readonly string[]> {
  const alerts = (await daemon.getWhenReady('/api/v2/alerts')) as {
    labels: { alertname: string };
  }[];
  return alerts.map(({ labels }) => labels.alertname).toSorted();
}

function notificationsFor(receiver: Receiver, alertname: string) {
  return receiver.notifications.filter(({ groupLabels }) => groupLabels.alertname === alertname);
}

describe('a cluster of three', () => {
  it(
    'accepts a push at any member, notifies once, and shows the same state at each member',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      for (const [i, daemon] of daemons.entries()) await push([daemon], `Alert${i}`);
      await until(() => site.receiver.notifications.length >= 3);
      for (const daemon of daemons) {
        await until(async () => (await alertNames(daemon)).length === 3);
        expect(await alertNames(daemon)).toEqual(['Alert0', 'Alert1', 'Alert2']);
      }
      const peers = (await daemons[1].get('/api/v2/status')) as { cluster: { peers: object[] } };
      expect(peers.cluster.peers).toEqual(
        daemons.map(({ addresses }, i) => ({ name: `n${i + 1}`, address: addresses.peer })),
      );
      expect(site.receiver.notifications).toHaveLength(3);
      const roles = await Promise.all(
        daemons.map(async (daemon) => {
          return ((await daemon.get('/tocsin/v1/status')) as { role: string }).role;
        }),
      );
      expect(roles.toSorted()).toEqual(['follower', 'follower', 'leader']);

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
    'the leader is killed: all acknowledged alerts are there, and nobody is notified again',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      await push(daemons, 'Before');
      await until(() => notificationsFor(site.receiver, 'Before').length === 1);
      const leader = await leaderOf(daemons);
      const rest = daemons.filter((daemon) => daemon !== leader);
      await until(async () => {
        const delivered = (await leader.get(
          '/tocsin/v1/notifications?status=delivered',
        )) as object[];
        return delivered.length === 1;
      });

      await leader.kill('SIGKILL');
      await push(rest, 'After');

      await until(() => notificationsFor(site.receiver, 'After').length === 1);
      expect(notificationsFor(site.receiver, 'Before')).toHaveLength(1);
      for (const daemon of rest) {
        await until(async () => (await alertNames(daemon)).length === 2);
      }
    },
    PATIENCE_MS,
  );

  it(
    'all are killed at once and restart at other ports: one given address is enough',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      await push(daemons, 'Before');
      await Promise.all(daemons.map((daemon) => daemon.kill('SIGKILL')));

      const n1 = await site.start('n1');
      const n2 = await site.start('n2', '--join', n1.addresses.peer);
      const n3 = await site.start('n3', '--join', n1.addresses.peer);
      await together([n1, n2, n3]);

      for (const daemon of [n1, n2, n3]) expect(await alertNames(daemon)).toEqual(['Before']);
    },
    PATIENCE_MS,
  );

  it(
    'each member is restarted in turn with SIGTERM: no push fails that a running member took',
    async () => {
      const site = await Site.open();
      const daemons: Daemon[] = [...(await site.three())];
      let pushed = 0;
      const failures: string[] = [];
      let isDone = false;
      const load = (async () => {
        for (; !isDone; pushed++) {
          // Takes the running members in turn, as a client with health checks does.
          const running = daemons.filter(({ process }) => process.exitCode === null);
          const daemon = running[pushed % running.length];
          const isStopping = () => daemon?.process.killed === true;
          const answer = await daemon
            ?.post('/api/v2/alerts', [{ labels: { alertname: `Alert${pushed}` } }])
            .catch((error: unknown) => error as Error);
          if (isStopping() || (answer instanceof Response && answer.status === 200)) continue;
          failures.push(answer instanceof Response ? await answer.text() : String(answer?.cause));
        }
      })();
      for (const [i, daemon] of daemons.entries()) {
        const { peer } = daemon.addresses;
        expect(await daemon.kill('SIGTERM')).toBe(0);
        daemons[i] = await site.start(`n${i + 1}`, '--peer', peer);
        await together(daemons);
      }
      isDone = true;
      await load;
      expect(failures).toEqual([]);
      expect(pushed).toBeGreaterThan(0);
    },
    PATIENCE_MS,
  );

  it(
    'a file is changed and one member reloads it: all members use it, also after restarts',
    async () => {
      const site = await Site.open();
      const daemons = await site.three();
      const [, n2] = daemons;
      const text = await readFile(site.config, 'utf8');
      await writeFile(site.config, text.replace('group_interval: 1s', 'group_interval: 7s'));
      const indexOf = async (daemon: Daemon): Promise<number> => {
        return ((await daemon.get('/tocsin/v1/status')) as { appliedIndex: number }).appliedIndex;
      };
      const before = await indexOf(n2);
      n2.process.kill('SIGHUP');
      await until(() => n2.log.some((line) => line.includes('configuration applied')));
      // n2 records in an entry that its own file differs; this must have no other effect. It may have
      // lagged behind at `before`, so that two more entries need not include the configuration.
      const applied = Math.max(before + 2, await indexOf(n2));
      for (const daemon of daemons) {
        await until(async () => (await indexOf(daemon)) >= applied);
        const { config } = (await daemon.get('/api/v2/status')) as { config: { original: string } };
        expect(config.original).toContain('group_interval: 7s');
      }
    },
    PATIENCE_MS,
  );

  it(
    'an operator grows it to five and shrinks it to three members under load: nothing acknowledged is lost',
    async () => {
      const site = await Site.open();
      const three = await site.three();
      const pushed: string[] = [];
      let isDone = false;
      const load = (async () => {
        for (; !isDone; pushed.push(`Load${pushed.length}`)) {
          await push([three[2]], `Load${pushed.length}`);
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
      const transfer = () => tocsin('members', 'transfer', 'n4', '--url', n5.url(''));
      let moved = await transfer();
      // 4 means "try again": under load n4 may not catch up within the time of one transfer.
      while (moved.code === 4) moved = await transfer();
      expect(moved).toMatchObject({ code: 0 });
      expect(await leaderOf([n4])).toBe(n4);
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

describe('an operator removes the wrong member', () => {
  it(
    'one of three is dead: the removal of a running member is refused, because the rest would stop; the dead one can be removed',
    async () => {
      const site = await Site.open();
      const [n1, n2, n3] = await site.three();
      const remove = (name: string) => tocsin('members', 'remove', name, '--url', n1.url(''));
      await n3.kill('SIGKILL');
      // A follower says so, too, wherever it names the members.
      await until(async () => {
        const seen = (await n2.get('/tocsin/v1/members')) as { health: string }[];
        return seen.map(({ health }) => health).join() === 'up,up,down';
      });
      expect(await n2.get('/api/v2/status')).toMatchObject({
        cluster: { peers: [{ name: 'n1' }, { name: 'n2' }] },
      });
      expect(await (await fetch(n2.url('/status'))).text()).toContain('<bdi>n3</bdi> is down');
      const listed = await tocsin('members', 'list', '--url', n2.url(''));
      expect(listed.stdout).toMatch(/^n3 +follower, down /m);
      const transfer = await n2.post('/tocsin/v1/leader', { to: 'n3' });
      expect([transfer.status, await transfer.text()]).toEqual([
        503,
        expect.stringContaining('n3 is down'),
      ]);

      const wrong = await remove('n2');
      expect(wrong.code).toBe(1);
      expect(wrong.stderr).toContain('1 of the 2 voters that stay would be alive');
      expect(await remove('n3')).toMatchObject({ code: 0 });
      await until(async () => (await remove('n2')).code === 0);
      await push([n1], 'Alone');
    },
    PATIENCE_MS,
  );
});

describe('nodes that may not join', () => {
  it(
    'a member whose disk was wiped joins anew; its old identity is refused',
    async () => {
      const site = await Site.open();
      const [n1, n2, n3] = await site.three();
      // First, because a running node renames files while they are copied.
      await n3.kill('SIGKILL');
      await cp(site.dataDir('n3'), site.dataDir('copy'), { recursive: true });
      await rm(site.dataDir('n3'), { recursive: true });

      const again = await site.start('n3', '--join', n1.addresses.peer);
      await together([n1, n2, again]);
      const ghost = await site.start('copy', '--name', 'n3', '--join', n1.addresses.peer);
      await until(() => ghost.log.some((line) => line.includes('was removed from')));
      await until(async () => !(await isReady(ghost)));
      await push([n2], 'Fine');
    },
    PATIENCE_MS,
  );

  it(
    'a node whose name is taken, and one with data of another cluster, are refused with the reason',
    async () => {
      const site = await Site.open();
      const n1 = await site.start('n1');
      const twin = await site.start('twin', '--name', 'n1', '--join', n1.addresses.peer);
      await until(() => twin.log.some((line) => line.includes('n1 is the name of a member')));
      const other = await site.start('other');
      await push([other], 'Elsewhere');
      await other.kill('SIGTERM');
      const back = await site.start('other', '--join', n1.addresses.peer);
      await until(() => isReady(back));
      expect(await alertNames(back)).toEqual(['Elsewhere']);
      expect(await members(n1)).toHaveLength(1);
    },
    PATIENCE_MS,
  );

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

describe('TLS between members', () => {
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

interface Audit {
  readonly events: readonly {
    readonly action: string;
    readonly actor: { readonly name: string } | null;
  }[];
}

describe('--standalone', () => {
  it(
    'two of three are lost permanently: the last one continues as a cluster of one, with the whole state, and grows again',
    async () => {
      const site = await Site.open();
      const [n1, n2, n3] = await site.three();
      const version = await n2.define('checks/Defined', { series: 'defined', above: 1 });
      await push([n2], 'Before');
      // n1 and n2 are a quorum without it.
      await until(async () => (await alertNames(n3)).includes('Before'));
      const lives = await refused(site.options('n9', '--standalone'));
      expect(lives.stderr).toContain('this data directory has none');
      await n3.kill('SIGTERM');
      const guarded = await refused(site.options('n3', '--standalone'));
      expect(guarded.stderr).toContain('this one is available');
      await Promise.all([n1, n2].map((daemon) => daemon.kill('SIGKILL')));

      const alone = await site.start('n3', '--standalone', '--peer', n3.addresses.peer);
      await until(() => isReady(alone));
      expect(await alertNames(alone)).toEqual(['Before']);
      expect(
        alone.log.some((line) => line.includes('any entries that other members committed after')),
      ).toBe(true);
      await until(async () => {
        const { events } = (await alone.get('/tocsin/v1/audit')) as Audit;
        const [last] = events;
        return last?.action === 'forceNewCluster' && last.actor?.name === 'n3';
      });
      await alone.kill('SIGKILL');
      const again = await site.start('n3', '--standalone', '--peer', n3.addresses.peer);
      await until(() => isReady(again));

      // It has the survivor's address, and gets the answer that the cluster was recovered without
      // it.
      const old = await refused(site.options('n1'));
      expect(old.code).toBe(1);
      expect(old.stderr).toContain('start it with an empty data directory and --join');
      await rm(site.dataDir('n1'), { recursive: true });
      const back = await site.start('n1', '--join', again.addresses.peer);
      await together([again, back]);
      expect(await alertNames(back)).toEqual(['Before']);
      const defined = await back.getWhenReady('/tocsin/v1/checks/Defined');
      expect(defined).toMatchObject({ owner: 'api', version });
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

  it(
    'etcd is not reachable yet, and then has wrong entries: the nodes listen, wait, and form the cluster nevertheless',
    async () => {
      const etcd = await Etcd.unstarted();
      const site = await Site.open();
      const flags = ['--etcd', etcd.url, '--cluster', 'prod'];
      const n1 = await site.start('n1', ...flags);
      const n2 = await site.start('n2', ...flags);
      expect(await isReady(n1)).toBe(false);
      expect(await members(n1)).toMatchObject([{ name: 'n1', role: 'learner' }]);
      const early = await n1.post('/api/v2/alerts', [{ labels: { alertname: 'Early' } }]);
      expect(early.status).toBe(503);
      expect(await early.json()).toContain('waiting to join a cluster');

      await etcd.start();
      const ghost = { nodeId: 'ghost', name: 'ghost', peerAddress: n1.addresses.http };
      await etcd.client
        .put('/tocsin/prod/members/ghost')
        .value(JSON.stringify({ ...ghost, httpAddress: 'x:1' }));
      await etcd.client.put('/tocsin/prod/members/junk').value('{{{');
      await together([n1, n2]);
      await push([n2], 'Fine');
    },
    PATIENCE_MS,
  );

  it('clusters of two names share an etcd and do not see each other', async () => {
    const etcd = await Etcd.start();
    const site = await Site.open();
    const blue = await site.start('blue', '--etcd', etcd.url, '--cluster', 'blue');
    const green = await site.start('green', '--etcd', etcd.url, '--cluster', 'green');
    await until(async () => (await isReady(blue)) && (await isReady(green)));
    expect(await members(blue)).toHaveLength(1);
    expect(await members(green)).toHaveLength(1);
  });
});
