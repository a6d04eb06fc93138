/**
 * Tracks the inbound connections from other members, and their hellos.
 *
 * Only one process at a time holds a member's identity: the process that started last. Only its frames are accepted.
 * Unauthenticated clients can take up only a limited amount of memory.
 */

import type { LogLimiter } from '#base/lib/log-limiter.ts';
import { reachableAt } from '#base/lib/net/addresses.ts';
import type { Channel, FrameProblem } from '#base/ports/transport.ts';
import type { Seen } from './admission.ts';
import { HEADER_BYTES, plainSeals, type BlockProblem, type Seals } from './blocks.ts';
import { frameTag, framesLevelOf, type PeerHello } from './hello.ts';
import type { Inbound } from './inbound.ts';
import type { Session } from './listener.ts';
import type { Traffic } from './traffic.ts';

export interface InboundPeersOptions {
  readonly frameBytesMax: number;
  trafficWith(nodeId: string): Readonly<Record<Channel, Traffic>>;
  onFrame(from: string, frame: Uint8Array, incarnation: number): FrameProblem | null;
  /** Called when the last connection from `nodeId` has closed. */
  onGone(nodeId: string): void;
}

interface Connection {
  readonly inbound: Inbound;
  /** The id of the secret that protects the connection, or null without a secret. */
  readonly keyId: string | null;
  /** Whether data was received after the hello, which shows that the peer is really running. */
  hasSpoken: boolean;
}

interface Process {
  readonly nonce: string;
  /** The address at which the process believes that it can be reached. */
  readonly address: string;
  readonly connections: Map<Channel, Connection>;
}

/** The most connected processes. No cluster has this many members. */
const PROCESSES_MAX = 128;
const INCARNATIONS_MAX = 4_096;

/** A connection is closed after this many seconds without data. A running member would close it sooner. */
const SILENT_PULSES_MAX = 15;

/** A member counts as alive if it sent data within this many seconds. It sends a heartbeat every two seconds. */
const ALIVE_PULSES = 4;

export class InboundPeers {
  readonly #options: InboundPeersOptions;
  readonly #limitedLog: LogLimiter;
  readonly #processes = new Map<string, Process>();
  /** The newest process of each node. It is remembered even after it has disconnected. */
  readonly #newest = new Map<string, Pick<Seen, 'incarnation' | 'nonce'>>();

  constructor(options: InboundPeersOptions, limitedLog: LogLimiter) {
    this.#options = options;
    this.#limitedLog = limitedLog;
  }

  get full(): boolean {
    return this.#processes.size >= PROCESSES_MAX;
  }

