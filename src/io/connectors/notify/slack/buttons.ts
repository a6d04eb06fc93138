/** Builds the buttons and the status line of an interactive Slack message, and reads the press of such a button. */

import type { Interaction, Press } from '#base/ports/answers.ts';
import { fieldsOf, statusLine, textOf, type Fields } from '../chat-buttons.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import type { SlackSettings } from './schema.ts';

/** The start of the `action_id` of each button. It tells Tocsin's buttons from other buttons of the same app. */
const ACTION_PREFIX = 'tocsin_';

/**
 * Returns the attachment with the status line and the buttons, in a list that is empty if there is neither.
 *
 * The blocks go into an attachment, and not to the top of the message. Blocks at the top would hide `message_text`,
 * and the push notification would no longer show the `fallback` of the first attachment, which says what fires.
 */
export function buttonAttachments(
  interaction: Interaction | undefined,
  settings: SlackSettings,
  texts: NotificationTexts,
): readonly object[] {
  const status = statusLine(interaction, texts);
  const buttons = (interaction?.buttons ?? []).map(({ action, label, value }) => ({
    type: 'button',
    action_id: ACTION_PREFIX + action,
    text: plainText(label),
    value,
    style: action === 'acknowledge' ? 'primary' : undefined,
  }));
  const blocks = [
    ...(status === '' ? [] : [{ type: 'section', text: plainText(status) }]),
    ...(buttons.length === 0 ? [] : [{ type: 'actions', elements: buttons }]),
  ];
  if (blocks.length === 0) return [];
  // Both attachments have the same fallback, so a push notification says what fires whichever one Slack takes.
  return [{ fallback: texts.text(settings.fallback, ''), blocks }];
}

function plainText(text: string): object {
  return { type: 'plain_text', text: escapeText(text), emoji: false };
}

/** Escapes Slack's control characters, so that a name such as `<!channel>` mentions nobody. */
export function escapeText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

export interface SlackPress extends Press {
  /** The URL that takes a reply to the person who pressed. It is a secret. */
  readonly responseUrl: string | undefined;
}

/** Returns the press in an envelope of Socket Mode, or null if the envelope is not about one of Tocsin's buttons. */
export function pressOf(envelope: Fields): SlackPress | null {
  const payload = fieldsOf(envelope['payload']);
  if (envelope['type'] !== 'interactive' || payload['type'] !== 'block_actions') return null;
  const action = fieldsOf(fieldsOf(payload['actions'])[0]);
  const user = fieldsOf(payload['user']);
  const actionId = textOf(action['action_id']) ?? '';
  const userId = textOf(user['id']);
  if (!actionId.startsWith(ACTION_PREFIX) || userId === undefined) return null;
  const container = fieldsOf(payload['container']);
  const channel = textOf(container['channel_id'] ?? fieldsOf(payload['channel'])['id']);
  const ts = textOf(container['message_ts'] ?? fieldsOf(payload['message'])['ts']);
  // The id prefers the time of the press to the id of the envelope, because a press may come again in a new envelope.
  const pressedAt = textOf(action['action_ts'] ?? payload['trigger_id'] ?? envelope['envelope_id']);
  return {
    channel: 'slack',
    id: [userId, ts, actionId, pressedAt].join('/'),
    value: textOf(action['value']) ?? '',
    userId,
    userName: textOf(user['username']) ?? textOf(user['name']) ?? userId,
    ...(channel !== undefined && ts !== undefined && { receipt: { channel, ts } }),
    responseUrl: textOf(payload['response_url']),
  };
}
