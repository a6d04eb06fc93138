/**
 * A mock of Telegram's Bot API for one bot, which follows Telegram's documentation: a second poll ends the first, an
 * update comes again until a higher offset confirms it, a press can have only one reply, and a group takes 20 messages
 * and edits a minute.
 */

import type { ServerResponse } from 'node:http';
import { MockService, type Call, type Json, type MockResponse } from './mock-service.ts';

export const TELEGRAM_TOKEN = '4711:planted-telegram-secret';

interface Key {
  readonly text: string;
  /** A button has either this or `url`. */
  readonly callback_data?: string;
  readonly url?: string;
}

export interface TelegramMessage {
  readonly chat: number;
  readonly id: number;
  /** The text that a reader sees now, without markup. */
  text: string;
  keys: readonly Key[];
  /** The labels of the buttons that answer, as they are now. A button that opens a link is only in `keys`. */
  labels: readonly string[];
  editCount: number;
}

export interface TelegramUser {
  readonly id: number;
  readonly first_name: string;
  readonly last_name?: string;
  readonly username?: string;
}

export interface TelegramPress {
  /** The `callback_query`, with which `deliver` can repeat the press. */
  readonly query: Json;
  /** The text of `answerCallbackQuery`, once it has come. */
  reply?: string;
}

interface Update {
  readonly update_id: number;
  readonly callback_query?: unknown;
  readonly my_chat_member?: unknown;
  readonly createdAt: number;
}

/** A press that nobody has fetched for this long is dropped. */
const PRESS_MS_MAX = 150_000;

export class TelegramMock extends MockService {
  readonly messages: TelegramMessage[] = [];
  /** The updates that no poll has confirmed. */
  updates: readonly Update[] = [];
  /** After a quiet week, Telegram sets this to a random number. */
  nextUpdateId = 500;
  webhookUrl = '';
  messagesPerMinute = 20;
  /** How many polls were ended by another poll. */
  conflictCount = 0;
  /** Ends the poll that is being held, with the given response or else with the updates. */
  #endPoll: ((response?: MockResponse) => void) | undefined;
  readonly #presses = new Map<unknown, TelegramPress>();

  /** The keys of an item of `telegram_configs` that uses this mock, in YAML's flow style without the braces. */
  keys(chat = -1001): string {
    return `chat_id: ${chat}, api_url: '${this.origin}', bot_token: '${TELEGRAM_TOKEN}', interactive: true`;
  }

  /** Whether a long poll is being held. */
  get isPolled(): boolean {
    return this.#endPoll !== undefined;
  }

  /** Ends the poll that is being held, as if its `timeout` had passed. */
  expirePoll(): void {
    this.#endPoll?.();
  }

  press(message: TelegramMessage, label: string, from: TelegramUser): TelegramPress {
    const key = message.keys.find(({ text }) => text === label);
    if (key === undefined) throw new Error(`no button ${label} in ${message.labels.join()}`);
    const id = String(9_000_000 + this.#presses.size);
    const query = { id, from, message: messageObject(message), data: key.callback_data };
    const press = { query };
    this.#presses.set(id, press);
    this.deliver(query);
    return press;
  }

  /** Queues an update with this `callback_query`. */
  deliver(query: unknown): void {
    const update = { update_id: this.nextUpdateId++, callback_query: query, createdAt: Date.now() };
    this.updates = [...this.updates, update];
    this.#endPoll?.();
  }

  /** Queues the update that says that a chat has blocked the bot, with `kicked`, or has unblocked it, with `member`. */
  setMembership(chat: number, status: 'kicked' | 'member'): void {
    const change = { chat: { id: chat, type: 'private' }, new_chat_member: { status } };
    const update = {
      update_id: this.nextUpdateId++,
      my_chat_member: change,
      createdAt: Date.now(),
    };
    this.updates = [...this.updates, update];
    this.#endPoll?.();
  }

  protected respond(
    { body, method, path }: Call,
    response: ServerResponse,
  ): MockResponse | Promise<MockResponse> {
    if (path !== `/bot${TELEGRAM_TOKEN}/${method}`) return refusal(401, 'Unauthorized');
    if (method === 'getWebhookInfo') return success({ url: this.webhookUrl });
    if (method === 'getUpdates') return this.#poll(body, response);
    if (method === 'answerCallbackQuery') return this.#reply(body);
    if (method !== 'sendMessage' && method !== 'editMessageText') return refusal(404, 'Not Found');
    const chat = Number(body['chat_id']);
    const seconds = this.secondsToWait(String(chat), this.messagesPerMinute);
    if (seconds > 0) {
      const { body: fields } = refusal(429, `Too Many Requests: retry after ${seconds}`);
      const headers = { 'retry-after': String(seconds) };
      return { status: 429, headers, body: { ...fields, parameters: { retry_after: seconds } } };
    }
    const content = contentOf(body);
    if (typeof content === 'string') return refusal(400, `Bad Request: ${content}`);
    if (method === 'editMessageText') return this.#edit(chat, Number(body['message_id']), content);
    const message = { chat, id: (this.messages.at(-1)?.id ?? 0) + 1, editCount: 0, ...content };
    this.messages.push(message);
    return success(messageObject(message));
  }

  #edit(chat: number, id: number, content: Content): MockResponse {
    const message = this.messages.find((each) => each.chat === chat && each.id === id);
    if (message === undefined) return refusal(400, 'Bad Request: message to edit not found');
    if (JSON.stringify({ ...message, ...content }) === JSON.stringify(message)) {
      return refusal(400, 'Bad Request: message is not modified');
    }
    Object.assign(message, content, { editCount: message.editCount + 1 });
    return success(messageObject(message));
  }

