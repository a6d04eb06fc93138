/**
 * Sends notifications as messages from a Telegram bot. Telegram does not deduplicate messages, so a possible duplicate
 * is marked.
 *
 * Markup is never truncated. A message that is too long, or whose markup Telegram rejects, is sent as plain text.
 *
 * With `interactive`, a message has buttons and ends with a status line. An edit replaces both its text and its buttons.
 */

import { buttonUrl } from '#base/lib/text/alert-links.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { fits, inRunes, inUnits } from '#base/lib/text/truncate.ts';
import type { Button } from '#base/ports/answers.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import {
  hasAckButton,
  retryAfterInBody,
  secretsOfInteraction,
  statusLine,
} from '../chat-buttons.ts';
import { classifyCutOff } from '../cut-off-answer.ts';
import { unlessBlank } from '../fitted-fields.ts';
import { goMap } from '../go-json.ts';
import {
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpAnswer,
  type HttpMessage,
  type ResponseOutcome,
} from '../http-integration.ts';
import { UnsendableText } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { Integration } from '../integration.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutAsAlertmanager, cutMessage } from '../text-limits.ts';
import { botMethod, chatId, obstacleOfRefusal, receiptOf } from './bot.ts';
import { escapeMarkup, parsedText, plainText } from './markup.ts';
import { polling } from './polling.ts';
import { telegramSchema, type TelegramSettings } from './schema.ts';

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
  /** The buttons that open a link, which the text then leaves out. */
  readonly links?: readonly { readonly text: string; readonly url: string }[];
}

interface Draft extends Content {
  readonly chat: string;
  /** The id of the forum topic, or 0 for none. */
  readonly thread: number;
  /** The id of the message to edit. Absent for a new message. */
  readonly edited?: number;
}

/**
 * How often one attempt may resend a corrected request: once to a migrated chat, once without the topic, once
 * without the buttons that open links, and once as plain text.
 */
const REVISIONS_MAX = 4;

/** How many buttons share a row. With more, a phone would truncate their labels. */
const BUTTONS_PER_ROW = 2;

const sending = httpIntegration({
  schema: telegramSchema,
  repeatability: 'marked',
  extractReadable: (at) => ({
    title: '',
    text: at('parse_mode') === '' ? at('text') : plainText(at('text'), at('parse_mode')),
  }),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ interaction, notification }, settings, texts) => {
    const edits = interaction?.edits;
    const method = edits === undefined ? 'sendMessage' : 'editMessageText';
    const { secrets, url } = await botMethod(settings, method);
    // An edit is not marked as a possible duplicate, because repeating it still leaves one message.
    const mark = edits === undefined ? markedText(notification, '') : '';
    const contents = () => contentsOf(settings, texts, mark, statusLine(interaction, texts));
    const runbook = texts.runbookUrlFor(settings.message);
    const isLinkAButton = hasAckButton(interaction) && texts.isTocsinText(settings.message);
    const page = isLinkAButton ? buttonUrl(texts.data.Tocsin?.ackURL ?? '') : undefined;
    const links = [
      ...(runbook === undefined ? [] : [{ text: 'Runbook', url: runbook }]),
      ...(page === undefined ? [] : [{ text: 'More actions', url: page }]),
    ];
    const frame = { hasAckButton: page !== undefined, hasRunbookButton: runbook !== undefined };
    const framed = texts.within(frame, contents);
    const first = { ...framed.first, links };
    const revised = (draft: Draft, answer: HttpAnswer): Draft | null => {
      const hasLinks = (draft.links ?? []).length > 0;
      if (hasLinks && answer.status === 400 && /button|url|markup is too/i.test(answer.detail)) {
        texts.adjustments.add('links sent as text (Telegram refused their buttons)');
        return { ...draft, ...contents().first, links: [] };
      }
      const plain = () => (hasLinks || links.length === 0 ? framed : contents()).plain();
      return correctDraft(draft, answer, plain, texts);
    };
    const isSilent = settings.disable_notifications || texts.isSilent;
    const messageOf = (draft: Draft, revisions: number): HttpMessage => ({
      url,
      ...jsonMessage(goMap(bodyOf(draft, isSilent, interaction?.buttons ?? []))),
      secrets: [...secrets, ...secretsOfInteraction(interaction)],
      instead: (answer) => {
        const next = revisions < REVISIONS_MAX ? revised(draft, answer) : null;
        return next === null ? null : messageOf(next, revisions + 1);
      },
    });
    if (edits !== undefined) {
      const { chat_id: chat, message_id: id } = edits;
      if (chat === undefined || id === undefined) {
        throw new UnsendableText('the receipt of the message to edit is not from Telegram');
      }
      return messageOf({ ...first, chat, thread: 0, edited: Number(id) }, 0);
    }
    const thread = settings.message_thread_id ?? 0;
    return messageOf({ ...first, chat: await chatId(settings), thread }, 0);
  },
  classify: classifyTelegram,
});

