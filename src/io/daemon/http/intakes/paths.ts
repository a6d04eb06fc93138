/**
 * Reads the paths of intakes. The router cannot do that, because an alias of Opsgenie may contain slashes, and some
 * senders do not escape them.
 */

import type { OpsgenieAction } from '#connectors/intakes/opsgenie.ts';

/** The paths below which an intake's key is the only credential. The second is the path of Grafana OnCall. */
export const INTAKE_ROOTS = ['/in', '/integrations/v1'] as const;

/** Returns the root of intakes that a path is below, with the server's `prefix`. Returns undefined for any other path. */
export function intakeRootOf(prefix: string, path: string): string | undefined {
  const root = INTAKE_ROOTS.find(
    (each) => path.startsWith(each, prefix.length) && path[prefix.length + each.length] === '/',
  );
  return root !== undefined && path.startsWith(prefix) ? prefix + root : undefined;
}

/** What Jira Service Management puts before the paths of Opsgenie's API. */
const JSM_ROOT = '/jsm/ops/integration';

/**
 * Returns the path below `/in` for a path of a vendor, at which a sender arrives if only the vendor's host name was
 * replaced. Returns any other path as it is. A vendor's path also works without the server's `prefix`, because some
 * clients can be given only a host.
 */
export function ownPathOf(
  prefix: string,
  path: string,
  authorization: () => string | null | undefined,
): string {
  const below = path.startsWith(`${prefix}/`) ? path.slice(prefix.length) : path;
  if (below.startsWith(`${JSM_ROOT}/`))
    return `${prefix}/in/opsgenie${below.slice(JSM_ROOT.length)}`;
  if (!below.startsWith('/v2/')) return path;
  if (/^\/v2\/enqueue\/?$/.test(below)) return `${prefix}/in/pagerduty${below}`;
  // Without a GenieKey, `/v2/alerts` belongs to Hosted Graphite's API.
  const isOpsgenie =
    below.startsWith('/v2/heartbeats/') || /^\s*GenieKey\b/i.test(authorization() ?? '');
  return isOpsgenie ? `${prefix}/in/opsgenie${below}` : path;
}

export interface ActionInPath extends OpsgenieAction {
  /** Whether the alias has an unescaped slash, which is the only sign that a proxy may have decoded the path. */
  readonly hasRawSlash: boolean;
}

export type IntakePath =
  | { readonly route: 'pagerduty'; readonly asks: 'event' }
  | { readonly route: 'opsgenie'; readonly asks: 'event'; readonly about?: ActionInPath }
  | { readonly route: 'opsgenie'; readonly asks: 'status'; readonly requestId: string }
  | { readonly route: 'opsgenie'; readonly asks: 'ping'; readonly heartbeat: string }
  | { readonly route: 'webhook'; readonly asks: 'event' | 'ping'; readonly key: string }
  /** The path is no route. `route` only says in which form the sender expects the error. */
  | { readonly route: 'pagerduty' | 'opsgenie' | 'webhook'; readonly asks: 'unknown' };

/** `path` is the path as the client wrote it, without the server's prefix and the query. */
export function readIntakePath(method: string, path: string): IntakePath {
  const segments = path.split('/');
  while (segments.at(-1) === '') segments.pop();
  // Doubled slashes are ignored, because they are common where a tool appends a path to a URL with a final slash.
  const next = (): string => {
    const at = segments.findIndex((segment) => segment !== '');
    return at < 0 ? '' : (segments.splice(0, at + 1).at(-1) ?? '');
  };
  const root = next();
  const service = next();
  if (root === 'integrations' || service === 'webhook') {
    // Skip OnCall's type, because the body decides the format.
    if (root === 'integrations') next();
    const parts = segments.filter((segment) => segment !== '');
    const isPing = parts.length > 1 && parts.at(-1) === 'heartbeat';
    const key = decoded(isPing ? parts.slice(0, -1) : parts);
    return { route: 'webhook', asks: isPing ? 'ping' : 'event', key };
  }
  const resource = `${next()}/${next()}`;
  if (service === 'pagerduty') {
    const isKnown = resource === 'v2/enqueue' && segments.length === 0;
    return { route: 'pagerduty', asks: isKnown ? 'event' : 'unknown' };
  }
  if (service !== 'opsgenie') return { route: 'webhook', asks: 'unknown' };
  if (resource === 'v2/alerts') return alertPath(method, segments);
  if (resource === 'v2/heartbeats' && segments.length > 1 && segments.at(-1) === 'ping')
    return { route: 'opsgenie', asks: 'ping', heartbeat: decoded(segments.slice(0, -1)) };
  return { route: 'opsgenie', asks: 'unknown' };
}

/** Reads the segments after `/v2/alerts`. */
function alertPath(method: string, segments: readonly string[]): IntakePath {
  const route = 'opsgenie';
  const last = segments.at(-1);
  if (last === undefined) return { route, asks: 'event' };
  if (method === 'GET' || method === 'HEAD') {
    const isStatus = segments.at(-2) === 'requests';
    return isStatus ? { route, asks: 'status', requestId: last } : { route, asks: 'unknown' };
  }
  // An alias may begin with a slash, as the name of a file does. But Grafana's alias is a hash, and it follows a doubled
  // slash if the URL in Grafana ends in a slash.
  const alias = decoded(segments.slice(0, -1)).replace(/^\/(?=[\da-f]{64}$)/, '');
  return { route, asks: 'event', about: { alias, action: last, hasRawSlash: segments.length > 2 } };
}

/** Returns a name as it is left in a path whose slashes a proxy has merged: without doubled, first and last slashes. */
export function withMergedSlashes(name: string): string {
  return name.replaceAll(/\/+/g, '/').replaceAll(/^\/|\/$/g, '');
}

/** Joins and unescapes segments. A `%` that begins no valid escape stays, as in the alias `disk 90%`. */
export function decoded(segments: readonly string[]): string {
  return segments.join('/').replace(/(?:%[\da-f]{2})+/gi, (escapes) => {
    try {
      return decodeURIComponent(escapes);
    } catch {
      return escapes;
    }
  });
}
