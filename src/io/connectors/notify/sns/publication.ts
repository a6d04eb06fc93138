/**
 * Builds the parameters of one `Publish` request, within the limits of Amazon SNS.
 *
 * For five minutes, a FIFO topic silently drops a message whose deduplication id it has seen. So that id is derived
 * from the notification, and only the message group id is the same for the whole incident.
 */

import { createHash } from 'node:crypto';
import { fits, inBytes, withDots } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { cutTitle, onOneLine, unlessBlank } from '../fitted-fields.ts';
import { incidentKey, markedText } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutMessage, cutText, lostNames } from '../text-limits.ts';
import type { SnsSettings } from './schema.ts';

/** SNS's limit on the size of a message with its attributes. */
const BYTES_MAX = 256 * 1024;
const SMS = inBytes(1_600);
const SUBJECT_MAX = 99;
const NAME_MAX = 256;

/** An SQS queue with raw message delivery discards a message that has more attributes. */
const ATTRIBUTES_MAX = 10;

type Attribute = readonly [name: string, value: string];

const TYPE = 'String';

/** The attribute with which Alertmanager marks a truncated message. */
const TRUNCATED: Attribute = ['truncated', 'true'];

export function publication(
  { idempotencyKey, notification }: Delivery,
  settings: SnsSettings,
  texts: NotificationTexts,
): Readonly<Record<string, string>> {
  const { exact, text } = texts;
  const topic = exact(settings.topic_arn ?? '').trim();
  const phone = exact(settings.phone_number ?? '').trim();
  const target = exact(settings.target_arn ?? '').trim();
  const subject = subjectOf(text(settings.subject), texts);
  const whole = markedText(notification, unlessBlank(texts, 'message', text(settings.message)));
  const given = attributesOf(settings, texts);
  const bytesMax = BYTES_MAX - Buffer.byteLength(subject);
  const isWithin = fits(whole, inBytes(bytesMax - bytesOf(given)));
  const own = isWithin ? given : cutAttributes(given, texts);
  const rest = inBytes(bytesMax - bytesOf(isWithin ? own : [...own, TRUNCATED]));
  const message = phone === '' ? cutMessage(texts, 'message', whole, rest) : smsOf(whole, texts);
  const isMarked = message !== whole && own.length !== ATTRIBUTES_MAX;
  const attributes = new Map([...own, ...(isMarked ? [TRUNCATED] : [])]);
  return {
    Action: 'Publish',
    Version: '2010-03-31',
    Message: message,
    ...Object.fromEntries([...attributes].flatMap(attributeParameters)),
    ...(topic.endsWith('.fifo') || target.endsWith('.fifo')
      ? {
          MessageDeduplicationId: createHash('sha256').update(idempotencyKey).digest('hex'),
          MessageGroupId: incidentKey(notification),
        }
      : {}),
    ...(phone === '' ? {} : { PhoneNumber: phone }),
    ...(subject === '' ? {} : { Subject: subject }),
    ...(target === '' ? {} : { TargetArn: target }),
    ...(topic === '' ? {} : { TopicArn: topic }),
  };
}

/** Fits a subject to SNS's rules: under 100 characters, on one line, and not starting with a space. */
function subjectOf(text: string, texts: NotificationTexts): string {
  const line = onOneLine(texts, 'subject', text).trimStart();
  if (line.length <= SUBJECT_MAX) return line;
  // The ellipsis is written as three dots, so that an ASCII subject stays ASCII.
  const size = (part: string): number => withDots(part).length;
  const cut = withDots(cutTitle(texts, 'subject', line, { max: SUBJECT_MAX, size }));
  return onOneLine(texts, 'subject', cut);
}

/**
 * Truncates a message to the size of an SMS as Alertmanager does. If that would lose an alert name, it ends with a list
 * of the alerts instead.
 */
function smsOf(text: string, texts: NotificationTexts): string {
  if (fits(text, SMS)) return text;
  texts.adjustments.add('message cut');
  const bytes = Buffer.from(text.slice(0, SMS.max + 1)).subarray(0, SMS.max);
  const start = new TextDecoder().decode(bytes, { stream: true });
  if (lostNames(texts, text, start).length === 0) return start;
  // Avoid the ellipsis: one character outside the GSM alphabet halves the capacity of each SMS segment.
  return withDots(cutMessage(texts, 'message', text, SMS));
}

function attributesOf({ attributes = {} }: SnsSettings, texts: NotificationTexts): Attribute[] {
  return Object.entries(attributes).flatMap(([key, template]): Attribute[] => {
    const wanted = texts.text(key, '');
    const name = validName(wanted);
    // SNS accepts a control character here, and then does not deliver to a queue with a filter.
    const value = onOneLine(texts, 'attribute', texts.text(template, ''));
    if (name === '' || value === '') {
      texts.adjustments.add('empty attribute left out');
      return [];
    }
    if (name !== wanted) texts.adjustments.add('attribute renamed');
    return [[name, value]];
  });
}

/**
 * Makes an attribute name valid. The prefixes `AWS.` and `Amazon.` are reserved and get replaced, except in `AWS.SNS.`
 * and `AWS.MM.`, which set options for SMS and mobile push.
 */
function validName(name: string): string {
  return name
    .slice(0, NAME_MAX)
    .replace(/[^\w.-]|^\.|\.$|\.(?=\.)/g, '_')
    .replace(/^(?!AWS\.(?:SNS|MM)\.)(aws|amazon)\./i, '$1_');
}

/** Truncates the attribute values so that they take at most half of the size limit. */
function cutAttributes(given: readonly Attribute[], texts: NotificationTexts): Attribute[] {
  const share = Math.floor(BYTES_MAX / 2 / given.length) - NAME_MAX - TYPE.length;
  return given.map(([name, value]) => [name, cutText(texts, 'attribute', value, inBytes(share))]);
}

function bytesOf(attributes: readonly Attribute[]): number {
  return attributes.reduce((sum, [name, value]) => sum + Buffer.byteLength(name + TYPE + value), 0);
}

function attributeParameters([name, value]: Attribute, at: number): readonly Attribute[] {
  const entry = `MessageAttributes.entry.${at + 1}`;
  return [
    [`${entry}.Name`, name],
    [`${entry}.Value.DataType`, TYPE],
    [`${entry}.Value.StringValue`, value],
  ];
}
