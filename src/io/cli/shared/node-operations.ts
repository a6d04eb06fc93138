/**
 * Adapts the operations of `service/api` for the subcommands. Import the table of one resource, and not the whole `API`,
 * so that a command loads only the schemas that it needs.
 */

import type { z } from 'zod';
import { requestPath } from '#base/lib/text/request-path.ts';
import type { AddressOf, AnswerOf, DeepReadonly, QueryOf } from '#service/api/operation-types.ts';
import { json, TOCSIN_API, type Operation } from '#service/api/operation.ts';

export interface NodeOperation extends Pick<
  Operation,
  'answer' | 'body' | 'method' | 'parameters' | 'path'
> {
  /** What comes before `path`. The default is the root of Tocsin's own API. */
  readonly root?: string;
  /** If the media type of the answer matches, the schema gets the answer as text, and not as parsed JSON. */
  readonly textType?: RegExp;
}

type WithAnswer<Op, Schema> = Omit<Op, 'answer'> & {
  readonly answer: { readonly 'application/json': Schema };
};

/**
 * Refuses the names in a query that the operation does not have. By itself, the compiler finds such a name only in an
 * object literal, and not in a variable.
 */
export interface KnownQuery<Op, Names extends string> {
  readonly query?: { readonly [Name in Names]?: Name extends keyof QueryOf<Op> ? unknown : never };
}

/** Returns the path and the query of a request. Empty values are sent too, because the user may have given them. */
export function pathOf<Op extends NodeOperation, Names extends string>(
  operation: Op,
  address: AddressOf<Op> & KnownQuery<Op, Names>,
): string {
  const { path, root = TOCSIN_API } = operation;
  return root + requestPath(path, address, { keepsEmptyValues: true });
}

/**
 * Returns the operation with another schema for its answer, such as a schema of only the fields that a command reads.
 * The call compiles only if `schema` accepts the operation's answer.
 */
export function withAnswer<Op extends NodeOperation, Schema extends z.ZodType>(
  operation: Op,
  schema: Schema &
    (AnswerOf<Op> extends DeepReadonly<z.input<Schema>> ? unknown : 'must accept the answer'),
): WithAnswer<Op, Schema> {
  return { ...operation, answer: json(schema) };
}

/** Returns the operation with a schema for an answer that is text of the media type `textType`. */
export function withTextAnswer<Op extends NodeOperation, Answer>(
  operation: Op,
  textType: RegExp,
  schema: z.ZodType<Answer, string>,
): WithAnswer<Op, z.ZodType<Answer, string>> {
  return { ...operation, textType, answer: json(schema) };
}
