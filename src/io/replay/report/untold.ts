/** Collects the alerts that a receiver never heard of, because they had resolved before their first notification. */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { integrationName, readableReason } from '#service/queries/wording/names.ts';
import type { AlertingState } from '#state/state.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { AlertNames } from './alert-names.ts';
import { ALERTS_MAX } from './alerts.ts';

const REASON = 'resolved before anyone was told';

interface UntoldRow {
  readonly from: number;
  until: number;
  readonly alerts: Set<string>;
}

export class UntoldAlerts {
  /** The rows, by the name of their receiver. */
  readonly #rows = new Map<string, UntoldRow>();
  /**
   * For each alert, the integrations that were notified of its last firing, or already had a decision about its end. A
   * resolved alert stays in its group until all integrations have the resolution. Until then, each tick records
   * `REASON` also for the integrations that were told.
   */
  readonly #decided = new Map<string, Set<string>>();

  /** Called when an alert fires or resolves. */
  onAlert({ fingerprint, what }: EventOf<'firing' | 'resolved'>): void {
    const isKnown = this.#decided.has(fingerprint);
    if (isKnown ? what === 'firing' : this.#decided.size < ALERTS_MAX)
      this.#decided.set(fingerprint, new Set());
  }

  onDecision(event: EventOf<'notify' | 'withhold'>, state: AlertingState | null): void {
    const { at, integration } = event;
    if (event.what === 'notify')
      for (const fingerprint of event.firing) this.#decided.get(fingerprint)?.add(integration);
    for (const fingerprint of event.resolved) {
      const decided = this.#decided.get(fingerprint);
      if (decided === undefined || decided.has(integration)) continue;
      decided.add(integration);
      if (event.reason !== REASON) continue;
      const receiver = integrationName(integration, state);
      const row = this.#rows.get(receiver) ?? { from: at, until: at, alerts: new Set() };
      row.until = at;
      row.alerts.add(fingerprint);
      this.#rows.set(receiver, row);
    }
  }

  /** Returns the rows for the table of the report. */
  rows(names: AlertNames) {
    return Array.from(this.#rows, ([receiver, { alerts, from, until }]) => ({
      from,
      until,
      receiver,
      about: names.all([...alerts]),
      why: readableReason(REASON),
      times: countedWithCommas(alerts.size, 'alert'),
      tone: 'soft' as const,
    }));
  }
}
