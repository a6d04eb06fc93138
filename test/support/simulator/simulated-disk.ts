/**
 * Implements the `Disk` port in memory, with the faults that a real disk can have:
 * - A power cut may lose some or all unsynced data. The file ends early, or some of its sectors were never written.
 * - A power cut may undo the creation, renaming or removal of a file, until the directory is synced.
 * - As on Linux, a failed sync leaves data that readers still see, but that no later sync will write.
 * - Calls can fail, write only some of the bytes, be slow, or never return.
 *
 * The same calls with the same options give the same bytes. The disk guarantees no more than the port does.
 */

import type { Disk, DiskFile } from '../../../src/log/disk.ts';

/** An operation of the disk. */
export interface DiskOperation {
  readonly kind:
    | 'list'
    | 'open'
    | 'create'
    | 'rename'
    | 'remove'
    | 'syncDirectory'
    | 'size'
    | 'read'
    | 'write'
    | 'truncate'
    | 'sync';
  /** The name of the file. It is empty for an operation on the directory. */
  readonly name: string;
  /** The position among all operations of this disk, counted from 1. */
  readonly number: number;
}

export type DiskFault =
  /** The call rejects. A failing write may have written `bytesWritten` bytes first. */
  | { readonly kind: 'error'; readonly code: 'EIO' | 'ENOSPC'; readonly bytesWritten?: number }
  /** This call and every later one never return. */
  | { readonly kind: 'power-off' };

/** Which part of the unsynced data a power cut destroys. */
export type Loss =
  | { readonly kind: 'everything' }
  | { readonly kind: 'nothing' }
  /** Each file keeps the first `bytesKept` of its unsynced bytes, in the order of writing. */
  | { readonly kind: 'cut'; readonly bytesKept: number }
  /** A random number of directory changes, a random file length and random sectors survive. */
  | { readonly kind: 'random'; readonly seed: number };

export interface SimulatedDiskOptions {
  /** Returns a promise that resolves when the operation may finish. By default, operations finish at once. */
  readonly pace?: (operation: DiskOperation) => Promise<void> | undefined;
  /** Called before each operation. Returns the fault to inject, if any. */
  readonly fault?: (operation: DiskOperation) => DiskFault | undefined;
}

export interface SimulatedDisk extends Disk {
  /** Resolves when the power has failed. */
  readonly whenOff: Promise<void>;
  /** Returns the disk as it is found after a power cut. This object is not changed, so other losses can be tried. */
  afterPowerCut(loss: Loss, options?: SimulatedDiskOptions): SimulatedDisk;
  /** Returns the disk as the next process finds it after a kill. All written data is still there. */
  afterKill(options?: SimulatedDiskOptions): SimulatedDisk;
  /** Returns the highest number of unsynced bytes in any one file. */
  unsyncedBytes(): number;
  /** Returns the total size of all files as readers see them. */
  usedBytes(): number;
  /** Returns copies of all files as readers see them. */
  files(): Map<string, Uint8Array>;
  /** Flips one bit (0 to 7) of a byte without a write, as bit rot does. */
  flipBit(name: string, offset: number, bit: number): void;
}

/** Creates a disk on which `files` are already durable. */
export function createSimulatedDisk(
  options: SimulatedDiskOptions = {},
  files: ReadonlyMap<string, Uint8Array> = new Map(),
): SimulatedDisk {
  const names = new Map([...files].map(([name, bytes]) => [name, inodeOf(bytes)] as const));
  return new MemoryDisk({ names, pending: [] }, options);
}

const SECTOR_BYTES = 512;

/** One change of a file that is not yet durable, with the data that is needed to undo it. */
interface Change {
  readonly offset: number;
  readonly after: Uint8Array;
  readonly sizeAfter: number;
  before: Uint8Array;
  sizeBefore: number;
  /** Whether a sync of this change has failed. It then stays in memory, and never reaches the disk. */
  isDoomed: boolean;
}

