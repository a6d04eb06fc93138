/**
 * Reads and verifies a snapshot store, for both the daemon and the tools.
 *
 * Data from LevelDB is used only if its hash is correct. Missing, wrong or unreadable data is reported, and nothing
 * here throws because of a damaged store.
 */

import type { Manifest } from '#base/ports/snapshots.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { decodeCanonical } from '#log/codec.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { restoredPage } from '#state/tables/snapshot-pages.ts';
import {
  CHUNK_KEYS,
  chunkKey,
  decodeManifest,
  INCOMING_KEY,
  MANIFEST_KEYS,
  manifestIndexOf,
  manifestKey,
  ownHashOf,
  READINGS_KEYS,
  readingsKey,
  RECEIVED_KEY,
  sha256Hex,
  type DecodedManifest,
  type ManifestPart,
} from './format.ts';
import type { ReadableKeyValues } from './key-value.ts';
import { hashInterruptibly, PART_BYTES, partCountIn, partKey } from './parts.ts';

export interface SnapshotListing {
  /** The indexes of the snapshots, newest first. */
  readonly indexes: readonly number[];
  readonly problems: readonly string[];
}

export async function listSnapshots(db: ReadableKeyValues): Promise<SnapshotListing> {
  const indexes: number[] = [];
  const problems: string[] = [];
  const strange: string[] = [];
  try {
    for await (const key of db.keys({ ...MANIFEST_KEYS, reverse: true })) {
      const index = manifestIndexOf(key);
      if (index === null) strange.push(JSON.stringify(key));
      else indexes.push(index);
    }
  } catch (error) {
    problems.push(`the snapshot list is incomplete: ${(error as Error).message}`);
  }
  const [key] = strange;
  if (key !== undefined) {
    const more = strange.length > 1 ? `, and ${strange.length - 1} more like it` : '';
    problems.push(`the key ${key} belongs to no snapshot${more}`);
  }
  const isEmpty = indexes.length === 0 && problems.length === 0;
  if (isEmpty && (await hasChunks(db)) && (await readIncoming(db))?.ok !== true) {
    problems.push(
      'there are chunks but no snapshot: the first save was interrupted, or the list is lost',
    );
  }
  return { indexes, problems };
}

/** Returns the manifest of the snapshot that is being received, or null if there is none. */
export async function readIncoming(db: ReadableKeyValues): Promise<DecodedManifest | null> {
  const read = await readValue(db, INCOMING_KEY);
  if (read.ok) return decodeManifest(read.bytes);
  const { fault } = read;
  return fault === MISSING ? null : { ok: false, code: 'damaged', problem: fault };
}

/** Returns the encoded manifest at `index`, or null if it is missing or invalid. */
export async function readManifestBytes(
  db: ReadableKeyValues,
  index: number,
): Promise<Uint8Array | null> {
  const read = await readValue(db, manifestKey(index));
  if (!read.ok) return null;
  const decoded = decodeManifest(read.bytes);
  return decoded.ok && decoded.manifest.index === index ? read.bytes : null;
}

/** Whether the snapshot at `index` came from another member. */
export async function wasReceived(db: ReadableKeyValues, index: number): Promise<boolean> {
  const [manifest, received] = await Promise.all([
    readManifestBytes(db, index),
    readValue(db, RECEIVED_KEY),
  ]);
  return manifest !== null && received.ok && equal(ownHashOf(manifest), received.bytes);
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}

/** Returns the count of readings folded up to the snapshot at `index`, or null if it is unknown. */
export async function readReadings(db: ReadableKeyValues, index: number): Promise<number | null> {
  const read = await readValue(db, readingsKey(index));
  return read.ok ? countIn(read.bytes) : null;
}

/** Returns the latest known count of readings among the snapshots up to `index`, or 0 if none is known. */
export async function readReadingsUpTo(db: ReadableKeyValues, index: number): Promise<number> {
  const range = { gt: READINGS_KEYS.gt, lt: readingsKey(index + 1), reverse: true } as const;
  try {
    for await (const key of db.keys(range)) {
      const read = await readValue(db, key);
      const count = read.ok ? countIn(read.bytes) : null;
      if (count !== null) return count;
    }
  } catch {
    // If the keys cannot be listed, treat the count as unknown.
  }
  return 0;
}

function countIn(bytes: Uint8Array): number | null {
  const digits = /^\d{1,15}$/.exec(Buffer.from(bytes).toString('latin1'))?.[0];
  return digits === undefined ? null : Number(digits);
}

/** Returns the bytes of a chunk, or null if they are missing or do not match the hash. */
export async function readChunk(db: ReadableKeyValues, hash: string): Promise<Uint8Array | null> {
  const read = await readVerified(db, hash);
  return read.ok ? read.bytes : null;
}

const ANOTHER_HASH = { ok: false, fault: 'is damaged: hash mismatch' } as const;

async function readVerified(db: ReadableKeyValues, hash: string): Promise<ReadValue> {
  const read = await readValue(db, chunkKey(hash));
  if (!read.ok) return read;
  const count = partCountIn(read.bytes);
  if (count > 0) return readParts(db, hash, count);
  return sha256Hex(read.bytes) === hash ? read : ANOTHER_HASH;
}

