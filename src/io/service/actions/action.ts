/**
 * What all actions share. An action takes a principal and a target, asks `mayAct`, and returns the commands to propose
 * or a refusal. It commits nothing, so the API and the answers to notifications can both use it.
 */

import type { Parsed } from '#base/lib/parsed.ts';
import type { FormMessage } from '#base/ports/forms.ts';
import type { Command } from '#commands/command.ts';
import { ACKS_PER_COMMAND } from '#commands/on-call/acks.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';

/** The alerts that a person has selected, in the state in which the action is planned. */
export interface SelectedAlerts extends StateAtTime {
  readonly alerts: readonly string[];
  /** A log index. The action leaves out an alert that began to fire at or after this index. */
  readonly before: number;
}

export interface Refusal {
  readonly ok: false;
  /**
   * `conflict` means that the state does not allow the action, for example until an upgrade is finalized. `too-many`
   * means that the request names too much, and `full` that the state has reached a limit.
   */
  readonly code: 'invalid' | 'forbidden' | 'not-found' | 'conflict' | 'too-many' | 'full';
  /** The error text of the API. */
  readonly message: string;
  /** The parts of `message`, if a team's ownership forbids a change of definitions. They name the key at fault. */
  readonly problems?: readonly FormMessage[];
}

/** The result of an action. `Details` has what the caller needs to describe the result. */
export type Planned<Details = unknown> =
  | ({ readonly ok: true; readonly commands: readonly Command[] } & Details)
  | Refusal;

export function refusal(code: Refusal['code'], message: string): Refusal {
  return { ok: false, code, message };
}

/** Refuses input that could not be parsed, and says how to fix it. */
export function invalid({ hint, message }: Extract<Parsed<never>, { ok: false }>): Refusal {
  return refusal('invalid', `${message}; ${hint}`);
}

/** Splits the alerts into lists that each fit into one command, and returns the command for each list. */
export function commandsFor(
  alerts: readonly string[],
  commandOf: (alerts: readonly string[]) => Command,
): readonly Command[] {
  return Array.from({ length: Math.ceil(alerts.length / ACKS_PER_COMMAND) }, (_, i) =>
    commandOf(alerts.slice(i * ACKS_PER_COMMAND, (i + 1) * ACKS_PER_COMMAND)),
  );
}
