/** Looks up the heartbeats of the applied configuration by name, and by the hash of their ping key. */

import type { Config } from '../../commands/config/config.ts';
import type { Heartbeat } from '../../commands/input/heartbeats.ts';
import type { State } from '../state.ts';

type Configured = Pick<State, 'config'>;

interface Index {
  readonly byName: ReadonlyMap<string, Heartbeat>;
  readonly byKeyHash: ReadonlyMap<string, Heartbeat>;
}

const NONE: Index = { byName: new Map(), byKeyHash: new Map() };
const indexes = new WeakMap<NonNullable<Config['heartbeats']>, Index>();

function indexOf({ config }: Configured): Index {
  const all = config?.command.config.heartbeats;
  if (all === undefined) return NONE;
  const known = indexes.get(all);
  if (known !== undefined) return known;
  const [byName, byKeyHash] = [new Map<string, Heartbeat>(), new Map<string, Heartbeat>()];
  for (const heartbeat of all) {
    byName.set(heartbeat.name, heartbeat);
    if (heartbeat.keyHash !== '') byKeyHash.set(heartbeat.keyHash, heartbeat);
  }
  indexes.set(all, { byName, byKeyHash });
  return { byName, byKeyHash };
}

export function heartbeatsOf(state: Configured): ReadonlyMap<string, Heartbeat> {
  return indexOf(state).byName;
}

export function heartbeatWithKey(state: Configured, keyHash: string): Heartbeat | undefined {
  return indexOf(state).byKeyHash.get(keyHash);
}
