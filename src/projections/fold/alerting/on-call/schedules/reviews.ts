/**
 * Folds the command `scheduleReview`: creates the shift notices that are new, withdraws the notices that are no longer
 * true, and raises or resolves the alert for a gap.
 *
 * A review names the version of the row that it was made from, so it takes effect only once.
 */

import { overridePeopleFields, peopleOfOverride } from '#commands/on-call/overrides.ts';
import {
  ALL_SCHEDULES,
  UPCOMING_SHIFTS_MAX,
  type ScheduleReview,
} from '#commands/on-call/schedules.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';
import type { AnnouncedShift, ScheduleWatch } from '#state/tables/on-call/schedule-watches.ts';
import type { Transaction } from '#state/transaction.ts';
import { DEFERRED_RETRY_MS } from '../../life-cycle/life-cycle.ts';
import { quietIntegrations, withdrawNotice } from '../../notifications/notices.ts';
import { directoryOf, escalatesTo, hasPerson } from '../directory.ts';
import { endGapAlert, raiseGapAlert } from './gap-alert.ts';
import { reviewChanges } from './shift-changes.ts';
import { getsEachChange, oweShiftNotice } from './shift-notices.ts';
import { storeWatch } from './watch-rows.ts';

/** The most announced shifts that a row remembers. Beyond it, the oldest announcements are forgotten. */
const ANNOUNCED_MAX = 4 * UPCOMING_SHIFTS_MAX;
/** The most waiting notices that a row lists. An older notice cannot be withdrawn, but it still expires. */
const NOTICES_MAX = 4_096;
/** How long the notice of a moved or started shift is retried if the shift has no end in sight. */
const ENDLESS_SHIFT_NOTICE_MS = 86_400_000;

export function* reviewSchedule(tx: Transaction, review: ScheduleReview): Interruptible<void> {
  const { basedOn, change, decidedAt, duty, outlook, schedule } = review;
  const row = tx.get('scheduleWatches', schedule);
  if (row?.version !== basedOn) {
    const why = `the schedule ${schedule} has changed since the review`;
    return tx.note({ kind: 'ignored', command: 'scheduleReview', subject: schedule, why });
  }
  if (schedule === ALL_SCHEDULES) return yield* reviewChanges(tx, review, row);
  const announcer = new Announcer(tx, review, row);
  if (outlook === null) {
    const told = change === null ? [] : yield* announcer.announceChange(change);
    const known = row.duty &&
      told.length > 0 &&
      hasRule(tx, 'indirectShiftNotices') && {
        duty: { ...row.duty, told: [...new Set([...(row.duty.told ?? []), ...told])] },
      };
    const changes = row.changes.slice(1);
    return storeWatch(tx, schedule, { ...row, ...announcer.result(), changes, ...known }, tx.at);
  }
  yield* announcer.announceMovedShifts(review.movedShifts ?? []);
  yield* announcer.announceShifts(outlook.upcoming);
  if (duty !== undefined) yield* announcer.announceStart(duty);
  const { gap: before, beforeEdit: _reviewed, duty: _outdated, ...rest } = row;
  if (outlook.gap === null) {
    const isWatched = configOf(tx).command.config.schedules?.some(
      ({ gapWarningMs, name }) => name === schedule && gapWarningMs !== undefined,
    );
    endGapAlert(tx, schedule, before, isWatched === true ? 'recovered' : 'check changed');
  }
  const gap = outlook.gap && raiseGapAlert(tx, schedule, outlook.gap, before);
  const waitMs = Math.min(outlook.waitMs, gap?.isDeferred === true ? DEFERRED_RETRY_MS : Infinity);
  const after = {
    ...rest,
    ...announcer.result(),
    ...(gap && { gap }),
    ...(duty && { duty: { people: duty.people, changesAt: duty.changesAt } }),
  };
  storeWatch(tx, schedule, after, Math.max(tx.at, decidedAt + waitMs));
}

type Upcoming = NonNullable<ScheduleReview['outlook']>['upcoming'];

