/**
 * Follows a node's peer list. It surveys the listed nodes, answers their surveys, and decides when the node must
 * create, join, leave or recover a cluster. ADR 29 has the rules.
 *
 * It depends only on ports, so the simulator runs it too. It changes neither the membership nor the log: the caller
 * acts on its verdicts.
 */

import { pause } from '#base/lib/time/within.ts';
import type { BootstrapRequest, BootstrapVote, JoinRequest } from '#base/ports/membership.ts';
import type { PeerListView, Respondent, Verdict } from '#base/ports/peer-list.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import { Creation, type FoundCluster } from './creation.ts';
import { inOtherClusters, mergeVerdict, viewOf, type LocalNode } from './decisions.ts';
import { ForcedRecovery } from './forced-recovery.ts';
import { JoinGuard } from './join-guard.ts';
import type { PeerListModules, PeerListOptions } from './options.ts';
import { Surveyor, type Survey } from './survey.ts';

/** The running node. */
export interface WatchedNode {
  status(): { readonly leader: string | null };
  refusalFor(nodeId: string): string | null;
}

/** The pause between two surveys: short while the list and the cluster differ, long while they agree. */
const UNSETTLED_MS = 1_000;
const SETTLED_MS = 5_000;
/**
 * How long a listed node of another cluster delays this node's readiness. Within this time that node surveys its list
 * again and can decide to merge. If it is still there afterwards it may never merge, and the operator replaces it only
 * once this node is ready.
 */
const NOTICED_MS = 2 * SETTLED_MS;

export class PeerList implements Respondent {
  /** Checks every join request that this node sends or receives. */
  readonly guard: JoinGuard;
  readonly #options: PeerListOptions;
  readonly #modules: PeerListModules;
  readonly #surveyor: Surveyor;
  readonly #creation: Creation;
  readonly #forcedRecovery: ForcedRecovery;
  #node: WatchedNode | null = null;
  /** The id of the cluster that `find` returned. Its log may not exist yet. */
  #found: string | null = null;
  #last: Survey | null = null;
  #view: PeerListView | null = null;
  #leaderSeenMs: number | null = null;
  /** For each listed node of another cluster, the time since which it could have seen that this node has a leader. */
  #contestedSinceMs: ReadonlyMap<string, number> = new Map();

  constructor(options: PeerListOptions, modules: PeerListModules) {
    this.#options = options;
    this.#modules = modules;
    this.guard = new JoinGuard(options, modules);
    this.#surveyor = new Surveyor(modules.network, modules.clock, options.self, this.guard);
    this.#creation = new Creation(options, modules, this.guard);
    this.#forcedRecovery = new ForcedRecovery(options, modules);
  }

  answer(askerId: string): ReturnType<Respondent['answer']> {
    const clusterId = this.#modules.store.facts.clusterId ?? this.#found;
    return {
      nodeId: this.#options.self().nodeId,
      hasData: clusterId !== null,
      // The later epoch of a restored node would make the members of a working cluster merge into it.
      clusterId: this.#modules.store.facts.isRestored === true ? '' : (clusterId ?? ''),
      hasLeader: this.#hasLeader(),
      hasRemovedAsker: (this.#node?.refusalFor(askerId) ?? null) !== null,
      votes: this.#votes(),
      label: this.#options.label ?? '',
      list: this.guard.list,
    };
  }

  refusalOf(applicant: JoinRequest): Promise<string | null> {
    return this.guard.refusalOf(applicant);
  }

  async vote(request: BootstrapRequest): Promise<BootstrapVote | null> {
    return this.#votes() ? this.#creation.vote(request) : null;
  }

  /** Finds the cluster that a node without data should join or create. If `signal` aborts, rejects with its reason. */
  async find(signal: AbortSignal): Promise<FoundCluster> {
    const found = await this.#creation.find(() => this.#survey(), signal);
    this.#found = found.clusterId;
    if (this.#last !== null && this.#isList()) this.#updateView(this.#last, this.#localNode());
    return found;
  }

  /**
   * Surveys the list once, before a node with data may send notifications. Returns null if the node should start as a
   * member of its existing cluster.
   */
  async beforeStart(signal: AbortSignal): Promise<Verdict | null> {
    return this.#isList() ? this.#decide(signal) : null;
  }

  /**
   * Surveys the list while the node runs, until there is a verdict. Returns null at once if there is no list. If
   * `signal` aborts, rejects with its reason.
   */
  async watch(node: WatchedNode, signal: AbortSignal): Promise<Verdict | null> {
    this.#node = node;
    while (this.#isList()) {
      await pause(this.#isSettled() ? SETTLED_MS : UNSETTLED_MS, signal, this.#modules.clock);
      const verdict = await this.#decide(signal);
      if (verdict !== null) return verdict;
    }
    return null;
  }

  /** Returns the result of the latest survey. Null before the first survey, or if there is no list. */
  view(): PeerListView | null {
    return this.#view;
  }

  async #decide(signal: AbortSignal): Promise<Verdict | null> {
    const survey = await this.#survey();
    signal.throwIfAborted();
    const local = this.#localNode();
    this.#updateView(survey, local);
    if (await this.#forcedRecovery.isDue(survey, this.#hasLeader(), signal))
      return { kind: 'recover' };
    return mergeVerdict(survey, local);
  }

  #updateView(survey: Survey, local: LocalNode): void {
    const nowMs = this.#modules.clock.monotonicMs();
    const sinceMs = (listed: string): number => this.#contestedSinceMs.get(listed) ?? nowMs;
    const others = inOtherClusters(survey, local);
    const noticing = local.self.hasLeader ? others : [];
    this.#contestedSinceMs = new Map(noticing.map((listed) => [listed, sinceMs(listed)]));
    const contenders = others.filter((listed) => nowMs - sinceMs(listed) < NOTICED_MS);
    const { recovery } = this.#modules.store.facts;
    const isRecoveredByHand =
      recovery?.reason === '' && isLaterEpoch(local.self.clusterId, recovery.from);
    this.#view = { ...viewOf(survey, local), isRecoveredByHand, contenders };
  }

  async #survey(): Promise<Survey> {
    const survey = await this.#surveyor.survey(this.#options.addresses);
    this.#last = survey;
    if (this.#isList()) await this.#forcedRecovery.remember(survey);
    return survey;
  }

  #localNode(): LocalNode {
    const { clock, store } = this.#modules;
    const nowMs = clock.monotonicMs();
    if (this.#leaderSeenMs === null || this.#hasLeader()) this.#leaderSeenMs = nowMs;
    return {
      self: this.answer(''),
      members: store.facts.others.map(({ nodeId }) => nodeId),
      leaderlessMs: nowMs - this.#leaderSeenMs,
    };
  }

  #isSettled(): boolean {
    if (this.#view === null || this.#forcedRecovery.isWaiting || !this.#hasLeader()) return false;
    const { inCluster, isWanted, size } = this.#view;
    const members = this.#modules.store.facts.others.length + 1;
    return inCluster === size && (!isWanted || members === size);
  }

  #isList(): boolean {
    return this.#options.expect === 'listed' || this.#options.forcesRecovery;
  }

  #votes(): boolean {
    const hasData = (this.#modules.store.facts.clusterId ?? this.#found) !== null;
    return this.#options.expect !== null && !hasData;
  }

  #hasLeader(): boolean {
    return (this.#node?.status().leader ?? null) !== null;
  }
}
