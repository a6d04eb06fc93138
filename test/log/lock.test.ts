/** Two daemons on one data directory, and one that was killed. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { lockDataDirectory } from '../../src/io/storage/snapshots/leveldb/lock.ts';

const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-lock-'));
const children: ChildProcess[] = [];
afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await rm(folder, { recursive: true });
});

test('the second one is refused, with the process that uses the directory, until the first one stops', async () => {
  const first = await lockDataDirectory(path.join(folder, 'a'));
  if (!first.ok) throw new Error(first.message);
  const second = await lockDataDirectory(path.join(folder, 'a'));
  expect(second).toMatchObject({ ok: false, code: 'in-use' });
  expect(!second.ok && second.message).toContain(`process ${process.pid} on `);
  await first.lock.release();
  const third = await lockDataDirectory(path.join(folder, 'a'));
  expect(third.ok).toBe(true);
  if (third.ok) await third.lock.release();
});

test('the lock of another process is respected, and ends with `kill -9`', async () => {
  const directory = path.join(folder, 'b');
  const holder = await holdInAnotherProcess(directory);
  expect(await lockDataDirectory(directory)).toMatchObject({ ok: false, code: 'in-use' });
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  const taken = await lockDataDirectory(directory);
  expect(taken.ok).toBe(true);
  if (taken.ok) await taken.lock.release();
});

test('a damaged lock folder is repaired, and the lock still keeps a second node out', async () => {
  const directory = path.join(folder, 'c');
  const first = await lockDataDirectory(directory);
  if (first.ok) await first.lock.release();
  await writeFile(path.join(directory, 'lock', 'CURRENT'), 'nonsense\n');
  const second = await lockDataDirectory(directory);
  expect(second.ok).toBe(true);
  expect((await lockDataDirectory(directory)).ok).toBe(false);
  if (second.ok) await second.lock.release();
});

test.runIf(existsSync('/proc/self'))(
  'a folder in which no other can be created is refused at once',
  async () => {
    const refused = await lockDataDirectory('/proc/tocsin/data');
    expect(refused).toMatchObject({ ok: false, code: 'unusable' });
    expect(!refused.ok && refused.message).toContain('--data-dir');
  },
);

test.runIf(existsSync('/dev/full'))(
  'on a full disk, the refusal says to free some space, and does not blame the lock',
  async () => {
    const directory = path.join(folder, 'd');
    await mkdir(path.join(directory, 'lock'), { recursive: true });
    // LevelDB writes this file first, and each write to /dev/full fails as on a full disk.
    await symlink('/dev/full', path.join(directory, 'lock', 'MANIFEST-000001'));

    const refused = await lockDataDirectory(directory);

    expect(!refused.ok && refused.message).toMatch(
      /No space left on device\. Free some space on that disk, and try again\.$/,
    );
  },
);

/** The child takes the lock in the same way: by opening the same LevelDB folder. */
async function holdInAnotherProcess(directory: string): Promise<ChildProcess> {
  const first = await lockDataDirectory(directory);
  if (first.ok) await first.lock.release();
  const program = `
    import { Level } from 'level';
    const db = new Level(${JSON.stringify(path.join(directory, 'lock'))});
    await db.open();
    console.log('held');
    // A database that is collected as garbage gives up its lock.
    setInterval(() => db, 60_000);`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  await once(child.stdout, 'data');
  return child;
}
