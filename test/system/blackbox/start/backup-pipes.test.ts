/** `tocsin backup -` and `tocsin restore -`, by which a backup leaves and enters a container. */

import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { backupCommand } from '../../../../src/io/cli/client/backup.ts';
import { backupOf } from '../../../../src/io/storage/disk/backup-format.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { Captured, Leaving } from '../../../io/cli/recording.ts';
import { command, PROGRAM, scratch } from '../program.ts';

const BACKUP = await buffer(backupOf({ state: INITIAL_STATE, index: 7, term: 1, at: 1 }, 'c', []));

async function serving(bytes: Buffer): Promise<string> {
  const server = createServer((_, response) => response.end(bytes)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('a backup passes through a pipe unchanged, and leaves no other file', async () => {
  const folder = await scratch();
  const script = `cd "$0"; "$1" "$2" backup --url "$3" - | tee copy | "$1" "$2" restore - data`;
  const { code, stderr } = await command(
    'sh',
    '-c',
    script,
    folder,
    ...PROGRAM,
    await serving(BACKUP),
  );
  expect(stderr).toContain('stdout: cluster c up to entry 7');
  expect(stderr).toContain('data: cluster c~1 continues from entry 7');
  expect(stderr).toMatch(/^The backup is (about )?\d+ days old/m);
  expect([code, await readFile(`${folder}/copy`)]).toEqual([0, BACKUP]);
  expect((await readdir(folder)).toSorted()).toEqual(['copy', 'data']);
}, 60_000);

it.for([
  ['a truncated answer', BACKUP.subarray(0, -5), new Captured(), 4, 'not a complete backup'],
  ['a terminal', BACKUP, new Captured({ isTTY: true }), 2, 'without -t'],
  [
    'a reader that has gone',
    BACKUP,
    Object.assign(new Leaving(), { pieces: 1 }),
    6,
    'stdout cannot be written',
  ],
] as const)('backup - fails with %s', async ([, bytes, stdout, code, message]) => {
  const stderr = new Captured();
  const codes = [] as number[];
  stdout.on('error', () => undefined);
  const backup = backupCommand({ stdout, stderr, finish: (exit) => void codes.push(exit) });
  await backup.parseAsync(['--url', await serving(bytes), '-'], { from: 'user' });
  expect([codes, stderr.text]).toEqual([[code], expect.stringContaining(message)]);
});
