/**
 * Keeps a sign-in that is under way in a cookie of the browser, so that any member can finish it. Each attempt has its
 * own cookie, because a user can begin to sign in in several tabs at once.
 */

import { createHash } from 'node:crypto';
import type { Context } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import type { CookieOptions } from 'hono/utils/cookie';

/** The start of the name of an attempt's cookie. */
const ATTEMPT_COOKIE = 'tocsin_login';
/** The time that a user has for the provider's pages, in seconds. */
const ATTEMPT_SECONDS = 30 * 60;
/** A longer `next` is ignored, because a browser drops a cookie of more than 4 KB. */
const NEXT_LENGTH_MAX = 1_000;
/**
 * The most characters that the cookies of all attempts have together, because proxies refuse a header of over 8 KB.
 * Beyond it, the oldest attempts end.
 */
const COOKIES_LENGTH_MAX = 4_000;

export interface Attempt {
  /** The code verifier of PKCE. The `state` and the `nonce` are hashes of it. */
  readonly verifier: string;
  readonly redirectUri: string;
  /** The view of the web interface to open after the sign-in, or '' for the first view. */
  readonly next: string;
  /**
   * What the provider has refused in earlier rounds of this sign-in: ways to send the client's secret, or `scopes`. A
   * further round leaves these out, so the rounds come to an end.
   */
  readonly refused: readonly string[];
}

/** Returns the `state` or the `nonce` of a sign-in. Both appear in URLs, and neither reveals the verifier. */
export function derivedValue(purpose: 'nonce' | 'state', { verifier }: Attempt): string {
  return createHash('sha256').update(`${purpose}:${verifier}`).digest('base64url');
}

export function keepAttempt(c: Context, attempt: Attempt, options: CookieOptions): void {
  const kept = new URLSearchParams({ ...attempt, refused: attempt.refused.join(' ') });
  const value = Buffer.from(kept.toString()).toString('base64url');
  const name = cookieName(attempt);
  let length = name.length + value.length;
  // A browser sends its oldest cookie first.
  for (const [olderName, olderValue] of attemptCookies(c).toReversed()) {
    length += olderName.length + olderValue.length;
    if (length > COOKIES_LENGTH_MAX) deleteCookie(c, olderName, options);
  }
  setCookie(c, name, value, { ...options, maxAge: ATTEMPT_SECONDS });
}

export function forgetAttempt(c: Context, attempt: Attempt, options: CookieOptions): void {
  deleteCookie(c, cookieName(attempt), options);
}

/** Returns the attempt to which a callback belongs, or undefined if this browser has not started that attempt. */
export function findAttempt(c: Context): Attempt | undefined {
  return attemptCookies(c)
    .flatMap(([, value]) => parseAttempt(value) ?? [])
    .find((attempt) => derivedValue('state', attempt) === c.req.query('state'));
}

/**
 * Returns the view of the web interface to open after the sign-in, or '' for the first view. Only a query or a fragment
 * is accepted, so `next` can never lead to another site.
 */
export function viewOf(next = ''): string {
  return /^[?#]/.test(next) && encodeURIComponent(next.toWellFormed()).length <= NEXT_LENGTH_MAX
    ? next
    : '';
}

function cookieName(attempt: Attempt): string {
  return `${ATTEMPT_COOKIE}_${derivedValue('state', attempt).slice(0, 8)}`;
}

function attemptCookies(c: Context): readonly (readonly [name: string, value: string])[] {
  return Object.entries(getCookie(c)).filter(([name]) => name.startsWith(ATTEMPT_COOKIE));
}

function parseAttempt(cookie: string): Attempt | null {
  const kept = new URLSearchParams(Buffer.from(cookie, 'base64url').toString());
  const verifier = kept.get('verifier');
  const redirectUri = kept.get('redirectUri');
  if (verifier === null || redirectUri === null) return null;
  const refused = kept.get('refused')?.match(/\S+/g) ?? [];
  return { verifier, redirectUri, next: viewOf(kept.get('next') ?? ''), refused };
}
