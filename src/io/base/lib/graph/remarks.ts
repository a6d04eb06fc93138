/** Words what the graph of an incident leaves out, for the incident's page and for its report. */

import { numberText } from './numbers.ts';

interface Described {
  readonly breach: string;
  readonly keptFrom: string | null;
  readonly series: readonly { readonly name: string; readonly value: number | null }[];
  readonly hasMoreSeries: boolean;
  readonly lines: readonly unknown[];
}

/** Returns the sentences that stand below the graph, or in its place if it has no readings. Their times are in UTC. */
export function graphRemarks(graph: Described, hasReadings: boolean): readonly string[] {
  const { breach, hasMoreSeries, keptFrom, lines, series } = graph;
  const kept =
    keptFrom === null
      ? ''
      : `Readings are kept only as long as the log, 14 days by default, and the log now begins at ${keptFrom}.`;
  const values = series.map(({ name, value }) =>
    value === null ? name : `${name} fired at ${numberText(value)}`,
  );
  return [
    hasReadings ? '' : `${values.join(', ')}.`,
    // Without a line for the threshold, only this sentence says why the check fired.
    breach === '' || (hasReadings && lines.length > 0) ? '' : `${breach}.`,
    hasMoreSeries ? `Only ${series.length} of the series are shown.` : '',
    hasReadings ? kept : `There is no graph. ${kept || 'The log has no readings of that time.'}`,
  ].filter((each) => each !== '');
}
