/**
 * Redacts the results of attempts. A receiver's answer may name hosts, numbers and tokens. So only the code of a system
 * error remains, or one of Tocsin's own phrases. The fold reads these phrases, for example to tell an unanswered call
 * from a channel that fails.
 */

import { constants } from 'node:os';
import { UNDELIVERED_DETAIL, UNREADABLE_DETAIL } from '#commands/notifications/delivery.ts';
import { UNANSWERED_DETAILS } from '#fold/alerting/notifications/deliveries.ts';

/** The longer phrases come first, because they begin with the last phrase. */
const KEPT_STARTS = [...UNANSWERED_DETAILS, UNDELIVERED_DETAIL];
const ERROR_CODES: ReadonlySet<string> = new Set([...Object.keys(constants.errno), 'ENOTFOUND']);
/** Matches a stored result such as `retry 503: busy`. It captures the result with its status, and the detail. */
const STORED_RESULT =
  /^((?:accepted|delivered|rejected|retry|unconfirmed|unknown)(?: \d{1,3})?)(?:: ([^]*))?/;

/** Redacts the `detail` of an outcome. */
export function redactDetail(detail: string): string {
  const start = KEPT_STARTS.find((each) => detail.startsWith(each));
  if (start !== undefined) return start;
  if (detail.includes(UNREADABLE_DETAIL)) return UNREADABLE_DETAIL;
  return detail.match(/\bE[A-Z]+\b/g)?.find((word) => ERROR_CODES.has(word)) ?? '';
}

/** Redacts the text that a row stores about the result of an attempt. */
export function redactResult(text: string): string {
  const [, result = '', detail = ''] = STORED_RESULT.exec(text) ?? [];
  const kept = redactDetail(detail);
  return kept === '' ? result : `${result}: ${kept}`;
}
