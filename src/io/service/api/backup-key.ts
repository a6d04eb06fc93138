/**
 * The backup key, with which a client proves that it runs on the node's machine as a user who may read the data
 * directory.
 *
 * A loopback address would not prove this. Behind a reverse proxy on the same machine, every remote client has a
 * loopback address, and by default nginx adds no header that reveals the proxy.
 */

/** The request header that carries the content of the key file. */
export const BACKUP_KEY_HEADER = 'Tocsin-Backup-Key';

/** The response header that names the key file when a request is refused. A path outside of Latin-1 is a `file:` URL. */
export const BACKUP_KEY_FILE_HEADER = 'Tocsin-Backup-Key-File';

/** The name of the key file in the data directory. */
export const BACKUP_KEY_FILE = 'backup.key';
