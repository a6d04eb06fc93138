/**
 * Builds the speech of a call as TwiML. The TwiML is sent within the request, so Twilio needs to reach Tocsin only
 * to report a pressed key.
 */

import { ACK_PATH } from '#base/lib/ack-links.ts';
import type { TextLimit } from '#base/lib/text/truncate.ts';
import { html } from '#base/template/markup.ts';
import { cutTitle, unlessBlank } from '../fitted-fields.ts';
import type { NotificationTexts } from '../notification-texts.ts';

/**
 * One limit that satisfies all of Twilio's: 4,000 characters of TwiML, 3,000 bytes in a `<Say>` with a Polly voice, and
 * 4,500 bytes when URL-encoded. It measures the text both escaped and encoded, which is its longest form.
 */
const SPEECH: TextLimit = {
  max: 3_000,
  size: (text) => encodeURIComponent(html`${text}`.text).length,
};

/** What an interactive call says about its keys, and the URL to which Twilio posts a pressed key. */
export interface KeyOffer {
  readonly prompt: string;
  readonly url: string;
}

/** The text is read out this many times, because somebody who has just woken up misses the first. */
const REPEATS = 3;

/** Matches a URL of any scheme, without the punctuation that follows the URL in a sentence. */
const URL_IN_TEXT = /[a-z][a-z\d+]{0,31}:\/\/\S*[^\s.,:;!?)>"']/gi;
/** Matches a path that is short and plain enough to speak. A longer path is hard to follow, and may contain a token. */
const SHORT_PATH = /^[\w./-]{1,24}$/;

/** Returns the host of a URL, with the path if it is short. Returns an empty string for an acknowledgement link. */
function spokenUrl(text: string): string {
  // If a URL was truncated before its path, the part that looks like a host may be the start of the credentials.
  const url = /:\/\/[^/?#]*…/.test(text) ? null : URL.parse(text);
  if (url === null || url.pathname.includes(`${ACK_PATH}/`)) return '';
  return url.host + (SHORT_PATH.test(url.pathname) ? url.pathname.replace(/\/$/, '') : '');
}

/** Returns a text with its URLs shortened for speech, and without characters that XML forbids. */
export function spoken(text: string): string {
  return text
    .toWellFormed()
    .replace(URL_IN_TEXT, spokenUrl)
    .replace(/[\p{Cc}\s\ufffe\uffff]+/gu, ' ')
    .trim();
}

/** Returns the text to speak, within the limit. The limit leaves capacity for the `offer`, whose prompt ends the text. */
export function speechOf(text: string, texts: NotificationTexts, offer?: KeyOffer): string {
  const limit = {
    ...SPEECH,
    max: SPEECH.max - (offer ? SPEECH.size(offer.prompt + offer.url) : 0),
  };
  // Clean the text again, because truncation may append alert names.
  const speech = spoken(
    cutTitle(texts, 'message', unlessBlank(texts, 'message', spoken(text)), limit),
  );
  if (offer === undefined) return speech;
  return `${speech}${/[.!?…]$/.test(speech) ? '' : '.'} ${offer.prompt}`;
}

/** How long a call waits for a key after its last word, in seconds. */
const KEY_WAIT_SECONDS = 10;

type Voice = Readonly<Partial<Record<'language' | 'voice', string | undefined>>>;

/**
 * Returns the TwiML that says `speech`. With `keyUrl`, a key interrupts the speech, and Twilio posts that key to the URL.
 * Otherwise, or if no key is pressed, the call ends after the speech.
 */
export function twiml(
  speech: string,
  { language, voice }: Voice,
  keyUrl?: string,
  repeats = REPEATS,
): string {
  const chosen = Object.entries({ language, voice }).map(([name, value]) =>
    value === undefined ? '' : ` ${name}="${html`${value}`.text}"`,
  );
  const say = `<Say loop="${repeats}"${chosen.join('')}>${html`${speech}`.text}</Say>`;
  if (keyUrl === undefined) return `<Response>${say}</Response>`;
  // With the default of `finishOnKey`, the key # would end the call without a request.
  const waiting = `numDigits="1" finishOnKey="" timeout="${KEY_WAIT_SECONDS}"`;
  const target = `action="${html`${keyUrl}`.text}" method="POST"`;
  return `<Response><Gather ${waiting} ${target}>${say}</Gather></Response>`;
}
