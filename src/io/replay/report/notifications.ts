/**
 * Notifications as their receivers count them: one for each message, from its first decision until
 * it was delivered, or until its last attempt.
 *
 * Promise: while a receiver is down there is a new decision about its group at each tick; these are
 * one waiting message, and not many.
 */

import { compareStrings } from '../../../projections/store/compare-strings.ts';
import { Deliveries, WAITING, type Delivery } from '../messages/deliveries.ts';
import { isRepeat, type Message } from '../messages/message.ts';
import { integrationName } from '../../queries/wording/names.ts';
import type { State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { ReceiverAttempts } from './attempts.ts';

type EventOf<What extends TimelineEvent['what']> = Extract<TimelineEvent, { readonly what: What }>;

/** Its fields are those of the JSON document. */
export interface ReportedNotification extends Delivery {
  /** The name of the receiver where it has one integration only. */
  readonly receiver: string;
  /** The first ones, and always the last. */
  readonly attempts: ReportedAttempt[];
  /** Attempts that the list leaves out; absent without any. */
  moreAttempts?: number;
  /** Alerts that `firing` and `resolved` leave out; absent without any. */
  moreAlerts?: number | undefined;
  /** Why it was given up, or what the receiver answered last. */
  detail: string;
}

export interface ReportedAttempt {
  readonly at: number;
  readonly result: EventOf<'outcome'>['result'];
  readonly detail: string;
}

/** More are counted only. */
const NOTIFICATIONS_MAX = 20_000;
/**
 * Fingerprints in all lists together: two groups with all alerts of a storm would take gigabytes. Lists behind that
 * have their beginning only.
 */
const NAMED_MAX = 5_000_000;
const NAMED_BEYOND = 100;
/** Attempts in all lists together: a receiver may be down for days. Beyond this, each list gets only its last one. */
const ATTEMPTS_MAX = 200_000;

export function attemptCount({ attempts, moreAttempts = 0 }: ReportedNotification): number {
  return attempts.length + moreAttempts;
}

export class Notifications {
  readonly #deliveries = new Deliveries<ReportedNotification>(NOTIFICATIONS_MAX);
  /** By the `receiver` of notifications, also of those beyond the limit. */
  readonly byReceiver = new Map<string, ReceiverAttempts>();
  /** Attempts that no list has. */
  moreAttempts = 0;
  #named = 0;
  #attempts = 0;

  /** All messages of the range by their result, also those beyond the limit. */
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

  /** Notifications beyond the limit of this report. */
  get more(): number {
    return this.#deliveries.more;
  }

  /** Takes those that are under way in the state before the range: they may wait through all of it. */
  begin(state: State): void {
    const open = [...entries(state.notifications)]
      .filter(([, { status }]) => status === 'owed' || status === 'trying')
      .sort(([a], [b]) => Number.parseFloat(a) - Number.parseFloat(b) || compareStrings(a, b));
    for (const [id, row] of open) {
      if (this.#deliveries.waiting(id) !== undefined) continue;
      const message = this.#add(id, { ...row, index: Number.parseInt(id, 10) }, state);
      Object.assign(message, { detail: row.lastResult, isUncertain: row.uncertain });
    }
  }

  decided(event: EventOf<'notify' | 'withhold'>, state: State | null): void {
    if (event.notification === null) return;
    // A notification whose attempt began before the decision was committed stays as it is.
    if (this.#deliveries.waiting(event.notification) !== undefined) return;
    // The decision that it replaces is reported after it, and names it.
    this.#add(event.notification, { ...event, decidedAt: event.at }, state);
  }

  accepted(event: EventOf<'accepted'>, state: State | null): void {
    this.#messageOf(event, state).detail = event.detail;
    this.#deliveries.accepted(event.notification, event.at);
  }

  answered(event: EventOf<'outcome'>, state: State | null): void {
    const { at, notification, result, status } = event;
    const message = this.#messageOf(event, state);
    const detail = [status === 0 ? '' : String(status), event.detail].filter(Boolean).join(': ');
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
    this.#deliveries.answered(notification, result, at);
  }

  givenUp(event: EventOf<'replaced'>, state: State | null): void {
    const { at, cause, notification, replacedBy } = event;
    const message = this.#messageOf(event, state);
    const newer = replacedBy === null ? undefined : this.#deliveries.waiting(replacedBy);
    this.#deliveries.givenUp(notification, at);
    if (replacedBy === null || newer === undefined) {
      message.detail = GIVEN_UP[cause];
      return;
    }
    // One message that goes on with other content.
    const { decidedAt, detail, firing, index, moreAlerts, resolved } = newer;
    const { reason } = message.reason.startsWith('first') || isRepeat(newer) ? message : newer;
    Object.assign(message, { firing, resolved, moreAlerts, reason });
    message.isUncertain ||= newer.isUncertain;
    if (message.decidedAt === 0) Object.assign(message, { decidedAt, detail, index });
    this.#deliveries.resume(replacedBy, message);
  }

  #add(id: string, message: Message, state: State | null): ReportedNotification {
    const { decidedAt, firing, index, integration, reason, resolved } = message;
    const kept = { firing: this.#kept(firing), resolved: this.#kept(resolved) };
    const moreAlerts = firing.length + resolved.length - kept.firing.length - kept.resolved.length;
    return this.#deliveries.add(id, {
      integration,
      receiver: integrationName(integration, state),
      reason,
      ...kept,
      ...(moreAlerts > 0 && { moreAlerts }),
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

  /** One that was decided where the state is not known is known by its attempts. */
  #messageOf(
    event: EventOf<'accepted' | 'outcome' | 'replaced'>,
    state: State | null,
  ): ReportedNotification {
    const { at, notification: id } = event;
    const known = this.#deliveries.waiting(id);
    return known ?? this.#add(id, { ...event, reason: 'decided before', decidedAt: at }, state);
  }
}

const GIVEN_UP: Readonly<Record<EventOf<'replaced'>['cause'], string>> = {
  'newer decision': 'nothing was left to say',
  reload: 'the new configuration has no such group for its receiver',
  'group gone': 'its group was gone',
  'alerts dropped': 'all its alerts ended over a day ago',
  'escalation ended': 'its escalation has ended',
  'escalation paused': 'its escalation has paused',
  'off call': 'its person is no longer on call',
  'integration gone': 'its receiver no longer has this integration',
};
