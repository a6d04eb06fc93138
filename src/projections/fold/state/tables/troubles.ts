/** The tables behind the alert `TocsinTrouble`: the reported troubles, and the sources whose silence is a trouble. */

import type { CheckPast, ReportedTrouble } from '#commands/cluster/troubles.ts';
import { labelsText, type Labels } from '#commands/labels.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** One trouble, keyed by the fingerprint of its alert. The alert fires for as long as the row exists. */
export interface TroubleRow extends ReportedTrouble {
  /** Who reports the trouble, in the order of their first reports. The alert has the texts of the first reporter. */
  readonly reporters: readonly string[];
}

export const TROUBLES = {
  ...keyed<TroubleRow>(),
  counted: 'with rows',
  section: section(
    'TROUBLES',
    ({ troubles }: { readonly troubles: Table<TroubleRow> }) => entries(troubles),
    [
      { title: 'LABELS', cell: ([, { labels }]) => labelsText(labels) },
      {
        title: 'REPORTERS',
        cell: ([, row]) => row.reporters.map((each) => each || 'leader').join(),
      },
    ],
  ),
} as const;

/** A source that has worked. Unless it is a check, its key is the name that its trouble gives it. All times are log times. */
export type HeardSource = HeardStream | HeardMonitor | HeardWatchdog | HeardCheck;

/**
 * A check that has had a value. The leader records it, so that the next leader can tell a misspelt pattern from a rare counter.
 * `lastAt` is the time of the record.
 */
interface HeardCheck extends Heard {
  readonly kind: 'check';
  readonly past: Exclude<CheckPast, 'none'>;
}

interface Heard {
  /** When the source last delivered. The time is rounded down by up to half a minute. */
  readonly lastAt: number;
}

/** All readings that arrive by carbon, or all readings that arrive over HTTP. */
export interface HeardStream extends Heard {
  readonly kind: 'stream';
  /** When the stream began after its last pause. */
  readonly since: number;
  /** How often `lastAt` has moved since the last pause, up to the number that makes the stream steady. */
  readonly beats: number;
  /** By how much `lastAt` has last moved without a pause. */
  readonly intervalMs: number;
  /** Present once the stream has flowed for a day without a pause. */
  readonly hasFlowedForADay?: true;
}

/** A monitor of Graphite or Prometheus. */
export interface HeardMonitor extends Heard {
  readonly kind: 'monitor';
  /** Present from the closing of the monitor's trouble until the monitor works again. */
  readonly isForgotten?: true;
}

/** A pushed alert that always fires, and so shows that its sender lives. `lastAt` is current only after it has stopped. */
export interface HeardWatchdog extends Heard {
  readonly kind: 'watchdog';
  readonly labels: Labels;
  /** When the alert began to fire in this cluster. */
  readonly since: number;
  readonly hasStopped?: true;
  /** Present if the alert has taken the place of a watchdog with other labels. It cannot take the place of a second one. */
  readonly isSuccessor?: true;
}

export const HEARD_SOURCES = {
  ...keyed<HeardSource>(),
  counted: 'never',
  section: null,
} as const;
