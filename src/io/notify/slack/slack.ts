/**
 * Sends notifications to Slack: to an incoming webhook, or to `chat.postMessage` with an app token.
 *
 * With `update_message` the receipt of a message is its `ts` and `channel`, and the next notification of
 * the group changes that message. An update may be repeated; a first message may be shown twice, and is
 * marked then.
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
import { optionalText, type OptionalText } from '../optional-text.ts';
import { truncateRunes } from '../text-limits.ts';
import { slackSchema } from './schema.ts';

type SlackSettings = ReturnType<typeof slackSchema.stored.parse>;

/** Code points of a title. */
const TITLE_MAX = 1024;

const UPDATE = 'https://slack.com/api/chat.update';

export const slack = httpIntegration({
  schema: slackSchema,
  repeatability: 'marked',
  url: (settings) =>
    usesToken(settings)
      ? readUrl('app_url', settings.app_url, undefined)
      : readUrl('api_url', settings.api_url, settings.api_url_file),
  message: async (delivery, settings, texts) => {
    const { channel, ts } = (settings.update_message ? delivery.receipt : undefined) ?? {};
    const isUpdate = channel !== undefined && ts !== undefined;
    const token = usesToken(settings)
      ? await readSecret('app_token', settings.app_token, settings.app_token_file)
      : '';
    const body = slackBody(delivery, settings, texts, isUpdate ? { channel, ts } : undefined);
    return {
      ...(isUpdate ? { url: new URL(UPDATE) } : {}),
      headers: {
        'content-type': 'application/json',
        ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
      },
      body: Buffer.from(goJson(body)),
      secrets: [token],
    };
  },
  judge: judgeSlack,
});

function usesToken({ app_token: token, app_token_file: file }: SlackSettings): boolean {
  return (token ?? file ?? '') !== '';
}

function slackBody(
  { notification }: Delivery,
  settings: SlackSettings,
  texts: NotificationTexts,
  updated: { readonly channel: string; readonly ts: string } | undefined,
) {
  const { exact, text } = texts;
  const optional = optionalText(texts);
  // An update leaves one message, however often it is made.
  const mark = (title: string): string =>
    updated === undefined ? markedText(notification, title) : title;
  return {
    channel: updated?.channel ?? unlessEmpty(exact(settings.channel ?? '')),
    ts: updated?.ts,
    username: optional(settings.username),
    icon_emoji: optional(settings.icon_emoji),
    icon_url: optional(settings.icon_url),
    link_names: unlessEmpty(settings.link_names),
    text: optional(settings.message_text),
    attachments: [
      {
        title: unlessEmpty(truncateRunes(mark(text(settings.title)), TITLE_MAX)),
        title_link: optional(settings.title_link),
        pretext: optional(settings.pretext),
        text: text(settings.text),
        fallback: text(settings.fallback, ''),
        callback_id: text(settings.callback_id, ''),
        fields: unlessEmpty(
          (settings.fields ?? []).map((field) => ({
            title: text(field.title ?? '', ''),
            value: text(field.value ?? '', ''),
            short: field.short ?? settings.short_fields,
          })),
        ),
        actions: unlessEmpty(
          (settings.actions ?? []).map((action) => slackAction(action, optional)),
        ),
        image_url: optional(settings.image_url),
        thumb_url: optional(settings.thumb_url),
        footer: text(settings.footer, ''),
        color: optional(settings.color),
        mrkdwn_in: settings.mrkdwn_in ?? ['fallback', 'pretext', 'text'],
      },
    ],
  };
}

function slackAction(
  action: NonNullable<SlackSettings['actions']>[number],
  optional: OptionalText,
) {
  const { confirm } = action;
  // A link has no value to send back.
  const isLink = (action.url ?? '') !== '';
  return {
    type: optional(action.type),
    text: optional(action.text),
    url: optional(action.url),
    style: optional(action.style),
    name: isLink ? undefined : optional(action.name),
    value: isLink ? undefined : optional(action.value),
    confirm:
      isLink || confirm === undefined
        ? undefined
        : {
            text: optional(confirm.text),
            title: optional(confirm.title),
            ok_text: optional(confirm.ok_text),
            dismiss_text: optional(confirm.dismiss_text),
          },
  };
}

/** A webhook answers `ok`; a method of the API answers JSON, with 200 for a refusal, too. */
function judgeSlack(answer: HttpAnswer, { update_message: keeps }: SlackSettings): Judgement {
  const result = judgeByStatus(answer);
  if (result !== 'delivered') return { result };
  // The message may be there: only the rest of the answer did not come.
  if (!answer.isWhole) return { result: 'unknown', detail: 'the answer of Slack was cut off' };
  const body = jsonObject(answer.body);
  if (body === null) return { result: answer.body.trim() === 'ok' ? 'delivered' : 'rejected' };
  const { ok, channel, ts } = body;
  if (ok !== true) return { result: 'rejected' };
  const isReceipt = keeps && typeof channel === 'string' && typeof ts === 'string';
  return isReceipt ? { result, receipt: { channel, ts } } : { result };
}
