/**
 * Lets the form of a link's page say which alerts the page had. What a link covers can grow while its page is open, such
 * as when a severity rises, and a button must not answer for an alert that the person has not seen.
 */

import type { Coverage } from '../../answers/coverage.ts';
import { html, type Markup } from '../../template/markup.ts';

/** A page with more alerts than this has no such field, and its buttons answer like the button of a push message. */
export const SEEN_MAX = 2_000;

/** The number of digits that the field has of each fingerprint. */
export const SEEN_DIGITS = 6;

/** Renders the hidden field. It includes the resolved alerts of the message, which are no news if they return. */
export function seenField({ alerts, resolved }: Coverage): Markup | string {
  if (alerts.length + resolved.length > SEEN_MAX) return '';
  const starts = [...alerts, ...resolved].map((each) => each.slice(0, SEEN_DIGITS));
  return html`<input type="hidden" name="seen" value="${starts.join('.')}" />`;
}

/** Returns a test of whether the page had an alert. Returns undefined without the field, as for the button of a push message. */
export function readSeen(field: string): ((fingerprint: string) => boolean) | undefined {
  if (field === '') return undefined;
  const starts = new Set(field.split('.'));
  return (fingerprint) => starts.has(fingerprint.slice(0, SEEN_DIGITS));
}
