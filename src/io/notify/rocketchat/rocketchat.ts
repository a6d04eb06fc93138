/**
 * Sends notifications to Rocket.Chat as messages of a user. Rocket.Chat shows every message that it gets,
 * so that a possible repeat is marked.
 */

import type { Delivery } from '../../ports.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import {
  httpIntegration,
  judgeByStatus,
  readUrl,
  type HttpAnswer,
  type Judgement,
} from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import { jsonObject } from '../../lib/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { truncateRunes } from '../text-limits.ts';
import { rocketchatSchema } from './schema.ts';

type RocketchatSettings = ReturnType<typeof rocketchatSchema.stored.parse>;

/** Code points of a title. */
const TITLE_MAX = 1024;

export const rocketchat = httpIntegration({
  schema: rocketchatSchema,
  repeatability: 'marked',
  url: async (settings) => {
    const url = await readUrl('api_url', settings.api_url, undefined);
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v1/chat.postMessage`;
    return url;
  },
  message: async (delivery, settings, texts) => {
    const token = await readSecret('token', settings.token, settings.token_file);
    const user = await readSecret('token_id', settings.token_id, settings.token_id_file);
    return {
      headers: { 'content-type': 'application/json', 'x-auth-token': token, 'x-user-id': user },
      body: Buffer.from(goJson(messageBody(delivery, settings, texts))),
      secrets: [token, user],
    };
  },
  judge: judgeRocketchat,
});

function messageBody(
  { notification }: Delivery,
  settings: RocketchatSettings,
  texts: NotificationTexts,
) {
  const { exact, text } = texts;
  const optional = optionalText(texts);
  const title = markedText(notification, text(settings.title));
  return {
    channel: unlessEmpty(exact(settings.channel ?? '')),
    emoji: optional(settings.emoji),
    avatar: optional(settings.icon_url),
    attachments: [
      {
        title: unlessEmpty(truncateRunes(title, TITLE_MAX)),
        title_link: optional(settings.title_link),
        text: unlessEmpty(text(settings.text)),
        image_url: optional(settings.image_url),
        thumb_url: optional(settings.thumb_url),
        color: optional(settings.color),
        fields: unlessEmpty(
          (settings.fields ?? []).map((field) => ({
            short: field.short ?? settings.short_fields,
            title: optional(field.title),
            value: optional(field.value),
          })),
        ),
        actions: unlessEmpty(
          (settings.actions ?? []).map((action) => ({
            type: 'button',
            text: optional(action.text),
            url: optional(action.url),
            is_webview: false,
            msg: optional(action.msg),
            msg_in_chat_window: false,
          })),
        ),
      },
    ],
  };
}

/** A refusal may have the status 200. */
function judgeRocketchat(answer: HttpAnswer): Judgement {
  const result = judgeByStatus(answer);
  if (result !== 'delivered' || jsonObject(answer.body)?.['success'] === true) return { result };
  return { result: answer.isWhole ? 'rejected' : 'unknown' };
}
