/**
 * The replicated state machine. It holds the projection and the position of the last entry folded into it.
 *
 * Only committed entries are folded, each once and in log order. Log time never falls behind the time of a folded
 * entry. Listeners see the state after a whole group of entries, never in between.
 */

import type {
  AppliedTransition,
  AppliedEntry,
  AppliedListener,
  KeptView,
  NodeObserver,
  View,
} from '#base/ports/node.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import type { Batch } from '#commands/command.ts';
import { StringInterner } from '#commands/string-interner.ts';
import { Projection } from '#fold/projection.ts';
import { compileExpressionChecks } from '#fold/sources/conditions/compiled-checks.ts';
import { seriesGenerationOf, seriesIdsOf } from '#fold/sources/series/series-ids.ts';
import { decodeBatch } from '#log/codec.ts';
import type { Entry } from '#raft/types.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { Checks, Watchers } from '#state/match/checks.ts';
import type { Build } from '#state/reducers.ts';
import type { KeptState, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transition } from '#state/transitions.ts';
import type { StartPoint } from '../storage/restore.ts';

export interface StateMachineModules {
  readonly observer: NodeObserver;
  /** Called with the time of each folded entry, to advance log time to at least that time. */
  readonly advanceTo: (at: number) => void;
}

/** The most transitions passed to listeners in one call. There may be thousands, and each listener forwards them. */
const TRANSITIONS_MAX = 32;

export class StateMachine {
  readonly #build: Build;
  readonly #modules: StateMachineModules;
  #projection: Projection;
  #appliedIndex: number;
  #appliedTerm: number;
  #commandTerm: number;
  #appliedAt: number;
  #isReleased = false;
  /** The decoded batches of entries that are not folded yet, keyed by the entry's data. */
  readonly #batches = new WeakMap<Uint8Array, Batch>();
  readonly #texts = new StringInterner();
  readonly #listeners = new Set<AppliedListener>();
  readonly #entryListeners: ((entry: AppliedEntry, after: State) => void)[] = [];
  /** The transitions since listeners were last called. */
  #transitions: AppliedTransition[] = [];
  #omitted = 0;

  constructor(build: Build, start: StartPoint, modules: StateMachineModules) {
    this.#build = build;
    this.#modules = modules;
    this.#projection = start.projection;
    this.#appliedIndex = start.appliedIndex;
    this.#appliedTerm = start.restored.snapshot?.term ?? 0;
    this.#commandTerm = this.#appliedTerm;
    this.#appliedAt = start.appliedAt;
  }

  get state(): State {
    return this.#projection.state;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** The log time of the last folded entry, in epoch milliseconds. 0 before the first entry. */
  get appliedAt(): number {
    return this.#appliedAt;
  }

  /** The term of the last folded entry that held commands, or the term of the snapshot that covers that entry. */
  get commandTerm(): number {
    return this.#commandTerm;
  }

  seriesId(name: string): number {
    return this.#projection.seriesId(name);
  }

  watchers(checks: Checks): Readonly<Watchers> {
    return this.#projection.watchers(checks);
  }

  seriesGeneration(): number {
    return seriesGenerationOf(this.#projection.state.facts);
  }

  view(): View {
    return {
      state: this.#projection.state,
      index: this.#isReleased ? 0 : this.#appliedIndex,
      term: this.#appliedTerm,
      at: this.#appliedAt,
    };
  }

  keptView(): KeptView {
    return { ...this.view(), state: this.#projection.keep() };
  }

  /** Calls `listener` after each group of entries. Returns a function that removes the listener. */
  onApplied(listener: AppliedListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls `listener` after each single entry with commands. */
  onFolded(listener: (entry: AppliedEntry, after: State) => void): void {
    this.#entryListeners.push(listener);
  }

  notifyListeners(): void {
    const view = this.view();
    const applied = { transitions: this.#transitions, omitted: this.#omitted };
    this.#transitions = [];
    this.#omitted = 0;
    for (const listener of this.#listeners) listener(view, applied);
  }

  /** Caches the decoded form of an entry, so that the fold need not decode it again. */
  keepDecoded(data: Uint8Array, batch: Batch): void {
    this.#batches.set(data, batch);
  }

  /**
   * Folds a committed entry, yielding in between. The visible state changes only at the end. Returns the entry's batch,
   * or null for an entry that concerns only Raft.
   */
  *apply(entry: Entry): Interruptible<Batch | null> {
    const batch = entry.type === 'command' ? yield* this.#fold(entry) : null;
    if (batch === null) this.#modules.observer.follower?.skipped(entry.index);
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    return batch;
  }

  *#fold(entry: Entry): Interruptible<Batch> {
    const decoded = this.#batches.get(entry.data) ?? this.#decodeStored(entry.data);
    this.#batches.delete(entry.data);
    const before = this.#projection.state;
    const { batch, transitions } = yield* this.#projection.foldInterruptibly(entry.index, decoded);
    this.#commandTerm = entry.term;
    this.#appliedAt = batch.at;
    this.#modules.advanceTo(batch.at);
    const { index, term } = entry;
    const projection = this.#projection;
    const entryApplied = { index, batch, transitions };
    this.#modules.observer.applied(entryApplied, before);
    for (const listener of this.#entryListeners) listener(entryApplied, projection.state);
    this.#modules.observer.follower?.folded(
      { index, term, batch, transitions, before, after: projection.state },
      (name) => projection.seriesId(name),
    );
    this.#noteTransitions(entry, batch.at, transitions);
    return batch;
  }

  #decodeStored(data: Uint8Array): Batch {
    const batch = decodeBatch(data);
    for (const command of batch.commands) {
      if (command.kind !== 'alerts') continue;
      for (const { annotations, labels } of command.alerts) {
        this.#texts.share(labels);
        this.#texts.share(annotations);
      }
    }
    return batch;
  }

  #noteTransitions({ index, term }: Entry, at: number, transitions: readonly Transition[]): void {
    const shown = transitions.slice(0, TRANSITIONS_MAX - this.#transitions.length);
    for (const transition of shown) this.#transitions.push({ index, term, at, transition });
    this.#omitted += transitions.length - shown.length;
  }

  /**
   * Frees the memory of the state. Nothing may be folded until {@link install}. Meanwhile the view has no configuration
   * and index 0, as on a member that has just joined, so the node is not ready and takes no snapshot.
   */
  release(): void {
    const { facts, members, reducers } = this.state;
    this.#projection = new Projection({ ...INITIAL_STATE, facts, members, reducers }, this.#build);
    this.#isReleased = true;
    const position = { index: this.#appliedIndex, term: this.#appliedTerm, at: this.#appliedAt };
    this.#modules.observer.follower?.replaced(position);
    this.notifyListeners();
  }

  /** Replaces the state with the state of a snapshot from the leader. */
  *install(index: number, term: number, { at }: Manifest, state: KeptState): Interruptible<void> {
    const ids = yield* seriesIdsOf(state);
    // Compile the expression checks now, because compiling them at first use could not yield.
    yield* compileExpressionChecks(state);
    this.#projection = new Projection(state, this.#build, ids);
    this.#isReleased = false;
    this.#appliedIndex = index;
    this.#appliedTerm = term;
    this.#commandTerm = term;
    this.#appliedAt = at;
    // Tell listeners that transitions are missing: this node never saw the transitions that led to the snapshot.
    this.#omitted++;
    this.#modules.observer.follower?.replaced({ index, term, at });
    this.#modules.advanceTo(at);
  }
}
