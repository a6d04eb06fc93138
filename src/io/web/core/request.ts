/**
 * Sends requests to the server. A failure is a {@link RequestError} whose message can be shown to the user unchanged,
 * because the server's errors say what is wrong and what to do.
 */

import { signal } from '@preact/signals';
import { capitalized } from '#base/lib/text/capitalized.ts';
import { jsonValue } from '#base/lib/text/json-values.ts';
import { requestPath } from '#base/lib/text/request-path.ts';
import type { AnswerOf, AnyInput, InputOf } from '#service/api/operation-types.ts';
import type { ProblemParts } from '#service/api/problems.ts';
import type { Routes } from '#service/api/routes.ts';
import { serverUrl } from './address.ts';
import { serverPath, type AnswerAt, type Source } from './api.ts';
import { authorization, credentials, noteEndedSession, refuse } from './credentials.ts';
import { pastPoint, atInstant, earliest, readsHistory, shownAt } from './past.ts';

/** A request fails if it is not answered within this time. The member may be unreachable. */
const TIMEOUT_MS = 15_000;
/** The timeout for requests about the past. They take longer, because the server computes the answer from the log. */
const PAST_TIMEOUT_MS = 120_000;

/** Whether the page has data to show: the server has answered it, and the user's access has not ended since. */
export const hasAnswered = signal(false);

/** A client that accepts this type gets the parts of an error. */
const PROBLEM_JSON = 'application/problem+json';
const ACCEPT = `application/json, ${PROBLEM_JSON}`;

const NO_CREDENTIALS = 'The server asks who you are.';

export class RequestError extends Error {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** Decide by these parts, and never by the message. Some errors have none. */
  readonly parts: ProblemParts;

  constructor(status: number, message: string, parts: ProblemParts = {}) {
    super(message);
    this.status = status;
    this.parts = parts;
  }
}

/**
 * Fetches `path` and returns its JSON. A response of JSON lines is returned as an array. Rejects with a {@link
 * RequestError}, also if `signal` is aborted.
 */
export async function read<Path extends Source>(
  path: Path,
  signal?: AbortSignal,
): Promise<AnswerAt<Path>> {
  const answer = prefetched.get(path) ?? ask(path, signal);
  prefetched.delete(path);
  const response = await answer;
  const at = Date.parse(response.headers.get('Tocsin-At') ?? '');
  if (pastPoint !== null && shownAt.peek() === null && Number.isFinite(at)) shownAt.value = at;
  const isLines = response.headers.get('Content-Type')?.includes('ndjson') === true;
  try {
    const text = await response.text();
    return JSON.parse(isLines ? `[${text.trim().replaceAll('\n', ',')}]` : text) as AnswerAt<Path>;
  } catch {
    throw new RequestError(response.status, 'The answer of the server ended early.');
  }
}

/** The prefetched responses that no view has read yet, by path. */
const prefetched = new Map<string, Promise<Response>>();

/**
 * Starts the first request of a view while the view's code is still loading. {@link read} later picks up the response.
 */
export function prefetch(path: Source): void {
  const answer = ask(path);
  // Ignore a failure here. The later call of `read` reports it.
  answer.catch(() => undefined);
  prefetched.set(path, answer);
}

function ask(path: string, signal?: AbortSignal): Promise<Response> {
  const limit = withTimeout(signal, readsHistory(path));
  return fetchResponse(serverPath(atInstant(path)), { headers: { Accept: ACCEPT } }, limit);
}

interface Options {
  readonly headers?: Readonly<Record<string, string>>;
  /** Replaces the default timeout. */
  readonly signal?: AbortSignal;
}

/**
 * Calls an operation, as in `call('DELETE /tokens/{name}', { name })`, and returns its answer. Rejects with a {@link
 * RequestError}. Unlike {@link read}, it always asks about the present.
 */
export async function call<Route extends keyof Routes>(
  route: Route,
  input: InputOf<Routes[NoInfer<Route>]> & Options,
): Promise<AnswerOf<Routes[Route]>> {
  if (pastPoint !== null && !/^GET |(?:preview|dry-run)$/.test(route)) {
    throw new RequestError(
      0,
      'This page shows the past, where nothing can be changed: go back to now.',
    );
  }
  const [path, init] = requestFor(route, input);
  const text = await (await fetchResponse(path, init, input.signal ?? withTimeout())).text();
  return JSON.parse(text || 'null') as AnswerOf<Routes[Route]>;
}

