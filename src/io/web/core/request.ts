/**
 * Sends requests to the server. A failure is a {@link RequestError} whose message can be shown to the user unchanged,
 * because the server's errors say what is wrong and what to do.
 */

import { signal } from '@preact/signals';
import { capitalized } from '../../base/lib/text/capitalized.ts';
import { serverUrl } from './address.ts';
import { authorization, credentials, noteEndedSession, refuse } from './credentials.ts';
import { pastPoint, atInstant, earliest, readsHistory, shownAt } from './past.ts';

/** A request fails if it is not answered within this time. The member may be unreachable. */
const TIMEOUT_MS = 15_000;
/** The timeout for requests about the past. They take longer, because the server computes the answer from the log. */
const PAST_TIMEOUT_MS = 120_000;

/** Whether the page has data to show: the server has answered it, and the user's access has not ended since. */
export const hasAnswered = signal(false);

export const EVENTS_PATH = 'tocsin/v1/events';

const NO_CREDENTIALS = 'The server asks who you are.';

export class RequestError extends Error {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/**
 * Fetches `path` and returns its JSON. A response of JSON lines is returned as an array. Rejects with a {@link
 * RequestError}, also if `signal` is aborted.
 */
export async function read<T>(path: string, signal?: AbortSignal): Promise<T> {
  const answer = prefetched.get(path) ?? ask(path, signal);
  prefetched.delete(path);
  const response = await answer;
  const at = Date.parse(response.headers.get('Tocsin-At') ?? '');
  if (pastPoint !== null && shownAt.peek() === null && Number.isFinite(at)) shownAt.value = at;
  const isLines = response.headers.get('Content-Type')?.includes('ndjson') === true;
  try {
    const text = await response.text();
    return JSON.parse(isLines ? `[${text.trim().replaceAll('\n', ',')}]` : text) as T;
  } catch {
    throw new RequestError(response.status, 'The answer of the server ended early.');
  }
}

/** The prefetched responses that no view has read yet, by path. */
const prefetched = new Map<string, Promise<Response>>();

/**
 * Starts the first request of a view while the view's code is still loading. {@link read} later picks up the response.
 */
export function prefetch(path: string): void {
  const answer = ask(path);
  // Ignore a failure here. The later call of `read` reports it.
  answer.catch(() => undefined);
  prefetched.set(path, answer);
}

function ask(path: string, signal?: AbortSignal): Promise<Response> {
  const headers = { Accept: 'application/json' };
  return fetchResponse(atInstant(path), { headers }, withTimeout(signal, readsHistory(path)));
}

/**
 * Sends a change to the server, and returns the JSON of the answer, or null if it has no body. Rejects with a {@link
 * RequestError}.
 */
export async function send<T = unknown>(
  method: 'POST' | 'DELETE',
  path: string,
  body?: unknown,
): Promise<T | null> {
  if (pastPoint !== null) {
    throw new RequestError(
      0,
      'This page shows the past, where nothing can be changed: go back to now.',
    );
  }
  const headers = { Accept: 'application/json', 'Content-Type': 'application/json' };
  const init = { method, headers, ...(body === undefined ? {} : { body: JSON.stringify(body) }) };
  const text = await (await fetchResponse(path, init, withTimeout())).text();
  return text === '' ? null : (JSON.parse(text) as T);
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
  const own = ownMessageIn(await response.text());
  if (own === null && asksToSignIn(response, init.method)) {
    noteEndedSession();
    throw new RequestError(401, 'Your sign-in has ended. Reload the page.');
  }
  const message = own ?? `The server answered with status ${response.status}.`;
  if (response.status === 401) refuse(authHeaders);
  // If the user may not even read, ask for another token. A page that shows only errors would be useless.
  if (response.status === 403 && !hasAnswered.peek()) refuse(authHeaders, message);
  // The event stream needs only the scope `read`. A user who has lost that scope is no longer shown any data.
  else if (response.status === 403 && path.startsWith(EVENTS_PATH)) {
    hasAnswered.value = false;
    refuse(authHeaders, `Your access has ended. ${message}`);
  }
  throw new RequestError(response.status, message);
}

/**
 * Returns the message of an error response, which Tocsin sends as a JSON string. Returns null for any other body, such as
 * the HTML page of a proxy.
 */
export function ownMessageIn(text: string): string | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'string' ? sentence(value) : null;
  } catch {
    return null;
  }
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
