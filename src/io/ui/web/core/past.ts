/**
 * Time travel: the page shows the state at one time in the past, which is in the address before the
 * `#`: `?at=2026-12-22T03:00:00Z#/alerts`.
 *
 * Promise: a page shows either the present or one time in the past, never a mix. Changing the time
 * reloads the page, links inside the page keep it, and the address can be shared.
 */

import { signal } from '@preact/signals';
import { hash } from './router.ts';

/** The requested point: a time, or an index of the log; null for the present. */
export const asked = new URLSearchParams(location.search).get('at') || null;

/**
 * The time of the last entry that the answers contain, in epoch milliseconds; null before the first
 * answer.
 */
export const shownAt = signal<number | null>(
  asked === null || !Number.isFinite(Date.parse(asked)) || /^\d+$/.test(asked)
    ? null
    : Date.parse(asked),
);

/**
 * The earliest time for which the server has the state; known once it has refused an earlier one.
 */
export const earliest = signal<number | null>(null);

/** The address of this page at another time; null for the present. */
export function pastUrl(at: number | null): string {
  const query = at === null ? '' : `?at=${new Date(at).toISOString()}`;
  return `${location.pathname}${query}${hash.value}`;
}

export function travel(at: number | null): void {
  location.assign(pastUrl(at));
}

/** Paths whose answers are about the process that answers, not about the state, or name their own times. */
const PRESENT = /^tocsin\/v1\/(?:access|status|members|openapi\.json|readings)\b/;

/** A path with the time of this page. */
export function atInstant(path: string): string {
  if (asked === null || PRESENT.test(path) || /[?&]at=/.test(path)) return path;
  // A query of the log has a range and no instant.
  const name = path.startsWith('tocsin/v1/history/') ? 'to' : 'at';
  if (name === 'to' && /[?&]to=/.test(path)) return path;
  return `${path}${path.includes('?') ? '&' : '?'}${name}=${encodeURIComponent(asked)}`;
}
