/**
 * Writes and reads the address of an incident: a UTC minute, and the fingerprint of an alert that fired in that minute.
 * The address of an incident's first firing is its id. Any other address of a member opens the incident too, so a message
 * can link to an incident without knowing its id.
 */

/** The label with which a page by hand names the incident that it adds a responder to. */
export const INCIDENT_LABEL = 'incident';

export const INCIDENT_ID_EXAMPLE = '20270103-0712-006a42e6c1d09b37';

/** Says how to fix a malformed id. */
export const INCIDENT_ID_HINT = `write an id such as ${INCIDENT_ID_EXAMPLE}, from tocsin incidents or from the end of the incident's link`;

export interface IncidentAddress {
  /** The start of the minute, in epoch milliseconds of the wall clock. */
  readonly at: number;
  readonly fingerprint: string;
}

export function incidentAddress(at: number, fingerprint: string): string {
  const minute = new Date(at).toISOString().slice(0, 16);
  return `${minute.replaceAll(/[-:]/g, '').replace('T', '-')}-${fingerprint}`;
}

/** Whether a text is meant as an id, even if it is cut or mistyped. No time begins in this way. */
export function beginsLikeIncidentId(text: string): boolean {
  return /^\d{8}-/.test(text);
}

/** Returns null if the text has another form, or names a minute that does not exist. */
export function parseIncidentAddress(text: string): IncidentAddress | null {
  const [, year, month, day, hour, minute, fingerprint] =
    /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)-([\da-f]{16})$/.exec(text) ?? [];
  const at = Date.parse(`${year}-${month}-${day}T${hour}:${minute}Z`);
  if (fingerprint === undefined || Number.isNaN(at)) return null;
  return incidentAddress(at, fingerprint) === text ? { at, fingerprint } : null;
}

/** Returns the id at the end of the link to an incident's page. Any other text is returned as it is. */
export function idInLink(text: string): string {
  return /\/incidents\/([^/?#]*)/.exec(text)?.[1] ?? text;
}
