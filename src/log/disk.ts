/**
 * Declares what the log needs from its environment: a directory of files, two checksums and a compressor.
 *
 * The interface is small enough that a simulated failing disk can implement all of it. Every call either does all that
 * its name says or rejects. Only `sync` and `syncDirectory` make anything durable, and they document what a crash may
 * undo.
 */

/** A directory that is only read, possibly while a daemon writes to it. */
export interface ReadableDisk {
  /** The name of this directory, only for messages. */
  readonly directory: string;
  /** Returns the names of all files, in any order. */
  list(): Promise<readonly string[]>;
  /** Opens a file for reading. Returns undefined if it is missing, since a segment can be pruned at any time. */
  openToRead(name: string): Promise<ReadableFile | undefined>;
}

export interface ReadableFile {
  /** Returns the current size of the file in bytes. */
  size(): Promise<number>;
  /** Returns a fresh copy of `length` bytes. It is shorter only at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>;
  /** Closes the file after the running calls have finished. */
  close(): Promise<void>;
}

/** A directory that only this process writes to. After any rejection, its state is unknown. */
export interface Disk extends ReadableDisk {
  /** Opens an existing file for reading and writing. */
  open(name: string): Promise<DiskFile>;
  /** Creates a file. Rejects if the name is taken. */
  create(name: string): Promise<DiskFile>;
  /** Renames a file, replacing `to` if it exists. Open files remain valid under their new name. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** Makes every earlier create, rename and remove survive a crash. */
  syncDirectory(): Promise<void>;
}

export interface DiskFile extends ReadableFile {
  /** Writes all of `bytes`, which the caller may reuse once this resolves. The write may be lost until `sync`. */
  write(offset: number, bytes: Uint8Array): Promise<void>;
  /** Makes every earlier write and truncate of this file survive a crash (fdatasync). */
  sync(): Promise<void>;
  truncate(size: number): Promise<void>;
}

/** Checksums. They are injected because pure code cannot use the Node.js API. */
export interface Digest {
  /** Returns the CRC-32 (IEEE 802.3) as an unsigned integer. `seed` continues an earlier checksum. */
  crc32(bytes: Uint8Array, seed?: number): number;
  /** Returns the 32-byte SHA-256 of the concatenated parts. */
  sha256(...parts: readonly Uint8Array[]): Uint8Array;
}

/** A lossless compressor. Its output carries no version, so its format must never change. */
export interface Compressor {
  compress(bytes: Uint8Array): Promise<Uint8Array>;
  /** Rejects if the result would be larger than `sizeMax`. It is only called with output of `compress`. */
  decompress(bytes: Uint8Array, sizeMax: number): Promise<Uint8Array>;
}

/** The modules needed to read a log without writing to it. */
export interface ReadModules {
  readonly disk: ReadableDisk;
  readonly digest: Digest;
  readonly compressor: Compressor;
  /**
   * Lets other work of the process run. It is called every few milliseconds while a segment is verified. A tool that
   * has no other work can omit it.
   */
  readonly yieldToEventLoop?: () => Promise<void>;
  /**
   * Returns a reusable buffer for the next segment file. Set it only if the reader is done with the previous segment by
   * then.
   */
  readonly bufferFor?: (bytes: number) => Uint8Array;
}

/** The modules needed to write a log. */
export interface LogModules extends ReadModules {
  readonly disk: Disk;
  /**
   * A second directory that holds copies of the durable mark and the vote record. They reveal that the log was restored
   * from an older copy. A daemon always has this directory. Without it, such a restore goes unnoticed.
   */
  readonly witness?: Disk;
  /** Set if the segments that a snapshot replaces are to be kept as former segments. Otherwise they are deleted. */
  readonly keepsFormer?: true;
  /**
   * Runs `repack` of `by-series/repack.ts` on the bytes of a file, which it may take over. A node does that in a worker
   * thread. Without this function, no segment is packed by series.
   */
  readonly repack?: (file: Uint8Array) => Promise<Repacked>;
}

/** The result of packing a compressed segment by series. Its file stays, unless the outcome is `repacked`. */
export type Repacked =
  | { readonly outcome: 'repacked'; readonly bytes: Uint8Array }
  | { readonly outcome: 'no-smaller' | 'series-too-long' }
  /** Nothing was tried, so a later attempt may succeed. `lackingBytes` is present if too little memory was free. */
  | { readonly outcome: 'postponed'; readonly lackingBytes?: number }
  /** The old file is `damaged`, or the new file has `failed` its comparison or could not be made. */
  | { readonly outcome: 'damaged' | 'failed'; readonly problem: string };
