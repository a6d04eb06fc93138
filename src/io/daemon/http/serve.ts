/** Binds the handlers of Tocsin's own API to its operations, and applies what each operation declares. */

import type { Context, Hono, MiddlewareHandler } from 'hono';
import type { Operation } from '#service/api/operation.ts';
import { routerPath } from '#service/api/operations.ts';
import { jsonBody, refusedBody, smallJsonBody } from './body/request-body.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { requireReady, requireState } from './require-ready.ts';
import type { ReadLimit } from './server/read-limit.ts';

type Handler = (c: Context<HttpEnv>, modules: HttpModules) => Response | Promise<Response>;

/** Binds a handler to an operation. If two paths match a request, the operation that was bound first gets it. */
export type Serve = (operation: Operation, handler: Handler) => void;

export function serveOn(
  app: Hono<HttpEnv>,
  modules: HttpModules,
  reads: Pick<ReadLimit, 'limit'>,
): Serve {
  return (operation, handler) => {
    const { body, hasLargeBody = false, method, needs, skipsReadLimit = false } = operation;
    const path = routerPath(operation.path);
    if (method === 'GET' && !skipsReadLimit) app.on(method, path, reads.limit);
    if (method === 'GET' && needs === undefined) app.on(method, path, requireReady(modules));
    if (needs === 'state') app.on(method, path, requireState(modules));
    if (body !== undefined && !hasLargeBody) app.on(method, path, readJsonBody(operation));
    app.on(method, path, (c) => handler(c, modules));
  };
}

function readJsonBody({ hasSmallBody = false }: Operation): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const body = await (hasSmallBody ? smallJsonBody(c) : jsonBody(c));
    if (!body.ok) return refusedBody(c, body);
    c.set('body', body.value);
    return next();
  };
}
