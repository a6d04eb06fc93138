/** Opens an incident by its id, or says why there is no such incident. The route, `tocsin report` and `tocsin explain` use it. */

import { INCIDENT_ID_HINT, parseIncidentAddress } from '#base/lib/text/incident-id.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import type { ProblemCode } from '#service/api/problems.ts';
import type { Incident } from '../incidents/incident.ts';
import { findIncident } from '../incidents/lookup.ts';
import type { Reading } from '../incidents/read-incidents.ts';
import { withJournal } from '../reader/plan.ts';
import type { Recording } from '../recording/recording.ts';
import type { Unknown } from '../recording/unknown.ts';
import { unknownText } from '../timeline/unknown-events.ts';
import { incidentDocument } from './document.ts';

interface MissingIncident {
  readonly code: Extract<ProblemCode, `incident-${string}`>;
  readonly detail: string;
}

export async function openIncident(
  recording: Recording,
  id: string,
  asked: Reading,
): Promise<IncidentDocument | MissingIncident> {
  const reading = await withJournal(recording, asked);
  const incident = await incidentById(recording, id, reading);
  return 'code' in incident ? incident : incidentDocument(recording, incident, reading);
}

export async function incidentById(
  recording: Recording,
  id: string,
  reading: Reading,
): Promise<Incident | MissingIncident> {
  const address = parseIncidentAddress(id);
  if (address === null) {
    const detail = `"${oneLine(id)}" is not the id of an incident: ${INCIDENT_ID_HINT}`;
    return { code: 'incident-id-malformed', detail };
  }
  const found = await findIncident(recording, address, reading);
  if (found.incident !== null) return found.incident;
  const lacking = found.unknown.find(({ cause }) => cause !== 'after the log');
  if (lacking !== undefined)
    return { code: 'incident-not-recorded', detail: lackText(id, lacking) };
  const minute = `${timeText(address.at).slice(0, 16).replace('T', ' ')} UTC`;
  return {
    code: 'incident-unknown',
    detail: `there is no incident ${id}: the alert ${address.fingerprint} did not fire at ${minute}. Check the id, or search the list of incidents`,
  };
}

function lackText(id: string, part: Unknown): string {
  if (part.cause === 'before the log' || part.cause === 'before the journal')
    return `the incident ${id} is older than this member's history, which begins at ${timeText(part.toAt + 1)}. Ask another member, or run tocsin report on an older backup`;
  return `this member's history lacks the time of the incident ${id} (${unknownText(part)}). Ask another member, or try again later`;
}