/** Sends the notices of one review, and keeps track of what each person knows. */
class Announcer {
  readonly #tx: Transaction;
  readonly #schedule: string;
  readonly #row: ScheduleWatch;
  /** The wall-clock time of the entry. */
  readonly #clock: number;
  readonly #announced: Map<string, AnnouncedShift>;
  readonly #notices: Set<string>;

  constructor(tx: Transaction, review: ScheduleReview, row: ScheduleWatch) {
    const clock = review.clock + tx.at - review.decidedAt;
    const isWaiting = (id: string): boolean => {
      const status = tx.get('notifications', id)?.status;
      return status === 'owed' || status === 'trying';
    };
    const coming = row.announced.filter(({ startsAt }) => startsAt > clock);
    [this.#tx, this.#schedule, this.#row, this.#clock] = [tx, review.schedule, row, clock];
    this.#announced = new Map(coming.map((each) => [keyOf(each.person, each.startsAt), each]));
    this.#notices = new Set(row.notices.filter(isWaiting));
  }

  result(): Pick<ScheduleWatch, 'announced' | 'notices'> {
    return {
      announced: [...this.#announced.values()].slice(-ANNOUNCED_MAX),
      notices: [...this.#notices].slice(-NOTICES_MAX),
    };
  }

  /** Announces each upcoming shift of which its person does not know yet. */
  *announceShifts(upcoming: Upcoming): Interruptible<void> {
    const current = new Set(upcoming.map(({ period, person }) => keyOf(person, period.start.at)));
    yield* this.#withdraw((person, { kind, period }) => {
      const key = keyOf(person, period.start.at);
      if (kind !== 'upcoming' || current.has(key)) return false;
      this.#announced.delete(key);
      return true;
    });
    for (const { period, person } of upcoming) {
      yield;
      const startsAt = period.start.at;
      if (startsAt <= this.#clock || this.#announced.has(keyOf(person, startsAt))) continue;
      // The person will go by this notice. So if a reload moves the shift back to its former start, they must be told.
      for (const [key, each] of this.#announced)
        if (each.person === person && !current.has(key)) this.#announced.delete(key);
      this.#markAnnounced(person, startsAt);
      this.#send(person, { kind: 'upcoming', period }, startsAt);
    }
  }

  /** Tells the people who have gained or lost the running shift, and withdraws their notices of earlier edits. */
  *announceMovedShifts(moved: NonNullable<ScheduleReview['movedShifts']>): Interruptible<void> {
    for (const { isGained, period, person } of moved) {
      yield* this.#withdraw(
        (receiver, { kind }) => receiver === person && (kind === 'gained' || kind === 'lost'),
      );
      const validUntil = period.end?.at ?? this.#clock + ENDLESS_SHIFT_NOTICE_MS;
      if (validUntil > this.#clock)
        this.#send(person, { kind: isGained ? 'gained' : 'lost', period }, validUntil);
    }
  }

  /**
   * Tells the receiver of `announce` that a shift has started. The incoming people are told only if they inherit
   * acknowledged alerts, because these alerts will not page them.
   */
  *announceStart({ people, started }: NonNullable<ScheduleReview['duty']>): Interruptible<void> {
    yield* this.#withdraw(
      (_, shift) => shift.people?.some((each) => !people.includes(each)) === true,
    );
    const { announce } =
      directoryOf(configOf(this.#tx).command.config).schedules.get(this.#schedule) ?? {};
    if (started === null || announce === undefined) return;
    const validUntil = started.period.end?.at ?? this.#clock + ENDLESS_SHIFT_NOTICE_MS;
    if (validUntil <= this.#clock) return;
    const notice = { kind: 'started', ...started } as const;
    if (announce.receiver !== null) this.#sendTo(announce.receiver, notice, validUntil);
    if (!announce.people || !(yield* this.#hasAcknowledgedAlerts())) return;
    for (const person of started.people) yield this.#sendTo(person, notice, validUntil);
  }

  *#hasAcknowledgedAlerts(): Interruptible<boolean> {
    for (const [fingerprint] of this.#tx.entries('acks')) {
      yield;
      const alert = this.#tx.get('alerts', fingerprint);
      if (alert !== undefined && escalatesTo(this.#tx, alert, this.#schedule)) return true;
    }
    return false;
  }

  /**
   * Tells the people of the oldest changed override, and the people whose shifts that override replaces. Returns these
   * people if the override has begun, and otherwise nobody.
   */
  *announceChange({
    others,
    period,
  }: NonNullable<ScheduleReview['change']>): Interruptible<readonly string[]> {
    const [change] = this.#row.changes;
    if (change === undefined) return [];
    const { endsAt, id, isCancelled, startsAt } = change;
    if (isCancelled) yield* this.#withdraw((_, { override }) => override?.id === id);
    if (endsAt <= this.#clock) return [];
    // The notices do not name people who have left the configuration, unless all people of the override have left.
    const remaining = peopleOfOverride(change).filter((person) => hasPerson(this.#tx, person));
    const people = remaining.length > 0 ? remaining : peopleOfOverride(change);
    const about = { period, override: { id, ...overridePeopleFields(people) } };
    for (const person of people.filter((each) => !others.includes(each))) {
      yield this.#send(person, { kind: isCancelled ? 'cancelled' : 'override', ...about }, endsAt);
      // These notices say when somebody comes on call. A reminder of the same shift at the same moment would be noise.
      if (!isCancelled) this.#markAnnounced(person, startsAt);
    }
    for (const other of others) {
      yield this.#send(other, { kind: isCancelled ? 'restored' : 'relieved', ...about }, endsAt);
      this.#markAnnounced(other, isCancelled ? startsAt : endsAt);
    }
    return startsAt <= this.#clock ? [...people, ...others] : [];
  }

  /** Records that a person knows of a shift, unless the shift is so far ahead that its reminder is not due yet. */
  #markAnnounced(person: string, startsAt: number): void {
    const aheadMs = startsAt - this.#clock;
    if (aheadMs > 0 && aheadMs <= (this.#receiverNamed(person)?.shiftNoticeMs ?? 0))
      this.#announced.set(keyOf(person, startsAt), { person, startsAt });
  }

  /** Withdraws the waiting notices that `isOutdated` selects. */
  *#withdraw(isOutdated: (person: string, shift: ShiftNotice) => boolean): Interruptible<void> {
    for (const id of this.#notices) {
      yield;
      const row = this.#tx.get('notifications', id);
      if (row?.onCall?.shift === undefined || !isOutdated(row.receiver, row.onCall.shift)) continue;
      withdrawNotice(this.#tx, id);
      this.#notices.delete(id);
    }
  }

  /** Sends a notice to a person, if that person has `shift_notice`. */
  #send(person: string, shift: ShiftNotice, validUntil: number): void {
    if (this.#receiverNamed(person)?.shiftNoticeMs !== undefined)
      this.#sendTo(person, shift, validUntil);
  }

  /** Sends a notice to a person or a receiver. The notice is not sent after the wall-clock time `validUntil`. */
  #sendTo(name: string, shift: ShiftNotice, validUntil: number): void {
    const receiver = this.#receiverNamed(name);
    if (receiver === undefined) return;
    const tx = this.#tx;
    const about = { schedule: this.#schedule, shift };
    const isAboutChange = shift.kind !== 'upcoming' && shift.kind !== 'started';
    const expiresAt = tx.at + validUntil - this.#clock;
    for (const integration of quietIntegrations(receiver.integrations))
      if (!isAboutChange || getsEachChange(tx, integration))
        this.#notices.add(oweShiftNotice(tx, { receiver, integration }, about, expiresAt));
  }

  #receiverNamed(name: string) {
    return routingOf(configOf(this.#tx).command.config).receivers.get(name);
  }
}

function keyOf(person: string, startsAt: number): string {
  return `${startsAt} ${person}`;
}
