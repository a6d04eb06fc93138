/**
 * Serves `GET /status`, the plain status page, and its assets. Another module renders the page. This one sets the
 * security headers that make markup in a label harmless even if escaping fails.
 */

import { Hono, type MiddlewareHandler } from 'hono';
import { problem } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import { logTimeNow, type HttpModules } from './modules.ts';
import type { ReadLimit } from './server/read-limit.ts';

/** The content security policy: no scripts, no forms, and no resources from other servers. */
const POLICY = [
  "default-src 'none'",
  "style-src 'self'",
  "img-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** Returns middleware that sets the security headers of an HTML page. */
export function pageHeaders(policy: string): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    c.header('Content-Security-Policy', policy);
    c.header('X-Content-Type-Options', 'nosniff');
    c.header('Referrer-Policy', 'no-referrer');
    await next();
  };
}

export function pageRoutes(
  { node, monitors, page, troubles }: HttpModules,
  reads: ReadLimit,
): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use('/status', pageHeaders(POLICY));
  app.use('/assets/*', pageHeaders(POLICY));
  app.get('/status', reads.limit, async (c) => {
    const view = node.view();
    c.header('Cache-Control', 'no-store');
    const html = page.html({
      view,
      status: node.status(),
      isReady: node.ready(),
      troubles: troubles(),
      monitors: monitors(),
      now: logTimeNow(node),
      refreshes: c.req.query('refresh') !== 'off',
    });
    return c.html(await c.get('work').steps(html));
  });
  app.get('/assets/:name', (c) => {
    const name = c.req.param('name');
    const asset = Object.hasOwn(page.assets, name) ? page.assets[name] : undefined;
    if (asset === undefined) return problem(c, 404, 'file not found');
    c.header('Cache-Control', 'max-age=300');
    return c.body(asset.body, 200, { 'Content-Type': asset.type });
  });
  return app;
}
