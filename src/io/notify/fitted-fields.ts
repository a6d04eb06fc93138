/**
 * Fields of an incident, made to fit a service that refuses the whole request for one of them.
 *
 * Promise: what fits is not changed; each change is noted in `texts.adjustments`.
 */

import { alertNames } from './alert-list.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { cutText, lostNames, type TextLimit } from './text-limits.ts';

type Texts = Pick<NotificationTexts, 'adjustments' | 'alerts' | 'data'>;

/** For a field that must not be blank: `instead`, or the status and the names of the alerts. */
export function unlessBlank(texts: Texts, field: string, text: string, instead?: string): string {
  if (text.trim() !== '') return text;
  texts.adjustments.add(`empty ${field} replaced`);
  const names = alertNames(texts.alerts).filter((name) => name !== '');
  return instead ?? `[${texts.data.Status.toUpperCase()}] ${names.join(', ')}`;
}

const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}]+/gu;

/** Without line breaks and other control characters. */
export function onOneLine(texts: Texts, field: string, text: string): string {
  const line = text.replace(CONTROLS, ' ');
  if (line === text) return text;
  texts.adjustments.add(`${field} put on one line`);
  return line.trim();
}

/** One of the words, in any case and with blanks around it; undefined if the text is none of them. */
export function wordOf(
  texts: Texts,
  field: string,
  text: string,
  words: readonly string[],
): string | undefined {
  const wanted = text.trim().toLowerCase();
  const word = words.find((each) => each.toLowerCase() === wanted);
  if (word !== undefined && word !== text) texts.adjustments.add(`${field} written as ${word}`);
  return word;
}

/** A title, cut as Alertmanager cuts it; the alert names that this loses follow, in up to half of it. */
export function cutTitle(texts: Texts, field: string, text: string, limit: TextLimit): string {
  const cut = cutText(texts, field, text, limit);
  if (cut === text || lostNames(texts, text, cut).length === 0) return cut;
  const { max, size } = limit;
  const half = { max: Math.floor(max / 2), size };
  const lost = lostNames(texts, text, cutText(texts, field, text, half));
  const names = cutText(texts, field, ` ${lost.join(', ')}`, half);
  return cutText(texts, field, text, { max: max - size(names), size }) + names;
}
