/**
 * Defines the keys and values of a snapshot store, independently of any database. `snapshots/README.md` has a table of
 * them.
 *
 * Every value can be verified on its own. A chunk is stored under the hash of its bytes. A manifest begins with the
 * hash of its remaining bytes, followed by its format number. Every later format must keep that layout, so that an old
 * build does not mistake a newer store for a damaged store.
 */

import { hash } from 'node:crypto';
import type { Manifest } from '#base/ports/snapshots.ts';
import {
  flag,
  list,
  MalformedCommand,
  record,
  text,
  time,
  whole,
  type Schema,
} from '#commands/schema.ts';
import { decodeCanonical, encodeCanonical } from '#log/codec.ts';
import { EMPTY_CONFIG } from '#raft/confchange.ts';
import type { ConfigAt } from '#raft/types.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

export const SNAPSHOT_FORMAT = 2;

/** The path of a page, and the SHA-256 of its bytes in hex. */
export type Chunk = readonly [path: string, hash: string];

/** The ranges of keys with a given prefix. `0` is the character after `/`. */
export const CHUNK_KEYS = { gt: 'chunk/', lt: 'chunk0' } as const;
export const MANIFEST_KEYS = { gt: 'manifest/', lt: 'manifest0' } as const;

/** The key of the manifest of a snapshot that is still being received from another member. */
export const INCOMING_KEY = 'incoming';

/** The key that holds the hash of the last manifest received from another member. */
export const RECEIVED_KEY = 'received';

/**
 * These keys hold the count of readings folded up to each snapshot. They are separate from the manifests, so earlier
 * builds can ignore them.
 */
export const READINGS_KEYS = { gt: 'readings/' } as const;

export function readingsKey(index: number): string {
  return `readings/${digitsOf(index)}`;
}

export function chunkKey(chunkHash: string): string {
  return `chunk/${chunkHash}`;
}

/** Returns the key of a manifest. The index is padded with zeros, so that keys sort by index. */
export function manifestKey(index: number): string {
  return `manifest/${digitsOf(index)}`;
}

function digitsOf(index: number): string {
  return String(index).padStart(INDEX_DIGITS, '0');
}

