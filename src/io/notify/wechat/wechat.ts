/**
 * Sends notifications as messages of a WeChat Work application, with a token that is asked for first.
 * WeChat shows every message that it gets, so that a possible repeat is marked.
 *
 * Promise: a token is asked for again when it is old or refused, and by each process once.
 */

import type { Delivery } from '../../ports.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import { httpDialogue, readUrl, type Ask, type Judgement } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import { jsonObject } from '../../lib/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { TemporaryValues } from '../../lib/temporary-values.ts';
import { wechatSchema } from './schema.ts';

type WechatSettings = ReturnType<typeof wechatSchema.stored.parse>;

/** WeChat's tokens hold for two hours. */
const TOKEN_MS_MAX = 2 * 60 * 60 * 1_000;

/** The code for a token that is no longer valid. */
const EXPIRED = 42_001;

/** By the URL that gives them, which has the company and its secret. */
const tokens = new TemporaryValues<string>();

export const wechat = httpDialogue({
  schema: wechatSchema,
  repeatability: 'marked',
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  converse: async (ask, delivery, settings, { texts, clock }) => {
    const secret = await readSecret('api_secret', settings.api_secret, settings.api_secret_file);
    const source = await wechatUrl(settings, 'gettoken', {
      corpid: settings.corp_id ?? '',
      corpsecret: secret,
    });
    const known = tokens.get(source.href, clock);
    const token = known ?? (await newToken(ask, source));
    if (typeof token !== 'string') return token;
    if (known === undefined) tokens.keep(source.href, token, clock.now() + TOKEN_MS_MAX);
    const answer = await ask({
      url: await wechatUrl(settings, 'message/send', { access_token: token }),
      headers: { 'content-type': 'application/json' },
      body: Buffer.from(goJson(messageBody(delivery, settings, texts))),
      secrets: [secret, token],
    });
    if (answer.status !== 200) return { result: 'retry' };
    const { errcode: code } = jsonObject(answer.body) ?? {};
    if (code === 0) return { result: 'delivered' };
    if (!answer.isWhole) return { result: 'unknown' };
    if (code !== EXPIRED) return { result: 'rejected' };
    tokens.forget(source.href);
    return { result: 'retry' };
  },
});

async function newToken(ask: Ask, source: URL): Promise<string | Judgement> {
  const answer = await ask({
    url: source,
    method: 'GET',
    headers: {},
    body: null,
    isQuestion: true,
  });
  const token = jsonObject(answer.body)?.['access_token'];
  if (typeof token === 'string' && token !== '') return token;
  return { result: answer.status === 200 && answer.isWhole ? 'rejected' : 'retry' };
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
  const content = markedText(notification, texts.text(settings.message));
  const isMarkdown = settings.message_type === 'markdown';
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
