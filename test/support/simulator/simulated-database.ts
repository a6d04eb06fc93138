/**
 * Implements the key-value port of the snapshot store in memory, with the faults that LevelDB can have on a real disk.
 *
 * A power cut may undo the newest batches since the last `syncDirectory`. Calls can fail, be slow, or never return. A
 * value can be damaged, and deleted values use space until `compact`.
 *
 * The same calls with the same options give the same bytes. The database guarantees no more than the port does.
 */

import type {
  KeyRange,
  KeyValues,
  KeyValueWrite,
} from '../../../src/io/storage/snapshots/key-value.ts';
import type { DiskOperation, Loss, SimulatedDiskOptions } from './simulated-disk.ts';

/** One change of the database: a batch of writes, or a new note. */
type Change = readonly KeyValueWrite[] | { readonly note: string };

interface Contents {
  readonly values: Map<string, Uint8Array>;
  note: string | null;
}

export class SimulatedDatabase implements KeyValues {
  readonly location = 'simulated';
  /** Resolves when the power has failed. */
  readonly whenOff: Promise<void>;
  readonly #options: SimulatedDiskOptions;
  /** The content that survives any power cut. */
  readonly #durable: Contents;
  /** The content that readers see. */
  readonly #now: Contents;
  /** The batches that a power cut may undo. */
  #pending: Change[] = [];
  #garbageBytes = 0;
  #count = 0;
  #isOff = false;
  #signalPowerOff: () => void = () => {};

  constructor(options: SimulatedDiskOptions = {}, contents: Contents = emptyContents()) {
    this.#options = options;
    this.#durable = copyOf(contents);
    this.#now = copyOf(contents);
    this.whenOff = new Promise((resolve) => {
      this.#signalPowerOff = resolve;
    });
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return Promise.resolve(this.valueOf(key)?.slice());
  }

  async *keys({ reverse = false, ...range }: KeyRange): AsyncGenerator<string> {
    const keys = this.keysIn(range);
    yield* reverse ? keys.toReversed() : keys;
  }

  async batch(writes: readonly KeyValueWrite[], note?: string): Promise<void> {
    const copy = writes.map((each) =>
      each.type === 'put' ? { ...each, value: each.value.slice() } : each,
    );
    await this.#perform('sync', copy[0]?.key ?? '', () => this.#change(copy));
    if (note !== undefined) await this.#perform('write', 'NEWEST', () => this.#change({ note }));
  }

  syncDirectory(): Promise<void> {
    return this.#perform('syncDirectory', '', () => {
      for (const change of this.#pending.splice(0)) apply(this.#durable, change);
    });
  }

  readNote(): Promise<string | null> {
    return Promise.resolve(this.#now.note);
  }

  compact(from: string): Promise<void> {
    return this.#perform('write', from, () => {
      this.#garbageBytes = 0;
    });
  }

  bytes(): Promise<number> {
    const values = [...this.#now.values.values()];
    return Promise.resolve(values.reduce((sum, { length }) => sum + length, this.#garbageBytes));
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Returns the database as the next process finds it after a kill. Everything that was written is still there. */
  afterKill(options: SimulatedDiskOptions = {}): SimulatedDatabase {
    const next = new SimulatedDatabase(options, this.#durable);
    for (const change of this.#pending) next.#change(change);
    return next;
  }

  /** Returns the database as it is found after a power cut. This object is not changed. */
  afterPowerCut(loss: Loss, options: SimulatedDiskOptions = {}): SimulatedDatabase {
    const contents = copyOf(this.#durable);
    for (const change of this.#pending.slice(0, this.#kept(loss))) apply(contents, change);
    return new SimulatedDatabase(options, contents);
  }

  /** Returns the bytes that readers get for a key. */
  valueOf(key: string): Uint8Array | undefined {
    return this.#now.values.get(key);
  }

  /** Returns the keys in a range, in order. */
  keysIn({ gt, lt }: Pick<KeyRange, 'gt' | 'lt'>): readonly string[] {
    return [...this.#now.values.keys()].filter((key) => key > gt && key < lt).toSorted();
  }

  /** Flips one bit of a value. `at` is its relative position, from 0 to 1. */
  flipBit(key: string, at: number): void {
    const value = this.valueOf(key);
    if (value === undefined) throw new RangeError(`nothing is stored at ${key}`);
    const bit = Math.floor(at * 8 * value.length);
    const rotten = value.with(bit >> 3, (value[bit >> 3] ?? 0) ^ (1 << (bit & 7)));
    for (const { values } of [this.#durable, this.#now]) values.set(key, rotten);
  }

  #kept(loss: Loss): number {
    if (loss.kind === 'everything') return 0;
    const count = this.#pending.length;
    return loss.kind === 'random' ? loss.seed % (count + 1) : count;
  }

  #change(change: Change): void {
    const replaced =
      'note' in change ? [] : change.map(({ key }) => this.valueOf(key)?.length ?? 0);
    this.#garbageBytes += replaced.reduce((sum, bytes) => sum + bytes, 0);
    apply(this.#now, change);
    this.#pending.push(change);
  }

  /** Applies faults and delays, and then runs the operation. */
  async #perform(kind: DiskOperation['kind'], name: string, work: () => void): Promise<void> {
    if (this.#isOff) return never();
    const operation = { kind, name, number: ++this.#count };
    const fault = this.#options.fault?.(operation);
    if (fault?.kind === 'power-off') {
      this.#isOff = true;
      this.#signalPowerOff();
      return never();
    }
    await this.#options.pace?.(operation);
    if (fault?.kind === 'error') {
      // The next process may read data whose sync failed.
      if (fault.code === 'EIO') work();
      throw new Error(`${fault.code}: ${kind} ${name}`);
    }
    work();
  }
}

function emptyContents(): Contents {
  return { values: new Map(), note: null };
}

/** Values are never changed in place, so a copy may share them. */
function copyOf({ note, values }: Contents): Contents {
  return { note, values: new Map(values) };
}

function apply(contents: Contents, change: Change): void {
  if ('note' in change) {
    contents.note = change.note;
    return;
  }
  for (const each of change) {
    if (each.type === 'put') contents.values.set(each.key, each.value);
    else contents.values.delete(each.key);
  }
}

function never<T>(): Promise<T> {
  return new Promise<T>(() => {});
}
