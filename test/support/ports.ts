/**
 * Ports for programs that cannot choose their own, and for those that start again at the same address. A port that the
 * system has chosen may be given to another process while they do not listen.
 *
 * Promise: two workers of one run never get the same port, and a test file gets one again only after all its others.
 */

import { randomInt } from 'node:crypto';
import { canListen } from '../../src/io/cli/chaos/ports.ts';
import { WORKERS } from './workers.ts';

/** Above the ports of `tocsin chaos`, and below those that the system assigns. */
const FIRST_PORT = 30_000;
const PORTS = 2_768;
const PORTS_PER_WORKER = Math.floor(PORTS / WORKERS);
const WORKER = Number(process.env['VITEST_POOL_ID'] ?? 0) % WORKERS;

/** Begins anywhere, because two runs may share a machine. */
let next = randomInt(PORTS_PER_WORKER);

export async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORTS_PER_WORKER; tries++) {
    const port = FIRST_PORT + WORKER * PORTS_PER_WORKER + (next++ % PORTS_PER_WORKER);
    if (await canListen('127.0.0.1', port)) return port;
  }
  throw new Error('there are no free ports on 127.0.0.1');
}

export function freePorts(count: number): Promise<readonly number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}

/** A flag of a daemon, with an address that stays free while the daemon is down. */
export async function lasting(flag: '--peer' | '--http'): Promise<readonly string[]> {
  return [flag, `127.0.0.1:${await freePort()}`];
}
