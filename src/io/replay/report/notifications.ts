/**
 * Notifications as their receivers count them: one for each message, from its first decision until
 * it was delivered, or until its last attempt.
 *
 * Promise: while a receiver is down there is a new decision about its group at each tick; these are
 * one waiting message, and not many.
 */

import { integrationName } from '../story/names.ts';
import type { State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type EventOf<What extends TimelineEvent['what']> = Extract<TimelineEvent, { readonly what: What }>;

export interface ReportedNotification {
  /** The key of the integration: `web/webhook[0]`. */
  readonly integration: string;
  /** The name of the receiver where it has one integration only. */
  readonly receiver: string;
  readonly reason: string;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  readonly index: number;
  /** When it was decided first; epoch milliseconds, as all times here. */
  readonly decidedAt: number;
  readonly attempts: readonly ReportedAttempt[];
  readonly result: 'delivered' | 'waiting' | 'refused' | 'given up';
  /** When it was delivered, refused or given up; 0 while it waits. */
  readonly endedAt: number;
  /** Why it was given up, or what the receiver answered last. */
  readonly detail: string;
  /** Whether the receiver may have got it more than once. */
  readonly isUncertain: boolean;
}

export interface ReportedAttempt {
  readonly at: number;
  readonly result: EventOf<'outcome'>['result'];
  readonly detail: string;
}

type Open = { -readonly [K in keyof ReportedNotification]: ReportedNotification[K] } & {
  attempts: ReportedAttempt[];
};

/** More are counted only. */
const NOTIFICATIONS_MAX = 20_000;
/**
 * Fingerprints in all lists together: two groups with all alerts of a storm would take gigabytes. Lists behind that
 * have their beginning only.
 */
const NAMED_MAX = 5_000_000;
const NAMED_BEYOND = 100;
/** Attempts of one notification that are kept: a receiver may be down for days. */
const ATTEMPTS_MAX = 500;

export class Notifications {
  readonly all: ReportedNotification[] = [];
  /** Notifications beyond the limit of this report. */
  more = 0;
  readonly #open = new Map<string, Open>();
  #named = 0;

  /** Takes those that are under way in the state before the range: they may wait through all of it. */
  begin(state: State): void {
    const open = [...entries(state.notifications)]
      .filter(
        ([id, { status }]) => (status === 'owed' || status === 'trying') && !this.#open.has(id),
      )
      .sort(([a], [b]) => Number.parseFloat(a) - Number.parseFloat(b) || (a < b ? -1 : 1));
    for (const [id, row] of open) {
      const { decidedAt, firing, integration, reason, resolved } = row;
      const receiver = integrationName(integration, state);
      const index = Number.parseInt(id, 10);
      const about = { integration, receiver, reason, firing, resolved, index, decidedAt };
      Object.assign(this.#begin(id, about), { detail: row.lastResult, isUncertain: row.uncertain });
    }
  }

  decided(event: EventOf<'notify' | 'withhold'>, state: State | null): void {
    const { at, firing, index, integration, notification, reason, resolved } = event;
    if (notification === null) return;
    // The decision that it replaces is reported after it, and names it.
    this.#begin(notification, {
      integration,
      receiver: integrationName(integration, state),
      reason,
      firing,
      resolved,
      index,
      decidedAt: at,
    });
  }

  answered(event: EventOf<'outcome'>, state: State | null): void {
    const { at, detail, result, status } = event;
    const open = this.#openOf(event, state);
    const said = [...(status === 0 ? [] : [String(status)]), ...(detail === '' ? [] : [detail])];
    const answer = said.join(': ');
    if (open.attempts.length < ATTEMPTS_MAX) open.attempts.push({ at, result, detail: answer });
    open.detail = answer;
    if (result === 'unknown') open.isUncertain = true;
    if (result !== 'delivered' && result !== 'rejected') return;
    open.result = result === 'delivered' ? 'delivered' : 'refused';
    open.endedAt = at;
    this.#open.delete(event.notification);
  }

  givenUp(event: EventOf<'replaced'>, state: State | null): void {
    const { at, cause, notification, replacedBy } = event;
    const open = this.#openOf(event, state);
    const newer = replacedBy === null ? undefined : this.#open.get(replacedBy);
    this.#open.delete(notification);
    if (newer === undefined) {
      open.result = 'given up';
      open.endedAt = at;
      open.detail = GIVEN_UP[cause];
      return;
    }
    // One message that goes on with other content.
    const { decidedAt, detail, firing, index, reason, resolved } = newer;
    const isNews = open.reason.startsWith('first') || reason === 'repeat interval elapsed';
    Object.assign(open, { firing, resolved, reason: isNews ? open.reason : reason });
    open.isUncertain ||= newer.isUncertain;
    if (open.decidedAt === 0) Object.assign(open, { decidedAt, detail, index });
    const place = this.all.lastIndexOf(newer);
    if (place >= 0) this.all.splice(place, 1);
    if (replacedBy !== null) this.#open.set(replacedBy, open);
  }

  #begin(
    id: string,
    about: Omit<Open, 'attempts' | 'result' | 'endedAt' | 'detail' | 'isUncertain'>,
  ): Open {
    const unended = { result: 'waiting', endedAt: 0, detail: '', isUncertain: false } as const;
    const lists = { firing: this.#kept(about.firing), resolved: this.#kept(about.resolved) };
    const open: Open = { ...about, ...lists, ...unended, attempts: [] };
    this.#open.set(id, open);
    if (this.all.length < NOTIFICATIONS_MAX) this.all.push(open);
    else this.more++;
    return open;
  }

  #kept(fingerprints: readonly string[]): readonly string[] {
    this.#named += fingerprints.length;
    return this.#named <= NAMED_MAX ? fingerprints : fingerprints.slice(0, NAMED_BEYOND);
  }

  /** One that was decided where the state is not known is known by its attempts. */
  #openOf(event: EventOf<'outcome' | 'replaced'>, state: State | null): Open {
    const { at, firing, index, integration, notification, resolved } = event;
    const known = this.#open.get(notification);
    if (known !== undefined) return known;
    const receiver = integrationName(integration, state);
    const reason = 'decided before';
    return this.#begin(notification, {
      integration,
      receiver,
      reason,
      firing,
      resolved,
      index,
      decidedAt: at,
    });
  }
}

const GIVEN_UP: Readonly<Record<EventOf<'replaced'>['cause'], string>> = {
  'newer decision': 'nothing was left to say',
  reload: 'the new configuration has no such group for its receiver',
  'group gone': 'its group was gone',
  'alerts dropped': 'all its alerts ended over a day ago',
  'integration gone': 'its receiver no longer has this integration',
};
