/**
 * Reads one store from its first entry to its last. The result says where the store begins and ends and what is
 * damaged, and has enough chain hashes to compare it with another store.
 *
 * It keeps only one hash for every {@link MARK_ENTRIES} entries, and one for each snapshot.
 */

import { decodeBatch } from '#log/codec.ts';
import type { LogEntry } from '#log/entry.ts';
import { chainAfter } from '#log/group.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';

/**
 * The distance between two recorded chain hashes (marks). Reading the entries between two marks takes a few
 * milliseconds.
 */
export const MARK_ENTRIES = 4_096;

export interface Survey {
  /** The first index in the log; 0 if the log has no entry. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The time of the last entry with commands; 0 if there is none. */
  readonly lastAt: number;
  /** The chain hashes in hex, by index: at every multiple of {@link MARK_ENTRIES} and at every snapshot. */
  readonly marks: ReadonlyMap<number, string>;
  /** The runs of entries that are missing between the first and the last entry. */
  readonly missing: readonly (readonly [from: number, to: number])[];
  /** A sentence for each piece of damage, with its location. */
  readonly damages: readonly string[];
  /** The newest index that the store knows to be committed. */
  readonly commitIndex: number;
}

export async function surveyOf(
  recording: Recording,
  onProgress: (index: number) => void,
): Promise<Survey> {
  const marks = new Map<number, string>();
  const missing: (readonly [number, number])[] = [];
  const damages = [...recording.problems];
  const marked = new Set(recording.manifests.map(({ index }) => index));
  const starts = new Set(recording.segments);
  let firstIndex = 0;
  let last = null as Pick<LogEntry, 'index' | 'term'> | null;
  let timed: Uint8Array | null = null;
  let before: Uint8Array | null = null;
  for await (const item of recording.read({})) {
    if (item.kind === 'damage') {
      const { file, offset, what } = item.damage;
      const damage = `${recording.logFolder}/${file} at byte ${offset}: ${what}`;
      if (damages.at(-1) !== damage) damages.push(damage);
      // The damage says which readings this entry lacks, so the entry does not also count as missing.
      if (last !== null && item.remains?.index === last.index + 1)
        [last, before] = [{ index: item.remains.index, term: last.term }, null];
    }
    if (item.kind !== 'entry') continue;
    const { chain, entry } = item;
    const { index } = entry;
    onProgress(index);
    if (firstIndex === 0) firstIndex = index;
    if (last !== null && index > last.index + 1) missing.push([last.index + 1, index - 1]);
    else if (before !== null && starts.has(index) && !isEqual(before, chain, entry)) {
      damages.push(
        `${recording.logFolder}: entry ${index} does not continue the segment before it`,
      );
    }
    if (index % MARK_ENTRIES === 0 || marked.has(index)) marks.set(index, hexOf(chain));
    if (entry.type === COMMANDS) timed = entry.data;
    last = entry;
    before = chain;
  }
  return {
    firstIndex,
    lastIndex: last?.index ?? 0,
    lastTerm: last?.term ?? 0,
    lastAt: timed === null ? 0 : decodeBatch(timed).at,
    marks,
    missing,
    damages,
    commitIndex: await recording.commitIndex(),
  };
}

function isEqual(before: Uint8Array, chain: Uint8Array, entry: LogEntry): boolean {
  return hexOf(chainAfter(before, entry, nodeDigest)) === hexOf(chain);
}

export function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
