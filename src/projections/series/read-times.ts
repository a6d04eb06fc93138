/**
 * The coarse time of the last reading of each series, because a plain check stores nothing else for a healthy reading.
 *
 * Promise: a series is written once in each period, and once after each edit of a plain check. Every other reading costs
 * the test of one bit. The cache changes no result.
 */

import type { Check } from '../../commands/config.ts';
import { STALE_AFTER_MS } from '../../commands/expression-checks.ts';
import type { Observe } from '../../commands/observe.ts';
import { checksOf, type Checks } from '../match/checks.ts';
import { hasRule } from '../rules.ts';
import type { State } from '../state.ts';
import { rowAt } from '../store/pages.ts';
import type { ReadTimeBlock } from '../tables/read-times.ts';
import type { Transaction } from '../transaction.ts';
import { listeningTime } from '../time/gaps.ts';
import { isFreedSince, seriesGenerationOf } from './series-ids.ts';

const BLOCK_BITS = 5;
const NO_TIMES: ReadTimeBlock = [];

/** The read time of a series without a recorded reading. */
export const NOT_READ = -1;

const PERIOD_MS = { min: 1_000, max: STALE_AFTER_MS / 2 };

export function staleAfterOf({ staleAfterMs = STALE_AFTER_MS }: Check): number {
  return staleAfterMs;
}

/** By how much a read time may be earlier than the reading, for the series of this check. */
function periodOf(check: Check): number {
  return Math.max(PERIOD_MS.min, Math.min(PERIOD_MS.max, Math.floor(staleAfterOf(check) / 2)));
}

/** The age of a read time at which the reading is certainly older than `stale_after`. */
export function staleAgeOf(check: Check): number {
  return staleAfterOf(check) + periodOf(check);
}

const periods = new WeakMap<Checks, number>();

export function shortestPeriodOf(checks: Checks): number {
  let periodMs = periods.get(checks);
  if (periodMs === undefined) {
    periodMs = checks.all.reduce((ms, { check }) => Math.min(ms, periodOf(check)), PERIOD_MS.max);
    periods.set(checks, periodMs);
  }
  return periodMs;
}

/** A listening time at most one period before the last reading of a series, or {@link NOT_READ}. */
export function readTimeOf({ readTimes }: Pick<State, 'readTimes'>, id: number): number {
  const block = rowAt(readTimes, id >>> BLOCK_BITS) ?? NO_TIMES;
  for (let i = 0; i < block.length; i += 2) {
    if (((block[i + 1] as number) & (1 << id)) !== 0) return block[i] as number;
  }
  return NOT_READ;
}

/** Tests whether a series has a read time from `from` on. Consecutive ids share one look-up, so a walk in their order is cheap. */
export function readSince(
  { readTimes }: Pick<State, 'readTimes'>,
  from: number,
): (id: number) => boolean {
  let block = -1;
  let bits = 0;
  return (id) => {
    if (id >>> BLOCK_BITS !== block) {
      block = id >>> BLOCK_BITS;
      bits = 0;
      const pairs = rowAt(readTimes, block) ?? NO_TIMES;
      for (let i = 0; i < pairs.length; i += 2) {
        if ((pairs[i] as number) >= from) bits |= pairs[i + 1] as number;
      }
    }
    return (bits & (1 << id)) !== 0;
  };
}

/** Records the readings of a command. `newIds` has the ids of its names, negative for a refused name. */
export function noteReadings(tx: Transaction, command: Observe, newIds: readonly number[]): void {
  const readTime = presentReadTime(tx);
  if (readTime === NOT_READ) return;
  const { generation = 0, ids } = command;
  const isOld = generation < seriesGenerationOf(tx.facts);
  const recorded = recordedAt(tx, readTime);
  // Senders repeat their order, so the readings of one block mostly follow each other and are written together.
  let block = 0;
  let bits = 0;
  for (let i = nextUnrecorded(0, ids, recorded); i < ids.length;) {
    const raw = ids[i] as number;
    const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? -1);
    i = nextUnrecorded(i + 1, ids, recorded);
    if (id < 0 || id >= tx.facts.seriesCount) continue;
    if (isOld && raw >= 0 && isFreedSince(tx, raw, generation)) continue;
    if (id >>> BLOCK_BITS !== block) {
      record(tx, block, bits, readTime);
      block = id >>> BLOCK_BITS;
      bits = 0;
    }
    bits |= 1 << id;
  }
  record(tx, block, bits, readTime);
}

/** Records a reading that the fold itself generates. */
export function noteReading(tx: Transaction, id: number): void {
  const readTime = presentReadTime(tx);
  if (readTime === NOT_READ) return;
  recordedAt(tx, readTime);
  record(tx, id >>> BLOCK_BITS, 1 << id, readTime);
}

/** Clears the time of a removed series, because another name will have its id. */
export function forgetReadTime(tx: Transaction, id: number): void {
  const block = id >>> BLOCK_BITS;
  const before = tx.rowAt('readTimes', block);
  if (before === undefined) return;
  tx.series.recorded.bits[block] = 0;
  const after = withoutSeries([], before, 1 << id);
  if (after.length === 0) tx.removeRow('readTimes', block);
  else tx.setRow('readTimes', block, after);
}

/** The time that a reading of this entry gets; {@link NOT_READ} where none is recorded. */
function presentReadTime(tx: Transaction): number {
  const checks = checksOf(tx.config, tx.facts);
  if (checks.all.length === 0 || !hasRule(tx, 'readTimes')) return NOT_READ;
  const now = listeningTime(tx.facts, tx.at);
  return Math.max(now - (now % shortestPeriodOf(checks)), tx.facts.editReadTime ?? 0);
}

/** The cache of the series that have this read time already, with a word for each block. */
function recordedAt({ facts, series: { recorded } }: Transaction, readTime: number): Int32Array {
  const blocks = (facts.seriesCount >>> BLOCK_BITS) + 1;
  if (recorded.bits.length < blocks) recorded.bits = new Int32Array(2 * blocks);
  else if (recorded.readTime !== readTime) recorded.bits.fill(0);
  recorded.readTime = readTime;
  return recorded.bits;
}

/** The position of the next reading that the cache lacks. Nearly all readings end here, so the loop only reads. */
function nextUnrecorded(first: number, ids: Int32Array, recorded: Int32Array): number {
  const { length } = ids;
  for (let i = first; i < length; i++) {
    const id = ids[i] as number;
    const block = id >>> BLOCK_BITS;
    if (block >= recorded.length || ((recorded[block] as number) & (1 << id)) === 0) return i;
  }
  return length;
}

function record(tx: Transaction, block: number, bits: number, readTime: number): void {
  if (bits === 0) return;
  const before = tx.rowAt('readTimes', block) ?? NO_TIMES;
  const known = before[0] === readTime ? (before[1] as number) : 0;
  if ((bits & ~known) !== 0) {
    tx.setRow('readTimes', block, withoutSeries([readTime, known | bits], before, known | bits));
  } else if (before === rowAt(tx.base.readTimes, block)) {
    // Only the state before the entry adds to the cache, which thus stays true if the fold is interrupted.
    tx.series.recorded.bits[block] = known;
  }
}

/** Appends to `pairs` the times of the series of a block that are not among `bits`. */
function withoutSeries(pairs: number[], block: ReadTimeBlock, bits: number): ReadTimeBlock {
  for (let i = 0; i < block.length; i += 2) {
    const others = (block[i + 1] as number) & ~bits;
    if (others !== 0) pairs.push(block[i] as number, others);
  }
  // A list that has grown has unused capacity, and its copy has none.
  return pairs.slice();
}