  #reply({ callback_query_id: id, text = '' }: Json): MockResponse {
    const press = this.#presses.get(id);
    if (press === undefined || press.reply !== undefined) {
      return refusal(400, 'Bad Request: query is too old or query ID is invalid');
    }
    if (String(text).length > 200) return refusal(400, 'Bad Request: MESSAGE_TOO_LONG');
    press.reply = String(text);
    return success(true);
  }

  #poll(body: Json, response: ServerResponse): MockResponse | Promise<MockResponse> {
    if (this.webhookUrl !== '') {
      return refusal(409, "Conflict: can't use getUpdates method while webhook is active");
    }
    if (this.isPolled) this.conflictCount += 1;
    this.#endPoll?.(refusal(409, 'Conflict: terminated by other getUpdates request'));
    const { limit = 100, offset = 0, timeout = 0 } = body as Readonly<Record<string, number>>;
    this.updates = this.updates.filter(
      ({ createdAt, update_id }) => update_id >= offset && Date.now() - createdAt < PRESS_MS_MAX,
    );
    const updates = (): MockResponse =>
      success(this.updates.slice(0, limit).map((update) => ({ ...update, createdAt: undefined })));
    if (timeout === 0 || this.updates.length > 0) return updates();
    return new Promise((resolve) => {
      const end = (ending = updates()): void => {
        if (this.#endPoll !== end) return;
        this.#endPoll = undefined;
        clearTimeout(timer);
        resolve(ending);
        this.noteChange();
      };
      const timer = setTimeout(() => end(), timeout * 1_000).unref();
      this.#endPoll = end;
      response.once('close', () => end());
    });
  }
}

type Content = Pick<TelegramMessage, 'keys' | 'labels' | 'text'>;

/** Returns what a request would show, or the reason why Telegram would refuse it. */
function contentOf({
  parse_mode: mode,
  reply_markup: markup,
  text: source,
}: Json): Content | string {
  const text = shownText(String(source), mode)?.trim();
  if (text === undefined) return "can't parse entities";
  if (text === '') return 'message text is empty';
  if (Array.from(text).length > 4_096) return 'message is too long';
  const keys = ((markup as Json | undefined)?.['inline_keyboard'] as Key[][] | undefined) ?? [];
  const answers = keys.flat().filter(({ url }) => url === undefined);
  if (answers.some(({ callback_data: data = '' }) => data === '' || Buffer.byteLength(data) > 64)) {
    return 'BUTTON_DATA_INVALID';
  }
  return { text, keys: keys.flat(), labels: answers.map((key) => key.text) };
}

/** Removes the markup from a text, or returns undefined if the markup is invalid. It knows only common markup. */
function shownText(source: string, mode: unknown): string | undefined {
  if (mode === undefined) return source;
  if (mode === 'HTML') {
    const text = source.replace(/<\/?(?:[abisu]|code|pre)(?: [^<>]*)?>/g, '');
    if (text.includes('<')) return undefined;
    return text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
  }
  const escape = mode === 'Markdown' ? /\\([_*`[])|[_*`[]/g : /\\([^])|[_*`[~|]/g;
  const isInvalid = mode === 'MarkdownV2' && /[>#+={}.!-]/.test(source.replace(escape, ''));
  return isInvalid ? undefined : source.replace(escape, '$1');
}

function messageObject({ chat, id, keys, text }: TelegramMessage): Json {
  return { message_id: id, reply_markup: { inline_keyboard: [keys] }, chat: { id: chat }, text };
}

function success(result: unknown): MockResponse {
  return { body: { ok: true, result } };
}

function refusal(status: number, description: string): MockResponse {
  return { status, body: { ok: false, error_code: status, description } };
}
