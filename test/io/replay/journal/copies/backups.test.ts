/** The journal travels in backups, and its damage never costs the state. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { inProcess } from '../../../../system/blackbox/in-process.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import { backupAt, damageDay, flipped, journalOf, rangesIn } from './days.ts';

async function restored(backup: Buffer) {
  const folder = await scratch();
  const dataDir = `${folder}/data`;
  await writeFile(`${folder}/backup`, backup);
  const { code, stderr } = await inProcess('restore', `${folder}/backup`, dataDir);
  const warnings = stderr.split('\n').filter((line) => line.startsWith('warning'));
  return { code, dataDir, warnings, ranges: await rangesIn(dataDir) };
}

it('a backup has the journal up to its own entry', async () => {
  const backup = await backupAt(await journalOf(3), 15);
  expect(await restored(backup)).toMatchObject({
    code: 0,
    warnings: [],
    ranges: ['1-10', '11-15'],
  });
});

it('a damaged file is left out of a backup, with warnings', async () => {
  const directory = await journalOf(3);
  await damageDay(directory, 1);
  expect(await restored(await backupAt(directory, 30))).toMatchObject({
    code: 0,
    warnings: [
      expect.stringContaining('11-20.journal'),
      expect.stringContaining('entries 11 to 20'),
    ],
    ranges: ['1-10', '21-30'],
  });
});

it.each<[string, (backup: Buffer, firstFile: number) => Buffer, readonly string[]]>([
  ['a flipped bit in a file', (backup, at) => flipped(backup, at), ['11-20', '21-30']],
  ['a wrong length of a frame', (backup, at) => flipped(backup, at - 5), []],
  ['a missing end', (backup) => backup.subarray(0, -20), ['1-10', '11-20']],
])('a restore survives %s of the journal', async (_, damage, ranges) => {
  const backup = await backupAt(await journalOf(3), 30);
  const result = await restored(damage(backup, backup.indexOf('TOCSINJ')));
  expect(result).toMatchObject({ code: 0, ranges });
  expect(result.warnings[0]).toMatch(/of the journal is not restored: .* at byte \d+/);
  expect(existsSync(`${result.dataDir}/node.json`)).toBe(true);
});

// These files are what users have stored. Never write them again.
it.each([1, 2])('the pinned backup of format %i is restored', async (format) => {
  const backup = await readFile(`${import.meta.dirname}/format-${format}.backup`);
  const { dataDir, ranges, ...result } = await restored(backup);
  expect(result).toEqual({ code: 0, warnings: [] });
  expect(ranges).toHaveLength(format - 1);
  expect((await inProcess('snapshot', 'show', dataDir)).stdout).toContain('DiskFull');
});
