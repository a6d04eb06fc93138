/** Mounts the routes of intakes, and tells a sender with a wrong path or method which URL it needs. */

import type { Context, Hono } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { HIDDEN_KEY } from '#connectors/intakes/hidden-key.ts';
import type { IntakeRoute } from '#connectors/intakes/translate.ts';
import { intakeWithKey } from '#state/config/intakes.ts';
import { isPreflight } from '../auth/auth.ts';
import type { HttpEnv } from '../env.ts';
import { INTAKE_ROUTES } from '../route-table.ts';
import { decoded, INTAKE_ROOTS, ownPathOf, readIntakePath } from './paths.ts';
import { alertInQuery, type IntakeRequests } from './requests.ts';
import { failureResponse } from './responses.ts';

/** Returns the text of a 404 for each route. The texts do not repeat the path, which may contain a key. */
function usagesUnder(prefix: string): Readonly<Record<IntakeRoute, string>> {
  const pagerDuty = `${prefix}/in/pagerduty/v2`;
  const opsgenie = `${prefix}/in/opsgenie/v2`;
  return {
    pagerduty: `route not found: send events of PagerDuty's Events API v2 to ${pagerDuty}/enqueue`,
    opsgenie: `route not found: of Opsgenie's API, Tocsin serves POST ${opsgenie}/alerts, the actions at ${opsgenie}/alerts/ALIAS/ACTION, and ${opsgenie}/heartbeats/NAME/ping`,
    webhook: `route not found: send alerts to ${prefix}/in/webhook/KEY, ${pagerDuty}/enqueue or ${opsgenie}/alerts`,
  };
}

const WRITES = ['POST', 'PUT'];

export function mountIntakes(app: Hono<HttpEnv>, prefix: string, requests: IntakeRequests): void {
  const usages = usagesUnder(prefix);
  const prefixDepth = prefix.split('/').length;
  const handle = (c: Context<HttpEnv>): Response | Promise<Response> => {
    const { method } = c.req;
    const own = ownPathOf(prefix, writtenPath(c), () => c.req.header('authorization'));
    const below = own.split('/').slice(prefixDepth).join('/');
    const path = readIntakePath(method, below);
    const { asks, route } = path;
    c.header('Cache-Control', 'no-store');
    if (asks === 'unknown')
      return failureResponse(c, route, { status: 404, message: usages[route] });
    const isWrite =
      WRITES.includes(method) || (method === 'GET' && alertInQuery(c, route) !== undefined);
    // A browser sends a preflight by itself, so a preflight is no ping.
    if ((asks === 'event' && !isWrite) || isPreflight(c)) {
      c.header('Allow', WRITES.join(', '));
      const message = `method ${method} is not allowed: this URL takes alerts as JSON with POST`;
      return failureResponse(c, route, { status: 405, message });
    }
    return requests.answer(c, path);
  };
  // The listed routes are registered because the tables of scopes and routes have them. All other paths below the roots
  // get the same handler.
  for (const key of Object.keys(INTAKE_ROUTES)) {
    const [method = '', path = ''] = key.split(' ');
    app.on(method, prefix + path, handle);
  }
  for (const root of INTAKE_ROOTS) app.all(`${prefix}${root}/*`, handle);
}

/** Returns the path as the client wrote it. In the router's path, some escapes are decoded already. */
function writtenPath(c: Context<HttpEnv>): string {
  const { url = '' } = c.env.incoming;
  return url.startsWith('/') ? (url.split('?', 1)[0] ?? '') : new URL(url).pathname;
}

/** A longer path is cut in a message, so that only a few segments have to be hashed. */
const SHOWN_SEGMENTS_MAX = 32;

/** Returns a path for a message or a log line. If a sender has mistyped its URL, the key in the URL is hidden. */
export function pathWithoutKeys(node: NodeHandle, path: string): string {
  const { state } = node.view();
  const isKey = (text: string): boolean => intakeWithKey(state, keyHashOf(text)) !== undefined;
  return path
    .split('/', SHOWN_SEGMENTS_MAX)
    .map((segment) => (isKey(decoded([segment]).trim()) ? HIDDEN_KEY : segment))
    .join('/');
}
