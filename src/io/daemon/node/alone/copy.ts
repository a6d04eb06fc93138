/**
 * A throw-away copy of a member's state. It folds what the member hears while it is alone, as if each proposal were a
 * committed entry.
 *
 * Guarantees:
 * - The member's real state never changes, and nothing is stored.
 * - Input passes the same limits as input for the log, but by the size of the copy.
 * - The fold runs in turns of the event loop. If it throws, only that entry is lost.
 */

import { runInTurns, Turns } from '#base/lib/turns.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { KeptView, View } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Batch, Command } from '#commands/command.ts';
import { bytesOf } from '#commands/entry-size.ts';
import type { Observe } from '#commands/input/observe.ts';
import { MalformedCommand } from '#commands/schema.ts';
import type { FirstAttempts } from '#decisions/next-commands.ts';
import { SilenceGuard } from '#decisions/silence-guard.ts';
import { Projection, type Applied } from '#fold/projection.ts';
import { seriesIdsOf } from '#fold/sources/series/series-ids.ts';
import { decodeBatch, encodeCommands } from '#log/codec.ts';
import type { Log } from '#log/log.ts';
import type { Build } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { Admission } from '../admission/admission.ts';
import type { AdmissionContext } from '../admission/context.ts';
import { entryTypeOf } from '../consensus/entries.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';

/** The most bytes of input that wait to be folded. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;

const DROPPED: Refusal = { ok: false, code: 'stopping', message: 'the copy has been dropped' };
const FULL: Refusal = { ok: false, code: 'busy', message: 'too much input waits for the copy' };

export interface CopyModules extends Pick<AdmissionContext, 'budget' | 'onRefused' | 'time'> {
  readonly clock: Clock;
  readonly build: Build;
  readonly log: Pick<Log, 'lastIndex' | 'read'>;
  readonly queueBytesMax: number;
  /** Returns how far the clients' clock is ahead of log time. */
  readonly clientOffsetMs: () => number;
  /** Returns the refreshes that the member has answered from memory, and has not written. */
  readonly rememberedRefreshes: () => Iterable<Command>;
  /** Called after each entry that {@link Copy.append} has folded. */
  readonly onFolded: (applied: Applied) => void;
  /** Called when no further entry waits, or a turn of the queue is over. */
  readonly onChanged: () => void;
  readonly onError: (error: unknown) => void;
}

interface Waiting {
  readonly commands: readonly Command[];
  readonly attempts: FirstAttempts | undefined;
  readonly bytes: number;
  readonly settle: (result: Proposed) => void;
}

export class Copy {
  readonly guard: SilenceGuard;
  readonly #modules: CopyModules;
  readonly #base: KeptView;
  readonly #admission: Admission;
  readonly #turns: Turns;
  /** Null until the copy is open. */
  #projection: Projection | null = null;
  #phase: 'opening' | 'open' | 'dropped' = 'opening';
  #index: number;
  #at: number;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;

  constructor(base: KeptView, modules: CopyModules) {
    this.#modules = modules;
    this.#base = base;
    this.#index = base.index;
    this.#at = base.at;
    this.#turns = new Turns(modules.clock);
    const own = { state: () => this.state, seriesId: (name: string) => this.seriesId(name) };
    this.guard = new SilenceGuard(base.state, base.at, own);
    this.#admission = new Admission(
      { ...modules, ...own },
      {
        isPruning: () => false,
        append: (commands) => this.#appendInput(commands),
        offer: (readings) => (void this.#appendInput([readings]), true),
      },
    );
  }

  get state(): State {
    return this.#projection?.state ?? this.#base.state;
  }

