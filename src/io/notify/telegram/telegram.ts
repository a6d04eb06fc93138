/**
 * Sends notifications as messages of a Telegram bot. Telegram shows every message that it gets, so that
 * a possible repeat is marked.
 */

import { goJson, goMap } from '../go-json.ts';
import { httpIntegration, readUrl, type HttpAnswer, type Judgement } from '../http-integration.ts';
import { readSecret, UnusableSetting } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import { jsonObject } from '../../lib/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { truncateRunes } from '../text-limits.ts';
import { telegramSchema } from './schema.ts';

type TelegramSettings = ReturnType<typeof telegramSchema.stored.parse>;

/** Code points of a message. */
const MESSAGE_MAX = 4_096;

/** HTML that is cut leaves tags open, and Telegram refuses it. */
const TOO_LONG =
  'The message is too long for Telegram.\nThe alerts are in the web interface of the alerter.';

export const telegram = httpIntegration({
  schema: telegramSchema,
  repeatability: 'marked',
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ notification }, settings, texts) => {
    const token = await readSecret('bot_token', settings.bot_token, settings.bot_token_file);
    if (token === '') throw new UnusableSetting('bot_token: is empty');
    const url = await readUrl('api_url', settings.api_url, undefined);
    url.pathname = `${url.pathname.replace(/\/$/, '')}/bot${token}/sendMessage`;
    const body = {
      chat_id: await chatId(settings),
      disable_web_page_preview: 'true',
      text: messageText(settings, texts, (text) => markedText(notification, text)),
      ...(settings.disable_notifications ? { disable_notification: 'true' } : {}),
      ...(settings.parse_mode === '' ? {} : { parse_mode: settings.parse_mode }),
      ...((settings.message_thread_id ?? 0) === 0
        ? {}
        : { message_thread_id: String(settings.message_thread_id) }),
    };
    return {
      url,
      headers: { 'content-type': 'application/json' },
      body: Buffer.from(goJson(goMap(body))),
      // What follows the number of the bot is the secret.
      secrets: [token, token.slice(token.indexOf(':') + 1)],
    };
  },
  judge: judgeTelegram,
});

async function chatId({ chat_id: id, chat_id_file: file }: TelegramSettings): Promise<string> {
  if ((id ?? 0) !== 0) return String(id);
  const text = await readSecret('chat_id', undefined, file);
  if (/^-?\d+$/.test(text)) return text;
  throw new UnusableSetting('chat_id_file: has no number');
}

function messageText(
  { message, parse_mode: mode }: TelegramSettings,
  { text, html }: NotificationTexts,
  mark: (text: string) => string,
): string {
  if (mode !== 'HTML') return truncateRunes(mark(text(message)), MESSAGE_MAX);
  const rendered = mark(html(message));
  return truncateRunes(rendered, MESSAGE_MAX) === rendered ? rendered : mark(TOO_LONG);
}

/** Alertmanager repeats whatever fails. What Telegram refuses for good is not repeated here. */
function judgeTelegram({ status, body, isWhole }: HttpAnswer): Judgement {
  if (jsonObject(body)?.['ok'] === true) return { result: 'delivered' };
  if (status >= 200 && status < 300) return { result: isWhole ? 'rejected' : 'unknown' };
  const isFinal = status >= 400 && status < 500 && status !== 429;
  return { result: isFinal ? 'rejected' : 'retry' };
}