/** Returns the path and the options with which `fetch` calls an operation. */
export function requestFor(route: string, input: AnyInput & Options): readonly [string, Init] {
  const [method = '', template = ''] = route.split(' ');
  const headers = { Accept: ACCEPT, 'Content-Type': 'application/json', ...input.headers };
  const body = input.body === undefined ? null : JSON.stringify(input.body);
  return [serverPath(requestPath(template, input)), { method, headers, body, cache: 'no-store' }];
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof RequestError && error.status === status;
}

function withTimeout(signal?: AbortSignal, readsLog = false): AbortSignal {
  const timeout = AbortSignal.timeout(
    pastPoint === null && !readsLog ? TIMEOUT_MS : PAST_TIMEOUT_MS,
  );
  return signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
}

type Init = Omit<RequestInit, 'headers'> & { readonly headers: Readonly<Record<string, string>> };

/**
 * Sends a request with the user's credentials, and returns the successful response with its body unread. Rejects with a
 * {@link RequestError}.
 */
export async function fetchResponse(
  path: string,
  { headers, ...init }: Init,
  signal: AbortSignal,
): Promise<Response> {
  if (credentials.peek() !== 'good') throw new RequestError(401, NO_CREDENTIALS);
  const authHeaders = authorization();
  // With `X-Requested-With`, a server that has `oidc` does not make the browser prompt for a password.
  const all = { ...headers, ...authHeaders, 'X-Requested-With': 'tocsin' };
  const options: RequestInit = { ...init, headers: all, signal, redirect: 'manual' };
  const response = await fetch(serverUrl(path), options).catch(() => {
    throw new RequestError(0, 'The server does not answer.');
  });
  if (response.ok) {
    hasAnswered.value = true;
    return response;
  }
  const since = Date.parse(response.headers.get('Tocsin-Earliest') ?? '');
  if (Number.isFinite(since)) earliest.value = since;
  const own = await ownErrorIn(response);
  if (own === null && asksToSignIn(response, init.method)) {
    noteEndedSession();
    throw new RequestError(401, 'Your sign-in has ended. Reload the page.');
  }
  const error = own ?? foreignError(response.status);
  const { message } = error;
  if (response.status === 401) refuse(authHeaders);
  // If the user may not even read, ask for another token. A page that shows only errors would be useless.
  if (response.status === 403 && !hasAnswered.peek()) refuse(authHeaders, message);
  // The event stream needs only the scope `read`. A user who has lost that scope is no longer shown any data.
  else if (response.status === 403 && path.startsWith(serverPath('/events'))) {
    hasAnswered.value = false;
    refuse(authHeaders, `Your access has ended. ${message}`);
  }
  throw error;
}

/**
 * Reads an error response of Tocsin: a sentence with its parts, or only the sentence, as API v2 may send it.
 * Returns null for any other body, such as the HTML page of a proxy.
 */
export async function ownErrorIn(response: Response): Promise<RequestError | null> {
  const body = jsonValue(await response.text());
  if (typeof body === 'string') return new RequestError(response.status, sentence(body));
  const { detail, title, ...parts } = Object(body) as ProblemParts & Record<string, unknown>;
  // A gateway may send the same media type, but it gives its errors a title.
  const isOwn = response.headers.get('Content-Type') === PROBLEM_JSON && title === undefined;
  return isOwn && typeof detail === 'string'
    ? new RequestError(response.status, sentence(detail), parts)
    : null;
}

export function foreignError(status: number): RequestError {
  return new RequestError(status, `The server answered with status ${status}.`);
}

/**
 * Whether the response of a proxy means that the user must sign in there. A proxy then redirects to its login, or answers
 * 401 or 403. A 403 for a change does not count, because a firewall may only dislike the text in its body.
 */
function asksToSignIn({ status, type }: Response, method = 'GET'): boolean {
  return type === 'opaqueredirect' || status === 401 || (status === 403 && method === 'GET');
}

function sentence(text: string): string {
  const first = capitalized(text);
  return /[.!?]$/.test(first) ? first : `${first}.`;
}
