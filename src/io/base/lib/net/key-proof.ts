/**
 * The proof with which a server shows that a backup key is its own key. Without the proof, any server on loopback could
 * name the key file of a node, and would receive the credential of an admin.
 */

import { createHmac } from 'node:crypto';

/** The response header with the proof. It accompanies the path of the key file. */
export const KEY_PROOF_HEADER = 'Tocsin-Backup-Key-Proof';

/** `address` and `port` are the server's end of the connection, so a proof that a proxy passes on is invalid. */
export function keyProof(key: string, address = '', port = 0): string {
  const server = `${address.replace(/^::ffff:/, '')} ${port}`;
  return createHmac('sha256', key).update(server).digest('hex');
}
