/**
 * Drives the Raft core: feeds it one input at a time, and persists what it emits. All effects that do not concern the
 * log go to `handle`.
 *
 * Guarantees:
 * - Inputs go through one queue and the core is never re-entered, so effects are handled in the order in which the core
 *   emitted them.
 * - Writes reach the log in that order, and the core learns that a write is durable only after its sync.
 * - An error in the core or in the handling of an effect stops the node.
 */

import type { NodeObserver } from '#base/ports/node.ts';
import type { Clock, Random } from '#base/ports/system.ts';
import { ENTRY_BYTES_MAX, type HardState, type LogPoint } from '#log/entry.ts';
import type { Log } from '#log/log.ts';
import { createRaft } from '#raft/core.ts';
import { limitsWithin } from '#raft/limits.ts';
import type {
  ConfigAt,
  Effect,
  Entry,
  Input,
  Message,
  Raft,
  RaftStatus,
  Restored,
} from '#raft/types.ts';
import { fromLogEntry, toLogEntry } from './entries.ts';

export const ELECTION_TICKS = 10;
/** The ticks between two heartbeats of a leader. Five heartbeats fit into one election timeout. */
export const HEARTBEAT_TICKS = 2;

type Persist = Extract<Effect, { type: 'persist' }>;
type ReadEntries = Extract<Effect, { type: 'readEntries' }>;
type RefusedMessage = Extract<Effect, { type: 'refused' }>;

/** The effects that the driver passes to the node: all except log access and refused messages. */
export type NodeEffect = Exclude<Effect, Persist | ReadEntries | RefusedMessage>;

export interface RaftDriverModules {
  readonly queueBytesMax?: number | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly observer: NodeObserver;
  readonly handle: (effect: NodeEffect) => void;
  /** Returns the position after which the log restarts when the received snapshot at `index` is installed. */
  readonly pointOf: (index: number) => LogPoint;
  /** Whether the node has stopped or failed. Inputs are then queued but never processed. */
  readonly isHalted: () => boolean;
  readonly onFailure: (error: Error) => void;
}

export class RaftDriver {
  readonly #modules: RaftDriverModules;
  readonly #raft: Raft;
  readonly #inputs: Input[] = [];
  #isStepping = false;
  #nextRef = 1;
  /** Why the core refused the latest peer message, or null if it did not. */
  #refusedMessage: RefusedMessage | null = null;
  #lastPersist: Promise<void> = Promise.resolve();
  #hardState: HardState | null = null;
  /** The cached status of the core. Each input clears it. */
  #status: RaftStatus | null = null;

  constructor(restored: Restored, modules: RaftDriverModules) {
    this.#modules = modules;
    this.#raft = createRaft(
      {
        id: modules.log.identity.nodeId,
        electionTicks: ELECTION_TICKS,
        heartbeatTicks: HEARTBEAT_TICKS,
        seed: Math.floor(modules.random.next() * 2 ** 32),
        // Users never hit `entryBytesMax`, because the codec has a lower limit.
        limits: {
          ...limitsWithin(modules.queueBytesMax ?? Infinity),
          entryBytesMax: ENTRY_BYTES_MAX,
        },
      },
      restored,
    );
  }

  /** Returns the status of the core. It is cached, because many parts of the node read it between two inputs. */
  status(): RaftStatus {
    return (this.#status ??= this.#raft.status());
  }

  configAt(index: number): ConfigAt {
    return this.#raft.configAt(index);
  }

  /** Returns a unique `ref` for an input to the core. */
  newRef(): number {
    return this.#nextRef++;
  }

  /** Resolves when everything that the core has asked to persist so far is durable. */
  persisted(): Promise<void> {
    return this.#lastPersist;
  }

  step(input: Input): void {
    this.#inputs.push(input);
    this.during(() => undefined);
  }

  /**
   * Runs `work` as if it were part of an effect: inputs for the core are queued until it returns, and an error stops
   * the node.
   */
  during(work: () => void): void {
    if (this.#isStepping || this.#modules.isHalted()) return;
    this.#isStepping = true;
    try {
      work();
      for (;;) {
        const next = this.#inputs.shift();
        if (next === undefined) break;
        this.#status = null;
        for (const effect of this.#raft.step(next)) this.#handleEffect(effect);
      }
    } catch (error) {
      // Stop the node. After an error in the core or the fold, its state may be wrong.
      this.#modules.onFailure(error as Error);
    } finally {
      this.#isStepping = false;
    }
  }

  /** Passes a peer's message to the core. Returns why the core refused it, or null if it did not. */
  deliver(message: Message): RefusedMessage | null {
    this.#refusedMessage = null;
    this.step({ type: 'message', message });
    return this.#refusedMessage;
  }

  #handleEffect(effect: Effect): void {
    this.#modules.observer.carriedOut?.(effect);
    switch (effect.type) {
      case 'persist':
        this.#persist(effect);
        return;
      case 'readEntries':
        void this.#readEntries(effect);
        return;
      case 'refused':
        this.#refusedMessage = effect;
        return;
      default:
        this.#modules.handle(effect);
    }
  }

  /**
   * Writes a `persist` effect to the log, and notifies the core when the write is durable. Notifications keep the order
   * of the ids.
   */
  #persist(effect: Persist): void {
    const { log, clock, observer } = this.#modules;
    if (effect.hardState !== undefined) this.#hardState = effect.hardState;
    const persisted: Input = { type: 'persisted', id: effect.id };
    if (!effect.sync) {
      // Only the commit index changed. Losing it in a crash is harmless, so it is written with the next append.
      this.#lastPersist = this.#lastPersist.then(() => this.step(persisted));
      return;
    }
    const startedAt = clock.monotonicMs();
    const { snapshot, truncateFrom } = effect;
    const entries = effect.entries.map(toLogEntry);
    const hardState = this.#hardState;
    this.#hardState = null;
    const append = {
      ...(snapshot === undefined ? {} : { restartAfter: this.#modules.pointOf(snapshot.index) }),
      ...(truncateFrom === undefined ? {} : { truncateFrom }),
      ...(hardState === null ? {} : { hardState }),
      entries,
    };
    this.#lastPersist = log.append(append).then(
      () => {
        if (entries.length > 0) observer.appended((clock.monotonicMs() - startedAt) / 1000);
        this.step(persisted);
      },
      (error: unknown) => this.#modules.onFailure(error as Error),
    );
  }

  async #readEntries(effect: ReadEntries): Promise<void> {
    const { log, onFailure } = this.#modules;
    const entries: Entry[] = [];
    let bytes = 0;
    try {
      for await (const entry of log.read(effect.from, effect.to)) {
        bytes += entry.data.length;
        if (entries.length > 0 && bytes > effect.bytesMax) break;
        // Copy the data, because the log returns views into its buffer and the core keeps entries for a long time.
        entries.push(fromLogEntry({ ...entry, data: entry.data.slice() }));
      }
    } catch (error) {
      // It is no error if retention has dropped the entries meanwhile. The member that needs them gets a snapshot
      // instead.
      const isDropped = effect.from < log.firstIndex;
      if (!isDropped) return onFailure(error as Error);
    }
    this.step({ type: 'entriesRead', id: effect.id, entries });
  }
}
