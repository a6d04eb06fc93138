/** Writes the key that a request for a backup must have, new at each start, for the owner of the data alone. */

import { randomBytes } from 'node:crypto';
import { open, rename } from 'node:fs/promises';
import path from 'node:path';
import { BACKUP_KEY_FILE } from '../../api/backup-key.ts';
import type { BackupKey } from '../../http/modules.ts';

/** Rejects with the error of the disk. */
export async function writeBackupKey(dataDirectory: string): Promise<BackupKey> {
  const file = path.resolve(dataDirectory, BACKUP_KEY_FILE);
  const value = randomBytes(32).toString('hex');
  // A new file has the right mode, whatever mode an older file of the same name has.
  const next = await open(`${file}.new`, 'w', 0o600);
  try {
    await next.writeFile(`${value}\n`);
  } finally {
    await next.close();
  }
  await rename(`${file}.new`, file);
  return { file, value };
}
