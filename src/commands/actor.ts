/**
 * The actor of a command is who caused it, as authenticated by the node that accepted the request.
 *
 * An actor always comes from credentials, from the address of a connection or from a signal, and never from the content
 * of a request. If a command has no `actor` field, its actor is unknown.
 */

import { LIMITS } from './limits.ts';
import { oneOf, omittable, record, text, type Schema, type TypeOf } from './schema.ts';

/**
 * The kinds of actor:
 * - `user`: a user name of basic authentication.
 * - `token`: the name of a bearer token.
 * - `address`: the address of the client, if no authentication is required.
 * - `signal`: a signal that was sent to the process.
 * - `node`: a node that acts without a request.
 */
export const ACTOR_KINDS = ['user', 'token', 'address', 'signal', 'node'] as const;

export type ActorKind = (typeof ACTOR_KINDS)[number];

export const actorSchema = record({ kind: oneOf(ACTOR_KINDS), name: text(LIMITS.actorName) });

export type Actor = TypeOf<typeof actorSchema>;

/** Returns an actor that can be stored. A name that is too long is truncated. */
export function actorOf(kind: ActorKind, name: string): Actor {
  return { kind, name: name.slice(0, LIMITS.actorName).toWellFormed() };
}

/**
 * The schema of the `actor` field, which comes last in a command that a user causes. An absent actor is stored as null.
 */
export const actorField: Schema<Actor | undefined> = omittable(actorSchema);

/** Formats an actor, such as `user ann`. */
export function actorText(actor: Actor | null): string {
  return actor === null ? 'unknown' : `${actor.kind} ${actor.name}`;
}
