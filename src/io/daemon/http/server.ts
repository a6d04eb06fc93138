/**
 * Assembles the HTTP server: Alertmanager's API, Tocsin's own API, the health probes, the metrics and the web pages,
 * all on one port under one prefix.
 *
 * Every wait, body and queue is bounded (see limits.ts). An internal error in a request results in a 500 and a log
 * line, and never crashes the process. `close` finishes within a bounded time.
 */

import { Hono } from 'hono';
import { ACK_PATH } from '#base/lib/ack-links.ts';
import { LogLimiter } from '#base/lib/log-limiter.ts';
import { CALENDAR_PATH } from '#service/api/calendar-links.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { ackLinkRoutes } from './ack-link/routes.ts';
import { alertmanagerRoutes, removedRoutes } from './alertmanager/routes.ts';
import { Access } from './auth/auth.ts';
import { origins } from './auth/origins.ts';
import { watchSenders } from './auth/watch-senders.ts';
import { OPEN, type WebSettings } from './auth/web-settings.ts';
import { problem } from './body/responses.ts';
import { catchUpBeforeChanges } from './catch-up.ts';
import type { HttpEnv } from './env.ts';
import { pastAnswers } from './history.ts';
import { hostedGraphiteRoutes } from './hosted-graphite/routes.ts';
import { HOSTED_GRAPHITE_API } from './hosted-graphite/scopes.ts';
import { LastBodies } from './intakes/last-bodies.ts';
import { intakeRootOf, ownPathOf } from './intakes/paths.ts';
import { IntakeRequests } from './intakes/requests.ts';
import { mountIntakes, pathWithoutKeys } from './intakes/routes.ts';
import { UnknownKeys } from './intakes/unknown-keys.ts';
import { lifecycleRoutes } from './lifecycle.ts';
import { HTTP_LIMITS, WARN_INTERVAL_MS } from './limits.ts';
import type { HttpModules, HttpOptions } from './modules.ts';
import { pageRoutes } from './page.ts';
import { pingCommitter, pingRoutes, pingTargets } from './pings.ts';
import { rootsOfRoutes, routeKey } from './route-table.ts';
import { TrustedProxies } from './server/client-address.ts';
import { Connections } from './server/connections.ts';
import { Listener } from './server/listener.ts';
import { cleanPaths, normalPrefix, pathReader } from './server/paths.ts';
import { ReadLimit } from './server/read-limit.ts';
import { RequestWork } from './server/request-work.ts';
import { nameRestorer } from './server/slashed-names.ts';
import { urgentUnder } from './server/urgent.ts';
import { requestWork } from './server/work-middleware.ts';
import { nameNotifyingCluster } from './shard-hints.ts';
import { signInRoutes } from './sign-in/routes.ts';
import { calendarFeedRoutes } from './tocsin/calendar-links.ts';
import { EventStreams } from './tocsin/events.ts';
import { tocsinRoutes } from './tocsin/routes.ts';
import { webAppRoutes } from './web-app.ts';

export interface HttpServer {
  /** The bound address as `HOST:PORT`, with the actual port. */
  readonly address: string;
  /** Replaces the users, tokens and certificates. */
  use(settings: WebSettings): void;
  /**
   * Stops accepting requests, ends the event streams, waits for responses in progress, and then closes all connections.
   */
  close(): Promise<void>;
}

/** Resolves once the server listens. Rejects if it cannot, for example because the port is in use. */
export async function createHttpServer(
  options: HttpOptions,
  modules: HttpModules,
): Promise<HttpServer> {
  const work = new RequestWork(modules.counters, options.bodyBytesMax);
  const events = new EventStreams(modules, work);
  const trusted = new TrustedProxies(options.trustedProxies ?? []);
  const limitedLog = new LogLimiter(modules, WARN_INTERVAL_MS);
  const { clock, counters } = modules;
  const limits = { ...HTTP_LIMITS, ...options.connectionLimits };
  const connections = new Connections(limits, { clock, counters, trusted, limitedLog });
  const access = new Access(modules, trusted);
  const app = routesOf(options, modules, { access, connections, events, work });
  const settings = options.web ?? OPEN;
  access.use(settings);
  const isUrgent = urgentUnder(normalPrefix(options.prefix));
  const listener = new Listener(app.fetch, settings, {
    connections,
    counters,
    isUrgent,
    limits,
    limitedLog,
  });
  const address = await listener.listen(options);
  return {
    address,
    use: (next) => {
      access.use(next);
      events.closeRevoked();
      listener.use(next);
    },
    close: async () => {
      events.close();
      await listener.close();
      await access.close();
    },
  };
}

interface RouteParts {
  readonly access: Access;
  readonly connections: Connections;
  readonly events: EventStreams;
  readonly work: RequestWork;
}

