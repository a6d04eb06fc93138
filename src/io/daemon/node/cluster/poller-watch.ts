/**
 * Keeps the log's list of the members that can poll up to date, as long as any monitor has `poll_from`.
 *
 * A member that stops, is silent or stores no entries leaves the list within three seconds. An election alone removes
 * no member. Nothing is proposed while the list is correct.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Command } from '#commands/command.ts';
import type { Pollers } from '#commands/input/polls.ts';
import { isVoter, members } from '#raft/confchange.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import { needsPollers } from '#state/config/placement.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Contact } from './member-health.ts';

export interface PollerWatchModules {
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  readonly tick: () => number;
  readonly contactOf: (node: NodeId) => Contact;
  readonly isLeaving: (node: NodeId) => boolean;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

/** Every running member answers a new leader within this time. */
const FIRST_ANSWER_TICKS = 5;
/**
 * A member that lacks committed entries and makes no progress for this long leaves the list, because it would not learn
 * of new monitors.
 */
const STUCK_TICKS = 25;
/** A member enters the list only if it lacks at most this many entries. */
const LAG_MAX = 100;

export class PollerWatch {
  readonly #modules: PollerWatchModules;
  /** For each member that lacks committed entries: its match index, and the tick since which that has not changed. */
  readonly #behind = new Map<NodeId, { readonly match: number; readonly since: number }>();
  #term = 0;
  #isProposing = false;

  constructor(modules: PollerWatchModules) {
    this.#modules = modules;
  }

  /** Called on every tick while this node leads. */
  tick(): void {
    const state = this.#modules.state();
    if (!needsPollers(state)) return this.#behind.clear();
    const raft = this.#modules.raft();
    this.#noteProgress(raft);
    if (this.#isProposing) return;
    const heard = this.#heard(state, raft);
    const known = state.facts.pollers;
    const isKnown = isSame(heard.voters, known?.voters) && isSame(heard.learners, known?.learners);
    if (!isKnown && heard.voters.length > 0) void this.#propose(heard);
  }

  async #propose(pollers: Pollers): Promise<void> {
    this.#isProposing = true;
    // If the proposal is refused, the next tick finds the same difference and tries again.
    await this.#modules.propose([{ kind: 'pollers', ...pollers }]);
    this.#isProposing = false;
  }

  #noteProgress({ commitIndex, peers, term }: RaftStatus): void {
    if (term !== this.#term) this.#behind.clear();
    this.#term = term;
    for (const [node, { match }] of this.#behind) {
      if (peers[node]?.match !== match) this.#behind.delete(node);
    }
    for (const [node, { match }] of Object.entries(peers)) {
      if (match >= commitIndex || this.#behind.has(node)) continue;
      this.#behind.set(node, { match, since: this.#modules.tick() });
    }
  }

  #heard(state: State, raft: RaftStatus): Pollers {
    const { confState } = raft.config;
    const known = state.facts.pollers;
    const voters = new Set<string>();
    const learners = new Set<string>();
    for (const node of members(confState)) {
      const name = get(state.members, node)?.name;
      if (name === undefined) continue;
      const isListed = known?.voters.includes(name) || known?.learners.includes(name);
      if (!this.#canPoll(node, isListed === true, raft)) continue;
      (isVoter(confState, node) ? voters : learners).add(name);
    }
    return {
      voters: [...voters].sort(),
      learners: [...learners].filter((name) => !voters.has(name)).sort(),
    };
  }

  #canPoll(node: NodeId, isListed: boolean, { id, peers }: RaftStatus): boolean {
    const { contactOf, isLeaving, tick } = this.#modules;
    if (isLeaving(node)) return false;
    const peer = peers[node];
    if (node === id || peer === undefined) return node === id;
    if (tick() - (this.#behind.get(node)?.since ?? Infinity) > STUCK_TICKS) return false;
    if (peer.match === 0 && peer.ticksSinceContact < FIRST_ANSWER_TICKS) return isListed;
    const { health, lag } = contactOf(node);
    return health === 'up' && (isListed || (lag ?? Infinity) <= LAG_MAX);
  }
}

function isSame(names: readonly string[], others: readonly string[] = []): boolean {
  return names.length === others.length && names.every((name, i) => name === others[i]);
}
