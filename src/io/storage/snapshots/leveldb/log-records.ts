/**
 * Reads the records of a file in LevelDB's log format (doc/log_format.md), which its logs and its manifest use.
 *
 * A record is returned only if its checksum is correct. If the file ends inside a record, that record is still being
 * written, or was when the machine stopped. It is skipped silently, as LevelDB does. Any other fault is reported as
 * damage with its offset, and reading continues with the next block.
 */

import { hasChecksum } from './bytes.ts';

export type LogPiece =
  | { readonly ok: true; readonly record: Buffer; readonly at: number }
  | { readonly ok: false; readonly what: string; readonly at: number };

export function* logRecords(bytes: Buffer): Generator<LogPiece> {
  let parts: Buffer[] = [];
  let began = 0;
  /** After damage, the remaining fragments of a record may follow. They are not reported as further damage. */
  let isResyncing = false;
  for (const fragment of fragments(bytes)) {
    const { at } = fragment;
    if (!fragment.ok) {
      parts = [];
      isResyncing = true;
      yield fragment;
      continue;
    }
    const isFirst = fragment.type === FULL || fragment.type === FIRST;
    if (isFirst !== (parts.length === 0)) {
      if (!isResyncing) yield { ok: false, what: 'incomplete record', at };
      isResyncing = true;
      parts = [];
      if (!isFirst) continue;
    }
    if (isFirst) began = at;
    isResyncing = false;
    parts.push(fragment.payload);
    if (fragment.type !== FULL && fragment.type !== LAST) continue;
    yield { ok: true, record: Buffer.concat(parts), at: began };
    parts = [];
  }
}

type Fragment =
  | { readonly ok: true; readonly type: number; readonly payload: Buffer; readonly at: number }
  | { readonly ok: false; readonly what: string; readonly at: number };

const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;

const FULL = 1;
const FIRST = 2;
const LAST = 4;

function* fragments(bytes: Buffer): Generator<Fragment> {
  for (let block = 0; block < bytes.length; block += BLOCK_BYTES) {
    const end = Math.min(block + BLOCK_BYTES, bytes.length);
    for (let at = block; at + HEADER_BYTES <= end;) {
      const length = bytes.readUInt16LE(at + 4);
      const type = bytes[at + 6] as number;
      const next = at + HEADER_BYTES + length;
      // Zeros are space that was allocated but never written, which a file system can leave after a power loss.
      if (type === 0 && length === 0) break;
      if (next > end) {
        if (end === bytes.length && end < block + BLOCK_BYTES) return;
        yield { ok: false, what: 'record exceeds its block', at };
        break;
      }
      if (!hasChecksum(bytes.subarray(at + 6, next), bytes.readUInt32LE(at))) {
        yield { ok: false, what: 'record checksum mismatch', at };
        break;
      }
      if (type < FULL || type > LAST) {
        yield { ok: false, what: `unknown record type ${type}`, at };
        break;
      }
      yield { ok: true, type, payload: bytes.subarray(at + HEADER_BYTES, next), at };
      at = next;
    }
  }
}
