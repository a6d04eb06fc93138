/**
 * Builds the read-only routes for an earlier state. The history thread mounts them on a stub node that holds that
 * state, so that answers about the past have the same form as answers about the present.
 */

import { Hono } from 'hono';
import { actorOf } from '#commands/actor.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { alertmanagerRoutes } from './alertmanager/routes.ts';
import { problem } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import { LastBodies } from './intakes/last-bodies.ts';
import type { HttpModules, HttpOptions } from './modules.ts';
import { RequestWork } from './server/request-work.ts';
import { tocsinRoutes } from './tocsin/routes.ts';

/**
 * Returns the routes without authentication, connection handling or limits. The node has already authorised the
 * request, and nothing can be changed here.
 */
export function pastRoutes(options: HttpOptions, modules: HttpModules): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  const work = new RequestWork(modules.counters);
  app.use((c, next) => {
    c.set('work', work);
    c.set('actor', actorOf('node', ''));
    c.set('mayChange', false);
    c.set('allowedOrigin', null);
    return next();
  });
  const unlimited = { limit: (_: unknown, next: () => Promise<void>) => next() };
  const noEvents = { open: () => new Response(null, { status: 404 }) };
  const noUnknownKeys = { recent: () => null };
  app.route('/api/v2', alertmanagerRoutes(options, modules, unlimited));
  app.route(
    TOCSIN_API,
    tocsinRoutes(options, modules, noEvents, unlimited, noUnknownKeys, new LastBodies(), null),
  );
  app.onError((error, c) => problem(c, 500, error.message));
  return app;
}
