/**
 * A node without a log: every proposal is folded at once by the real projection.
 *
 * It replaces the node behind an HTTP server or a status page. It has no disk, no elections and no
 * other members: the server and the page must not depend on them.
 */

import type { Admin } from '../../src/commands/cluster/admin.ts';
import {
  batchFromWire,
  batchToWire,
  type Batch,
  type Command,
} from '../../src/commands/command.ts';
import type { Observe } from '../../src/commands/input/observe.ts';
import { MalformedCommand } from '../../src/commands/schema.ts';
import { lagText } from '../../src/io/base/lib/text/lag-text.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import type { OnReadingsLost, Proposed } from '../../src/io/base/ports/ingest.ts';
import type { MembershipAnswer, MembershipChange } from '../../src/io/base/ports/membership.ts';
import type { AppliedListener, LogTime, NodeHandle, View } from '../../src/io/base/ports/node.ts';
import type { FitnessReport, NodeStatus } from '../../src/io/base/ports/status.ts';
import type { Clock } from '../../src/io/base/ports/system.ts';
import type { Trouble } from '../../src/io/base/ports/troubles.ts';
import { decide } from '../../src/projections/decisions/decide.ts';
import { readableCommands } from '../../src/projections/decisions/readable-commands.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { seriesGenerationOf } from '../../src/projections/fold/sources/series/series-ids.ts';
import { hasRule } from '../../src/projections/fold/state/fold-rules.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import type { Transition } from '../../src/projections/fold/state/transitions.ts';
import { reloaded } from './scenario-fold.ts';

export class InstantNode implements NodeHandle {
  readonly #clock: Clock;
  #projection: Projection;
  readonly #listeners = new Set<AppliedListener>();
  /** What the node has folded, in place of a log. */
  readonly batches: Batch[] = [];
  #index = 0;
  #at = 0;
  /** While this is set, the node refuses every proposal with it and folds nothing. */
  refusal: Extract<Proposed, { readonly ok: false }> | null = null;
  isReady = true;
  /** What `troubles` returns. */
  ownTroubles: readonly Trouble[] = [];
  isLeading = true;
  /** The membership changes that were requested, and the answer to them. */
  readonly changes: MembershipChange[] = [];
  changeAnswer: MembershipAnswer = { code: 'ok', message: '' };
  leader: string | null = 'n1';
  /** What the node reports as its status. */
  fitness: FitnessReport | null = null;
  /** Clients follow this address, so a harness that serves the node sets its own. */
  httpAddress = 'n1.invalid:9093';

  /** The second is the version of the fold, from the beginning. */
  constructor(clock: Clock, reducers = REDUCERS_MAX) {
    this.#clock = clock;
    this.#projection = new Projection({ ...INITIAL_STATE, reducers: { version: reducers } });
  }

  get listenerCount(): number {
    return this.#listeners.size;
  }

  seriesId(name: string): number {
    return this.#projection.seriesId(name);
  }

  seriesGeneration(): number {
    return seriesGenerationOf(this.view().state.facts);
  }

  propose(commands: readonly Command[]): Promise<Proposed> {
    return Promise.resolve(
      this.refusal ?? this.fold(readableCommands(this.view().state, commands)),
    );
  }

  shed(): string | null {
    return this.refusal?.code === 'memory' ? this.refusal.message : null;
  }

  offer(readings: Observe, lost: OnReadingsLost): boolean {
    const folded = this.refusal ?? this.fold([readings]);
    if (folded.ok) return true;
    lost({ code: folded.code, count: readings.ids.length, sample: folded.message });
    return false;
  }

