/** Reads the body of an error response. Commands act on the `code` of an error, and never on its sentence. */

import { z } from 'zod';
import { jsonValue } from '#base/lib/text/json-values.ts';
import { PROBLEM_JSON, type ProblemCode } from '#service/api/problems.ts';

export interface NodeError {
  readonly status: number;
  /** The error message of the server. Undefined if the body has no message. */
  readonly reason?: string | undefined;
  /** A code of a later release is no {@link ProblemCode}, and so matches nothing. */
  readonly code?: ProblemCode | undefined;
  /** The single problems of a refused definition. */
  readonly problems?: readonly NodeProblem[] | undefined;
}

/** An error or a warning about the key `path` of a definition. The path of the whole definition is empty. */
export type NodeProblem = Readonly<Record<'detail' | 'path', string>>;

/** The header that asks for the code of an error. Without it, `/api/v2` and `/-/reload` send only the sentence. */
export const ACCEPT_CODES = { accept: `*/*, ${PROBLEM_JSON}` } as const;

const partsSchema = z.object({
  detail: z.string(),
  code: z.custom<ProblemCode>().optional(),
  problems: z.array(z.object({ detail: z.string(), path: z.string() })).optional(),
});

/** Reads an error from the text of its body. */
export function errorIn(text: string, status: number): NodeError {
  // The body may be empty or plain text, such as the error page of a proxy.
  const json = jsonValue(text) ?? (text || null);
  if (typeof json === 'string') return { status, reason: json };
  const { data } = partsSchema.safeParse(json);
  return { status, reason: data?.detail, code: data?.code, problems: data?.problems };
}

/** Returns the message for the user about an error of the server at `url`. */
export function errorText(url: string, { code, reason, status }: NodeError): string {
  const hint =
    code === 'unknown-route'
      ? ' (hint: the member runs an earlier release than this command, so upgrade the member; or the path in --url is wrong)'
      : '';
  return `${url} answered ${status}${reason ? `: ${reason}` : ''}${hint}`;
}
