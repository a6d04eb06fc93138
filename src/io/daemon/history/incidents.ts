/** Answers `GET /history/incidents` from the journal. */

import { parseSearchTerms } from '../../replay/incidents/search-terms.ts';
import { searchIncidents } from '../../replay/incidents/search.ts';
import type { Recording } from '../../replay/recording/recording.ts';
import type { Work } from './event-queries.ts';
import { refused } from './past.ts';

export async function incidents(
  recording: Recording,
  { asked, query, range }: Work,
): Promise<Response> {
  const terms = parseSearchTerms(query);
  if (!terms.ok) return refused(400, `${terms.message} (hint: ${terms.hint})`);
  const question = { range, isQuick: true, onProgress: asked.onProgress };
  return Response.json((await searchIncidents(recording, terms.value, question)).found);
}
