/** Parses durations in Graphite's syntax, which occur in `from` and in the bucket sizes of targets. */

/** Graphite recognizes a unit by its first letters. */
const UNIT_SECONDS = {
  s: 1,
  min: 60,
  h: 3_600,
  d: 86_400,
  w: 604_800,
  mon: 2_592_000,
  y: 31_536_000,
} as const;

/** Returns the milliseconds of a duration such as `5min`, or 0 for any other string. */
export function spanMsOf(span: string): number {
  const [, count, unit] = /^(\d+)(s|min|h|d|w|mon|y)[a-z]*$/.exec(span) ?? [];
  if (unit === undefined) return 0;
  return Number(count) * UNIT_SECONDS[unit as keyof typeof UNIT_SECONDS] * 1_000;
}

/**
 * Returns the longest duration in the targets that call `summarize`, `smartSummarize` or `hitcount`, or 0 if there is
 * none.
 */
export function longestBucketMs(targets: readonly string[]): number {
  return targets
    .filter((target) => /\b(?:summarize|smartSummarize|hitcount)\s*\(/.test(target))
    .flatMap((target) => [...target.matchAll(/["'](\d+[a-z]+)["']/g)])
    .reduce((longestMs, [, span = '']) => Math.max(longestMs, spanMsOf(span)), 0);
}
