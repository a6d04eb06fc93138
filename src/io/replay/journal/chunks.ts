/**
 * Encodes and decodes the chunks of a journal file. A chunk is a checksummed header that lists its sections, followed by
 * these sections.
 *
 * A section is text. Its first line has five numbers for each item, and each further line is the JSON of one body. Items
 * with equal bodies may share a line. So a decision that a group repeats at every tick costs only its numbers.
 */

import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants, crc32 } from 'node:zlib';
import type { Section } from './sections.ts';

/** The index and the log time of an entry. */
export interface EntryPosition {
  readonly index: number;
  readonly at: number;
}

/** The last entry that is recorded completely. `chain` is the log's chain hash at that entry in hex; empty if unknown. */
export interface Reach extends EntryPosition {
  readonly chain: string;
}

/** `textBytes` is the size after decompression, or 0 if the section is not compressed. */
type SectionHeader = readonly [name: Section, bytes: number, textBytes: number, crc: number];

export interface ChunkHeader {
  readonly reach: Reach;
  readonly sections: readonly SectionHeader[];
}

export interface StoredSection {
  readonly name: Section;
  readonly bytes: Buffer;
  readonly textBytes: number;
}

/** An item whose body is encoded. `order` is its position among the items of its entry. */
export interface EncodedItem extends EntryPosition {
  readonly section: Section;
  readonly order: number;
  readonly tickAt: number;
  readonly json: string;
}

/** The bytes before the JSON of a frame: its length and its checksum. */
const FRAME_PREFIX_BYTES = 8;
const NUMBERS_PER_ITEM = 5;
/** The estimated size of the numbers of one item, as text. */
const ITEM_BYTES = 16;
const QUALITY = 4;
/** A section of alerts with this much text is from a storm. The lower quality takes a fifth of the time for such a text. */
const STORM = {
  bytes: 128 * 1024,
  quality: 1,
  sections: /^(events\.firing|rows\.alerts)$/,
} as const;
/** V8 hashes a longer string only by its length, so many such keys would make a Map slow. */
const SHARED_BODY_MAX = 16_000;

/**
 * The sections in which equal bodies are not searched for. Most of their bodies have a time of their own and never repeat,
 * and a storm writes so many that the search would be costly.
 */
const UNSHARED_SECTIONS: ReadonlySet<Section> = new Set<Section>([
  ...(['events.breach', 'base.waiting', 'rows.waiting'] as const),
  ...(['events.firing', 'base.alerts', 'rows.alerts'] as const),
]);
/**
 * Lines are moved out of the heap once they have this many characters. As strings they would live until the chunk is
 * sealed, and the garbage collector would copy each of them twice.
 */
const PENDING_TEXT_MAX = 32 * 1024;

const compress = promisify(brotliCompress);

interface OpenSection {
  readonly numbers: number[];
  /** The lines of the older bodies as bytes, and the lines of the newest bodies as text. Each line follows a line break. */
  readonly encodedLines: Buffer[];
  pendingLines: string;
  bodyCount: number;
  /** The bodies that a later item may share, by their JSON or its checksum. Null if the section shares no bodies. */
  readonly shared: Map<string, { readonly id: number; readonly json: string }> | null;
  last: EntryPosition;
}

export class ChunkBuilder {
  /** The estimated size of the chunk before compression. */
  bytes = 0;
  readonly #sections = new Map<Section, OpenSection>();

  add(item: EncodedItem): void {
    const { at, index, json, order, section: name, tickAt } = item;
    let section = this.#sections.get(name);
    if (section === undefined) {
      section = {
        numbers: [],
        encodedLines: [],
        pendingLines: '',
        bodyCount: 0,
        shared: UNSHARED_SECTIONS.has(name) ? null : new Map(),
        last: { index: 0, at: 0 },
      };
      this.#sections.set(name, section);
    }
    const { last, numbers } = section;
    const id = this.#idOfBody(section, json);
    // The index of a file is a set, so it needs no positions.
    if (name === 'labels') return;
    numbers.push(index - last.index, at - last.at, order, id, at - tickAt);
    section.last = item;
    this.bytes += ITEM_BYTES;
  }

