/**
 * The HTTP client of the subcommands. It sends one request to a running node, parses the JSON answer, and turns each
 * failure into a message for the user.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidArgumentError, type Command, type Option } from 'commander';
import { parseDuration } from '#base/lib/time/durations.ts';
import { envOption } from './environment.ts';
import type { NodeFlags } from './failover.ts';
import { DELAY_MS_MAX, send, textOf, type HttpAnswer } from './http-request.ts';
import { TOKEN_EXAMPLE, urlOption, webClientOption, type UrlList } from './node-address.ts';
import { ACCEPT_CODES, errorIn, type NodeError } from './node-errors.ts';
import type { WebClient } from './web-client.ts';

/** For the help of a subcommand that has no exit codes of its own. */
export const CLIENT_EXIT_CODES = `Exit codes:
  0  success
  1  the request was rejected
  2  invalid command line
  4  the node is unreachable or unavailable; retry later`;

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly url: string;
  readonly body?: unknown;
  readonly timeoutMs: number;
  /** True if `timeoutMs` applies to each pause in the answer, and not to the whole answer. */
  readonly isStreamed?: boolean | undefined;
  /** If set, this URL is asked during the wait, and each healthy answer starts `timeoutMs` again. */
  readonly healthUrl?: string;
  /** The client's credentials and TLS settings, from `--web-client-config`. Undefined if that flag is not given. */
  readonly web: WebClient | undefined;
  /** The maximum size of the answer. A longer answer is an error. The default is 4 MiB. */
  readonly answerBytesMax?: number | undefined;
  /**
   * If a successful answer has a media type that matches this, its body is returned as a string and not parsed as JSON.
   */
  readonly textType?: RegExp | undefined;
}

export type CallAnswer =
  /** An answer with an error status has `reason` and `code`, and any other answer has `json`. */
  | (NodeError & { readonly ok: true; readonly json?: unknown })
  | {
      readonly ok: false;
      readonly message: string;
      /** Present if the server cannot have received the request, because no connection was established. */
      readonly isUnsent?: true;
      /** Present if the server has answered that it requires credentials. */
      readonly isUnauthorized?: true;
    };

/**
 * The default limit on the size of an answer. A status has a few kilobytes, so a server that sends a thousand times as
 * much is not a node.
 */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Sends one request, and never rejects. The result is `ok` whenever the server answered, even with an error status,
 * except for 401.
 */
export async function call({
  answerBytesMax = ANSWER_BYTES_MAX,
  body,
  healthUrl,
  isStreamed = false,
  method,
  textType,
  timeoutMs,
  url,
  web,
}: Call): Promise<CallAnswer> {
  const waiting = new AbortController();
  const { signal } = waiting;
  const timer = isStreamed ? undefined : setTimeout(() => waiting.abort(), timeoutMs);
  if (healthUrl !== undefined)
    void whileHealthy(healthUrl, { signal, web }, timeoutMs, () => timer?.refresh());
  let isConnected = false;
  const onConnect = (): void => void (isConnected = true);
  try {
    const answer = await send(url, {
      body,
      headers: ACCEPT_CODES,
      method,
      onConnect,
      signal,
      silenceMsMax: isStreamed ? timeoutMs : Infinity,
      web,
    });
    const { status } = answer;
    if (status === 401) {
      answer.close();
      const message = `${url} requires credentials: ${credentialsHint(answer, web)}`;
      return { ok: false, message, isUnauthorized: true };
    }
    const text = await textOf(answer, answerBytesMax);
    // A body without a length ends without an error when the timeout closes its connection.
    signal.throwIfAborted();
    if (answer.keyProblem !== undefined) return { ok: true, status, reason: answer.keyProblem };
    if (status >= 400) return { ok: true, ...errorIn(text, status) };
    const isText = status < 300 && textType?.test(String(answer.headers['content-type'])) === true;
    return { ok: true, status, json: isText ? text : JSON.parse(text || 'null') };
  } catch (error) {
    const cause = signal.aborted ? `timed out after ${timeoutMs} ms` : causeOf(error as Error);
    const message = `${url} did not respond: ${cause}`;
    return isConnected ? { ok: false, message } : { ok: false, message, isUnsent: true };
  } finally {
    clearTimeout(timer);
    waiting.abort();
  }
}

/** A node ends a history query before this time. A healthy answer then comes from another member behind the same URL. */
const PROBING_MS_MAX = 330_000;

/** Calls `onHealthy` for each healthy answer of `url`, until `signal` aborts. */
async function whileHealthy(
  url: string,
  request: { readonly signal: AbortSignal; readonly web: WebClient | undefined },
  timeoutMs: number,
  onHealthy: () => void,
): Promise<void> {
  const { signal } = request;
  for (
    const end = performance.now() + PROBING_MS_MAX;
    !signal.aborted && performance.now() < end;
  ) {
    try {
      await sleep(timeoutMs / 4, undefined, { signal });
      const { close, status } = await send(url, request);
      close();
      if (status === 200) onHealthy();
    } catch {
      // The request itself reports a node that does not answer.
    }
  }
}

