/** Collects the acknowledgements and escalation steps of a range, in order. */

import { AlikeRuns } from '#base/lib/text/alike-runs.ts';
import type { Notification } from '#state/state.ts';
import {
  alertsOf,
  definitionOf,
  mergeKeyOf,
  sentenceOf,
  type EventKind,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';

/** A row of the report's on-call table. These fields appear unchanged in the JSON document. */
export interface OnCallRow {
  readonly at: number;
  readonly index: number;
  readonly what: EventKind;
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
/** An event gets a row if its line in the history of an alert has one of these kinds. */
const LINE_KINDS: ReadonlySet<string | undefined> = new Set(['acknowledged', 'note', 'escalation']);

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
  readonly #runs = new AlikeRuns<OnCallRow | null>();

  /** Called when a notification was delivered. */
  onDelivered(notification: Notification | undefined): void {
    if (notification === undefined) return;
    const { decidedAt, firing, group, onCall, receiver } = notification;
    const row = onCall && this.#steps.get(stepKey(group, onCall));
    // A notification that was decided before the step belongs to an earlier escalation.
    if (row === undefined || firing.length === 0 || decidedAt < row.at) return;
    row.reached = [...new Set([...(row.reached ?? []), receiver])];
  }

  take(event: TimelineEvent): void {
    const { at, effectUnknown, index } = event;
    if (effectUnknown || !LINE_KINDS.has(definitionOf(event).lineKind)) return;
    if (event.what === 'unack' && event.cause === 'resolved') return;
    // One request may acknowledge many alerts. They share a row.
    const row = this.#runs.runOf(`${index} ${mergeKeyOf(event)}`, at, () => this.#add(event));
    if (row === null) {
      this.more++;
      return;
    }
    for (const fingerprint of alertsOf(event)) {
      if (row.alerts.length < ALERTS_MAX) row.alerts.push(fingerprint);
      else row.moreAlerts = (row.moreAlerts ?? 0) + 1;
    }
  }

  /** Adds a row without alerts. Returns null if the table is full. */
  #add(event: TimelineEvent): OnCallRow | null {
    if (this.all.length >= ROWS_MAX) return null;
    const { at, index, what } = event;
    const reached = 'reached' in event ? event.reached.map(({ name }) => name) : [];
    const people = 'author' in event ? [event.author] : reached;
    const row = { at, index, what, people, alerts: [], text: sentenceOf(event).text };
    this.all.push(row);
    if (event.what === 'step') this.#steps.set(stepKey(event.group, event), row);
    return row;
  }
}