/** Reads a chunk that is stored in parts. Each part is copied and hashed in a separate turn of the event loop. */
async function readParts(db: ReadableKeyValues, hash: string, count: number): Promise<ReadValue> {
  // Read the last part first. It confirms `count`, which determines how much memory is allocated.
  const last = await readValue(db, partKey(hash, count - 1));
  if (!last.ok) return { ok: false, fault: `has a part that ${last.fault}` };
  const bytes = new Uint8Array((count - 1) * PART_BYTES + last.bytes.length);
  const hashing = hashInterruptibly(bytes);
  for (let position = 0; position < count; position++) {
    const part: ReadValue =
      position === count - 1 ? last : await readValue(db, partKey(hash, position));
    if (!part.ok) return { ok: false, fault: `has a part that ${part.fault}` };
    if (part !== last && part.bytes.length !== PART_BYTES) return ANOTHER_HASH;
    bytes.set(part.bytes, position * PART_BYTES);
    hashing.next();
  }
  return runToCompletion(hashing) === hash ? { ok: true, bytes } : ANOTHER_HASH;
}

export async function readManifest(
  db: ReadableKeyValues,
  index: number,
  part?: ManifestPart,
): Promise<DecodedManifest> {
  const read = await readValue(db, manifestKey(index));
  if (!read.ok) return inSnapshot(index, { ok: false, code: 'damaged', problem: read.fault });
  const decoded = decodeManifest(read.bytes, part);
  if (decoded.ok && decoded.manifest.index !== index) {
    const problem = `belongs to index ${decoded.manifest.index}`;
    return inSnapshot(index, { ok: false, code: 'damaged', problem });
  }
  return inSnapshot(index, decoded);
}

export type ReadPage =
  | {
      readonly ok: true;
      readonly path: string;
      readonly hash: string;
      /** The size of the chunk in bytes. */
      readonly size: number;
      readonly page: object;
    }
  | {
      readonly ok: false;
      readonly path: string;
      readonly hash: string;
      /** An error message that names the snapshot, the page and the chunk. */
      readonly problem: string;
      /**
       * The problem without its subject, such as "is missing". Apart from an offset, it is the same for all pages lost
       * to the same damage.
       */
      readonly fault: string;
    };

type Decode = (bytes: Uint8Array, path: string) => unknown;

/** Yields all pages of a snapshot in the order of its manifest, each verified. */
export async function* readPages(
  db: ReadableKeyValues,
  { index, chunks }: Manifest,
  decode: Decode = decodeCanonical,
): AsyncGenerator<ReadPage> {
  for (let from = 0; from < chunks.length; from += READ_AHEAD) {
    const some = chunks.slice(from, from + READ_AHEAD);
    const values = await Promise.all(some.map(([, hash]) => readVerified(db, hash)));
    for (const [i, [path, hash]] of some.entries()) {
      const value = values[i] ?? { ok: false, fault: 'was not read' };
      const page = value.ok ? pageIn(value.bytes, path, decode) : value.fault;
      if (typeof page !== 'string') {
        yield { ok: true, path, hash, size: value.ok ? value.bytes.length : 0, page };
        continue;
      }
      const problem = `snapshot ${index}: page ${path}, chunk ${hash}, ${page}`;
      yield { ok: false, path, hash, problem, fault: page };
    }
  }
}

/** How many chunks are read in parallel: enough to keep the thread pool busy, and a few megabytes at most. */
export const READ_AHEAD = 32;

type ReadValue =
  | { readonly ok: true; readonly bytes: Uint8Array }
  /** `fault` is worded without a subject, such as "is missing". */
  | { readonly ok: false; readonly fault: string };

const MISSING = 'is missing';

async function readValue(db: ReadableKeyValues, key: string): Promise<ReadValue> {
  try {
    const bytes = await db.get(key);
    return bytes === undefined ? { ok: false, fault: MISSING } : { ok: true, bytes };
  } catch (error) {
    return { ok: false, fault: `cannot be read: ${(error as Error).message}` };
  }
}

/** Decodes the page in verified bytes. Returns a message if they hold no valid page. */
function pageIn(bytes: Uint8Array, path: string, decode: Decode): object | string {
  try {
    const page = decode(bytes, path);
    return typeof page === 'object' && page !== null ? restoredPage(path, page) : 'is not a page';
  } catch (error) {
    if (error instanceof MalformedCommand) return `is malformed: ${error.message}`;
    throw error;
  }
}

async function hasChunks(db: ReadableKeyValues): Promise<boolean> {
  try {
    for await (const _ of db.keys(CHUNK_KEYS)) return true;
    return false;
  } catch {
    return true;
  }
}

function inSnapshot(index: number, decoded: DecodedManifest): DecodedManifest {
  if (decoded.ok) return decoded;
  return { ...decoded, problem: `snapshot ${index}: its manifest ${decoded.problem}` };
}
