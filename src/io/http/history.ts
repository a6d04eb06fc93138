/**
 * Queries about the history: `?at=POINT` on routes that show the state, and the routes below
 * `/history`.
 *
 * Promise: this work does not run on the event loop of the node. A thread that reads the node's own
 * log and snapshots answers one query at a time; a query is cancelled when its client disconnects.
 */

import type { Context, Hono, MiddlewareHandler } from 'hono';
import { rowAt } from '../../projections/store/pages.ts';
import { TOCSIN_API } from '../api/operation.ts';
import { ALERTMANAGER_PAST, OPERATIONS } from '../api/operations.ts';
import { problem } from './body/answers.ts';
import type { HttpEnv } from './env.ts';
import type { History, HistoryQuery } from './history-port.ts';
import type { HttpModules } from './modules.ts';

/** Middleware for the routes below `root`: answers requests with `at`. */
export function pastAnswers(
  prefix: string,
  { history }: Pick<HttpModules, 'history'>,
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
    if (!isRead || c.req.query('at') === undefined) return next();
    const path = c.req.path.slice(prefix.length);
    if (HAS_PAST.some((pattern) => pattern.test(path))) return fromHistory(c, prefix, history);
    return problem(c, 400, `${path} serves the current state only: remove at=…`);
  };
}

const HAS_PAST = [
  ...ALERTMANAGER_PAST,
  ...OPERATIONS.filter(({ hasPast }) => hasPast).map(({ path }) => TOCSIN_API + path),
].map((path) => new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`));

/** The routes that only the log can answer, below {@link TOCSIN_API}. */
export function historyRoutes(
  app: Hono<HttpEnv>,
  prefix: string,
  { history, node, normalSeriesName }: HttpModules,
): void {
  app.get('/history/timeline', (c) => fromHistory(c, prefix, history));
  app.get('/history/explain', (c) => fromHistory(c, prefix, history));
  app.get('/history/output', (c) => fromHistory(c, prefix, history));
  app.get('/readings', (c) => {
    const series = normalSeriesName(c.req.query('series') ?? '');
    if (series === null)
      return problem(c, 400, 'series=… is missing or is not a valid series name');
    // A new series may be missing in the newest snapshot.
    const id = node.seriesId(series);
    const isReused = id >= 0 && rowAt(node.view().state.generations, id) !== undefined;
    const known = { series, id: String(id), reused: isReused ? '1' : '0' };
    return fromHistory(c, prefix, history, known);
  });
}

/** Forwards a query with some parameters set, and returns the answer unchanged. */
async function fromHistory(
  c: Context<HttpEnv>,
  prefix: string,
  history: History,
  parameters: Readonly<Record<string, string>> = {},
): Promise<Response> {
  const { pathname, searchParams } = new URL(c.req.url);
  for (const [name, value] of Object.entries(parameters)) searchParams.set(name, value);
  const url = `${pathname.slice(prefix.length)}?${searchParams.toString()}`;
  return askHistory(c, history, { url });
}

/** The answer of the thread; it stops when the client disconnects. */
export async function askHistory(
  c: Context<HttpEnv>,
  history: History,
  query: HistoryQuery,
): Promise<Response> {
  const gone = new AbortController();
  c.get('exchange').onEnd(() => gone.abort());
  const answer = await history.ask(query, gone.signal);
  c.header('Cache-Control', 'no-store');
  if (answer.ok) {
    for (const [name, value] of Object.entries(answer.headers)) c.header(name, value);
    return c.newResponse(answer.body, answer.status as 200);
  }
  c.header('Retry-After', '5');
  return problem(c, answer.status, answer.message);
}
