/** Measures the durations of an incident in one way, for its row, its page and its postmortem. This file runs in the browser too. */

/** Returns the milliseconds between two times, without their fractions of a second, so that the result agrees with the shown times. */
export function shownMsBetween(from: string, to: string): number {
  const second = (at: string): number => Math.floor(Date.parse(at) / 1_000) * 1_000;
  return Math.max(0, second(to) - second(from));
}
