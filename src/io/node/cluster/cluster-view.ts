/**
 * The members of the cluster, as this node sees them: their ids from the configuration in force,
 * and their names from the log.
 *
 * Promise: the observer is notified of the other members when they change, and not while this node has no
 * configuration or may have lost the newest; the log of the process reports once that this node was removed.
 */

import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { members } from '../../../raft/confchange.ts';
import type { ConfigAt, ConfState, NodeId } from '../../../raft/types.ts';
import type { NodeObserver } from '../../ports/node.ts';
import type { Logger } from '../../ports/system.ts';
import type { PeerAddress } from '../../ports/transport.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';

export interface ClusterViewModules {
  readonly logger: Logger;
  readonly observer: NodeObserver;
  readonly raft: RaftDriver;
  readonly state: () => State;
  readonly appliedIndex: () => number;
  /** The other members and their addresses. */
  readonly addresses: () => readonly PeerAddress[];
}

/** The other members of one configuration. */
interface Lists {
  readonly confState: ConfState;
  readonly others: readonly NodeId[];
  readonly otherVoters: readonly NodeId[];
}

export class ClusterView {
  readonly #self: { readonly nodeId: NodeId; readonly name: string };
  readonly #modules: ClusterViewModules;
  /** Members of the configuration in force and of the one before. */
  #known: ReadonlySet<NodeId> = new Set();
  /** The other members, as the observer was notified last. */
  #othersNotified: string | null = null;
  /** Whether the configuration had this node in it when it was last looked at. */
  #isMember = false;
  /** Made once for each configuration: they are asked for with every tick. */
  #lists: Lists | null = null;

  constructor(
    self: { readonly nodeId: NodeId; readonly name: string },
    modules: ClusterViewModules,
  ) {
    this.#self = self;
    this.#modules = modules;
    this.configChanged();
  }

  /** Call when the configuration in force has changed. */
  configChanged(): void {
    const { raft } = this.#modules;
    const { index, confState } = raft.status().config;
    const before = raft.configAt(index - 1).confState;
    this.#known = new Set([...members(confState), ...members(before)]);
  }

  /** Whether a node is in the configuration in force or in the one before. */
  isKnown(node: NodeId): boolean {
    return this.#known.has(node);
  }

  others(): readonly NodeId[] {
    return this.#listsNow().others;
  }

  voters(): readonly NodeId[] {
    return this.#modules.raft.status().config.confState.voters;
  }

  otherVoters(): readonly NodeId[] {
    return this.#listsNow().otherVoters;
  }

  #listsNow(): Lists {
    const { confState } = this.#modules.raft.status().config;
    if (this.#lists?.confState === confState) return this.#lists;
    const isOther = (node: NodeId): boolean => node !== this.#self.nodeId;
    this.#lists = {
      confState,
      others: members(confState).filter(isOther),
      otherVoters: confState.voters.filter(isOther),
    };
    return this.#lists;
  }

  isCluster(): boolean {
    return this.others().length > 0;
  }

  nameOf(node: NodeId): string {
    if (node === this.#self.nodeId) return this.#self.name;
    return get(this.#modules.state().members, node)?.name ?? node;
  }

  /** The configuration as of the last applied entry: the newest that is not beyond it. */
  configApplied(): ConfigAt {
    return this.#modules.raft.configAt(this.#modules.appliedIndex());
  }

  /** Notifies the observer of the other members. A damaged log may end before they joined: then it does not. */
  notifyMembers(): void {
    const { addresses, observer, raft } = this.#modules;
    const { config, damaged } = raft.status();
    const others = addresses();
    if (members(config.confState).length === 0 || (damaged && others.length === 0)) return;
    const text = JSON.stringify(others);
    if (text === this.#othersNotified) return;
    this.#othersNotified = text;
    observer.membersChanged?.(others);
  }

  /** An error, because this process cannot become a member again. */
  noteRemoval(): void {
    const isMember = members(this.configApplied().confState).includes(this.#self.nodeId);
    if (this.#isMember && !isMember) {
      this.#modules.logger.error('this node was removed from the cluster', {
        hint: 'stop it; to make it a member again, start it with an empty data directory and --join',
      });
    }
    this.#isMember = isMember;
  }
}
