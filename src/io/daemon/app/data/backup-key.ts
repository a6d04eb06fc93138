/**
 * Writes the key that a backup request must present. The key is new at each start, and only the owner of the data
 * directory can read it.
 */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { replaceFile } from '../../../base/lib/durable-files.ts';
import { BACKUP_KEY_FILE } from '../../../service/api/backup-key.ts';
import type { BackupKey } from '../../http/modules.ts';

/** Rejects with the file system's error if the key cannot be written. */
export async function writeBackupKey(dataDirectory: string): Promise<BackupKey> {
  const file = path.resolve(dataDirectory, BACKUP_KEY_FILE);
  const value = randomBytes(32).toString('hex');
  await replaceFile(file, `${value}\n`);
  return { file, value };
}
