/**
 * Sends notifications as message cards to a Microsoft Teams connector. Teams does not deduplicate messages, so a
 * possible duplicate is marked.
 */

import { unlessBlank } from '../fitted-fields.ts';
import { httpIntegration, readUrl } from '../http-integration.ts';
import { markedText } from '../incident.ts';
import { readableFrom } from '../readable-message.ts';
import { classifyTeams, teamsMessage } from '../teams.ts';
import { msteamsSchema } from './schema.ts';

const COLORS = { firing: '8C1A1A', resolved: '2DC72D', notice: '2F6FD0' };

export const msteams = httpIntegration({
  schema: msteamsSchema,
  repeatability: 'marked',
  extractReadable: readableFrom('title', 'text'),
  url: (settings) => readUrl('webhook_url', settings.webhook_url, settings.webhook_url_file),
  message: ({ notification }, settings, texts) => {
    const title = markedText(notification, texts.text(settings.title));
    const summary = texts.text(settings.summary);
    const text = texts.within({ title }, () => texts.text(settings.text));
    // A connector refuses a card that has neither a summary nor a text.
    const whole = {
      title,
      summary,
      text: summary.trim() === '' ? unlessBlank(texts, 'text', text) : text,
    };
    return teamsMessage(texts, whole, (parts) => ({
      '@context': 'http://schema.org/extensions',
      type: 'MessageCard',
      title: parts.title,
      summary: parts.summary,
      text: parts.text,
      themeColor: COLORS[texts.look],
    }));
  },
  classify: classifyTeams,
});
