/** Collects the acknowledgements and escalation steps of a range, in order. */

import type { Notification } from '#state/state.ts';
import { onCallText, type OnCallEvent } from '../story/escalation-trail.ts';

/** A row of the report's on-call table. These fields appear unchanged in the JSON document. */
export interface OnCallRow {
  readonly at: number;
  readonly index: number;
  readonly what: OnCallEvent['what'];
  /** The author of an acknowledgement, a request to escalate or a page, or the people and receivers that a step tried to reach. */
  readonly people: readonly string[];
  /** The people and receivers to whom a notification of the step was delivered; absent if there are none. */
  reached?: readonly string[];
  /** The fingerprints of the alerts. */
  readonly alerts: string[];
  /** The number of alerts that `alerts` leaves out; absent if none. */
  moreAlerts?: number;
  readonly text: string;
}

/** The most rows in a report. Further events are only counted. */
const ROWS_MAX = 10_000;
const ALERTS_MAX = 100;

function stepKey(
  group: string,
  { round, step }: Pick<NonNullable<Notification['onCall']>, 'round' | 'step'>,
): string {
  return `${group} ${round} ${step}`;
}

/** Returns the text of a row. For a step, it adds who was reached and who was only tried. */
export function onCallRowText({ people, reached = [], text, what }: OnCallRow): string {
  if (what !== 'step') return text;
  const tried = people.filter((name) => !reached.includes(name));
  return [
    text,
    ...(reached.length > 0 ? [`reached ${reached.join(', ')}`] : []),
    ...(tried.length > 0 ? [`only tried ${tried.join(', ')}`] : []),
  ].join('; ');
}

export class OnCallRows {
  readonly all: OnCallRow[] = [];
  more = 0;
  /** The newest row of each step, keyed by {@link stepKey}. It is never larger than `all`. */
  readonly #steps = new Map<string, OnCallRow>();

  /** Called when a notification was delivered. */
  onDelivered(notification: Notification | undefined): void {
    if (notification === undefined) return;
    const { decidedAt, firing, group, onCall, receiver } = notification;
    const row = onCall && this.#steps.get(stepKey(group, onCall));
    // A notification that was decided before the step belongs to an earlier escalation.
    if (row === undefined || firing.length === 0 || decidedAt < row.at) return;
    row.reached = [...new Set([...(row.reached ?? []), receiver])];
  }

  take(event: OnCallEvent): void {
    const { at, index, what } = event;
    if (event.effectUnknown === true || (event.what === 'unack' && event.cause === 'resolved'))
      return;
    const text = onCallText(event);
    const last = this.all.at(-1);
    // One request may acknowledge many alerts. They share a row.
    if ('fingerprint' in event && last?.index === index && last.text === text) {
      if (last.alerts.length < ALERTS_MAX) last.alerts.push(event.fingerprint);
      else last.moreAlerts = (last.moreAlerts ?? 0) + 1;
    } else if (this.all.length < ROWS_MAX) {
      const alerts = 'alerts' in event ? event.alerts.slice(0, ALERTS_MAX) : [event.fingerprint];
      const moreAlerts = 'alerts' in event ? event.alerts.length - alerts.length : 0;
      const reached = 'reached' in event ? event.reached.map(({ name }) => name) : [];
      const row: OnCallRow = {
        at,
        index,
        what,
        people: 'author' in event ? [event.author] : reached,
        alerts,
        ...(moreAlerts > 0 && { moreAlerts }),
        text,
      };
      this.all.push(row);
      if (event.what === 'step') this.#steps.set(stepKey(event.group, event), row);
    } else {
      this.more++;
    }
  }
}
