/**
 * What this node does when its disk lacks acknowledged entries, and when it has them again.
 *
 * Promise: the log records across restarts that it is healing, until the leader has sent the
 * missing entries; until then this node neither votes nor leads.
 */

import type { Log } from '../../../log/log.ts';
import type { NodeId } from '../../../raft/types.ts';
import type { Logger } from '../../ports/system.ts';
import type { ClusterView } from './cluster-view.ts';
import type { DurablePosition } from './durable-positions.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';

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

  /** The durable position of this node in its own term; null when it does not lead. */
  heldAsLeader(): DurablePosition | null {
    const { durableIndex, role, term } = this.#modules.raft.status();
    return role === 'leader' ? { term, index: durableIndex } : null;
  }

  /** Another member knows that this node had more entries than its disk has now. */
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

  /** The leader has sent the missing entries. */
  onHealed(): void {
    const { appliedIndex, cluster, log, logger, onFailure } = this.#modules;
    logger.info('healed: this node votes again', { index: appliedIndex() });
    log.markHealed().catch((error: unknown) => onFailure(error as Error));
    cluster.notifyMembers();
  }
}
