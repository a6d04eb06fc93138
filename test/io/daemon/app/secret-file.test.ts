/** The file of the secret of a cluster while a node runs. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { readSecretFile, SecretFile } from '../../../../src/io/daemon/app/cluster/secret-file.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { temporaryFolder } from '../../cli/recording.ts';

const SILENT = { error() {}, warn() {}, info() {}, debug() {} };
const SECRET = '0123456789abcdef'.repeat(4);

it('a file that cannot be used is a failed reload until it is repaired', async () => {
  const file = path.join(await temporaryFolder(), 'secret');
  const clock = new HandClock(0);
  const secret = new SecretFile({ file, secrets: [SECRET], clock, logger: SILENT, onChange() {} });

  await secret.reload();
  expect(secret.failedReload).toMatchObject({ file: 'cluster-secret-file', result: 'refused' });

  await writeFile(file, SECRET);
  await secret.reload();
  expect(secret.failedReload).toBeNull();
});

const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

it.each([
  ['a byte order mark', Buffer.from(`\uFEFF${SECRET}\r\n`), [SECRET]],
  ['UTF-16, as PowerShell writes it', utf16(`${SECRET}\r\n`), [SECRET]],
  ['UTF-16 without a line break', utf16(SECRET), [SECRET]],
  ['bytes that are no text', Buffer.from(`${SECRET}\xf6`, 'latin1'), [`${SECRET}\uFFFD`]],
])('a file with %s is read', async (_, bytes, secrets) => {
  const file = path.join(await temporaryFolder(), 'secret');
  await writeFile(file, bytes);

  expect(await readSecretFile(file)).toEqual(secrets);
});

it('a file in UTF-16 without a byte order mark is refused with its place and a fix', async () => {
  const file = path.join(await temporaryFolder(), 'secret');
  await writeFile(file, `${SECRET}\r\n`, 'utf16le');

  await expect(readSecretFile(file)).rejects.toThrow(/secret:1:2: is not UTF-8.*hint: save it/);
});
