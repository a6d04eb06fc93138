/**
 * Asks the leader to remove silent members that the list of peers does not name (ADR 46).
 *
 * Promise: it asks only while every listed address answers as a voter, for one member at a time, and
 * never a leader whose build does not read the request. The leader checks the silence again.
 */

import { members } from '../../../raft/confchange.ts';
import type { ConfState, NodeId, RaftStatus } from '../../../raft/types.ts';
import type { PeerListView } from '../../ports/peer-list.ts';
import { DEPARTURES_LEVEL } from '../consensus/wire.ts';
import type { Contact } from './member-health.ts';

export interface UnlistedMembersModules {
  readonly list: () => PeerListView | null;
  readonly raft: () => RaftStatus;
  readonly contactOf: (node: NodeId) => Contact;
  readonly framesLevel: (node: NodeId) => number | null;
  readonly drop: (node: NodeId) => Promise<unknown>;
}

/** A name that stands for several nodes leaves out one that restarts, so it gets this long. */
const ELASTIC_SILENT_MS = 300_000;

export class UnlistedMembers {
  readonly #modules: UnlistedMembersModules;
  #isAsking = false;
  /** Rotates, so that a member that the leader still hears does not hold up the others. */
  #asked = 0;

  constructor(modules: UnlistedMembersModules) {
    this.#modules = modules;
  }

  /** The members of a configuration that wait for their removal. */
  due(config: ConfState): readonly NodeId[] {
    const { contactOf, framesLevel, list, raft } = this.#modules;
    const view = list();
    if (view === null || !view.isWanted || !view.allAnswered) return [];
    const { id, leader } = raft();
    if (leader === null || (leader !== id && (framesLevel(leader) ?? 0) < DEPARTURES_LEVEL)) {
      return [];
    }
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
