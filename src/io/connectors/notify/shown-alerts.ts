/**
 * Chooses what the link to the web interface shows. Alertmanager's link lists the alerts of the message's receiver. That
 * list is empty for a person, for a fallback, and for a receiver that only a step names, because no route leads to them.
 */

import type { Delivery } from '#base/ports/notifier.ts';
import type { ShownAlerts } from '#base/template/on-call-data.ts';
import { escapeQuery } from '#base/template/quoting.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import { quotedLabelText } from '#commands/matchers.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

/** The most characters of the filter in a URL. Pushover takes no URL of over 512. Fewer labels only show more alerts. */
const FILTER_MAX = 300;

/** Returns undefined if Alertmanager's link shows the alerts of the notification. */
export function shownAlerts({
  notification,
  state,
}: Pick<Delivery, 'notification' | 'state'>): ShownAlerts | undefined {
  const { alerts, groupLabels, onCall, receiver } = notification;
  const firing = alerts.filter(({ resolved }) => !resolved);
  const first = firing[0] ?? alerts[0];
  if (onCall === undefined || first === undefined) return undefined;
  if (state !== undefined && isRoutedTo(state(), first.fingerprint, receiver)) return undefined;
  // The list has only firing alerts, but the page of one alert also says how that alert has ended.
  return firing.length <= 1 ? { alert: first.fingerprint } : { filter: filterOf(groupLabels) };
}

function isRoutedTo({ alerts, groups }: State, fingerprint: string, receiver: string): boolean {
  const keys = get(alerts, fingerprint)?.groups ?? [];
  return keys.some((key) => get(groups, key)?.receiver === receiver);
}

function filterOf(groupLabels: Labels): string {
  const matchers: string[] = [];
  let length = 0;
  for (const [name, value] of labelPairs(groupLabels)) {
    // A message can show another `series` than its alerts have: see `hosted-graphite.ts`.
    if (name === 'series' || !/^\w+$/.test(name) || value.length > FILTER_MAX) continue;
    const matcher = `${name}=${quotedLabelText(value)}`;
    const added = escapeQuery(`${matcher},`).length;
    if (length + added > FILTER_MAX) continue;
    length += added;
    matchers.push(matcher);
  }
  return `{${matchers.join(',')}}`;
}