  /** Folds commands now. They go through their wire form, so what no log could hold is refused. */
  fold(commands: readonly Command[]): Proposed {
    const at = Math.max(this.#at, this.#clock.now());
    let transitions: readonly Transition[];
    try {
      const batch = batchFromWire(batchToWire({ at, commands }));
      transitions = this.#projection.apply(this.#index + 1, batch);
      this.batches.push(batch);
    } catch (error) {
      if (!(error instanceof MalformedCommand)) throw error;
      return { ok: false, code: 'malformed', message: error.message };
    }
    this.#index++;
    this.#at = at;
    const view = this.view();
    const { index, term } = view;
    const applied = transitions.map((transition) => ({ index, term, at, transition }));
    for (const listener of this.#listeners) listener(view, { transitions: applied, omitted: 0 });
    return { ok: true, index: this.#index, at };
  }

  /** Takes and folds the decisions that are due now, as a leader would. */
  decide(integrationTypes: readonly string[] = ['webhook']): void {
    this.fold([{ kind: 'clock' }]);
    const options = { localTimeIn, integrationTypes: new Set(integrationTypes), groupsMax: 1_000 };
    const decisions = runToCompletion(decide(this.view().state, this.#at, options));
    if (decisions.length > 0) this.fold(decisions);
  }

  /** Goes on as the new leader `name`, with the state that it would read from a snapshot. */
  restart(name: string): void {
    this.#projection = new Projection(reloaded(this.#projection.state));
    this.fold([{ kind: 'lead', node: name, previousAt: this.time().at }]);
  }

  /** From now on, takes a step as soon as a person has asked for it, as a leader would. */
  takesRequestedSteps(integrationTypes?: readonly string[]): void {
    this.onApplied((_, { transitions }) => {
      if (transitions.some(({ transition }) => transition.kind === 'stepRequested'))
        setImmediate(() => this.decide(integrationTypes));
    });
  }

  view(): View {
    return { state: this.#projection.state, index: this.#index, term: 1, at: this.#at };
  }

  keptView() {
    return { ...this.view(), state: this.#projection.keep() };
  }

  linearizableRead(): Promise<Extract<Proposed, { readonly ok: false }> | null> {
    const noLeader = {
      ok: false,
      code: 'not-leader',
      message: 'the cluster has no leader',
    } as const;
    return Promise.resolve(this.isReady ? null : noLeader);
  }

  status(): NodeStatus {
    const self = {
      name: 'n1',
      nodeId: 'node-1',
      role: 'leader',
      health: 'up',
      lag: null,
      silentMs: null,
      clockOffsetMs: 0,
      fitness: this.fitness,
    } as const;
    const address = { peerAddress: '127.0.0.1:9094', httpAddress: this.httpAddress };
    const { name, nodeId, role } = self;
    const { version } = this.view().state.reducers;
    return {
      name,
      nodeId,
      role,
      clusterId: 'cluster-1',
      shadow: false,
      term: 1,
      leader: this.leader,
      firstIndex: 1,
      lastIndex: this.#index,
      commitIndex: this.#index,
      appliedIndex: this.#index,
      snapshotIndex: 0,
      snapshotRoot: '',
      startedAt: 1_700_000_000_000,
      logBytes: 0,
      upgrade: {
        reducerVersion: version,
        availableVersion: version,
        canGoBack: false,
        finalizeAt: null,
        waitingFor: [],
      },
      members: [{ ...self, ...address, lag: null, silentMs: null, clockOffsetMs: 0 }],
    };
  }

  ready(): boolean {
    return this.isReady;
  }

  unreadiness(): string | null {
    return this.isReady ? null : lagText(this.status());
  }

  troubles(): readonly Trouble[] {
    return this.ownTroubles;
  }

  isServing(): boolean {
    return this.isLeading;
  }

  time(): LogTime {
    return { at: Math.max(this.#at, this.#clock.now()), offsetMs: 0 };
  }

  record(request: Omit<Admin, 'kind'>): void {
    if (hasRule(this.view().state, 'actors')) this.fold([{ kind: 'admin', ...request }]);
  }

  acceptClock(): number {
    return 0;
  }

  finalizeUpgrade(): Promise<MembershipAnswer> {
    return Promise.resolve(this.changeAnswer);
  }

  changeMembership(change: MembershipChange): Promise<MembershipAnswer> {
    this.changes.push(change);
    return Promise.resolve(this.changeAnswer);
  }

  onApplied(listener: AppliedListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
