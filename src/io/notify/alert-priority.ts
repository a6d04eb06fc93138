/** Which alerts of a group a message shows when it cannot show all. Pure. */

import { labelValue } from '../../commands/labels.ts';
import type { NotifiedAlert } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';

/** First one alert of each name, then the others; in each part, firing ones before resolved ones. */
export function* byPriority(alerts: readonly NotifiedAlert[]): Steps<readonly NotifiedAlert[]> {
  const names = new Set<string>();
  const [named, others]: [NotifiedAlert[], NotifiedAlert[]] = [[], []];
  for (const resolved of [false, true]) {
    for (const alert of alerts) {
      if (alert.resolved !== resolved) continue;
      const name = labelValue(alert.labels, 'alertname');
      (names.has(name) ? others : named).push(alert);
      names.add(name);
      yield;
    }
  }
  return named.concat(others);
}
