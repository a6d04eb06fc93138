/**
 * Determines whether an alert that its shard no longer refreshes may be moving to another shard.
 *
 * Such an alert does not expire until all shards have announced the same list of shards for long enough that the new
 * owner could have raised it. So no alert resolves because a shard is late, is down, or is removed again while the
 * number of shards changes.
 */

import { marksOf } from '#commands/input/senders.ts';
import type { Alert } from '#state/state.ts';
import { get, type Table } from '#state/store/table.ts';
import type { ForwardingShard } from '#state/tables/senders.ts';

/** Caches the result of `settledMs` for each table and shard, because one entry may ask for every alert of a shard. */
const known = new WeakMap<Table<ForwardingShard>, Map<string, number>>();

/**
 * Whether an alert that shard `name` has forwarded must be held, because it may be moving to another shard. Only the
 * alerts of checks and heartbeats can move; their URL says how long the new shard needs to raise them.
 */
export function isMoving(
  senders: Table<ForwardingShard>,
  name: string,
  { generatorUrl }: Alert,
): boolean {
  const waitMs = Number(marksOf(generatorUrl, 'wait').at(-1));
  const row = get(senders, name);
  if (row?.readyAt === undefined || !Number.isFinite(waitMs)) return false;
  return settledMs(senders, name) < row.terms.refreshMs + waitMs;
}

/**
 * Returns how long shard `name` and all its peers have been announcing the same list of shards. The result is negative
 * while they disagree, or while one of them is not up.
 */
export function settledMs(senders: Table<ForwardingShard>, name: string): number {
  const byName = known.get(senders) ?? new Map<string, number>();
  known.set(senders, byName);
  const ms = byName.get(name) ?? settledMsOf(shardsBeside(senders, name));
  byName.set(name, ms);
  return ms;
}

/**
 * Returns the rows of shard `name`, of the shards that it lists, and so on transitively. Shards that an operator has
 * removed with `forget-sender` have no row and are skipped.
 */
function shardsBeside(
  senders: Table<ForwardingShard>,
  name: string,
): ReadonlyMap<string, ForwardingShard> {
  const names = new Set([name]);
  const rows = new Map<string, ForwardingShard>();
  for (const each of names) {
    const row = get(senders, each);
    if (row === undefined) continue;
    rows.set(each, row);
    for (const peer of row.terms.shards) names.add(peer);
  }
  return rows;
}

function settledMsOf(shards: ReadonlyMap<string, ForwardingShard>): number {
  const rows = [...shards.values()];
  const present = rows.filter(({ state }) => state !== 'left');
  const list = present[0]?.terms.shards ?? [];
  const agrees = ({ state, terms }: ForwardingShard): boolean =>
    state === 'up' &&
    terms.shards.length === list.length &&
    terms.shards.every((each, i) => each === list[i]);
  // A shard that goes on standby says goodbye with a list of shards that does not include itself.
  const isOnStandby = (name: string): boolean =>
    shards.get(name)?.state === 'left' && shards.get(name)?.terms.shards.includes(name) === false;
  if (!present.every(agrees) || list.some(isOnStandby)) return -1;
  const heardAt = Math.min(...present.map(({ since }) => since));
  return heardAt - Math.max(0, ...rows.map(({ readyAt = 0 }) => readyAt));
}
