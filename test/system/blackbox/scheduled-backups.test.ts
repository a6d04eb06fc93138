/** `--backup-dir` on real nodes: the way back after the loss of all disks, and disks that fail or hang. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, chown, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../support/ports.ts';
import { alertNames, notificationsFor, PATIENCE_MS, push, Site, statusOf } from './cluster/site.ts';
import { inProcess } from './in-process.ts';
import { command, isReady, listening, PROGRAM, start, together, until } from './program.ts';

/** Root may write anywhere, so root runs the program as `nobody`. Any other user runs it as that user. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : null;

/** Creates a machine with the layout of the Debian package: the node's user may write to two directories only. */
async function debianMachine(root: string) {
  const directories = ['var/lib/tocsin', 'var/backups/tocsin'].map((name) => path.join(root, name));
  const parents = directories.map((directory) => path.dirname(directory));
  for (const directory of directories) {
    await mkdir(path.join(directory, 'lost+found'), { recursive: true });
    if (NOBODY !== null) await chown(directory, NOBODY.uid, NOBODY.gid);
  }
  for (const folder of [root, `${root}/var`]) await chmod(folder, 0o755);
  for (const parent of parents) await chmod(parent, 0o555);
  onTestFinished(async () => {
    for (const parent of parents) await chmod(parent, 0o755);
  });
  /** Runs a command line whose paths below /var belong to this machine. */
  const run = (line: string, env = {}) => {
    const [program = '', ...main] = PROGRAM;
    const args = line.replaceAll(' /var/', ` ${root}/var/`).split(' ').slice(1);
    const child = spawn(program, [...main, ...args], {
      ...NOBODY,
      cwd: root,
      env: { ...process.env, ...env },
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    return child;
  };
  return { backups: directories[1], data: directories[0], root, run };
}

async function lineOf(file: string, pattern: RegExp): Promise<string> {
  return pattern.exec(await readFile(file, 'utf8'))?.[1] ?? `no ${pattern} in ${file}`;
}

test(
  'an unprivileged user loses all disks, and gets a ready cluster from a scheduled backup',
  { timeout: PATIENCE_MS },
  async ({ skip }) => {
    const probe = spawnSync(PROGRAM[0], [PROGRAM[1], '--version'], { ...NOBODY });
    if (NOBODY !== null && probe.status !== 0) skip('the user nobody cannot read this checkout');
    const site = await Site.open();
    await chmod(site.folder, 0o755);
    await chmod(site.config, 0o644);
    const execStart = await lineOf('packaging/debian/tocsin.service', /^ExecStart=(.*)/m);
    const backupDir = await lineOf(
      'packaging/debian/tocsin.service',
      /^Environment=TOCSIN_BACKUP_DIR=(.*)/m,
    );
    expect(await lineOf('packaging/debian/tocsin.service', /^ReadWritePaths=-(.*)/m)).toBe(
      backupDir,
    );
    const restore = await lineOf('docs/guides/storage.md', /^ *(tocsin restore .*)/m);
    const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const machines = await Promise.all(peers.map((_, i) => debianMachine(site.dataDir(`m${i}`))));
    const startService = (i: number, hasBackups: boolean) => {
      const { root, run } = machines[i];
      const args = `--name m${i} --http 127.0.0.1:0 --carbon 127.0.0.1:0 --peer ${peers[i]} --peers ${peers.join()}`;
      const line = execStart.replace('/etc/tocsin/tocsin.yml', site.config).replace('$ARGS', args);
      return listening(run(line, { TOCSIN_BACKUP_DIR: hasBackups ? root + backupDir : '' }), root);
    };
    const before = await Promise.all([0, 1, 2].map((i) => startService(i, false)));
    await together(before);
    await push(before, 'DiskFull');
    await until(() => notificationsFor(site.receiver, 'DiskFull').length > 0);

    // The operator switches the backups on for one member.
    await before[0].kill('SIGTERM');
    before[0] = await startService(0, true);
    const { file } = JSON.parse(await before[0].logged('backup written'));
    expect(await stat(file)).toMatchObject({
      mode: 0o100600,
      uid: NOBODY?.uid ?? process.getuid?.(),
    });
    const status = await inProcess('status', '--url', before[0].url(''));
    expect(status.stdout).toMatch(/LAST BACKUP\nm0 .*s ago\nm1 .*off\n/);
    const metrics = await (await fetch(before[0].url('/metrics'))).text();
    const { lastSuccessAt } = (await statusOf(before[0])).history.backup;
    expect(metrics).toContain(
      `\ntocsin_backup_last_success_timestamp_seconds ${Date.parse(lastSuccessAt) / 1000}\n`,
    );

    await Promise.all(before.map((daemon) => daemon.kill('SIGKILL')));
    for (const { data } of machines) {
      for (const name of await readdir(data))
        if (name !== 'lost+found') await rm(path.join(data, name), { recursive: true });
    }
    const listed = await inProcess('restore', machines[0].backups, machines[0].data);
    expect(listed).toMatchObject({ code: 1, stderr: expect.stringContaining(path.basename(file)) });
    const restoring = machines[0].run(restore.replace('FILE', path.basename(file)));
    expect(await once(restoring, 'exit')).toEqual([0, null]);
    const first = await startService(0, true);
    const after = [first, ...(await Promise.all([1, 2].map((i) => startService(i, false))))];

    await together(after);
    expect(await alertNames(after[2])).toEqual(['DiskFull']);
    await push(after, 'Later');
    await until(() => notificationsFor(site.receiver, 'Later').length > 0);
    expect(site.receiver.repeatedUnmarked()).toEqual([]);
    // The restored node has a new id, so it writes a backup at once, and leaves the old backup alone.
    await first.logged('backup written');
    expect(await readdir(machines[0].backups)).toHaveLength(3);
    expect(await readdir(machines[0].data)).toEqual(
      expect.arrayContaining(['journal', 'lost+found']),
    );
    expect(first.log.join()).not.toContain('permissions changed');
  },
);

test(
  'a directory that cannot be written is a trouble, and stops no page',
  { timeout: PATIENCE_MS },
  async () => {
    const site = await Site.open();
    const node = await site.start('n1', '--backup-dir', `${site.config}/backups`);

    await node.logged('backup failed');

    const { code, stdout } = await inProcess('status', '--url', node.url(''));
    expect(code).toBe(0);
    expect(stdout).toMatch(/^n1 cannot write a backup to .*ENOTDIR.*LAST BACKUP\nn1 .*none\n/s);
    const metrics = await (await fetch(node.url('/metrics'))).text();
    expect(metrics).toContain('\ntocsin_trouble{kind="backup-failed"} 1\n');
    expect(metrics).toContain('\ntocsin_backup_enabled 1\n');
    expect(metrics).toContain('\ntocsin_backup_last_success_timestamp_seconds 0\n');
    await push([node], 'Down');
    await until(() => notificationsFor(site.receiver, 'Down').length > 0);
  },
);

test(
  'a disk that hangs delays no page and no stop, and the next start writes the backup',
  { timeout: PATIENCE_MS },
  async () => {
    const site = await Site.open();
    const [backups, pipe, hangs] = ['backups', 'pipe', 'hangs'].map((name) => site.dataDir(name));
    await command('mkfifo', pipe);
    // Opening a pipe without a writer blocks a thread in the kernel, as a lost NFS server does. The only thread of the pool
    // is then gone, in whichever process has made the call.
    await writeFile(
      `${site.folder}/hang.cjs`,
      `const fs = require('node:fs/promises');
    const { open, writeFile } = fs;
    fs.open = async (file, ...rest) => {
      const handle = await open(file, ...rest);
      if (!String(file).startsWith(${JSON.stringify(backups)})) return handle;
      await writeFile(${JSON.stringify(hangs)}, '');
      return open(${JSON.stringify(pipe)}, 'r');
    };
    require('node:module').syncBuiltinESMExports();`,
    );
    const options = site.options('n1', '--backup-dir', backups);
    const env = { NODE_OPTIONS: `--require ${site.folder}/hang.cjs`, UV_THREADPOOL_SIZE: '1' };
    const node = await start({ ...options, env });
    await until(() => existsSync(hangs));

    await push([node], 'Down');
    await until(() => notificationsFor(site.receiver, 'Down').length > 0);
    expect(await isReady(node)).toBe(true);
    expect(await node.kill('SIGTERM')).toBe(0);
    expect(await readdir(backups)).toEqual([expect.stringContaining('.unfinished-')]);

    await (await start(options)).logged('backup written');
    expect(await readdir(backups)).toEqual([expect.stringMatching(/-1\.backup$/)]);
  },
);
