/** Calls one operation of the API on a running node, and returns either the validated answer or an error with an exit code. */

import type { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import type { AnswerOf, AnyInput, InputOf } from '#service/api/operation-types.ts';
import { call, type Call, type CallAnswer } from './client.ts';
import type { Terminals } from './command-io.ts';
import { askInTurn, urlOf, type NodeFlags } from './failover.ts';
import { errorText, type NodeError } from './node-errors.ts';
import { pathOf, type KnownQuery, type NodeOperation } from './node-operations.ts';
import { Output } from './render-output.ts';

export type { NodeFlags };

/** The maximum size of an answer. It is generous, because the list of alerts can be long during a large outage. */
const LIST_BYTES_MAX = 256 * 1024 * 1024;

/** How to send a request. A command gives these traits together with the input of the operation. */
interface Traits extends Pick<Call, 'answerBytesMax' | 'isStreamed'> {
  /** Whether the request changes nothing, and may therefore be sent twice. By default, that is true only for GET. */
  readonly isRead?: boolean;
  /** True if the node reads its history before it answers. The timeout then counts only while the node is not healthy. */
  readonly readsHistory?: boolean;
}

type Input<Op, Names extends string> = InputOf<Op> & KnownQuery<Op, Names> & Traits;

const UNKNOWN_OUTCOME =
  'the outcome is unknown, because the node may have applied the change. Before you repeat the command, check with the matching ls command, or with: tocsin replay --from -5m';

/** A server's answer with the URL that was requested, or the reason why there is no usable answer. */
export type NodeCall =
  | (Extract<CallAnswer, { readonly ok: true }> & { readonly url: string })
  | {
      readonly ok: false;
      readonly message: string;
      readonly isUnauthorized?: true;
      readonly canTryNext?: boolean;
    };

/**
 * Sends a request to the node of `--url`, or to one member of a list. A read goes on to the next member after a failure.
 * A change goes on only if the member cannot have received it.
 */
export function callNode<Op extends NodeOperation, Names extends string>(
  operation: Op,
  input: Input<Op, Names>,
  flags: NodeFlags,
): Promise<NodeCall> {
  const { method, textType } = operation;
  const { answerBytesMax, body, isRead, isStreamed, readsHistory } = input as AnyInput & Traits;
  const request = { answerBytesMax, body, isStreamed, method, textType };
  const isChange = !(isRead ?? method === 'GET');
  return askInTurn(flags, async (base): Promise<NodeCall> => {
    const url = base + pathOf(operation, input as never);
    const web = flags.webClientConfig;
    const probe = readsHistory && { healthUrl: `${base}/-/healthy` };
    const answer = await call({ ...request, ...probe, url, timeoutMs: flags.timeout, web });
    if (answer.ok && (answer.status < 500 || typeof flags.url === 'string'))
      return { ...answer, url };
    if (!answer.ok && answer.isUnauthorized) return answer;
    const message = answer.ok ? errorText(url, answer).trimEnd() : answer.message;
    if (!isChange || (!answer.ok && answer.isUnsent))
      return { ok: false, message, canTryNext: true };
    const isRejected = answer.ok && answer.code === 'not-applied';
    return { ok: false, message: isRejected ? message : `${message}\n  ${UNKNOWN_OUTCOME}` };
  });
}

export type NodeResponse<Answer> =
  | { readonly ok: true; readonly value: Answer; readonly status?: number }
  | {
      readonly ok: false;
      readonly exit: ExitCode;
      readonly message: string;
      /** If the node answered with an error, `status` is the HTTP status and `reason` is the node's error message. */
      readonly status?: number;
      readonly reason?: string;
      readonly code?: NodeError['code'];
      readonly problems?: NodeError['problems'];
      readonly isUnauthorized?: true | undefined;
    };

/** Calls an operation, and validates the answer with the operation's schema. Failures are returned, never thrown. */
export async function ask<Op extends NodeOperation, Names extends string>(
  operation: Op,
  input: Input<Op, Names>,
  flags: NodeFlags,
): Promise<NodeResponse<AnswerOf<Op>>> {
  const answer = await callNode(operation, { ...input, answerBytesMax: LIST_BYTES_MAX }, flags);
  if (!answer.ok) {
    const { isUnauthorized, message } = answer;
    return { ok: false, exit: EXIT.unavailable, message, isUnauthorized };
  }
  const { code, json, problems, reason, status, url } = answer;
  if (![200, 201, 202].includes(status)) {
    // A retry can succeed after a 429 or a 5xx, such as from a node without a leader. Other errors are final.
    const isRefusal = status < 500 && status !== 429;
    const exit = isRefusal ? EXIT.refused : EXIT.unavailable;
    const message = errorText(url, answer);
    return { ok: false, exit, message, status, code, problems, reason: reason ?? message };
  }
  const parsed = schemaOf(operation).safeParse(json);
  if (parsed.success) return { ok: true, value: parsed.data, status };
  const message = `${url} is neither an Alertmanager nor a Tocsin node: unexpected response`;
  return { ok: false, exit: EXIT.unavailable, message };
}

function schemaOf<Op extends NodeOperation>({ answer }: Op): z.ZodType<AnswerOf<Op>> {
  return answer['application/json'] as z.ZodType<AnswerOf<Op>>;
}

/** Calls an operation, and prints either the lines for its answer to stdout, or its error. Returns the exit code. */
export async function askAndPrint<Op extends NodeOperation, Names extends string>(
  operation: Op,
  input: Input<Op, Names>,
  { flags, io }: { readonly flags: NodeFlags; readonly io: Terminals },
  linesOf: (answer: AnswerOf<Op>) => readonly string[] = () => [],
): Promise<ExitCode> {
  const asked = await ask(operation, input, flags);
  if (!asked.ok) return printFailure(asked, io);
  await new Output(io.stdout).lines(linesOf(asked.value));
  return EXIT.ok;
}

/** Prints the error message of a failed request, and returns its exit code. */
export function printFailure(
  { exit, message }: { readonly exit: ExitCode; readonly message: string },
  { stderr }: Terminals,
): Promise<ExitCode> {
  return new Output(stderr).fail(exit, message);
}

export type Fetched<Answer> =
  | { readonly ok: true; readonly value: Answer; readonly json: unknown }
  | { readonly ok: false; readonly message: string; readonly isUnauthorized?: true };

/**
 * Fetches a small document that only a Tocsin node has, such as its status. Unlike {@link ask}, it also returns the
 * JSON as it came, and its failures have no exit code.
 */
export async function fetchDocument<Op extends NodeOperation, Names extends string>(
  operation: Op,
  input: Input<Op, Names>,
  flags: NodeFlags,
): Promise<Fetched<AnswerOf<Op>>> {
  const answer = await callNode(operation, input, flags);
  if (!answer.ok) return answer;
  const { url } = answer;
  if (answer.status !== 200) return { ok: false, message: errorText(url, answer) };
  const parsed = schemaOf(operation).safeParse(answer.json);
  if (parsed.success) return { ok: true, value: parsed.data, json: answer.json };
  return { ok: false, message: `${url} is not a Tocsin node: unexpected response` };
}

/** Returns the flags for asking another member: the same scheme and path prefix, with the member's host and port. */
export function flagsForMember(
  flags: NodeFlags,
  member: { readonly httpAddress: string },
): NodeFlags {
  const url = new URL(urlOf(flags));
  url.host = member.httpAddress;
  return { ...flags, url: url.href.replace(/\/+$/, '') };
}
