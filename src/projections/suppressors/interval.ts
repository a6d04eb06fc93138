/** Time intervals mute the alerts of a route, inside mute intervals and outside active ones. */

import { mutingIntervalsOf } from './muting.ts';
import { routeAt, routingOf } from '../match/routing.ts';
import type { Suppressor } from './suppressor.ts';

/** The subjects are the names of the intervals. */
export const intervalSuppressor: Suppressor = {
  kind: 'interval',
  scope: 'route',
  // Not a walk: each route is evaluated on its first use.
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
