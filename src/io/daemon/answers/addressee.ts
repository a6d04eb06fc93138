/** Finds out who got a notification, and whether only the people of the configuration may answer the notification. */

import { nameHash, type AckLink } from '#base/lib/ack-links.ts';
import type { AnswerChannel } from '#commands/actor.ts';
import {
  integrationOfMessage,
  interactiveIntegrations,
  isForKnownPeopleOnly,
} from '#fold/alerting/answers/interactive.ts';
import { RECIPIENT_HAS_LEFT } from '#service/actions/may-act.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

export interface Addressee {
  /** The person or receiver that got the notification. Acknowledgements through the link are made in this name. */
  readonly author: string;
  /**
   * True if the notification went to a person who is no longer in the configuration. Nobody can answer it then. A
   * removed receiver does not count, because the people in its channel are still there.
   */
  readonly hasLeft: boolean;
}

export const HAS_LEFT_TEXT = `Nothing changed: ${RECIPIENT_HAS_LEFT}.`;

/** Returns the row of a link's notification, or undefined if the row is gone. */
export function notificationOf(state: State, link: AckLink): Notification | undefined {
  return ifOfLink(get(state.notifications, link.notification), link);
}

/**
 * Returns `row` if it really belongs to the link, because ids are reused after a restore from a backup. The addressee's
 * name is not compared, because a reload may have changed it.
 */
function ifOfLink<Row extends Pick<Notification, 'decidedAt' | 'groupText'>>(
  row: Row | undefined,
  link: AckLink,
): Row | undefined {
  if (row === undefined || nameHash(row.groupText) !== link.group) return undefined;
  return Math.ceil(row.decidedAt / 1_000) * 1_000 === link.decidedAt ? row : undefined;
}

export function* addresseeOf(state: State, link: AckLink): Interruptible<Addressee> {
  const { config } = configOf(state).command;
  // A reload that renames a person also renames the person in the rows of their notifications.
  const row = notificationOf(state, link);
  if (row !== undefined) {
    const isPresent = routingOf(config).receivers.has(row.receiver);
    return { author: row.receiver, hasLeft: !isPresent && row.onCall?.person !== undefined };
  }
  // In a storm, the row is removed before the link expires.
  for (const { name } of config.receivers) {
    if (nameHash(name) === link.addressee) return { author: name, hasLeft: false };
    yield;
  }
  const message = ifOfLink(get(state.messages, link.notification), link);
  const renamed = message && integrationOfMessage(config, message)?.receiver;
  return { author: renamed ?? '', hasLeft: renamed === undefined };
}

/** Whether `known_people_only` applies to an answer to the link's notification. */
export function needsKnownPerson(state: State, link: AckLink, channel: AnswerChannel): boolean {
  const { config } = configOf(state).command;
  // Whoever has a link may use it, also without signing in.
  if (channel === 'link') return false;
  const all = interactiveIntegrations(config);
  const message = get(state.messages, link.notification);
  const sender =
    all.get(notificationOf(state, link)?.integration ?? '') ??
    (message && integrationOfMessage(config, message));
  // If the integration that sent the message is no longer known, the strictest integration of that service decides.
  const candidates = sender ? [sender] : [...all.values()].filter(({ type }) => type === channel);
  return candidates.some(isForKnownPeopleOnly);
}
