/**
 * Computes the answer of `/-/ready`, which tells a rolling update that it may stop the next member (ADR 29).
 *
 * A node becomes ready only when all of these hold:
 * - It is a voter in a committed Raft configuration.
 * - The dead members that have its name, or that its peer list no longer names, have been removed.
 * - The cluster is not about to regain a vote to spare, by taking the votes of silent members.
 * - Listed nodes of other clusters have had time to notice its cluster.
 * - If it has joined without data, it has copied the journal, or has tried for long enough.
 *
 * Stopping or replacing another member does not make this node unready, as long as the cluster keeps a leader.
 */

import type { PeerListView } from '#base/ports/peer-list.ts';
import type { Clock } from '#base/ports/system.ts';
import { isJoint, members } from '#raft/confchange.ts';
import type { ConfState, NodeId, RaftStatus } from '#raft/types.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Contact } from './member-health.ts';
import { VOTERS_MIN } from './silent-members.ts';

export interface ReadinessModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  /** Returns the Raft configuration as of the last applied entry. */
  readonly committed: () => ConfState;
  readonly list: () => PeerListView | null;
  /** Whether the state is recent enough for reads. */
  readonly isCurrent: () => boolean;
  readonly contactOf: (node: NodeId) => Contact;
  /** Returns when the last frame from `node` arrived. Null before its first frame. */
  readonly heardAtMs: (node: NodeId) => number | null;
  readonly nameOf: (node: NodeId) => string;
  /** Whether `node` has begun to stop. It may be this node. */
  readonly isLeaving: (node: NodeId) => boolean;
  /** Returns the ticks since another member began to stop. */
  readonly ticksSinceNotice: () => number;
  /** Returns the silent members that the peer list no longer names. */
  readonly unlisted: (config: ConfState) => readonly NodeId[];
  readonly isAwaitingJournal: () => boolean;
}

/** How long a node stays ready without a leader while a stopping leader transfers leadership. */
const HANDOVER_TICKS = 15;
/** A stopping leader transfers leadership within this time after its notice. */
const STOP_TICKS_MAX = 100;
/** A member that is silent for this long may have moved to another cluster. */
const SILENT_MS = 2_000;
/** A voter that the leader has missed for this long may just have been stopped. */
const MISSED_MS = 1_000;
/** A node that has just caught up waits at most this long for silent members to lose their votes, which takes a minute. */
const SPARE_WAIT_MS = 90_000;

export class Readiness {
  readonly #name: string;
  readonly #modules: ReadinessModules;
  /**
   * Whether this node has ever been ready. If so, a member that dies later delays only the readiness of its own
   * replacement.
   */
  #wasReady = false;
  #ticksNotCurrent = 0;
  /** Until when this node waits for a vote to spare, in monotonic milliseconds. Infinite until it first votes. */
  #waitsUntilMs = Infinity;

  constructor(name: string, modules: ReadinessModules) {
    this.#name = name;
    this.#modules = modules;
  }

  tick(): void {
    const { clock, isCurrent } = this.#modules;
    this.#ticksNotCurrent = isCurrent() ? 0 : this.#ticksNotCurrent + 1;
    const nowMs = clock.monotonicMs();
    if (nowMs >= this.#waitsUntilMs || !isCurrent() || this.#voteProblem() !== null) return;
    // End the wait here too. A node that nobody has asked yet must stay ready when a member fails later.
    const waitMs = this.#spareProblem() === null ? 0 : SPARE_WAIT_MS;
    this.#waitsUntilMs = Math.min(this.#waitsUntilMs, nowMs + waitMs);
  }

  /**
   * Returns the first reason why this node is not ready, or null if it is ready. `lag` describes why the state is not
   * recent.
   */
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
      (this.#wasReady ? null : (this.#leftover() ?? this.#contenders() ?? this.#journalProblem()));
    this.#wasReady ||= problem === null;
    return problem;
  }

  /** Returns a reason to suspect that the peer list means another cluster than this one, or null. */
  #objection(): string | null {
    const { contactOf, isLeaving, list, raft } = this.#modules;
    const view = list();
    if (view?.isOutranked) return 'the list of peers has another cluster that outranks this one';
    if (view === null || !view.isWanted) return null;
    // With `--standalone`, the operator has declared the other listed nodes lost.
    if (view.isRecoveredByHand) return null;
    // Count the live members too, because the survey may be seconds old.
    const present = members(raft().config.confState).filter(
      (node) => !isLeaving(node) && (contactOf(node).silentMs ?? 0) < SILENT_MS,
    );
    const count = Math.min(view.inCluster, Math.max(1, present.length));
    if (count >= view.size / 2) return null;
    return `only ${count} of the ${view.size} listed peers answer as members of this cluster`;
  }

  /**
   * Returns a reason while listed nodes of another cluster may not have noticed this cluster. The losing cluster stays
   * ready until its next survey, so the winning cluster must wait.
   */
  #contenders(): string | null {
    const contenders = this.#modules.list()?.contenders ?? [];
    if (contenders.length === 0) return null;
    return `listed peers of another cluster have not merged yet, and may still be ready: ${contenders.join(', ')}`;
  }

  #journalProblem(): string | null {
    return this.#modules.isAwaitingJournal()
      ? 'this node is still copying the journal from the other members'
      : null;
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
    // Wait until the log has this node's name, because a later replacement finds its predecessor by name.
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
    if (dropped.length === 0) return this.#spareProblem();
    const names = dropped.map(nameOf).join(', ');
    return `members that the list of peers does not name have not been removed yet: ${names}`;
  }

  /**
   * Returns a reason while silent voters leave no vote to spare. With over three voters, the cluster has one again once
   * these members have lost their votes. Until then, a stop of the next member would leave two of four, or two of five.
   */
  #spareProblem(): string | null {
    const { clock, committed, contactOf, heardAtMs, nameOf, raft } = this.#modules;
    const { voters, votersOutgoing } = committed();
    const { id, leader } = raft();
    if (clock.monotonicMs() >= this.#waitsUntilMs) return null;
    if (votersOutgoing.length > 0) return 'a change of the voters is in progress';
    // Ask for a frame to this node too, because a leader that has just started knows of no earlier silence.
    const isSilent = (node: NodeId): boolean =>
      heardAtMs(node) === null || (contactOf(node).silentMs ?? Infinity) > MISSED_MS;
    const silent = voters.filter((node) => node !== id && node !== leader && isSilent(node));
    const canLoseOne = voters.length - silent.length - 1 > voters.length / 2;
    if (canLoseOne || voters.length <= VOTERS_MIN) return null;
    return `no further member may stop until these members answer, or lose their votes after a minute: ${silent.map(nameOf).join(', ')}`;
  }
}
