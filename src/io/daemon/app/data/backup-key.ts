/**
 * Writes the key that a backup request must present. The key is new at each start, and only the owner of the data
 * directory can read it.
 */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { replaceFile } from '#base/lib/durable-files.ts';
import { BACKUP_KEY_FILE } from '#service/api/backup-key.ts';
import type { BackupKey } from '../../http/modules.ts';

/**
 * The key of a node with `--accounts` is the credential of an admin, and begins with these digits. `tocsin backup` of 0.7.0
 * sends any other key without asking the server for a proof. Delete the prefix once 0.7.0 is no longer the last release.
 */
const ADMIN_KEY_PREFIX = 'acc0acc0';

/** Rejects with the file system's error if the key cannot be written. */
export async function writeBackupKey(
  dataDirectory: string,
  hasAccounts: boolean,
): Promise<BackupKey> {
  const file = path.resolve(dataDirectory, BACKUP_KEY_FILE);
  const prefix = hasAccounts ? ADMIN_KEY_PREFIX : '';
  const value = prefix + randomBytes(32).toString('hex').slice(prefix.length);
  await replaceFile(file, `${value}\n`);
  return { file, value };
}