/** Lists every route of the server as `METHOD /path`, so that a test can check that each has a scope. */
export function routeList(options: HttpOptions, modules: HttpModules): readonly string[] {
  const { clock, counters } = modules;
  const trusted = new TrustedProxies([]);
  const work = new RequestWork(counters);
  const parts = {
    access: new Access(modules, trusted),
    connections: new Connections(HTTP_LIMITS, {
      clock,
      counters,
      trusted,
      limitedLog: new LogLimiter(modules),
    }),
    events: new EventStreams(modules, work),
    work,
  };
  const { routes } = routesOf(options, modules, parts);
  parts.events.close();
  const own = routes.filter(({ method }) => method !== 'ALL');
  const prefix = normalPrefix(options.prefix);
  return [...new Set(own.map(({ method, path }) => routeKey(prefix, method, path)))];
}

function routesOf(
  options: HttpOptions,
  modules: HttpModules,
  { access, connections, events, work }: RouteParts,
): Hono<HttpEnv> {
  const { clock, refusedSenders } = modules;
  const commitPing = pingCommitter(modules);
  const lastBodies = new LastBodies();
  const unknownKeys = new UnknownKeys(modules);
  const reads = new ReadLimit(HTTP_LIMITS.concurrentGets, clock, connections);
  const scrapes = new ReadLimit(HTTP_LIMITS.concurrentScrapes, clock, connections);
  const prefix = normalPrefix(options.prefix);
  const apiRoot = `${prefix}/api/v2`;
  const pingRoot = `${prefix}/ping`;
  const ackRoot = `${prefix}${ACK_PATH}`;
  const hostedRoot = `${prefix}${HOSTED_GRAPHITE_API}`;
  const pathOf = pathReader([apiRoot, pingRoot, ackRoot, hostedRoot]);
  const withRestoredName = nameRestorer(prefix, modules.node);
  const getPath = (request: Request): string => {
    const path = withRestoredName(request.method, pathOf(request));
    return ownPathOf(prefix, path, () => request.headers.get('authorization'));
  };
  const app = new Hono<HttpEnv>({ getPath });
  // This comes first, because any later middleware may refuse the request, and needs to know the form of the error.
  app.use(`${prefix}${TOCSIN_API}/*`, (c, next) => {
    c.set('isTocsinApi', true);
    return next();
  });
  app.use(access.headers);
  app.use(access.rate);
  app.use(`${pingRoot}/*`, pingTargets(pingRoot, modules));
  app.use(origins(options, prefix, () => access.needsCredentials()));
  app.use(cleanPaths(apiRoot));
  if (refusedSenders !== undefined) app.use(watchSenders(prefix, refusedSenders, modules.node));
  app.use(access.guard(prefix, options.isAdminLocal === true));
  app.use(requestWork(work, connections));
  app.use(catchUpBeforeChanges(prefix, modules));
  app.use(nameNotifyingCluster(modules));
  answerErrors(app, prefix, modules);
  for (const root of [apiRoot, `${prefix}${TOCSIN_API}`]) {
    app.use(`${root}/*`, pastAnswers(prefix, modules));
  }
  app.route(apiRoot, alertmanagerRoutes(options, modules, reads));
  app.route(`${prefix}/api/v1`, removedRoutes());
  app.route(
    `${prefix}${TOCSIN_API}`,
    tocsinRoutes(options, modules, events, reads, unknownKeys, lastBodies, access),
  );
  app.route(hostedRoot, hostedGraphiteRoutes(modules, reads));
  app.route(pingRoot, pingRoutes(modules, commitPing));
  mountIntakes(
    app,
    prefix,
    new IntakeRequests(options, modules, { commitPing, lastBodies, unknownKeys }),
  );
  app.route(ackRoot, ackLinkRoutes(modules, access));
  app.route(`${prefix}${CALENDAR_PATH}`, calendarFeedRoutes(modules, reads));
  app.route(`${prefix}/`, lifecycleRoutes(modules, scrapes));
  app.route(
    `${prefix}/`,
    signInRoutes(options, modules, () => access.settings),
  );
  app.route(`${prefix}/`, webAppRoutes(modules));
  app.route(`${prefix}/`, pageRoutes(modules, reads));
  if (prefix !== '') {
    app.get('/', (c) => c.redirect(`${prefix}/`));
    app.get(prefix, (c) => c.redirect(`${prefix}/`));
  }
  return app;
}

/** Answers an internal error with 500, and an unknown path with 404. No log line and no response shows a key. */
function answerErrors(app: Hono<HttpEnv>, prefix: string, { logger, node }: HttpModules): void {
  const secretRoots = rootsOfRoutes(prefix, ({ hasSecretPath }) => hasSecretPath === true);
  app.onError((error, c) => {
    const { method } = c.req;
    // Log only the root of these paths, because the rest may contain a secret key or token.
    const path =
      secretRoots.find((root) => c.req.path.startsWith(`${root}/`)) ??
      intakeRootOf(prefix, c.req.path) ??
      c.req.path;
    logger.error('request failed', { method, path, error: error.stack ?? error.message });
    return problem(c, 500, 'internal error: see the server log');
  });
  app.notFound((c) =>
    problem(c, 404, `route not found: ${c.req.method} ${pathWithoutKeys(node, c.req.path)}`, {
      code: 'unknown-route',
    }),
  );
}
