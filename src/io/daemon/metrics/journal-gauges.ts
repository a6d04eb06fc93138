/** Gauges for the size and the completeness of this node's journal. */

import type { MetricSet } from './metric-set.ts';

export interface JournalFigures {
  readonly bytes: number;
  readonly holes: readonly unknown[];
  readonly isShortened: boolean;
  readonly reach: { readonly fromAt: number; readonly to: number } | null;
}

/** `read` returns null until the journal is open. */
export function journalGauges(read: () => JournalFigures | null, metrics: MetricSet): void {
  metrics.readGauges({
    tocsin_journal_bytes: ['Size of the journal on this node.', () => read()?.bytes ?? 0],
    tocsin_journal_holes: [
      'Ranges that are missing in the journal of this node, after its oldest entry.',
      () => read()?.holes.length ?? 0,
    ],
    tocsin_journal_last_index: [
      'Index of the newest entry in the journal of this node.',
      () => read()?.reach?.to ?? 0,
    ],
    tocsin_journal_shortened: [
      '1 if the journal of this node lacks incidents within its age, because its size has no room for them.',
      () => Number(read()?.isShortened ?? false),
    ],
    tocsin_journal_oldest_timestamp_seconds: [
      'Time back to which the journal of this node reaches; 0 if it is empty.',
      () => (read()?.reach?.fromAt ?? 0) / 1000,
    ],
  });
}
