/**
 * Collects notifications as their receivers count them: one for each message, from its first decision until its
 * delivery or its last attempt.
 *
 * While a receiver is down, its group makes a new decision at every tick. These decisions count as one waiting message.
 */

import { BUNDLE, isTakenNotice } from '#commands/notifications/decisions.ts';
import type { Unrecovered } from '#service/api/stories.ts';
import { unrecoveredIn } from '#service/queries/wording/endings.ts';
import { integrationName } from '#service/queries/wording/names.ts';
import type { AlertingState } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { entries } from '#state/store/table.ts';
import { Deliveries, WAITING, type Delivery } from '../messages/deliveries.ts';
import { isRepeat, type Message } from '../messages/message.ts';
import { answerText, GIVEN_UP } from '../timeline/message-sentences.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { ReceiverAttempts } from './attempts.ts';

/** A message in the report. These fields appear unchanged in the JSON document. */
export interface ReportedNotification extends Delivery {
  /** The receiver's name if it has only one integration, or else the integration key. */
  readonly receiver: string;
  /** The attempts. If the report's limit is reached, the list has only the first attempts and the last attempt. */
  readonly attempts: ReportedAttempt[];
  /** The number of attempts that `attempts` leaves out; absent if none. */
  moreAttempts?: number;
  /** The number of alerts that `firing` and `resolved` leave out; absent if none. */
  moreAlerts?: number | undefined;
  /** How alerts in `resolved` have ended without a recovery, by fingerprint; absent if all of them have recovered. */
  unrecovered?: Readonly<Record<string, Unrecovered>> | undefined;
  /** Why the message was given up, or else the receiver's last answer. */
  detail: string;
}

export interface ReportedAttempt {
  readonly at: number;
  readonly result: EventOf<'outcome'>['result'];
  readonly detail: string;
}

/** The most messages in a report. Further messages are only counted. */
const NOTIFICATIONS_MAX = 20_000;
/**
 * The most fingerprints in all messages together. Without it, two groups with all the alerts of a storm would take
 * gigabytes. Beyond the limit, each list keeps only its first `NAMED_BEYOND` fingerprints.
 */
const NAMED_MAX = 5_000_000;
const NAMED_BEYOND = 100;
/**
 * The most attempts in all messages together, because a receiver may be down for days. Beyond the limit, a new attempt
 * replaces the last attempt in its list.
 */
const ATTEMPTS_MAX = 200_000;

/** Says why a message was given up if the newer decision about its group has sent nothing. */
const NO_LONGER_DUE = 'its alerts had resolved, or needed no message any more';

export function attemptCount({ attempts, moreAttempts = 0 }: ReportedNotification): number {
  return attempts.length + moreAttempts;
}

export class Notifications {
  readonly #deliveries = new Deliveries<ReportedNotification>(NOTIFICATIONS_MAX);
  /** The attempts for each `receiver`, including the attempts of messages beyond the limit. */
  readonly byReceiver = new Map<string, ReceiverAttempts>();
  /** The number of attempts that are in no message's list. */
  moreAttempts = 0;
  #named = 0;
  #attempts = 0;
  /** The message that stands for the bundle of the last event, and its alerts. The events of one bundle follow each other. */
  #bundle = { key: '', firing: [] as string[], resolved: [] as string[] };

  /** The numbers of delivered and undelivered messages in the range, including messages beyond the limit. */
  get totals(): { readonly delivered: number; readonly undelivered: number } {
    const delivered = [...this.byReceiver.values()].reduce(
      (sum, each) => sum + each.delivered.count,
      0,
    );
    return { delivered, undelivered: this.all.length + this.more - delivered };
  }

  get all(): readonly ReportedNotification[] {
    return this.#deliveries.all;
  }

  /** The number of messages beyond `NOTIFICATIONS_MAX`. */
  get more(): number {
    return this.#deliveries.more;
  }

