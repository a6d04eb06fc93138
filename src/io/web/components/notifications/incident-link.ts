/** Builds the link from an incident to its own timeline. */

import type { IncidentAnswer } from '#service/api/incidents.ts';
import { linkTo } from '../../core/router.ts';

/** If the end of an incident is not known, its timeline covers this long a time. */
const UNKNOWN_DURATION_MS = 86_400_000;

/** An incident that goes on has no page of its own, so its link opens the alert. */
export function incidentLink({ endedAt, ending, fingerprint, startedAt }: IncidentAnswer): string {
  if (ending === null) return linkTo(['alerts', fingerprint]);
  const to = endedAt ?? new Date(Date.parse(startedAt) + UNKNOWN_DURATION_MS).toISOString();
  return linkTo(['alerts', fingerprint], { from: startedAt, to });
}
