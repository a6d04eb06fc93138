/** The routes of Hosted Graphite's API, each with its scope. */

import type { Scope } from '../auth/web-settings.ts';

export const HOSTED_GRAPHITE_API = '/v2';

function collection(path: string, scope: Scope): readonly (readonly [string, string, Scope])[] {
  return [
    ['GET', path, 'read'],
    ['POST', path, scope],
    ['GET', `${path}/:id`, 'read'],
    ['PUT', `${path}/:id`, scope],
    ['DELETE', `${path}/:id`, scope],
  ];
}

/** If two paths match a request, the first one in this list serves it. */
export const HOSTED_GRAPHITE_ROUTES: readonly (readonly [method: string, path: string, Scope])[] = [
  ['GET', '/alerts/history', 'read'],
  ['POST', '/alerts/muted', 'silence'],
  ['DELETE', '/alerts/muted', 'silence'],
  ['GET', '/alerts/:id/muted', 'read'],
  ['POST', '/alerts/:id/muted', 'silence'],
  ['DELETE', '/alerts/:id/muted', 'silence'],
  // Monitors usually need `admin`, but `define` is enough here: an alert's monitors cannot choose the address that they
  // connect to.
  ...collection('/alerts', 'define'),
  ...collection('/schedules', 'define'),
  ...collection('/notifications', 'admin'),
  ['GET', '/notification/:id', 'read'],
];
