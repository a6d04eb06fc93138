/**
 * This node's view of the cluster's members. Their ids come from the current Raft configuration, and their names from
 * the log.
 *
 * The observer is notified when the other members change, except while this node has no Raft configuration or may have
 * lost the newest.
 */

import type { NodeObserver } from '#base/ports/node.ts';
import type { PeerAddress } from '#base/ports/transport.ts';
import { members } from '#raft/confchange.ts';
import type { ConfigAt, ConfState, NodeId } from '#raft/types.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';

export interface ClusterViewModules {
  readonly observer: NodeObserver;
  readonly raft: RaftDriver;
  readonly state: () => State;
  readonly appliedIndex: () => number;
  /** Returns the other members and their addresses. */
  readonly addresses: () => readonly PeerAddress[];
}

/** The other members in one Raft configuration. */
interface Lists {
  readonly confState: ConfState;
  readonly others: readonly NodeId[];
  readonly otherVoters: readonly NodeId[];
}

export class ClusterView {
  readonly #self: { readonly nodeId: NodeId; readonly name: string };
  readonly #modules: ClusterViewModules;
  /** The members of the current and of the previous Raft configuration. */
  #known: ReadonlySet<NodeId> = new Set();
  /** The other members as last reported to the observer, in JSON. */
  #othersNotified: string | null = null;
  /** Cached for each Raft configuration, because the lists are read on every tick. */
  #lists: Lists | null = null;

  constructor(
    self: { readonly nodeId: NodeId; readonly name: string },
    modules: ClusterViewModules,
  ) {
    this.#self = self;
    this.#modules = modules;
    this.configChanged();
  }

  /** Call when the current Raft configuration has changed. */
  configChanged(): void {
    const { raft } = this.#modules;
    const { index, confState } = raft.status().config;
    const before = raft.configAt(index - 1).confState;
    this.#known = new Set([...members(confState), ...members(before)]);
  }

  /** Whether `node` is in the current or the previous Raft configuration. */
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

  /** Returns the Raft configuration as of the last applied entry. */
  configApplied(): ConfigAt {
    return this.#modules.raft.configAt(this.#modules.appliedIndex());
  }

  /**
   * Notifies the observer if the other members have changed. A damaged log may end before they joined, so an empty list
   * is not reported then.
   */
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
}
