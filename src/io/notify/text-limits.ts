/**
 * Texts cut to what a service takes, in the unit that the service counts.
 *
 * Promise: no code point is cut, and the work depends on the limit, not on the length of the text.
 * Each cut is noted in `texts.adjustments`. The link that acknowledges stays whole wherever it fits.
 */

import { alertList, alertNames } from './alert-list.ts';
import { goJson } from './go-json.ts';
import type { NotificationTexts } from './notification-texts.ts';

export interface TextLimit {
  readonly max: number;
  /** The size of a text: the sum of those of its code points, each at least 1. */
  readonly size: (text: string) => number;
}

/** Code points. */
export function inRunes(max: number): TextLimit {
  return { max, size: (text) => Array.from(text).length };
}

/** Units of UTF-16, the length of a string in JavaScript. */
export function inUnits(max: number): TextLimit {
  return { max, size: (text) => text.length };
}

/** Bytes of UTF-8. */
export function inBytes(max: number): TextLimit {
  return { max, size: (text) => Buffer.byteLength(text) };
}

/** Bytes within a JSON string, with Go's escapes: for a limit on the whole request. */
export function inJsonBytes(max: number): TextLimit {
  return { max, size: (text) => Buffer.byteLength(goJson(text)) - '""\n'.length };
}

export function fits(text: string, { max, size }: TextLimit): boolean {
  // A code point has at most two UTF-16 units.
  return text.length <= 2 * max && size(text) <= max;
}

type Texts = Pick<NotificationTexts, 'adjustments' | 'alerts' | 'data'>;

/** A title or another short field, with an ellipsis where Alertmanager has one. */
export function cutText(texts: Texts, field: string, text: string, limit: TextLimit): string {
  if (fits(text, limit)) return text;
  texts.adjustments.add(`${field} cut`);
  const cut = truncate(text, limit);
  const link = texts.data.Tocsin?.ackURL;
  const at = link === undefined ? -1 : text.indexOf(link);
  // An ellipsis right behind the link would be read as a part of it.
  if (link === undefined || at < 0 || at + link.length < cut.length - ELLIPSIS.length) return cut;
  const { max, size } = limit;
  const ending = size(` ${link}`) <= max ? ` ${link}` : '';
  return truncate(text.slice(0, at), { max: max - size(ending), size }) + ending;
}

/** The share of a cut message that the list of its alerts may take. */
const LIST_SHARE = 0.75;

/** The text that describes the alerts: its start, then a list of them on lines of its own. */
export function cutMessage(texts: Texts, field: string, text: string, limit: TextLimit): string {
  if (fits(text, limit)) return text;
  const { max, size } = limit;
  const link = texts.data.Tocsin?.ackURL;
  const list = alertList(
    texts,
    (max - (link === undefined ? 0 : size(` ${link}`))) * LIST_SHARE,
    size,
  );
  return cutText(texts, field, text, { max: max - size(list), size }) + list;
}

/**
 * A message that Alertmanager cuts to the same limit: its bytes, unless they lose an alert name
 * that the whole text has.
 */
export function cutAsAlertmanager(
  texts: Texts,
  field: string,
  text: string,
  limit: TextLimit,
): string {
  const cut = cutText(texts, field, text, limit);
  if (cut === text || lostNames(texts, text, cut).length === 0) return cut;
  return cutMessage(texts, field, text, limit);
}

/** The alert names that are in a text and not in what is left of it. */
export function lostNames({ alerts }: Texts, text: string, cut: string): readonly string[] {
  const isInText = (name: string): boolean => text.length > SEARCHED_MAX || text.includes(name);
  return alertNames(alerts).filter((name) => !cut.includes(name) && isInText(name));
}

/** A longer text is not searched for the names of its alerts, and counts as having them all. */
const SEARCHED_MAX = 64 * 1024;

const ELLIPSIS = '…';

function truncate(text: string, { max, size }: TextLimit): string {
  const room = max - size(ELLIPSIS);
  if (room < 0) return '';
  // Bisects the length: a size is cheaper for a long text than for each of its code points.
  let [kept, tooLong] = [0, Math.min(text.length, 2 * room + 2)];
  while (tooLong - kept > 1) {
    const middle = (kept + tooLong) >>> 1;
    if (size(startOf(text, middle)) <= room) kept = middle;
    else tooLong = middle;
  }
  return startOf(text, kept) + ELLIPSIS;
}

/** The first `length` UTF-16 units, without half a surrogate pair. */
function startOf(text: string, length: number): string {
  const isInPair = (text.codePointAt(length - 1) ?? 0) > 0xff_ff;
  return text.slice(0, isInPair ? length - 1 : length);
}
