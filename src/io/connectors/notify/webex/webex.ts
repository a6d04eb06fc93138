/** Sends notifications to a Webex room. Webex does not deduplicate messages, so a possible duplicate is marked. */

import { inBytes } from '#base/lib/text/truncate.ts';
import { unlessBlank } from '../fitted-fields.ts';
import { unlessEmpty } from '../go-json.ts';
import { classifyByStatus, httpIntegration, jsonMessage, readUrl } from '../http-integration.ts';
import { markedText } from '../incident.ts';
import { readableFrom } from '../readable-message.ts';
import { shrinkIfTooLarge } from '../smaller-message.ts';
import { cutAsAlertmanager, cutMessage } from '../text-limits.ts';
import { webexSchema } from './schema.ts';

/** Webex's limit on the size of a message. */
const MESSAGE_BYTES_MAX = 7_439;

/**
 * The sizes to try in turn. Webex also limits the size of the rendered message, which cannot be known until it rejects
 * one.
 */
const SIZES = [MESSAGE_BYTES_MAX, 3_500, 1_500] as const;

/** The status with which Webex says that the room is temporarily unavailable. */
const LOCKED = 423;

export const webex = httpIntegration({
  schema: webexSchema,
  repeatability: 'marked',
  extractReadable: readableFrom('', 'markdown'),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: ({ notification }, settings, texts) => {
    const whole = markedText(
      notification,
      unlessBlank(texts, 'message', texts.text(settings.message)),
    );
    const roomId = unlessEmpty(texts.exact(settings.room_id ?? ''));
    return shrinkIfTooLarge(
      SIZES,
      (max) => {
        const cut = max === MESSAGE_BYTES_MAX ? cutAsAlertmanager : cutMessage;
        const markdown = cut(texts, 'message', whole, inBytes(max));
        return jsonMessage({ markdown, roomId });
      },
      ({ status, body }) => status === 400 && /length limited/i.test(body),
    );
  },
  classify: (answer) => (answer.status === LOCKED ? 'retry' : classifyByStatus(answer)),
});
