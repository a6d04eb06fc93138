/** Chooses the series and the thresholds for the graph of some alerts. */

import { GRAPH_SERIES_MAX } from '#base/lib/graph/graph.ts';
import { keepsUnit, linesOf, type Line } from '#base/lib/graph/thresholds.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import {
  checkOfAlert,
  isPlain,
  levelsOf,
  type AnyCheck,
} from '#views/conditions/check-of-alert.ts';
import type { EvaluationAnswer } from '../../api/evaluations.ts';
import type { IncidentGraph } from '../../api/incident-graph.ts';
import { limitsOf } from './formula-text.ts';

/** An alert that a check has raised. A pushed alert must not pass for one, because its sender chooses its labels. */
export interface CheckAlert {
  readonly config: Config | undefined;
  readonly labels: Labels;
  /** The value with which the alert fired; null if it is unknown. */
  readonly value: number | null;
  /** The inputs of an expression check, with their readings. Without them, a check with named inputs has no graph. */
  readonly inputs: EvaluationAnswer['inputs'] | undefined;
}

export interface GraphContent extends Pick<
  IncidentGraph,
  'check' | 'hasMoreSeries' | 'lines' | 'series'
> {
  /** How long before the first firing the graph must begin, to show the values before the breach. */
  readonly leadMs: number;
}

/** The graph begins this long before the breach. */
const BEFORE_BREACH_MS = 15 * MINUTE_MS;

/**
 * Returns the series of the first check among `alerts`, or null if no alert has a series. The series of other checks are
 * left out, because they have other units.
 */
export function graphContentOf(alerts: Iterable<CheckAlert>): GraphContent | null {
  const values = new Map<string, number | null>();
  const lines = new Map<string, Line>();
  let first: AnyCheck | undefined;
  let hasMoreSeries = false;
  for (const alert of alerts) {
    const check = checkOfAlert(alert.config, alert.labels)?.check;
    if (check === undefined || check.name !== (first ?? check).name) continue;
    for (const { name, value } of seriesOf(check, alert)) {
      if (values.size < GRAPH_SERIES_MAX && !values.has(name)) values.set(name, value);
      if (values.has(name)) for (const line of linesOfCheck(check)) lines.set(line.title, line);
      else hasMoreSeries = true;
      first ??= check;
    }
    hasMoreSeries ||= alert.inputs?.some((each) => each.series > each.readings.length) === true;
  }
  if (first === undefined) return null;
  const waitedMs = first.forMs + (isPlain(first) ? first.condition.missingMs : 0);
  return {
    check: first.name,
    series: Array.from(values, ([name, value]) => ({ name, value })),
    hasMoreSeries,
    lines: [...lines.values()],
    leadMs: Math.min(DAY_MS, waitedMs + BEFORE_BREACH_MS),
  };
}

function seriesOf(check: AnyCheck, { inputs, labels, value }: CheckAlert): IncidentGraph['series'] {
  if (inputs !== undefined)
    return inputs.flatMap(({ readings }) =>
      readings.map((each) => ({ name: each.series, value: each.isStale ? null : each.value })),
    );
  if (!isPlain(check) && check.isNamed) return [];
  const isReading = isPlain(check) && check.condition.kind !== 'missing';
  return [{ name: labelValue(labels, 'series'), value: isReading ? value : null }];
}

/** Returns the thresholds of a check, unless they apply to a value in another unit than the readings, such as a rate. */
function linesOfCheck(check: AnyCheck): readonly Line[] {
  if (!isPlain(check) && (check.inputs.length > 1 || !keepsUnit(check.value ?? 'series')))
    return [];
  return linesOf(
    levelsOf(check).map(({ severity, threshold }) => ({
      severity: severity ?? (labelValue(check.labels, 'severity') || null),
      limits: threshold && limitsOf(threshold),
    })),
  );
}
