/**
 * Names the operations of the API by their routes. The types come from the server's own tables, so the compiler checks
 * each path, parameter, body and answer.
 */

import { requestPath } from '#base/lib/text/request-path.ts';
import type { AddressOf, AnswerOf, BodyOf, QueryOf } from '#service/api/operation-types.ts';
import type { Reads, Routes } from '#service/api/routes.ts';

declare const ANSWER: unique symbol;

/** A path with its parameters filled in. It has the type of the answer that a GET of it gives. */
export type Resource<Answer> = string & { readonly [ANSWER]: Answer };

/** What the page can read: a path that needs no parameters, such as `/tokens`, or a {@link resource}. */
export type Source =
  | { [Path in keyof Reads]: object extends AddressOf<Reads[Path]> ? Path : never }[keyof Reads]
  | Resource<unknown>;

export type AnswerAt<Given extends Source> = Given extends keyof Reads
  ? AnswerOf<Reads[Given]>
  : Given extends Resource<infer Answer>
    ? Answer
    : never;

export type QueryAt<Path extends keyof Reads> = QueryOf<Reads[Path]>;

export type BodyAt<Route extends keyof Routes> = BodyOf<Routes[Route]>;

/** Fills in the parameters of a path, as in `resource('/schedules/{name}/shifts', { name, query: { from } })`. */
export function resource<Path extends keyof Reads>(
  path: Path,
  address: AddressOf<Reads[NoInfer<Path>]>,
): Resource<AnswerOf<Reads[Path]>> {
  return requestPath(path, address) as Resource<never>;
}

/** Returns the path of an operation from the root of the server, for `serverUrl` or `fetchResponse`. */
export function serverPath(path: string): string {
  // oxlint-disable-next-line api/no-spelled-path -- This is the only place that knows the root of the API.
  return /^\/(?:api\/v2|login)\//.test(path) ? path.slice(1) : `tocsin/v1${path}`;
}
