/** The settings of `twilio_configs`, which Alertmanager does not have. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, leaf, maybe, refuse, secret, url } from '#base/schema/fields.ts';
import { addKey, type Advice } from '#base/schema/missing-keys.ts';
import { isSmsSender, providerHint, PUBLIC_URLS, twilioSid } from '#base/schema/providers.ts';
import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';
import {
  answerKeys,
  checkAnswerKeys,
  integrationSchema,
  isGiven,
  plainText,
  template,
} from '../integration-schema.ts';

function phoneNumberHint(text: string): string {
  if (/\d.*[,;+].*\d{6}/.test(text.replace(/[ ().-]/g, ''))) {
    return 'write one number here, and add an item to twilio_configs for each further number';
  }
  if (/^\s*00[1-9]/.test(text)) return 'write + in place of 00';
  if (/^\s*\(?\+/.test(text))
    return 'write + and at most 15 digits, without an extension or a note';
  return "write it with + and its country code, such as '+4915112345678'";
}

function matching(pattern: RegExp, message: string, hint: string) {
  return maybe(leaf((value) => (pattern.test(value) ? good(value) : bad(message, hint))));
}

/** Why `interactive` cannot work with the other settings, and the fix. */
type Obstacle = readonly [message: string, hint: string];

function obstacleToKeys(apiKey: string | undefined): Obstacle | null {
  if (apiKey === undefined) return null;
  return [
    "needs the account's auth token for a call, because Twilio signs each pressed key with that token",
    'replace api_key_sid and its secret with auth_token, or in global twilio_api_key_sid and its secret with twilio_auth_token',
  ];
}

function obstacleToReplies(from: string, to: string): Obstacle | null {
  if (from === '') {
    return [
      'needs from, because Tocsin looks for replies at that number',
      'add from here, or twilio_from to global, with one of the numbers of the messaging service',
    ];
  }
  if (phoneNumber(from) === null && !/^\d{3,8}$/.test(from)) {
    return [
      'needs a phone number or a short code as from, because nobody can reply to a name',
      'write your number at Twilio as from, or as twilio_from in global, with + and its country code',
    ];
  }
  if (!to.includes('{{')) return null;
  return [
    'needs a fixed number as to, because only numbers in the configuration may reply',
    'write a person or a receiver for each number, in place of the template',
  ];
}

export const twilioSchema = integrationSchema({
  type: 'twilio',
  // Off by default, because each message costs money and may wake somebody.
  sendResolved: false,
  keys: {
    api_url: maybe(url),
    account_sid: twilioSid('AC'),
    auth_token: secret(plainText),
    auth_token_file: plainText,
    api_key_sid: twilioSid('SK'),
    api_key_secret: secret(plainText),
    api_key_secret_file: plainText,
    type: matching(/^(?:sms|call)$/, 'must be sms or call', 'the default is sms'),
    from: plainText,
    messaging_service_sid: twilioSid('MG'),
    to: template,
    message: template,
    voice: matching(/^[\w.-]{1,100}$/, 'is not the name of a voice', 'such as Polly.Amy'),
    language: matching(/^[A-Za-z-]{2,20}$/, 'is not a language', 'such as en-GB'),
    ...answerKeys,
  },
  defaults: { api_url: PUBLIC_URLS.twilio, type: 'sms' },
  check: (given, context) => {
    checkAnswerKeys(given, context);
    const missing = (keys: string, hint: Advice): void =>
      refuse(context, [], `missing ${keys}`, hint);
    const { from = '', to = '' } = given;
    const isCall = given.type === 'call';
    if (given.account_sid === undefined)
      missing('account_sid', providerHint('twilio', 'account_sid'));
    exclusive(context, given, [
      'auth_token',
      'auth_token_file',
      'api_key_secret',
      'api_key_secret_file',
    ]);
    if (isGiven(given.api_key_sid) !== isGiven(given.api_key_secret, given.api_key_secret_file)) {
      refuse(context, [], 'api_key_sid and api_key_secret come together', 'add the other one');
    } else if (!isGiven(given.api_key_sid, given.auth_token, given.auth_token_file)) {
      missing('auth_token or auth_token_file', providerHint('twilio', 'auth_token'));
    }
    if (to === '') missing('to', addKey('to', "'+4915112345678'"));
    else if (!to.includes('{{') && phoneNumber(to) === null) {
      refuse(context, ['to'], 'is not a phone number', phoneNumberHint(to));
    }
    if (from === '' && (isCall || given.messaging_service_sid === undefined)) {
      missing(
        isCall ? 'from, which for a call must be a phone number' : 'from or messaging_service_sid',
        providerHint('twilio', 'from'),
      );
    }
    if (from !== '' && (isCall ? phoneNumber(from) === null : !isSmsSender(from))) {
      refuse(context, ['from'], 'is not a phone number', phoneNumberHint(from));
    }
    if (given.interactive === true) {
      const obstacle = isCall ? obstacleToKeys(given.api_key_sid) : obstacleToReplies(from, to);
      if (obstacle !== null) refuse(context, ['interactive'], ...obstacle);
    }
    for (const key of isCall
      ? (['messaging_service_sid'] as const)
      : (['voice', 'language'] as const)) {
      if (given[key] === undefined) continue;
      refuse(
        context,
        [key],
        `needs type: ${isCall ? 'sms' : 'call'}`,
        'remove it, or change the type',
      );
    }
  },
  hints: {
    to: { title: 'To', help: 'A phone number, with + and the country code.' },
    type: { title: 'SMS or call', options: ['sms', 'call'] },
    from: { title: 'From', help: 'Your Twilio number.' },
    account_sid: { title: 'Account SID', placeholder: 'AC…' },
    auth_token: { title: 'Auth token' },
    interactive: {
      title: 'Take answers',
      help: 'Lets the person acknowledge by replying to the SMS, or by pressing a key in the call.',
    },
  },
});

export type TwilioSettings = ReturnType<typeof twilioSchema.stored.parse>;
