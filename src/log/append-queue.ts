/**
 * Queues the appends that wait to be written to the log, in order.
 *
 * They are taken in runs that fill one write group, so that appends that arrive during a sync share the next sync. An
 * append that begins a new segment is always the first of its run.
 */

import { cutsLog, type Append } from './append.ts';
import type { GroupContent, Tail } from './group.ts';

/** The size limit of one write group, so that the first append of a burst need not wait for the whole burst. */
const GROUP_BYTES_MAX = 4 * 1024 * 1024;

export interface Waiting {
  readonly append: Append;
  /** Set by `prune`: the entries before this index are about to be dropped. */
  readonly keptFrom: number | undefined;
  /** Set by `markHealed`, `markHealing` and `beginEpoch`: the log's cluster id and healing flag from here on. */
  readonly renewedAs: RenewedAs | undefined;
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface RenewedAs {
  readonly clusterId: string;
  readonly isHealing: boolean;
}

export class AppendQueue {
  readonly #waiting: Waiting[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  add(waiting: Waiting): void {
    this.#waiting.push(waiting);
  }

  /** Adds an append that needs no sync of its own. Of several consecutive such appends, only the newest is kept. */
  addWithoutSync(waiting: Waiting): void {
    if (this.#waiting.at(-1)?.append.sync === false) this.#waiting.pop();
    this.#waiting.push(waiting);
  }

  /** Removes and returns the longest run of appends that fits into one write group. */
  takeRun(): Waiting[] {
    let bytes = 0;
    let count = 0;
    for (const waiting of this.#waiting) {
      bytes += waiting.bytes;
      if (count > 0 && (bytes > GROUP_BYTES_MAX || beginsSegment(waiting))) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  rejectAll(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}

/** Whether an append begins a new segment, so that it cannot share a group with earlier appends. */
function beginsSegment({ append, renewedAs }: Waiting): boolean {
  return renewedAs !== undefined || cutsLog(append);
}

/** Returns the content of the write group for a run of appends, or undefined if there is nothing to write. */
export function contentOf(run: readonly Waiting[], tail: Tail): GroupContent | undefined {
  const entries = run.flatMap(({ append }) => append.entries);
  const hardState = run.findLast(({ append }) => append.hardState !== undefined)?.append.hardState;
  // Ignore a `keptFrom` that is behind the tail's. A snapshot may have moved it further since the prune was requested.
  const keptFrom = run
    .map((waiting) => waiting.keptFrom)
    .findLast((index) => index !== undefined && index > tail.keptFrom);
  if (entries.length === 0 && hardState === undefined && keptFrom === undefined) return undefined;
  return {
    entries,
    ...(hardState === undefined ? {} : { hardState }),
    ...(keptFrom === undefined ? {} : { keptFrom }),
  };
}
