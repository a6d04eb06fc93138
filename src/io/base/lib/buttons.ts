/** Writes and reads the values of buttons. A value is one letter for the action, followed by the token of the link. */

import { rememberedIntegrations } from '#fold/alerting/answers/interactive.ts';
import { isAnswerable } from '#fold/alerting/answers/messages.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import type { Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { AnswerAction, Button, Interaction } from '../ports/answers.ts';
import { sirenTagOf, smsCodeOf, tokenOf } from './ack-links.ts';

const BUTTONS: Readonly<Record<AnswerAction, { letter: string; label: string }>> = {
  acknowledge: { letter: 'a', label: 'Acknowledge' },
  take: { letter: 't', label: 'Take over' },
  unacknowledge: { letter: 'u', label: 'Unacknowledge' },
  escalate: { letter: 'e', label: 'Escalate' },
  silence: { letter: 's', label: 'Silence 1h' },
};

/**
 * Returns the buttons of a notification that is about to be sent, or undefined if it gets none. If somebody has already
 * acknowledged its alerts, an edit says so a moment later.
 */
export function interactionOf(
  state: State,
  id: string,
  notification: Notification,
): Interaction | undefined {
  const config = state.config?.command.config;
  const integration = config && rememberedIntegrations(config).get(notification.integration);
  if (integration === undefined || !isAnswerable(notification)) return undefined;
  const key = linkKeyOf(state);
  const token = tokenOf(state, id, notification);
  if (key === undefined || token === undefined) return undefined;
  if (integration.type === 'pushover') {
    if (get(state.messages, id) === undefined) return undefined;
    return { token, buttons: [], status: '', sirenTag: sirenTagOf(id, notification) };
  }
  const escalate = notification.onCall?.escalation === undefined ? [] : ['escalate' as const];
  const buttons = buttonsOf(token, ['acknowledge', ...escalate, 'silence']);
  if (integration.type !== 'twilio') return { token, buttons, status: '' };
  // A code or a key works only for a remembered message. If the table was full, the SMS or call must offer neither.
  if (get(state.messages, id) === undefined) return undefined;
  return { token, buttons, status: '', code: smsCodeOf(key, id, notification.decidedAt) };
}

export function buttonsOf(token: string, actions: readonly AnswerAction[]): readonly Button[] {
  return actions.map((action) => {
    const { label, letter } = BUTTONS[action];
    return { action, label, value: letter + token };
  });
}

/** Returns the action and the unverified token of a button's value, or null if it names no action. */
export function readButton(value: string): { action: AnswerAction; token: string } | null {
  const actions = Object.keys(BUTTONS) as readonly AnswerAction[];
  const action = actions.find((each) => value.startsWith(BUTTONS[each].letter));
  return action === undefined ? null : { action, token: value.slice(1) };
}
