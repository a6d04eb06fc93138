/**
 * Lists every route of the server, with the scope that it requires and its {@link RouteTraits}. A route that is missing
 * here requires `admin`, and makes a test fail.
 */

import { TOCSIN_API, type RouteTraits } from '#service/api/operation.ts';
import { OPERATIONS, routerPath } from '#service/api/operations.ts';
import type { Scope } from './auth/web-settings.ts';
import { HOSTED_GRAPHITE_API, HOSTED_GRAPHITE_ROUTES } from './hosted-graphite/scopes.ts';

export interface RouteRow extends RouteTraits {
  /**
   * `public` needs no credential, for example because health probes send none. `page` needs `read`, but a client without
   * a credential still gets the web page, with status 401, so that the page can offer to sign in.
   */
  readonly scope: Scope | 'any' | 'public' | 'page';
}

const INTAKE: RouteRow = { scope: 'public', carriesAlerts: true };

/**
 * The routes of intakes, whose key is their only credential. Their paths have variants that the router cannot match. So
 * the server treats every path below their roots like these routes; see `intakeRootOf`.
 */
export const INTAKE_ROUTES: Readonly<Record<string, RouteRow>> = {
  'POST /in/pagerduty/v2/enqueue': INTAKE,
  'POST /in/opsgenie/v2/alerts': INTAKE,
  'POST /in/opsgenie/v2/alerts/:alias/:action': INTAKE,
  'PUT /in/opsgenie/v2/alerts/:alias/:field': INTAKE,
  'GET /in/opsgenie/v2/alerts/requests/:request': INTAKE,
  'GET /in/opsgenie/v2/heartbeats/:name/ping': INTAKE,
  'POST /in/webhook/:key': INTAKE,
  'POST /integrations/v1/:type/:key': INTAKE,
  'GET /integrations/v1/:type/:key/heartbeat': INTAKE,
};

/** The routes, by method and path without the prefix. */
export const ROUTES: Readonly<Record<string, RouteRow>> = {
  'GET /-/healthy': { scope: 'public', isUrgent: true },
  'GET /-/ready': { scope: 'public', isUrgent: true },
  'GET /-/leader': { scope: 'read', isUrgent: true },
  // Catches up by itself, because it also reloads files that concern only this node.
  'POST /-/reload': { scope: 'admin', catchUp: 'by-route' },
  'GET /metrics': { scope: 'read' },
  'GET /': { scope: 'page' },
  'GET /ui': { scope: 'public' },
  'GET /ui/': { scope: 'page' },
  // These files are the same on every node of this version, so they reveal nothing.
  'GET /ui/assets/:name': { scope: 'public' },
  'GET /ui/manual/:name': { scope: 'public' },
  'GET /login': { scope: 'public' },
  'GET /login/callback': { scope: 'public' },
  'GET /login/methods': { scope: 'public' },
  // A user whose grants were removed must still be able to sign out.
  'POST /logout': { scope: 'public' },
  'GET /status': { scope: 'read' },
  'GET /assets/:name': { scope: 'read' },
  // A ping whose path has the heartbeat's secret key needs no further credential.
  'GET /ping/:heartbeat': { scope: 'push', carriesAlerts: true, hasSecretPath: true },
  'POST /ping/:heartbeat': { scope: 'push', carriesAlerts: true, hasSecretPath: true },
  'GET /ping/:heartbeat/:signal': { scope: 'push', carriesAlerts: true, hasSecretPath: true },
  'POST /ping/:heartbeat/:signal': { scope: 'push', carriesAlerts: true, hasSecretPath: true },
  // In these links, the token in the path is the credential.
  'GET /ack/:token': { scope: 'public', isUrgent: true, hasSecretPath: true },
  // These two routes catch up by themselves, because they respond with a web page or with speech, not with JSON errors.
  'POST /ack/:token': { scope: 'public', isUrgent: true, hasSecretPath: true, catchUp: 'by-route' },
  'POST /ack/:token/call': {
    scope: 'public',
    isUrgent: true,
    hasSecretPath: true,
    catchUp: 'by-route',
  },
  'GET /calendar/:file': { scope: 'public', hasSecretPath: true },
  ...INTAKE_ROUTES,
  'GET /api/v2/status': { scope: 'read' },
  'GET /api/v2/receivers': { scope: 'read' },
  'GET /api/v2/alerts': { scope: 'read' },
  'GET /api/v2/alerts/groups': { scope: 'read' },
  'POST /api/v2/alerts': { scope: 'push', carriesAlerts: true },
  'GET /api/v2/silences': { scope: 'read' },
  'POST /api/v2/silences': { scope: 'silence' },
  'GET /api/v2/silence/:id': { scope: 'read' },
  'DELETE /api/v2/silence/:id': { scope: 'silence' },
  ...Object.fromEntries(
    HOSTED_GRAPHITE_ROUTES.map(([method, path, scope]) => [
      `${method} ${HOSTED_GRAPHITE_API}${path}`,
      { scope },
    ]),
  ),
  ...Object.fromEntries(
    OPERATIONS.map((operation) => [
      `${operation.method} ${TOCSIN_API}${routerPath(operation.path)}`,
      operation,
    ]),
  ),
};

/** Returns the key in {@link ROUTES} for a route below `prefix`. */
export function routeKey(prefix: string, method: string, path: string): string {
  const below = path.startsWith(prefix) ? path.slice(prefix.length) : path;
  return `${method} ${below === '' ? '/' : below}`;
}

/**
 * Returns the roots of the selected routes that have parameters. A root is the path before the first parameter, such as
 * `/ping` for `/ping/:heartbeat`, and begins with `prefix`.
 */
export function rootsOfRoutes(
  prefix: string,
  selects: (row: RouteRow) => boolean,
): readonly string[] {
  const roots = Object.entries(ROUTES)
    .filter(([key, row]) => key.includes('/:') && selects(row))
    .map(([key]) => prefix + key.slice(key.indexOf('/'), key.indexOf('/:')));
  return [...new Set(roots)];
}
