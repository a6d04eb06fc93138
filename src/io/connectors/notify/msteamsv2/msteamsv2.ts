/**
 * Sends notifications as adaptive cards to a Microsoft Teams workflow. Teams does not deduplicate messages, so a
 * possible duplicate is marked.
 */

import { httpIntegration, readUrl } from '../http-integration.ts';
import { markedText } from '../incident.ts';
import { readableFrom } from '../readable-message.ts';
import { classifyTeams, teamsMessage, type CardTexts } from '../teams.ts';
import { msteamsv2Schema } from './schema.ts';

const COLORS = { firing: 'Attention', resolved: 'Good', notice: 'Accent' };

export const msteamsv2 = httpIntegration({
  schema: msteamsv2Schema,
  repeatability: 'marked',
  extractReadable: readableFrom(
    'attachments.0.content.body.0.text',
    'attachments.0.content.body.1.text',
  ),
  url: (settings) => readUrl('webhook_url', settings.webhook_url, settings.webhook_url_file),
  message: ({ notification }, settings, texts) => {
    const title = markedText(notification, texts.text(settings.title));
    const runbook = texts.runbookUrlFor(settings.text);
    const frame = { title, hasRunbookButton: runbook !== undefined };
    const whole = {
      title,
      summary: '',
      text: texts.within(frame, () => texts.text(settings.text)),
    };
    return teamsMessage(texts, whole, (parts) => cardMessage(parts, COLORS[texts.look], runbook));
  },
  classify: classifyTeams,
});

function cardMessage(
  { title, text }: CardTexts,
  color: string,
  runbook: string | undefined,
): object {
  const heading = {
    type: 'TextBlock',
    text: title,
    weight: 'Bolder',
    size: 'Medium',
    wrap: true,
    style: 'heading',
    color,
  };
  const card = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [heading, { type: 'TextBlock', text, wrap: true }],
    actions: runbook && [{ type: 'Action.OpenUrl', title: 'Runbook', url: runbook }],
    msteams: { width: 'full' },
  };
  const contentType = 'application/vnd.microsoft.card.adaptive';
  return { type: 'message', attachments: [{ contentType, contentUrl: null, content: card }] };
}
