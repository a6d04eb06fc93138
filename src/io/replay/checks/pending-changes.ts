/** The transitions of pending and deferred alerts in one form, whatever raises the alerts. */

import type { Check } from '../../../commands/config.ts';
import { alertLabels } from '../../../projections/match/checks.ts';
import type { PendingChanged, Transition } from '../../../projections/transitions.ts';

/** The transitions of plain checks in the form of all others; null for a transition that is not about a waiting alert. */
export function pendingChangeOf(fact: Transition): PendingChanged | null {
  switch (fact.kind) {
    case 'breach':
      return { kind: 'alertPending', ...namesOf(fact), value: fact.value, firesAt: fact.firesAt };
    case 'recovered':
      return { kind: 'alertCleared', ...namesOf(fact) };
    case 'deferred':
      return { kind: 'alertDeferred', ...namesOf(fact), limit: fact.limit };
    case 'alertPending':
    case 'alertCleared':
    case 'alertDeferred':
      return fact;
    default:
      return null;
  }
}

interface OfSeries {
  readonly check: Check;
  readonly series: string;
}

function namesOf({ check, series }: OfSeries): Pick<PendingChanged, 'check' | 'labels'> {
  return { check: check.name, labels: alertLabels(check, series) };
}
