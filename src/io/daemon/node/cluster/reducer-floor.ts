/**
 * Takes a cluster from a reducer version below `REDUCERS_MIN`, the floor, to the floor, while its members are upgraded
 * one by one.
 *
 * Below the floor, this node only folds: it takes no input and answers no reads. A leader raises the version in its first
 * entry. An *old* member, whose release does not support the floor, would exit at that entry.
 *
 * Guarantees:
 * - This node never leads an old member, or asks it for a vote. So it leads only with a majority of upgraded members.
 * - Until then it follows an old leader and votes, if that leader's release has the frames of this release. So an old
 *   leader keeps its majority, and goes on paging. If that leader is lost, an election may have to wait for its return.
 * - Once a majority of the voters is upgraded, it asks an old leader to hand over.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Transport } from '#base/ports/transport.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { Message, NodeId, RaftStatus } from '#raft/types.ts';
import type { Build } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { FRAMES_LEVEL, FRAMES_LEVEL_MIN, type Frame } from '../consensus/wire.ts';
import type { ClusterView } from './cluster-view.ts';

export interface ReducerFloorModules {
  readonly build: Build;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly transport: Pick<Transport, 'framesLevel'>;
  readonly cluster: Pick<ClusterView, 'nameOf' | 'others' | 'voters'>;
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  readonly isLeader: () => boolean;
  /** Whether this node follows a leader, and has folded everything that was committed when it found that leader. */
  readonly hasCaughtUp: () => boolean;
  /** Asks the leader to transfer leadership to this node. Never rejects. */
  readonly askToLead: () => Promise<unknown>;
}

/** The Raft messages that may go to an old member. They have no entries, and win no election. */
const FOLLOWER_MESSAGES: ReadonlySet<Message['type']> = new Set([
  'preVoteReply',
  'voteReply',
  'appendReply',
  'heartbeatReply',
  'readIndex',
]);

/** The ticks before the first request for leadership. A member that has just started does not vote for a second. */
const FIRST_ASK_TICKS = 15;
/** The ticks between two requests for leadership. A transfer that fails stops the leader's writes for an election timeout. */
const ASK_EVERY_TICKS = 100;

const IGNORED = 'members ignored: they last ran a release that is too old for this cluster';

export class ReducerFloor {
  readonly #modules: ReducerFloorModules;
  readonly #limitedLog: LogLimiter;
  #restTicks = FIRST_ASK_TICKS;

  constructor(modules: ReducerFloorModules) {
    this.#modules = modules;
    this.#limitedLog = new LogLimiter(modules);
  }

  /** Whether the state has a reducer version at which this node may take input and answer reads. */
  isReached(): boolean {
    const { build, state } = this.#modules;
    return state().reducers.version >= build.reducersMin;
  }

  /** Whether this node exchanges no frames at all with `node`. To Raft, that is a partition. */
  ignores(node: NodeId): boolean {
    const { isLeader, transport } = this.#modules;
    if (!this.#isOld(node)) return false;
    return isLeader() || (transport.framesLevel(node) ?? 0) < FRAMES_LEVEL_MIN;
  }

  maySend(to: NodeId, frame: Frame): boolean {
    if (!this.#isOld(to)) return true;
    if (this.ignores(to)) return false;
    // Check the messages too, because a leader's messages can leave after it has stepped down.
    return frame.kind !== 'raft' || frame.messages.every(({ type }) => FOLLOWER_MESSAGES.has(type));
  }

  /** Advances by `count` ticks. */
  tick(count: number): void {
    const { askToLead, hasCaughtUp, isLeader, raft } = this.#modules;
    if (isLeader()) this.#warnOfOldMembers();
    if (this.isReached() || !hasCaughtUp()) return;
    const { leader } = raft();
    if (leader === null) return;
    this.#restTicks = this.#shouldTakeOver(leader) ? this.#restTicks - count : FIRST_ASK_TICKS;
    if (this.#restTicks > 0) return;
    this.#restTicks = ASK_EVERY_TICKS;
    void askToLead();
  }

  /** Describes why this node does not work while it waits for old members to be upgraded. Null if it does not wait. */
  trouble(): Omit<Trouble, 'since'> | null {
    const { build, cluster, raft, state, transport } = this.#modules;
    if (this.isReached() || state().config === null) return null;
    const old = cluster.others().filter((node) => this.#isOld(node));
    // If no old member answers, they may all be down, which is the ordinary trouble of a node without a leader.
    if (old.every((node) => transport.framesLevel(node) === null) || this.#canWin()) return null;
    const names = old.map((node) => cluster.nameOf(node)).toSorted();
    return {
      kind: 'no-leader',
      problem: `${cluster.nameOf(raft().id)} waits for the upgrade of ${names.join(', ')}: the cluster has reducer version ${state().reducers.version}, and this release needs at least version ${build.reducersMin}.`,
      consequence:
        'It takes no input and polls no monitors until a majority of the voters has this release. Until then, only the old members can notify, and the loss of one of them may stop that.',
      remedy:
        'Upgrade the next member now, and do not wait until this member is ready. After that, you cannot go back to the old release.',
    };
  }

  /** An old member only knows that it has no leader, so the leader names the cause. */
  #warnOfOldMembers(): void {
    const { cluster, transport } = this.#modules;
    const old = cluster
      .others()
      .filter((node) => transport.framesLevel(node) !== null && this.#isOld(node));
    if (old.length === 0 || !this.#limitedLog.isDue(IGNORED)) return;
    const names = old.map((node) => cluster.nameOf(node));
    this.#limitedLog.warn(IGNORED, {
      names,
      hint: 'upgrade these members to the release of this node',
    });
  }

  /** Only the upgraded voter with the lowest id takes over, because two candidates would split the vote. */
  #shouldTakeOver(leader: NodeId): boolean {
    const { cluster, raft } = this.#modules;
    const isPreferred = (node: NodeId): boolean => node < raft().id && this.#hasThisRelease(node);
    return !this.#hasThisRelease(leader) && this.#canWin() && !cluster.voters().some(isPreferred);
  }

  /** Whether this node votes, and a majority of the voters is connected and not old. */
  #canWin(): boolean {
    const { cluster, raft, transport } = this.#modules;
    const { id } = raft();
    const voters = cluster.voters();
    const upgraded = voters.filter(
      (node) => node === id || (transport.framesLevel(node) !== null && !this.#isOld(node)),
    );
    return voters.includes(id) && upgraded.length > voters.length / 2;
  }

  #hasThisRelease(node: NodeId): boolean {
    return (this.#modules.transport.framesLevel(node) ?? 0) >= FRAMES_LEVEL;
  }

  /**
   * Whether `node` may run a release that does not support the floor. Releases 0.6.0 and 0.7.0 have the same frames level,
   * so the member's record in the log decides between them. A member without a record has only just joined, and is
   * taken to support the cluster's version. If it does not, it exits with a message, as after a finalization.
   */
  #isOld(node: NodeId): boolean {
    const { build, state, transport } = this.#modules;
    const level = transport.framesLevel(node) ?? FRAMES_LEVEL_MIN;
    if (level >= FRAMES_LEVEL) return false;
    const { members, reducers } = state();
    const supported = get(members, node)?.reducersMax ?? reducers.version;
    return level < FRAMES_LEVEL_MIN || supported < build.reducersMin;
  }
}