export const telegram: Integration<TelegramSettings> = { ...sending, interactive: polling };

function bodyOf(
  { chat, edited, links = [], mode, text, thread }: Draft,
  isSilent: boolean,
  buttons: readonly Button[],
): Readonly<Record<string, unknown>> {
  const isEdit = edited !== undefined;
  const rows = [...rowsOf(buttons), ...(links.length === 0 ? [] : [links])];
  return {
    chat_id: chat,
    disable_web_page_preview: 'true',
    text,
    ...(isSilent && !isEdit ? { disable_notification: 'true' } : {}),
    ...(mode === '' ? {} : { parse_mode: mode }),
    ...(thread === 0 ? {} : { message_thread_id: String(thread) }),
    ...(isEdit ? { message_id: edited } : {}),
    ...(isEdit || rows.length > 0 ? { reply_markup: { inline_keyboard: rows } } : {}),
  };
}

function rowsOf(buttons: readonly Button[]): readonly (readonly object[])[] {
  const keys = buttons.map(({ label, value }) => ({ text: label, callback_data: value }));
  return Array.from({ length: Math.ceil(keys.length / BUTTONS_PER_ROW) }, (_, row) =>
    keys.slice(row * BUTTONS_PER_ROW, (row + 1) * BUTTONS_PER_ROW),
  );
}

/**
 * Returns the content to send first, and a function for the plain-text fallback, which fits the limit however Telegram
 * counts characters. Both begin with `mark`, and end with `status`, which is never truncated.
 */
function contentsOf(
  { message, parse_mode: mode }: TelegramSettings,
  texts: NotificationTexts,
  mark: string,
  status: string,
): { readonly first: Content; readonly plain: () => Content } {
  const source =
    mode === 'HTML'
      ? texts.html(message)
      : texts.markdown(message, (text) => escapeMarkup(text, mode));
  const start = source.slice(0, SOURCE_MAX);
  const ending = status === '' ? '' : `\n\n${status}`;
  const room = MESSAGE_MAX - ending.length;
  const withEnding = (text: string, textMode: string): Content => ({
    text: ending === '' ? text : text.trimEnd() + escapeMarkup(ending, textMode),
    mode: textMode,
  });
  const whole = (): string =>
    mark + unlessBlank(texts, 'message', mode === '' ? source : plainText(start, mode));
  const plain = (): Content => {
    if (mode !== '') texts.adjustments.add('sent as plain text');
    if (start !== source) texts.adjustments.add('message cut');
    return withEnding(cutMessage(texts, 'message', whole(), inUnits(room)), '');
  };
  const limit = inRunes(room);
  if (mode === '') {
    return { first: withEnding(cutAsAlertmanager(texts, 'message', whole(), limit), mode), plain };
  }
  const shown = parsedText(start, mode);
  const isSendable = start === source && shown.trim() !== '' && fits(mark + shown, limit);
  return {
    first: isSendable ? withEnding(escapeMarkup(mark, mode) + source, mode) : plain(),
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
  // An edit does not follow the group, because in the supergroup the same id belongs to another message.
  if (typeof chat === 'number' && draft.edited === undefined) {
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
function classifyTelegram(
  answer: HttpAnswer,
  { interactive }: TelegramSettings,
  { interaction }: Delivery,
): ResponseOutcome {
  const { status, body, isWhole } = answer;
  const fields = jsonObject(body) ?? {};
  const { description, ok, result } = fields;
  const edits = interaction?.edits;
  if (edits !== undefined && (ok === true || /message is not modified/.test(String(description)))) {
    return { result: 'delivered', receipt: edits };
  }
  if (ok === true) {
    const receipt = interactive === true ? receiptOf(result) : undefined;
    return { result: 'delivered', ...(receipt && { receipt }) };
  }
  if (status >= 200 && status < 300) {
    // The response is not from Telegram. Unlike a message, an edit can be repeated without harm.
    if (edits !== undefined && ok === undefined) return { result: 'retry' };
    return isWhole ? { result: 'rejected' } : classifyCutOff(answer, /^\{\s*"ok":\s*true/);
  }
  const isFinal = status >= 400 && status < 500 && status !== 429;
  if (isFinal) return { result: 'rejected', obstacle: obstacleOfRefusal(status, fields) };
  const retryAfterMs = retryAfterInBody(fields);
  return { result: 'retry', ...(retryAfterMs !== undefined && { retryAfterMs }) };
}
