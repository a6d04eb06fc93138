/** Turns the status of the journal into its part of `GET /tocsin/v1/status`. */

import { HOLES_MAX, type HistoryRange, type HistoryReach } from '../../api/status.ts';
import { timeOrNull } from '../../lib/time/time-text.ts';
import type { JournalStatus } from './node-journal.ts';
import type { EntryRange } from './repair.ts';

export function historyReachOf(status: JournalStatus): HistoryReach {
  const { bytes, holes, isRepairPending, isShortened, logFrom, reach } = status;
  return {
    logFrom: timeOrNull(logFrom?.at ?? 0),
    journal: reach && rangeOf(reach),
    journalBytes: bytes,
    holeCount: holes.length,
    holes: holes.slice(-HOLES_MAX).map(rangeOf),
    isRepairing: isRepairPending,
    ...(isShortened && { isShortened }),
  };
}

function rangeOf({ from, fromAt, to, toAt }: EntryRange): HistoryRange {
  return { fromIndex: from, toIndex: to, from: timeOrNull(fromAt), to: timeOrNull(toAt) };
}
