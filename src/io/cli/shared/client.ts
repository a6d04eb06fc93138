/**
 * How the subcommands query a running node: one request, one JSON answer, and a sentence for each
 * error.
 */

import { InvalidArgumentError, Option } from 'commander';
import { Agent, request } from 'undici';
import { parseDuration } from '../../lib/time/durations.ts';
import { env } from './environment.ts';
import { connectOptions, readWebClient, type WebClient } from './web-client.ts';

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly url: string;
  readonly body?: unknown;
  readonly timeoutMs: number;
  /**
   * The credentials of the client, and the CA with which it verifies the node; undefined for no
   * credentials over plain HTTP.
   */
  readonly web: WebClient | undefined;
  /** Longer answers are refused; 4 MiB when left out. */
  readonly answerBytesMax?: number;
  /** The media type of a successful answer that is returned as its text. */
  readonly textType?: RegExp;
}

export type CallAnswer =
  | { readonly ok: true; readonly status: number; readonly json: unknown }
  | { readonly ok: false; readonly message: string };

/** A status has a few kilobytes; a server that sends a thousand times as much is not a node. */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

/** Never rejects. An answer with an error status is an answer. */
export async function call({
  answerBytesMax = ANSWER_BYTES_MAX,
  body,
  method,
  textType,
  timeoutMs,
  url,
  web,
}: Call): Promise<CallAnswer> {
  const dispatcher = new Agent({
    maxResponseSize: answerBytesMax,
    connect: await connectOptions(url, web),
  });
  const authorization = web?.authorization ?? null;
  try {
    const answer = await request(url, {
      dispatcher,
      method,
      signal: AbortSignal.timeout(timeoutMs),
      headers: {
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(authorization === null ? {} : { authorization }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    if (answer.statusCode === 401) {
      return { ok: false, message: `${url} requires credentials: ${CREDENTIALS_HINT}` };
    }
    const text = await answer.body.text();
    const status = answer.statusCode;
    const isText = status < 300 && textType?.test(String(answer.headers['content-type'])) === true;
    return { ok: true, status, json: isText ? text : jsonOf(text, status) };
  } catch (error) {
    return { ok: false, message: `${url} did not respond: ${causeOf(error as Error, timeoutMs)}` };
  } finally {
    await dispatcher.destroy();
  }
}

/** The error text of an answer with an error status. */
export function errorText(
  url: string,
  { json, status }: { readonly json: unknown; readonly status: number },
): string {
  const reason = typeof json === 'string' && json !== '' ? `: ${json}` : '';
  return `${url} answered ${status}${reason}`;
}

const CREDENTIALS_HINT = 'put valid credentials in the file of --web-client-config';

/** Null for an answer without a body. */
function jsonOf(text: string, status: number): unknown {
  if (text === '') return null;
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    // An error of a proxy need not be JSON.
    if (status >= 400) return text;
    throw error;
  }
}

function causeOf(error: Error & { readonly code?: string }, timeoutMs: number): string {
  if (error.name === 'TimeoutError') return `timed out after ${timeoutMs} ms`;
  if (error instanceof SyntaxError) return 'the response is not JSON';
  if (error.code === 'ECONNREFUSED') {
    return `${error.message || error.code} (hint: no node listens there; give the address of another member with --url)`;
  }
  // A host name with several addresses fails with an error for each of them, and without its own
  // message.
  return error.message || (error.code ?? error.name);
}

/** The flags for the address of the node, the time limit and the credentials. */
export function nodeOptions(): readonly [url: Option, timeout: Option, web: Option] {
  return [
    env(new Option('--url <url>', 'HTTP address of the node'))
      .default('http://127.0.0.1:9093')
      .argParser(parseUrl),
    env(new Option('--timeout <duration>', 'request timeout'))
      .default(5_000, '5s')
      .argParser(parseTimeout),
    env(
      new Option('--web-client-config <file>', "credentials and TLS: amtool's http.config.file"),
    ).argParser(parseWebClient),
  ];
}

export function parseUrl(text: string): string {
  const url = text.includes('://') ? text : `http://${text}`;
  if (URL.canParse(url) && /^https?:\/\/./.test(url)) return url.replace(/\/+$/, '');
  throw new InvalidArgumentError('write for example http://127.0.0.1:9093.');
}

function parseTimeout(text: string): number {
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.value > 0) return parsed.value;
  throw new InvalidArgumentError('write for example 5s.');
}

export function parseWebClient(file: string): WebClient {
  const read = readWebClient(file);
  if (read.ok) return read.value;
  throw new InvalidArgumentError(read.message);
}

/** The same place on another member: its own host and port, the scheme and prefix of `url`. */
export function urlOfMember(url: string, httpAddress: string): string {
  const other = new URL(url);
  other.host = httpAddress;
  return other.href.replace(/\/+$/, '');
}
