/**
 * The type that describes one operation of the HTTP API, and helpers for writing such descriptions.
 *
 * The large schemas of answers are wrapped in `z.lazy`, because a node needs them only for the OpenAPI document. Under a
 * memory limit of 100 MiB, these schemas would take the room of 1,000 alerts.
 */

import { z } from 'zod';

/** The root of Tocsin's own API, relative to the server's prefix. */
export const TOCSIN_API = '/tocsin/v1';

type Location = 'path' | 'query' | 'header';

export interface Parameter<Name extends string = string, In extends Location = Location> {
  readonly name: Name;
  readonly in: In;
  readonly description: string;
  readonly schema: z.ZodType;
  readonly required?: boolean;
}

/** The schema of a body for each media type. Null means that the body has no schema. */
export type Bodies = Readonly<Record<string, z.ZodType | null>>;

/** How the server treats a route, apart from its scope. Most routes have none of these traits. */
export interface RouteTraits {
  /**
   * Whether the route takes in alerts, readings or pings. Such a route is urgent. It also does not wait until the member
   * has caught up, because input must reach the leader even through a member that lags far behind.
   */
  readonly carriesAlerts?: boolean;
  /**
   * Whether the route is served on the reserved connections, when all other connections are in use. If its path has
   * parameters, this holds for every request below the part before the first parameter, with any method.
   */
  readonly isUrgent?: boolean;
  /** Whether a parameter in the path may be a key or a token. The log then shows the path without its parameters. */
  readonly hasSecretPath?: boolean;
  /**
   * Whether the route makes a credential, or gives more scopes to a credential. Neither an open port nor a token of the
   * API may use it. The backup key may, even without `--accounts`.
   */
  readonly makesCredentials?: boolean;
  /**
   * By default, a route other than GET runs only after the member has caught up with the leader.
   *
   * - `by-route`: the route does not wait first. It calls `linearizableRead` itself, where a stale state could cause a
   *   rejection.
   * - `if-possible`: the route changes nothing, so it also runs without a leader. A rejection may then be due to a stale
   *   state, so it becomes a 503.
   */
  readonly catchUp?: 'by-route' | 'if-possible';
}

export interface Operation extends RouteTraits {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path below {@link TOCSIN_API}, with parameters written as `{name}`. */
  readonly path: string;
  /** The scope that the client's credential must have. With `any`, each scope is enough. `public` needs no credential. */
  readonly scope: 'read' | 'push' | 'silence' | 'define' | 'what-if' | 'admin' | 'any' | 'public';
  readonly summary: string;
  /** Whether the operation accepts `at=POINT`, to show the state at an earlier point in the log. */
  readonly hasPast?: boolean;
  /**
   * What the node must have, or else it answers 503. By default, a GET needs a node that is ready, and other methods
   * only wait as `catchUp` says. With `state`, the node needs some state, but no leader.
   */
  readonly needs?: 'state' | 'nothing';
  /** Whether a GET runs at once. By default, it waits for a slot in the limit of concurrent reads. */
  readonly skipsReadLimit?: boolean;
  readonly parameters?: readonly Parameter[];
  readonly body?: Bodies;
  /** Whether the handler reads the body itself, with limits of its own. By default, the handler gets the parsed JSON. */
  readonly hasLargeBody?: boolean;
  /** Whether the body must be small, and may be empty. No error quotes such a body, so it can carry a password. */
  readonly hasSmallBody?: boolean;
  /** The bodies of a response with status 200. */
  readonly answer: Bodies;
  /** True if the status is 201, with the same body, when the request creates the resource. */
  readonly creates?: boolean;
  /** True if the status is 202, with the same body, when the change waits for a further request. */
  readonly canWait?: boolean;
}

/** The operations of one resource, by name. Write `as const satisfies Operations`, so that the clients get their types. */
export type Operations = Readonly<Record<string, Operation>>;

/** The traits of a GET that answers even while the node is not ready, and never waits behind long reads. */
export const AT_ANY_TIME = { needs: 'nothing', skipsReadLimit: true } as const;

export const json = <Schema extends z.ZodType>(
  schema: Schema,
): { readonly 'application/json': Schema } => ({ 'application/json': schema });

const parameterIn =
  <In extends Location>(location: In) =>
  <Name extends string>(
    name: Name,
    description: string,
    schema: z.ZodType = z.string(),
  ): Parameter<NoInfer<Name>, In> => ({ name, in: location, description, schema });

export const inQuery = parameterIn('query');

export const inHeader = parameterIn('header');

export const required = <Given extends Parameter>(
  parameter: Given,
): Given & { readonly required: true } => ({ ...parameter, required: true });

export const inPath = (name: string, description: string): Parameter<string, 'path'> =>
  required(parameterIn('path')(name, description));

export const limitParameter = (description: string): Parameter<'limit', 'query'> =>
  inQuery('limit', description, z.int().min(1));
