/** Says whose an alert is. One row or one entry of the palette stands only for alerts of the same owner. */

import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { isPageByHand } from './alert-names.ts';

/** Returns the policies of an alert, or its receivers if it has no policy. */
function recipientsOf({ policies = [], receivers }: AlertAnswer): readonly string[] {
  return policies.length > 0 ? policies : [...new Set(receivers.map(({ name }) => name))];
}

/** Returns a text that is equal for alerts that one press may answer together. Each page by hand has its own key. */
export function ownerKey(alert: AlertAnswer): string {
  if (isPageByHand(alert.labels)) return alert.fingerprint;
  return [Boolean(alert.policies?.length), ...recipientsOf(alert).toSorted()].join('\n');
}

/** Names the teams of an alert, or else its policies or receivers. */
export function ownerText(alert: AlertAnswer): string {
  return (alert.teams?.length ? alert.teams : recipientsOf(alert)).join(', ');
}
