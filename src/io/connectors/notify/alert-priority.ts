/** Decides which alerts of a group a message shows if it cannot show all. */

import { labelValue } from '#commands/labels.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/**
 * Orders alerts by priority: first one alert of each alert name, then the rest. In both parts, firing alerts come
 * before resolved alerts.
 */
export function* byPriority(
  alerts: readonly NotifiedAlert[],
): Interruptible<readonly NotifiedAlert[]> {
  const names = new Set<string>();
  const named: NotifiedAlert[] = [];
  const others: NotifiedAlert[] = [];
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
