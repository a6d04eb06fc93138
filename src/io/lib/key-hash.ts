/** The hash by which the key of a heartbeat is stored and found. The time of a look-up by hash reveals nothing of a key. */

import { createHash } from 'node:crypto';

export function keyHashOf(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}
