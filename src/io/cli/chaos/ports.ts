/**
 * Finds free ports for the members of `tocsin chaos`, and for the inbox of the sample. The ports lie below the system's
 * range for outgoing connections. Otherwise an outgoing connection could take a port while its owner is down.
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Random } from '#base/ports/system.ts';

const FIRST_PORT = 10_000;
const LAST_PORT = 30_000;
const TRIES_MAX = 1_000;

/** Returns `count` ports that are free on every one of `hosts`, and are not `reserved`. */
export async function freePorts(
  count: number,
  hosts: readonly string[],
  random: Pick<Random, 'next'>,
  reserved: readonly number[],
): Promise<readonly number[]> {
  const ports = new Set<number>();
  for (let tries = 0; ports.size < count; tries++) {
    if (tries === TRIES_MAX) throw new Error('there are no free ports on 127.0.0.1');
    const port = FIRST_PORT + Math.floor(random.next() * (LAST_PORT - FIRST_PORT));
    const free = await Promise.all(hosts.map((host) => canListen(host, port)));
    if (free.every(Boolean) && !reserved.includes(port)) ports.add(port);
  }
  return [...ports];
}

/**
 * Returns whether the process can listen on an address. With port 0, this tests whether the host is an address of this
 * machine.
 */
export async function canListen(host: string, port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen(port, host);
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
