/**
 * Parses the `metric` of an alert's criterion. It is either a Graphite query with functions, or a pattern with an
 * optional data view such as `:max`.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { normalizeDots } from '#commands/input/series-path.ts';
import { globProblem } from '#state/match/glob.ts';

export interface Metric {
  /** The series pattern, or null for a query with functions, which only Graphite can evaluate. */
  readonly pattern: string | null;
  /** Returns the check expression for the metric's value, given the name of its input. */
  readonly valueOf: (input: string) => string;
}

/**
 * The expression for each data view. A view aggregates over 30 seconds. The default, `avg`, uses each reading directly,
 * so that ordinary alerts need not wait for a window.
 */
const VIEWS = new Map<string, Metric['valueOf']>([
  ['avg', (input) => input],
  ['min', (input) => `min(${input}, 30s)`],
  ['max', (input) => `max(${input}, 30s)`],
  ['sum', (input) => `sum(${input}, 30s)`],
  ['obvs', (input) => `count(${input}, 30s)`],
  ['sumrate', (input) => `sum(${input}, 30s) / 30`],
  ['obvsrate', (input) => `count(${input}, 30s) / 30`],
]);

export function readMetric(metric: string): Parsed<Metric> {
  if (metric.includes('(')) return good({ pattern: null, valueOf: (input) => input });
  const suffix = /:(\w+)$/.exec(metric)?.[1] ?? '';
  if (/^\d+pct$/.test(suffix)) return bad('percentiles are not supported as a data view');
  const view = VIEWS.get(suffix);
  const pattern = normalizeDots(view === undefined ? metric : metric.slice(0, -suffix.length - 1));
  const problem = globProblem(pattern);
  if (problem !== null) return bad(`is not a metric name or pattern: ${problem}`);
  return good({ pattern, valueOf: view ?? ((input) => input) });
}
