/** When each alert was pending and firing in the range, as spans of time. */

import { fingerprint, type Labels } from '../../../commands/labels.ts';
import type { State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';
import { isFiring } from '../../../projections/views.ts';
import { waitingAlerts } from '../../../projections/sources/registry.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type AlertEvent = Extract<
  TimelineEvent,
  { readonly what: 'breach' | 'recovered' | 'firing' | 'resolved' }
>;

/** Epoch milliseconds; `to` is Infinity when it continued after the range. */
export interface Span {
  readonly from: number;
  to: number;
}

export interface FiringSpan extends Span {
  /** The alerts that it continues after an edit; absent for a new firing. */
  readonly replaces?: readonly string[];
  /** Its successors, if it ended by an edit and not by a recovery. */
  replacedBy?: readonly string[];
}

export interface ReportedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  /** Breaches that had not lasted for `for` yet, or whose alerts were deferred. */
  readonly pending: readonly Span[];
  readonly firing: readonly FiringSpan[];
  /** Whether it fired when the range began. */
  readonly isCarried: boolean;
}

interface Open extends ReportedAlert {
  readonly pending: Span[];
  readonly firing: FiringSpan[];
}

/** More are counted only. */
const ALERTS_MAX = 50_000;

export class ReportedAlerts {
  readonly #alerts = new Map<string, Open>();
  /** Events of alerts beyond the limit of this report. */
  more = 0;

  get all(): readonly ReportedAlert[] {
    return [...this.#alerts.values()];
  }

  /** The labels of every alert that was seen, by fingerprint. */
  labelsOf(key: string): Labels | undefined {
    return this.#alerts.get(key)?.labels;
  }

  /** Those that fire or are pending when the range begins, or when its state is known again. */
  begin(state: State, at: number): void {
    for (const [key, alert] of entries(state.alerts)) {
      if (isFiring(alert, at)) carry(this.#alertOf(key, alert.labels, true)?.firing, at);
    }
    for (const { labels } of waitingAlerts(state)) {
      carry(this.#alertOf(fingerprint(labels), labels, false)?.pending, at);
    }
  }

  take(event: AlertEvent): void {
    const key = 'fingerprint' in event ? event.fingerprint : fingerprint(event.labels);
    const alert = this.#alertOf(key, event.labels, false);
    if (alert === null) return;
    const { at } = event;
    switch (event.what) {
      case 'breach':
        alert.pending.push({ from: at, to: Infinity });
        return;
      case 'recovered':
        end(alert.pending, at);
        return;
      case 'firing':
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

function carry(spans: Span[] | undefined, from: number): void {
  if (spans?.at(-1)?.to !== Infinity) spans?.push({ from, to: Infinity });
}

function end(spans: readonly Span[], at: number): void {
  const last = spans.at(-1);
  if (last?.to === Infinity) last.to = at;
}
