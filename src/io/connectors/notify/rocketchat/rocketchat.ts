/**
 * Sends notifications to Rocket.Chat as messages from a user. Rocket.Chat does not deduplicate messages, so a possible
 * duplicate is marked.
 */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { inRunes, inUnits } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { classifyCutOff } from '../cut-off-answer.ts';
import { cutTitle } from '../fitted-fields.ts';
import { unlessEmpty } from '../go-json.ts';
import {
  classifyByStatus,
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { readableFrom } from '../readable-message.ts';
import { shrinkIfTooLarge } from '../smaller-message.ts';
import { cutMessage } from '../text-limits.ts';
import { rocketchatSchema } from './schema.ts';

type RocketchatSettings = ReturnType<typeof rocketchatSchema.stored.parse>;

const TITLE = inRunes(1_024);

/**
 * The text lengths to try in turn. The real limit is the server's setting `Message_MaxAllowedSize`, 5,000 by default.
 */
const SIZES = [Infinity, 5_000, 1_000] as const;

export const rocketchat = httpIntegration({
  schema: rocketchatSchema,
  repeatability: 'marked',
  extractReadable: readableFrom(
    'attachments.0.title',
    'text',
    'attachments.0.text',
    'attachments.0.fields.*.*',
  ),
  url: async (settings) => {
    const url = await readUrl('api_url', settings.api_url, undefined);
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v1/chat.postMessage`;
    return url;
  },
  message: async (delivery, settings, texts) => {
    const token = await readSecret('token', settings.token, settings.token_file);
    const user = await readSecret('token_id', settings.token_id, settings.token_id_file);
    const { attachment, channel, messageText, ...rest } = messageParts(delivery, settings, texts);
    return shrinkIfTooLarge(
      SIZES,
      (max) => {
        const text = unlessEmpty(cutMessage(texts, 'text', attachment.text, inUnits(max)));
        const shown = unlessEmpty(cutMessage(texts, 'message_text', messageText, inUnits(max)));
        const head = { channel, text: shown, ...rest };
        return {
          ...jsonMessage(
            { ...head, attachments: [{ ...attachment, text }] },
            { 'x-auth-token': token, 'x-user-id': user },
          ),
          secrets: [token, user],
        };
      },
      ({ body }) => String(jsonObject(body)?.['error']).includes('error-message-size-exceeded'),
    );
  },
  classify: classifyRocketchat,
});

function messageParts(
  { notification }: Delivery,
  settings: RocketchatSettings,
  texts: NotificationTexts,
) {
  const { adjustments, exact, text } = texts;
  const optional = optionalText(texts);
  // Rocket.Chat rejects the whole message if a link is not a URL or a field is empty, so such links and fields are
  // dropped.
  const link = (key: string, template: string | undefined): string | undefined => {
    const url = optional(template);
    if (url === undefined || /^(?:https?:\/\/|data:|\/file-upload\/)/.test(url)) return url;
    adjustments.add(`${key} left out (not a URL)`);
    return undefined;
  };
  const fields = (settings.fields ?? []).map((field) => ({
    short: field.short ?? settings.short_fields,
    title: optional(field.title),
    value: optional(field.value),
  }));
  const whole = fields.filter(({ title, value }) => title !== undefined && value !== undefined);
  if (whole.length < fields.length) adjustments.add('empty field left out');
  const title = markedText(notification, text(settings.title));
  return {
    channel: unlessEmpty(exact(settings.channel ?? '')),
    messageText: optional(settings.message_text) ?? '',
    emoji: optional(settings.emoji),
    avatar: optional(settings.icon_url),
    attachment: {
      title: unlessEmpty(cutTitle(texts, 'title', title, TITLE)),
      title_link: link('title_link', settings.title_link),
      text: texts.within({ title }, () => text(settings.text)),
      image_url: link('image_url', settings.image_url),
      thumb_url: link('thumb_url', settings.thumb_url),
      color: texts.look === 'notice' ? 'blue' : optional(settings.color),
      fields: unlessEmpty(whole),
      actions: unlessEmpty(
        (settings.actions ?? []).map((action) => ({
          type: 'button',
          text: optional(action.text),
          url: link('url of an action', action.url),
          is_webview: false,
          msg: optional(action.msg),
          msg_in_chat_window: false,
        })),
      ),
    },
  };
}

/**
 * Rocket.Chat can report an error with status 200, so `success` in the body decides. That key comes after the echo of
 * the message, so in a truncated body the echo counts as success.
 */
function classifyRocketchat(answer: HttpAnswer): ResponseOutcome {
  const result = classifyByStatus(answer);
  if (result !== 'delivered') return { result };
  if (!answer.isWhole) return classifyCutOff(answer, /"message":\s*\{|"success":\s*true/);
  return { result: jsonObject(answer.body)?.['success'] === true ? result : 'rejected' };
}
