/**
 * Simulates the network that carries frames between processes.
 *
 * Each frame has a random delay, so frames overtake one another. They may be dropped or duplicated, and either
 * direction between two nodes may be cut. A frame in transit to a killed process is lost. The same seed and the same
 * sends give the same arrivals.
 */

import type { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type {
  Channel,
  PeerAddress,
  PeerReceiver,
  Transport,
} from '../../../src/io/base/ports/transport.ts';
import { FRAMES_LEVEL, FRAMES_LEVEL_MIN } from '../../../src/io/daemon/node/consensus/wire.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** How the network treats every frame. */
export interface Weather {
  /** Each delay is a random time between `delayMsMin` and `delayMsMax`. */
  readonly delayMsMin: number;
  readonly delayMsMax: number;
  /** The share of frames that is lost, from 0 to 1. */
  readonly lossShare: number;
  readonly doubledShare: number;
  /** An extra delay on the bulk channel, as if its frames waited behind a large frame. */
  readonly bulkDelayMs?: number;
}

export const FAIR_WEATHER: Weather = {
  delayMsMin: 0.2,
  delayMsMax: 1.5,
  lossShare: 0,
  doubledShare: 0,
};

/** Counters of frames. */
export interface NetworkCounts {
  sent: number;
  dropped: number;
  doubled: number;
  cut: number;
}

/** The process that has sent a frame. */
interface Sender {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly endpoint: Endpoint;
}

interface Endpoint {
  readonly clock: VirtualClock;
  /** For each node, the latest incarnation from which this process has received a frame. */
  readonly seen: Map<string, Sender>;
  /**
   * Whether another member has refused this process, because that member knows a later incarnation of the same node.
   */
  isOutdated: boolean;
  receiver: PeerReceiver | null;
  /** Determines which kinds of frames the build of this process can read. */
  readonly framesLevel: number;
}

export class SimulatedNetwork {
  readonly counts: NetworkCounts = { sent: 0, dropped: 0, doubled: 0, cut: 0 };
  readonly #random: SeededRandom;
  readonly #endpoints = new Map<string, Endpoint>();
  /** `from>to` for each direction that is cut. */
  readonly #cuts = new Set<string>();
  weather: Weather = FAIR_WEATHER;
  /** A hook that is called with every frame as it is sent. */
  onSent: (to: string, frame: Uint8Array, from: string) => void = () => undefined;
  /** A hook with which a test selects frames to drop. */
  dropIf: ((frame: Uint8Array) => boolean) | null = null;

  constructor({ random }: { readonly random: SeededRandom }) {
    this.#random = random;
  }

  /**
   * Returns the transport for a new process of node `nodeId`. It replaces the transport of the node's previous process.
   */
  join(
    nodeId: string,
    incarnation: number,
    clock: VirtualClock,
    framesLevel = FRAMES_LEVEL,
  ): Transport {
    const endpoint: Endpoint = {
      clock,
      seen: new Map(),
      isOutdated: false,
      receiver: null,
      framesLevel,
    };
    this.#endpoints.set(nodeId, endpoint);
    return {
      attach: (receiver) => {
        endpoint.receiver = receiver;
      },
      send: (to, frame, channel) =>
        this.#send({ nodeId, incarnation, endpoint }, to, frame, channel),
      framesLevel: (node) => {
        const level = this.#endpoints.get(node)?.framesLevel ?? null;
        // An old release talks to members of its own level, although this code, which stands in for it, would not.
        return level === framesLevel ? Math.max(level, FRAMES_LEVEL_MIN) : level;
      },
      // Every node can reach every other by its id, so the list of peers is ignored.
      setPeers: (_peers: readonly PeerAddress[]) => undefined,
    };
  }

  /** Whether peers refuse the current process of a node. Only a restart with a later incarnation ends that. */
  isOutdated(nodeId: string): boolean {
    return this.#endpoints.get(nodeId)?.isOutdated === true;
  }

  /** Cuts one direction. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** Cuts both directions between each node in `one` and each node in `other`. */
  partition(one: readonly string[], other: readonly string[]): void {
    for (const a of one) {
      for (const b of other) {
        this.cut(a, b);
        this.cut(b, a);
      }
    }
  }

  /** Whether any direction is cut. */
  get isCut(): boolean {
    return this.#cuts.size > 0;
  }

  heal(): void {
    this.#cuts.clear();
  }

  #send(sender: Sender, to: string, frame: Uint8Array, channel: Channel): void {
    const from = sender.nodeId;
    this.counts.sent++;
    this.onSent(to, frame, from);
    if (this.#cuts.has(`${from}>${to}`) || this.dropIf?.(frame) === true) {
      this.counts.cut++;
      return;
    }
    if (this.#random.next() < this.weather.lossShare) {
      this.counts.dropped++;
      return;
    }
    this.#deliver(sender, to, frame, channel);
    if (this.#random.next() < this.weather.doubledShare) {
      this.counts.doubled++;
      this.#deliver(sender, to, frame, channel);
    }
  }

  #deliver(sender: Sender, to: string, frame: Uint8Array, channel: Channel): void {
    const { incarnation, nodeId } = sender;
    const endpoint = this.#endpoints.get(to);
    if (endpoint === undefined) return;
    const { bulkDelayMs = 0, delayMsMin, delayMsMax } = this.weather;
    const waitMs = channel === 'bulk' ? bulkDelayMs : 0;
    const delayMs = waitMs + delayMsMin + this.#random.next() * (delayMsMax - delayMsMin);
    // The receiver owns the bytes, so a duplicated frame is a copy.
    const copy = frame.slice();
    endpoint.clock.whenAwake(delayMs, () => {
      const refusal = endpoint.receiver?.refusalFor(nodeId) ?? null;
      if (refusal !== null) this.#refuseRemoved(sender, refusal);
      else if (this.#admits(endpoint, sender))
        endpoint.receiver?.onFrame(nodeId, copy, incarnation);
      else this.#refuse(sender, to);
    });
  }

  /**
   * Whether an endpoint accepts a frame. It checks the incarnation, as the handshake of a real connection does. Frames
   * of a process that has since been replaced are accepted, because they were already in transit.
   */
  #admits({ seen }: Endpoint, sender: Sender): boolean {
    const { endpoint, incarnation, nodeId } = sender;
    if (this.#endpoints.get(nodeId) !== endpoint) return true;
    const last = seen.get(nodeId);
    const isLater = last === undefined || incarnation > last.incarnation;
    if (isLater) seen.set(nodeId, sender);
    return isLater || last.endpoint === endpoint;
  }

  /** A member closes its connections to a removed node, and tells it the reason. */
  #refuseRemoved({ endpoint }: Sender, message: string): void {
    endpoint.clock.whenAwake(0, () => endpoint.receiver?.onRefused(message));
  }

  #refuse({ endpoint }: Sender, by: string): void {
    endpoint.isOutdated = true;
    endpoint.clock.whenAwake(0, () => endpoint.receiver?.onOutdated(by));
  }
}
