/**
 * Receives presses of Telegram's buttons by a long poll of `getUpdates`, which needs only outgoing connections.
 *
 * Telegram allows one poll for each bot, so only the leader polls. Telegram repeats an update until a poll with a
 * higher `offset` confirms it. That poll is made only after the commit, so after a failover the next leader gets every
 * press that may not have been committed.
 */

import { problemOf } from '#base/http-client/errors.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import { fits, inUnits, truncate } from '#base/lib/text/truncate.ts';
import { pause } from '#base/lib/time/within.ts';
import type {
  ConnectionModules,
  Interactive,
  ObstacleNews,
  Press,
  Reply,
} from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import {
  callService,
  fieldsOf,
  HAND_IN_MS_MAX,
  handIn,
  textOf,
  type Fields,
  type ServiceCall,
  type ServiceResponse,
} from '../chat-buttons.ts';
import { UnusableSetting } from '../http-settings.ts';
import type { IntegrationContext } from '../integration.ts';
import { botMethod, chatId, obstacleOfRefusal, receiptOf } from './bot.ts';
import type { TelegramSettings } from './schema.ts';

/** How long Telegram holds a poll while there is no update. */
const POLL_SECONDS = 20;

/** The time limit for a call, in addition to the time for which Telegram holds a poll. */
const CALL_MS_MAX = 10_000;

/** The most updates in one response. Each press repeats its message, and only 1 MiB of a response is read. */
const UPDATES_MAX = 20;

/** The least time between two polls that bring nothing new, in case a server or proxy does not hold the poll. */
const IDLE_POLL_MS_MIN = 500;

/**
 * The offset is forgotten after this long without an update. After a quiet week Telegram continues with a random
 * `update_id`, and an old offset that is higher would confirm new presses unseen.
 */
const OFFSET_MS_MAX = 60 * 60_000;

/** Beyond this many replies in progress, a press still takes effect, but the person gets no reply. */
const REPLIES_MAX = 100;

/** Telegram's limit on the characters of a reply to a press. */
const REPLY_LIMIT = inUnits(200);

/** Telegram sends `my_chat_member` when a person blocks or unblocks the bot, and when a group removes or adds it. */
const UPDATE_KINDS = ['callback_query', 'my_chat_member'];

const WEBHOOK_PROBLEM =
  'the bot has a webhook, so Telegram refuses to be polled; give Tocsin a bot of its own, or call deleteWebhook';

/** How long a conflict is remembered. It exceeds the pauses that two pollers make while they take turns. */
const CONFLICT_MS_MAX = 60_000;

/**
 * The recent polls that Telegram has ended because somebody else polled the same bot. Two pollers take turns, so some
 * polls of each succeed. Without this memory, the connection would be reported as up and down in turn.
 */
class Conflicts {
  readonly #clock: Clock;
  #recent: readonly { readonly bot: string; readonly at: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(settings: TelegramSettings): void {
    this.#forgetOld();
    this.#recent = [...this.#recent, { bot: botOf(settings), at: this.#clock.monotonicMs() }];
  }

  /** Whether the bot has had more than one recent conflict. A failover or one call by hand causes only one. */
  hasRival(settings: TelegramSettings): boolean {
    this.#forgetOld();
    return this.#recent.filter(({ bot }) => bot === botOf(settings)).length > 1;
  }

  #forgetOld(): void {
    const now = this.#clock.monotonicMs();
    this.#recent = this.#recent.filter(({ at }) => now - at < CONFLICT_MS_MAX);
  }
}

function botOf({ api_url, bot_token, bot_token_file }: TelegramSettings): string {
  return JSON.stringify([api_url, bot_token, bot_token_file]);
}

export function polling(context: IntegrationContext): Interactive<TelegramSettings> {
  const conflicts = new Conflicts(context.clock);
  return {
    runsOn: 'leader',
    // A bot may send 20 messages a minute to a group, edits included. Edits take about half of that at most.
    editPace: { per: 'destination', everyMs: 6_000, burst: 3, isShared: true },
    connectionOf: async (settings) => (await botMethod(settings, '')).url.href,
    recipientOf: chatId,
    listen: (settings, modules, signal) =>
      new Poller(settings, modules, context).run(conflicts, signal),
    check: async (settings, _externalUrl, signal) => {
      // `getUpdates` would end the leader's poll.
      const response = await callBot({ method: 'getWebhookInfo' }, settings, context, signal);
      if (response.fields['ok'] !== true) return reasonOf('getWebhookInfo', response);
      const webhook = textOf(fieldsOf(response.fields['result'])['url']);
      return webhook === undefined ? null : WEBHOOK_PROBLEM;
    },
  };
}

