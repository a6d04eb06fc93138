/**
 * Whether the next member may be stopped, as `/-/ready` answers it (ADR 46).
 *
 * Promise: a node becomes ready only as a voter of a committed configuration, when no dead member
 * that it replaces or that its list has dropped is left, and when listed nodes of other clusters have
 * had time to notice its cluster. The stop or replacement of another member does not end its
 * readiness while the cluster keeps a leader.
 */

import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { isJoint, members } from '../../../raft/confchange.ts';
import type { ConfState, NodeId, RaftStatus } from '../../../raft/types.ts';
import type { PeerListView } from '../../ports/peer-list.ts';
import type { Contact } from './member-health.ts';

export interface ReadinessModules {
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  /** The configuration as of the last applied entry. */
  readonly committed: () => ConfState;
  readonly list: () => PeerListView | null;
  /** Whether the state is recent enough for reads. */
  readonly isCurrent: () => boolean;
  readonly contactOf: (node: NodeId) => Contact;
  readonly nameOf: (node: NodeId) => string;
  /** Whether a member, or this node, has begun to stop. */
  readonly isLeaving: (node: NodeId) => boolean;
  /** Ticks since another member began to stop. */
  readonly ticksSinceNotice: () => number;
  /** The silent members that the list has dropped. */
  readonly unlisted: (config: ConfState) => readonly NodeId[];
}

/** How long readiness lasts without a leader while a stopping one hands over. */
const HANDOVER_TICKS = 15;
/** A leader hands over within this time after its notice. */
const STOP_TICKS_MAX = 100;
/** A member that is silent for this time may have gone over to another cluster. */
const SILENT_MS = 2_000;

export class Readiness {
  readonly #name: string;
  readonly #modules: ReadinessModules;
  /** Once it was ready, members that die later are the concern of their own successors. */
  #wasReady = false;
  #ticksNotCurrent = 0;

  constructor(name: string, modules: ReadinessModules) {
    this.#name = name;
    this.#modules = modules;
  }

  tick(): void {
    this.#ticksNotCurrent = this.#modules.isCurrent() ? 0 : this.#ticksNotCurrent + 1;
  }

  /** The first condition that is missing, or null. `lag` says why the state is not recent. */
  problem(lag: () => string): string | null {
    const { isCurrent, isLeaving, raft } = this.#modules;
    if (isLeaving(raft().id)) return 'this node is stopping';
    const objection = this.#objection();
    if (!isCurrent() && !this.#isHandover()) {
      return objection === null ? lag() : `${lag()}; ${objection}`;
    }
    const problem =
      objection ??
      this.#voteProblem() ??
      (this.#wasReady ? null : (this.#leftover() ?? this.#contenders()));
    this.#wasReady ||= problem === null;
    return problem;
  }

  /** Why another cluster may be the one that the list means. */
  #objection(): string | null {
    const { contactOf, isLeaving, list, raft } = this.#modules;
    const view = list();
    if (view?.isOutranked) return 'the list of peers has another cluster that outranks this one';
    if (view === null || !view.isWanted) return null;
    // The survey may be seconds old.
    const present = members(raft().config.confState).filter(
      (node) => !isLeaving(node) && (contactOf(node).silentMs ?? 0) < SILENT_MS,
    );
    const count = Math.min(view.inCluster, Math.max(1, present.length));
    if (count >= view.size / 2) return null;
    return `only ${count} of the ${view.size} listed peers answer as members of this cluster`;
  }

  /** A cluster that loses stays ready until its next survey, so the one that wins must wait. */
  #contenders(): string | null {
    const contenders = this.#modules.list()?.contenders ?? [];
    if (contenders.length === 0) return null;
    return `listed peers of another cluster have not merged yet, and may still be ready: ${contenders.join(', ')}`;
  }

  #isHandover(): boolean {
    const isRecent = this.#ticksNotCurrent < HANDOVER_TICKS;
    return this.#wasReady && isRecent && this.#modules.ticksSinceNotice() < STOP_TICKS_MAX;
  }

  #voteProblem(): string | null {
    const { committed, raft } = this.#modules;
    const { config, damaged, id } = raft();
    if (damaged) return 'this node has lost entries, and does not vote until it has them again';
    const votesIn = (each: ConfState): boolean =>
      each.voters.includes(id) && (!isJoint(each) || each.votersOutgoing.includes(id));
    if (votesIn(committed()) && votesIn(config.confState)) return null;
    return members(config.confState).includes(id)
      ? 'this node is not a voter yet'
      : 'this node is not a member of the cluster';
  }

  #leftover(): string | null {
    const { committed, contactOf, nameOf, raft, state, unlisted } = this.#modules;
    const { id } = raft();
    const config = committed();
    const others = members(config).filter((node) => node !== id);
    // Its own successor could not replace a member without a name.
    if (others.length > 0 && get(state().members, id) === undefined) {
      return 'the cluster has not recorded the name of this node yet';
    }
    const replaced = others.find(
      (node) => nameOf(node) === this.#name && contactOf(node).health !== 'up',
    );
    if (replaced !== undefined) {
      return `the member that this node replaces (node ${replaced}) has not been removed yet`;
    }
    const dropped = unlisted(config);
    if (dropped.length === 0) return null;
    const names = dropped.map(nameOf).join(', ');
    return `members that the list of peers does not name have not been removed yet: ${names}`;
  }
}
