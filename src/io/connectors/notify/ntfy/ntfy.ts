/**
 * Publishes notifications to an ntfy topic, with buttons to acknowledge them and to open their runbook. ntfy does not
 * deduplicate messages, so a possible duplicate is marked.
 */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { fits } from '#base/lib/text/truncate.ts';
import type { TopicButton } from '#base/ports/answers.ts';
import type { Frame } from '#base/template/summary-data.ts';
import { cutTitle, onOneLine, unlessBlank } from '../fitted-fields.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import {
  bearerHeader,
  classifyByStatus,
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';
import { readSecret, UnsendableText } from '../http-settings.ts';
import { markedText } from '../incident.ts';
import type { Integration } from '../integration.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { readableRefusal } from '../readable-refusal.ts';
import { shrinkIfTooLarge } from '../smaller-message.ts';
import { cutMessage, cutText, inJsonBytes } from '../text-limits.ts';
import { ntfySchema, priorityOf, TOPIC, TOPIC_RULE, type NtfySettings } from './schema.ts';
import { subscription, topicUrl } from './subscription.ts';

/**
 * The request sizes to try in turn, in bytes. The smaller ones are for a server with a lower `message-size-limit`. The
 * first stays under 4,096, from which ntfy turns a message into an attachment and older servers stop reading the JSON.
 */
const SIZES = [4_000, 2_000, 1_000, 500, 250, 125] as const;

const LIMITS = { title: inJsonBytes(250), tags: inJsonBytes(250), click: inJsonBytes(512) };

/** The message always gets this many bytes, even if the other fields already fill the request. */
const MESSAGE_BYTES_MIN = 24;

const DEFAULT_PRIORITY = 3;
/** The highest priority at which ntfy's apps neither sound nor vibrate. */
const SILENT_PRIORITY = 2;

/**
 * ntfy's error code for an exhausted daily quota. It is not retried, unlike ntfy's other rate limits, which lift within
 * seconds.
 */
const QUOTA_USED_UP = 42_908;

/**
 * ntfy's error codes for a request that is too long. 40014 means that the message would become an attachment, which the
 * server forbids. 40017 and 40024 mean that the server read only the start of the JSON.
 */
const TOO_LONG: readonly unknown[] = [40_014, 40_017, 40_024];

const sending = httpIntegration({
  schema: ntfySchema,
  repeatability: 'marked',
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ notification, topicButton }, settings, texts) => {
    const token = await readSecret('token', settings.token, settings.token_file);
    const topic = texts
      .exact(await readSecret('topic', settings.topic, settings.topic_file))
      .trim();
    if (!TOPIC.test(topic)) throw new UnsendableText(`topic: ${TOPIC_RULE}`);
    const line = onOneLine(texts, 'title', markedText(notification, texts.text(settings.title)));
    const title = cutTitle(texts, 'title', line.trim(), LIMITS.title);
    const full = { topic, title: unlessEmpty(title), ...extrasOf(settings, texts, topicButton) };
    const bodyWithin = (frame: Frame): string =>
      unlessBlank(
        texts,
        'message',
        texts.within(frame, () => texts.text(settings.message)),
      ).trim();
    const isOwn = !texts.isTocsinText(settings.message);
    const ownBody = isOwn ? bodyWithin({}) : undefined;
    // The text of a bundle refers to the link for the alerts that it does not name.
    const mayDropLink = (notification.unnamed ?? []).length === 0;
    const linked = isOwn ? undefined : withLinkButtons(full, settings, texts, mayDropLink);
    const best = linked && { ...linked.head, message: bodyWithin(linked.frame) };
    const fitted = (max: number): Head & { readonly message: string } => {
      if (best !== undefined && Buffer.byteLength(goJson(best)) <= max) return best;
      const head = fittedHead(full, max, texts);
      const whole = ownBody ?? bodyWithin({ title: head.title });
      const messageBytes = Math.max(MESSAGE_BYTES_MIN, max - bytesOf(head));
      const message = cutMessage(texts, 'message', whole, inJsonBytes(messageBytes));
      // The button of a bundle answers all its lines, so a message that has lost lines must not have the button.
      const hasLostLines = notification.carries !== undefined && message !== whole;
      if (hasLostLines) texts.adjustments.add('button left out (too long)');
      return { ...head, actions: hasLostLines ? undefined : head.actions, message };
    };
    return shrinkIfTooLarge(
      SIZES,
      (max) => {
        const request = fitted(max);
        return {
          ...jsonMessage(request, bearerHeader(token)),
          secrets: [token, topic, ...(topicButton ? [topicButton.topic, topicButton.token] : [])],
          readable: { title: request.title ?? '', text: request.message },
        };
      },
      (answer) => TOO_LONG.includes(codeOf(answer)),
    );
  },
  classify: classifyNtfy,
});

export const ntfy: Integration<NtfySettings> = { ...sending, interactive: subscription };

/** The fields of a request other than its message. */
interface Head {
  readonly topic: string;
  readonly title: string | undefined;
  readonly priority: number;
  readonly tags?: readonly string[] | undefined;
  readonly click?: string | undefined;
  readonly actions?: readonly object[] | undefined;
}

