/**
 * Hashes the secret key of a heartbeat. Only the hash is stored and looked up, so the duration of a lookup reveals
 * nothing about a key.
 */

import { createHash } from 'node:crypto';

export function keyHashOf(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}
