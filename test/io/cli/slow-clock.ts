/** Makes quick work look slow to a progress bar. */

import { onTestFinished, vi } from 'vitest';

/** Lets `stepMs` pass with each call of `performance.now`, until the end of the test. */
export function slowClock(stepMs = 2_000): void {
  let now = performance.now();
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => (now += stepMs));
  onTestFinished(() => spy.mockRestore());
}
