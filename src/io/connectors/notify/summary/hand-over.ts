/** Reads from the state what a shift notice needs: which alerts somebody has acknowledged, and when its reader is on call. */

import { localTimeIn } from '#base/lib/time/zone.ts';
import { directoryOf, escalatesTo } from '#fold/alerting/on-call/directory.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { peopleAt, rosterOf } from '#fold/alerting/on-call/schedules/shifts.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';
import type { ShiftReader } from '#views/shift-notice-text.ts';
import { listingOf, Phrases } from './phrases.ts';
import { inReadingOrder, type Summarized } from './sections.ts';

/** The kinds of notices that say who comes on call. */
const INCOMING: readonly ShiftNotice['kind'][] = [
  'upcoming',
  'gained',
  'override',
  'restored',
  'started',
];
/** If a shift begins later than this after its notice, the alerts that fire now say little about that shift. */
const AHEAD_MS_MAX = 86_400_000;
/** The most alerts that the sentence names. Further alerts are only counted. */
const ALERTS_MAX = 3;
/** Templates insert the text of a shift notice without escapes. So it must have no character that is markup or a mention. */
const MARKUP = /[^\p{L}\p{N} .,:;=()_/-]+/gu;

/**
 * Returns the sentence about the acknowledged alerts whose policy notifies the schedule of the notice. An acknowledged
 * alert does not page the next shift. Returns an empty string if there is nothing to say.
 */
export function* acknowledgedAlertsText(delivery: Summarized): Interruptible<string> {
  const { decidedAt, onCall: { schedule = '', shift } = {} } = delivery.notification;
  const state = delivery.state?.();
  if (state === undefined || shift === undefined) return '';
  const { changes, kind, period } = shift;
  const incoming = (
    changes?.listed ?? [{ schedule, period, isGained: INCOMING.includes(kind) }]
  ).filter((each) => each.isGained && each.period.start.at <= decidedAt + AHEAD_MS_MAX);
  if (incoming.length === 0) return '';
  const alerts: NotifiedAlert[] = [];
  for (const [fingerprint, ack] of entries(state.acks)) {
    yield;
    const alert = get(state.alerts, fingerprint);
    // A later preview of the notice must not list a later acknowledgement.
    if (alert === undefined || ack.at > decidedAt) continue;
    if (incoming.some((each) => escalatesTo(state, alert, each.schedule)))
      alerts.push({ ...alert, fingerprint, value: null });
  }
  if (alerts.length === 0) return '';
  const listing = yield* listingOf(yield* inReadingOrder(alerts));
  const phrases = new Phrases(delivery);
  yield* phrases.prepare([listing]);
  return `Acknowledged and still firing: ${phrases.names(listing, ALERTS_MAX).replace(MARKUP, ' ')}.`;
}

/** Describes the reader of a shift notice on a channel of this type. Returns undefined for a webhook, which no person reads. */
export function shiftReaderOf(
  type: string,
  { config, notification, state }: Summarized,
): ShiftReader | undefined {
  if (type === 'webhook') return undefined;
  const isOnCallAt = (name: string, at: number): boolean => {
    const schedule = config && directoryOf(config).schedules.get(name);
    if (!schedule || !state) return false;
    const roster = rosterOf(config, schedule, storedIn(state()), localTimeIn);
    return peopleAt(roster, at).includes(notification.receiver);
  };
  return { now: notification.decidedAt, isBrief: type === 'twilio', isOnCallAt };
}
