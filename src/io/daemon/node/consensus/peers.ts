/**
 * Exchanges frames with the other members, and records each member's clock offset and the time of its last frame.
 *
 * A frame is refused and counted if it is from another cluster, is addressed to another node, or names a different
 * incarnation than its connection. No received frame can cause an exception. The memory that peers can make this node
 * use is bounded by the number of members.
 */

import type { Clock } from '#base/ports/system.ts';
import type { Channel, FrameProblem, Transport } from '#base/ports/transport.ts';
import { MalformedCommand } from '#commands/schema.ts';
import type { Message } from '#raft/types.ts';
import { addToList } from '#state/store/collections.ts';
import { decodeFrame, encodeFrame, type Frame, type FrameOrigin } from './wire.ts';

export interface PeersModules {
  readonly clock: Clock;
  readonly transport: Transport;
  /** Whether this node knows `node` as a member of the cluster. */
  readonly isKnown: (node: string) => boolean;
  /** Whether the release of the member `to` may get this frame. If not, the frame is dropped. */
  readonly maySend: (to: string, frame: Frame) => boolean;
}

/** A measurement of another node's clock is ignored once it is older than this. */
const CLOCK_READING_MS_MAX = 5_000;

/** Shorter than the interval of heartbeats, at which a leader asks again for a reply that was lost. */
const REPEATED_REPLY_MS = 100;

type Append = Extract<Message, { type: 'append' }>;
type AppendReply = Extract<Message, { type: 'appendReply' }>;

interface Reading {
  /** The other node's clock minus this node's clock, in milliseconds. It includes the network delay. */
  readonly offsetMs: number;
  readonly takenAtMs: number;
}

export class Peers {
  readonly #self: FrameOrigin;
  readonly #modules: PeersModules;
  readonly #clocks = new Map<string, Reading>();
  /** For each member, the latest append without entries that has not been sent yet. */
  readonly #emptyAppends = new Map<string, Append>();
  #lastReply: { readonly reply: AppendReply; readonly sentAtMs: number } | null = null;
  #refused = 0;

  constructor(self: FrameOrigin, modules: PeersModules) {
    this.#self = self;
    this.#modules = modules;
  }

  /** The number of frames that were dropped because they were misaddressed or unreadable. */
  get refused(): number {
    return this.#refused;
  }

  send(to: string, frame: Frame, channel: Channel): void {
    const { clock, maySend, transport } = this.#modules;
    if (!maySend(to, frame)) return;
    transport.send(to, encodeFrame(this.#self, to, clock.now(), frame), channel);
  }

  /**
   * Sends Raft messages. Appends use the bulk channel, so that heartbeats never wait behind them. Small appends use it
   * too: if a small append overtook a large append, the follower would reject it, and the leader would send both again.
   */
  sendMessages(messages: readonly Message[]): void {
    const urgent = new Map<string, Message[]>();
    for (const message of messages) {
      const { to } = message;
      if (message.type === 'append') {
        this.#sendAppend(message);
        continue;
      }
      if (message.type === 'appendReply' && this.#repeatsLastReply(message)) continue;
      addToList(urgent, to, message);
    }
    for (const [to, together] of urgent) {
      this.send(to, { kind: 'raft', messages: together }, 'control');
    }
  }

  /**
   * Sends an append, delaying it briefly if it has no entries. An empty append only announces a commit. A busy leader
   * builds its next entry in the same turn, and that append carries the commit index too, so the empty append can be
   * dropped. This saves a third of the messages per entry.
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

  /**
   * A follower acknowledges an entry, and acknowledges the same index again when the leader announces the commit.
   * Returns true for such a second reply, which would wake the leader for nothing.
   */
  #repeatsLastReply(reply: AppendReply): boolean {
    const last = this.#lastReply;
    const nowMs = this.#modules.clock.monotonicMs();
    const isRepeated =
      last !== null &&
      nowMs - last.sentAtMs < REPEATED_REPLY_MS &&
      reply.ok &&
      last.reply.ok &&
      reply.term === last.reply.term &&
      reply.index === last.reply.index;
    // Only one reply is dropped, so a third append, such as a probe, is answered.
    this.#lastReply = isRepeated ? null : { reply, sentAtMs: nowMs };
    return isRepeated;
  }

  #sendEmptyAppends(): void {
    for (const [to, append] of this.#emptyAppends) {
      this.send(to, { kind: 'raft', messages: [append] }, 'bulk');
    }
    this.#emptyAppends.clear();
  }

  /**
   * Decodes a frame from a connection that the node `from` opened in its start `incarnation`. Returns the frame, or why
   * it is refused.
   */
  receive(from: string, data: Uint8Array, incarnation: number): Frame | FrameProblem {
    const { clock, isKnown } = this.#modules;
    try {
      const { origin, sentAt, frame } = decodeFrame(this.#self, data);
      if (from === this.#self.nodeId)
        throw new MalformedCommand('frame', 'comes from this node itself');
      if (origin.nodeId !== from) throw new MalformedCommand('frame', `is not from ${from}`);
      if (origin.incarnation !== incarnation) {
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

  /** Returns when the last frame from `node` arrived, in monotonic milliseconds. Null before its first frame. */
  heardAtMs(node: string): number | null {
    return this.#clocks.get(node)?.takenAtMs ?? null;
  }

  /** Returns how far the clock of `node` is ahead of this node's clock, or null if it has sent no recent frame. */
  clockOffsetMs(node: string): number | null {
    const reading = this.#clocks.get(node);
    if (reading === undefined) return null;
    const ageMs = this.#modules.clock.monotonicMs() - reading.takenAtMs;
    return ageMs <= CLOCK_READING_MS_MAX ? reading.offsetMs : null;
  }
}
