/**
 * Truncates the fields of a message to a service's limit, measured in the unit that the service counts.
 *
 * A code point is never split, and the acknowledgement link stays whole if it fits at all. The work depends on the
 * limit, not on the length of the string. Each truncation is recorded in `texts.adjustments`.
 */

import { ELLIPSIS, fits, truncate, type TextLimit } from '#base/lib/text/truncate.ts';
import { alertList, alertNames } from './alert-list.ts';
import { goJson } from './go-json.ts';
import type { NotificationTexts } from './notification-texts.ts';

/** A limit in bytes after escaping as a JSON string, as Go does. Use it if the service limits the whole request. */
export function inJsonBytes(max: number): TextLimit {
  return { max, size: (text) => Buffer.byteLength(goJson(text)) - '""\n'.length };
}

type Texts = Pick<NotificationTexts, 'adjustments' | 'alerts' | 'data'>;

/**
 * Truncates a title or another short field, and ends it with an ellipsis as Alertmanager does. If that would cut the
 * acknowledgement link, the link is moved to the end.
 */
export function cutText(texts: Texts, field: string, text: string, limit: TextLimit): string {
  if (fits(text, limit)) return text;
  texts.adjustments.add(`${field} cut`);
  const cut = truncate(text, limit);
  const link = texts.data.Tocsin?.ackURL;
  const at = link === undefined ? -1 : text.indexOf(link);
  // The link counts as intact only if it does not touch the ellipsis, which would be read as a part of it.
  if (link === undefined || at < 0 || at + link.length < cut.length - ELLIPSIS.length) return cut;
  const { max, size } = limit;
  const ending = size(` ${link}`) <= max ? ` ${link}` : '';
  return truncate(text.slice(0, at), { max: max - size(ending), size }) + ending;
}

/** The fraction of a truncated message that the list of its alerts may take. */
const LIST_SHARE = 0.75;

/** Truncates the body of a message, and appends a compact list of the alerts. */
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
 * Truncates a message exactly as Alertmanager would. If that loses an alert name that the full text has, uses {@link
 * cutMessage} instead.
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

/** Returns the alert names that occur in `text` but not in its truncated form, `cut`. */
export function lostNames({ alerts }: Texts, text: string, cut: string): readonly string[] {
  const isInText = (name: string): boolean => text.length > SEARCHED_MAX || text.includes(name);
  return alertNames(alerts).filter((name) => !cut.includes(name) && isInText(name));
}

/** A longer text is not searched for alert names, and is assumed to contain them all. */
const SEARCHED_MAX = 64 * 1024;
