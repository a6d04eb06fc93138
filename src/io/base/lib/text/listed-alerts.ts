/**
 * The rules by which the list of alerts groups and filters its rows. The browser applies them to show a group, and the server
 * applies them to find the alerts of that group for an action.
 */

import { isPageByHand } from './alert-names.ts';

/** The fields that these rules read of an alert in the API's lists. */
interface ListedAlert {
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly receivers: readonly { readonly name: string }[];
  readonly policies?: readonly string[] | undefined;
  readonly teams?: readonly string[] | undefined;
}

/** Returns the policies of an alert, or its receivers if it has no policy. */
function recipientsOf({ policies = [], receivers }: ListedAlert): readonly string[] {
  return policies.length > 0 ? policies : [...new Set(receivers.map(({ name }) => name))];
}

/** Returns a text that is equal for alerts that one press may answer together. Each page by hand has its own key. */
export function ownerKey(alert: ListedAlert): string {
  if (isPageByHand(alert.labels)) return alert.fingerprint;
  return [Boolean(alert.policies?.length), ...recipientsOf(alert).toSorted()].join('\n');
}

/** Names the teams of an alert, or else its policies or receivers. */
export function ownerText(alert: ListedAlert): string {
  return (alert.teams?.length ? alert.teams : recipientsOf(alert)).join(', ');
}
