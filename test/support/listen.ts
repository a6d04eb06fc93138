/** Ports for servers in the process of a test. */

import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';

const used = new Set<number>();

/**
 * Listens on a port of 127.0.0.1 that no earlier call has given: the HTTP client remembers tokens and slow receivers by
 * their address, for the whole process.
 */
export async function listenOnNewPort(server: Server): Promise<number> {
  for (;;) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    if (!used.has(port)) {
      used.add(port);
      return port;
    }
    await once(server.close(), 'close');
  }
}
