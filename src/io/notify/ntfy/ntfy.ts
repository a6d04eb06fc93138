/**
 * Publishes notifications to a topic of ntfy, with a button that acknowledges them. ntfy shows every message that it
 * gets, so that a possible repeat is marked.
 */

import { jsonObject } from '../../lib/text/json-answer.ts';
import { cutTitle, onOneLine, unlessBlank } from '../fitted-fields.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import {
  httpIntegration,
  judgeByStatus,
  readUrl,
  type HttpAnswer,
  type Judgement,
} from '../http-integration.ts';
import { readSecret, UnsendableText } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { smallerIfRefused } from '../smaller-message.ts';
import { cutMessage, cutText, fits, inJsonBytes } from '../text-limits.ts';
import { ntfySchema, priorityOf, TOPIC, TOPIC_RULE } from './schema.ts';

type NtfySettings = ReturnType<typeof ntfySchema.stored.parse>;

/**
 * Bytes of a request, and what is tried on a server with a lower `message-size-limit`. From 4,096 bytes on a message
 * becomes an attachment, and older servers read no more of the JSON.
 */
const SIZES = [4_000, 2_000] as const;

const LIMITS = { title: inJsonBytes(250), tags: inJsonBytes(250), click: inJsonBytes(512) };

const DEFAULT_PRIORITY = 3;

/** The code of the daily quota. Other limits pass within seconds. */
const QUOTA_USED_UP = 42_908;

/** The message was taken for an attachment, which the server does not allow. */
const NO_ATTACHMENTS = 40_014;

export const ntfy = httpIntegration({
  schema: ntfySchema,
  repeatability: 'marked',
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ notification }, settings, texts) => {
    const token = await readSecret('token', settings.token, settings.token_file);
    const topic = texts
      .exact(await readSecret('topic', settings.topic, settings.topic_file))
      .trim();
    if (!TOPIC.test(topic)) throw new UnsendableText(`topic: ${TOPIC_RULE}`);
    const line = onOneLine(texts, 'title', markedText(notification, texts.text(settings.title)));
    const title = cutTitle(texts, 'title', line.trim(), LIMITS.title);
    const whole = unlessBlank(texts, 'message', texts.text(settings.message)).trim();
    const head = { topic, title: unlessEmpty(title), ...extrasOf(settings, texts) };
    const headBytes = Buffer.byteLength(goJson({ ...head, message: '' }));
    return smallerIfRefused(
      SIZES,
      (max) => {
        const message = cutMessage(texts, 'message', whole, inJsonBytes(max - headBytes));
        return {
          headers: {
            'content-type': 'application/json',
            ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
          },
          body: Buffer.from(goJson({ ...head, message })),
          secrets: [token, topic],
          readable: { title, text: message },
        };
      },
      (answer) => codeOf(answer) === NO_ATTACHMENTS,
    );
  },
  judge: judgeNtfy,
});

function extrasOf(settings: NtfySettings, texts: NotificationTexts): object {
  const { adjustments, data, text } = texts;
  const wanted = text(settings.priority, '');
  const priority = priorityOf(wanted);
  if (priority === null && wanted.trim() !== '') adjustments.add('invalid priority replaced by 3');
  const tags = cutText(texts, 'tags', text(settings.tags, ''), LIMITS.tags).split(',');
  const click = text(settings.click, '').trim();
  const isClickable = fits(click, LIMITS.click);
  if (!isClickable) adjustments.add('click left out (too long)');
  const url = data.Tocsin?.ackURL;
  return {
    priority: priority ?? DEFAULT_PRIORITY,
    tags: unlessEmpty(tags.map((tag) => tag.trim()).filter((tag) => tag !== '')),
    click: isClickable ? unlessEmpty(click) : undefined,
    actions:
      url === undefined
        ? undefined
        : [{ action: 'http', label: 'Acknowledge', url, method: 'POST', clear: true }],
  };
}

function codeOf({ body }: HttpAnswer): unknown {
  return jsonObject(body)?.['code'];
}

/** An accepted message is echoed with its link, which the outcome must not have. */
function judgeNtfy(answer: HttpAnswer): Judgement {
  if (codeOf(answer) === QUOTA_USED_UP) {
    return { result: 'rejected', detail: `the quota of this day is used up: ${answer.detail}` };
  }
  const result = judgeByStatus(answer);
  return result === 'delivered' ? { result, detail: 'published' } : { result };
}
