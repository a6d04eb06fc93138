/**
 * Sends the requests to an OpenID Connect provider. Unlike Node's `fetch`, it trusts the certificate authorities of the
 * system, uses the proxy in `HTTPS_PROXY`, and limits the size of a response.
 */

import { isHttpsOrLoopback } from '../lib/net/loopback.ts';
import type { FetchFromProvider } from '../ports/sign-in.ts';
import type { Clock } from '../ports/system.ts';
import { exchange } from './exchange.ts';
import { readHttpSettings } from './settings.ts';

/** A request fails after this time, because a user waits for it in a browser. */
const TIMEOUT_MS = 5_000;
/** A larger response is an error. Metadata, keys and tokens have a few kilobytes. */
const BODY_BYTES_MAX = 1024 * 1024;

/** The statuses for which the class `Response` refuses a body. */
const WITHOUT_BODY: readonly number[] = [204, 205, 304];

export function providerFetch(clock: Clock): FetchFromProvider {
  return async (url, { body, headers, method }) => {
    if (!isHttpsOrLoopback(url)) throw new Error(`${url.origin} does not use HTTPS`);
    const { route } = await readHttpSettings({ proxy_from_environment: true });
    const result = await exchange(
      { url, method, headers, body: body === null ? null : Buffer.from(body) },
      { route, bodyBytesMax: BODY_BYTES_MAX, restMsMax: Infinity },
      { clock },
      AbortSignal.timeout(TIMEOUT_MS),
    );
    if (result.kind === 'unreadable') throw new Error(`${url.origin} does not speak HTTP`);
    if (result.kind !== 'response') throw new Error(`${url.origin}: ${result.problem}`);
    const { response } = result;
    if (!response.isWhole) throw new Error(`the response of ${url.origin} is cut off or too large`);
    const { status } = response;
    return new Response(WITHOUT_BODY.includes(status) ? null : response.body.toString(), {
      status,
      headers: Array.from(response.headers, ([name, values]) => [name, values.join(', ')]),
    });
  };
}
