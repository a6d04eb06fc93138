/** Collects the periods in which an alert fired and reached nobody, by the rule of the banner and of `tocsin status`. */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { unreachedText } from '#base/lib/text/failure-text.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { findingJson, ReachFinder } from '#service/queries/alerts/reach.ts';
import type { AlertingState } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';
import { isReload, type HistoryEntry } from '../reader/question.ts';
import type { AlertNames } from './alert-names.ts';
import type { Span } from './alerts.ts';

export interface UnreachedPeriod extends Span {
  readonly fingerprint: string;
  /** The receiver of the alert's route. */
  readonly receiver: string;
  readonly why: string;
}

/** The most periods in a report. Further findings are only counted. */
const PERIODS_MAX = 50_000;

export class UnreachedAlerts {
  readonly all: UnreachedPeriod[] = [];
  /** How often an alert was found to reach nobody after `PERIODS_MAX` was reached. */
  more = 0;
  /** The periods that have not ended, by fingerprint. */
  readonly #open = new Map<string, UnreachedPeriod>();
  readonly #localTimeIn: LocalTimeIn;

  constructor(localTimeIn: LocalTimeIn) {
    this.#localTimeIn = localTimeIn;
  }

  /** Examines every alert. Called at the start of the range, after each unknown part, and when the routes change. */
  reviewAll(state: AlertingState, at: number): void {
    const keys = Array.from(entries(state.alerts), ([key]) => key);
    this.#review([...this.#open.keys(), ...keys], state, at);
  }

  /** Called with each entry of the range. It examines only the alerts for which the entry can change the answer. */
  entry(entry: HistoryEntry): void {
    const { after, at, events } = entry;
    if (after === null) return;
    if (isReload(entry)) return this.reviewAll(after.state, at);
    const keys: string[] = [];
    for (const event of events) {
      if (event.what === 'firing' || event.what === 'resolved') keys.push(event.fingerprint);
      if (!('muted' in event)) continue;
      // An inhibition or a time interval begins and ends without a command. The next tick of the group shows that.
      for (const key of event.firing) keys.push(key);
      for (const { fingerprint } of event.muted) keys.push(fingerprint);
    }
    const mayEndPeriods = events.some(({ what }) => ['silence', 'ack', 'override'].includes(what));
    this.#review(mayEndPeriods ? [...keys, ...this.#open.keys()] : keys, after.state, at);
  }

  #review(fingerprints: readonly string[], state: AlertingState, now: number): void {
    if (fingerprints.length === 0 || state.config === null) return;
    const finder = new ReachFinder({ state, now, localTimeIn: this.#localTimeIn });
    for (const fingerprint of new Set(fingerprints)) {
      const alert = get(state.alerts, fingerprint);
      const isActive = alert !== undefined && isFiring(alert, now);
      const finding = isActive ? runToCompletion(finder.of(fingerprint, alert)) : null;
      const cause = finding === null || finding.isOnPurpose ? null : findingJson(finding);
      const why = cause === null ? undefined : unreachedText(cause);
      const open = this.#open.get(fingerprint);
      if (open?.why === why) continue;
      if (open !== undefined) open.to = now;
      this.#open.delete(fingerprint);
      if (cause !== null && why !== undefined)
        this.#add({ fingerprint, receiver: cause.receiver, why, from: now, to: Infinity });
    }
  }

  #add(period: UnreachedPeriod): void {
    if (this.all.length >= PERIODS_MAX) {
      this.more++;
      return;
    }
    this.all.push(period);
    this.#open.set(period.fingerprint, period);
  }
}

/** Returns the rows for the table of the report. Alerts that reached nobody for one reason until the same time share a row. */
export function unreachedRows(periods: readonly UnreachedPeriod[], names: AlertNames) {
  const together = new Map<string, [UnreachedPeriod, ...UnreachedPeriod[]]>();
  for (const period of periods) {
    const key = `${period.to} ${period.why}`;
    const same = together.get(key);
    if (same === undefined) together.set(key, [period]);
    else same.push(period);
  }
  return Array.from(together.values(), (same) => ({
    from: same[0].from,
    until: same[0].to,
    receiver: same[0].receiver,
    about: names.all(same.map(({ fingerprint }) => fingerprint)),
    why: `reached nobody: ${same[0].why}`,
    times: countedWithCommas(same.length, 'alert'),
    tone: 'bad' as const,
  }));
}
