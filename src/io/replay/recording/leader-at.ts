/**
 * Finds the node that was leader when an entry was appended. The state does not record the leader, so this searches the
 * log of that term.
 *
 * It reads only a few segments, however long the term lasted.
 */

import { decodeBatch } from '#log/codec.ts';
import { firstEntryIn } from './first-entry.ts';
import { COMMANDS } from './fold.ts';
import type { Recording } from './recording.ts';

/** The most segments that are searched, starting with the segment in which the term begins. */
const SEGMENTS_MAX = 4;

/** Returns the name of the leader at `index`, or null if the log does not show it. */
export async function leaderAt(recording: Recording, index: number): Promise<string | null> {
  const { exportedLeader, segments } = recording;
  const term = index < (segments[0] ?? 1) ? null : await termFrom(recording, index);
  if (term === null) return null;
  // Search for the last segment that begins in an earlier term. This term begins in that segment.
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (((await termFrom(recording, segments[middle] ?? index)) ?? term) < term) low = middle;
    else high = middle - 1;
  }
  const from = segments[low] ?? 1;
  const until = segments[low + SEGMENTS_MAX] ?? Infinity;
  for await (const item of recording.read({ from })) {
    if (item.kind !== 'entry' || item.entry.term < term) continue;
    const { entry } = item;
    if (entry.index === segments[0] && exportedLeader !== null) return exportedLeader;
    if (entry.term > term || entry.index >= until) break;
    if (entry.type !== COMMANDS) continue;
    // Only the leader makes attempts, so an attempt identifies the leader even if the start of its term has been
    // compacted away.
    for (const command of decodeBatch(entry.data).commands) {
      if (command.kind === 'lead' || command.kind === 'attempt') return command.node;
    }
  }
  return null;
}

async function termFrom(recording: Recording, from: number): Promise<number | null> {
  return (await firstEntryIn(recording, { from }))?.term ?? null;
}
