/** What a call says, as TwiML inside the request, so that Twilio need not reach this program. Pure. */

import { html } from '../../template/markup.ts';
import { cutTitle, unlessBlank } from '../fitted-fields.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import type { TextLimit } from '../text-limits.ts';

/**
 * Twilio takes 4,000 characters of TwiML; a `<Say>` has at most 3,000 bytes with a voice of Polly, and 4,500 when it is
 * URL-encoded. The escaped and encoded text is the longest of these forms.
 */
const SPEECH: TextLimit = {
  max: 3_000,
  size: (text) => encodeURIComponent(html`${text}`.text).length,
};

/** Somebody who has just woken up misses the first time. */
const REPEATS = 3;

/** Without links, and without what XML cannot hold. */
export function speechOf(text: string, texts: NotificationTexts): string {
  const spoken = (some: string): string =>
    some
      .toWellFormed()
      .replace(/https?:\/\/\S+/gi, '')
      .replace(/[\p{Cc}\s\ufffe\uffff]+/gu, ' ')
      .trim();
  // A cut adds the names of alerts.
  return spoken(cutTitle(texts, 'message', unlessBlank(texts, 'message', spoken(text)), SPEECH));
}

export function twiml(
  speech: string,
  { language, voice }: Readonly<Record<'language' | 'voice', string | undefined>>,
): string {
  const chosen = Object.entries({ language, voice }).map(([name, value]) =>
    value === undefined ? '' : ` ${name}="${html`${value}`.text}"`,
  );
  return `<Response><Say loop="${REPEATS}"${chosen.join('')}>${html`${speech}`.text}</Say></Response>`;
}
