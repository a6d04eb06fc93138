/**
 * Sends notifications as messages from a WeChat Work application. WeChat does not deduplicate messages, so a possible
 * duplicate is marked.
 *
 * Each request needs an access token. A process fetches one and reuses it until it expires or is rejected.
 */

import { TemporaryValues } from '#base/lib/temporary-values.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { inBytes } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { escapeMarkdown } from '#base/template/summary-data.ts';
import { classifyCutOff } from '../cut-off-answer.ts';
import { unlessBlank } from '../fitted-fields.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import {
  httpDialogue,
  jsonMessage,
  readUrl,
  type Ask,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { readableFrom } from '../readable-message.ts';
import { cutMessage } from '../text-limits.ts';
import { wechatSchema } from './schema.ts';

type WechatSettings = ReturnType<typeof wechatSchema.stored.parse>;

/** A token is valid for two hours, unless the response gives a shorter time. */
const TOKEN_MS_MAX = 2 * 60 * 60 * 1_000;

/** WeChat silently truncates a longer text. */
const CONTENT = inBytes(2_048);

/** WeChat's error codes for an invalid or expired token. A token can expire early. */
const DEAD_TOKEN = new Set<unknown>([40_001, 40_014, 42_001]);

/** WeChat's error codes for a busy system, too many calls, and too many concurrent calls. */
const TRANSIENT = new Set<unknown>([-1, 45_009, 45_033]);

/** The cached tokens, by the URL of the token request, which contains the company's id and secret. */
const tokens = new TemporaryValues<string>();

export const wechat = httpDialogue({
  schema: wechatSchema,
  repeatability: 'marked',
  extractReadable: readableFrom('', 'text.content', 'markdown.content'),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  preview: (delivery, settings, texts) => ({
    headers: {},
    body: Buffer.from(goJson(messageBody(delivery, settings, texts))),
  }),
  converse: async (ask, delivery, settings, { texts, clock }) => {
    const secret = await readSecret('api_secret', settings.api_secret, settings.api_secret_file);
    const source = await wechatUrl(settings, 'gettoken', {
      corpid: settings.corp_id ?? '',
      corpsecret: secret,
    });
    let token = tokens.get(source.href, clock);
    if (token === undefined) {
      const fresh = await newToken(ask, source);
      if ('result' in fresh) return fresh;
      token = fresh.token;
      tokens.keep(source.href, token, clock.now() + fresh.holdsMs);
    }
    const answer = await ask({
      url: await wechatUrl(settings, 'message/send', { access_token: token }),
      ...jsonMessage(messageBody(delivery, settings, texts)),
      secrets: [secret, token],
    });
    if (answer.isTaken === true) return { result: 'delivered' };
    if (answer.status !== 200) return { result: 'retry' };
    if (!answer.isWhole) return classifyCutOff(answer, /"errcode":\s*0\b/);
    const code = codeOf(answer);
    if (code === 0) return { result: 'delivered' };
    if (DEAD_TOKEN.has(code)) tokens.forget(source.href);
    return { result: DEAD_TOKEN.has(code) || TRANSIENT.has(code) ? 'retry' : 'rejected' };
  },
});

function codeOf({ body }: HttpAnswer): unknown {
  return jsonObject(body)?.['errcode'];
}

async function newToken(
  ask: Ask,
  source: URL,
): Promise<{ readonly token: string; readonly holdsMs: number } | ResponseOutcome> {
  const answer = await ask({
    url: source,
    method: 'GET',
    headers: {},
    body: null,
    isQuery: true,
  });
  const { access_token: token, expires_in: seconds } = jsonObject(answer.body) ?? {};
  if (typeof token === 'string' && token !== '') {
    const holdsMs = typeof seconds === 'number' ? seconds * 1_000 : Infinity;
    return { token, holdsMs: Math.min(holdsMs, TOKEN_MS_MAX) };
  }
  const isFinal = answer.status === 200 && answer.isWhole && !TRANSIENT.has(codeOf(answer));
  return { result: isFinal ? 'rejected' : 'retry' };
}

async function wechatUrl(
  { api_url: home }: WechatSettings,
  path: string,
  query: Readonly<Record<string, string>>,
): Promise<URL> {
  const url = await readUrl('api_url', home, undefined);
  url.pathname = `${url.pathname.replace(/\/?$/, '/')}${path}`;
  url.search = new URLSearchParams(query).toString();
  return url;
}

function messageBody(
  { notification }: Delivery,
  settings: WechatSettings,
  texts: NotificationTexts,
) {
  const optional = optionalText(texts);
  const isMarkdown = settings.message_type === 'markdown';
  const text = isMarkdown
    ? texts.markdown(settings.message, escapeMarkdown)
    : texts.text(settings.message);
  const whole = markedText(notification, unlessBlank(texts, 'message', text));
  const content = cutMessage(texts, 'message', whole, CONTENT);
  return {
    text: { content: isMarkdown ? '' : content },
    touser: optional(settings.to_user),
    toparty: optional(settings.to_party),
    totag: optional(settings.to_tag),
    agentid: unlessEmpty(texts.exact(settings.agent_id)),
    safe: '0',
    msgtype: isMarkdown ? 'markdown' : 'text',
    markdown: { content: isMarkdown ? content : '' },
  };
}
