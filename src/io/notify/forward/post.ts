/**
 * Posts a body to the first URL of a target that takes it.
 *
 * Promise: never rejects. The URL that took the last body is tried first, and one that hangs leaves time for the others.
 * The result is `rejected` only if the body is invalid or every URL has refused it.
 */

import type { Cancellation } from '../../lib/cancellation.ts';
import type { DeliveryResult, Posting } from '../../ports/notifier.ts';
import { attemptOverHttp, judgeByStatus } from '../http-integration.ts';
import type { IntegrationContext } from '../integration.ts';
import type { ForwardSettings } from './schema.ts';

const TIMEOUT_MS = 10_000;
/** The time for a URL while another one is left to try. */
const FAIL_OVER_MS = 3_000;

/** The position of the URL to try first. Settings are one object while their text is the same. */
const firstOf = new WeakMap<ForwardSettings, number>();

/** `base` may have a path prefix, and may end in the path of API v2. */
export function urlBelow(base: string, path: string): URL {
  const url = new URL(base);
  url.pathname = `${url.pathname.replace(/(?:\/api\/v2(?:\/alerts)?)?\/*$/, '')}/${path.replace(/^\//, '')}`;
  return url;
}

/** Both targets keep the valid alerts of such a body, and all members would answer the same. */
export function isInvalidBody({ status }: DeliveryResult): boolean {
  return status === 400 || status === 422;
}

export async function postToFirst(
  settings: ForwardSettings,
  posting: Posting,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  const { urls } = settings;
  const first = firstOf.get(settings) ?? 0;
  const failures: DeliveryResult[] = [];
  for (let i = 0; i < urls.length && !signal.aborted; i++) {
    const position = (first + i) % urls.length;
    const url = urlBelow(urls[position] as string, posting.path);
    const limitMs = Math.min(
      settings.timeout_ms || TIMEOUT_MS,
      i < urls.length - 1 ? FAIL_OVER_MS : Infinity,
    );
    const result = await postTo(
      url,
      { ...settings, timeout_ms: limitMs },
      posting,
      context,
      signal,
    );
    if (result.result === 'delivered' || isInvalidBody(result)) {
      firstOf.set(settings, position);
      return result;
    }
    const detail =
      result.status > 0 ? `${url.host} answers ${result.status}: ${result.detail}` : result.detail;
    failures.push({ ...result, detail });
  }
  // Only the last URL has had the whole time, so a slow one must get that place too.
  firstOf.set(settings, (first + 1) % urls.length);
  const isRefused = failures.length > 0 && failures.every(({ result }) => result === 'rejected');
  return {
    // A copy does no harm, so an unknown outcome is simply tried again.
    result: isRefused ? 'rejected' : 'retry',
    status: failures.find(({ status }) => status > 0)?.status ?? 0,
    detail: failures.map(({ detail }) => detail).join('; '),
    ...(!signal.aborted && { connected: failures.some(({ connected }) => connected === true) }),
  };
}

function postTo(
  url: URL,
  settings: ForwardSettings,
  { body, confirm, headers, onAnswer }: Posting,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  return attemptOverHttp(
    {
      integration: url.host,
      settings,
      confirm,
      url: () => Promise.resolve(url),
      converse: async (ask) => {
        const answer = await ask({
          headers: { ...headers, 'content-type': 'application/json' },
          body: body(),
        });
        const result = judgeByStatus(answer);
        if (result === 'delivered') onAnswer?.(answer.body);
        return { result };
      },
    },
    context,
    signal,
  );
}
