/** Recognizes and words a request for help, which is a page by hand that adds a responder to an incident. */

import { labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME, PAGE_SUMMARY_MAX } from '#commands/on-call/pages.ts';
import { INCIDENT_LABEL, parseIncidentAddress, type IncidentAddress } from './incident-id.ts';
import { oneLine } from './message-words.ts';

/** A longer title is cut, so that the request still shows in a short message, such as an SMS. */
const TITLE_MAX = 120;

/** Begins with the incident's title, so that the responder knows what the request is about. Either text may be empty. */
export function responderSummary(title: string, request: string): string {
  if (request.trim() === '') return oneLine(title, PAGE_SUMMARY_MAX);
  const both = `${oneLine(title, TITLE_MAX)}: ${request}`;
  return title === '' || both.length > PAGE_SUMMARY_MAX ? request : both;
}

/** Returns the incident that a request for help names, or null if these are not the labels of such a request. */
export function incidentOfRequest(
  labels: Labels,
): (IncidentAddress & { readonly id: string }) | null {
  if (labelValue(labels, 'alertname') !== PAGE_ALERT_NAME) return null;
  const id = labelValue(labels, INCIDENT_LABEL);
  const address = parseIncidentAddress(id);
  return address && { ...address, id };
}

/** Returns the alerts whose notes the reader of an alert needs. A request for help also has the notes of the alert that its incident is named after. */
export function notedAlertsOf({
  fingerprint,
  labels,
}: {
  readonly fingerprint: string;
  readonly labels: Labels;
}): readonly string[] {
  const incident = incidentOfRequest(labels);
  return incident === null ? [fingerprint] : [fingerprint, incident.fingerprint];
}
