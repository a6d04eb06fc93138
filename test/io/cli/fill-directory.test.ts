/** `restore` and `export` fill a directory completely or not at all, and need only that directory. */

import { cp, lstat, mkdir, readdir, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { fillDirectory } from '../../../src/io/cli/shared/fill-directory.ts';
import { openStorage } from '../../../src/io/daemon/app/data/storage.ts';
import { SYSTEM_PORTS } from '../../../src/io/daemon/app/process/system-ports.ts';
import { scratch } from '../../system/blackbox/program.ts';

const writeLog = (folder: string) => writeFile(path.join(folder, 'log'), 'new');

it('fills a volume through a link, keeps lost+found, and writes nothing beside the volume', async () => {
  const parent = await scratch();
  const volume = path.join(parent, 'volume');
  const link = path.join(parent, 'link');
  await mkdir(path.join(volume, 'lost+found'), { recursive: true, mode: 0o755 });
  await symlink(volume, link);
  const { ino } = await stat(volume);

  await fillDirectory(link, async (folder) => {
    await writeLog(folder);
    expect(await readdir(parent)).toEqual(['link', 'volume']);
  });

  expect(await readdir(volume)).toEqual(['log', 'lost+found']);
  expect((await lstat(link)).isSymbolicLink()).toBe(true);
  // A mount point cannot be replaced, so the directory must be the same one.
  expect(await stat(volume)).toMatchObject({ ino, mode: 0o40700 });
});

it('leaves a directory as it was after a failure', async () => {
  const parent = await scratch();
  await mkdir(path.join(parent, 'volume/lost+found'), { recursive: true });
  const fail = (folder: string) => writeLog(folder).then(() => Promise.reject(new Error('full')));

  for (const name of ['volume', 'missing'])
    await expect(fillDirectory(path.join(parent, name), fail)).rejects.toThrow('full');

  expect(await readdir(parent, { recursive: true })).toEqual(['volume', 'volume/lost+found']);
});

it.each(['writing', 'moving'])(
  'starts no node after a kill while %s, and can be repeated',
  async (step) => {
    const first = await scratch();
    const killed = await scratch();
    await fillDirectory(first, async (folder) => {
      await writeLog(folder);
      await cp(first, killed, { recursive: true });
    });
    if (step === 'moving') {
      await writeFile(path.join(killed, 'tocsin.unfinished'), 'journal\nlog');
      await mkdir(path.join(killed, 'journal'));
    }

    expect(await openStorage(killed, { ...SYSTEM_PORTS, logger: console })).toMatchObject({
      ok: false,
      exit: 5,
      message: expect.stringContaining('Run that command again'),
    });
    await fillDirectory(killed, writeLog);

    expect(await readdir(killed)).toEqual(['log']);
  },
);

it.each(['node.json', 'lock/notes'])('never deletes %s, which it did not write', async (name) => {
  const directory = await scratch();
  await mkdir(path.join(directory, 'lock'));
  await writeFile(path.join(directory, 'tocsin.unfinished'), '');
  await writeFile(path.join(directory, name), '');

  await expect(fillDirectory(directory, writeLog)).rejects.toThrow('is not empty, because it has');

  expect(await readdir(directory, { recursive: true })).toContain(name);
});

it('refuses a second command while the first command writes', async () => {
  const directory = await scratch();

  await fillDirectory(directory, async (folder) => {
    await writeLog(folder);
    await expect(fillDirectory(directory, writeLog)).rejects.toMatchObject({ exit: 7 });
  });

  expect(await readdir(directory)).toEqual(['log']);
});
