/**
 * Sends notifications to a Discord webhook. Discord does not deduplicate messages, so a possible duplicate is marked.
 */

import { inRunes } from '#base/lib/text/truncate.ts';
import { cutTitle, unlessBlank } from '../fitted-fields.ts';
import { unlessEmpty } from '../go-json.ts';
import {
  classifyByStatus,
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpMessage,
} from '../http-integration.ts';
import { markedText } from '../incident.ts';
import { readableFrom } from '../readable-message.ts';
import { cutAsAlertmanager, cutText } from '../text-limits.ts';
import { discordSchema } from './schema.ts';

const LIMITS = {
  content: inRunes(2_000),
  title: inRunes(256),
  description: inRunes(4_096),
  username: inRunes(80),
};

const COLORS = { firing: 10_038_562, resolved: 3_066_993, notice: 3_447_003 };

export const discord = httpIntegration({
  schema: discordSchema,
  repeatability: 'marked',
  extractReadable: readableFrom('embeds.0.title', 'content', 'embeds.0.description'),
  url: async (settings) => {
    const url = await readUrl('webhook_url', settings.webhook_url, settings.webhook_url_file);
    // Without `wait`, Discord responds with 204 even if it does not save the message.
    url.searchParams.set('wait', 'true');
    return url;
  },
  message: ({ notification }, settings, texts) => {
    const title = markedText(notification, texts.text(settings.title));
    const text = texts.within({ title }, () => texts.text(settings.message));
    // Discord rejects an embed that has no visible content.
    const description = title.trim() === '' ? unlessBlank(texts, 'message', text) : text;
    const embed = {
      title: cutTitle(texts, 'title', title, LIMITS.title),
      description: cutAsAlertmanager(texts, 'message', description, LIMITS.description),
      color: COLORS[texts.look],
    };
    const content = cutAsAlertmanager(
      texts,
      'content',
      texts.text(settings.content, ''),
      LIMITS.content,
    );
    const messageOf = (sender: object): HttpMessage =>
      jsonMessage({ content, embeds: [embed], ...sender });
    return {
      ...messageOf({
        username: unlessEmpty(cutText(texts, 'username', settings.username ?? '', LIMITS.username)),
        avatar_url: unlessEmpty(settings.avatar_url),
      }),
      // Discord rejects some usernames without documenting which. In that case, send again without the username and
      // avatar.
      instead: ({ status, body }) => {
        if (status !== 400 || !/username|avatar_url/i.test(body)) return null;
        texts.adjustments.add('refused username and avatar_url left out');
        return messageOf({});
      },
    };
  },
  classify: classifyByStatus,
});
