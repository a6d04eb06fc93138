/**
 * Adjusts the fields of a notification for services that reject the whole request if one field is invalid.
 *
 * A valid field is not changed. Each change is recorded in `texts.adjustments`.
 */

import type { TextLimit } from '#base/lib/text/truncate.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { alertNames } from './alert-list.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { cutText, lostNames } from './text-limits.ts';

type Texts = Pick<NotificationTexts, 'adjustments' | 'alerts' | 'data'>;

/**
 * Returns `text` unless it is blank. A blank text is replaced by `instead` or, without that, by the status and the
 * alert names.
 */
export function unlessBlank(texts: Texts, field: string, text: string, instead?: string): string {
  if (text.trim() !== '') return text;
  texts.adjustments.add(`empty ${field} replaced`);
  const names = alertNames(texts.alerts).filter((name) => name !== '');
  const { NotificationReason: reason, Status: status } = texts.data;
  const kind = isNotice(reason) ? reason : status;
  return instead ?? `[${kind.toUpperCase()}] ${names.join(', ')}`;
}

const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}]+/gu;

/** Replaces line breaks and other control characters with spaces. */
export function onOneLine(texts: Texts, field: string, text: string): string {
  const line = text.replace(CONTROLS, ' ');
  if (line === text) return text;
  texts.adjustments.add(`${field} put on one line`);
  return line.trim();
}

/**
 * Returns the entry of `words` that equals `text`, ignoring case and surrounding whitespace, or undefined if there is
 * none.
 */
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

/** Truncates a title as Alertmanager does. Alert names that would be lost are appended, in up to half of the limit. */
export function cutTitle(texts: Texts, field: string, text: string, limit: TextLimit): string {
  const cut = cutText(texts, field, text, limit);
  if (cut === text || lostNames(texts, text, cut).length === 0) return cut;
  const { max, size } = limit;
  const half = { max: Math.floor(max / 2), size };
  const lost = lostNames(texts, text, cutText(texts, field, text, half));
  const names = cutText(texts, field, ` ${lost.join(', ')}`, half);
  return cutText(texts, field, text, { max: max - size(names), size }) + names;
}
