/**
 * Writes the key that a backup request must present. The key is new at each start, and only the owner of the data
 * directory can read it.
 */

import { randomBytes } from 'node:crypto';
import { open, rename } from 'node:fs/promises';
import path from 'node:path';
import { BACKUP_KEY_FILE } from '../../api/backup-key.ts';
import type { BackupKey } from '../../http/modules.ts';

/** Rejects with the file system's error if the key cannot be written. */
export async function writeBackupKey(dataDirectory: string): Promise<BackupKey> {
  const file = path.resolve(dataDirectory, BACKUP_KEY_FILE);
  const value = randomBytes(32).toString('hex');
  // Write a new file and rename it, so that it has the right mode whatever the mode of an older key file.
  const next = await open(`${file}.new`, 'w', 0o600);
  try {
    await next.writeFile(`${value}\n`);
  } finally {
    await next.close();
  }
  await rename(`${file}.new`, file);
  return { file, value };
}
