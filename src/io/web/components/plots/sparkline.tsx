/**
 * Small inline plots, drawn as SVG without a library. They are hidden from screen readers, because the text next to
 * them has the same information.
 */

import type { Line } from '#base/lib/graph/thresholds.ts';
import type { Points } from '#service/api/watched.ts';

const WIDTH = 160;
const HEIGHT = 36;
const EDGE = 3;

/** Returns a function that maps the range of `values` to 0…1. */
function scaleOf(values: readonly number[]): (value: number) => number {
  const least = Math.min(...values);
  const greatest = Math.max(...values);
  // Halve the values first, because the difference of two large numbers can overflow.
  return (value) =>
    least === greatest ? 0.5 : (value / 2 - least / 2) / (greatest / 2 - least / 2);
}

interface SparklineProps {
  readonly points: Points;
  readonly lines?: readonly Line[];
  /** The time at the right edge, in epoch milliseconds. The line of a series that has stopped ends before the edge. */
  readonly to: number;
}

export function Sparkline({ points: { at, values }, lines = [], to }: SparklineProps) {
  const lastAt = at.at(-1);
  const last = values.at(-1);
  if (lastAt === undefined || last === undefined) return null;
  const limits = lines.filter(({ tone }) => tone !== 'good');
  const across = scaleOf([at[0] ?? lastAt, Math.max(to, lastAt)]);
  const up = scaleOf([...values, ...limits.map(({ value }) => value)]);
  const x = (ms: number): string => (EDGE + across(ms) * (WIDTH - 2 * EDGE)).toFixed(1);
  const y = (value: number): string => (HEIGHT - EDGE - up(value) * (HEIGHT - 2 * EDGE)).toFixed(1);
  return (
    <svg class="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-hidden="true">
      <title>{limits.map(({ title }) => title).join(', ')}</title>
      {limits.map(({ title, tone, value }) => (
        <path key={title} class={`limit ${tone}`} d={`M0 ${y(value)}H${WIDTH}`} />
      ))}
      <polyline points={at.map((ms, index) => `${x(ms)},${y(values[index] ?? last)}`).join(' ')} />
      <circle cx={x(lastAt)} cy={y(last)} r="2.5" />
    </svg>
  );
}

/**
 * Shows a computed value as a bar between its thresholds. The log records only readings, so a computed value has no
 * history to plot.
 */
export function Gauge({
  value,
  lines,
}: {
  readonly value: number;
  readonly lines: readonly Line[];
}) {
  const limits = lines.filter(({ tone }) => tone !== 'good');
  if (limits.length === 0) return null;
  const across = scaleOf([0, value, ...limits.map((limit) => limit.value * 1.2)]);
  const x = (of: number): string => (EDGE + across(of) * (WIDTH - 2 * EDGE)).toFixed(1);
  return (
    <svg class="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-hidden="true">
      <title>{limits.map(({ title }) => title).join(', ')}</title>
      <path class="track" d={`M${EDGE} 18H${WIDTH - EDGE}`} />
      <path class="filled" d={`M${x(0)} 18H${x(value)}`} />
      {limits.map((limit) => (
        <path key={limit.title} class={`tick ${limit.tone}`} d={`M${x(limit.value)} 9V27`} />
      ))}
    </svg>
  );
}
