/** One request to a running node, for commands that print its answer or exit with its error. */

import type { z } from 'zod';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { call, errorText, type Call } from './client.ts';
import type { Terminals } from './command-io.ts';
import { Output } from './render-output.ts';
import type { WebClient } from './web-client.ts';

/** The flags of `nodeOptions`. */
export interface NodeFlags {
  readonly url: string;
  readonly timeout: number;
  readonly webClientConfig?: WebClient;
}

/** The list of alerts can be long in a large outage. */
const LIST_BYTES_MAX = 256 * 1024 * 1024;

interface Request extends Pick<Call, 'method' | 'body' | 'textType'> {
  readonly path: string;
  readonly query?: URLSearchParams;
}

export type NodeResponse<Answer> =
  | { readonly ok: true; readonly value: Answer; readonly status?: number }
  | {
      readonly ok: false;
      readonly exit: ExitCode;
      readonly message: string;
      /** Of an answer with an error status: that status, and the sentence of the node. */
      readonly status?: number;
      readonly reason?: string;
    };

/** `path` is that of the API. Never rejects. */
export async function askNode<Answer>(
  { path, query, ...request }: Request,
  schema: z.ZodType<Answer>,
  { timeout: timeoutMs, url: base, webClientConfig: web }: NodeFlags,
): Promise<NodeResponse<Answer>> {
  const asked = query?.toString() ?? '';
  const url = `${base}${path}${asked === '' ? '' : '?'}${asked}`;
  const answer = await call({
    ...request,
    url,
    timeoutMs,
    web,
    answerBytesMax: LIST_BYTES_MAX,
  });
  if (!answer.ok) return { ok: false, exit: EXIT.unavailable, message: answer.message };
  const { json, status } = answer;
  if (status !== 200 && status !== 201) {
    // After 429, and after the answer of a node without a leader, a retry can succeed.
    const isRefusal = status < 500 && status !== 429;
    const exit = isRefusal ? EXIT.refused : EXIT.unavailable;
    const message = errorText(url, answer);
    return { ok: false, exit, message, status, reason: typeof json === 'string' ? json : message };
  }
  const parsed = schema.safeParse(json);
  if (parsed.success) return { ok: true, value: parsed.data, status };
  const message = `${url} is neither an Alertmanager nor a Tocsin node: unexpected response`;
  return { ok: false, exit: EXIT.unavailable, message };
}

/** Says why there is no answer. */
export async function refusal(
  { exit, message }: { readonly exit: ExitCode; readonly message: string },
  { stderr }: Terminals,
): Promise<ExitCode> {
  await new Output(stderr).lines([`error: ${message}`]);
  return exit;
}
