/** Finds an integration of the applied configuration by its key. */

import { integrationKey, type Integration } from '#commands/config/config.ts';
import { routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';

/** Returns the integration with a key of the form `receiver/type[n]`, or undefined if the configuration has none. */
export function integrationAt(state: State, key: string): Integration | undefined {
  const config = state.config?.command.config;
  if (config === undefined) return undefined;
  // Split at the last slash: a receiver's name may contain a slash, but a type never does.
  const receiver = key.slice(0, key.lastIndexOf('/'));
  return routingOf(config)
    .receivers.get(receiver)
    ?.integrations.find((each) => integrationKey(receiver, each) === key);
}
