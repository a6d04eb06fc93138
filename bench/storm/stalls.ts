/** Reads the stalls that `watch.ts` has recorded in the measured nodes. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

export interface Stalls {
  /** The longest time in which an event loop did not turn, without garbage collection. */
  readonly longestMs: number;
  /** The longest garbage collection within one turn. */
  readonly longestGcMs: number;
  /** What ran in the longest one, innermost call first; empty where nothing was noted. */
  readonly stack: readonly string[];
}

interface Stall {
  readonly from: number;
  readonly to: number;
  readonly ms: number;
  readonly gcMs: number;
}

interface Stack {
  readonly at: number;
  readonly stack: readonly string[];
}

/** The stalls of all nodes that began after `since`, in epoch milliseconds. */
export function stallsSince(folder: string, since: number): Stalls {
  let longest: { readonly stall: Stall; readonly stacks: readonly Stack[] } | null = null;
  let longestGcMs = 0;
  for (const name of readdirSync(folder)) {
    const lines = readFileSync(path.join(folder, name), 'utf8').split('\n').filter(Boolean);
    const notes = lines.map((line) => JSON.parse(line) as Stall | Stack);
    const stacks = notes.filter((note): note is Stack => 'stack' in note);
    for (const note of notes) {
      if ('stack' in note || note.from < since) continue;
      longestGcMs = Math.max(longestGcMs, note.gcMs);
      if (longest === null || note.ms > longest.stall.ms) longest = { stall: note, stacks };
    }
  }
  if (longest === null) return { longestMs: 0, longestGcMs, stack: [] };
  const { stall, stacks } = longest;
  const during = stacks.filter(({ at }) => at >= stall.from && at <= stall.to + 20);
  return { longestMs: stall.ms, longestGcMs, stack: during.at(-1)?.stack ?? [] };
}