interface Inode {
  /** The content, with spare capacity. Only the first `size` bytes are valid. */
  bytes: Uint8Array;
  size: number;
  pending: Change[];
}

type Names = Map<string, Inode>;

interface Directory {
  /** The durable entries of the directory. */
  readonly names: Names;
  /** The changes since the last sync of the directory, in order. */
  readonly pending: ((names: Names) => void)[];
}

class MemoryDisk implements SimulatedDisk {
  readonly directory = 'simulated';
  readonly whenOff: Promise<void>;
  readonly #options: SimulatedDiskOptions;
  #durable: Directory;
  #names: Names;
  #count = 0;
  #isOff = false;
  #signalPowerOff: () => void = () => {};

  constructor(durable: Directory, options: SimulatedDiskOptions) {
    this.#durable = durable;
    this.#names = namesAfter(durable, durable.pending.length);
    this.#options = options;
    this.whenOff = new Promise((resolve) => {
      this.#signalPowerOff = resolve;
    });
  }

  async list(): Promise<readonly string[]> {
    return this.perform('list', '', () => [...this.#names.keys()]);
  }

  async openToRead(name: string): Promise<DiskFile | undefined> {
    return this.perform('open', name, () => {
      const inode = this.#names.get(name);
      return inode && new MemoryFile(this, name, inode);
    });
  }

  async open(name: string): Promise<DiskFile> {
    return this.perform('open', name, () => new MemoryFile(this, name, this.#find(name)));
  }

  async create(name: string): Promise<DiskFile> {
    return this.perform('create', name, () => {
      if (this.#names.has(name)) throw systemError('EEXIST', `create ${name}`);
      const inode = inodeOf(new Uint8Array(0));
      this.#change((names) => names.set(name, inode));
      return new MemoryFile(this, name, inode);
    });
  }

  async rename(from: string, to: string): Promise<void> {
    return this.perform('rename', from, () => {
      const inode = this.#find(from);
      this.#change((names) => {
        names.delete(from);
        names.set(to, inode);
      });
    });
  }

  async remove(name: string): Promise<void> {
    return this.perform('remove', name, () => {
      this.#find(name);
      this.#change((names) => names.delete(name));
    });
  }

  async syncDirectory(): Promise<void> {
    return this.perform('syncDirectory', '', () => {
      this.#durable = { names: new Map(this.#names), pending: [] };
    });
  }

  afterPowerCut(loss: Loss, options: SimulatedDiskOptions = {}): SimulatedDisk {
    const random = randomFrom(loss.kind === 'random' ? loss.seed : 0);
    const names = namesAfter(this.#durable, survivingNames(this.#durable, loss, random));
    const inodes = [...names].map(([name, inode]) => {
      return [name, inodeOf(survivingBytes(inode, loss, random))] as const;
    });
    return new MemoryDisk({ names: new Map(inodes), pending: [] }, options);
  }

  afterKill(options: SimulatedDiskOptions = {}): SimulatedDisk {
    const copies = new Map<Inode, Inode>();
    const copyOf = (inode: Inode): Inode => {
      const copy = copies.get(inode) ?? {
        bytes: inode.bytes.slice(),
        size: inode.size,
        pending: inode.pending.map((change) => ({ ...change })),
      };
      copies.set(inode, copy);
      return copy;
    };
    const names = new Map([...this.#names].map(([name, inode]) => [name, copyOf(inode)] as const));
    const durable = new Map(
      [...this.#durable.names].map(([name, inode]) => [name, copyOf(inode)] as const),
    );
    // Names that are not durable yet count as one change, which a later power cut may undo.
    const change = (target: Names): void => {
      target.clear();
      for (const [name, inode] of names) target.set(name, inode);
    };
    return new MemoryDisk({ names: durable, pending: [change] }, options);
  }

  unsyncedBytes(): number {
    const pending = [...this.#names.values()].map((inode) => inode.pending);
    return Math.max(0, ...pending.map((changes) => sum(changes.map(({ after }) => after.length))));
  }

  usedBytes(): number {
    return sum([...this.#names.values()].map(({ size }) => size));
  }

  files(): Map<string, Uint8Array> {
    return new Map(
      [...this.#names].map(([name, { bytes, size }]) => [name, bytes.slice(0, size)] as const),
    );
  }

  flipBit(name: string, offset: number, bit: number): void {
    const { bytes, size } = this.#find(name);
    if (offset >= size) throw new RangeError(`${name} has only ${size} bytes`);
    bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
  }

  /** Applies faults and delays, and then runs `work`. */
  async perform<T>(
    kind: DiskOperation['kind'],
    name: string,
    work: () => T,
    failing: (bytesWritten: number) => void = () => {},
  ): Promise<T> {
    if (this.#isOff) return never();
    const operation = { kind, name, number: ++this.#count };
    const fault = this.#options.fault?.(operation);
    if (fault?.kind === 'power-off') {
      this.#isOff = true;
      this.#signalPowerOff();
      return never();
    }
    const pause = this.#options.pace?.(operation);
    if (pause !== undefined) await pause;
    if (this.#isOff) return never();
    if (fault !== undefined) {
      failing(fault.bytesWritten ?? 0);
      throw systemError(fault.code, `${kind} ${name}`);
    }
    return work();
  }

  #find(name: string): Inode {
    const inode = this.#names.get(name);
    if (inode === undefined) throw systemError('ENOENT', name);
    return inode;
  }

  #change(change: (names: Names) => void): void {
    change(this.#names);
    this.#durable.pending.push(change);
  }
}

class MemoryFile implements DiskFile {
  readonly #disk: MemoryDisk;
  readonly #name: string;
  readonly #inode: Inode;
  #isClosed = false;

  constructor(disk: MemoryDisk, name: string, inode: Inode) {
    this.#disk = disk;
    this.#name = name;
    this.#inode = inode;
  }

  async size(): Promise<number> {
    return this.#perform('size', () => this.#inode.size);
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    return this.#perform('read', () => {
      const { bytes, size } = this.#inode;
      return bytes.slice(offset, Math.min(size, offset + length));
    });
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    const copy = bytes.slice();
    return this.#perform(
      'write',
      () => change(this.#inode, offset, copy, Math.max(this.#inode.size, offset + copy.length)),
      (taken) => {
        const part = copy.subarray(0, taken);
        change(this.#inode, offset, part, Math.max(this.#inode.size, offset + part.length));
      },
    );
  }

  async sync(): Promise<void> {
    return this.#perform(
      'sync',
      () => settle(this.#inode),
      () => {
        for (const pending of this.#inode.pending) pending.isDoomed = true;
      },
    );
  }

  async truncate(size: number): Promise<void> {
    return this.#perform('truncate', () => change(this.#inode, size, new Uint8Array(0), size));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
  }

  async #perform<T>(
    kind: DiskOperation['kind'],
    work: () => T,
    failing?: (bytesWritten: number) => void,
  ): Promise<T> {
    if (this.#isClosed) throw systemError('EBADF', `${kind} ${this.#name}`);
    return this.#disk.perform(kind, this.#name, work, failing);
  }
}

function inodeOf(bytes: Uint8Array): Inode {
  return { bytes: bytes.slice(), size: bytes.length, pending: [] };
}

/** Writes `after` at `offset` for readers, and records how to undo it. */
function change(inode: Inode, offset: number, after: Uint8Array, sizeAfter: number): void {
  const sizeBefore = inode.size;
  const end = sizeAfter < sizeBefore ? sizeBefore : offset + after.length;
  const before = inode.bytes.slice(offset, Math.min(end, sizeBefore));
  put(inode, offset, after, sizeAfter);
  inode.pending.push({ offset, after, sizeAfter, before, sizeBefore, isDoomed: false });
}

function put(inode: Inode, offset: number, bytes: Uint8Array, size: number): void {
  const needed = Math.max(size, offset + bytes.length);
  if (needed > inode.bytes.length) {
    const grown = new Uint8Array(needed * 2);
    grown.set(inode.bytes.subarray(0, inode.size));
    inode.bytes = grown;
  }
  inode.bytes.set(bytes, offset);
  if (size < inode.size) inode.bytes.fill(0, size, inode.size);
  inode.size = size;
}

/** Performs a successful sync. All changes become durable, except changes whose sync has failed before. */
function settle(inode: Inode): void {
  const doomed = inode.pending.filter((each) => each.isDoomed);
  for (const settled of inode.pending) {
    if (settled.isDoomed) continue;
    for (const each of doomed) rebase(each, settled);
  }
  inode.pending = doomed;
}

/** Updates the undo data of a failed change, so that undoing it keeps an overlapping change that has become durable. */
function rebase(doomed: Change, settled: Change): void {
  doomed.sizeBefore = Math.max(doomed.sizeBefore, settled.sizeAfter);
  const from = Math.max(doomed.offset, settled.offset);
  const to = Math.min(doomed.offset + doomed.after.length, settled.offset + settled.after.length);
  if (from >= to) return;
  const before = new Uint8Array(Math.max(doomed.before.length, to - doomed.offset));
  before.set(doomed.before);
  before.set(
    settled.after.subarray(from - settled.offset, to - settled.offset),
    from - doomed.offset,
  );
  doomed.before = before;
}

function namesAfter({ names, pending }: Directory, count: number): Names {
  const result = new Map(names);
  for (const each of pending.slice(0, count)) each(result);
  return result;
}

function survivingNames({ pending }: Directory, loss: Loss, random: () => number): number {
  if (loss.kind === 'everything') return 0;
  return loss.kind === 'random' ? Math.floor(random() * (pending.length + 1)) : pending.length;
}

function survivingBytes(inode: Inode, loss: Loss, random: () => number): Uint8Array {
  const disk: Inode = { bytes: inode.bytes.slice(), size: inode.size, pending: [] };
  for (const { offset, before, sizeBefore } of inode.pending.toReversed()) {
    put(disk, offset, before, Math.max(sizeBefore, offset + before.length));
    put(disk, 0, new Uint8Array(0), sizeBefore);
  }
  const durableSize = disk.size;
  const survivors = inode.pending.filter((each) => !each.isDoomed);
  if (loss.kind !== 'everything') {
    let budget = loss.kind === 'cut' ? loss.bytesKept : Infinity;
    for (const each of survivors) {
      const part = each.after.subarray(0, budget);
      budget -= part.length;
      applyPart(disk, each, part, loss.kind === 'random' ? random : () => 0);
    }
  }
  // A file may also end before what was written to its last sectors.
  if (loss.kind === 'random' && disk.size > durableSize && random() < 0.5) {
    const size = durableSize + Math.floor(random() * (disk.size - durableSize));
    put(disk, 0, new Uint8Array(0), size);
  }
  return disk.bytes.slice(0, disk.size);
}

/** Writes each sector of a change with a probability of one half. */
function applyPart(disk: Inode, each: Change, part: Uint8Array, random: () => number): void {
  const isTruncation = each.sizeAfter < each.sizeBefore;
  if (isTruncation && random() < 0.5) put(disk, 0, new Uint8Array(0), each.sizeAfter);
  for (let at = 0; at < part.length;) {
    const sectorBytesLeft = SECTOR_BYTES - ((each.offset + at) % SECTOR_BYTES);
    const sector = part.subarray(at, at + sectorBytesLeft);
    const size = Math.max(disk.size, each.offset + at + sector.length);
    put(disk, each.offset + at, random() < 0.5 ? sector : new Uint8Array(0), size);
    at += sector.length;
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Returns a seeded generator (mulberry32) of numbers from 0 inclusive to 1 exclusive. */
function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

async function never<T>(): Promise<T> {
  return new Promise<T>(() => {});
}

function systemError(code: string, what: string): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code });
}
