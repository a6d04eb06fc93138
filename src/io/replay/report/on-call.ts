/** The acknowledgements and the steps of escalations in a range, in their order. */

import { onCallText, type OnCallEvent } from '../story/escalation-trail.ts';

/** Its fields are those of the JSON document. */
export interface OnCallRow {
  readonly at: number;
  readonly index: number;
  readonly what: OnCallEvent['what'];
  /** The author, or those whom a step has tried. */
  readonly people: readonly string[];
  /** Fingerprints. */
  readonly alerts: string[];
  /** Alerts that the list leaves out; absent without any. */
  moreAlerts?: number;
  readonly text: string;
}

/** More are counted only. */
const ROWS_MAX = 10_000;
const ALERTS_MAX = 100;

export class OnCallRows {
  readonly all: OnCallRow[] = [];
  more = 0;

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
      this.all.push({
        at,
        index,
        what,
        people: 'author' in event ? [event.author] : reached,
        alerts,
        ...(moreAlerts > 0 && { moreAlerts }),
        text,
      });
    } else {
      this.more++;
    }
  }
}
