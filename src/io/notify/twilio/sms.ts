/** The text of an SMS, which is paid by the segment: 153 characters of the GSM alphabet, or else 67. Pure. */

import { cutTitle } from '../fitted-fields.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutMessage, fits, type TextLimit } from '../text-limits.ts';

/** Twilio refuses a longer body. */
const BODY_MAX = 1_600;

/** The default text has two segments, or four in UCS-2. */
const SHORT_MAX = { gsm: 2 * 153, other: 4 * 67 };

/** What the default text keeps beside a long link. */
const WORDS_MIN = 100;

/** The alphabet of GSM 03.38, and those of its characters that take two places. */
const GSM = /^[\n\r -_a-~£¥èéùìòÇØøÅåΔΦΓΛΩΠΨΣΘΞÆæßÉ¤¡ÄÖÑÜ§¿äöñüà€]*$/;
const DOUBLE = /[[\\\]^{|}~€]/g;

/** The text of the user, within Twilio's limit. */
export function wholeSms(text: string, texts: NotificationTexts): string {
  if (text.length <= BODY_MAX) return text;
  const size = (part: string): number => withDots(part).length;
  return withDots(cutMessage(texts, 'message', text, { max: BODY_MAX, size }));
}

/** The default text. One typographic sign in an annotation would double its price. */
export function shortSms(text: string, texts: NotificationTexts): string {
  const plain = withDots(text)
    .replace(/[‘’`]/g, "'")
    .replace(/[“”„]/g, '"')
    .replace(/[–—]/g, '-')
    .replace(/[^\S\n]/g, ' ');
  const isGsm = GSM.test(plain);
  const least = (texts.data.Tocsin?.ackURL?.length ?? 0) + WORDS_MIN;
  const limit: TextLimit = {
    max: Math.min(BODY_MAX, Math.max(least, isGsm ? SHORT_MAX.gsm : SHORT_MAX.other)),
    size: (part) => withDots(part).length + (isGsm ? (part.match(DOUBLE)?.length ?? 0) : 0),
  };
  return fits(plain, limit) ? plain : withDots(cutTitle(texts, 'message', plain, limit));
}

/** The GSM alphabet has no ellipsis. */
function withDots(text: string): string {
  return text.replaceAll('…', '...');
}
