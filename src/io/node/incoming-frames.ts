/**
 * Passes each received frame to the part of the node that handles it.
 *
 * Promise: a frame of a non-member reaches only consensus; an entry is decoded before it can be in
 * the log, so that every entry of the log can be folded. No received frame can cause an exception.
 */

import { MalformedCommand } from '../../commands/schema.ts';
import { decodeBatch } from '../../log/codec.ts';
import type { Message, NodeId, SnapshotPosition } from '../../raft/types.ts';
import type { FrameProblem } from '../ports/transport.ts';
import type { CatchUp } from './storage/catch-up.ts';
import type { Departures } from './cluster/departures.ts';
import type { FitnessWatch } from './cluster/fitness-watch.ts';
import type { LatestSnapshot } from './storage/latest-snapshot.ts';
import type { Leadership } from './leadership.ts';
import type { LogTimeKeeper } from './time/log-time.ts';
import type { MemberHealth } from './cluster/member-health.ts';
import type { Membership } from './cluster/membership.ts';
import type { Peers } from './consensus/peers.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { RaftDriver } from './consensus/raft-driver.ts';
import type { RollbackCheck } from './cluster/rollback-check.ts';
import type { Upgrade } from './cluster/upgrade.ts';
import type { StateMachine } from './consensus/state-machine.ts';
import { LOG_TIME_LIMIT } from './consensus/wire.ts';

export interface IncomingFramesModules {
  readonly peers: Peers;
  readonly raft: RaftDriver;
  readonly machine: StateMachine;
  readonly leadership: Leadership;
  readonly logTime: LogTimeKeeper;
  readonly proposer: Proposer;
  readonly latestSnapshot: LatestSnapshot;
  readonly catchUp: CatchUp;
  readonly membership: Membership;
  readonly departures: Departures;
  readonly fitness: FitnessWatch;
  readonly health: MemberHealth;
  readonly upgrade: Upgrade;
  readonly rollbackCheck: RollbackCheck;
  /** Whether a node belongs to the cluster, or leads it, as this node sees it. */
  readonly isKnown: (node: NodeId) => boolean;
}

export class IncomingFrames {
  readonly #modules: IncomingFramesModules;

  constructor(modules: IncomingFramesModules) {
    this.#modules = modules;
  }

  /** Returns why the frame was refused, or null. */
  onFrame(from: NodeId, data: Uint8Array, incarnation: number): FrameProblem | null {
    const { catchUp, fitness, leadership, logTime, membership, peers, proposer } = this.#modules;
    const frame = peers.receive(from, data, incarnation);
    if (!('kind' in frame)) return frame;
    this.#modules.departures.heard(from, incarnation);
    if (frame.kind === 'raft') return this.#onMessages(from, incarnation, frame.messages);
    // A member that is not yet in this node's configuration can send only messages of consensus and
    // answers.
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
      // A member that wins an election while it stops sends heartbeats, and never takes input.
      const hasBegun = machine.commandTerm === leadership.term;
      // For a short time, a node that has given up leadership still counts as the leader.
      if (hasBegun && from === leadership.leader && isOfLeader(message)) logTime.gaps.noteLeader();
      const refused = raft.deliver(message);
      if (refused !== null) return peers.refuse(refused.problem, refused.kind === 'absurd');
      rollbackCheck.heard(from, incarnation, message);
    }
    return null;
  }

  /**
   * The entries of a leader are decoded before they are appended, because they cannot be removed
   * from the log later.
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

  /** Whether a snapshot could be installed: after a restart the leader has to offer it again. */
  #hasContent({ index, term }: SnapshotPosition): boolean {
    const { catchUp, raft } = this.#modules;
    return index <= raft.status().commitIndex || catchUp.received(index)?.manifest.term === term;
  }
}

function isOfLeader({ type }: Message): boolean {
  return type === 'append' || type === 'heartbeat';
}
