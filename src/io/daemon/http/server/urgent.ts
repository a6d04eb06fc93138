/**
 * Identifies urgent requests: health probes, the leader lookup, pushes, pings, events of intakes and acknowledgement links. Only these are
 * served on the reserved connections beyond the connection limits.
 */

import { intakeRootOf, ownPathOf } from '../intakes/paths.ts';
import { rootsOfRoutes, ROUTES, type RouteRow } from '../route-table.ts';

export type IsUrgent = (method: string, url: string, authorization?: string) => boolean;

/** Returns the test for a server with this path prefix. Its `url` is the path with the query. */
export function urgentUnder(prefix: string): IsUrgent {
  const roots = rootsOfRoutes(prefix, isUrgentRoute);
  return (method, url, authorization) => {
    const path = ownPathOf(prefix, url.split('?', 1)[0] ?? '', () => authorization);
    if (!path.startsWith(`${prefix}/`)) return false;
    if (intakeRootOf(prefix, path) !== undefined) return true;
    if (roots.some((root) => path.startsWith(`${root}/`))) return true;
    const row = ROUTES[`${method === 'HEAD' ? 'GET' : method} ${path.slice(prefix.length)}`];
    return row !== undefined && isUrgentRoute(row);
  };
}

function isUrgentRoute({ carriesAlerts, isUrgent }: RouteRow): boolean {
  return isUrgent === true || carriesAlerts === true;
}
