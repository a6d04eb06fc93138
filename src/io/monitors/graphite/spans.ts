/** Spans of time in Graphite's syntax: in `from`, and in targets that ask for buckets. */

/** Graphite knows a unit by its first letters. */
const UNIT_SECONDS = {
  s: 1,
  min: 60,
  h: 3_600,
  d: 86_400,
  w: 604_800,
  mon: 2_592_000,
  y: 31_536_000,
} as const;

/** The milliseconds of a span such as `5min`; 0 for any other text. */
export function spanMsOf(span: string): number {
  const [, count, unit] = /^(\d+)(s|min|h|d|w|mon|y)[a-z]*$/.exec(span) ?? [];
  if (unit === undefined) return 0;
  return Number(count) * UNIT_SECONDS[unit as keyof typeof UNIT_SECONDS] * 1_000;
}

/** The longest span in the targets that call `summarize`, `smartSummarize` or `hitcount`; 0 without such a target. */
export function longestBucketMs(targets: readonly string[]): number {
  return targets
    .filter((target) => /\b(?:summarize|smartSummarize|hitcount)\s*\(/.test(target))
    .flatMap((target) => [...target.matchAll(/["'](\d+[a-z]+)["']/g)])
    .reduce((longestMs, [, span = '']) => Math.max(longestMs, spanMsOf(span)), 0);
}
