/** Looks up the heartbeats of the applied configuration by name, and by the hash of their ping key. */

import type { Heartbeat } from '#commands/input/heartbeats.ts';
import { keyedIndexOf } from '#state/config/keyed-definitions.ts';
import type { State } from '#state/state.ts';

type Configured = Pick<State, 'config'>;

export function heartbeatsOf({ config }: Configured): ReadonlyMap<string, Heartbeat> {
  return keyedIndexOf(config?.command.config.heartbeats).byName;
}

export function heartbeatWithKey({ config }: Configured, keyHash: string): Heartbeat | undefined {
  return keyedIndexOf(config?.command.config.heartbeats).byKeyHash.get(keyHash);
}
