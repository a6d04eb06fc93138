/** A disk that is really full: a small file system of its own, which only root can mount. */

import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { Ballast } from '../../../src/io/storage/disk/ballast.ts';
import { createRealDisk } from '../../../src/io/storage/disk/real-disk.ts';
import { thorough } from '../../support/thorough.ts';
import { notificationsFor, push, Site, statusOf } from './cluster/site.ts';
import { command, configFile, refused, scratch, start, until, type Daemon } from './program.ts';
import { canMount, mountDisk } from './small-disk.ts';

it.runIf(canMount)(
  'the disk fills up: the node exits with 6, and all that it acknowledged is there',
  async () => {
    const folder = await scratch();
    const disk = await mountDisk(folder, 2 * 1024 * 1024);
    const config = await configFile(folder, 'route: {receiver: x}\nreceivers: [{name: x}]\n');
    const before = await start({ config, dataDir: `${disk}/data` });
    // At `exit` the last lines of the log may still be in the pipe.
    const ended = new Promise((resolve) => before.process.once('close', resolve));
    const answered = await pushUntilRefused(before);
    expect(answered.length).toBeGreaterThan(10);
    expect(await ended).toBe(6);
    // LevelDB words it differently, and its write comes first if a snapshot is due, as in each new minute.
    expect(before.log.join('\n')).toMatch(/ENOSPC|No space left on device/);

    await command('mount', '-o', 'remount,size=64m', disk);
    const after = await start({ config, dataDir: `${disk}/data` });
    const alerts = (await after.get('/api/v2/alerts')) as { labels: { alertname: string } }[];
    const names = new Set(alerts.map(({ labels }) => labels.alertname));
    expect(answered.filter((name) => !names.has(name))).toEqual([]);
  },
);

it.runIf(canMount)(
  'a program takes every free byte: the node pages, also after a restart',
  async () => {
    const site = await Site.open();
    const disk = await mountDisk(site.folder, 100e6);
    const startNode = () => start({ ...site.options('n1'), dataDir: `${disk}/data` });
    const fill = () => command('sh', '-c', `cat /dev/zero >> ${disk}/filler`);
    const expectPages = async (node: Daemon, round: string) => {
      for (let i = 0; i < 5; i++) {
        await fill();
        await push([node], `${round}${i}`);
        await until(() => notificationsFor(site.receiver, `${round}${i}`).length > 0);
      }
    };
    const first = await startNode();
    await until(() => statSync(`${disk}/data/ballast`, { throwIfNoEntry: false })?.size > 999_000);

    await expectPages(first, 'Before');
    await until(async () => (await statusOf(first)).troubles?.some(({ isCritical }) => isCritical));
    await first.kill('SIGKILL');
    await fill();
    await expectPages(await startNode(), 'After');
  },
);

// A full XFS refuses even an empty file, such as a new segment of the log. A tmpfs refuses it only for lack of inodes.
it.runIf(canMount)('the creation of a file fails only when the ballast is used up', async () => {
  const directory = await mountDisk(await scratch(), 2e6);
  await writeFile(`${directory}/ballast`, Buffer.alloc(1e6));
  await command('mount', '-o', 'remount,nr_inodes=2', directory);
  const disk = await createRealDisk({ directory, ballast: new Ballast(directory) });

  await expect(disk.create('segment')).rejects.toThrow('ENOSPC');
  expect(statSync(`${directory}/ballast`).size).toBe(0);
});

it.runIf(canMount)('a first start on a full disk ends with 6 and says which disk', async () => {
  const folder = await scratch();
  const disk = await mountDisk(folder, 256 * 1024);
  const config = await configFile(folder, 'route: {receiver: x}\nreceivers: [{name: x}]\n');
  for (const left of thorough([0, 4, 8, 12], [0, 12])) {
    await rm(`${disk}/data`, { recursive: true, force: true });
    await command('sh', '-c', `head -c ${(256 - left) * 1024} /dev/zero > ${disk}/filler`);
    const { code, stderr } = await refused({ config, dataDir: `${disk}/data` });

    expect(stderr, `${left} kB left`).not.toMatch(/^\s+at /m);
    expect(code, `${left} kB left: ${stderr}`).toBe(6);
  }
});

/** Pushes until the answer is not 200; returns the names of the alerts that were acknowledged. */
async function pushUntilRefused(daemon: Daemon): Promise<readonly string[]> {
  const answered: string[] = [];
  for (let i = 0; ; i++) {
    const alertname = `A${i}`;
    const annotations = { text: randomBytes(4_000).toString('hex') };
    const answer = await daemon
      .post('/api/v2/alerts', [{ labels: { alertname }, annotations }])
      .catch(() => null);
    if (answer?.status !== 200) return answered;
    answered.push(alertname);
  }
}
