/** Answers `GET /history/incidents` from the journal. */

import { csvBody, csvHead, csvLine } from '#base/lib/text/csv.ts';
import { incidentColumns } from '#replay/incidents/columns.ts';
import { parseSearchTerms } from '#replay/incidents/search-terms.ts';
import { searchIncidents } from '#replay/incidents/search.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { Work } from './event-queries.ts';
import { refused } from './past.ts';

/** The most unknown parts that the header names, because proxies limit the size of a header. */
const HEADER_PARTS_MAX = 5;

function unknownHeader(parts: readonly string[]): string {
  const more = parts.length - HEADER_PARTS_MAX;
  return [...parts.slice(-HEADER_PARTS_MAX), ...(more > 0 ? [`${more} earlier parts`] : [])].join(
    ' | ',
  );
}

export async function incidents(
  recording: Recording,
  { asked, query, range }: Work,
): Promise<Response> {
  const terms = parseSearchTerms(query);
  if (!terms.ok) return refused(400, `${terms.message} (hint: ${terms.hint})`);
  const question = { range, isQuick: true, onProgress: asked.onProgress };
  const { found } = await searchIncidents(recording, terms.value, question);
  if (query.get('csv') !== 'true') return Response.json(found);
  const columns = incidentColumns(terms.value.zone ?? null, true);
  const lines = [
    csvHead(columns.map(({ title }) => title)),
    ...found.incidents.map((incident) => csvLine(columns.map(({ text }) => text(incident)))),
  ];
  const headers = {
    'Content-Type': 'text/csv; charset=utf-8',
    ...(found.unknown.length > 0 && { 'Tocsin-Unknown': unknownHeader(found.unknown) }),
  };
  return new Response(csvBody(lines, query), { headers });
}
