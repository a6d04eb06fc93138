/** Gives a test a small file system of its own, which only root can mount. */

import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { command } from './program.ts';

export const canMount = await mayMount();

/** Mounts a file system of this size in `folder` until the test ends, and returns its path. */
export async function mountDisk(folder: string, bytes: number): Promise<string> {
  const disk = path.join(folder, 'disk');
  await mkdir(disk);
  // Without the mount, the test would fill the machine's own disk.
  const mounted = await command('mount', '-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', disk);
  expect(mounted).toMatchObject({ code: 0 });
  onTestFinished(async () => {
    await command('umount', '-l', disk);
  });
  return disk;
}

async function mayMount(): Promise<boolean> {
  const probe = path.join('/tmp', `tocsin-mount-${process.pid}`);
  await mkdir(probe, { recursive: true });
  const mounted =
    (await command('mount', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', probe)).code === 0;
  if (mounted) await command('umount', '-l', probe);
  await command('rmdir', probe);
  return mounted;
}
