/** Finds the events of a storm that the default table of `tocsin replay` only counts. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import { fingerprint, labelValue } from '#commands/labels.ts';
import type { EventKind, TimelineEvent } from '../timeline/timeline-event.ts';

/** A burst is the same event for many alerts of one name, within this time. */
const BURST_MS = MINUTE_MS;
/** The most rows of a burst. The last row counts the further alerts. */
const ROWS_MAX = 6;

const KINDS: readonly EventKind[] = ['breach', 'recovered', 'firing', 'resolved', 'ack', 'unack'];
/** The alerts of an intake share their name whatever their problem is, so their id tells them apart. */
const SHARED_LABELS = ['alertname', 'severity', INTAKE_ID_LABEL];

interface Row {
  readonly detail: string;
  more: number;
}

interface Burst {
  readonly since: number;
  readonly alerts: Set<string>;
  lastRow: Row;
}

export class Bursts {
  /** The bursts of the last minute, oldest first. */
  readonly #bursts = new Map<string, Burst>();

  /** Counts the event in an earlier row and returns true, or returns false if the event needs `row` as its own row. */
  count(event: TimelineEvent, row: Row): boolean {
    if (!KINDS.includes(event.what) || !('labels' in event)) return false;
    const { at, labels, what } = event;
    const alert = fingerprint(labels);
    for (const [key, { since }] of this.#bursts) {
      if (at - since < BURST_MS) break;
      this.#bursts.delete(key);
    }
    // The details of these two kinds have the value of each alert.
    const detail = what === 'breach' || what === 'firing' ? '' : row.detail;
    const key = JSON.stringify([
      what,
      detail,
      SHARED_LABELS.map((name) => labelValue(labels, name)),
    ]);
    const burst = this.#bursts.get(key) ?? { since: at, alerts: new Set(), lastRow: row };
    this.#bursts.set(key, burst);
    if (burst.alerts.has(alert)) return false;
    const isCounted = burst.alerts.add(alert).size > ROWS_MAX;
    if (isCounted) burst.lastRow.more++;
    else burst.lastRow = row;
    return isCounted;
  }

  /** Ends all bursts. Call it when rows of the last minute are printed, because a printed row can count nothing more. */
  clear(): void {
    this.#bursts.clear();
  }
}
