/**
 * Fits a message into an SMS. An SMS is billed by the segment, which holds 153 characters of the GSM alphabet, or 67 if
 * any other character is used.
 */

import { fits, withDots, type TextLimit } from '#base/lib/text/truncate.ts';
import { BUNDLE } from '#commands/notifications/decisions.ts';
import { isGsm, plainSms } from '#fold/alerting/bundles/sms-alphabet.ts';
import { cutTitle } from '../fitted-fields.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutMessage } from '../text-limits.ts';

/** Twilio refuses a longer body. */
const BODY_MAX = 1_600;

/** The length limit of the default message: two segments in the GSM alphabet, or four in UCS-2. */
const SHORT_MAX = { gsm: 2 * 153, other: 4 * 67 };

/**
 * The default message keeps at least this many characters in addition to the acknowledgement link, however long the
 * link is.
 */
const WORDS_MIN = 100;

/**
 * The length limit of a bundle. Outside the GSM alphabet it is the length that Twilio advises, because carriers may refuse
 * a longer SMS with the error 30019.
 */
const LONG_MAX = { gsm: 6 * 153, other: 320 };

/** Matches the characters of the GSM alphabet that count twice. */
const DOUBLE = /[[\\\]^{|}~€]/g;

/** Truncates a message from the user's own template only as far as Twilio's limit requires, and appends `ending`. */
export function wholeSms(text: string, texts: NotificationTexts, ending: string): string {
  const max = BODY_MAX - ending.length;
  if (text.length <= max) return withEnding(text, ending);
  const size = (part: string): number => withDots(part).length;
  return withEnding(withDots(cutMessage(texts, 'message', text, { max, size })), ending);
}

/**
 * Shortens the default message so that it fits a few segments with `ending`, and appends `ending`.
 * Pictographs are removed and typographic characters are replaced, because a single one would double the price.
 */
export function shortSms(text: string, texts: NotificationTexts, ending: string): string {
  const plain = plainSms(text);
  const isInGsm = isGsm(plain);
  // A bundle must name every set of alerts that its code answers.
  const words = texts.data.NotificationReason === BUNDLE ? BODY_MAX : WORDS_MIN;
  const least = (texts.data.Tocsin?.ackURL?.length ?? 0) + words + ending.length;
  const limit: TextLimit = {
    max:
      Math.min(BODY_MAX, Math.max(least, isInGsm ? SHORT_MAX.gsm : SHORT_MAX.other)) -
      ending.length,
    size: (part) => withDots(part).length + (isInGsm ? (part.match(DOUBLE)?.length ?? 0) : 0),
  };
  const fitted = fits(plain, limit) ? plain : withDots(cutTitle(texts, 'message', plain, limit));
  return withEnding(fitted, ending);
}

/** Whether a whole default message, with its link and its code, is short enough for {@link shortSms} to cut nothing. */
export function fitsShortSms(text: string): boolean {
  return fitsSms(text, SHORT_MAX);
}

/** Whether carriers deliver a whole default message, also if it takes further segments. */
export function fitsLongSms(text: string): boolean {
  return fitsSms(text, LONG_MAX);
}

function fitsSms(text: string, max: Readonly<Record<'gsm' | 'other', number>>): boolean {
  const plain = plainSms(text);
  if (!isGsm(plain)) return plain.length <= max.other;
  return plain.length + (plain.match(DOUBLE)?.length ?? 0) <= max.gsm;
}

/** Returns the last line of an SMS that can be answered with `code`, or the empty string if there is no code. */
export function codeLine(code: string | undefined): string {
  return code === undefined ? '' : `\nReply ${code} to acknowledge`;
}

function withEnding(text: string, ending: string): string {
  return ending === '' ? text : text.trimEnd() + ending;
}
