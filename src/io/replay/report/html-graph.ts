/** Renders the graph of an incident as a section of its HTML report. */

import { localTimeText } from '#base/lib/graph/axes.ts';
import { drawGraph, PHONE_WIDTH } from '#base/lib/graph/graph.ts';
import { GRAPH_STYLE, svgMarkup } from '#base/lib/graph/markup.ts';
import { graphRemarks } from '#base/lib/graph/remarks.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import { html as markup, type Markup } from '#base/template/markup.ts';
import type { IncidentGraph } from '#service/api/incident-graph.ts';
import type { GraphReadings } from '../incidents/graph.ts';

/** A report has no script that could measure the screen. So it has two drawings, and its style sheet shows one of them. */
const WIDTHS = { narrow: PHONE_WIDTH, wide: 720 } as const;

export const GRAPH_SECTION_STYLE = `${GRAPH_STYLE}#graph .narrow { display: none; }
@media screen and (max-width: 800px) { #graph .narrow { display: block; } #graph .wide { display: none; } }
`;

export function graphSection(
  graph: IncidentGraph,
  readings: GraphReadings,
  zoneName: string,
): Markup {
  const { check, endedAt, firedAt, keptFrom, lines } = graph;
  const zone = { name: zoneName, offsetAt: (at: number): number => offsetAt(at, zoneName) };
  const to = endedAt === null ? null : Date.parse(endedAt);
  const span = { from: Date.parse(firedAt), to, title: 'fired' };
  const hasReadings = readings.series.some(({ at }) => at.length > 0);
  const drawings = Object.entries(hasReadings ? WIDTHS : {}).map(
    ([name, width]) =>
      markup`<div class="${name}">${svgMarkup(drawGraph({ ...readings, lines, span, width, zone }))}</div>`,
  );
  const inZone = { keptFrom: keptFrom && localTimeText(Date.parse(keptFrom), zone.offsetAt) };
  const remarks = [...graphRemarks({ ...graph, ...inZone }, hasReadings), ...readings.damages].map(
    (text) => markup`<p class="soft">${text}</p>`,
  );
  return markup`<section id="graph"><h2>Readings of <bdi>${check}</bdi></h2>${drawings}${remarks}</section>`;
}
