/** Says what the graph of an incident shows, and reads its readings for a report. */

import { stepMsOf, type Graph } from '#base/lib/graph/graph.ts';
import { describeBreach } from '#base/lib/text/breach-text.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Config } from '#commands/config/config.ts';
import { labelValue } from '#commands/labels.ts';
import type { IncidentGraph } from '#service/api/incident-graph.ts';
import { graphContentOf } from '#service/queries/checks/graph-content.ts';
import { readingsOf } from '../readings/readings.ts';
import { identityOf, seriesAt } from '../readings/series-identity.ts';
import { firstTimeIn } from '../recording/first-entry.ts';
import type { Recording } from '../recording/recording.ts';
import type { Incident } from './incident.ts';
import { endJson } from './rows.ts';

/** The graph goes on for at least this long after the incident, to show the recovery. */
const AFTER_END_MS_MIN = 5 * MINUTE_MS;

/**
 * Returns null if no alert of the incident comes from a series. The incident must come from `findIncident`. If an edit has
 * changed the thresholds by the time of `lastConfig`, the graph shows the new thresholds too, and marks the former ones.
 */
export async function graphOf(
  recording: Recording,
  { firings }: Incident,
  lastConfig?: Config,
): Promise<IncidentGraph | null> {
  const content = graphContentOf(firings.flatMap(({ origin }) => origin ?? []));
  if (content === null) return null;
  const { leadMs, ...shown } = content;
  const own = firings.filter(
    ({ origin }) => origin && labelValue(origin.labels, 'alertname') === content.check,
  );
  const [first] = own;
  if (first?.origin === undefined) return null;
  const last = own.reduce((a, b) => ((b.end?.at ?? Infinity) > (a.end?.at ?? Infinity) ? b : a));
  const firedAt = first.startedAt;
  const { end } = last;
  const marginMs = end === null ? 0 : Math.round(Math.max(0, end.at - firedAt) / 5);
  const { config } = first.origin;
  const alert = { ...first.origin, annotations: first.source.annotations, resolved: true };
  const logTime = await firstTimeIn(recording, { from: recording.segments[0] ?? 1 });
  const keptFrom = logTime === null ? firedAt : recording.clock.wallTimeOf(logTime);
  const { lines } = graphContentOf([{ ...first.origin, config: lastConfig }]) ?? content;
  const former = content.lines.filter(({ title }) => lines.every((line) => line.title !== title));
  return {
    ...shown,
    lines: [...lines, ...former.map((line) => ({ ...line, title: `formerly ${line.title}` }))],
    breach: (config && describeBreach(config, alert)?.text) ?? '',
    from: timeText(firedAt - Math.max(leadMs, marginMs)),
    to: end && timeText(end.at + Math.max(AFTER_END_MS_MIN, marginMs)),
    firedAt: timeText(firedAt),
    endedAt: endJson(end).endedAt,
    keptFrom: keptFrom > firedAt ? timeText(keptFrom) : null,
  };
}

/** The readings of a graph, with a sentence for each damaged part of the log. */
export type GraphReadings = Pick<Graph, 'from' | 'series' | 'to'> & {
  readonly damages: readonly string[];
};

/** Reads the series of a graph from the log. While an alert fires, the graph ends at `knownUntil`. */
export async function readGraph(
  recording: Recording,
  graph: IncidentGraph,
  knownUntil: string,
): Promise<GraphReadings> {
  const { clock } = recording;
  const shown = { from: Date.parse(graph.from), to: Date.parse(graph.to ?? knownUntil) };
  if (Date.parse(graph.keptFrom ?? graph.from) > shown.to)
    return { ...shown, series: [], damages: [] };
  const from = clock.logTimeOf(shown.from);
  const to = clock.logTimeOf(shown.to);
  const stepMs = stepMsOf(shown.to - shown.from);
  // The recording itself lets other queries run, and stops a cancelled query.
  const onProgress = (): void => undefined;
  const options = { begins: new Map(), found: new Map(), committedIndex: 0, onProgress };
  const idOf = await seriesAt(recording, to);
  const series: Graph['series'][number][] = [];
  const allDamages: string[] = [];
  for (const { name } of graph.series) {
    const query = { series: await identityOf(recording, name, idOf(name), to), from, to, stepMs };
    const { damages, ...columns } = await readingsOf(recording, query, options);
    const at = columns.at.map((each) => clock.wallTimeOf(each + stepMs) - stepMs);
    series.push({ name, ...columns, at });
    allDamages.push(...damages);
  }
  return { ...shown, series, damages: [...new Set(allDamages)] };
}
