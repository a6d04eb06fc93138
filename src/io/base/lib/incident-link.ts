/** Chooses the address with which a message, or the page of its link, opens the incident of an alert. It reads no history. */

import { clockRecordOf, offsetAfter, type ClockRecord } from '#commands/cluster/clock-records.ts';
import { auditEvents } from '#state/audit.ts';
import type { NotifiedAlert, State } from '#state/state.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { incidentAddress } from './text/incident-id.ts';
import { DAY_MS, MINUTE_MS } from './time/durations.ts';

/**
 * Soon after an alert's end, any return of the alert rejoins the same incident, so the present time still opens it. Later,
 * the address needs the time of the end. That time is only the second choice, because it comes from the sender's clock.
 */
const SOON_AFTER_END_MS = 20 * MINUTE_MS;
/** A leader records a lasting offset of its clock every day, so an older record no longer applies. */
const CLOCK_RECORD_MS_MAX = 2 * DAY_MS;

export type LinkedAlert = Pick<NotifiedAlert, 'endsAt' | 'fingerprint' | 'offsetMs' | 'resolved'>;

/** Returns an address of the incident in which the alert was firing at the log time `at`, or had last fired before. */
export function addressOfAlert(alert: LinkedAlert, at: number, state: State | undefined): string {
  const endedAt = alert.resolved ? logTimeOf(alert.endsAt, alert) : at;
  const firedAt = endedAt > 0 && endedAt < at - SOON_AFTER_END_MS ? endedAt : at;
  return incidentAddress(state ? wallTimeOf(firedAt, state) : firedAt, alert.fingerprint);
}

/** An address has the time of the wall clock, which is behind log time after that clock was set back. */
function wallTimeOf(at: number, state: State): number {
  const record = clockRecordsOf(state).find((each) => each.at <= at);
  return record && record.at >= at - CLOCK_RECORD_MS_MAX ? at + offsetAfter(record, at) : at;
}

/** A message can have a link for each of thousands of alerts, so each version of the audit is searched only once. */
const recordsByAudit = new WeakMap<State['audit'], readonly ClockRecord[]>();

/** Returns the clock records that the audit still has, newest first. */
function clockRecordsOf(state: State): readonly ClockRecord[] {
  const records =
    recordsByAudit.get(state.audit) ??
    auditEvents(state, { before: Infinity, limit: Infinity }).flatMap(
      (event) => clockRecordOf(event) ?? [],
    );
  recordsByAudit.set(state.audit, records);
  return records;
}
