/** Tells the two reasons apart for which successors replace an alert: an edit, or a rise of the severity at an intake. */

import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue } from '#commands/labels.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';

export interface Replacement {
  /** The fingerprints of the successors. Absent if the alert was not replaced. */
  readonly replacedBy?: readonly string[];
  /** Present if the sender of an intake has replaced the alert by raising its severity. */
  readonly hasRisen?: true;
}

export function replacementOf(state: AlertingState, alert: Alert | undefined): Replacement {
  if (alert?.replacedBy === undefined) return {};
  const { origin, replacedBy } = alert;
  const successor = get(state.alerts, replacedBy[0] ?? '');
  // The only edit that replaces the alert of an intake is a rename, whose successor has another intake.
  const hasRisen =
    origin?.kind === 'intake' && labelValue(successor?.labels ?? [], INTAKE_LABEL) === origin.check;
  return hasRisen ? { replacedBy, hasRisen } : { replacedBy };
}

/** Returns whether a rise of the severity has replaced the alert, or has fired the alert and the alert still fires. */
export function isPartOfRise(state: AlertingState, fingerprint: string): boolean {
  const alert = get(state.alerts, fingerprint);
  const replaced = alert?.resolved === false ? get(state.alerts, alert.replaces?.[0] ?? '') : alert;
  return replacementOf(state, replaced).hasRisen === true;
}