/** Says what to do about an answer with the status 401. */
export function credentialsHint({ keyProblem }: HttpAnswer, web: WebClient | undefined): string {
  const hint = `put valid credentials in the file of --web-client-config, such as ${TOKEN_EXAMPLE}`;
  if (keyProblem !== undefined) return `${keyProblem}; or ${hint}`;
  if (web?.authorization) return `the password or token is wrong, revoked or expired; ${hint}`;
  return `${hint}. If the node has --accounts, you can instead run this on its machine, with --url http://127.0.0.1:PORT`;
}

function causeOf(error: Error & { readonly code?: string }): string {
  if (error instanceof SyntaxError) return 'the response is not JSON';
  if (error.code === 'ECONNREFUSED') {
    return `${error.message || error.code} (hint: no node listens there; give the address of another member with --url)`;
  }
  // If a host name has several addresses, the error wraps one error for each address and has no message itself.
  return error.message || (error.code ?? error.name);
}

/** Returns the flags `--url` and `--timeout`. A command that has them also needs {@link withWebClient}. */
export function nodeOptions(): readonly [url: Option, timeout: Option] {
  return [
    urlOption().argParser(parseUrl),
    envOption('--timeout <duration>', "how long to wait for the node's answer")
      .default(5_000, '5s')
      .argParser(parseTimeout),
  ];
}

/** Adds `--web-client-config` to `command`, and returns the command. The action gets the settings in that file. */
export function withWebClient(command: Command): Command {
  return command.addOption(webClientOption()).hook('preAction', async () => {
    const web = await readWebClientFlag(command).catch(({ message }: Error) =>
      command.error(`error: ${message}`),
    );
    const source = command.getOptionValueSource(WEB_CLIENT);
    if (source !== undefined) command.setOptionValueWithSource(WEB_CLIENT, web, source);
  });
}

/** Adds `--url`, `--timeout` and `--web-client-config`, which all commands that contact a node share. Returns the command. */
export function withNodeOptions(command: Command): Command {
  for (const option of nodeOptions()) command.addOption(option);
  return withWebClient(command);
}

/** Returns a function that adds a subcommand to `parent`. Each subcommand gets the flags of {@link withNodeOptions}. */
export function nodeSubcommands(parent: Command): (name: string, description: string) => Command {
  return (name, description) => withNodeOptions(parent.command(name).description(description));
}

/** Parses the value of `--url`. It drops a user and password, which are never sent and must not appear in messages. */
export function parseUrl(text: string): string | UrlList {
  const urls = text.split(/,\s*(?=\w+:\/\/)/).flatMap((part) => {
    // A comma in a password or in a path does not separate two URLs.
    const [, scheme = 'http://', hosts = '', path = ''] =
      /^(\w+:\/\/)?(?:[^/?#]*@)?([^/?#]*)(.*)$/s.exec(part.trim()) ?? [];
    return hosts.split(',').map((host, i, { length }) => {
      const url = `${scheme}${host.trim()}${i === length - 1 ? path : ''}`;
      if (URL.canParse(url) && /^https?:\/\/[^/]/.test(url)) return url.replace(/\/+$/, '');
      throw new InvalidArgumentError(
        'write for example http://127.0.0.1:9093, or a list such as http://a:9093,http://b:9093.',
      );
    });
  });
  const all = [...new Set(urls)];
  return all.length > 1 ? { all } : all.join();
}

/**
 * Parses the values that `command` has for the flags of `historyNodeOptions`. A history command does this only when it
 * asks a node, so that an invalid environment variable has no effect on reading a data directory. Throws an
 * InvalidArgumentError that names the invalid flag or variable.
 */
export async function readNodeFlags(command: Command): Promise<NodeFlags> {
  return {
    url: readFlag(command, 'url', parseUrl),
    timeout: readFlag(command, 'timeout', parseTimeout),
    webClientConfig: await readWebClientFlag(command),
  };
}

function readFlag<T>(command: Command, key: string, parse: (text: string) => T): T {
  const text = command.getOptionValue(key) as string;
  try {
    return parse(text);
  } catch (error) {
    const option = command.options.find((each) => each.attributeName() === key);
    const name = command.getOptionValueSource(key) === 'env' ? option?.envVar : option?.long;
    const shown = JSON.stringify(key === 'url' ? text.replace(/.*@/s, '…@') : text);
    throw new InvalidArgumentError(`${name} ${shown}: ${(error as Error).message}`);
  }
}

function parseTimeout(text: string): number {
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.value > 0) return Math.min(parsed.value, DELAY_MS_MAX);
  throw new InvalidArgumentError('write for example 5s.');
}

/** The key under which Commander keeps the value of `--web-client-config`. */
const WEB_CLIENT = 'webClientConfig';

/** Reads the file of `--web-client-config`. Its reader, with the YAML parser, is loaded only if a file is named. */
async function readWebClientFlag(command: Command): Promise<WebClient | undefined> {
  if (command.getOptionValue(WEB_CLIENT) === undefined) return undefined;
  const { readWebClient } = await import('./web-client.ts');
  return readFlag(command, WEB_CLIENT, (file) => {
    const read = readWebClient(file);
    if (read.ok) return read.value;
    throw new InvalidArgumentError(read.message);
  });
}
