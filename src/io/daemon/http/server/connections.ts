/**
 * Tracks all connections of the HTTP port, enforces the connection limits, and times out clients that stall.
 *
 * There are at most {@link HTTP_LIMITS.connections} connections, and at most {@link HTTP_LIMITS.connectionsPerAddress}
 * from one client. At a limit, the connection that has been idle longest is closed to admit a new one. A connection
 * with a request in progress is never closed for that reason.
 *
 * If no connection can be closed, the new one goes into a small reserve, which serves only probes, the leader lookup
 * and pushes. Every refused or closed connection is counted by reason.
 */

import type { Socket } from 'node:net';
import type { LogLimiter } from '#base/lib/log-limiter.ts';
import type { Clock } from '#base/ports/system.ts';
import type { HttpCounters } from '../counters.ts';
import { HTTP_LIMITS, type ClosingReason, type ConnectionLimits } from '../limits.ts';
import { networkOf, type TrustedProxies } from './client-address.ts';
import { Connection, Exchange, type Incoming, type Outgoing } from './exchange.ts';

export interface ConnectionModules {
  readonly clock: Pick<Clock, 'monotonicMs' | 'after'>;
  readonly counters: Pick<
    HttpCounters,
    'connectionClosed' | 'connectionRefused' | 'connectionsOpen'
  >;
  readonly trusted: TrustedProxies;
  readonly limitedLog: Pick<LogLimiter, 'warn'>;
}

const LOOK_EVERY_MS = 1_000;

/**
 * The property of a response that holds its exchange. A WeakMap would be slower: the exchange refers to the response, so
 * V8 would keep every request until the next full garbage collection.
 */
const EXCHANGE = Symbol('exchange');

interface WithExchange {
  [EXCHANGE]?: Exchange;
}

export class Connections {
  readonly #limits: ConnectionLimits;
  readonly #modules: ConnectionModules;
  readonly #open = new Set<Connection>();
  readonly #reserved = new Set<Connection>();
  /** The connections without a request in progress, longest idle first. */
  readonly #waiting = new Set<Connection>();
  /**
   * The number of connections of each client, for the per-address limit. Reserved connections and trusted proxies are
   * not counted.
   */
  readonly #byNetwork = new Map<string, number>();
  readonly #byEnds = new Map<string, Connection>();
  readonly #byUpper = new WeakMap<object, Connection>();
  #isLooking = false;

  constructor(limits: ConnectionLimits, modules: ConnectionModules) {
    this.#limits = limits;
    this.#modules = modules;
  }

