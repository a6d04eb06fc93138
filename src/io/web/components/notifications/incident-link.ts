/** Builds the links to the page of an incident. Any minute in which one of its alerts fired opens the incident. */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import { INCIDENT_LABEL, incidentAddress } from '#base/lib/text/incident-id.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { linkTo } from '../../core/router.ts';
import { now } from '../../core/time.ts';

/** Returns the link to the incident in which an alert fired at the time `at`, in epoch milliseconds. */
export function incidentLinkAt(at: number, fingerprint: string): string {
  return linkTo(['incidents', incidentAddress(at, fingerprint)]);
}

/** Returns the link to the incident of a firing alert. A page that has added a responder names its incident in a label. */
export function incidentLinkOfAlert(alert: AlertAnswer): string {
  const { fingerprint, labels, startsAt, updatedAt } = alert;
  const named = isPageByHand(labels) && labels[INCIDENT_LABEL];
  if (named) return linkTo(['incidents', named]);
  // A sender whose clock is ahead gives a start in the future. The time of the last update comes from the node's clock.
  const firedAt = Math.min(Date.parse(startsAt), Date.parse(updatedAt));
  // The browser's clock may be behind, and then shows a time before the alert fired.
  return incidentLinkAt(Math.max(now.peek(), firedAt), fingerprint);
}
