/**
 * Serves history queries: `?at=POINT` on the routes that show the state, and the routes below `/history`.
 *
 * The work does not run on the node's event loop. A worker thread reads the node's log and snapshots, and interleaves
 * the queries. A query is cancelled when its client disconnects.
 */

import type { Context, MiddlewareHandler } from 'hono';
import { hasScope } from '#base/ports/principal.ts';
import { INCIDENT_PATH } from '#service/api/history.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { ALERTMANAGER_PAST, API, OPERATIONS } from '#service/api/operations.ts';
import { WHAT_IF_BYTES_MAX } from '#service/api/what-if-request.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { TABLE_ACCESS } from '#views/table-access.ts';
import { bytesBody, refusedBody } from './body/request-body.ts';
import { problem, refusedQuery } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { History, HistoryQuery } from './history-port.ts';
import type { HttpModules } from './modules.ts';
import type { Serve } from './serve.ts';
import { askToolOf } from './tool-answer.ts';

/**
 * Returns the middleware that sends reads with `at=POINT` to the history thread. It responds with 400 if the route does
 * not support `at`.
 */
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

/** Adds the routes below {@link TOCSIN_API} that can be answered only from the journal or the log. */
export function historyRoutes(
  serve: Serve,
  prefix: string,
  { clock, history, node, normalSeriesName }: HttpModules,
): void {
  serve(API.history.timeline, (c) => fromHistory(c, prefix, history));
  serve(API.history.incidents, (c) => fromHistory(c, prefix, history));
  serve(API.history.incident, (c) => {
    const url = `${INCIDENT_PATH}?id=${encodeURIComponent(c.req.param('id') ?? '')}`;
    return askHistory(c, history, { url });
  });
  serve(API.history.explain, (c) => fromHistory(c, prefix, history));
  serve(API.history.pages, (c) => fromHistory(c, prefix, history));
  serve(API.history.review, (c) => fromHistory(c, prefix, history));
  const askTool = (c: Context<HttpEnv>, sent: Pick<HistoryQuery, 'body'> = {}): Promise<Response> =>
    askToolOf(c, { clock, history }, async () => {
      // The answer always comes from the local log. If this member cannot catch up, the tool prints the reason first.
      const refusal = c.req.query('catch_up') === 'true' ? await node.linearizableRead() : null;
      const closed = Object.entries(TABLE_ACCESS)
        .flatMap(([table, { scope }]) => (hasScope(c.get('scopes'), scope) ? [] : table))
        .join();
      return { ...queryOf(c, prefix, { behind: refusal?.message ?? '', closed }), ...sent };
    });
  serve(API.history.output, (c) => askTool(c));
  // A what-if holds its body for as long as it waits and runs. Pushes need the rest of the memory for bodies.
  let whatIfBytes = 0;
  serve(API.history.whatIf, async (c) => {
    const bytesMax = Math.min(WHAT_IF_BYTES_MAX, c.get('work').bodyBytesMax);
    const read = await bytesBody(c, bytesMax);
    if (!read.ok && read.status === 413)
      return problem(
        c,
        413,
        `the request with its files exceeds ${bytesMax} bytes: run the command on a data directory`,
      );
    if (!read.ok) return refusedBody(c, read);
    if (c.req.query('not_leader') === 'true' && node.status().role === 'leader')
      return problem(c, 421, 'this member is the leader');
    const { bytes } = read.value;
    if (whatIfBytes > 0 && whatIfBytes + bytes.length > bytesMax) {
      const message = `the requests of the what-ifs that wait or run would exceed ${bytesMax} bytes: try again later`;
      return refusedBody(c, { ok: false, status: 429, message });
    }
    whatIfBytes += bytes.length;
    c.get('exchange').onEnd(() => (whatIfBytes -= bytes.length));
    // The history thread parses the body, so that a large body does not hold up the node.
    return askTool(c, { body: bytes });
  });
  serve(API.history.readings, (c) => {
    const series = normalSeriesName(c.req.query('series') ?? '');
    if (series === null)
      return problem(c, 400, 'series=… is missing or is not a valid series name');
    return fromHistory(c, prefix, history, seriesParameters(node, series));
  });
}

/** Names a series in a query for readings. The id is included, because a new series may not be in a snapshot yet. */
export function seriesParameters(
  node: HttpModules['node'],
  series: string,
): Readonly<Record<string, string>> {
  const id = node.seriesId(series);
  const isReused = id >= 0 && rowAt(node.view().state.generations, id) !== undefined;
  return { series, id: String(id), reused: isReused ? '1' : '0' };
}

/** Forwards the request to the history thread, with `parameters` added to its query. */
function fromHistory(
  c: Context<HttpEnv>,
  prefix: string,
  history: History,
  parameters: Readonly<Record<string, string>> = {},
): Promise<Response> {
  return askHistory(c, history, queryOf(c, prefix, parameters));
}

function queryOf(
  c: Context<HttpEnv>,
  prefix: string,
  parameters: Readonly<Record<string, string>>,
): HistoryQuery {
  const { searchParams } = new URL(c.req.url);
  // In the router's path, the slashes of a name are escaped even if a proxy has decoded them. Each `%` begins an escape.
  const pathname = encodeURI(c.req.path).replaceAll('%25', '%');
  for (const [name, value] of Object.entries(parameters)) searchParams.set(name, value);
  const url = `${pathname.slice(prefix.length)}?${searchParams.toString()}`;
  const isAdmin = hasScope(c.get('scopes'), 'admin');
  return { url, ...(isAdmin && { isAdmin }) };
}

/** Responds with the history thread's answer. The query is cancelled if the client disconnects. */
export async function askHistory(
  c: Context<HttpEnv>,
  history: History,
  query: HistoryQuery,
): Promise<Response> {
  const answer = await history.ask(query, c.get('exchange').endSignal());
  c.header('Cache-Control', 'no-store');
  if (answer.ok && answer.status >= 400) return refusedQuery(c, answer);
  if (answer.ok) {
    for (const [name, value] of Object.entries(answer.headers)) c.header(name, value);
    return c.newResponse(answer.body, answer.status as 200);
  }
  c.header('Retry-After', '5');
  return problem(c, answer.status, answer.message);
}