  view(): View {
    return { state: this.state, index: this.#index, term: this.#base.term, at: this.#at };
  }

  seriesId(name: string): number {
    return this.#projection?.seriesId(name) ?? -1;
  }

  /**
   * Prepares the copy, while its input waits. `name` is the member's name, and `ledAt` is the log time at which the member
   * last had a leader. Resolves to the state before any input.
   */
  async open(name: string, ledAt: number): Promise<State> {
    const { build, clock, log, onError, rememberedRefreshes, time } = this.#modules;
    const ids = await runInTurns(clock, seriesIdsOf(this.#base.state));
    this.#projection = new Projection(this.#base.state, build, ids, this.guard);
    try {
      // The end of the log may be committed without this member knowing it. After a restart, that is the usual case.
      for await (const entry of log.read(this.#index + 1, log.lastIndex)) {
        if (this.#phase === 'dropped') break;
        if (entryTypeOf(entry) === 'command')
          await runInTurns(clock, this.#fold(entry.index, decodeBatch(entry.data)));
      }
      // These refreshes do not count as input of the copy. A hand-over of them could undo a resolution that the majority has.
      for (const refresh of rememberedRefreshes()) {
        const batch = { at: Math.max(ledAt, this.#at), commands: this.#stamped([refresh]) };
        await runInTurns(clock, this.#fold(this.#index + 1, batch));
      }
    } catch (error) {
      if (this.#phase !== 'dropped') onError(error);
    }
    const before = this.state;
    const lead = { kind: 'lead', node: name, previousAt: Math.max(ledAt, this.#at) } as const;
    const batch = { at: Math.max(lead.previousAt, time().at), commands: [lead] };
    await runInTurns(clock, this.#fold(this.#index + 1, batch)).catch(onError);
    if (this.#phase === 'opening') this.#phase = 'open';
    this.#foldSoon();
    return before;
  }

  /** Folds the part of `commands` that is within the limits. */
  propose(commands: readonly Command[]): Promise<Proposed> {
    return this.#admission.admit(commands);
  }

  offer(readings: Observe): boolean {
    return this.#admission.admitReadings(readings, () => undefined);
  }

  /** Folds decisions or outcomes, to which no limit applies. */
  append(commands: readonly Command[], attempts?: FirstAttempts, bytes = 0): Promise<Proposed> {
    if (this.#phase === 'dropped') return Promise.resolve(DROPPED);
    return new Promise((settle) => {
      this.#waitingBytes += bytes;
      this.#waiting.push({ commands, attempts, bytes, settle });
      queueMicrotask(() => this.#foldSoon());
    });
  }

  /** Refuses all further commands. Resolves once the commands that wait are folded, so that no input is lost. */
  async drop(): Promise<void> {
    const last = this.#phase === 'open' ? this.append([]) : null;
    this.#phase = 'dropped';
    if (last === null) for (const { settle } of this.#waiting.splice(0)) settle(DROPPED);
    await last;
  }

  #appendInput(commands: readonly Command[]): Promise<Proposed> {
    const { queueBytesMax } = this.#modules;
    const bytes = bytesOf(commands);
    const isFull = this.#waitingBytes + bytes > Math.min(WAITING_BYTES_MAX, queueBytesMax);
    if (isFull && this.#waitingBytes > 0) return Promise.resolve(FULL);
    return this.append(this.#stamped(commands), undefined, bytes);
  }

  #stamped(commands: readonly Command[]): readonly Command[] {
    const offsetMs = this.#modules.clientOffsetMs();
    return commands.map((each) =>
      offsetMs !== 0 && (each.kind === 'alerts' || each.kind === 'refresh')
        ? { ...each, offsetMs }
        : each,
    );
  }

  #foldSoon(): void {
    if (this.#phase !== 'opening' && !this.#turns.isBusy) this.#turns.start(this.#foldWaiting());
  }

  *#foldWaiting(): Interruptible<void> {
    while (this.#waiting.length > 0) {
      for (const next of this.#waiting.splice(0)) {
        next.settle(yield* this.#foldOne(next));
        this.#waitingBytes -= next.bytes;
        yield;
      }
      this.#modules.onChanged();
    }
  }

  *#foldOne({ attempts, commands }: Waiting): Interruptible<Proposed> {
    const { onError, onFolded, time } = this.#modules;
    const index = this.#index + 1;
    const at = Math.max(this.#at, time().at);
    try {
      // Encoding validates the commands, as it does on their way to the log.
      const valid = encodeCommands([...commands, ...(attempts?.(index) ?? [])]).commands;
      for (const each of valid) if (each.kind === 'observe') this.guard.hear(each);
      onFolded(yield* this.#fold(index, { at, commands: valid }));
      return { ok: true, index, at };
    } catch (error) {
      if (error instanceof MalformedCommand)
        return { ok: false, code: 'malformed', message: error.message };
      onError(error);
      return { ok: false, code: 'failed', message: 'the copy cannot fold this' };
    }
  }

  *#fold(index: number, batch: Batch): Interruptible<Applied> {
    const applied = yield* (this.#projection as Projection).foldInterruptibly(index, batch);
    this.#index = index;
    this.#at = batch.at;
    return applied;
  }
}
