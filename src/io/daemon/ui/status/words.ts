/** Formats times and untrusted strings for the status page. */

import { html, type Markup } from '#base/template/markup.ts';

/** Formats a duration in milliseconds with its two largest units, such as `42 s`, `3 m 10 s` or `4 d 3 h`. */
export function twoUnitsText(ms: number): string {
  const seconds = Math.round(Math.abs(ms) / 1000);
  const units = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  const first = units.findIndex(([count]) => count > 0);
  if (first < 0) return '0 s';
  const shown = units.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map(([count, unit]) => `${count} ${unit}`).join(' ');
}

/** Renders a time relative to now, with the exact time in the tooltip. */
export function timeElement(at: number, now: number): Markup {
  const exact = new Date(at).toISOString();
  const distance = Math.abs(at - now) < 500 ? 'now' : twoUnitsText(at - now);
  const words = distance === 'now' ? 'now' : at > now ? `in ${distance}` : `${distance} ago`;
  return html`<time datetime="${exact}" title="${exact}">${words}</time>`;
}

/** The maximum length of one string on the page. A label may have 64 KiB. */
const TEXT_MAX = 240;

/**
 * Renders an untrusted string. It is shortened, and isolated so that it cannot change the direction of the surrounding
 * text.
 */
export function untrusted(text: string): Markup {
  const cut = text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX).toWellFormed()}…` : text;
  return html`<bdi>${cut}</bdi>`;
}
