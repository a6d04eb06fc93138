/**
 * Which shard owns a name.
 *
 * Promise: it depends on `shard` of the configuration alone, and a cluster without that key owns every name.
 */

import type { Shard } from '../../commands/config.ts';
import { monitorsOf } from '../monitors/placement.ts';
import type { State } from '../state.ts';
import { jumpPosition } from './jump-hash.ts';

export function shardOf({ config }: Pick<State, 'config'>): Shard | undefined {
  return config?.command.config.shard;
}

export function ownerOf({ of }: Shard, name: string): string {
  return of[jumpPosition(name, of.length)] as string;
}

export function owns(shard: Shard | undefined, name: string): boolean {
  return shard === undefined || ownerOf(shard, name) === shard.name;
}

/** `b of a, b, c`; equal texts mean equal ownership. */
export function shardText(shard: Shard | undefined): string {
  if (shard === undefined) return 'none';
  const role = shard.of.includes(shard.name) ? 'of' : 'on standby for';
  return `${shard.name} ${role} ${shard.of.join(', ')}`;
}

/** Whether a name that `source` has sent is refused. Monitors and heartbeats make series on any shard. */
export function refusesFrom(state: Pick<State, 'config'>, source: string): boolean {
  const isSender = source === 'carbon' || source === 'push';
  return isSender && shardOf(state) !== undefined && !monitorsOf(state).has(source);
}

/** What a log line says of a dropped name. The owner comes first, because samples are cut. */
export function foreignText(shard: Shard, name: string): string {
  return `shard ${ownerOf(shard, name)} owns ${name}`;
}
