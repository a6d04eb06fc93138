/** Answers `GET /history/incidents/{id}` from the journal, and finds the alerts for an action on an incident. */

import { parseIncidentAddress } from '#base/lib/text/incident-id.ts';
import { openIncident } from '#replay/incident-document/open.ts';
import { findIncident } from '#replay/incidents/lookup.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { Work } from './event-queries.ts';

/** The body of a 404 has the sentence and its code. The HTTP server gives it the form that the client accepts. */
export async function incident(recording: Recording, { asked, query }: Work): Promise<Response> {
  const reading = { isQuick: true, onProgress: asked.onProgress };
  const opened = await openIncident(recording, query.get('id') ?? '', reading);
  return Response.json(opened, { status: 'code' in opened ? 404 : 200 });
}

/** Answers with the fingerprints of the incident's alerts that still fire, or with null if the history has no such incident. */
export async function incidentAlerts(
  recording: Recording,
  { asked, query }: Work,
): Promise<Response> {
  const address = parseIncidentAddress(query.get('id') ?? '');
  const reading = { isQuick: true, onProgress: asked.onProgress };
  const found = address && (await findIncident(recording, address, reading));
  const firing = found?.incident?.firings.filter(({ end }) => end === null);
  return Response.json(firing?.map(({ fingerprint }) => fingerprint) ?? null);
}
