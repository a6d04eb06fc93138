/**
 * Lists and reads the files of a journal. It neither locks nor writes, so a node may be recording meanwhile.
 *
 * A file has a head of a fixed size, followed by chunks. A closed file is complete, so any fault in it is damage. An open
 * file ends with its last intact chunk, because a write may be in progress or may have been torn by a crash.
 */

import { open, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import {
  decodeFrame,
  encodeChunk,
  encodeFrame,
  type ChunkHeader,
  type Reach,
  type StoredSection,
} from './chunks.ts';
import { isKept, isThin, type Detail, type Section } from './sections.ts';

/** The name of the journal's folder in a data directory. */
export const JOURNAL_FOLDER = 'journal';
export const JOURNAL_FORMAT = 1;
export const HEAD_BYTES = 2_048;
/** No header of a chunk is larger, because the number of sections is fixed. */
const CHUNK_HEADER_BYTES_MAX = 8_192;
/** The least that one read takes from a file. Small sections that lie close together then share a read. */
const READ_BYTES_MIN = 32 * 1024;
/** The most files whose heads are read at the same time. */
const OPEN_FILES_MAX = 8;
const MAGIC = Buffer.from('TOCSINJ\n');
const FILE_NAME = /^\d+-\d\d-\d\d\.(\d+)(?:-(\d+)\.journal|\.open)$/;

export interface Head {
  readonly format: number;
  readonly clusterId: string;
  /** The leader before the file's first entry; null if it is not known. */
  readonly leader: string | null;
  /** The UTC day of the file's entries, such as `2026-01-05`. */
  readonly day: string;
  readonly detail: Detail;
  /** Present if the file is thin, and has all `INCIDENT_EVENTS`. A copy that release 0.5.0 makes loses both. */
  readonly hasIncidents?: true | undefined;
  /** Present once retention has dropped the breaches that never fired, so that it does not search for them again. */
  readonly lacksUnfiredBreaches?: true | undefined;
  /** Present if the file has amendments, such as late notes: the start of the earliest incident that they amend. */
  readonly amendsFrom?: number | undefined;
  /** The entry before the file's first entry. The file opens with the rows after this entry. */
  readonly base: Reach;
  readonly reach: Reach;
  /** The size of a closed file. Without it, a file that was cut between two chunks would look intact. */
  readonly bytes: number;
}

export interface JournalFile extends Head {
  readonly path: string;
  /** The intact bytes of an open file when it was listed; null for a closed file. */
  readonly openBytes: Buffer | null;
  /** Present if the file is a part of a backup: the backup's path, and the byte at which the file begins there. */
  readonly inBackup?: { readonly file: string; readonly offset: number };
}

/** A file that cannot be used. Its name says that it had the entries `from` to `to`. */
export interface DamagedFile {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  readonly problem: string;
  /** True if a later release wrote the file. Such a file is intact, and must be left alone. */
  readonly isNewer: boolean;
}

export interface Journal {
  /** The usable files, sorted by their first entries. Their ranges may overlap. */
  readonly files: readonly JournalFile[];
  readonly damaged: readonly DamagedFile[];
}

/** The wanted sections of one chunk. */
export interface Chunk {
  readonly reach: Reach;
  readonly sections: readonly StoredSection[];
}

/** The name and the content of a closed file. */
export interface ClosedForm {
  readonly name: string;
  readonly bytes: Buffer;
}

class NewerFormat extends Error {}

export function fileNameOf({ base, day, reach }: Head, isOpen: boolean): string {
  return `${day}.${base.index + 1}${isOpen ? '.open' : `-${reach.index}.journal`}`;
}

export function encodeHead(head: Head): Buffer {
  const { base, bytes, clusterId, day, detail, format, leader, reach } = head;
  const { amendsFrom, hasIncidents, lacksUnfiredBreaches } = head;
  const content = { detail, hasIncidents, lacksUnfiredBreaches, amendsFrom };
  const frame = encodeFrame({ format, clusterId, leader, day, ...content, base, reach, bytes });
  return Buffer.concat([MAGIC, frame], HEAD_BYTES);
}

/** Decodes the head at the start of a file. Throws if it is damaged, or has a newer format. */
export function decodeHead(bytes: Buffer): Head {
  const isJournal = bytes.subarray(0, MAGIC.length).equals(MAGIC);
  const head = decodeFrame(bytes.subarray(MAGIC.length))?.value as Head | undefined;
  if (!isJournal || head === undefined) throw new Error('its head is damaged');
  if (head.format > JOURNAL_FORMAT)
    throw new NewerFormat(`it has format ${head.format}: use a newer tocsin`);
  return head;
}

/**
 * Lists the journal of one data directory, or the joined journals of several members. It skips the closed files that end
 * before `fromIndex`. Never rejects.
 */
export async function listJournal(directories: readonly string[], fromIndex = 0): Promise<Journal> {
  const found = new Map<string, JournalFile | DamagedFile | null>();
  for (const folder of directories.map((each) => path.join(each, JOURNAL_FOLDER))) {
    // A node may close its open file between the listing and the read. The second pass finds the file's new name.
    for (let pass = 0; pass < 2; pass++) {
      const names = await readdir(folder).catch(() => []);
      const unread = names
        .filter((name) => FILE_NAME.test(name))
        .filter((name) => Number(FILE_NAME.exec(name)?.[2] ?? Infinity) >= fromIndex)
        .map((name) => path.join(folder, name))
        .filter((file) => !found.has(file))
        .values();
      const readAll = async (): Promise<void> => {
        for (const file of unread)
          found.set(file, await fileAt(file).catch((error: unknown) => damageOf(file, error)));
      };
      await Promise.all(Array.from({ length: OPEN_FILES_MAX }, readAll));
    }
  }
  const all = [...found.keys()].sort().flatMap((file) => found.get(file) ?? []);
  return {
    files: all.filter((each) => 'base' in each).sort((a, b) => a.base.index - b.base.index),
    damaged: all.filter((each) => 'problem' in each),
  };
}

/** Describes a file whose reading has failed with `error`. Returns null if the file has only been deleted meanwhile. */
export function damageOf(file: string, error: unknown): DamagedFile | null {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return null;
  const [, from, to = Infinity] = FILE_NAME.exec(path.basename(file)) ?? [];
  const problem = `${file}: ${message}`;
  const isNewer = error instanceof NewerFormat;
  return { path: file, from: Number(from), to: Number(to), problem, isNewer };
}

async function fileAt(file: string): Promise<JournalFile> {
  if (!file.endsWith('.open')) {
    const head = decodeHead(await withReader(file, HEAD_BYTES, (read) => read(0, HEAD_BYTES)));
    return { ...head, path: file, openBytes: null };
  }
  const bytes = await readFile(file);
  const head = decodeHead(bytes);
  let reach = head.base;
  let end = HEAD_BYTES;
  try {
    for await (const chunk of chunksIn(readerOf(bytes), bytes.length, () => true))
      ({ end, reach } = chunk);
  } catch (error) {
    // The chunks that the head vouches for were written whole, so only a later chunk can be torn.
    if (reach.index < head.reach.index) throw error;
  }
  return { ...head, reach, bytes: end, path: file, openBytes: bytes.subarray(0, end) };
}

type Read = (offset: number, length: number) => Buffer | Promise<Buffer>;

function readerOf(bytes: Buffer): Read {
  return (offset, length) => bytes.subarray(offset, offset + length);
}

async function withReader<Result>(
  file: string,
  bytesMin: number,
  use: (read: Read) => Result | Promise<Result>,
): Promise<Result> {
  const handle = await open(file);
  let start = 0;
  let end = 0;
  let held = Buffer.alloc(0);
  try {
    return await use(async (offset, length) => {
      if (offset < start || offset + length > end) {
        const buffer = Buffer.allocUnsafe(Math.max(length, bytesMin));
        const { bytesRead } = await handle.read(buffer, 0, buffer.length, offset);
        [start, end, held] = [offset, offset + buffer.length, buffer.subarray(0, bytesRead)];
      }
      return held.subarray(offset - start, offset - start + length);
    });
  } finally {
    await handle.close();
  }
}

async function* chunksIn(
  read: Read,
  size: number,
  isWanted: (section: Section, bytes: number) => boolean,
): AsyncGenerator<Chunk & { readonly end: number }> {
  for (let offset = HEAD_BYTES; offset < size;) {
    const frame = decodeFrame(await read(offset, CHUNK_HEADER_BYTES_MAX));
    if (frame === null) throw new Error(`the chunk at byte ${offset} is damaged or missing`);
    const header = frame.value as ChunkHeader;
    const sections: StoredSection[] = [];
    offset += frame.length;
    for (const [name, length, textBytes, crc] of header.sections) {
      if (isWanted(name, length)) {
        const bytes = await read(offset, length);
        if (bytes.length < length || crc32(bytes) !== crc)
          throw new Error(`the section ${name} at byte ${offset} is damaged`);
        sections.push({ name, bytes, textBytes });
      }
      offset += length;
    }
    yield { reach: header.reach, sections, end: offset };
  }
}

/**
 * Reads the wanted sections of a file, without decompressing them. Rejects if one of these sections is damaged, or if the
 * file is gone or has lost detail since it was listed.
 */
export function loadChunks(
  file: JournalFile,
  isWanted: (section: Section, bytes: number) => boolean,
): Promise<readonly Chunk[]> {
  const load = async (read: Read): Promise<readonly Chunk[]> => {
    const head: Head = file.openBytes ? file : decodeHead(await read(0, HEAD_BYTES));
    if (head.detail !== file.detail || (file.hasIncidents && !head.hasIncidents))
      throw Object.assign(new Error('replaced'), { code: 'ENOENT' });
    const chunks: Chunk[] = [];
    for await (const chunk of chunksIn(read, head.bytes, isWanted)) chunks.push(chunk);
    return chunks;
  };
  if (file.openBytes !== null) return load(readerOf(file.openBytes));
  const place = file.inBackup ?? { file: file.path, offset: 0 };
  return withReader(place.file, READ_BYTES_MIN, (read) =>
    load((offset, length) => read(place.offset + offset, length)),
  );
}

/** Returns the size of some sections of a file, without reading these sections. Rejects as {@link loadChunks} does. */
export async function bytesOfSections(
  file: JournalFile,
  isCounted: (section: Section) => boolean,
): Promise<number> {
  let sum = 0;
  await loadChunks(file, (section, bytes) => {
    if (isCounted(section)) sum += bytes;
    return false;
  });
  return sum;
}

/**
 * Returns a file in its closed form, with less detail or an earlier end if `changes` says so. Readers ignore the records
 * after the end. `keepsIncidents` may be false only for a thin copy. Rejects as {@link loadChunks} does.
 */
export async function closedCopy(
  file: JournalFile,
  changes: Partial<Pick<Head, 'detail' | 'reach'>> = {},
  keepsIncidents = true,
): Promise<ClosedForm> {
  const head = { ...file, ...changes };
  if (isThin(head.detail) && !isThin(file.detail)) head.hasIncidents = true;
  if (!keepsIncidents) head.hasIncidents = undefined;
  const isCopied = (section: Section): boolean => isKept(section, head.detail, keepsIncidents);
  const parts: Buffer[] = [];
  for (const { reach, sections } of await loadChunks(file, isCopied)) {
    if (sections.length > 0) parts.push(encodeChunk(reach, sections));
    if (reach.index > head.reach.index) break;
  }
  return closedForm(head, parts);
}

/** Returns the closed file that has this head and these encoded chunks. */
export function closedForm(head: Head, parts: readonly Buffer[]): ClosedForm {
  const bytes = parts.reduce((sum, { length }) => sum + length, HEAD_BYTES);
  return {
    name: fileNameOf(head, false),
    bytes: Buffer.concat([encodeHead({ ...head, bytes }), ...parts]),
  };
}