  /** Registers a newly accepted socket. Returns false if the socket was refused and closed. */
  admit(raw: Socket, isHandshaking: boolean): boolean {
    const { clock, counters, trusted, limitedLog } = this.#modules;
    const { remoteAddress } = raw;
    const ends = endsOf(raw);
    if (remoteAddress === undefined || ends === null) {
      raw.destroy();
      return false;
    }
    const network = networkOf(remoteAddress);
    const isTrusted = trusted.has(remoteAddress);
    const isReserved = !this.#hasSpaceFor(isTrusted ? null : network);
    if (isReserved && !this.#freeReserved()) {
      counters.connectionRefused('reserve-full');
      limitedLog.warn('connection rejected: too many open connections', { address: remoteAddress });
      raw.destroy();
      return false;
    }
    const openedAtMs = clock.monotonicMs();
    const connection = new Connection({ raw, network, isTrusted, isReserved, openedAtMs });
    connection.isHandshaking = isHandshaking;
    this.#open.add(connection);
    this.#waiting.add(connection);
    this.#byEnds.set(ends, connection);
    this.#byUpper.set(raw, connection);
    if (isReserved) this.#reserved.add(connection);
    else if (!isTrusted) this.#byNetwork.set(network, (this.#byNetwork.get(network) ?? 0) + 1);
    counters.connectionsOpen(this.#open.size);
    raw.once('close', () => {
      this.#forget(connection);
      // Check first, because the client may have reconnected from the same port since this socket was destroyed.
      if (this.#byEnds.get(ends) === connection) this.#byEnds.delete(ends);
    });
    this.#lookLater();
    return true;
  }

  /**
   * Associates `upper`, a TLS socket or an HTTP/2 session, with the connection that underlies `socket`. Returns that
   * connection, or null if it is gone.
   */
  attach(upper: object, socket: Ends): Connection | null {
    const ends = endsOf(socket);
    const connection = ends === null ? undefined : this.#byEnds.get(ends);
    if (connection === undefined) return null;
    this.#byUpper.set(upper, connection);
    return connection;
  }

  /** Returns the connection of a socket or an HTTP/2 session, or null if it is closed. */
  of(upper: object | undefined): Connection | null {
    const connection = upper === undefined ? undefined : this.#byUpper.get(upper);
    return connection !== undefined && this.#open.has(connection) ? connection : null;
  }

  /** Starts the exchange for a new request. Returns null if its connection is already closed. */
  begin(incoming: Incoming, outgoing: Outgoing): Exchange | null {
    const isStream = 'stream' in incoming;
    const connection = this.of(isStream ? incoming.stream.session : incoming.socket);
    if (connection === null) return null;
    const exchange = new Exchange(
      connection,
      incoming,
      outgoing,
      this.#modules.clock.monotonicMs(),
    );
    (outgoing as WithExchange)[EXCHANGE] = exchange;
    this.#waiting.delete(connection);
    connection.hasSentRequest = true;
    exchange.onEnd(() => {
      if (connection.exchanges.size === 0 && this.#open.has(connection))
        this.#waiting.add(connection);
    });
    return exchange;
  }

  /** Returns the exchange that {@link begin} created for this response. */
  exchangeOf(outgoing: object): Exchange {
    const exchange = (outgoing as WithExchange)[EXCHANGE];
    if (exchange === undefined) throw new Error('response without an open connection');
    return exchange;
  }

  close(connection: Connection, reason: ClosingReason): void {
    if (!this.#open.has(connection)) return;
    this.#modules.counters.connectionClosed(reason);
    this.#forget(connection);
    connection.raw.destroy();
  }

  /** Aborts an exchange. With HTTP/2 only its stream is cancelled. With HTTP/1.1 the whole connection is closed. */
  cut(exchange: Exchange, reason: ClosingReason): void {
    if (exchange.isOver) return;
    if (exchange.stream === null) return this.close(exchange.connection, reason);
    this.#modules.counters.connectionClosed(reason);
    exchange.cancelStream();
    exchange.end();
  }

  /**
   * Whether a new connection fits within the limits, if necessary after closing an idle one. `network` is null for a
   * trusted proxy, to which only the total limit applies.
   */
  #hasSpaceFor(network: string | null): boolean {
    const { connections, connectionsPerAddress } = this.#limits;
    const isOverOwn =
      network !== null && (this.#byNetwork.get(network) ?? 0) >= connectionsPerAddress;
    if (isOverOwn) {
      // Never close a trusted proxy's connection here. It may share an IPv6 network with the client, but does not count
      // towards its limit.
      return this.#closeLongestWaiting((each) => !each.isTrusted && each.network === network);
    }
    const isOverSum = this.#open.size - this.#reserved.size >= connections;
    return !isOverSum || this.#closeLongestWaiting(() => true);
  }

  #closeLongestWaiting(isWanted: (connection: Connection) => boolean): boolean {
    const nowMs = this.#modules.clock.monotonicMs();
    for (const connection of this.#waiting) {
      if (connection.isReserved || !isWanted(connection)) continue;
      // Spare a new connection whose first request has not arrived yet. Further clients use the reserve meanwhile.
      const isFresh = nowMs - connection.openedAtMs < HTTP_LIMITS.freshMs;
      if (isFresh && !connection.hasSentRequest) continue;
      const { network } = connection;
      this.#modules.limitedLog.warn('idle connection closed at the connection limit', {
        address: network,
      });
      this.close(connection, 'room');
      return true;
    }
    return false;
  }

  /**
   * Whether the reserve has capacity, if necessary after closing one of its connections. Even a connection with an
   * incomplete request may be closed, because that request has had no effect yet.
   */
  #freeReserved(): boolean {
    if (this.#reserved.size < this.#limits.reservedConnections) return true;
    for (const connection of this.#reserved) {
      if (connection.isBeingServed) continue;
      this.close(connection, 'room');
      return true;
    }
    return false;
  }

  #forget(connection: Connection): void {
    if (!this.#open.delete(connection)) return;
    this.#waiting.delete(connection);
    if (!this.#reserved.delete(connection) && !connection.isTrusted) {
      const left = (this.#byNetwork.get(connection.network) ?? 1) - 1;
      if (left === 0) this.#byNetwork.delete(connection.network);
      else this.#byNetwork.set(connection.network, left);
    }
    for (const exchange of connection.exchanges) exchange.end();
    this.#modules.counters.connectionsOpen(this.#open.size);
  }

  #lookLater(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#modules.clock.after(LOOK_EVERY_MS, () => this.#look());
  }

  /** Times out the connections whose clients have stopped reading or writing. */
  #look(): void {
    const { clock } = this.#modules;
    const nowMs = clock.monotonicMs();
    for (const connection of this.#open) this.#lookAt(connection, nowMs);
    this.#isLooking = false;
    if (this.#open.size > 0) this.#lookLater();
  }

  #lookAt(connection: Connection, nowMs: number): void {
    const { headersTimeoutMs, requestTimeoutMs } = this.#limits;
    const ageMs = nowMs - connection.openedAtMs;
    if (connection.isHandshaking && ageMs >= headersTimeoutMs) {
      return this.close(connection, 'handshake-timeout');
    }
    if (connection.isReserved && !connection.isBeingServed && ageMs >= HTTP_LIMITS.reservedMs) {
      return this.close(connection, 'request-timeout');
    }
    for (const exchange of connection.exchanges) {
      if (exchange.stalledMs(nowMs) >= exchange.stallMs) this.cut(exchange, 'write-timeout');
      // Only HTTP/2 needs this check. For HTTP/1.1, Node.js enforces the request timeout and responds with 408.
      else if (
        exchange.stream !== null &&
        !exchange.isArrived &&
        nowMs - exchange.startedAtMs >= requestTimeoutMs
      ) {
        this.cut(exchange, 'request-timeout');
      }
    }
  }
}

type Ends = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>;

/**
 * Returns a key made of both endpoints of a connection, which is the same for its TCP socket, TLS socket and HTTP/2
 * session. Returns null once the connection is closed.
 */
function endsOf({ localAddress, localPort, remoteAddress, remotePort }: Ends): string | null {
  if (remoteAddress === undefined || remotePort === undefined) return null;
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}