  /**
   * Adds the notifications that are undelivered in the state before the range. They may wait through the whole range
   * without any event.
   */
  begin(state: AlertingState): void {
    const open = [...entries(state.notifications)]
      .filter(
        ([, { reason, status }]) => reason !== BUNDLE && (status === 'owed' || status === 'trying'),
      )
      .sort(([a], [b]) => Number.parseFloat(a) - Number.parseFloat(b) || compareStrings(a, b));
    for (const [id, row] of open) {
      if (this.#deliveries.waiting(id) !== undefined) continue;
      const message = this.#add(id, { ...row, index: Number.parseInt(id, 10) }, state);
      Object.assign(message, { detail: row.lastResult, isUncertain: row.uncertain });
    }
  }

  onDecision(event: EventOf<'notify' | 'withhold'>, state: AlertingState | null): void {
    if (event.notification === null) return;
    // A notification whose attempt began before the decision was committed stays as it is.
    if (this.#deliveries.waiting(event.notification) !== undefined) return;
    // If this decision replaces an earlier notification, a `replaced` event follows, and `onGivenUp` merges the two.
    this.#add(event.notification, { ...event, decidedAt: event.at }, state);
  }

  onAccepted(event: EventOf<'accepted'>, state: AlertingState | null): void {
    if (this.#joinsBundle(event, state)) return;
    this.#messageOf(event, state).detail = event.detail;
    this.#deliveries.onAccepted(event.notification, event.at);
  }

  onOutcome(event: EventOf<'outcome'>, state: AlertingState | null): void {
    if (this.#joinsBundle(event, state)) return;
    const { at, notification, result } = event;
    const message = this.#messageOf(event, state);
    const detail = answerText(event);
    if (++this.#attempts > ATTEMPTS_MAX && message.attempts.length > 1) {
      message.attempts.pop();
      message.moreAttempts = (message.moreAttempts ?? 0) + 1;
      this.moreAttempts++;
    }
    message.attempts.push({ at, result, detail });
    const ofReceiver = this.byReceiver.get(message.receiver) ?? new ReceiverAttempts();
    this.byReceiver.set(message.receiver, ofReceiver);
    ofReceiver.take(result, at);
    message.detail = detail;
    this.#deliveries.onOutcome(notification, result, at);
  }

  /**
   * Merges the notifications of a bundle into one message, as the person got them. The first notification stands for the
   * bundle. Returns true for each further notification, whose event then needs no other handling.
   */
  #joinsBundle(event: EventOf<'accepted' | 'outcome'>, state: AlertingState | null): boolean {
    if (event.bundle === undefined) return false;
    const key = `${event.index} ${event.what} ${event.bundle}`;
    // After a failed attempt, the notifications wait again, and each may end in another way.
    const isSent = event.what === 'accepted' || ['delivered', 'rejected'].includes(event.result);
    const isFirst = key !== this.#bundle.key;
    const message = isFirst
      ? this.#messageOf(event, state)
      : this.#deliveries.waiting(event.notification);
    if (isFirst) this.#bundle = { key, firing: [], resolved: [] };
    if (!isSent || message === undefined) return !isFirst;
    const { firing, resolved } = this.#bundle;
    for (const each of message.firing) firing.push(each);
    for (const each of message.resolved) resolved.push(each);
    if (isFirst) Object.assign(message, { reason: BUNDLE, firing, resolved });
    else this.#deliveries.drop(event.notification);
    return !isFirst;
  }

  onGivenUp(event: EventOf<'replaced'>, state: AlertingState | null): void {
    const { at, cause, notification, replacedBy } = event;
    const message = this.#messageOf(event, state);
    // Nobody has missed a notice that stopped being true before its first attempt.
    if (
      cause === 'notice outdated' &&
      message.attempts.length === 0 &&
      isTakenNotice(message.reason)
    )
      return this.#deliveries.drop(notification);
    const newer = replacedBy === null ? undefined : this.#deliveries.waiting(replacedBy);
    this.#deliveries.onGivenUp(notification, at);
    if (replacedBy === null || newer === undefined) {
      message.detail = cause === 'newer decision' ? NO_LONGER_DUE : GIVEN_UP[cause];
      return;
    }
    // The new notification continues the same message, with new content.
    const { decidedAt, detail, firing, index, moreAlerts, resolved, unrecovered } = newer;
    const { reason } = message.reason === 'first notification' || isRepeat(newer) ? message : newer;
    Object.assign(message, { firing, resolved, moreAlerts, reason, unrecovered });
    message.isUncertain ||= newer.isUncertain;
    if (message.decidedAt === 0) Object.assign(message, { decidedAt, detail, index });
    this.#deliveries.resume(replacedBy, message);
  }

  #add(id: string, message: Message, state: AlertingState | null): ReportedNotification {
    const { decidedAt, firing, index, integration, reason, resolved } = message;
    const kept = { firing: this.#kept(firing), resolved: this.#kept(resolved) };
    const moreAlerts = firing.length + resolved.length - kept.firing.length - kept.resolved.length;
    const unrecovered = kept.resolved.flatMap((fingerprint) => {
      const ending = unrecoveredIn(state, fingerprint);
      return ending === undefined ? [] : [[fingerprint, ending] as const];
    });
    return this.#deliveries.add(id, {
      integration,
      receiver: integrationName(integration, state),
      reason,
      ...kept,
      ...(moreAlerts > 0 && { moreAlerts }),
      ...(unrecovered.length > 0 && { unrecovered: Object.fromEntries(unrecovered) }),
      index,
      decidedAt,
      ...WAITING,
      detail: '',
      isUncertain: false,
      attempts: [],
    });
  }

  #kept(fingerprints: readonly string[]): readonly string[] {
    this.#named += fingerprints.length;
    return this.#named <= NAMED_MAX ? fingerprints : fingerprints.slice(0, NAMED_BEYOND);
  }

  /**
   * Returns the message of an event. If it was decided in an unknown part of the log, the message is created from this
   * event.
   */
  #messageOf(
    event: EventOf<'accepted' | 'outcome' | 'replaced'>,
    state: AlertingState | null,
  ): ReportedNotification {
    const { at, notification: id } = event;
    const known = this.#deliveries.waiting(id);
    return known ?? this.#add(id, { ...event, reason: 'decided before', decidedAt: at }, state);
  }
}
