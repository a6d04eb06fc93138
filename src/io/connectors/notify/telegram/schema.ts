/** The settings of `telegram_configs`, as Alertmanager 0.35 has them, and the key for buttons. */

import { bad, good } from '#base/lib/parsed.ts';
import { exclusive, flag, integer, leaf, maybe, refuse, secret, url } from '#base/schema/fields.ts';
import { requireHereOrGlobal, requireKey } from '#base/schema/missing-keys.ts';
import {
  answerKeys,
  buttonHints,
  checkAnswerKeys,
  integrationSchema,
  isGiven,
  plainText,
  template,
} from '../integration-schema.ts';

const PARSE_MODES = ['', 'Markdown', 'MarkdownV2', 'HTML'];

const parseMode = leaf((value) =>
  PARSE_MODES.includes(value)
    ? good(value)
    : bad(`unknown parse_mode "${value}"`, 'must be Markdown, MarkdownV2, HTML or empty'),
);

export const telegramSchema = integrationSchema({
  type: 'telegram',
  sendResolved: true,
  hasTimeout: true,
  keys: {
    api_url: maybe(url),
    bot_token: secret(plainText),
    bot_token_file: plainText,
    chat_id: maybe(integer),
    chat_id_file: plainText,
    message_thread_id: maybe(integer),
    message: template,
    disable_notifications: maybe(flag),
    parse_mode: maybe(parseMode),
    ...answerKeys,
  },
  defaults: {
    message: '{{ template "telegram.default.message" . }}',
    disable_notifications: false,
    parse_mode: 'HTML',
  },
  check: (given, context) => {
    checkAnswerKeys(given, context);
    exclusive(context, given, ['bot_token', 'bot_token_file']);
    // As in Go, a `chat_id` of 0 counts as absent.
    const hasId = (given.chat_id ?? 0) !== 0;
    const hasFile = isGiven(given.chat_id_file);
    if (hasId && hasFile) {
      const message = 'at most one of chat_id & chat_id_file must be configured';
      refuse(context, ['chat_id_file'], message, 'keep one of them');
    } else if (!hasId && !hasFile) {
      refuse(context, [], 'missing chat_id or chat_id_file', requireKey('chat_id', 'NUMBER'));
    }
  },
  fromGlobal: (given, global) => {
    const api_url = global.telegram_api_url;
    if (isGiven(given.bot_token, given.bot_token_file)) return good({ api_url });
    const { telegram_bot_token: bot_token, telegram_bot_token_file: bot_token_file } = global;
    if (isGiven(bot_token, bot_token_file)) {
      return good({ api_url, bot_token, bot_token_file });
    }
    return bad(
      'missing bot_token or bot_token_file',
      requireHereOrGlobal('bot_token', 'telegram_bot_token'),
    );
  },
  hints: {
    bot_token: { title: 'Bot token', help: 'BotFather gives it to you when you create a bot.' },
    chat_id: { title: 'Chat ID', help: 'A number. The ID of a group is negative.' },
    ...buttonHints,
  },
});

export type TelegramSettings = ReturnType<typeof telegramSchema.stored.parse>;
