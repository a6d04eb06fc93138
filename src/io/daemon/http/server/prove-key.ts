/** Adds the proof that this node has the backup key to each response that names the key file. */

import type { MiddlewareHandler } from 'hono';
import { KEY_PROOF_HEADER, keyProof } from '../../../base/lib/net/key-proof.ts';
import { BACKUP_KEY_FILE_HEADER } from '../../../service/api/backup-key.ts';
import type { HttpEnv } from '../env.ts';
import type { BackupKey } from '../modules.ts';

export function proveKey(key: BackupKey): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    await next();
    if (c.res.ok || !c.res.headers.has(BACKUP_KEY_FILE_HEADER)) return;
    const { localAddress, localPort } = c.env.incoming.socket;
    c.header(KEY_PROOF_HEADER, keyProof(key.value, localAddress, localPort));
  };
}
