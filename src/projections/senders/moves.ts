/**
 * Whether an alert that its shard no longer refreshes may be on its way to another shard.
 *
 * Promise: such an alert does not expire before all shards have had the same list, and have been heard, for as long as a new
 * owner needs to raise it. So a shard that is late, down or taken back during a resize resolves nothing.
 */

import { marksOf } from '../../commands/senders.ts';
import type { Alert } from '../state.ts';
import { get, type Table } from '../store/table.ts';
import type { Sender } from '../tables/senders.ts';

/** By table and by sender, because all alerts of a shard may ask in one entry. */
const known = new WeakMap<Table<Sender>, Map<string, number>>();

/** Whether an alert of this sender must wait for the shards. Only the alerts of a shard's checks and heartbeats can move. */
export function isMoving(senders: Table<Sender>, name: string, { generatorUrl }: Alert): boolean {
  const waitMs = Number(marksOf(generatorUrl, 'wait').at(-1));
  const row = get(senders, name);
  if (row?.readyAt === undefined || !Number.isFinite(waitMs)) return false;
  return settledMs(senders, name) < row.terms.refreshMs + waitMs;
}

/** For how long all shards beside this sender have been heard with one list. Negative while they are not. */
export function settledMs(senders: Table<Sender>, name: string): number {
  const byName = known.get(senders) ?? new Map<string, number>();
  known.set(senders, byName);
  const ms = byName.get(name) ?? settledMsOf(shardsBeside(senders, name));
  byName.set(name, ms);
  return ms;
}

/** The sender, the shards that it lists, and the shards that these list. An operator may have forgotten some. */
function shardsBeside(senders: Table<Sender>, name: string): ReadonlyMap<string, Sender> {
  const names = new Set([name]);
  const rows = new Map<string, Sender>();
  for (const each of names) {
    const row = get(senders, each);
    if (row === undefined) continue;
    rows.set(each, row);
    for (const peer of row.terms.shards) names.add(peer);
  }
  return rows;
}

function settledMsOf(shards: ReadonlyMap<string, Sender>): number {
  const rows = [...shards.values()];
  const present = rows.filter(({ state }) => state !== 'left');
  const list = present[0]?.terms.shards ?? [];
  const agrees = ({ state, terms }: Sender): boolean =>
    state === 'up' &&
    terms.shards.length === list.length &&
    terms.shards.every((each, i) => each === list[i]);
  // The goodbye of a shard on standby has a list without its own name.
  const isOnStandby = (name: string): boolean =>
    shards.get(name)?.state === 'left' && shards.get(name)?.terms.shards.includes(name) === false;
  if (!present.every(agrees) || list.some(isOnStandby)) return -1;
  const heardAt = Math.min(...present.map(({ since }) => since));
  return heardAt - Math.max(0, ...rows.map(({ readyAt = 0 }) => readyAt));
}
