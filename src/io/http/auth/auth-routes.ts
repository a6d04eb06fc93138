/**
 * The scope of each route. A route that is missing here needs `admin`, and fails a test.
 */

import { TOCSIN_API } from '../../api/operation.ts';
import { OPERATIONS, routerPath } from '../../api/operations.ts';
import { HOSTED_GRAPHITE_API, HOSTED_GRAPHITE_ROUTES } from '../hosted-graphite/scopes.ts';
import type { Scope } from './web-settings.ts';

/**
 * By method and path, without the prefix. `public` needs no credential: probes send none. `page`
 * needs `read`, but a client without it also gets the page, which asks for a token.
 */
export const ROUTE_SCOPES: Readonly<Record<string, Scope | 'public' | 'page'>> = {
  'GET /-/healthy': 'public',
  'GET /-/ready': 'public',
  'GET /-/leader': 'read',
  'POST /-/reload': 'admin',
  'GET /metrics': 'read',
  'GET /': 'page',
  'GET /ui': 'public',
  'GET /ui/': 'page',
  // The same on every node of this version.
  'GET /ui/assets/:name': 'public',
  'GET /status': 'read',
  'GET /assets/:name': 'read',
  // The key of a heartbeat replaces the credential.
  'GET /ping/:heartbeat': 'push',
  'POST /ping/:heartbeat': 'push',
  'GET /ping/:heartbeat/:signal': 'push',
  'POST /ping/:heartbeat/:signal': 'push',
  // The token is the credential.
  'GET /ack/:token': 'public',
  'POST /ack/:token': 'public',
  'GET /calendar/:file': 'public',
  'GET /api/v2/status': 'read',
  'GET /api/v2/receivers': 'read',
  'GET /api/v2/alerts': 'read',
  'GET /api/v2/alerts/groups': 'read',
  'POST /api/v2/alerts': 'push',
  'GET /api/v2/silences': 'read',
  'POST /api/v2/silences': 'silence',
  'GET /api/v2/silence/:id': 'read',
  'DELETE /api/v2/silence/:id': 'silence',
  ...Object.fromEntries(
    HOSTED_GRAPHITE_ROUTES.map(([method, path, scope]) => [
      `${method} ${HOSTED_GRAPHITE_API}${path}`,
      scope,
    ]),
  ),
  ...Object.fromEntries(
    OPERATIONS.map(({ method, path, scope }) => [
      `${method} ${TOCSIN_API}${routerPath(path)}`,
      scope,
    ]),
  ),
};

/** The key of {@link ROUTE_SCOPES} for a route below `prefix`. */
export function routeKey(prefix: string, method: string, path: string): string {
  const below = path.startsWith(prefix) ? path.slice(prefix.length) : path;
  return `${method} ${below === '' ? '/' : below}`;
}
