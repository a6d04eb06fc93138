/**
 * Keeps the memory of a calm node small.
 *
 * Under any steady load, V8 doubles the young generation again and again, up to 32 or 64 MiB, and does not shrink it while
 * that load lasts. A large heap saves processor time only in a storm. So the heap may grow freely only while the process
 * is busy, and gives that memory back afterwards.
 */

import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Clock } from '#base/ports/system.ts';
import type { Heap } from './heap.ts';
import { tuneMalloc } from './malloc.ts';

const MIB = 1024 * 1024;
const CHECK_EVERY_MS = 2_000;
/** The process is busy if it has worked for over this share of the time since the previous check. */
const BUSY_SHARE = 0.5;
/** The process is calm after this many checks in which it was not busy, because a storm comes in waves. */
const CALM_AFTER_CHECKS = 10;
/** The C heap is trimmed once in that many checks, at this check. By then, the collection that shrinks V8's heap has ended. */
const TRIM_AFTER_CHECKS = 2;
/** Unless the process is busy, the young generation does not double once it has this size. */
const YOUNG_ENOUGH_BYTES = 4 * MIB;
/** Under a lower memory limit the young generation never grows, because V8 may not know the limit. Nor does `malloc` keep blocks. */
const YOUNG_GROWS_FROM_BYTES = 1024 * MIB;

export interface CalmHeapModules {
  readonly clock: Clock;
  readonly heap: Pick<Heap, 'setCalm' | 'shrink'>;
  /** Returns for how long the process has worked since the previous call. */
  readonly workedMs?: () => number;
}

/** Call this when the node has started; see `tuneHeapFor`. Returns a function that stops the checks. */
export function keepCalmHeapSmall(
  limitBytes: number | null,
  { clock, heap, workedMs = workMeter() }: CalmHeapModules,
): () => void {
  const mayGrow = (limitBytes ?? Infinity) >= YOUNG_GROWS_FROM_BYTES;
  const malloc = tuneMalloc();
  let calmChecks = 0;
  let factor = 1;
  let cancel: () => void;
  const adapt = (): void => {
    const isWanted = calmChecks === 0 || youngBytes() < YOUNG_ENOUGH_BYTES;
    const wanted = mayGrow && isWanted ? 2 : 1;
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${(factor = wanted)}`);
    cancel = clock.after(CHECK_EVERY_MS, check);
  };
  const check = (): void => {
    calmChecks = workedMs() > BUSY_SHARE * CHECK_EVERY_MS ? 0 : calmChecks + 1;
    malloc.setBusy(mayGrow && calmChecks === 0);
    heap.setCalm(calmChecks >= CALM_AFTER_CHECKS);
    if (calmChecks === CALM_AFTER_CHECKS) heap.shrink();
    if (calmChecks % CALM_AFTER_CHECKS === TRIM_AFTER_CHECKS) malloc.trim();
    adapt();
  };
  adapt();
  return () => cancel();
}

/**
 * Takes the larger of two times. The processor time includes the threads, which obey the same flags of V8. The active
 * time of the event loop includes its wait for a core.
 */
function workMeter(): () => number {
  let cpu = process.cpuUsage();
  let loop = performance.eventLoopUtilization();
  return () => {
    const { system, user } = process.cpuUsage(cpu);
    const { active } = performance.eventLoopUtilization(loop);
    [cpu, loop] = [process.cpuUsage(), performance.eventLoopUtilization()];
    return Math.max((system + user) / 1_000, active);
  };
}

function youngBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  return young?.space_size ?? 0;
}
