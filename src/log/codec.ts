/**
 * Encodes batches and pages of state as msgpack, in one configuration that must never change.
 *
 * Equal values give equal bytes. Commands are arrays in a fixed order, and pages are maps with sorted keys. The records
 * and shared structures of msgpackr are disabled, because a decoder with different structures would read wrong keys
 * without an error.
 */

import { Packr } from 'msgpackr/pack';
import {
  batchFromWire,
  batchToWire,
  commandsFromWire,
  commandsToWire,
  type Batch,
  type Command,
} from '#commands/command.ts';
import { configSchema, keepWire, type Config } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import { MalformedCommand, type Wire } from '#commands/schema.ts';
import { EncodedList, EncodedRows, pack, packInParts } from './pack.ts';
import { tokenBytes, tokenProblem, withMarksDoubled } from './tokens.ts';

const packr = new Packr({
  useRecords: false,
  variableMapSize: true,
  moreTypes: false,
  int64AsType: 'number',
});

/** Encodes a batch. Throws {@link MalformedCommand} on a value that does not fit its schema. */
export function encodeBatch(batch: Batch): Uint8Array {
  return withinLimit(pack(batchToWire(batch)));
}

/** Commands as every member will decode them, together with their encoded bytes in a batch. */
export interface EncodedCommands {
  readonly commands: readonly Command[];
  readonly bytes: Uint8Array;
}

/** Encodes the commands of a part of a batch. Throws {@link MalformedCommand}. */
export function encodeCommands(commands: readonly Command[]): EncodedCommands {
  const wire = commandsToWire(commands);
  const list = pack(wire);
  return { commands: commandsFromWire(wire, commands), bytes: list.subarray(tokenBytes(list, 0)) };
}

/** Decodes a batch that another member forwarded. Its bytes are kept, so that they can be appended unchanged. */
export function decodeCommands(batch: Uint8Array): EncodedCommands {
  const { commands } = decodeBatch(batch);
  // Skip four tokens: the outer list, the version, the time, and the head of the list of commands.
  let at = 0;
  for (let token = 0; token < 4; token++) at += tokenBytes(batch, at);
  return { commands, bytes: batch.subarray(at) };
}

/** Joins encoded parts into a batch. Returns its bytes and what they decode to. Throws {@link MalformedCommand}. */
export function joinBatch(
  at: number,
  parts: readonly EncodedCommands[],
): { readonly data: Uint8Array; readonly batch: Batch } {
  const batch = { at, commands: parts.flatMap(({ commands }) => commands) };
  const encoded = new EncodedList(
    batch.commands.length,
    parts.map(({ bytes }) => bytes),
  );
  return { data: withinLimit(pack(batchToWire(batch, () => encoded))), batch };
}

/** A configuration as every member will decode it, together with the encoded bytes of each field. */
export interface EncodedConfig {
  readonly config: Config;
  readonly fields: readonly Uint8Array[];
}

/**
 * Does the slow part of encoding a `config` command, so that another thread can do it. Throws {@link MalformedCommand}.
 */
export function encodeConfig(config: Config): EncodedConfig {
  const wire = configSchema.encode(config, 'config') as readonly Wire[];
  return { config: configSchema.decode(wire, 'config'), fields: wire.map(pack) };
}

/**
 * Returns the configuration, and caches its bytes. From now on, encoding a command with this object only copies them.
 */
export function keepEncoded({ config, fields }: EncodedConfig): Config {
  keepWire(config, new EncodedList(fields.length, fields));
  return config;
}

function withinLimit(bytes: Uint8Array): Uint8Array {
  if (bytes.length <= LIMITS.batchBytes) return bytes;
  throw new MalformedCommand(
    'batch',
    `takes ${bytes.length} bytes, at most ${LIMITS.batchBytes} fit in one entry`,
  );
}

/** Decodes a batch. Throws {@link MalformedCommand} on anything that is not a batch. */
export function decodeBatch(bytes: Uint8Array): Batch {
  if (bytes.length > LIMITS.batchBytes) {
    throw new MalformedCommand('batch', `takes ${bytes.length} bytes, over the limit`);
  }
  return batchFromWire(unpack(bytes));
}

/** Encodes the output of a schema. It contains no maps, so there are no keys to sort. */
export function encodeWire(wire: Wire): Uint8Array {
  return pack(wire);
}

/**
 * Encodes plain data (maps, arrays, strings, numbers) so that equal data gives equal bytes. A Map with string keys is
 * encoded like an object.
 */
export function encodeCanonical(value: unknown): Uint8Array {
  return pack(value);
}

/**
 * Whether two plain values are equal, ignoring the order of keys. A folded row has its keys in a different order than
 * the same row from a snapshot.
 */
export function isSameData(a: unknown, b: unknown): boolean {
  if (a === b || a === undefined || b === undefined) return a === b;
  const one = pack(a);
  const other = pack(b);
  return one.length === other.length && one.every((byte, i) => byte === other[i]);
}

/** Returns the bytes of {@link encodeCanonical} in parts. Each part is quick to encode, however large the value is. */
export function encodeCanonicalInParts(value: unknown): Iterable<Uint8Array> {
  return packInParts(value);
}

/** Wraps rows for {@link encodeCanonical}, which writes them as an object that has `rows[i]` under `keys[i]`. */
export function rowsToEncode({ keys, rows }: EncodedRows): object {
  return new EncodedRows(keys, rows);
}

/** Decodes what {@link encodeCanonical} wrote. Throws {@link MalformedCommand} on broken bytes. */
export function decodeCanonical(bytes: Uint8Array): unknown {
  return unpack(bytes);
}

function unpack(bytes: Uint8Array): unknown {
  const marked: number[] = [];
  const problem = tokenProblem(bytes, marked);
  if (problem !== null) throw new MalformedCommand('bytes', problem);
  try {
    return packr.unpack(marked.length === 0 ? bytes : withMarksDoubled(bytes, marked));
  } catch (error) {
    // This happens, for example, if a map is used as a key.
    throw new MalformedCommand('bytes', `are not msgpack: ${(error as Error).message}`);
  }
}
