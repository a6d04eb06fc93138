/**
 * Extracts the readings from an encoded batch without decoding anything else. It is for tools that scan millions of
 * entries only for readings.
 *
 * It returns the same readings as `decodeBatch`, or tells the caller to use `decodeBatch`. That happens if the batch
 * contains new series names, or is not encoded the way this program writes it.
 */

import { BATCH_VERSION, OBSERVE_TAG } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';
import { LIMITS } from '#commands/limits.ts';
import { itemEnd, tokenBytes } from './tokens.ts';

/**
 * The offset of the list of commands. Before it come the token of the outer list, the version, and the time with its
 * token.
 */
const COMMANDS_AT = 11;

const idBytes = new Uint8Array(4 * LIMITS.readingsPerCommand);
const valueBytes = new Uint8Array(8 * LIMITS.readingsPerCommand);
/** Reused copies of one command's columns. Typed arrays need an alignment that the bytes of a batch do not have. */
const ids = new Int32Array(idBytes.buffer);
const values = new Float64Array(valueBytes.buffer);

/**
 * Receives the readings of one command. Only the first `count` items of `ids` and `values` are valid, and only until
 * the call returns.
 */
export type TakeColumns = (
  at: number,
  count: number,
  ids: Int32Array,
  values: Float64Array,
  timing: Timing,
) => void;

type Timing = Pick<Observe, 'generation' | 'replaces' | 'times'>;

/**
 * Calls `take` with the readings of each command in a batch, and returns the time of the batch. Returns null, without
 * calling `take`, if the batch must be decoded instead. That includes any batch with a command whose tag is in
 * `decodedTags`.
 */
export function takeEncoded(
  bytes: Uint8Array,
  take: TakeColumns,
  decodedTags?: ReadonlySet<number>,
): number | null {
  // Any realistic time is too large for 32 bits, so it is encoded as a float.
  if (bytes[0] !== 0x93 || bytes[1] !== BATCH_VERSION || bytes[2] !== 0xcb) return null;
  const count = listLength(bytes, COMMANDS_AT);
  let position = COMMANDS_AT + tokenBytes(bytes, COMMANDS_AT);
  const found: Columns[] = [];
  for (let i = 0; i < count; i++) {
    // Each command is a list of its tag, version and fields.
    if (bytes[position] !== 0x93 || decodedTags?.has(bytes[position + 1] ?? 0) === true)
      return null;
    if (bytes[position + 1] === OBSERVE_TAG) {
      const columns = columnsAt(bytes, position + 3);
      if (columns === null) return null;
      found.push(columns);
    }
    position = itemEnd(bytes, position);
    if (position < 0) return null;
  }
  if (count < 0 || position !== bytes.length) return null;
  const at = new DataView(bytes.buffer, bytes.byteOffset).getFloat64(3);
  for (const { count: length, idsAt, timing, valuesAt } of found) {
    idBytes.set(bytes.subarray(idsAt, idsAt + 4 * length));
    valueBytes.set(bytes.subarray(valuesAt, valuesAt + 8 * length));
    take(at, length, ids, values, timing);
  }
  return at;
}

interface Columns {
  readonly count: number;
  readonly idsAt: number;
  readonly valuesAt: number;
  readonly timing: Timing;
}

/**
 * Locates the fields of an `observe` command at `position`: source, names, ids, values, and in later versions
 * generation, times and `replaces`. Returns null if the command must be decoded.
 */
function columnsAt(bytes: Uint8Array, position: number): Columns | null {
  const sourceAt = position + 1;
  const namesAt = sourceAt + tokenBytes(bytes, sourceAt);
  if (listLength(bytes, position) < 4 || bytes[namesAt] !== NO_NAMES) return null;
  const idsEnd = namesAt + 1 + tokenBytes(bytes, namesAt + 1);
  const valuesEnd = idsEnd + tokenBytes(bytes, idsEnd);
  const idsAt = namesAt + 1 + binaryHead(bytes[namesAt + 1]);
  const valuesAt = idsEnd + binaryHead(bytes[idsEnd]);
  const count = (idsEnd - idsAt) / 4;
  const isWhole =
    Number.isInteger(count) && valuesEnd - valuesAt === 8 * count && valuesEnd <= bytes.length;
  if (!isWhole || count > LIMITS.readingsPerCommand) return null;
  const fieldCount = listLength(bytes, position);
  const timesAt = valuesEnd + tokenBytes(bytes, valuesEnd);
  const timesEnd = timesAt + tokenBytes(bytes, timesAt);
  const head = fieldCount > 5 ? binaryHead(bytes[timesAt]) : Number.NaN;
  const generation = fieldCount > 4 ? wholeAt(bytes, valuesEnd) : 0;
  if (Number.isNaN(generation)) return null;
  const timing = {
    generation,
    times: Number.isNaN(head) ? undefined : bytes.subarray(timesAt + head, timesEnd),
    replaces: fieldCount > 6 && bytes[timesEnd] === TRUE,
  };
  return { count, idsAt, valuesAt, timing };
}

const TRUE = 0xc3;

const NO_NAMES = 0x90;

/** Returns the whole number of up to 32 bits that is encoded at `at`, or NaN for any other token. */
function wholeAt(bytes: Uint8Array, at: number): number {
  const token = bytes[at] ?? Number.NaN;
  if (token < 0x80) return token;
  if (!(token >= 0xcc && token <= 0xce)) return Number.NaN;
  const digits = bytes.subarray(at + 1, at + tokenBytes(bytes, at));
  return digits.reduce((whole, byte) => 256 * whole + byte, 0);
}

/** Returns the header size of a binary token, or NaN for any other token. */
function binaryHead(token: number | undefined): number {
  return token === 0xc4 ? 2 : token === 0xc5 ? 3 : token === 0xc6 ? 5 : Number.NaN;
}

/** Returns the length of a list of up to 65,535 items, or -1 for anything else. */
function listLength(bytes: Uint8Array, at: number): number {
  const token = bytes[at] ?? 0;
  if (token >= 0x90 && token < 0xa0) return token & 0x0f;
  return token === 0xdc ? 256 * (bytes[at + 1] ?? 0) + (bytes[at + 2] ?? 0) : -1;
}
