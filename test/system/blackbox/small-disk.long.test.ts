/** A node with the default retention on a small file system of its own, which only root can mount. */

import { copyFile, readdir, rm, statfs, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { notificationsFor, PATIENCE_MS, push, Site, statusOf } from './cluster/site.ts';
import { start, until, type Daemon } from './program.ts';
import { canMount, mountDisk } from './small-disk.ts';

const DISK_BYTES = 100e6;

async function nodeOnSmallDisk() {
  const site = await Site.open();
  const disk = await mountDisk(site.folder, DISK_BYTES);
  const options = site.options('n1', '--backup-dir', `${disk}/backups`);
  const startNode = () => start({ ...options, dataDir: `${disk}/data` });
  const expectPage = async (node: Daemon, name: string) => {
    await push([node], name);
    await until(() => notificationsFor(site.receiver, name).length > 0);
  };
  const freeBytes = () => statfs(disk).then(({ bavail, bsize }) => bavail * bsize);
  return { disk, expectPage, freeBytes, startNode };
}

async function troubleOf(node: Daemon) {
  const { troubles = [] } = await statusOf(node);
  return troubles.find(({ kind }) => kind === 'disk-space');
}

/** Returns carbon lines whose values cannot be compressed. */
function noise(count: number): string {
  return Array.from({ length: count }, (_, i) => `noise.s${i % 500} ${Math.random()} -1\n`).join(
    '',
  );
}

async function sendReadings(node: Daemon, count: number): Promise<number> {
  const init = { method: 'POST', headers: { 'content-type': 'text/plain' }, body: noise(count) };
  const answer = await fetch(node.url('/tocsin/v1/observations'), init);
  await answer.text();
  return answer.status;
}

test.runIf(canMount)(
  'a node writes more than its disk holds, says so before it deletes, and still pages',
  { timeout: 3 * PATIENCE_MS },
  async () => {
    const { disk, expectPage, freeBytes, startNode } = await nodeOnSmallDisk();
    const first = await startNode();
    const { file } = JSON.parse(await first.logged('backup written'));
    await first.kill('SIGTERM');
    const newest = file.replace(/-1\.backup$/, '-2.backup');
    await copyFile(file, newest);
    const node = await startNode();
    const count = (text: string) => node.log.filter((line) => line.includes(text)).length;

    while ((await freeBytes()) > 0.14 * DISK_BYTES) await sendReadings(node, 50_000);
    await node.logged('lacks disk space');
    expect([count('older backup deleted'), count('old log segments deleted')]).toEqual([0, 0]);

    const lines = noise(100_000);
    while (count('old log segments deleted') < 3) await node.carbon(lines);

    const order = ['older backup deleted', 'old log segments deleted'];
    const lineNumbers = order.map((text) => node.log.findIndex((line) => line.includes(text)));
    expect(lineNumbers).not.toContain(-1);
    expect(lineNumbers).toEqual(lineNumbers.toSorted((a, b) => a - b));
    expect((await readdir(`${disk}/backups`)).map((name) => `${disk}/backups/${name}`)).toEqual([
      newest,
    ]);
    expect(await readdir(`${disk}/data/journal`)).not.toEqual([]);
    await expectPage(node, 'AfterTheFlood');
    expect(await node.kill('SIGTERM')).toBe(0);
    await expectPage(await startNode(), 'AfterTheRestart');
  },
);

test.runIf(canMount)(
  'another program fills the disk: the node rejects readings, keeps its log, and still pages',
  { timeout: PATIENCE_MS },
  async () => {
    const { disk, expectPage, freeBytes, startNode } = await nodeOnSmallDisk();
    const first = await startNode();
    const segments = async () =>
      (await readdir(`${disk}/data/log`)).filter((name) => /^\d/.test(name));
    while ((await segments()).length < 3) expect(await sendReadings(first, 10_000)).toBe(200);
    await first.kill('SIGTERM');

    // This leaves less room than the compression of one segment needs.
    await writeFile(`${disk}/filler`, Buffer.alloc((await freeBytes()) - 600_000));
    const before = await segments();
    const node = await startNode();
    await until(async () => (await troubleOf(node))?.isCritical === true);
    expect(await sendReadings(node, 10)).toBe(503);
    expect((await troubleOf(node)).consequence).toContain('rejects readings');
    await node.logged('lacks disk space');
    await expectPage(node, 'OnAFullDisk');
    expect(await segments()).toEqual(expect.arrayContaining(before));

    await rm(`${disk}/filler`);
    await until(async () => (await troubleOf(node)) === undefined);
    expect(await sendReadings(node, 10)).toBe(200);
  },
);
