/**
 * Runs long work, such as building notifications, in time slices. A group may have 250,000 alerts, a thousand groups
 * may be notified at once, and each alert takes microseconds to describe.
 *
 * All pending work shares one slice per turn of the event loop, round robin, however many notifications are being
 * built. If nothing else is waiting, work starts at once in the rest of the current slice.
 */

import type { Interruptible } from '#state/store/interruptible.ts';

const PART_MS = 5;

/** Works until the monotonic time `endMs`. Returns true if the work is done, and false if it needs another slice. */
type Work = (endMs: number) => boolean;

/** The work that waits for a slice. Each attempt in progress adds at most one item. */
const waiting: Work[] = [];
/** When the current slice ends. Null if no slice has begun in this turn of the event loop. */
let sharedEndMs: number | null = null;

export function runInSlices<Result>(task: Interruptible<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const work: Work = (endMs) => {
      try {
        while (performance.now() < endMs) {
          const step = task.next();
          if (step.done !== true) continue;
          resolve(step.value);
          return true;
        }
        return false;
      } catch (error) {
        reject(error);
        return true;
      }
    };
    if (waiting.length > 0 || !work(endOfPart())) waiting.push(work);
  });
}

function endOfPart(): number {
  if (sharedEndMs === null) {
    sharedEndMs = performance.now() + PART_MS;
    setImmediate(nextPart);
  }
  return sharedEndMs;
}

function nextPart(): void {
  sharedEndMs = null;
  if (waiting.length === 0) return;
  const endMs = endOfPart();
  while (performance.now() < endMs) {
    const work = waiting.shift();
    if (work === undefined) return;
    if (!work(endMs)) waiting.push(work);
  }
}

/** In one turn of the event loop, callers of {@link turnToRender} are resumed for at most this long. */
const RENDER_MS = 10;
let renderEndMs: number | null = null;

/**
 * Waits until the caller may start work that cannot yield, such as rendering a template. Each caller resumes in its own
 * task, so the time that its work takes is counted before the next caller resumes.
 */
export function turnToRender(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(function resume(): void {
      if (renderEndMs === null) {
        renderEndMs = performance.now() + RENDER_MS;
        setImmediate(() => (renderEndMs = null));
      }
      if (performance.now() < renderEndMs) resolve();
      else setImmediate(resume);
    });
  });
}