  seen(nodeId: string): Seen {
    const { incarnation, nonce } = this.#newest.get(nodeId) ?? { incarnation: -1, nonce: null };
    const connections = [...(this.#processes.get(nodeId)?.connections.values() ?? [])];
    const isAlive = connections.some(({ hasSpoken, inbound }) => {
      return hasSpoken && inbound.silentPulses < ALIVE_PULSES;
    });
    return { incarnation, nonce, isAlive };
  }

  isConnected(nodeId: string): boolean {
    return this.#processes.has(nodeId);
  }

  addressOf(nodeId: string): string | null {
    return this.#processes.get(nodeId)?.address ?? null;
  }

  /** Returns the frames level of a node, or null if it is not connected. */
  framesLevelOf(nodeId: string): number | null {
    const process = this.#processes.get(nodeId);
    return process === undefined ? null : framesLevelOf(process.nonce);
  }

  nodeIds(): string[] {
    return [...this.#processes.keys()];
  }

  /** Adds a connection whose hello was accepted. */
  add(hello: PeerHello, inbound: Inbound, session: Session | null): void {
    const { nodeId, channel } = hello;
    this.#remember(hello);
    const { connections } = this.#processFor(hello, inbound);
    const before = connections.get(channel);
    const connection = { inbound, keyId: session?.keyId ?? null, hasSpoken: false };
    connections.set(channel, connection);
    before?.inbound.destroy();
    const seals = session?.seals ?? plainSeals(frameTag(hello));
    inbound.passTo({
      expected: this.#frames(hello, connection, seals),
      onProblem: (problem) => {
        const fields = { peer: nodeId, channel, problem: problemText(problem) };
        this.#limitedLog.warn('peer connection closed', fields, `${nodeId} ${problem.kind}`);
        inbound.destroy();
      },
      onClose: () => this.#closed(hello, inbound),
    });
  }

  remove(nodeId: string): void {
    for (const { inbound } of this.#processes.get(nodeId)?.connections.values() ?? []) {
      inbound.destroy();
    }
  }

  /** Closes the connections that use a secret which was removed. */
  rekey(isGood: (keyId: string | null) => boolean): void {
    for (const { connections } of this.#processes.values()) {
      for (const { inbound, keyId } of connections.values()) if (!isGood(keyId)) inbound.destroy();
    }
  }

  pulse(): void {
    for (const [peer, { connections }] of this.#processes) {
      for (const [channel, { inbound }] of connections) {
        if (inbound.silentPulses >= SILENT_PULSES_MAX) {
          const problem = `nothing received for ${SILENT_PULSES_MAX} s`;
          this.#limitedLog.warn('peer connection closed', { peer, channel, problem }, peer);
          inbound.destroy();
        }
        inbound.pulse();
      }
    }
  }

  /**
   * Returns the record of the process that sent `hello`. A new process of a node replaces the old process and closes
   * its connections.
   */
  #processFor({ nodeId, nonce, address }: PeerHello, inbound: Inbound): Process {
    const before = this.#processes.get(nodeId);
    if (before?.nonce === nonce) return before;
    const process: Process = {
      nonce,
      address: reachableAt(address, inbound.remoteHost),
      connections: new Map(),
    };
    this.#processes.set(nodeId, process);
    for (const old of before?.connections.values() ?? []) old.inbound.destroy();
    return process;
  }

  #remember({ nodeId, incarnation, nonce }: PeerHello): void {
    // Delete and insert again, so that the most recently seen nodes are forgotten last.
    this.#newest.delete(nodeId);
    this.#newest.set(nodeId, { incarnation, nonce });
    const [oldest] = this.#newest.keys();
    if (this.#newest.size > INCARNATIONS_MAX && oldest !== undefined) this.#newest.delete(oldest);
  }

  #frames(hello: PeerHello, connection: Connection, { opener, sealer }: Seals) {
    const { nodeId, channel, incarnation } = hello;
    const { inbound } = connection;
    const traffic = this.#options.trafficWith(nodeId)[channel];
    return {
      accepts: (tag: Uint8Array) => opener.accepts(tag),
      isWhole: (header: Uint8Array, payload: Uint8Array) => opener.isWhole(header, payload),
      sizeBytesMax: this.#options.frameBytesMax,
      take: (frame: Uint8Array) => {
        connection.hasSpoken = true;
        traffic.bytesReceived += HEADER_BYTES + frame.length;
        if (frame.length === 0) {
          inbound.echo(() => sealer.headerOf(frame));
          return;
        }
        traffic.framesReceived++;
        const refused = this.#options.onFrame(nodeId, frame, incarnation);
        if (refused !== null) this.#refuse(hello, refused, inbound);
      },
    };
  }

  #refuse({ nodeId, channel }: PeerHello, refused: FrameProblem, inbound: Inbound): void {
    const { problem, isAbsurd } = refused;
    // Rate-limit by peer and not by problem, because each of its frames can have a different problem.
    const key = `${nodeId} ${isAbsurd ? 'absurd' : 'dropped'}`;
    this.#limitedLog.warn('frame rejected', { peer: nodeId, channel, problem }, key);
    if (isAbsurd) inbound.destroy();
  }

  #closed({ nodeId, nonce, channel }: PeerHello, inbound: Inbound): void {
    const process = this.#processes.get(nodeId);
    if (process?.nonce !== nonce || process.connections.get(channel)?.inbound !== inbound) return;
    process.connections.delete(channel);
    if (process.connections.size > 0) return;
    this.#processes.delete(nodeId);
    this.#options.onGone(nodeId);
  }
}

function problemText(problem: BlockProblem): string {
  switch (problem.kind) {
    case 'tag':
      return 'malformed frame, or a frame of another connection';
    case 'size':
      return `frame of ${problem.sizeBytes} bytes exceeds the limit of ${problem.sizeBytesMax}`;
    case 'checksum':
      return 'frame checksum mismatch: it was modified, replayed or forged';
  }
}
