/** Looks up the intakes of the applied configuration by name, and by the hash of their key, and facts about their alerts. */

import type { Config } from '#commands/config/config.ts';
import type { Intake } from '#commands/input/intakes.ts';
import type { State } from '../state.ts';
import { get } from '../store/table.ts';
import { keyedIndexOf } from './keyed-definitions.ts';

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

/** Whether the sender of an intake has reported one of the alerts as new or worse after the log time `at`. */
export function hasRenewedAlert(state: State, alerts: readonly string[], at: number): boolean {
  if (state.intakeAlerts.size === 0) return false;
  return alerts.some((each) => (get(state.alerts, each)?.renewedAt ?? 0) > at);
}

/** Returns the key of an alert's row in the table `intakeAlerts`. The name of an intake has no slash. */
export function openAlertKey(intake: string, id: string): string {
  return `${intake}/${id}`;
}
