/** Turns the status of the journal and of the older log into their part of `GET /tocsin/v1/status`. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { HOLES_MAX, type HistoryRange, type HistoryReach } from '#service/api/status.ts';
import type { OlderLog } from '../older-log/older-log.ts';
import type { JournalStatus } from './node-journal.ts';
import type { EntryRange } from './repair.ts';

export function historyReachOf(
  status: JournalStatus,
  olderLog: Pick<OlderLog, 'reach'>,
): HistoryReach {
  const { bytes, holes, isRepairPending, isShortened, logFrom, reach } = status;
  return {
    ...olderLog.reach(logFrom?.at ?? 0),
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