/** Polls for one bot, until a poll fails. */
class Poller {
  readonly #settings: TelegramSettings;
  readonly #modules: ConnectionModules;
  readonly #context: IntegrationContext;
  #replyCount = 0;

  constructor(settings: TelegramSettings, modules: ConnectionModules, context: IntegrationContext) {
    this.#settings = settings;
    this.#modules = modules;
    this.#context = context;
  }

  async run(conflicts: Conflicts, signal: Cancellation): Promise<string> {
    const { clock } = this.#context;
    let offset: number | undefined;
    let offsetSetAt = 0;
    // The first poll returns at once, so that the node soon knows that the connection works.
    for (let timeout = 0; !signal.aborted; timeout = POLL_SECONDS) {
      const startedAt = clock.monotonicMs();
      if (startedAt - offsetSetAt > OFFSET_MS_MAX) offset = undefined;
      const body = { offset, timeout, limit: UPDATES_MAX, allowed_updates: UPDATE_KINDS };
      const call = { method: 'getUpdates', body, heldMs: timeout * 1_000 };
      const response = await callBot(call, this.#settings, this.#context, signal);
      const { ok, result } = response.fields;
      if (response.status === 409 && !isWebhookConflict(response)) conflicts.add(this.#settings);
      await this.#reportToken(response);
      if (ok !== true || !Array.isArray(result)) return reasonOf('getUpdates', response);
      if (!conflicts.hasRival(this.#settings)) this.#modules.onUp();
      const updates = result.slice(0, UPDATES_MAX).map(fieldsOf);
      for (const news of updates.flatMap(newsOf)) {
        if ((await this.#modules.report(news)) === 'unavailable')
          return 'the cluster could not commit that the bot was blocked or unblocked';
      }
      if (!(await this.#commitAll(updates, signal))) return 'the cluster could not commit a press';
      const ids = updates.map(({ update_id: id }) => Number(id)).filter(Number.isSafeInteger);
      const next = ids.length === 0 ? offset : Math.max(...ids) + 1;
      const idleMs = startedAt + IDLE_POLL_MS_MIN - clock.monotonicMs();
      if (next !== offset) [offset, offsetSetAt] = [next, clock.monotonicMs()];
      else if (timeout > 0 && idleMs > 0) await pause(idleMs, signal, clock).catch(() => undefined);
    }
    return 'the poll is no longer needed';
  }

  /** Records what the response to a poll shows about the bot's token. */
  async #reportToken({ fields, status }: ServiceResponse): Promise<void> {
    const [obstacle, isGone] = ['invalid-credentials', fields['ok'] === true] as const;
    if (isGone ? this.#modules.wasRefused() : obstacleOfRefusal(status, fields) === obstacle)
      await this.#modules.report({ obstacle, isGone });
  }

  /**
   * Hands in the presses among the updates, and resolves to whether all of them were settled. The presses of one
   * message are handed in one after another, because Unacknowledge must not overtake Acknowledge.
   */
  async #commitAll(updates: readonly Fields[], signal: Cancellation): Promise<boolean> {
    const { clock } = this.#context;
    const deadline = clock.monotonicMs() + HAND_IN_MS_MAX;
    const lastOfMessage = new Map<string, Promise<void>>();
    let areAllSettled = true;
    const commit = async (press: Press): Promise<void> => {
      const reply = await handIn(press, this.#modules, { clock, deadline }, signal);
      const isSettled = reply.result !== 'unavailable';
      if (!isSettled) areAllSettled = false;
      // A node that has lost the lead leaves the reply to the next leader, since a press can have only one reply.
      if (isSettled || !signal.aborted) void this.#reply(press, reply);
    };
    for (const press of updates.flatMap((update) => pressOf(update) ?? [])) {
      const message = JSON.stringify(press.receipt ?? null);
      const previous = lastOfMessage.get(message) ?? Promise.resolve();
      lastOfMessage.set(
        message,
        previous.then(() => commit(press)),
      );
    }
    await Promise.all(lastOfMessage.values());
    return areAllSettled;
  }

  /**
   * Shows the outcome to the person who pressed. A repeated press gets a reply too, because the previous leader may
   * have failed between the commit and its reply.
   */
  async #reply({ id, value }: Press, { result, text }: Reply): Promise<void> {
    if (this.#replyCount >= REPLIES_MAX) return;
    this.#replyCount += 1;
    const body = {
      callback_query_id: id,
      text: fits(text, REPLY_LIMIT) ? text : truncate(text, REPLY_LIMIT),
      // A plain reply fades after a moment. If the press had no effect, the person must not miss that.
      show_alert: result === 'unchanged' || result === 'unavailable',
    };
    const call = { method: 'answerCallbackQuery', body, secret: value, isRepeatedOnce: true };
    const { detail, fields } = await callBot(call, this.#settings, this.#context, new Canceller());
    this.#replyCount -= 1;
    // Telegram refuses a second reply to the same press.
    if (fields['ok'] === true || result === 'repeated') return;
    const details = { service: 'telegram', problem: detail };
    this.#modules.logger.warn('reply to a press not delivered', details);
  }
}

/** Returns what an update says about the bot's access to a chat. */
function newsOf(update: Fields): readonly ObstacleNews[] {
  const { chat, new_chat_member: member } = fieldsOf(update['my_chat_member']);
  const recipient = textOf(fieldsOf(chat)['id']);
  const { status } = fieldsOf(member);
  if (recipient === undefined) return [];
  if (status === 'kicked' || status === 'left')
    return [{ obstacle: 'blocked', isGone: false, recipient }];
  if (status !== 'member' && status !== 'administrator') return [];
  return (['blocked', 'unknown-recipient'] as const).map((obstacle) => ({
    obstacle,
    isGone: true,
    recipient,
  }));
}

/** Returns the press in an update, or null if the update is about something else. */
function pressOf(update: Fields): Press | null {
  const query = fieldsOf(update['callback_query']);
  const from = fieldsOf(query['from']);
  const id = textOf(query['id']);
  const userId = textOf(from['id']);
  if (id === undefined || userId === undefined) return null;
  const fullName = [from['first_name'], from['last_name']].flatMap((name) => textOf(name) ?? []);
  const receipt = receiptOf(query['message']);
  return {
    channel: 'telegram',
    id,
    value: textOf(query['data']) ?? '',
    userId,
    userName: textOf(from['username']) ?? textOf(fullName.join(' ')) ?? userId,
    ...(receipt && { receipt }),
  };
}

interface BotCall extends Pick<ServiceCall, 'isRepeatedOnce'> {
  readonly method: string;
  readonly body?: object;
  /** How long Telegram may hold the request before it responds. */
  readonly heldMs?: number;
  /** A string to redact from the response, in addition to the bot's token. */
  readonly secret?: string;
}

/** Calls a method of the Bot API. Never rejects. */
async function callBot(
  { body = {}, heldMs = 0, method, secret = '', ...others }: BotCall,
  settings: TelegramSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<ServiceResponse> {
  try {
    const { secrets, url } = await botMethod(settings, method);
    const call = {
      ...others,
      url,
      body,
      secrets: [...secrets, secret],
      timeoutMs: heldMs + CALL_MS_MAX,
    };
    return await callService(call, settings, context, signal);
  } catch (error) {
    const detail = error instanceof UnusableSetting ? error.message : problemOf(error);
    return { status: 0, fields: {}, detail };
  }
}

function isWebhookConflict({ fields }: ServiceResponse): boolean {
  return /webhook/i.test(String(fields['description']));
}

/** Returns why a call failed, with the fix if it is known. */
function reasonOf(method: string, response: ServiceResponse): string {
  const { detail, status } = response;
  if (status === 409) {
    return isWebhookConflict(response)
      ? WEBHOOK_PROBLEM
      : 'another program or cluster polls this bot, and takes presses away; give this cluster a bot of its own';
  }
  if (status === 401 || status === 404) {
    return `Telegram does not know the bot (${status}); check bot_token and api_url`;
  }
  // A response with status 200 that could not be parsed may contain the values of buttons, so it is not quoted.
  if (status === 200) return `${method} gave no answer of the Bot API; check api_url`;
  return `${method} failed: ${detail}`;
}
