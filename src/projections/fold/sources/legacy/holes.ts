/**
 * Tracks holes: periods in which the points of a series were lost because no node was listening.
 *
 * A window of `sum` or `count` reaches further back by the lost time, so that a restart does not look like a drop in
 * traffic. Each late point that falls into a hole reduces the lost time by one step.
 */

import { endOfSection, spliceSection } from '../windows/layout.ts';
import type { Samples } from '../windows/samples.ts';
import { HOLES, STEP } from './header.ts';

/**
 * A hole is stored as three numbers: the time of the point before it, the time of the point after it, and the lost
 * time.
 */
const FROM = 0;
const TO = 1;
const LOST_MS = 2;
const HOLE_LENGTH = 3;

/** Enough for a rolling restart within one window. A further hole replaces the oldest hole. */
const HOLES_MAX = 4;

export function addHole(samples: number[], from: number, to: number, lostMs: number): void {
  if (samples[HOLES] === 1 + HOLES_MAX * HOLE_LENGTH)
    spliceSection(samples, HOLES, HOLES + 1, HOLE_LENGTH);
  spliceSection(samples, HOLES, endOfSection(samples, HOLES), 0, from, to, lostMs);
}

/** Reduces the lost time of the hole into which a late point falls. */
export function fillHole(samples: number[], time: number): void {
  for (let at = HOLES + 1; at < endOfSection(samples, HOLES); at += HOLE_LENGTH) {
    if (time <= (samples[at + FROM] as number) || time >= (samples[at + TO] as number)) continue;
    const leftMs = (samples[at + LOST_MS] as number) - (samples[STEP] as number);
    samples[at + LOST_MS] = Math.max(0, leftMs);
  }
}

/**
 * Returns where a window of `ms` begins if it ends at the point time `end`, extended by the time that was lost in
 * holes.
 */
export function edgeBeforeHoles(samples: Samples, end: number, ms: number): number {
  let edge = end - ms;
  for (let at = endOfSection(samples, HOLES) - HOLE_LENGTH; at > HOLES; at -= HOLE_LENGTH) {
    const to = samples[at + TO] as number;
    if (to > edge && to <= end) edge -= samples[at + LOST_MS] as number;
  }
  return edge;
}

/** Whether the point with this time is the first point after a hole. */
export function endsHole(samples: Samples, time: number): boolean {
  for (let at = HOLES + 1; at < endOfSection(samples, HOLES); at += HOLE_LENGTH) {
    if (samples[at + TO] === time && samples[at + LOST_MS] !== 0) return true;
  }
  return false;
}

export function dropHolesBefore(samples: number[], edge: number): void {
  while (samples[HOLES] !== 1 && (samples[HOLES + 1 + TO] as number) <= edge)
    spliceSection(samples, HOLES, HOLES + 1, HOLE_LENGTH);
}
