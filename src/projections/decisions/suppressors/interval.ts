/** The suppressor for time intervals. A route is muted during its mute intervals, and outside its active intervals. */

import { mutingIntervalsOf } from '#fold/alerting/muting/muting.ts';
import { routeAt, routingOf } from '#state/match/routing.ts';
import type { Suppressor } from './suppressor.ts';

/** The subject of each cause is the name of a time interval. */
export const intervalSuppressor: Suppressor = {
  kind: 'interval',
  scope: 'route',
  // This generator never yields, because there is nothing to prepare: each route is evaluated on first use.
  // oxlint-disable-next-line require-yield
  *prepare({ state, now, localTimeIn }) {
    const byRoute = new Map<number, readonly string[]>();
    const config = state.config?.command.config;
    return (route) => {
      const known = byRoute.get(route);
      if (known !== undefined) return known;
      const node = config === undefined ? undefined : routeAt(routingOf(config), route);
      const names =
        config === undefined || node === undefined
          ? []
          : mutingIntervalsOf(config, node, now, localTimeIn);
      byRoute.set(route, names);
      return names;
    };
  },
};
