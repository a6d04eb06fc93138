/**
 * Serves `POST /ack/TOKEN/call`, with which Twilio reports a key that a person has pressed during a call.
 *
 * The token names the notification, and Twilio's signature proves the key. The response is what the call says next. It
 * has the status 200 even if the key changes nothing, because with another status the person would hear only Twilio's
 * error message.
 */

import type { Context } from 'hono';
import { keyUrlOf } from '#base/lib/ack-links.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import type { CallKeys, KeyRequest, Reply } from '#base/ports/answers.ts';
import { integrationOfMessage } from '#fold/alerting/answers/interactive.ts';
import { get } from '#state/store/table.ts';
import { addresseeOf, HAS_LEFT_TEXT } from '../../answers/addressee.ts';
import { answerKey, recordAnswer, takeAnswer, TOKEN_REPLIES } from '../../answers/answer.ts';
import { verifyToken } from '../../answers/verify.ts';
import { refusedBody, wholeFormBody } from '../body/request-body.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';

/** The maximum size of Twilio's form, which usually has about 1,000 bytes. */
const FORM_BYTES_MAX = 16_384;

/** How long a key is tried again while the cluster has no leader. Twilio waits 15 seconds for the response. */
const RETRY = { forMs: 8_000, pauseMs: 250 };

const PROMPT = 'Press 1 to acknowledge.';

const UNKNOWN_CALL: Reply = {
  result: 'unchanged',
  text: 'Nothing changed: the alerter no longer knows this call. Use the web interface.',
};

interface Spoken extends Reply {
  /** The settings of the integration that made the call, if they are known. They choose the voice. */
  readonly settings?: string;
  /** True if the person may still want to acknowledge, so that the call must wait for another key. */
  readonly isOpen?: boolean;
}

export async function answerCall(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { callKeys: keys, clock, node } = modules;
  if (keys === undefined) return problem(c, 404, 'this node takes no answers from calls');
  const form = await wholeFormBody(c, FORM_BYTES_MAX);
  if (!form.ok) return refusedBody(c, form);
  const token = c.req.param('token') ?? '';
  const deadline = clock.monotonicMs() + RETRY.forMs;
  for (;;) {
    const externalUrl = node.view().state.config?.command.externalUrl ?? modules.externalUrl();
    const url = keyUrlOf(externalUrl, token);
    const header = (name: string): string | undefined => c.req.header(name);
    const reply = await takeKey(modules, keys, token, { url, form: form.value, header });
    if (reply === 'unknown') return problem(c, 404, 'the URL is not from a call of this cluster');
    if (reply === 'forged') {
      const hint = 'check auth_token and --external-url';
      return problem(c, 403, `the request lacks a valid signature of Twilio: ${hint}`);
    }
    const isUnavailable = reply.result === 'unavailable';
    if (isUnavailable && clock.monotonicMs() < deadline) {
      await new Promise<void>((resolve) => clock.after(RETRY.pauseMs, resolve));
      continue;
    }
    const speech =
      isUnavailable || reply.isOpen === true
        ? keys.say(reply.settings, `${reply.text} ${PROMPT}`, url)
        : keys.say(reply.settings, reply.text);
    return c.body(speech, 200, { 'Content-Type': 'text/xml; charset=utf-8' });
  }
}

/** Verifies the request, and commits its key. It is safe to call this again with the same request. */
async function takeKey(
  modules: HttpModules,
  keys: CallKeys,
  token: string,
  request: KeyRequest,
): Promise<Spoken | 'unknown' | 'forged'> {
  const { logger, node } = modules;
  const link = await verifyToken(node, token);
  if (link === 'unknown') return link;
  if (typeof link === 'string') return TOKEN_REPLIES[link];
  const { hasLeft } = await runInSlices(addresseeOf(node.view().state, link));
  if (hasLeft) return { result: 'unchanged', text: HAS_LEFT_TEXT };
  const { config, messages } = node.view().state;
  const message = get(messages, link.notification);
  const integration = config && message && integrationOfMessage(config.command.config, message);
  if (integration?.type !== 'twilio') return UNKNOWN_CALL;
  const { settings } = integration;
  const key = await keys.read(settings, request).catch((error: unknown) => {
    const fields = { integration: integration.key, problem: (error as Error).message };
    logger.warn('key from a call not verified', fields);
    return 'unverified' as const;
  });
  if (key === 'forged') return key;
  if (key === 'unverified') {
    const text = 'Nothing changed: the alerter cannot read its auth token. Use the web interface.';
    return { result: 'unchanged', text, settings };
  }
  if (key === null) return { result: 'unchanged', text: 'No key was pressed.', settings };
  const { action } = key;
  const id = `${link.notification} ${key.id}`;
  if (action === null) {
    // The key is recorded nevertheless, because it proves that the call has reached a person.
    const marker = { id: answerKey('call', id), call: link.notification };
    const reply = await recordAnswer(node, marker, 'That key does nothing.');
    return { ...reply, settings, isOpen: true };
  }
  const reply = await takeAnswer(modules, { link, action, channel: 'call', id });
  return { ...reply, settings, isOpen: action === 'escalate' && reply.result !== 'done' };
}
