/**
 * The rules by which the list of alerts groups and filters its rows. The browser applies them to show a group, and the server
 * applies them to find the alerts of that group for an action.
 */

import { alertName, isPageByHand } from './alert-names.ts';

/** The fields that these rules read of an alert in the API's lists. */
interface ListedAlert {
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly status: { readonly state: string };
  readonly receivers: readonly { readonly name: string }[];
  readonly policies?: readonly string[] | undefined;
  readonly teams?: readonly string[] | undefined;
  readonly standing?: ListedStanding | undefined;
}

interface ListedStanding {
  readonly kind: string;
  readonly muting?: string | undefined;
  readonly ack?: { readonly author: string; readonly comment: string } | undefined;
}

/** Returns the policies of an alert, or its receivers if it has no policy. */
function recipientsOf({ policies = [], receivers }: ListedAlert): readonly string[] {
  return policies.length > 0 ? policies : [...new Set(receivers.map(({ name }) => name))];
}

/** Returns a text that is equal for alerts that one press may answer together. Each page by hand has its own key. */
export function ownerKey(alert: ListedAlert): string {
  if (isPageByHand(alert.labels)) return alert.fingerprint;
  const kind = alert.policies?.length ? 'policies' : 'receivers';
  return `${kind}: ${recipientsOf(alert).toSorted().join(', ')}`;
}

/** Names the teams of an alert, or else its policies or receivers. */
export function ownerText(alert: ListedAlert): string {
  return (alert.teams?.length ? alert.teams : recipientsOf(alert)).join(', ');
}

/**
 * Returns the values that a filter on `name` is compared with. A label has one value, and `@receiver` may have several.
 * For an acknowledged alert, `@acked` has both `true` and the author. For a held alert, it has `held` and `false`.
 */
export function valuesOf(alert: ListedAlert, name: string): readonly string[] {
  const { labels, receivers, standing, status } = alert;
  if (name === '@receiver') return receivers.map((receiver) => receiver.name);
  if (name === '@state') return standing?.muting ? [standing.muting, status.state] : [status.state];
  if (name !== '@acked') return [labels[name] ?? ''];
  if (standing?.ack === undefined) return ['false'];
  return standing.kind === 'held' ? ['held', 'false'] : ['true', standing.ack.author];
}

/** Returns the values of the groups that an alert belongs to in a list that is grouped `by` a name. Only `@receiver` can give several. */
export function groupValuesOf(alert: ListedAlert, by: string): readonly string[] {
  // The `alertname` of an intake would put all its unrelated problems behind one row.
  if (by === 'alertname') return [nameInList(alert)];
  const values = valuesOf(alert, by);
  return by === '@receiver' && values.length > 0 ? values : [values[0] ?? ''];
}

export function nameInList({ annotations, labels }: ListedAlert): string {
  return alertName(labels, annotations) ?? 'without a name';
}

/** Returns the text that a search looks in, in lower case. */
export function searchedTextOf(alert: ListedAlert): string {
  const { annotations, labels, policies = [], receivers, standing } = alert;
  const names = receivers.map(({ name }) => name);
  const all = [...Object.values(labels), ...Object.values(annotations), ...names, ...policies];
  if (standing?.ack) all.push(standing.ack.author, standing.ack.comment);
  return all.join('\n').toLowerCase();
}

/** Splits a search into its words, in lower case. An alert matches if its text contains every word. */
export function searchedWords(search: string): readonly string[] {
  return search.toLowerCase().match(/\S+/g) ?? [];
}
