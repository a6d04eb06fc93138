/** Reads the readings in one entry of the log. Plots and previews both read the log through this file. */

import type { Command } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import { decodeBatch } from '#log/codec.ts';
import { takeEncoded } from '#log/encoded-readings.ts';
import { COMMANDS } from '../recording/fold.ts';

/**
 * Receives the `count` readings of one command. A negative id refers to the name `names[-1 - id]`. The arrays may be
 * longer than `count`, and are valid only during the call.
 */
export type ReadingsHandler = (
  at: number,
  count: number,
  ids: Int32Array,
  values: Float64Array,
  fields: Partial<Pick<Observe, 'generation' | 'names' | 'replaces' | 'times'>>,
) => void;

/** The commands that a caller needs besides the readings. */
export interface OtherCommands {
  readonly tags: ReadonlySet<number>;
  /** Receives each command with one of `tags`, and may receive other commands of the same entry. */
  readonly handle: (at: number, command: Command) => void;
}

/**
 * Passes the readings of an entry to `handle`. Returns the entry's time, or null for a Raft entry without commands.
 * Most entries are read without being decoded, which is much faster.
 */
export function readEntry(
  entry: SelectedEntry,
  handle: ReadingsHandler,
  others?: OtherCommands,
): number | null {
  if ('data' in entry) {
    if (entry.type !== COMMANDS) return null;
    const encodedAt = takeEncoded(entry.data, handle, others?.tags);
    if (encodedAt !== null) return encodedAt;
  }
  const { at, commands } = 'data' in entry ? decodeBatch(entry.data) : entry;
  for (const command of commands) {
    if (command.kind !== 'observe') others?.handle(at, command);
    else handle(at, command.ids.length, command.ids, command.values, command);
  }
  return at;
}
