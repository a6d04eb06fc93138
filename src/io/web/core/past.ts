/**
 * Lets the page show the state at one moment in the past. That moment is in the URL before the `#`, as in
 * `?at=2026-12-22T03:00:00Z#/alerts`.
 *
 * A page shows either the present or one past moment, never a mix. Changing the moment reloads the page. Links within
 * the page keep the moment, and the URL can be shared.
 */

import { signal } from '@preact/signals';
import { hash } from './router.ts';

/** The point that the URL asks for, which is a time or a log index. Null if the page shows the present. */
export const pastPoint = new URLSearchParams(location.search).get('at') || null;

/**
 * The past time that the page shows, in epoch milliseconds. If the URL has a log index, this is null until the server's
 * first answer supplies the time. It is always null for the present.
 */
export const shownAt = signal<number | null>(
  pastPoint === null || !Number.isFinite(Date.parse(pastPoint)) || /^\d+$/.test(pastPoint)
    ? null
    : Date.parse(pastPoint),
);

/**
 * The earliest time for which the server knows the state. It is null until the server has rejected a request for an
 * earlier time.
 */
export const earliest = signal<number | null>(null);

/** Returns the URL of the current view at the time `at`, or at the present if `at` is null. */
export function pastUrl(at: number | null): string {
  const query = at === null ? '' : `?at=${new Date(at).toISOString()}`;
  return `${location.pathname}${query}${hash.value}`;
}

export function travel(at: number | null): void {
  location.assign(pastUrl(at));
}

/**
 * The paths that get no `at` parameter. They either describe the running process and not the state, or have their own
 * time range.
 */
const PRESENT = /^\/(?:access|status|members|openapi\.json|readings)\b/;

/** Whether the server answers a request for `path` from its history, which costs far more than reading the state. */
export function readsHistory(path: string): boolean {
  return /^\/(?:history|readings)\b|[?&]at=/.test(atInstant(path));
}

/** Adds the page's past moment to an API path. Returns the path unchanged if the page shows the present. */
export function atInstant(path: string): string {
  if (pastPoint === null || PRESENT.test(path) || /[?&]at=/.test(path)) return path;
  // A history query covers a range, so the moment becomes the end of that range.
  const name = path.startsWith('/history/') ? 'to' : 'at';
  if (name === 'to' && /[?&]to=/.test(path)) return path;
  return `${path}${path.includes('?') ? '&' : '?'}${name}=${encodeURIComponent(pastPoint)}`;
}