  /** Returns the number of a body in its section. Adds the body, unless it can share the line of an equal body. */
  #idOfBody(section: OpenSection, json: string): number {
    const { bodyCount: id, shared } = section;
    if (shared !== null) {
      const key = json.length <= SHARED_BODY_MAX ? json : String(crc32(json));
      const known = shared.get(key);
      if (known?.json === json) return known.id;
      shared.set(key, { id, json });
    }
    section.bodyCount++;
    section.pendingLines += `\n${json}`;
    if (section.pendingLines.length >= PENDING_TEXT_MAX) {
      section.encodedLines.push(Buffer.from(section.pendingLines));
      section.pendingLines = '';
    }
    this.bytes += json.length;
    return id;
  }

  /** Returns the bytes of the chunk. Compression runs outside of the event loop. */
  async encode(reach: Reach, isCompressed: boolean): Promise<Buffer> {
    const stored: StoredSection[] = [];
    for (const [name, { encodedLines, numbers, pendingLines }] of this.#sections) {
      const firstLine = Buffer.from(JSON.stringify(numbers));
      const text = Buffer.concat([firstLine, ...encodedLines, Buffer.from(pendingLines)]);
      const isOfStorm = text.length >= STORM.bytes && STORM.sections.test(name);
      const params = {
        [constants.BROTLI_PARAM_QUALITY]: isOfStorm ? STORM.quality : QUALITY,
        [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
      };
      stored.push(
        isCompressed
          ? { name, bytes: await compress(text, { params }), textBytes: text.length }
          : { name, bytes: text, textBytes: 0 },
      );
    }
    return encodeChunk(reach, stored);
  }
}

export function encodeChunk(reach: Reach, stored: readonly StoredSection[]): Buffer {
  const header: ChunkHeader = {
    reach,
    sections: stored.map(({ bytes, name, textBytes }) => [
      name,
      bytes.length,
      textBytes,
      crc32(bytes),
    ]),
  };
  return Buffer.concat([encodeFrame(header), ...stored.map(({ bytes }) => bytes)]);
}

export function encodeFrame(value: object): Buffer {
  const json = Buffer.from(JSON.stringify(value));
  const prefix = Buffer.alloc(FRAME_PREFIX_BYTES);
  prefix.writeUInt32LE(json.length, 0);
  prefix.writeUInt32LE(crc32(json), 4);
  return Buffer.concat([prefix, json]);
}

/** Decodes the frame at the start of `bytes`. Returns null if the frame is incomplete or damaged. */
export function decodeFrame(bytes: Buffer): { value: unknown; length: number } | null {
  if (bytes.length <= FRAME_PREFIX_BYTES) return null;
  const length = FRAME_PREFIX_BYTES + bytes.readUInt32LE(0);
  const json = bytes.subarray(FRAME_PREFIX_BYTES, length);
  if (json.length === 0 || length > bytes.length || crc32(json) !== bytes.readUInt32LE(4))
    return null;
  return { value: JSON.parse(json.toString()), length };
}

function textOf({ bytes, textBytes }: StoredSection): string {
  if (textBytes === 0) return bytes.toString();
  const chunkSize = Math.max(constants.Z_MIN_CHUNK, textBytes + 1);
  return brotliDecompressSync(bytes, { maxOutputLength: textBytes, chunkSize }).toString();
}

/** Returns the JSON of each stored body of a section. */
export function bodiesOf(section: StoredSection): readonly string[] {
  return textOf(section).split('\n').slice(1);
}

/** Receives one item of a section. Items that share a body get the same object. */
export type ItemVisitor<Body> = (
  body: Body,
  index: number,
  at: number,
  order: number,
  tickAt: number,
) => void;

/** Visits the items of a section in order. `parse` decodes each stored body once, or returns undefined to skip it. */
export function visitItems<Body>(
  section: StoredSection,
  visit: ItemVisitor<Body>,
  parse: (json: string) => Body | undefined = (json) => JSON.parse(json) as Body,
): void {
  const lines = textOf(section).split('\n');
  const bodies = lines.slice(1).map(parse);
  if (bodies.every((body) => body === undefined)) return;
  const numbers = JSON.parse(lines[0] as string) as readonly number[];
  let index = 0;
  let at = 0;
  for (let i = 0; i < numbers.length; i += NUMBERS_PER_ITEM) {
    index += numbers[i] as number;
    at += numbers[i + 1] as number;
    const body = bodies[numbers[i + 3] as number];
    if (body !== undefined)
      visit(body, index, at, numbers[i + 2] as number, at - (numbers[i + 4] as number));
  }
}
