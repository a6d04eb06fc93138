/** What all requests to Pushover share: their URLs, and the meaning of a response. */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { PUBLIC_URLS } from '#base/schema/providers.ts';
import { classifyByStatus, type HttpAnswer, type ResponseOutcome } from '../http-integration.ts';
import { readableRefusal } from '../readable-refusal.ts';
import type { PushoverSettings } from './schema.ts';

/** This default is not stored with the settings, because a stored `api_url` needs reducer version 10. */
const API_URL = PUBLIC_URLS.pushover;

/** Returns the URL of a resource of the API, such as `messages`. */
export function urlOf({ api_url = API_URL }: PushoverSettings, resource: string): URL {
  const url = new URL(api_url);
  // Users may have copied the URL for messages from Pushover's documentation.
  const base = url.pathname.replace(/(?:\/1(?:\/messages\.json)?)?\/?$/, '');
  url.pathname = `${base}/1/${resource}.json`;
  return url;
}

/**
 * No 4xx status is retried, except a 429 that says how long to wait. Such errors do not go away by waiting, and Pushover
 * blocks an address that causes many.
 */
export function classifyPushover(answer: HttpAnswer): ResponseOutcome {
  if (answer.status === 429 && !answer.headers.has('retry-after')) {
    return {
      result: 'rejected',
      detail: `the quota of this month is used up: ${readableRefusal(answer.detail)}`,
    };
  }
  const result = classifyByStatus(answer);
  const { status = 1, token, user } = jsonObject(answer.body) ?? {};
  if (result === 'retry' || (result === 'delivered' && status === 1)) return { result };
  // Pushover names each parameter that it refuses.
  if (token === 'invalid') return { result: 'rejected', obstacle: 'invalid-credentials' };
  return { result: 'rejected', obstacle: user === 'invalid' ? 'unknown-recipient' : undefined };
}
