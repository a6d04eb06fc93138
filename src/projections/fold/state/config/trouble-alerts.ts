/** Decides whether Tocsin raises alerts about its own troubles. */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Config } from '#commands/config/config.ts';
import { hasRule } from '../fold-rules.ts';
import type { State } from '../state.ts';
import type { AppliedConfig } from '../tables/config.ts';

/** The fields of the model that a file with only Alertmanager's keys has. */
const OF_ALERTMANAGER: readonly string[] = [
  'resolveTimeoutMs',
  'route',
  'receivers',
  'inhibitRules',
  'timeIntervals',
] satisfies readonly (keyof Config)[];

const results = new WeakMap<AppliedConfig, boolean>();

/** The owner of a file with only Alertmanager's keys, and without definitions, expects only Alertmanager's notifications. */
export function raisesTroubles(state: Pick<State, 'config' | 'reducers'>): boolean {
  const { config: applied } = state;
  if (applied === null || !hasRule(state, 'troubleAlerts')) return false;
  const result =
    results.get(applied) ?? applied.command.config.troubleAlerts ?? hasOwnKeys(applied.command);
  results.set(applied, result);
  return result;
}

/** Whether a configuration uses a key that Alertmanager does not have. */
export function hasOwnKeys({ config, limits }: AppliedConfig['command']): boolean {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (Array.isArray(value) && value.length === 0);
  return (
    limits !== undefined ||
    Object.entries(config).some(
      ([key, value]) => !OF_ALERTMANAGER.includes(key) && !isEmpty(value),
    ) ||
    config.receivers.some(
      ({ digest, fallback, integrations, resolvesAlways }) =>
        (digest ?? fallback ?? resolvesAlways) !== undefined ||
        integrations.some(
          (each) => each.sendAcknowledged ?? channelTraits(each.type)?.isTocsinOnly,
        ),
    )
  );
}
