/**
 * Decides what silence costs a member: its vote after a minute, and its membership after a week.
 *
 * Silence is only a hint, because a member that is gone looks like a member that reboots. A member that has lost its vote
 * gets it back by catching up. Silence is measured on the monotonic clock, so a wrong wall clock removes nobody.
 */

import type { Absence } from '#base/ports/status.ts';
import type { Clock } from '#base/ports/system.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';

export interface SilentMembersOptions {
  /** How long a member is away before it is removed. Only the simulator sets it. */
  readonly forgetAfterMs?: number | undefined;
}

export interface SilentMembersModules {
  readonly clock: Pick<Clock, 'now'>;
  readonly raft: () => Pick<RaftStatus, 'config' | 'peers'>;
  /** Returns for how long `node` is known to have been silent, also before the last election. */
  readonly silenceMs: (node: NodeId) => number;
  /** Whether a list of peers defines the membership. The list then says which members have left. */
  readonly hasList: () => boolean;
}

/** Fewer voters survive no failure. */
export const VOTERS_MIN = 3;
/** After this silence, a voter may lose its vote, and a learner is away. */
const AWAY_MS = 60_000;
/**
 * After this silence, a member that is away is removed. No disk records the silence, so the count begins again if all
 * running members restart at the same time.
 */
const FORGET_AFTER_MS = 7 * 86_400_000;
/** Every member keeps dialling the members that are away. Beyond this number, the longest silent is removed early. */
const AWAY_MAX = 32;
/** How long a new leader waits for an answer before it acts, because the leader itself may have been cut off. */
const ANSWER_TICKS = { demote: 50, forget: 600 } as const;

export class SilentMembers {
  readonly #forgetAfterMs: number;
  readonly #modules: SilentMembersModules;

  constructor({ forgetAfterMs }: SilentMembersOptions, modules: SilentMembersModules) {
    this.#forgetAfterMs = forgetAfterMs ?? FORGET_AFTER_MS;
    this.#modules = modules;
  }

  /** Whether `node` is away. Nothing waits for such a member. */
  isAway(node: NodeId): boolean {
    const { hasList, raft, silenceMs } = this.#modules;
    const { learners, voters } = raft().config.confState;
    if (!learners.includes(node) || voters.length < VOTERS_MIN || hasList()) return false;
    return silenceMs(node) >= AWAY_MS;
  }

  /** Returns since when `node` is silent and when it will be removed, or null if it is not away. */
  absenceOf(node: NodeId): Absence | null {
    if (!this.isAway(node)) return null;
    const since = Math.round(this.#modules.clock.now() - this.#modules.silenceMs(node));
    return { since, forgetAt: since + this.#forgetAfterMs };
  }

  /**
   * On the leader: returns the voters that should become learners. They leave an odd number of voters, because an even
   * number needs the same majority as the next odd number.
   */
  votersToDemote(): readonly NodeId[] {
    const { voters } = this.#modules.raft().config.confState;
    const silent = this.#silentFor(AWAY_MS, ANSWER_TICKS.demote, voters);
    const fewest = Math.max(VOTERS_MIN, voters.length - silent.length);
    const remaining = fewest % 2 === 1 ? fewest : fewest + 1;
    return silent.slice(0, Math.max(0, voters.length - remaining));
  }

  /** On the leader: returns a member that has been away for so long that it should be removed, or null. */
  memberToForget(): NodeId | null {
    const { learners } = this.#modules.raft().config.confState;
    const away = learners.filter((node) => this.isAway(node));
    const limitMs = away.length > AWAY_MAX ? AWAY_MS : this.#forgetAfterMs;
    return this.#silentFor(limitMs, ANSWER_TICKS.forget, away)[0] ?? null;
  }

  /** Returns the `nodes` that have been silent for `ms`, and for `ticks` under this leader. The longest silent is first. */
  #silentFor(ms: number, ticks: number, nodes: readonly NodeId[]): readonly NodeId[] {
    const { raft, silenceMs } = this.#modules;
    const { peers } = raft();
    return nodes
      .filter((node) => (peers[node]?.ticksSinceContact ?? 0) >= ticks && silenceMs(node) >= ms)
      .toSorted((a, b) => silenceMs(b) - silenceMs(a));
  }
}
