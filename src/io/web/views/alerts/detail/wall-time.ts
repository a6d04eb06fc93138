/**
 * Converts the times of the present state for queries of the history. The state has log time, which stays ahead for weeks
 * after the wall clock was set back. The history takes and gives the times of the wall clock.
 */

import { useMemo } from 'preact/hooks';
import { useData } from '../../../core/data.ts';

/** While log time is ahead, it runs slower by this fraction, as `commands/cluster/clock-records.ts` says. */
const SLEW_RATE = 0.01;
/** A result is this much too early, because the history knows the offset only roughly, and must not miss the moment. */
const CLOCK_ERROR_MS = 2_000;

/**
 * Returns a function that converts a log time to the wall clock. The function converts nothing until the node's status is
 * loaded. For a moment before the clock went wrong, its result is too early.
 */
export function useWallTime(): (logAt: number) => number {
  const aheadMs = useData('/status').value?.logTimeAheadMs ?? 0;
  return useMemo(() => {
    const wallNow = Date.now();
    return (logAt: number): number =>
      aheadMs === 0
        ? logAt
        : Math.floor(wallNow - (wallNow + aheadMs - logAt) / (1 - SLEW_RATE)) - CLOCK_ERROR_MS;
  }, [aheadMs]);
}
