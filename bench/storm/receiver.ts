/**
 * A fast webhook that records the first notification of each group. Under {@link SLOW_PATH} it is slow, and records
 * nothing.
 */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Relative to the URL of the fast one. */
export const SLOW_PATH = 'slow';
const SLOW_MS = 5_000;

export class Receiver {
  readonly #server: Server;
  /** When each group was first notified, in ms of `performance.now`. */
  readonly groups = new Map<string, number>();
  requests = 0;
  /** Called when a group is heard of first. */
  onGroup: (groupKey: string) => void = () => undefined;

  private constructor(server: Server) {
    this.#server = server;
  }

  /** Answers after `delayMs`. */
  static async start(delayMs = 0): Promise<Receiver> {
    const server = createServer({ keepAliveTimeout: 60_000 });
    const receiver = new Receiver(server);
    server.on('request', (request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        if (request.url === `/${SLOW_PATH}`) {
          setTimeout(() => response.end(), SLOW_MS);
          return;
        }
        receiver.#heard(Buffer.concat(chunks));
        if (delayMs === 0) response.end();
        else setTimeout(() => response.end(), delayMs);
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  #heard(body: Buffer): void {
    const { groupKey } = JSON.parse(body.toString()) as { groupKey: string };
    this.requests++;
    if (this.groups.has(groupKey)) return;
    this.groups.set(groupKey, performance.now());
    this.onGroup(groupKey);
  }

  /** When the last group was first notified. */
  lastAt(): number {
    return Math.max(0, ...this.groups.values());
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
