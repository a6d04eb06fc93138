/** The acknowledgements and the steps of escalations in a range, in their order. */

import type { Notification } from '../../../projections/state.ts';
import { onCallText, type OnCallEvent } from '../story/escalation-trail.ts';

/** Its fields are those of the JSON document. */
export interface OnCallRow {
  readonly at: number;
  readonly index: number;
  readonly what: OnCallEvent['what'];
  /** The author, or the people and receivers that a step has tried. */
  readonly people: readonly string[];
  /** The people and receivers that a confirmed delivery of a step has reached; absent without any. */
  reached?: readonly string[];
  /** Fingerprints. */
  readonly alerts: string[];
  /** Alerts that the list leaves out; absent without any. */
  moreAlerts?: number;
  readonly text: string;
}

/** More are counted only. */
const ROWS_MAX = 10_000;
const ALERTS_MAX = 100;

function stepKey(
  group: string,
  { round, step }: Pick<NonNullable<Notification['onCall']>, 'round' | 'step'>,
): string {
  return `${group} ${round} ${step}`;
}

/** The text of a row. For a step it adds who was reached, and who was only tried. */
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
  /** The newest row of each step, by {@link stepKey}. It has no more entries than `all`. */
  readonly #steps = new Map<string, OnCallRow>();

  /** Called when a notification was delivered. */
  delivered(notification: Notification | undefined): void {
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
    // One request acknowledges many alerts.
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
