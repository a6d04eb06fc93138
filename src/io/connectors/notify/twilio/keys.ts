/** Offers keys in a call, and reads the signed request with which Twilio reports a pressed key. */

import { createHmac, timingSafeEqual } from 'node:crypto';
import { keyUrlOf } from '#base/lib/ack-links.ts';
import { isPrivateUrl } from '#base/lib/net/private-hosts.ts';
import type { CallKeys, KeyRequest, PressedKey } from '#base/ports/answers.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { loginOf } from './api.ts';
import type { TwilioSettings } from './schema.ts';
import { spoken, twiml, type KeyOffer } from './speech.ts';

const ACTIONS = new Map<string, PressedKey['action']>([
  ['1', 'acknowledge'],
  ['2', 'escalate'],
]);

const ACKNOWLEDGE_PROMPT = 'Press 1 to acknowledge.';

/** Returns the keys that a call offers, or undefined if the call has nothing to answer. */
export function keyOfferOf({ externalUrl, interaction }: Delivery): KeyOffer | undefined {
  if (interaction === undefined) return undefined;
  const canEscalate = interaction.buttons.some(({ action }) => action === 'escalate');
  return {
    prompt: ACKNOWLEDGE_PROMPT + (canEscalate ? ' Press 2 to escalate.' : ''),
    url: keyUrlOf(externalUrl, interaction.token),
  };
}

export const callKeys: CallKeys<TwilioSettings> = {
  read: async (settings, request) => {
    if (settings.type !== 'call') return 'forged';
    const [, authToken] = await loginOf(settings);
    if (!isSigned(request, authToken)) return 'forged';
    const key = request.form.get('Digits') ?? '';
    if (!/^[\d*#]$/.test(key)) return null;
    return { id: `${request.form.get('CallSid') ?? ''} ${key}`, action: ACTIONS.get(key) ?? null };
  },
  say: (settings, text, nextKeyUrl) => twiml(spoken(text), settings ?? {}, nextKeyUrl, 1),
};

/** Twilio signs the URL, followed by the name and the value of each form field in the order of the names. */
function isSigned({ form, header, url }: KeyRequest, authToken: string): boolean {
  const given = Buffer.from(header('x-twilio-signature') ?? '');
  const fields = [...new Set(form.keys())]
    .sort()
    .flatMap((name) => [...new Set(form.getAll(name))].sort().map((value) => name + value))
    .join('');
  return spellingsOf(url).some((spelling) => {
    const hmac = createHmac('sha1', authToken).update(spelling + fields);
    const expected = Buffer.from(hmac.digest('base64'));
    return expected.length === given.length && timingSafeEqual(expected, given);
  });
}

/** Returns the forms in which Twilio may have signed a URL: as it is written, and with and without its port. */
function spellingsOf(url: string): readonly string[] {
  const { hostname, pathname, port, protocol } = new URL(url);
  const portOrDefault = port || (protocol === 'https:' ? '443' : '80');
  const hosts = [hostname, `${hostname}:${portOrDefault}`];
  return [url, ...hosts.map((host) => `${protocol}//${host}${pathname}`)];
}

/** Returns why Twilio cannot post keys to the external URL, or null if the URL's host may be public. Sends no request. */
export function keyUrlProblem(
  { api_url: apiUrl }: TwilioSettings,
  externalUrl: string,
): string | null {
  // A service that stands in for Twilio on a private network may well reach a private address.
  if (!isPrivateUrl(externalUrl) || isPrivateUrl(apiUrl)) return null;
  return `Twilio cannot report a key to ${new URL(externalUrl).hostname}, which is not public; set --external-url to a URL that Twilio can reach`;
}
