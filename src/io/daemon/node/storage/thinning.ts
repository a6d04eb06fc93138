/**
 * Chooses which snapshots to keep. Older snapshots are kept at wider intervals, but close enough that the state at any
 * log time can be folded quickly from the preceding snapshot.
 *
 * The result is a pure function of the list of snapshots. It uses log time, divided into slots at whole minutes, hours
 * and quarter days, so members that took snapshots at the same indexes keep the same snapshots. Thinning twice drops
 * nothing more, and never drops a snapshot that a coarser slot will need later.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { KeptSnapshot, SnapshotStock } from '#base/ports/snapshots.ts';

type Timed = Pick<KeptSnapshot, 'at'>;

const QUARTER_DAY_MS = 6 * HOUR_MS;

/** The most snapshots kept from the last hour. */
export const RECENT_MAX = 60;
/**
 * The first snapshot of each hour is kept for this many hours. After that, the first snapshot of each quarter day is
 * kept.
 */
export const HOURLY_SLOTS = 24;
/**
 * Thinning leaves at most this many readings between two snapshots of the last day. A history tool folds this many in
 * under ten seconds, if a third of them feed windows. Members compare root hashes when they take a snapshot, so releases
 * may differ here.
 */
export const READINGS_BETWEEN_MAX = 2_000_000;
/**
 * The same limit for older snapshots. It is higher because people rarely ask for these states, and because the snapshots
 * would otherwise take a third of the disk.
 */
export const OLD_READINGS_BETWEEN_MAX = 6_000_000;

/**
 * Returns the indexes of the snapshots to keep, oldest first. They always include the newest snapshot, and the snapshot
 * from which a log that starts at `firstIndex` is folded. `snapshots` may be in any order.
 */
export function keptOf(snapshots: readonly KeptSnapshot[], firstIndex: number): readonly number[] {
  const all = snapshots.toSorted((a, b) => a.index - b.index);
  const newest = all.at(-1);
  if (newest === undefined) return [];
  const kept = new Set<KeptSnapshot>([newest, ...recent(all, newest)]);
  const base = all.findLast(({ index }) => index < firstIndex);
  if (base !== undefined) kept.add(base);
  // Also keep the first snapshot inside the log, because a log that an earlier build compacted begins before its first
  // snapshot.
  const first = all.find(({ index }) => index >= firstIndex - 1);
  if (first !== undefined) kept.add(first);
  for (const each of firstOfSlots(all, HOUR_MS)) {
    if (slotsBetween(each, newest, HOUR_MS) <= HOURLY_SLOTS) kept.add(each);
  }
  for (const each of firstOfSlots(all, QUARTER_DAY_MS)) kept.add(each);
  return fillGaps(all, kept).map(({ index }) => index);
}

/**
 * Returns the indexes of the snapshots to drop so that only `kept` remain. A damaged snapshot is kept as evidence until
 * it is older than all kept snapshots. Throws a RangeError if no valid snapshot would remain.
 */
export function droppedFrom(
  { good, damaged }: SnapshotStock,
  kept: readonly number[],
): readonly number[] {
  if (good.length === 0) return [];
  const stay = new Set(kept);
  const oldest = good.find(({ index }) => stay.has(index))?.index;
  if (oldest === undefined) throw new RangeError('at least one snapshot must be kept');
  const indexes = good.map(({ index }) => index).filter((index) => !stay.has(index));
  return [...damaged.filter((index) => index < oldest), ...indexes];
}

/**
 * Returns up to {@link RECENT_MAX} snapshots from the last hour. A busy node takes more than one a minute, and then the
 * first snapshot of each minute is preferred.
 */
function recent(all: readonly KeptSnapshot[], newest: KeptSnapshot): readonly KeptSnapshot[] {
  const inHour = all.filter((each) => slotsBetween(each, newest, MINUTE_MS) < RECENT_MAX);
  const firsts = firstOfSlots(inHour, MINUTE_MS);
  const wanted = new Set([newest, ...firsts.toReversed(), ...inHour.toReversed()]);
  return [...wanted].slice(0, RECENT_MAX);
}

/**
 * Returns `kept` plus a snapshot wherever two neighbours would have too many readings between them. It prefers the
 * first snapshot of a minute, which all members have.
 */
function fillGaps(
  all: readonly KeptSnapshot[],
  kept: ReadonlySet<KeptSnapshot>,
): readonly KeptSnapshot[] {
  const counted = all.filter(({ readings }) => readings !== null);
  const firsts = new Set([...kept, ...firstOfSlots(counted, MINUTE_MS)]);
  const some = fillGapsFrom(
    all.filter((each) => firsts.has(each)),
    kept,
  );
  return fillGapsFrom(all, new Set(some));
}

/** Returns `kept` plus, for each gap with too many readings, the last snapshot of `all` that is still near enough. */
function fillGapsFrom(
  all: readonly KeptSnapshot[],
  kept: ReadonlySet<KeptSnapshot>,
): readonly KeptSnapshot[] {
  const counted = all.filter(({ readings }) => readings !== null);
  const nextOf = new Map(counted.map((each, i) => [each, counted[i + 1]]));
  const oldUntil = (all.at(-1)?.at ?? 0) - DAY_MS;
  let last: number | null = null;
  return all.filter((each) => {
    const next = nextOf.get(each) ?? null;
    const gapMax =
      next !== null && next.at <= oldUntil ? OLD_READINGS_BETWEEN_MAX : READINGS_BETWEEN_MAX;
    const isFar = last !== null && next !== null && (next.readings ?? 0) - last > gapMax;
    // Always keep the last snapshot that has a count of readings, because the next run needs it to compute distances.
    if (!kept.has(each) && !isFar && each !== counted.at(-1)) return false;
    last = each.readings ?? last;
    return true;
  });
}

/** Returns the first snapshot of each slot of log time. `all` must be sorted, oldest first. */
export function firstOfSlots<Snapshot extends Timed>(
  all: readonly Snapshot[],
  slotMs: number,
): readonly Snapshot[] {
  return all.filter((each, i) => {
    const before = all[i - 1];
    return before === undefined || slotsBetween(before, each, slotMs) > 0;
  });
}

function slotsBetween(from: Timed, to: Timed, slotMs: number): number {
  return Math.floor(to.at / slotMs) - Math.floor(from.at / slotMs);
}
