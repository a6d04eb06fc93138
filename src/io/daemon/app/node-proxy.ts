/**
 * A proxy for the node, for the parts that are created before it. It lets a process that waits to join a cluster listen
 * already, and answer that it is not ready.
 *
 * The proxy forwards all calls to the node once that exists. Until then it refuses everything, with the reason.
 */

import type { PagingCopy } from '#base/ports/alone.ts';
import type { OnReadingsLost, Proposed, WaitRule } from '#base/ports/ingest.ts';
import type { MembershipAnswer, MembershipChange } from '#base/ports/membership.ts';
import type { AppliedListener, LogTime, NodeHandle, KeptView, View } from '#base/ports/node.ts';
import type { NodeStatus, RefusedPeer } from '#base/ports/status.ts';
import { LEADERLESS_MS, type Trouble } from '#base/ports/troubles.ts';
import type { Actor } from '#commands/actor.ts';
import type { Admin } from '#commands/cluster/admin.ts';
import type { Command } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';
import type { FirstOpening } from '#connectors/monitors/carbon/turn-away.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';

/** What is known about a node that does not belong to a cluster yet. */
export interface PendingNode {
  readonly name: string;
  readonly nodeId: string;
  readonly shadow: boolean;
  readonly startedAt: number;
  /** Returns the wall clock time. */
  readonly now: () => number;
  readonly addresses: () => { readonly http: string; readonly peer: string };
  /** The `--cluster.label`, or empty if there is none. */
  readonly clusterLabel: string;
  readonly refusedPeers: () => readonly RefusedPeer[];
  /** Returns the troubles with etcd, which a node can have before and after it has joined. */
  readonly etcdTroubles: () => readonly Trouble[];
  /** The search of a node without data for its cluster. Null if the node is only loading its data. */
  readonly joiner: { readonly lastRejection: string | null } | null;
  /** Whether the node is the only member of its cluster, or is about to create one. */
  readonly isAlone: boolean;
}

export class NodeProxy implements NodeHandle {
  readonly #pending: PendingNode;
  readonly #listeners = new Set<AppliedListener>();
  #node: NodeHandle | null = null;
  #held: Promise<void> | null = null;
  #isListening: boolean;

  constructor(pending: PendingNode) {
    this.#pending = pending;
    this.#isListening = pending.isAlone;
  }

