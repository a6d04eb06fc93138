/** What sending and polling share: the URL of a method of the Bot API, and the receipt of a message. */

import type { Receipt } from '../../../commands/notifications/delivery.ts';
import { fieldsOf, textOf } from '../chat-buttons.ts';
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
  const [chat_id, message_id] = [textOf(fieldsOf(chat)['id']), textOf(id)];
  return chat_id === undefined || message_id === undefined ? undefined : { chat_id, message_id };
}
