/**
 * Asks the leader to remove silent members that the peer list does not name (ADR 29).
 *
 * It asks only while every listed address answers as a voter, and for one member at a time. The leader
 * checks again that the member is silent.
 */

import type { PeerListView } from '#base/ports/peer-list.ts';
import { members } from '#raft/confchange.ts';
import type { ConfState, NodeId, RaftStatus } from '#raft/types.ts';
import type { Contact } from './member-health.ts';

export interface UnlistedMembersModules {
  readonly list: () => PeerListView | null;
  readonly raft: () => RaftStatus;
  readonly contactOf: (node: NodeId) => Contact;
  readonly drop: (node: NodeId) => Promise<unknown>;
}

/**
 * How long a member must be silent if the list has a DNS name for several nodes. Such a name omits a node while it
 * restarts.
 */
const ELASTIC_SILENT_MS = 300_000;

export class UnlistedMembers {
  readonly #modules: UnlistedMembersModules;
  #isAsking = false;
  /**
   * Counts the requests, to rotate through the members. Otherwise a member that the leader still hears would block the
   * removal of the others.
   */
  #asked = 0;

  constructor(modules: UnlistedMembersModules) {
    this.#modules = modules;
  }

  /** Returns the members of `config` that should be removed. */
  due(config: ConfState): readonly NodeId[] {
    const { contactOf, list, raft } = this.#modules;
    const view = list();
    if (view === null || !view.isWanted || !view.allAnswered) return [];
    if (raft().leader === null) return [];
    const all = members(config);
    if (!view.nodeIds.every((node) => all.includes(node))) return [];
    return all.filter((node) => {
      if (view.nodeIds.includes(node)) return false;
      const { health, silentMs } = contactOf(node);
      return view.isElastic ? (silentMs ?? 0) >= ELASTIC_SILENT_MS : health !== 'up';
    });
  }

  tick(): void {
    const { drop, list, raft } = this.#modules;
    const listed = list()?.nodeIds;
    if (this.#isAsking || listed === undefined) return;
    const { confState } = raft().config;
    if (!listed.every((node) => confState.voters.includes(node))) return;
    const due = this.due(confState);
    const node = due[this.#asked % due.length];
    if (node === undefined) return;
    this.#asked++;
    this.#isAsking = true;
    void drop(node).finally(() => {
      this.#isAsking = false;
    });
  }
}
