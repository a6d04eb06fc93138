/**
 * Derives from an operation what a client sends, and what it gets back. If a path, a parameter or a schema changes, the
 * compiler therefore names each call in the browser and in the command line that no longer fits.
 */

import type { z } from 'zod';
import type { Query, QueryValue } from '#base/lib/text/request-path.ts';

/** The parsed answer of an operation. An answer of JSON lines is a list. */
export type AnswerOf<Op> = Op extends { answer: { 'application/json': infer Schema } }
  ? z.output<Schema>
  : Op extends { answer: { 'application/x-ndjson': infer Schema } }
    ? z.output<Schema>[]
    : never;

/** The JSON body of an operation. A client may pass read-only lists. */
export type BodyOf<Op> = Op extends { body: { 'application/json': infer Schema } }
  ? DeepReadonly<z.input<Schema>>
  : never;

export type DeepReadonly<T> = T extends object
  ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> }
  : T;

/** The parameters in the path and in the query of an operation, as in `{ name, query: { limit } }`. */
export type AddressOf<Op> = Op extends { path: infer Path }
  ? { readonly [Name in NamesInPath<Path>]: string } & QueryInput<Op>
  : never;

/** All that a client gives to an operation, as in `{ name, query: { limit }, body }`. */
export type InputOf<Op> = Op extends { body: object }
  ? AddressOf<Op> & { readonly body: BodyOf<Op> }
  : AddressOf<Op>;

/** The input of any operation, as the code that builds the request sees it. */
export interface AnyInput {
  readonly query?: Query;
  readonly body?: unknown;
}

type NamesInPath<Path> = Path extends `${string}{${infer Name}}${infer Rest}`
  ? Name | NamesInPath<Rest>
  : never;

type NamesInQuery<Op, Traits = unknown> = Op extends { parameters: readonly (infer Each)[] }
  ? Each extends { in: 'query'; name: infer Name extends string } & Traits
    ? Name
    : never
  : never;

type OptionalNames<Op> = NamesInQuery<Op> | (Op extends { hasPast: true } ? 'at' : never);
type RequiredNames<Op> = NamesInQuery<Op, { required: true }>;

/** The query of an operation. Only the names are checked, because every value is sent as text. */
export type QueryOf<Op> = { readonly [Name in OptionalNames<Op>]?: QueryValue } & {
  readonly [Name in RequiredNames<Op>]: NonNullable<QueryValue>;
};

type QueryInput<Op> = [OptionalNames<Op>] extends [never]
  ? { readonly query?: never }
  : [RequiredNames<Op>] extends [never]
    ? { readonly query?: QueryOf<Op> }
    : { readonly query: QueryOf<Op> };
