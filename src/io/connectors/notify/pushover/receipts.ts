/** Uses Pushover's receipts API, to stop a message with emergency priority or to learn that it was acknowledged. */

import { jsonObject } from '#base/lib/text/json-values.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { SirenRequest, SirenResult } from '#base/ports/notifier.ts';
import { attemptOverHttp, type HttpMessage } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import type { IntegrationContext } from '../integration.ts';
import { classifyPushover, urlOf } from './api.ts';
import type { PushoverSettings } from './schema.ts';

/** The time limit of one request. While a request runs, no other siren is stopped. */
const TIMEOUT_MS = 10_000;

export async function askAboutSiren(
  settings: PushoverSettings,
  request: SirenRequest,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<SirenResult> {
  let ended: SirenResult['ended'];
  const home = urlOf(settings, 'messages');
  const sent = await attemptOverHttp(
    {
      integration: home.origin,
      settings: { http_config: settings.http_config, timeout_ms: TIMEOUT_MS },
      // These requests notify nobody, so they need no confirmation of leadership.
      confirm: async () => ({ isFresh: () => true }),
      url: async () => home,
      converse: async (ask) => {
        const token = await readSecret('token', settings.token, settings.token_file);
        const message = messageOf(settings, request, new URLSearchParams({ token }).toString());
        const answer = await ask({ ...message, secrets: [token], isQuery: true });
        const outcome = classifyPushover(answer);
        if (outcome.result !== 'delivered') return outcome;
        const { acknowledged, expired } = jsonObject(answer.body) ?? {};
        if (acknowledged === 1) ended = 'acknowledged';
        else if (expired === 1) ended = 'expired';
        // The body names the user's key, which is a secret.
        return { ...outcome, detail: '' };
      },
    },
    context,
    signal,
  );
  return { ...sent, ended };
}

function messageOf(settings: PushoverSettings, request: SirenRequest, form: string): HttpMessage {
  if (request.kind === 'stop') {
    return {
      url: urlOf(settings, `receipts/cancel_by_tag/${request.tag}`),
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: Buffer.from(form),
    };
  }
  const url = urlOf(settings, `receipts/${encodeURIComponent(request.receipt['id'] ?? '')}`);
  url.search = form;
  return { url, method: 'GET', headers: {}, body: null };
}
