/** What sending and polling share: the URL of a method of the Bot API, the chat, and the meaning of a response. */

import type { Receipt } from '#commands/notifications/delivery.ts';
import type { Obstacle } from '#commands/notifications/obstacles.ts';
import { fieldsOf, textOf, type Fields } from '../chat-buttons.ts';
import { readUrl } from '../http-integration.ts';
import { readSecret, UnusableSetting } from '../http-settings.ts';
import type { TelegramSettings } from './schema.ts';

export interface BotMethod {
  /** The URL of the method. Its path contains the bot's token. */
  readonly url: URL;
  readonly secrets: readonly string[];
}

/** Reads the bot's token, and returns the URL of one of its methods. Throws {@link UnusableSetting}. */
export async function botMethod(settings: TelegramSettings, name: string): Promise<BotMethod> {
  const token = await readSecret('bot_token', settings.bot_token, settings.bot_token_file);
  if (token === '') throw new UnusableSetting('bot_token: is empty');
  const url = await readUrl('api_url', settings.api_url, undefined);
  url.pathname = `${url.pathname.replace(/\/$/, '')}/bot${token}/${name}`;
  // A token is `BOT_ID:SECRET`, and a response may quote the secret part alone.
  return { url, secrets: [token, token.slice(token.indexOf(':') + 1)] };
}

/** Returns the receipt for a `Message` object of the Bot API, or undefined if the value is no such object. */
export function receiptOf(message: unknown): Receipt | undefined {
  const { chat, message_id: id } = fieldsOf(message);
  const chat_id = textOf(fieldsOf(chat)['id']);
  const message_id = textOf(id);
  return chat_id === undefined || message_id === undefined ? undefined : { chat_id, message_id };
}

/** Reads the id of the integration's chat. Throws {@link UnusableSetting}. */
export async function chatId({
  chat_id: id,
  chat_id_file: file,
}: TelegramSettings): Promise<string> {
  if ((id ?? 0) !== 0) return String(id);
  const text = await readSecret('chat_id', undefined, file);
  if (/^-?\d+$/.test(text)) return text;
  throw new UnusableSetting('chat_id_file: has no number');
}

/** Returns the obstacle behind an error of the Bot API, or undefined if the error concerns only one request. */
export function obstacleOfRefusal(
  status: number,
  { description, ok }: Fields,
): Obstacle | undefined {
  // Any other response comes from a proxy.
  if (ok !== false) return undefined;
  const reason = String(description);
  if (status === 401 || status === 404) return 'invalid-credentials';
  if (/chat not found|is deactivated|was deleted/i.test(reason)) return 'unknown-recipient';
  if (/rights to send/i.test(reason)) return 'forbidden';
  return status === 403 ? 'blocked' : undefined;
}
