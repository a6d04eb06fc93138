/** A webhook that records its notifications. Under the path `/slow` it takes two seconds to answer. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Heard {
  /** In ms of `performance.now`. */
  readonly at: number;
  readonly receiver: string;
  readonly group: string;
  /** `firing a b, resolved c` */
  readonly text: string;
}

const SLOW_MS = 2_000;

interface Payload {
  readonly receiver: string;
  readonly groupKey: string;
  readonly alerts: readonly {
    readonly status: string;
    readonly labels: Readonly<Record<string, string>>;
  }[];
}

export class Sink {
  readonly #server: Server;
  readonly heard: Heard[] = [];

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(): Promise<Sink> {
    const server = createServer();
    const sink = new Sink(server);
    server.on('request', (request, response) => {
      const at = performance.now();
      void request.toArray().then((chunks: Buffer[]) => {
        sink.#write(at, JSON.parse(Buffer.concat(chunks).toString()) as Payload);
        setTimeout(() => response.end(), request.url === '/slow' ? SLOW_MS : 0);
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return sink;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  #write(at: number, { alerts, groupKey: group, receiver }: Payload): void {
    const texts = ['firing', 'resolved'].flatMap((status) => {
      const names = alerts
        .filter((alert) => alert.status === status)
        .map(({ labels }) => labels['instance'] ?? '');
      return names.length === 0 ? [] : [`${status} ${names.sort().join(' ')}`];
    });
    this.heard.push({ at, receiver, group, text: texts.join(', ') });
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
