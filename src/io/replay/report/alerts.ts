/** Collects the intervals in which each alert was pending or firing during the range. */

import { headlineOf } from '#base/lib/text/alert-title.ts';
import { fingerprint, labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { Alert } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Moment } from '../reader/question.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type AlertEvent = Extract<
  TimelineEvent,
  { readonly what: 'breach' | 'recovered' | 'firing' | 'resolved' }
>;

/** An interval in epoch milliseconds. `to` is Infinity if the interval continues after the range. */
export interface Span {
  readonly from: number;
  to: number;
}

export interface FiringSpan extends Span {
  /** The alerts that this firing continues after an edit or a rise of the severity; absent for a new firing. */
  readonly replaces?: readonly string[];
  /** The alert's successors, if an edit or a rise of the severity ended this firing. */
  replacedBy?: readonly string[];
}

export interface ReportedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  /**
   * The intervals in which the alert was in breach but not firing: `for` had not elapsed yet, or the alert was
   * deferred.
   */
  readonly pending: readonly Span[];
  readonly firing: readonly FiringSpan[];
  /** Whether the alert was already firing when the range began. */
  readonly isCarried: boolean;
  /** Only for the alert of an intake: its summary when it last fired or ended. */
  summary?: string;
  /** For the alert of an intake and for a page by hand: the title when the alert last fired. It is not in the JSON. */
  headline?: string | undefined;
}

interface Open extends ReportedAlert {
  readonly pending: Span[];
  readonly firing: FiringSpan[];
}

/** The most alerts in a report. Events of further alerts are only counted. */
export const ALERTS_MAX = 50_000;

export class ReportedAlerts {
  readonly #alerts = new Map<string, Open>();
  /** The number of events of alerts beyond `ALERTS_MAX`. */
  more = 0;
  /** The alerts that had resolved before the range, and whose resolutions may still be sent in the range. */
  readonly endedBefore: Pick<ReportedAlert, 'fingerprint' | 'headline' | 'labels'>[] = [];

  get all(): readonly ReportedAlert[] {
    return [...this.#alerts.values()];
  }

  /** Returns the labels of an alert that was seen, by its fingerprint. */
  labelsOf(key: string): Labels | undefined {
    return this.#alerts.get(key)?.labels;
  }

  /**
   * Adds the alerts that are firing or pending in `before`. Called at the start of the range and after each unknown
   * part.
   */
  begin(before: Moment, at: number): void {
    for (const [key, alert] of entries(before.state.alerts)) {
      if (alert.resolved) {
        const headline = ownHeadline(alert);
        if (alert.groups.length > 0 && this.endedBefore.length < ALERTS_MAX)
          this.endedBefore.push({ fingerprint: key, labels: alert.labels, headline });
        continue;
      }
      const own = this.#alertOf(key, alert.labels, true);
      carry(own?.firing, at);
      if (own === null) continue;
      if (alert.origin?.kind === 'intake') own.summary = labelValue(alert.annotations, 'summary');
      own.headline = ownHeadline(alert);
    }
    for (const { labels } of before.waiting()) {
      carry(this.#alertOf(fingerprint(labels), labels, false)?.pending, at);
    }
  }

  take(event: AlertEvent): void {
    const key = 'fingerprint' in event ? event.fingerprint : fingerprint(event.labels);
    const alert = this.#alertOf(key, event.labels, false);
    if (alert === null) return;
    const { at } = event;
    if ('intake' in event && event.intake !== undefined) alert.summary = event.intake.summary;
    switch (event.what) {
      case 'breach':
        alert.pending.push({ from: at, to: Infinity });
        return;
      case 'recovered':
        end(alert.pending, at);
        return;
      case 'firing':
        if (event.intake !== undefined || event.isPage) alert.headline = ownHeadline(event);
        end(alert.pending, at);
        alert.firing.push({
          from: at,
          to: Infinity,
          ...(event.replaces && { replaces: event.replaces }),
        });
        return;
      case 'resolved': {
        const last = alert.firing.at(-1);
        if (last?.to === Infinity && event.replacedBy !== undefined)
          last.replacedBy = event.replacedBy;
        end(alert.firing, at);
      }
    }
  }

  #alertOf(key: string, labels: Labels, isCarried: boolean): Open | null {
    const known = this.#alerts.get(key);
    if (known !== undefined) return known;
    if (this.#alerts.size >= ALERTS_MAX) {
      this.more++;
      return null;
    }
    const alert = { fingerprint: key, labels, pending: [], firing: [], isCarried };
    this.#alerts.set(key, alert);
    return alert;
  }
}

function ownHeadline({
  annotations,
  labels,
}: Pick<Alert, 'annotations' | 'labels'>): string | undefined {
  return headlineOf(labels, Object.fromEntries(labelPairs(annotations)));
}

function carry(spans: Span[] | undefined, from: number): void {
  if (spans?.at(-1)?.to !== Infinity) spans?.push({ from, to: Infinity });
}

function end(spans: readonly Span[], at: number): void {
  const last = spans.at(-1);
  if (last?.to === Infinity) last.to = at;
}
