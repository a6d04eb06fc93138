/**
 * The actor of a command, as the node that accepted the request has authenticated it.
 *
 * Promise: an actor comes from credentials, the address of a connection or a signal, never from the
 * content of a request. The actor of a command without this field is unknown.
 */

import { LIMITS } from './limits.ts';
import { oneOf, omittable, record, text, type Schema, type TypeOf } from './schema.ts';

/**
 * `user`: of basic authentication. `token`: the name of a bearer token. `address`: of the client,
 * if no authentication is required. `signal`: sent to the process. `node`: a node that acts by
 * itself.
 */
export const ACTOR_KINDS = ['user', 'token', 'address', 'signal', 'node'] as const;

export type ActorKind = (typeof ACTOR_KINDS)[number];

export const actorSchema = record({ kind: oneOf(ACTOR_KINDS), name: text(LIMITS.actorName) });

export type Actor = TypeOf<typeof actorSchema>;

/** An actor that can be stored: a name that is too long is truncated. */
export function actorOf(kind: ActorKind, name: string): Actor {
  return { kind, name: name.slice(0, LIMITS.actorName).toWellFormed() };
}

/** The last field of a command that a user causes; absent is written as null. */
export const actorField: Schema<Actor | undefined> = omittable(actorSchema);

/** As text: `user ann`. */
export function actorText(actor: Actor | null): string {
  return actor === null ? 'unknown' : `${actor.kind} ${actor.name}`;
}
