/**
 * Builds the speech of a call as TwiML. The TwiML is sent within the request, so Twilio need not be able to reach
 * Tocsin.
 */

import { html } from '../../template/markup.ts';
import { cutTitle, unlessBlank } from '../fitted-fields.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import type { TextLimit } from '../text-limits.ts';

/**
 * One limit that satisfies all of Twilio's: 4,000 characters of TwiML, 3,000 bytes in a `<Say>` with a Polly voice, and
 * 4,500 bytes when URL-encoded. It measures the text both escaped and encoded, which is its longest form.
 */
const SPEECH: TextLimit = {
  max: 3_000,
  size: (text) => encodeURIComponent(html`${text}`.text).length,
};

/** The text is read out this many times, because somebody who has just woken up misses the first. */
const REPEATS = 3;

/** Returns the text to speak, within the limit, without URLs and without characters that XML forbids. */
export function speechOf(text: string, texts: NotificationTexts): string {
  const spoken = (some: string): string =>
    some
      .toWellFormed()
      .replace(/https?:\/\/\S+/gi, '')
      .replace(/[\p{Cc}\s\ufffe\uffff]+/gu, ' ')
      .trim();
  // Clean the text again, because truncation may append alert names.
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
