/**
 * Manages the token of this browser. The token is sent in a header of each request, never in a URL. A user name and
 * password are not stored here, because the browser handles those itself.
 *
 * A token that the server rejects is forgotten. The page then sends no requests until it has a new token, because the
 * server limits failed attempts.
 */

import { signal } from '@preact/signals';

const KEY = 'tocsin.token';

/**
 * Returns the browser's stores, or none if the browser denies access. Without a store, the token lasts only while the
 * page is open.
 */
function stores(): readonly Storage[] {
  try {
    return [sessionStorage, localStorage];
  } catch {
    return [];
  }
}

let token: string | null = stores().reduce<string | null>(
  (found, store) => found ?? store.getItem(KEY),
  null,
);

/**
 * The state of the credentials. `missing` means that the server requires credentials and there is no token. `refused`
 * means that the server rejected the token. `ended` means that a proxy in front of the server wants the user to sign in
 * again.
 */
export const credentials = signal<'good' | 'missing' | 'refused' | 'ended'>(
  token === null && wasRefused() ? 'missing' : 'good',
);

/** The server's message if it knew the user but denied access. Null if it did not recognize the credentials. */
export const refusal = signal<string | null>(null);

/**
 * Returns whether the page itself was served with status 401. The server does that when it requires credentials, so
 * that the page can ask for them before any request fails.
 */
function wasRefused(): boolean {
  const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return page?.responseStatus === 401;
}

interface AuthHeaders {
  readonly Authorization?: string;
}

/** Returns the headers that carry the credentials of a request. */
export function authorization(): AuthHeaders {
  return token === null ? {} : { Authorization: `Bearer ${token}` };
}

/** Uses the token `next` from now on. If `isKept` is set, the token is stored beyond the end of the browser session. */
export function signIn(next: string, isKept: boolean): void {
  forget();
  token = next;
  try {
    stores()[isKept ? 1 : 0]?.setItem(KEY, next);
  } catch {
    // Storage is unavailable, so the token lasts only while the page is open.
  }
  credentials.value = 'good';
}

/**
 * Records that the server rejected the credentials that a request carried. `why` is the server's message, or null if it
 * did not recognize them.
 *
 * A page sends several requests at once. A rejection is therefore ignored unless it is the first for the current
 * credentials; it may concern a token that was already forgotten or replaced.
 */
export function refuse(sent: AuthHeaders, why: string | null = null): void {
  if (credentials.peek() !== 'good' || sent.Authorization !== authorization().Authorization) return;
  const next = token === null ? 'missing' : 'refused';
  forget();
  refusal.value = why;
  credentials.value = next;
}

/** Records that the user's session at a proxy has ended. The token is kept, because the server has not rejected it. */
export function noteEndedSession(): void {
  credentials.value = 'ended';
}

/** Forgets the token, and reloads the page to remove the user's data from it. */
export function signOut(): void {
  forget();
  location.reload();
}

function forget(): void {
  token = null;
  for (const store of stores()) store.removeItem(KEY);
}
