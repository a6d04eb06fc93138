/**
 * Serves Hosted Graphite's API for alerts, notification channels and scheduled mutes, so that existing scripts work
 * unmodified.
 *
 * This API has no state of its own. Its items are ordinary definitions, its mutes are silences, and its history comes
 * from the log.
 */

import { Hono } from 'hono';
import { sameSiteChanges } from '../auth/origins.ts';
import { methodsByPath, onlyMethods, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { requireReady } from '../require-ready.ts';
import type { ReadLimit } from '../server/read-limit.ts';
import { warnOfDefinition } from '../shard-hints.ts';
import { alertRoutes } from './alerts.ts';
import { channelRoutes } from './channels.ts';
import { Refusal } from './form.ts';
import { alertHistory } from './history.ts';
import { itemsInterruptibly } from './items.ts';
import { muteRoutes } from './mutes.ts';
import { scheduleRoutes } from './schedules.ts';
import { HOSTED_GRAPHITE_ROUTES } from './scopes.ts';

export function hostedGraphiteRoutes(
  modules: HttpModules,
  reads: Pick<ReadLimit, 'limit'>,
): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use(sameSiteChanges, reads.limit, requireReady(modules), async (c, next) => {
    c.header('Cache-Control', 'no-store');
    // Fill the cache of items now, with yields. Reading thousands of definitions for the first time is slow, and the
    // routes later read them in code that cannot yield.
    await c.get('work').steps(itemsInterruptibly(modules.node.view().state));
    await next();
  });
  app.onError((error, c) => {
    if (error instanceof Refusal) return problem(c, error.status, error.message);
    throw error;
  });
  app.get('/alerts/history', (c) => alertHistory(c, modules));
  muteRoutes(app, modules);
  // Registered after the mute routes, so that it does not apply to them. Their paths also begin with /alerts.
  app.use('/alerts/*', warnOfDefinition(modules, 'checks'));
  app.use('/schedules/*', warnOfDefinition(modules, 'time_intervals'));
  app.use('/notifications/*', warnOfDefinition(modules, 'receivers'));
  alertRoutes(app, modules);
  scheduleRoutes(app, modules);
  channelRoutes(app, modules);
  onlyMethods(app, methodsByPath(HOSTED_GRAPHITE_ROUTES));
  return app;
}
