/**
 * Exchanges frames with the other members, and records their clocks and the last frame of each.
 *
 * Promise: a frame of another cluster, for another node, or of another incarnation than that of its
 * connection is refused and counted; no received frame can cause an exception, and the memory that
 * senders can use is bounded by the number of members.
 */

import { MalformedCommand } from '../../../commands/schema.ts';
import type { Message } from '../../../raft/types.ts';
import type { Clock } from '../../ports/system.ts';
import type { Channel, FrameProblem, Transport } from '../../ports/transport.ts';
import { decodeFrame, encodeFrame, type Frame, type Sender } from './wire.ts';

export interface PeersModules {
  readonly clock: Clock;
  readonly transport: Transport;
  /** Whether the sender belongs to the cluster as this node sees it. */
  readonly isKnown: (node: string) => boolean;
}

/** How old a reading of another node's clock may be. */
const CLOCK_READING_MS_MAX = 5_000;

type Append = Extract<Message, { type: 'append' }>;

interface Reading {
  /** The other clock minus this one, in milliseconds; it contains the network delay. */
  readonly offsetMs: number;
  readonly takenAtMs: number;
}

export class Peers {
  readonly #self: Sender;
  readonly #modules: PeersModules;
  readonly #clocks = new Map<string, Reading>();
  /** The last one for each member, until it is sent. */
  readonly #emptyAppends = new Map<string, Append>();
  #refused = 0;

  constructor(self: Sender, modules: PeersModules) {
    this.#self = self;
    this.#modules = modules;
  }

  /** Frames that were dropped because they were for another node, or could not be read. */
  get refused(): number {
    return this.#refused;
  }

  send(to: string, frame: Frame, channel: Channel): void {
    const { clock, transport } = this.#modules;
    transport.send(to, encodeFrame(this.#self, to, clock.now(), frame), channel);
  }

  /**
   * Sends messages of consensus. Appends use the bulk channel, so that heartbeats never wait behind them. Small ones
   * do so too: one that overtakes a large one is refused, and the leader then sends both again.
   */
  sendMessages(messages: readonly Message[]): void {
    const urgent = new Map<string, Message[]>();
    for (const message of messages) {
      const { to } = message;
      if (message.type === 'append') {
        this.#sendAppend(message);
        continue;
      }
      const others = urgent.get(to);
      if (others === undefined) urgent.set(to, [message]);
      else others.push(message);
    }
    for (const [to, together] of urgent) {
      this.send(to, { kind: 'raft', messages: together }, 'control');
    }
  }

  /**
   * A commit is announced by an append without entries, and a busy leader makes its next entry in the same turn. That
   * has the commit index too, so the empty one waits for it; this saves a third of the messages of an entry.
   */
  #sendAppend(append: Append): void {
    const { to } = append;
    if (append.entries.length > 0) {
      this.#emptyAppends.delete(to);
      this.send(to, { kind: 'raft', messages: [append] }, 'bulk');
      return;
    }
    if (this.#emptyAppends.size === 0) this.#modules.clock.after(0, () => this.#sendEmptyAppends());
    this.#emptyAppends.set(to, append);
  }

  #sendEmptyAppends(): void {
    for (const [to, append] of this.#emptyAppends) {
      this.send(to, { kind: 'raft', messages: [append] }, 'bulk');
    }
    this.#emptyAppends.clear();
  }

  /** Reads what has arrived on a connection that `from` made with `incarnation`. */
  receive(from: string, data: Uint8Array, incarnation: number): Frame | FrameProblem {
    const { clock, isKnown } = this.#modules;
    try {
      const { sender, sentAt, frame } = decodeFrame(this.#self, data);
      if (from === this.#self.nodeId)
        throw new MalformedCommand('frame', 'comes from this node itself');
      if (sender.nodeId !== from) throw new MalformedCommand('frame', `is not from ${from}`);
      if (sender.incarnation !== incarnation) {
        throw new MalformedCommand('frame', `is not from incarnation ${incarnation} of ${from}`);
      }
      if (isKnown(from)) {
        const takenAtMs = clock.monotonicMs();
        this.#clocks.set(from, { offsetMs: sentAt - clock.now(), takenAtMs });
      }
      return frame;
    } catch (error) {
      if (!(error instanceof MalformedCommand)) throw error;
      return this.refuse(error.message, true);
    }
  }

  /** Counts a refused frame. */
  refuse(problem: string, isAbsurd: boolean): FrameProblem {
    this.#refused++;
    return { problem, isAbsurd };
  }

  /** When the last frame of a member arrived, in monotonic milliseconds; null before the first. */
  heardAtMs(node: string): number | null {
    return this.#clocks.get(node)?.takenAtMs ?? null;
  }

  /** How far the clock of a node is ahead of this one; null without a recent frame. */
  clockOffsetMs(node: string): number | null {
    const reading = this.#clocks.get(node);
    if (reading === undefined) return null;
    const ageMs = this.#modules.clock.monotonicMs() - reading.takenAtMs;
    return ageMs <= CLOCK_READING_MS_MAX ? reading.offsetMs : null;
  }
}
