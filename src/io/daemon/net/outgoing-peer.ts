/**
 * Holds the outgoing connections to one member: a link for each channel.
 *
 * Both links are kept connected until this object is closed. The loss of either link is reported, at most once a
 * second.
 */

import type { LogLimiter } from '#base/lib/log-limiter.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import type { Channel } from '#base/ports/transport.ts';
import type { Dialled } from './dial.ts';
import type { Hello, PeerHello } from './hello.ts';
import { Link, type Failure } from './link.ts';
import type { Traffic } from './traffic.ts';

export interface OutgoingPeerOptions {
  readonly nodeId: string;
  readonly traffic: Readonly<Record<Channel, Traffic>>;
  /**
   * Returns the member's possible addresses, which are tried in turn. The address in the member list can be outdated,
   * and the address in its hello can be unreachable from here.
   */
  addresses(): readonly string[];
  hello(channel: Channel): PeerHello;
  onUnreachable(): void;
  /** Called when the member has seen a later process of this node. */
  onOutdated(): void;
  /** Called with the message with which the member has refused this node. */
  onRefused(message: string): void;
}

export interface OutgoingPeerModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limitedLog: LogLimiter;
  readonly dial: (address: string, hello: Hello, signal: AbortSignal) => Promise<Dialled>;
}

export const CHANNELS: readonly Channel[] = ['control', 'bulk'];

const UNREACHABLE_EVERY_MS = 1_000;

/**
 * While the bulk connection is broken, bulk frames up to this size use the control connection. They are too small to
 * delay a heartbeat.
 */
const DIVERTED_BYTES_MAX = 4_096;

export class OutgoingPeer {
  readonly #options: OutgoingPeerOptions;
  readonly #modules: OutgoingPeerModules;
  readonly #links: Readonly<Record<Channel, Link>>;
  #reportedAtMs = -Infinity;
  #lastProblem = '';
  /** The member's name, once it has accepted a connection. */
  #name: string | undefined;
  #wasControlOpen = false;
  #hasBroken = false;

  constructor(options: OutgoingPeerOptions, modules: OutgoingPeerModules) {
    this.#options = options;
    this.#modules = modules;
    this.#links = { control: this.#link('control'), bulk: this.#link('bulk') };
  }

  send(frame: Uint8Array, channel: Channel): void {
    const { bulk, control } = this.#links;
    const isDiverted =
      this.#hasBroken && !bulk.open && control.open && frame.length <= DIVERTED_BYTES_MAX;
    (isDiverted ? control : this.#links[channel]).send(frame);
  }

  isConnected(channel: Channel): boolean {
    return this.#links[channel].open;
  }

  pulse(): void {
    for (const channel of CHANNELS) this.#links[channel].pulse();
  }

  nudge(): void {
    for (const channel of CHANNELS) this.#links[channel].nudge();
  }

  /** Closes connections to outdated addresses of the member. */
  moved(): void {
    const addresses = this.#options.addresses();
    for (const channel of CHANNELS) {
      const link = this.#links[channel];
      if (!addresses.includes(link.address)) link.move();
    }
  }

  /** Closes the connections that use a secret which was removed. */
  rekey(isGood: (keyId: string | null) => boolean): void {
    for (const channel of CHANNELS) {
      const { keyId } = this.#links[channel];
      if (keyId !== undefined && !isGood(keyId)) this.#links[channel].move();
    }
  }

  async close(): Promise<void> {
    await Promise.all(CHANNELS.map((channel) => this.#links[channel].close()));
  }

  #link(channel: Channel): Link {
    let tries = 0;
    const nextEndpoint = () => {
      const addresses = this.#options.addresses();
      const address = addresses[tries++ % Math.max(1, addresses.length)] ?? '';
      const hello = this.#options.hello(channel);
      const dial = (signal: AbortSignal) =>
        this.#modules.dial(address, { kind: 'peer', ...hello }, signal);
      return { address, dial };
    };
    return new Link(
      {
        channel,
        traffic: this.#options.traffic[channel],
        nextEndpoint,
        onOpen: ({ address }, name) => this.#opened(channel, address, name),
        onBroken: ({ address }, failure) => this.#broken(channel, address, failure),
      },
      this.#modules,
    );
  }

  #opened(channel: Channel, address: string, name: string): void {
    this.#lastProblem = '';
    this.#name = name;
    if (channel !== 'control') return;
    this.#wasControlOpen = true;
    // Redial the bulk connection now. Entries need it, and its backoff may last two more seconds.
    this.#links.bulk.nudge();
    this.#modules.logger.info('peer connected', { peer: this.#options.nodeId, name, address });
  }

  #broken(channel: Channel, address: string, failure: Failure): void {
    this.#hasBroken = true;
    if (channel === 'control' && this.#wasControlOpen) {
      this.#wasControlOpen = false;
      // Reconnect the bulk link too. It uses the same network path, and takes longer to notice that the path is cut.
      if (this.#links.bulk.open) this.#links.bulk.move();
    }
    this.#log(address, failure);
    if (failure.code === 'outdated') this.#options.onOutdated();
    if (failure.code === 'refused') this.#options.onRefused(failure.problem);
    const nowMs = this.#modules.clock.monotonicMs();
    if (nowMs - this.#reportedAtMs < UNREACHABLE_EVERY_MS) return;
    this.#reportedAtMs = nowMs;
    this.#options.onUnreachable();
  }

  /**
   * Logs a failure. A refusal needs an operator, so it is logged repeatedly. An unreachable member may be down for
   * days, so that is logged only when the error changes.
   */
  #log(address: string, { code, problem }: Failure): void {
    const peer = this.#options.nodeId;
    const fields = { peer, name: this.#name, address, problem };
    if (code === 'refused' || code === 'outdated') {
      this.#modules.limitedLog.warn('rejected by peer', fields, `${peer} ${problem}`);
    } else if (code === 'retry') {
      this.#modules.logger.debug('peer not ready', fields);
    } else if (problem !== this.#lastProblem) {
      this.#lastProblem = problem;
      this.#modules.limitedLog.warn('peer unreachable', fields, `${peer} ${problem}`);
    }
  }
}
