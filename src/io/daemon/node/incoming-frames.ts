/**
 * Passes each frame from a peer to the part of the node that handles it.
 *
 * A frame from a non-member reaches only the Raft core. An entry is decoded before it is appended, so every entry in
 * the log can be folded. No received frame can cause an exception.
 */

import type { FrameProblem } from '#base/ports/transport.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { decodeBatch } from '#log/codec.ts';
import type { Message, NodeId, SnapshotPosition } from '#raft/types.ts';
import type { Departures } from './cluster/departures.ts';
import type { FitnessWatch } from './cluster/fitness-watch.ts';
import type { MemberHealth } from './cluster/member-health.ts';
import type { Membership } from './cluster/membership.ts';
import type { ReducerFloor } from './cluster/reducer-floor.ts';
import type { RollbackCheck } from './cluster/rollback-check.ts';
import type { Upgrade } from './cluster/upgrade.ts';
import type { Peers } from './consensus/peers.ts';
import type { RaftDriver } from './consensus/raft-driver.ts';
import type { StateMachine } from './consensus/state-machine.ts';
import { LOG_TIME_LIMIT } from './consensus/wire.ts';
import type { Leadership } from './leadership.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { CatchUp } from './storage/catch-up.ts';
import type { JournalFrames } from './storage/journal-frames.ts';
import type { LatestSnapshot } from './storage/latest-snapshot.ts';
import type { LogTimeKeeper } from './time/log-time.ts';

export interface IncomingFramesModules {
  readonly floor: ReducerFloor;
  readonly peers: Peers;
  readonly raft: RaftDriver;
  readonly machine: StateMachine;
  readonly leadership: Leadership;
  readonly logTime: LogTimeKeeper;
  readonly proposer: Proposer;
  readonly latestSnapshot: LatestSnapshot;
  readonly catchUp: CatchUp;
  readonly journalFrames: JournalFrames;
  readonly membership: Membership;
  readonly departures: Departures;
  readonly fitness: FitnessWatch;
  readonly health: MemberHealth;
  readonly upgrade: Upgrade;
  readonly rollbackCheck: RollbackCheck;
  /** Whether this node knows `node` as a member or as the leader of the cluster. */
  readonly isKnown: (node: NodeId) => boolean;
}

export class IncomingFrames {
  readonly #modules: IncomingFramesModules;

  constructor(modules: IncomingFramesModules) {
    this.#modules = modules;
  }

  /** Handles one frame. Returns why the frame was refused, or null if it was accepted. */
  onFrame(from: NodeId, data: Uint8Array, incarnation: number): FrameProblem | null {
    const { catchUp, fitness, leadership, logTime, membership, peers, proposer } = this.#modules;
    if (this.#modules.floor.ignores(from)) return null;
    const frame = peers.receive(from, data, incarnation);
    if (!('kind' in frame)) return frame;
    this.#modules.departures.heard(from, incarnation);
    if (frame.kind === 'raft') return this.#onMessages(from, incarnation, frame.messages);
    // A member that is not yet in this node's Raft configuration may send only Raft messages and `recalled` answers.
    if (!this.#modules.isKnown(from) && frame.kind !== 'recalled')
      return peers.refuse(`${frame.kind} of ${from}, which is not a member`, false);
    if (this.#modules.rollbackCheck.onFrame(from, incarnation, frame)) return null;
    if (this.#modules.departures.onFrame(from, incarnation, frame)) return null;
    switch (frame.kind) {
      case 'forward':
        proposer.onForward(from, incarnation, frame);
        return null;
      case 'forwarded':
        proposer.onForwarded(frame);
        return null;
      case 'root':
        this.#modules.latestSnapshot.onRoot(from, frame.index, frame.root);
        return null;
      case 'members':
        this.#modules.health.onReport(from, frame);
        return null;
      case 'upgrade':
        this.#modules.upgrade.onReport(from, frame);
        return null;
      case 'wantJournal':
      case 'journal':
      case 'wantOlderLog':
      case 'olderLog':
        this.#modules.journalFrames.onFrame(from, frame);
        return null;
      case 'time':
        if (from === leadership.leader) logTime.clock.follow(frame.at, frame.offsetMs ?? 0);
        return null;
      default:
        if (fitness.onFrame(from, frame) || catchUp.onFrame(from, frame)) return null;
        membership.onFrame(from, frame);
        return null;
    }
  }

  #onMessages(
    from: NodeId,
    incarnation: number,
    messages: readonly Message[],
  ): FrameProblem | null {
    const { leadership, logTime, machine, peers, raft, rollbackCheck } = this.#modules;
    for (const message of messages) {
      if (!rollbackCheck.admits(from, message)) continue;
      const problem = this.#problemOf(message);
      if (problem !== null) return peers.refuse(problem, true);
      if (message.type === 'snapshot' && !this.#hasContent(message.snapshot)) continue;
      // Count a leader as listening only once it has appended a command in its term. A member that wins an election
      // while shutting down sends heartbeats, but never accepts input.
      const hasBegun = machine.commandTerm === leadership.term;
      // Check the message type too, because a node that has stepped down is still regarded as the leader for a short
      // time.
      if (hasBegun && from === leadership.leader && isOfLeader(message)) logTime.gaps.noteLeader();
      const refused = raft.deliver(message);
      if (refused !== null) return peers.refuse(refused.problem, refused.kind === 'absurd');
      rollbackCheck.heard(from, incarnation, message);
    }
    return null;
  }

  /**
   * Returns why an entry in `message` cannot be folded, or null if all can. The check comes before the append, because
   * a bad entry could not be removed from the log later.
   */
  #problemOf(message: Message): string | null {
    if (message.type !== 'append') return null;
    for (const { type, index, data } of message.entries) {
      if (type !== 'command') continue;
      try {
        const batch = decodeBatch(data);
        if (batch.at >= LOG_TIME_LIMIT) return `entry ${index} has a timestamp out of range`;
        this.#modules.machine.keepDecoded(data, batch);
      } catch (error) {
        if (!(error instanceof MalformedCommand)) throw error;
        return `entry ${index} cannot be read: ${error.message}`;
      }
    }
    return null;
  }

  /**
   * Whether this node has the content of a snapshot, or does not need it. After a restart it has forgotten a received
   * snapshot, and the leader must offer it again.
   */
  #hasContent({ index, term }: SnapshotPosition): boolean {
    const { catchUp, raft } = this.#modules;
    return index <= raft.status().commitIndex || catchUp.received(index)?.manifest.term === term;
  }
}

function isOfLeader({ type }: Message): boolean {
  return type === 'append' || type === 'heartbeat';
}
