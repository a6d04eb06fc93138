/**
 * Which shard owns a name.
 *
 * Promise: it depends on `shard` of the configuration alone, and a cluster without that key owns every name.
 */

import type { Shard } from '../../commands/config.ts';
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
