/** Answers `GET /history/incidents/{id}` from the journal. */

import { openIncident } from '#replay/incident-document/open.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { Work } from './event-queries.ts';

/** The body of a 404 has the sentence and its code. The HTTP server gives it the form that the client accepts. */
export async function incident(recording: Recording, { asked, query }: Work): Promise<Response> {
  const reading = { isQuick: true, onProgress: asked.onProgress };
  const opened = await openIncident(recording, query.get('id') ?? '', reading);
  return Response.json(opened, { status: 'code' in opened ? 404 : 200 });
}
