/** Finds the events of a storm that the default table of `tocsin replay` only counts. */

import { AlikeRuns } from '#base/lib/text/alike-runs.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import { fingerprint, labelValue } from '#commands/labels.ts';
import { definitionOf, mergeKeyOf, type TimelineEvent } from '../timeline/timeline-event.ts';

/** A burst is the same event for many alerts of one name, within this time. */
const BURST_MS = MINUTE_MS;
/** The most rows of a burst. The last row counts the further alerts. */
const ROWS_MAX = 6;

/** The alerts of an intake share their name whatever their problem is, so their id tells them apart. */
const SHARED_LABELS = ['alertname', 'severity', INTAKE_ID_LABEL];

interface Row {
  more: number;
}

export class Bursts {
  readonly #runs = new AlikeRuns<{ readonly alerts: Set<string>; lastRow: Row }>({
    spanMs: BURST_MS,
  });

  /** Counts the event in an earlier row and returns true, or returns false if the event needs `row` as its own row. */
  count(event: TimelineEvent, row: Row): boolean {
    if (definitionOf(event).stage !== 'alert' || !('labels' in event)) return false;
    const { at, labels } = event;
    const alert = fingerprint(labels);
    const key = JSON.stringify([
      mergeKeyOf(event),
      SHARED_LABELS.map((name) => labelValue(labels, name)),
    ]);
    const burst = this.#runs.runOf(key, at, () => ({ alerts: new Set(), lastRow: row }));
    if (burst.alerts.has(alert)) return false;
    const isCounted = burst.alerts.add(alert).size > ROWS_MAX;
    if (isCounted) burst.lastRow.more++;
    else burst.lastRow = row;
    return isCounted;
  }

  /** Ends all bursts. Call it when rows of the last minute are printed, because a printed row can count nothing more. */
  clear(): void {
    this.#runs.endAll();
  }
}
