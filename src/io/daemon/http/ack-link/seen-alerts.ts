/**
 * Lets the form of a link's page say which alerts the page had. What a link covers can grow while its page is open, such
 * as when a severity rises, and a button must not answer for an alert that the person has not seen.
 */

import { html, type Markup } from '#base/template/markup.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Coverage } from '../../answers/coverage.ts';

/** A page with more alerts than this has no such field, and its buttons answer like the button of a push message. */
export const SEEN_MAX = 2_000;

/** The number of digits that the field has of each fingerprint. */
export const SEEN_DIGITS = 6;

/** Renders the hidden fields. They include the resolved alerts of the message, which are no news if they return. */
export function seenField({
  alerts,
  resolved,
  state,
}: Coverage & { readonly state: State }): Markup | string {
  if (alerts.length + resolved.length > SEEN_MAX) return '';
  const all = [...alerts, ...resolved];
  const starts = all.map((each) => each.slice(0, SEEN_DIGITS));
  const renewedAt = Math.max(0, ...all.map((each) => renewalTimeOf(state, each)));
  return html`<input type="hidden" name="seen" value="${starts.join('.')}" />
    <input type="hidden" name="renewed" value="${String(renewedAt)}" />`;
}

/** Returns a test of whether the page had an alert. Returns undefined without the fields, as for the button of a push message. */
export function readSeen(
  valueOf: (field: string) => string,
  state: State,
): ((fingerprint: string) => boolean) | undefined {
  if (valueOf('seen') === '') return undefined;
  const starts = new Set(valueOf('seen').split('.'));
  const renewedAt = Number(valueOf('renewed'));
  return (each) =>
    starts.has(each.slice(0, SEEN_DIGITS)) && renewalTimeOf(state, each) <= renewedAt;
}

/** The alert of an intake can get worse and keep its fingerprint. Returns when that last happened, or 0. */
function renewalTimeOf(state: State, fingerprint: string): number {
  return get(state.alerts, fingerprint)?.renewedAt ?? 0;
}
