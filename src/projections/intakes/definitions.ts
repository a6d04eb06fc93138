/** Looks up the intakes of the applied configuration by name, and by the hash of their key. */

import type { Config } from '../../commands/config/config.ts';
import type { Intake } from '../../commands/input/intakes.ts';
import { keyedIndexOf } from '../config/keyed-definitions.ts';
import type { State } from '../state.ts';

type Configured = Pick<State, 'config'>;

export function intakesIn({ intakes }: Pick<Config, 'intakes'>): ReadonlyMap<string, Intake> {
  return keyedIndexOf(intakes).byName;
}

export function intakesOf({ config }: Configured): ReadonlyMap<string, Intake> {
  return keyedIndexOf(config?.command.config.intakes).byName;
}

export function intakeWithKey({ config }: Configured, keyHash: string): Intake | undefined {
  return keyedIndexOf(config?.command.config.intakes).byKeyHash.get(keyHash);
}

/** Returns the key of an alert's row in the table `intakeAlerts`. The name of an intake has no slash. */
export function openAlertKey(intake: string, id: string): string {
  return `${intake}/${id}`;
}
