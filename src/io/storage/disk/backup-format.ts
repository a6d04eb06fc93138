/**
 * Writes and reads backups. A backup is one file with the state of a running member at one index.
 *
 * The file starts with `TOCSINBK` and the format version in four bytes, followed by frames. A frame has its kind (1
 * byte), its length (4 bytes), the CRC-32 of kind and payload (4 bytes), and the payload. The first frame is the head,
 * and then comes one frame for each page of the state. The end frame has the number of pages and the SHA-256 of all
 * bytes before it. Numbers are big-endian.
 *
 * A frame for each file of the journal and for each warning follows, and then an empty end frame. The state is complete
 * before the journal begins, so damage to the journal never costs the state. This is format 2. Format 1, which earlier
 * releases wrote, ends after the state.
 *
 * Writing and reading keep only one frame in memory at a time. Reading either returns what was written, or throws a
 * {@link BackupDamaged} that names the byte offset. The magic and the version keep their positions in every later
 * format.
 */

import { createHash, type Hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import { JOURNAL_COPY_BYTES_MAX } from '#base/ports/journal-copies.ts';
import type { KeptView } from '#base/ports/node.ts';
import { MalformedCommand, record, text, time, whole, type TypeOf } from '#commands/schema.ts';
import {
  decodeCanonical,
  encodeCanonical,
  encodeCanonicalInParts,
  rowsToEncode,
} from '#log/codec.ts';
import { REDUCERS_MAX, reducerVersionOf } from '#state/reducers.ts';
import {
  pagesOf,
  restoredPage,
  storedPageInterruptibly,
  type StatePage,
} from '#state/tables/snapshot-pages.ts';

const MAGIC = Buffer.from('TOCSINBK', 'latin1');
const FORMAT = { stateOnly: 1, withJournal: 2 } as const;
const START_BYTES = MAGIC.length + 4;
const FRAME_HEAD_BYTES = 9;
/** The limit is high because one page can hold a notification about all alerts of a storm. */
const PAYLOAD_BYTES_MAX = 2 ** 31 - 1;
/** After this many damaged frames in a row, the reader assumes that it has lost the boundaries of the frames. */
const DAMAGED_FRAMES_MAX = 3;
/** In msgpack, binary data of at least `bytesMin` bytes starts with `token` and a four-byte length. */
const LONG_DATA = { bytesMin: 0x1_0000, token: 0xc6 };

/** The kinds of frames. These numbers must never change. */
const KIND = { head: 1, page: 2, end: 3, journal: 4, warning: 5 } as const;

const wholeNumber = whole(0, Number.MAX_SAFE_INTEGER);
const headSchema = record({
  clusterId: text(64),
  /** The index, term and log time of the last entry that the backup includes. */
  index: wholeNumber,
  term: wholeNumber,
  at: time,
  reducerVersion: whole(1, 1_000_000),
});

export type BackupHead = TypeOf<typeof headSchema>;

/** Thrown when a backup cannot be read. The message names the problem and its byte offset. */
export class BackupDamaged extends Error {
  readonly code = 'backup-damaged';
}

/** A closed file of the journal, or a warning that the backup lacks a part of the journal. */
export type JournalPart =
  /** A reader sets `offset`, the position of the bytes in the backup. */
  | { readonly kind: 'journal'; readonly bytes: Buffer; readonly offset?: number }
  /** A reader sets `damage` if the backup itself is damaged. It names the problem and its position. */
  | { readonly kind: 'warning'; readonly text: string; readonly damage?: string };

export type BackupPart =
  | { readonly kind: 'head'; readonly head: BackupHead }
  | { readonly kind: 'page'; readonly page: StatePage; readonly bytes: Uint8Array }
  /** The state is complete and verified, and the journal follows. */
  | { readonly kind: 'journal-start' }
  | JournalPart;

/**
 * Yields the bytes of a backup of the view's state and of the journal. The state never changes, so this may take any amount
 * of time. An empty part asks the caller to let other work run.
 */
export async function* backupOf(
  view: KeptView,
  clusterId: string,
  journal: AsyncIterable<JournalPart> | Iterable<JournalPart>,
): AsyncGenerator<Uint8Array> {
  yield* stateBytes(view, clusterId);
  for await (const part of journal) {
    const kind = KIND[part.kind];
    const payload = 'bytes' in part ? part.bytes : Buffer.from(part.text);
    yield* [frameHead(kind, payload.length, sumOf(kind, payload)), payload];
  }
  yield frame(KIND.end, NOTHING);
}

/** Yields the part of a backup that comes before the journal. */
export function* stateBytes(
  { state, ...view }: KeptView,
  clusterId: string,
): Generator<Uint8Array> {
  const { index, term, at } = view;
  const sum = createHash('sha256');
  const start = Buffer.alloc(START_BYTES);
  start.set(MAGIC);
  start.writeUInt32BE(FORMAT.withJournal, MAGIC.length);
  const given = (bytes: Uint8Array): Uint8Array => {
    sum.update(bytes);
    return bytes;
  };
  yield given(start);
  const head = { clusterId, index, term, at, reducerVersion: reducerVersionOf(state) };
  yield given(frame(KIND.head, encodeCanonical(headSchema.encode(head, 'head'))));
  let pages = 0;
  for (const page of pagesOf(state)) {
    for (const part of pageFrame(page)) yield given(part ?? NOTHING);
    pages++;
  }
  yield frame(KIND.end, encodeCanonical([pages, sum.digest()]));
}

/** Returns whether a path names a regular file that begins like a backup. */
export async function isBackup(file: string): Promise<boolean> {
  try {
    // Opening a named pipe would wait for its writer.
    if (!(await stat(file)).isFile()) return false;
    return MAGIC.equals(await buffer(createReadStream(file, { end: MAGIC.length - 1 })));
  } catch {
    return false;
  }
}

/**
 * Reads a backup from its beginning to its end. Throws {@link BackupDamaged}. If `journalDamage` is `warn`, damage after
 * the state yields a warning instead.
 */
export async function* readBackup(
  source: AsyncIterable<Uint8Array>,
  journalDamage: 'throw' | 'warn' = 'throw',
): AsyncGenerator<BackupPart> {
  const reader = new Reader(source);
  const format = await readStart(reader);
  yield* readState(reader);
  if (format === FORMAT.stateOnly) return requireNoMore(reader);
  yield { kind: 'journal-start' };
  for (let damaged = 0; damaged < DAMAGED_FRAMES_MAX;) {
    try {
      const part = await readJournalPart(reader);
      if (part === null) return await requireNoMore(reader);
      yield part;
      damaged = 0;
    } catch (error) {
      if (journalDamage === 'throw' || !(error instanceof BackupDamaged)) throw error;
      damaged = reader.isExhausted ? DAMAGED_FRAMES_MAX : damaged + 1;
      const lost = damaged < DAMAGED_FRAMES_MAX ? 'a file' : 'the rest';
      const damage = error.message;
      yield { kind: 'warning', text: `${lost} of the journal is not restored: ${damage}`, damage };
    }
  }
}

/** Returns null at the end frame. */
async function readJournalPart(reader: Reader): Promise<JournalPart | null> {
  const at = reader.offset;
  const { kind, payload } = await readFrame(reader, JOURNAL_COPY_BYTES_MAX);
  if (kind === KIND.journal)
    return { kind: 'journal', bytes: payload, offset: at + FRAME_HEAD_BYTES };
  if (kind === KIND.warning) return { kind: 'warning', text: payload.toString() };
  if (kind === KIND.end) return null;
  throw damagedAt(at, `unexpected frame of kind ${kind}`);
}

async function* readState(reader: Reader): AsyncGenerator<BackupPart> {
  let pages = -1;
  for (;;) {
    const at = reader.offset;
    const before = reader.digest();
    const { kind, payload } = await readFrame(reader, PAYLOAD_BYTES_MAX);
    const fields = fieldsOf(payload, at);
    if (kind === KIND.end) return verifyEnd({ at, before, fields, pages });
    pages++;
    if (kind === KIND.head && pages === 0) yield { kind: 'head', head: headOf(fields, at) };
    else if (kind === KIND.page && pages > 0) yield pageOf(fields, at);
    else throw damagedAt(at, `unexpected frame of kind ${kind}`);
  }
}

/**
 * Yields the frame of a page in parts. For a large page it also yields undefined between pieces of work, so that the
 * caller can pause.
 */
function* pageFrame(page: StatePage): Generator<Uint8Array | void> {
  const parts: Uint8Array[] = [];
  for (const part of encodeCanonicalInParts(yield* storedPageInterruptibly(page, rowsToEncode))) {
    if (parts.push(part) > 1) yield;
  }
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  if (length < LONG_DATA.bytesMin) {
    yield frame(KIND.page, encodeCanonical([page.path, Buffer.concat(parts)]));
    return;
  }
  // Encode the length as a placeholder. A 32-bit number takes five bytes, exactly like the header of binary data, so
  // only its token has to be replaced.
  const start = Buffer.from(encodeCanonical([page.path, length]));
  start[start.length - 5] = LONG_DATA.token;
  let sum = sumOf(KIND.page, start);
  for (const part of parts) {
    sum = crc32(part, sum);
    yield;
  }
  yield* [frameHead(KIND.page, start.length + length, sum), start, ...parts];
}

function frame(kind: number, payload: Uint8Array): Uint8Array {
  return Buffer.concat([frameHead(kind, payload.length, sumOf(kind, payload)), payload]);
}

function frameHead(kind: number, length: number, sum: number): Uint8Array {
  const bytes = Buffer.alloc(FRAME_HEAD_BYTES);
  bytes.writeUInt8(kind);
  bytes.writeUInt32BE(length, 1);
  bytes.writeUInt32BE(sum, 5);
  return bytes;
}

function sumOf(kind: number, payload: Uint8Array): number {
  return crc32(payload, crc32(Uint8Array.of(kind)));
}

/** Returns the format. */
async function readStart(reader: Reader): Promise<number> {
  const start = await reader.take(START_BYTES);
  if (!MAGIC.equals(start.subarray(0, MAGIC.length))) {
    throw new BackupDamaged('not a tocsin backup: the file does not begin with TOCSINBK');
  }
  const format = start.readUInt32BE(MAGIC.length);
  if (format === FORMAT.stateOnly || format === FORMAT.withJournal) return format;
  throw new BackupDamaged(
    `the backup has format ${format}, but this build reads up to format ${FORMAT.withJournal}: use a newer tocsin`,
  );
}

async function readFrame(
  reader: Reader,
  bytesMax: number,
): Promise<{ readonly kind: number; readonly payload: Buffer }> {
  const at = reader.offset;
  const head = await reader.take(FRAME_HEAD_BYTES);
  const kind = head.readUInt8();
  const length = head.readUInt32BE(1);
  if (length > bytesMax) throw damagedAt(at, `invalid frame length of ${length} bytes`);
  const payload = await reader.take(length);
  if (sumOf(kind, payload) === head.readUInt32BE(5)) return { kind, payload };
  throw damagedAt(at, 'frame checksum mismatch');
}

function fieldsOf(payload: Uint8Array, at: number): unknown {
  try {
    return decodeCanonical(payload);
  } catch (error) {
    if (error instanceof MalformedCommand) throw damagedAt(at, error.message);
    throw error;
  }
}

function headOf(fields: unknown, at: number): BackupHead {
  let head: BackupHead;
  try {
    head = headSchema.decode(fields, 'head');
  } catch (error) {
    if (error instanceof MalformedCommand) throw damagedAt(at, error.message);
    throw error;
  }
  if (head.reducerVersion <= REDUCERS_MAX) return head;
  throw new BackupDamaged(
    `the backup has reducer version ${head.reducerVersion}, but this build has version ${REDUCERS_MAX}: ` +
      'use a newer tocsin',
  );
}

function pageOf(fields: unknown, at: number): BackupPart {
  const [path, bytes] = Array.isArray(fields) ? (fields as readonly unknown[]) : [];
  const page = bytes instanceof Uint8Array ? fieldsOf(bytes, at) : null;
  if (typeof path !== 'string' || typeof page !== 'object' || page === null) {
    throw damagedAt(at, 'malformed page');
  }
  return {
    kind: 'page',
    page: { path, page: restoredPage(path, page) },
    bytes: bytes as Uint8Array,
  };
}

interface End {
  readonly at: number;
  readonly before: Buffer;
  readonly fields: unknown;
  readonly pages: number;
}

function verifyEnd({ at, before, fields, pages }: End): void {
  const [count, sum] = Array.isArray(fields) ? (fields as readonly unknown[]) : [];
  const isWhole = sum instanceof Uint8Array && before.equals(sum) && count === pages;
  if (!isWhole) throw damagedAt(at, 'the content does not match the end frame');
}

async function requireNoMore(reader: Reader): Promise<void> {
  if (await reader.hasMore()) throw damagedAt(reader.offset, 'unexpected data after the end frame');
}

const NOTHING = new Uint8Array(0);

function damagedAt(at: number, what: string): BackupDamaged {
  return new BackupDamaged(`the backup is damaged at byte ${at}: ${what}`);
}

/** Reads a requested number of bytes from a stream, and computes the hash of all bytes read. */
class Reader {
  offset = 0;
  /** Whether a read has met the end of the stream. */
  isExhausted = false;
  readonly #source: AsyncIterator<Uint8Array>;
  readonly #sum: Hash = createHash('sha256');
  #chunks: Uint8Array[] = [];
  #length = 0;

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  digest(): Buffer {
    return this.#sum.copy().digest();
  }

  async take(length: number): Promise<Buffer> {
    while (this.#length < length) {
      if (!(await this.#fill())) {
        const end = this.offset + this.#length;
        throw new BackupDamaged(`the backup is truncated at byte ${end}, inside a frame`);
      }
    }
    const [first = NOTHING, ...more] = this.#chunks;
    const all =
      more.length === 0
        ? Buffer.from(first.buffer, first.byteOffset, first.length)
        : Buffer.concat(this.#chunks, this.#length);
    const taken = all.subarray(0, length);
    this.#chunks = [all.subarray(length)];
    this.#length -= length;
    this.offset += length;
    this.#sum.update(taken);
    return taken;
  }

  async hasMore(): Promise<boolean> {
    return this.#length > 0 || this.#fill();
  }

  async #fill(): Promise<boolean> {
    for (;;) {
      const next = await this.#source.next();
      this.isExhausted = next.done === true;
      if (next.done === true) return false;
      if (next.value.length === 0) continue;
      this.#chunks.push(next.value);
      this.#length += next.value.length;
      return true;
    }
  }
}