  /**
   * Says when the TCP ports for readings open. Null if they are open from the start. With `--peers`, `--etcd` or
   * `--join`, a node counts as alone only if it has created its cluster in an earlier start.
   */
  get firstOpening(): FirstOpening | null {
    if (this.#pending.isAlone) return null;
    return { isDue: () => this.#isCaughtUp(), onTried: () => (this.#isListening = true) };
  }

  /** Sets the node. Called once. */
  fill(node: NodeHandle): void {
    this.#node = node;
    node.onApplied((view, applied) => {
      for (const listener of this.#listeners) listener(view, applied);
    });
  }

  /** Makes proposals wait, and reports the node as not ready, until `work` is done. */
  holdUntil(work: Promise<void>): Promise<void> {
    this.#held = work.finally(() => {
      this.#held = null;
    });
    return this.#held;
  }

  seriesId(name: string): number {
    return this.#node?.seriesId(name) ?? -1;
  }

  seriesGeneration(): number {
    return this.#node?.seriesGeneration() ?? 0;
  }

  propose(commands: readonly Command[]): Promise<Proposed> {
    if (this.#held !== null) return this.#held.then(() => this.propose(commands));
    if (this.#node !== null) return this.#node.propose(commands);
    return Promise.resolve({ ok: false, code: 'not-leader', message: OUTSIDE });
  }

  overhear(command: Command): Promise<boolean> {
    return this.#node?.overhear?.(command) ?? Promise.resolve(false);
  }

  pagingCopy(): PagingCopy | null {
    return this.#node?.pagingCopy?.() ?? null;
  }

  offer(readings: Observe, lost: OnReadingsLost): boolean {
    if (this.#node !== null) return this.#node.offer(readings, lost);
    lost({ code: 'not-leader', count: readings.ids.length, sample: OUTSIDE });
    return false;
  }

  waitRule(): WaitRule | null {
    return this.#node?.waitRule?.() ?? null;
  }

  shed(count: number): string | null {
    return this.#node?.shed(count) ?? null;
  }

  view(): View {
    return this.#node?.view() ?? this.keptView();
  }

  keptView(): KeptView {
    return this.#node?.keptView() ?? { state: INITIAL_STATE, index: 0, term: 0, at: 0 };
  }

  linearizableRead(): Promise<Extract<Proposed, { readonly ok: false }> | null> {
    if (this.#held !== null) return this.#held.then(() => this.linearizableRead());
    if (this.#node !== null) return this.#node.linearizableRead();
    return Promise.resolve({ ok: false, code: 'not-leader', message: OUTSIDE });
  }

  status(): NodeStatus {
    const { clusterLabel } = this.#pending;
    const refusedPeers = this.#pending.refusedPeers();
    return {
      ...(this.#node?.status() ?? pendingStatus(this.#pending)),
      ...(clusterLabel === '' ? {} : { clusterLabel }),
      ...(refusedPeers.length === 0 ? {} : { refusedPeers }),
    };
  }

  ready(): boolean {
    return this.#isListening && this.#isCaughtUp();
  }

  #isCaughtUp(): boolean {
    return this.#held === null && (this.#node?.ready() ?? false);
  }

  unreadiness(): string | null {
    if (this.#node === null) {
      const [refused] = this.#pending.refusedPeers();
      const reason = refused === undefined ? '' : `; ${refused.address}: ${refused.problem}`;
      return `no leader is known: this ${OUTSIDE}${reason}`;
    }
    if (this.#held !== null) return 'earlier state is still being imported';
    return (
      this.#node.unreadiness() ??
      (this.#isListening ? null : 'the ports for readings are not open yet')
    );
  }

  troubles(): readonly Trouble[] {
    const own = this.#node?.troubles() ?? joiningTroubles(this.#pending);
    return [...own, ...this.#pending.etcdTroubles()];
  }

  isServing(): boolean {
    return this.#node?.isServing() ?? false;
  }

  time(): LogTime {
    return this.#node?.time() ?? { at: this.#pending.now(), offsetMs: 0 };
  }

  acceptClock(actor?: Actor): number {
    return this.#node?.acceptClock(actor) ?? 0;
  }

  record(request: Omit<Admin, 'kind'>): void {
    this.#node?.record(request);
  }

  changeMembership(change: MembershipChange): Promise<MembershipAnswer> {
    if (this.#node !== null) return this.#node.changeMembership(change);
    return Promise.resolve({ code: 'retry', message: OUTSIDE });
  }

  finalizeUpgrade(actor?: Actor): Promise<MembershipAnswer> {
    if (this.#node !== null) return this.#node.finalizeUpgrade(actor);
    return Promise.resolve({ code: 'retry', message: OUTSIDE });
  }

  onApplied(listener: AppliedListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

const OUTSIDE = 'node is waiting to join a cluster';

function joiningTroubles({ joiner, name, now, startedAt }: PendingNode): readonly Trouble[] {
  if (joiner === null || now() - startedAt < LEADERLESS_MS) return [];
  const reason = joiner.lastRejection === null ? '' : ` (${joiner.lastRejection})`;
  return [
    {
      kind: 'no-leader',
      since: startedAt,
      problem: `${name} has no leader, because it has not joined a cluster yet${reason}.`,
      consequence: 'It cannot evaluate input, and notifies nobody.',
      remedy:
        'Run tocsin status on an existing member. See "A node does not join" and "The majority is lost" in docs/guides/runbooks.md.',
    },
  ];
}

function pendingStatus({ addresses, name, nodeId, shadow, startedAt }: PendingNode): NodeStatus {
  const { http, peer } = addresses();
  const self = { name, nodeId, role: 'learner' } as const;
  return {
    ...self,
    clusterId: '',
    shadow,
    term: 0,
    leader: null,
    firstIndex: 1,
    lastIndex: 0,
    commitIndex: 0,
    appliedIndex: 0,
    snapshotIndex: 0,
    snapshotRoot: '',
    startedAt,
    logBytes: 0,
    upgrade: {
      reducerVersion: INITIAL_STATE.reducers.version,
      availableVersion: REDUCERS_MAX,
      canGoBack: false,
      finalizeAt: null,
      waitingFor: [],
    },
    members: [
      {
        ...self,
        peerAddress: peer,
        httpAddress: http,
        health: 'up',
        lag: null,
        silentMs: null,
        clockOffsetMs: 0,
        fitness: null,
      },
    ],
  };
}
