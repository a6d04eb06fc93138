/**
 * Long work on notifications in parts: a group may have a quarter of a million alerts, and a thousand groups may be
 * notified at once; each alert takes some microseconds to describe.
 *
 * Promise: however many notifications are made at once, all of them together use one part between
 * two polls of the sockets, in turn. Work that fits into what is left of a part does not wait.
 */

import type { Steps } from '../../projections/store/steps.ts';

const PART_MS = 5;

/** Works until it is done, and then returns true, or until the part ends. */
type Work = (endMs: number) => boolean;

/** One for each attempt that is under way at most. */
const waiting: Work[] = [];
/** When the part ends that all share now; null until one begins. */
let sharedEndMs: number | null = null;

export function inParts<Result>(steps: Steps<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const work: Work = (endMs) => {
      try {
        while (performance.now() < endMs) {
          const step = steps.next();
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

/** How long callers of {@link turnToRender} may begin in one turn of the event loop. */
const RENDER_MS = 10;
let renderEndMs: number | null = null;

/**
 * Waits before work that cannot pause, such as a template. Each caller resumes in a task of its own, so its work is
 * done, and counted, before the next one resumes.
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
