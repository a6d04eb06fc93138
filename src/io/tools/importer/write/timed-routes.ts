/**
 * Writes routes that apply only during certain hours.
 *
 * In the neutral model, an alert skips a route that is outside its hours. In Tocsin, the alert takes that route all the
 * same, and is muted there. So the timed route gets `continue`, and the later routes are muted during its hours. An
 * alert then takes several routes, of which exactly one is active at any time. A route does not inherit time intervals,
 * so each route names its own.
 */

import { OWN_ROUTES_MAX } from '#commands/config/definitions.ts';
import type { Hours } from '../account.ts';
import type { Intervals } from '../schedules/draft.ts';
import { minutesOf } from '../schedules/hours.ts';

/** A route with the keys of the configuration file. */
export type WrittenRoute = {
  readonly matchers?: readonly string[];
  readonly escalation?: string;
  readonly group_wait?: string;
  readonly active_time_intervals?: readonly string[];
  readonly mute_time_intervals?: readonly string[];
  readonly continue?: true;
  readonly routes?: readonly WrittenRoute[];
};

/** A route of the neutral model, whose conditions and policy are already written. */
export interface TimedRoute {
  readonly matchers: readonly string[];
  readonly target: { readonly escalation: string; readonly group_wait?: string };
  readonly hours?: Hours;
}

/** A route whose time intervals have no names yet. It has either a `target` or children. */
interface Branch {
  readonly matchers: readonly string[];
  readonly target?: TimedRoute['target'];
  readonly active?: Hours;
  readonly muted?: readonly Hours[];
  readonly children?: readonly Branch[];
}

/** Each timed route with conditions can double the routes. The search gives up after it has placed this many routes. */
const PLACEMENTS_MAX = 8 * OWN_ROUTES_MAX;

/**
 * Returns routes by which, at any time, only the first route that matches at that time pages. Returns null if that needs
 * far too many routes, or if no later route takes the alerts of a timed route outside its hours.
 */
export function exclusiveRoutes(
  routes: readonly TimedRoute[],
  intervals: Intervals,
): readonly WrittenRoute[] | null {
  let placements = 0;
  /** `muted` has the hours in which earlier routes take every alert that gets here. */
  const branchesOf = (all: readonly TimedRoute[], muted: readonly Hours[]): Branch[] | null => {
    const [first, ...later] = all;
    if (first === undefined) return muted.length === 0 ? [] : null;
    if (++placements > PLACEMENTS_MAX) return null;
    const { hours, matchers, target } = first;
    const share = hours === undefined ? 'all' : shareOfWeek(hours, muted);
    if (share === 'none') return branchesOf(later, muted);
    let taken: Branch[] = [{ matchers: [], target, muted }];
    if (hours !== undefined && share === 'some') {
      const known = later.map((route) => ({
        ...route,
        matchers: route.matchers.filter((matcher) => !matchers.includes(matcher)),
      }));
      const outside = branchesOf(known, [...muted, hours]);
      if (outside === null) return null;
      // With the same policy on both sides, two routes would only restart the escalation when the hours begin or end.
      if (outside.some((branch) => branch.target?.escalation !== target.escalation))
        taken = [{ matchers: [], target, muted, active: hours }, ...outside];
    }
    if (matchers.length === 0) return taken;
    const reachable = later.filter((route) => !matchers.every((it) => route.matchers.includes(it)));
    const others = branchesOf(reachable, muted);
    const own = taken.length === 1 ? { ...taken[0], matchers } : { matchers, children: taken };
    return others && [own, ...others];
  };
  return branchesOf(routes, [])?.map((branch) => written(branch, intervals)) ?? null;
}

/** Returns routes in which a timed route pages during its hours, in addition to the later routes. */
export function additiveRoutes(
  routes: readonly TimedRoute[],
  intervals: Intervals,
): readonly WrittenRoute[] {
  return routes
    .filter(({ hours, target }) => hours === undefined || target.escalation !== '')
    .map(({ hours, ...route }) =>
      written({ ...route, ...(hours && { active: hours }) }, intervals),
    );
}

/** Says how much `hours` covers of the time that `muted` leaves. Muted hours of another time zone are not counted. */
function shareOfWeek(hours: Hours, muted: readonly Hours[]): 'none' | 'some' | 'all' {
  const { zone } = hours;
  const windows = muted.flatMap((each) => (each.zone === zone ? each.windows : []));
  const before = minutesOf({ zone, windows });
  const after = minutesOf({ zone, windows: [...windows, ...hours.windows] });
  if (Buffer.compare(before, after) === 0) return 'none';
  return after.includes(0) ? 'some' : 'all';
}

function written(branch: Branch, intervals: Intervals): WrittenRoute {
  const { active, children, matchers, muted = [], target } = branch;
  return {
    ...(matchers.length > 0 && { matchers }),
    ...target,
    ...(muted.length > 0 && { mute_time_intervals: muted.map((each) => intervals.nameOf(each)) }),
    ...(active && { active_time_intervals: [intervals.nameOf(active)], continue: true }),
    ...(children && { routes: children.map((child) => written(child, intervals)) }),
  };
}
