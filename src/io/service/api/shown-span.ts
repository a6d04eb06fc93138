/** Measures the durations of an incident in one way, for its row, its page and its postmortem. This file runs in the browser too. */

/** Returns the milliseconds between two times, without their fractions of a second, so that the result agrees with the shown times. */
export function shownMsBetween(from: string, to: string): number {
  const second = (at: string): number => Math.floor(Date.parse(at) / 1_000) * 1_000;
  return Math.max(0, second(to) - second(from));
}

/** Says how long an acknowledgement at the time `at` took, as in `after 12m`. The time in which the alerts were muted does not count. */
export function answerDelayText(
  { startedAt, timedFrom }: { readonly startedAt: string; readonly timedFrom: string | null },
  at: string,
  spanText: (ms: number) => string,
): string {
  if (timedFrom === startedAt) return `after ${spanText(shownMsBetween(startedAt, at))}`;
  if (timedFrom === null || at < timedFrom) return 'before any page was due';
  return `${spanText(shownMsBetween(timedFrom, at))} after the muting had ended`;
}
