/**
 * Determines which shard owns a series name. That depends only on `shard` in the configuration. A cluster without that
 * setting owns every name.
 */

import type { Shard } from '#commands/config/config.ts';
import { monitorsOf } from '../config/placement.ts';
import type { State } from '../state.ts';
import { jumpPosition } from './jump-hash.ts';

export function shardOf({ config }: Pick<State, 'config'>): Shard | undefined {
  return config?.command.config.shard;
}

export function ownerOf({ of }: Shard, name: string): string {
  return of[jumpPosition(name, of.length)] as string;
}

/** Whether `shard` owns a series name. A cluster that is not a shard owns every name. */
export function owns(shard: Shard | undefined, name: string): boolean {
  return shard === undefined || ownerOf(shard, name) === shard.name;
}

/** Describes a shard, as in `b of a, b, c`. Two shards with the same description own the same names. */
export function shardText(shard: Shard | undefined): string {
  if (shard === undefined) return 'none';
  const role = shard.of.includes(shard.name) ? 'of' : 'on standby for';
  return `${shard.name} ${role} ${shard.of.join(', ')}`;
}

/**
 * Whether names of other shards are refused when they come from `source`. That applies to carbon and pushed readings.
 * Monitors and heartbeats can create series on any shard.
 */
export function refusesFrom(state: Pick<State, 'config'>, source: string): boolean {
  const isSender = source === 'carbon' || source === 'push';
  return isSender && shardOf(state) !== undefined && !monitorsOf(state).has(source);
}

/**
 * Returns the log message for a name that was dropped because another shard owns it. The owner comes first, because
 * long messages are truncated.
 */
export function foreignText(shard: Shard, name: string): string {
  return `shard ${ownerOf(shard, name)} owns ${name}`;
}
