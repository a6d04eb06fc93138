/** Converts the transitions of pending and deferred alerts to one form, whichever source raises the alert. */

import type { Check } from '#commands/config/config.ts';
import { alertLabels } from '#state/match/checks.ts';
import type { PendingChanged, Transition } from '#state/transitions.ts';

/**
 * Returns the transition in the common form. Only plain checks have transitions of their own that need converting.
 * Returns null if the transition is not about a pending or deferred alert.
 */
export function pendingChangeOf(transition: Transition): PendingChanged | null {
  switch (transition.kind) {
    case 'breach':
      return {
        kind: 'alertPending',
        ...namesOf(transition),
        value: transition.value,
        firesAt: transition.firesAt,
      };
    case 'recovered':
      return { kind: 'alertCleared', ...namesOf(transition) };
    case 'deferred':
      return { kind: 'alertDeferred', ...namesOf(transition), limit: transition.limit };
    case 'alertPending':
    case 'alertCleared':
    case 'alertDeferred':
      return transition;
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