/** Returns the index in a manifest's key, or null if `key` is not such a key. */
export function manifestIndexOf(key: string): number | null {
  const digits = /^manifest\/(\d{16})$/.exec(key)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** The number of digits in the largest possible index. */
const INDEX_DIGITS = 16;

export function sha256Hex(bytes: Uint8Array): string {
  return hash('sha256', bytes, 'hex');
}

/** A list of chunks in the order of their paths, encoded once for the root and the manifest. */
export interface ChunkList {
  readonly chunks: readonly Chunk[];
  readonly bytes: Uint8Array;
}

export function chunkList(chunks: readonly Chunk[]): ChunkList {
  const sorted = chunks.toSorted(([a], [b]) => compareStrings(a, b));
  // Decoding all hashes in one call takes a third of the time of separate calls.
  const hashes = Buffer.from(sorted.map(([, chunkHash]) => chunkHash).join(''), 'hex');
  const flat = sorted.flatMap(([path], i) => [
    path,
    hashes.subarray(i * HASH_BYTES, (i + 1) * HASH_BYTES),
  ]);
  return { chunks: sorted, bytes: encodeCanonical(flat) };
}

/** Returns the root hash: the SHA-256 of the reducer version and the list of chunks, in hex. */
export function rootOfList(reducerVersion: number, { bytes }: ChunkList): string {
  return sha256Hex(encodeCanonical([reducerVersion, bytes]));
}

/** Returns the hash at the start of an encoded manifest. */
export function ownHashOf(manifestBytes: Uint8Array): Uint8Array {
  return manifestBytes.subarray(0, HASH_BYTES);
}

export function encodeManifest(manifest: Manifest, chunks: ChunkList): Uint8Array {
  const fields = encodeCanonical([headSchema.encode(manifest, 'manifest'), chunks.bytes]);
  const body = Buffer.alloc(FORMAT_BYTES + fields.length);
  body.writeUInt32BE(manifest.format);
  body.set(fields, FORMAT_BYTES);
  return Buffer.concat([Buffer.from(sha256Hex(body), 'hex'), body]);
}

export type DecodedManifest =
  | { readonly ok: true; readonly manifest: Manifest }
  | { readonly ok: false; readonly code: 'damaged' | 'newer-format'; readonly problem: string };

/** With `head`, a manifest's `chunks` are left empty. Decoding them takes most of the time. */
export type ManifestPart = 'whole' | 'head';

/**
 * Decodes a manifest and checks its hash, format, fields and root. A problem is worded without a subject, such as `is
 * damaged: …`.
 */
export function decodeManifest(bytes: Uint8Array, part: ManifestPart = 'whole'): DecodedManifest {
  const body = bytes.subarray(HASH_BYTES);
  const written = Buffer.from(ownHashOf(bytes)).toString('hex');
  if (body.length < FORMAT_BYTES || sha256Hex(body) !== written) {
    return damaged('is damaged: checksum mismatch');
  }
  const format = Buffer.from(body.subarray(0, FORMAT_BYTES)).readUInt32BE();
  if (format > SNAPSHOT_FORMAT) {
    const problem = `has format ${format}, but this build reads up to ${SNAPSHOT_FORMAT}: use a newer tocsin`;
    return { ok: false, code: 'newer-format', problem };
  }
  try {
    return manifestFrom(format, decodeCanonical(body.subarray(FORMAT_BYTES)), part);
  } catch (error) {
    if (error instanceof MalformedCommand) return damaged(`is malformed: ${error.message}`);
    throw error;
  }
}

const HASH_BYTES = 32;
const FORMAT_BYTES = 4;

/**
 * The longest path of a page. The deepest is `notifications/31/31`, and the paths of timers contain a minute since the
 * epoch.
 */
const PATH_CHARACTERS_MAX = 64;

const shortText = text(1_024);
const hexHash = text(2 * HASH_BYTES);

const wholeNumber = whole(0, Number.MAX_SAFE_INTEGER);
const nodeIds = list(shortText, 1_024);

const confState = record({
  voters: nodeIds,
  votersOutgoing: nodeIds,
  learners: nodeIds,
  learnersNext: nodeIds,
  promote: nodeIds,
  autoLeave: flag,
});

/** Returns the schema of a manifest's head. `config` is the schema of the membership, which differs between formats. */
function headWith(config: Schema<ConfigAt>) {
  return record({
    reducerVersion: whole(1, 1_000_000),
    clusterId: shortText,
    index: wholeNumber,
    term: wholeNumber,
    at: time,
    chain: hexHash,
    config,
    root: hexHash,
  });
}

const headSchema = headWith(record({ index: wholeNumber, confState }));

/** Format 1 stored only the voters, without the index of the Raft configuration. It is read but never written. */
const headSchema1 = headWith({
  encode: () => {
    throw new Error('writing manifest format 1 is not supported');
  },
  decode: (wire, where) => ({
    index: 0,
    confState: { ...EMPTY_CONFIG, voters: nodeIds.decode(wire, where) },
  }),
});

function manifestFrom(format: number, wire: unknown, part: ManifestPart): DecodedManifest {
  const [head, listBytes] = Array.isArray(wire) ? (wire as readonly unknown[]) : [];
  if (!(listBytes instanceof Uint8Array)) throw new MalformedCommand('manifest', 'has no chunks');
  const chunks = part === 'head' ? [] : chunksFrom(decodeCanonical(listBytes));
  const schema = format === 1 ? headSchema1 : headSchema;
  const manifest = { format, ...schema.decode(head, 'manifest'), chunks };
  if (rootOfList(manifest.reducerVersion, { chunks, bytes: listBytes }) !== manifest.root) {
    return damaged('is damaged: its root hash does not match its chunks');
  }
  return { ok: true, manifest };
}

const pathSchema = text(PATH_CHARACTERS_MAX);

function chunksFrom(flat: unknown): readonly Chunk[] {
  if (!Array.isArray(flat) || flat.length % 2 !== 0) {
    throw new MalformedCommand('manifest.chunks', 'are not pairs');
  }
  const chunks: Chunk[] = [];
  for (let i = 0; i < flat.length; i += 2) {
    const where = `manifest.chunks[${i / 2}]`;
    const bytes: unknown = flat[i + 1];
    if (!(bytes instanceof Uint8Array) || bytes.length !== HASH_BYTES) {
      throw new MalformedCommand(where, 'has no SHA-256');
    }
    chunks.push([pathSchema.decode(flat[i], where), Buffer.from(bytes).toString('hex')]);
  }
  return chunks;
}

function damaged(problem: string): DecodedManifest {
  return { ok: false, code: 'damaged', problem };
}
