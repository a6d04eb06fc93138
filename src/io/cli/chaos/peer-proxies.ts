/**
 * Creates network partitions without privileges, by means of proxies. The peer port of each member is on a
 * second loopback address, and the other members connect to a proxy on 127.0.0.1. Each proxied connection can be held or cut.
 *
 * The proxy learns which member is dialling from the first bytes of a connection, which contain its name. Held bytes
 * are delivered when the partition ends, as in a network that retransmits lost packets.
 */

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

/**
 * The address on which the members' peer ports listen behind the proxies. On Linux all of 127.0.0.0/8 is local; on other
 * systems this address must be added first.
 */
export const HIDDEN_HOST = '127.0.0.2';

/** How a link is broken. `held` delays all data until the link is healed. `cut` closes existing and new connections. */
export type LinkFault = 'held' | 'cut';

interface Connection {
  readonly to: string;
  /** The name of the dialling member. Empty until the first bytes have arrived. */
  from: string;
  /** The socket from the dialling member, followed by the socket to the dialled member once that is opened. */
  readonly ends: Socket[];
  /** Opens the socket to the dialled member if a partition postponed that. Otherwise does nothing. */
  dial: () => void;
}

const NOTHING = (): void => undefined;

export class PeerProxies {
  /** The name of the member behind each proxy, by port. */
  readonly #names = new Map<number, string>();
  readonly #servers: Server[] = [];
  readonly #connections = new Set<Connection>();
  /** The broken links. The key is `FROM>TO`, with the names of two members. */
  readonly #broken = new Map<string, LinkFault>();

  /**
   * Opens the proxy of a member whose peer port is `port` of {@link HIDDEN_HOST}. If that proxy is already open, the
   * member takes it over from the member that it replaces.
   */
  async open(name: string, port: number): Promise<void> {
    const isOpen = this.#names.has(port);
    this.#names.set(port, name);
    if (isOpen) return;
    const server = createServer({ noDelay: true }, (socket) => this.#accept(socket, port));
    this.#servers.push(server);
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
  }

  break(from: string, to: string, how: LinkFault): void {
    this.#broken.set(`${from}>${to}`, how);
    for (const connection of this.#connections) this.#enforce(connection);
  }

  heal(): void {
    this.#broken.clear();
    for (const { dial, ends } of this.#connections) {
      dial();
      for (const socket of ends) socket.resume();
    }
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const connection of this.#connections) end(connection);
  }

  #accept(socket: Socket, port: number): void {
    const to = this.#names.get(port) ?? '';
    const connection: Connection = { to, from: '', ends: [socket], dial: NOTHING };
    this.#connections.add(connection);
    const over = (): void => {
      this.#connections.delete(connection);
      end(connection);
    };
    socket.on('error', over).on('close', over);
    socket.once('data', (first) => {
      socket.pause();
      // Try long names first, because `node10` contains `node1`.
      const names = [...this.#names.values()].toSorted((a, b) => b.length - a.length);
      connection.from = names.find((name) => first.includes(name)) ?? '';
      connection.dial = () => {
        connection.dial = NOTHING;
        const member = connect({ host: HIDDEN_HOST, port, noDelay: true });
        member.on('error', over).on('close', over);
        connection.ends.push(member);
        member.write(first);
        socket.pipe(member).pipe(socket);
      };
      if (this.#faultOf(connection) === undefined) connection.dial();
      else this.#enforce(connection);
    });
  }

  #faultOf({ from, to }: Connection): LinkFault | undefined {
    return this.#broken.get(`${from}>${to}`);
  }

  #enforce(connection: Connection): void {
    const broken = this.#faultOf(connection);
    if (broken === 'cut') end(connection);
    if (broken === 'held') for (const socket of connection.ends) socket.pause();
  }
}

function end({ ends }: Connection): void {
  for (const socket of ends) socket.destroy();
}
