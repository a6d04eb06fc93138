/**
 * Handles the case that this node's disk lacks entries that it has acknowledged.
 *
 * The log is marked as healing until the leader has resent the missing entries, and the mark survives restarts. While
 * healing, this node neither votes nor leads.
 */

import type { Logger } from '#base/ports/system.ts';
import type { Log } from '#log/log.ts';
import type { NodeId } from '#raft/types.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';
import type { ClusterView } from './cluster-view.ts';
import type { DurablePosition } from './durable-positions.ts';

export interface LostDataModules {
  readonly logger: Logger;
  readonly log: Log;
  readonly raft: RaftDriver;
  readonly cluster: ClusterView;
  readonly appliedIndex: () => number;
  readonly onFailure: (error: Error) => void;
}

export class LostData {
  readonly #modules: LostDataModules;

  constructor(modules: LostDataModules) {
    this.#modules = modules;
  }

  /** Returns this node's durable position in its current term, or null if it does not lead. */
  heldAsLeader(): DurablePosition | null {
    const { durableIndex, role, term } = this.#modules.raft.status();
    return role === 'leader' ? { term, index: durableIndex } : null;
  }

  /** Starts healing. Called when the member `by` knows that this node once had more entries than its disk has now. */
  onRolledBack(position: DurablePosition, by: NodeId): void {
    const { cluster, log, logger, onFailure, raft } = this.#modules;
    logger.error('data folder is older than what this node has acknowledged', {
      rememberedBy: cluster.nameOf(by),
      rememberedTerm: position.term,
      rememberedIndex: position.index,
      hint: 'was it restored from a copy? This node neither votes nor leads until a leader has replicated the missing entries. If all members were restored from copies, create a new cluster with tocsin restore',
    });
    raft.step({ type: 'rolledBack', term: position.term });
    log.markHealing().catch((error: unknown) => onFailure(error as Error));
  }

  /** Ends healing. Called when the leader has resent the missing entries. */
  onHealed(): void {
    const { appliedIndex, cluster, log, logger, onFailure } = this.#modules;
    logger.info('healed: this node votes again', { index: appliedIndex() });
    log.markHealed().catch((error: unknown) => onFailure(error as Error));
    cluster.notifyMembers();
  }
}
