/**
 * Sends notifications as messages from a Telegram bot. Telegram does not deduplicate messages, so a possible duplicate
 * is marked.
 *
 * Markup is never truncated. A message that is too long, or whose markup Telegram rejects, is sent as plain text.
 */

import { classifyCutOff } from '../cut-off-answer.ts';
import { goJson, goMap } from '../go-json.ts';
import {
  httpIntegration,
  readUrl,
  type HttpAnswer,
  type HttpMessage,
  type ResponseOutcome,
} from '../http-integration.ts';
import { readSecret, UnusableSetting } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import { jsonObject } from '../../lib/text/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { unlessBlank } from '../fitted-fields.ts';
import { cutAsAlertmanager, cutMessage, fits, inRunes, inUnits } from '../text-limits.ts';
import { escapeBrackets, parsedText, plainText } from './markup.ts';
import { telegramSchema } from './schema.ts';

type TelegramSettings = ReturnType<typeof telegramSchema.stored.parse>;

/** Telegram's limit on the characters of a message, after its markup is parsed. */
const MESSAGE_MAX = 4_096;

/**
 * Only this many characters of a rendered template are examined. Even with markup, a longer one would not fit into a
 * message.
 */
const SOURCE_MAX = 16 * MESSAGE_MAX;

interface Content {
  readonly text: string;
  /** The `parse_mode`, or empty for plain text. */
  readonly mode: string;
}

interface Draft extends Content {
  readonly chat: string;
  /** The id of the forum topic, or 0 for none. */
  readonly thread: number;
}

/**
 * How often one attempt may resend a corrected request: once to a migrated chat, once without the topic, and once as
 * plain text.
 */
const REVISIONS_MAX = 3;

export const telegram = httpIntegration({
  schema: telegramSchema,
  repeatability: 'marked',
  extractReadable: (at) => ({
    title: '',
    text: at('parse_mode') === '' ? at('text') : plainText(at('text'), at('parse_mode')),
  }),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ notification }, settings, texts) => {
    const token = await readSecret('bot_token', settings.bot_token, settings.bot_token_file);
    if (token === '') throw new UnusableSetting('bot_token: is empty');
    const url = await readUrl('api_url', settings.api_url, undefined);
    url.pathname = `${url.pathname.replace(/\/$/, '')}/bot${token}/sendMessage`;
    const { first, plain } = contentsOf(settings, texts, markedText(notification, ''));
    const messageOf = (draft: Draft, revisions: number): HttpMessage => ({
      url,
      headers: { 'content-type': 'application/json' },
      body: Buffer.from(goJson(goMap(bodyOf(draft, settings)))),
      // A token is `BOT_ID:SECRET`, and a response may quote the secret part alone.
      secrets: [token, token.slice(token.indexOf(':') + 1)],
      instead: (answer) => {
        const next = revisions < REVISIONS_MAX ? correctDraft(draft, answer, plain, texts) : null;
        return next === null ? null : messageOf(next, revisions + 1);
      },
    });
    const thread = settings.message_thread_id ?? 0;
    return messageOf({ ...first, chat: await chatId(settings), thread }, 0);
  },
  classify: classifyTelegram,
});

async function chatId({ chat_id: id, chat_id_file: file }: TelegramSettings): Promise<string> {
  if ((id ?? 0) !== 0) return String(id);
  const text = await readSecret('chat_id', undefined, file);
  if (/^-?\d+$/.test(text)) return text;
  throw new UnusableSetting('chat_id_file: has no number');
}

function bodyOf(
  { chat, mode, text, thread }: Draft,
  { disable_notifications: isSilent }: TelegramSettings,
): Readonly<Record<string, string>> {
  return {
    chat_id: chat,
    disable_web_page_preview: 'true',
    text,
    ...(isSilent ? { disable_notification: 'true' } : {}),
    ...(mode === '' ? {} : { parse_mode: mode }),
    ...(thread === 0 ? {} : { message_thread_id: String(thread) }),
  };
}

/**
 * Returns the content to send first, and a function for the plain-text fallback, which fits the limit however Telegram
 * counts characters. Both begin with `mark`.
 */
function contentsOf(
  { message, parse_mode: mode }: TelegramSettings,
  texts: NotificationTexts,
  mark: string,
): { readonly first: Content; readonly plain: () => Content } {
  const source = mode === 'HTML' ? texts.html(message) : texts.text(message);
  const start = source.slice(0, SOURCE_MAX);
  const whole = (): string =>
    mark + unlessBlank(texts, 'message', mode === '' ? source : plainText(start, mode));
  const plain = (): Content => {
    if (mode !== '') texts.adjustments.add('sent as plain text');
    if (start !== source) texts.adjustments.add('message cut');
    return { text: cutMessage(texts, 'message', whole(), inUnits(MESSAGE_MAX)), mode: '' };
  };
  const limit = inRunes(MESSAGE_MAX);
  if (mode === '') {
    return { first: { text: cutAsAlertmanager(texts, 'message', whole(), limit), mode }, plain };
  }
  const shown = parsedText(start, mode);
  const isSendable = start === source && shown.trim() !== '' && fits(mark + shown, limit);
  return {
    first: isSendable ? { text: escapeBrackets(mark, mode) + source, mode } : plain(),
    plain,
  };
}

/**
 * Returns the draft with the problem that Telegram reported corrected, or null if the response is not an error that can
 * be corrected.
 */
function correctDraft(
  draft: Draft,
  { status, body }: HttpAnswer,
  plain: () => Content,
  { adjustments }: NotificationTexts,
): Draft | null {
  if (status !== 400) return null;
  const { description, parameters } = jsonObject(body) ?? {};
  const { migrate_to_chat_id: chat } = (parameters ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof chat === 'number') {
    adjustments.add(`the group became a supergroup (set chat_id: ${chat})`);
    return { ...draft, chat: String(chat) };
  }
  const reason = String(description);
  if (draft.thread !== 0 && /thread not found|TOPIC_(?:CLOSED|DELETED)/.test(reason)) {
    adjustments.add('sent without message_thread_id (the topic is closed or deleted)');
    return { ...draft, thread: 0 };
  }
  if (!/entit|too.long|empty/i.test(reason)) return null;
  const content = plain();
  return draft.mode === '' && content.text === draft.text ? null : { ...draft, ...content };
}

/** Unlike Alertmanager, which retries every failure, this does not retry a permanent rejection. */
function classifyTelegram(answer: HttpAnswer): ResponseOutcome {
  const { status, body, isWhole } = answer;
  if (jsonObject(body)?.['ok'] === true) return { result: 'delivered' };
  if (status >= 200 && status < 300) {
    return isWhole ? { result: 'rejected' } : classifyCutOff(answer, /^\{\s*"ok":\s*true/);
  }
  const isFinal = status >= 400 && status < 500 && status !== 429;
  return { result: isFinal ? 'rejected' : 'retry' };
}
