/**
 * Normalizes paths as Alertmanager's server does: `/api/v2/alerts/` is the same as `/api/v2/alerts`, and a path with
 * doubled slashes is redirected to its clean form.
 *
 * Unclean paths are redirected and not served, because a proxy in front of this server might interpret them
 * differently. A redirect never leads to another host.
 */

import path from 'node:path';
import type { MiddlewareHandler } from 'hono';
import { getPath } from 'hono/utils/url';
import type { HttpEnv } from '../env.ts';

/** Returns the function that gives the router a request's path. Below one of `roots`, a trailing slash is ignored. */
export function pathReader(roots: readonly string[]): (request: Request) => string {
  return (request) => {
    const asked = getPath(request);
    const isBelow = (root: string): boolean =>
      asked.startsWith(`${root}/`) && asked.length > root.length + 1;
    return asked.endsWith('/') && roots.some(isBelow) ? asked.slice(0, -1) : asked;
  };
}

/**
 * Returns middleware that redirects an unclean path below `root` to the path without doubled slashes and dot segments.
 *
 * A write gets a 308, which keeps its method. After the 301 that Alertmanager sends, a client would switch to GET and
 * lose its alerts.
 */
export function cleanPaths(root: string): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const { url = '/' } = c.env.incoming;
    if (!MAY_BE_UNCLEAN.test(url)) return next();
    const [asked = ''] = url.split('?', 1);
    const clean = path.posix.normalize(asked);
    const isMeant = asked.startsWith('/') && clean !== asked && clean.startsWith(`${root}/`);
    if (!isMeant) return next();
    const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
    return c.redirect(clean + url.slice(asked.length), isRead ? 301 : 308);
  };
}

/** Matches a doubled slash, or a segment that begins with a dot. */
const MAY_BE_UNCLEAN = /\/[/.]/;

/** Normalizes a prefix to `/path`, without a trailing slash. Returns the empty string if there is no prefix. */
export function normalPrefix(prefix: string): string {
  const path = prefix.replace(/^\/+|\/+$/g, '');
  return path === '' ? '' : `/${path}`;
}