/**
 * Adds the buttons that open the runbook and the page of the link, which makes the three buttons that ntfy allows.
 *
 * A watch, and the lock screen of an iPhone, show no buttons. So the text leaves out the link only if a tap opens it.
 * In the iPhone's app a tap opens nothing, which is why the link is also a button.
 */
function withLinkButtons(
  head: Head,
  settings: NtfySettings,
  texts: NotificationTexts,
  mayDropLink: boolean,
): { readonly head: Head; readonly frame: Frame } {
  const runbook = texts.runbookUrlFor(settings.message);
  const link = texts.data.Tocsin?.ackURL;
  const hasAckButton = mayDropLink && link !== undefined && head.click === link;
  const actions = [
    ...(head.actions ?? []),
    ...(runbook === undefined ? [] : [{ action: 'view', label: 'Runbook', url: runbook }]),
    ...(hasAckButton ? [{ action: 'view', label: 'More actions', url: link }] : []),
  ];
  return {
    head: { ...head, actions: unlessEmpty(actions) },
    frame: { title: head.title, hasAckButton, hasRunbookButton: runbook !== undefined },
  };
}

function bytesOf(head: Head): number {
  return Buffer.byteLength(goJson({ ...head, message: '' }));
}

/**
 * Shortens or drops fields until a quarter of a request of `max` bytes is left for the message. The acknowledge button
 * is dropped last.
 */
function fittedHead(head: Head, max: number, texts: NotificationTexts): Head {
  const leavesCapacity = (each: Head): boolean => bytesOf(each) <= 0.75 * max;
  if (leavesCapacity(head)) return head;
  const { actions, priority, topic } = head;
  const title = unlessEmpty(cutText(texts, 'title', head.title ?? '', inJsonBytes(max / 5)));
  texts.adjustments.add('tags and click left out (too long)');
  if (leavesCapacity({ topic, title, priority, actions }))
    return { topic, title, priority, actions };
  if (actions !== undefined) texts.adjustments.add('button left out (too long)');
  return { topic, title, priority };
}

function extrasOf(
  settings: NtfySettings,
  texts: NotificationTexts,
  button: TopicButton | undefined,
): Omit<Head, 'title' | 'topic'> {
  const { adjustments, data, text } = texts;
  const wanted = text(settings.priority, '');
  const priority = priorityOf(wanted);
  if (priority === null && wanted.trim() !== '') adjustments.add('invalid priority replaced by 3');
  const tags = cutText(texts, 'tags', text(settings.tags, ''), LIMITS.tags).split(',');
  const click = text(settings.click, '').trim();
  const isClickable = fits(click, LIMITS.click);
  if (!isClickable) adjustments.add('click left out (too long)');
  const url = data.Tocsin?.ackURL;
  const target = button
    ? { url: topicUrl(settings.api_url, button.topic), body: button.token }
    : { url };
  const calm = texts.isSilent ? SILENT_PRIORITY : DEFAULT_PRIORITY;
  return {
    priority: Math.min(priority ?? DEFAULT_PRIORITY, texts.isUrgent ? Infinity : calm),
    tags: unlessEmpty(tags.map((tag) => tag.trim()).filter((tag) => tag !== '')),
    click: isClickable ? unlessEmpty(click) : undefined,
    actions:
      url === undefined
        ? undefined
        : [{ action: 'http', label: 'Acknowledge', ...target, method: 'POST', clear: true }],
  };
}

function codeOf({ body }: HttpAnswer): unknown {
  return jsonObject(body)?.['code'];
}

function classifyNtfy(answer: HttpAnswer): ResponseOutcome {
  if (codeOf(answer) === QUOTA_USED_UP) {
    return {
      result: 'rejected',
      detail: `the quota of this day is used up: ${readableRefusal(answer.detail)}`,
    };
  }
  if (answer.status === 403) return { result: 'rejected', obstacle: 'forbidden' };
  const result = classifyByStatus(answer);
  return result === 'delivered' ? classifyEcho(answer) : { result };
}

/**
 * Classifies a 2xx response, in which ntfy echoes the published message. The echo contains the acknowledgement link, so
 * the detail must not quote it.
 */
function classifyEcho({ body, isWhole }: HttpAnswer): ResponseOutcome {
  if (!isWhole) return { result: 'unknown', detail: 'the confirmation is incomplete' };
  const { attachment, event = 'message', id, message, topic } = jsonObject(body) ?? {};
  if (event !== 'message' || typeof (id ?? topic) !== 'string') {
    return { result: 'retry', detail: 'the answer is no confirmation of ntfy; check api_url' };
  }
  // If `api_url` includes a topic, ntfy publishes the whole JSON request as the text of a message.
  if (typeof message === 'string' && message.startsWith('{"topic":')) {
    const detail =
      'published as raw JSON, without priority and button; remove the topic from api_url';
    return { result: 'rejected', detail };
  }
  const detail =
    attachment === undefined
      ? 'published'
      : "published with the text as an attachment, because of the server's message-size-limit";
  return { result: 'delivered', detail };
}
