/** Turns an incident into a row of a list, as the API has it. */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { labelPairs } from '#commands/labels.ts';
import { noteStatementOf } from '#commands/on-call/acks.ts';
import type { IncidentRow } from '#service/api/incidents.ts';
import { combinedFiring, commonLabels, withResponders } from './combined.ts';
import { answerOf, endingOf, textsOf, type Firing, type FiringNote } from './firing.ts';
import { addressOf, idOf, type Incident } from './incident.ts';
import { Members } from './members.ts';
import { incidentTitle } from './title.ts';

/** The most pages and notes of one row. */
const LISTED = { pages: 100, notes: 20 } as const;

export function incidentRow(incident: Incident): IncidentRow {
  const combined = withResponders(combinedFiring(incident), incident);
  const members = new Members(incident);
  const { acknowledged, dips, end, fingerprint, isCarried, isUrgent, lastOwner } = combined;
  const { notes, pages, policies, startedAt } = combined;
  return {
    id: idOf(incident),
    address: addressOf(incident),
    fingerprint,
    labels: Object.fromEntries(labelPairs(commonLabels(incident))),
    ...textsOf(combined),
    title: incidentTitle(incident, members),
    startedAt: timeText(startedAt),
    timedFrom: timeOrNull(combined.timedFrom ?? 0),
    isCarried,
    ...endJson(end),
    dips,
    policies,
    isUrgent,
    answer: answerOf(combined),
    acknowledged: answerJson(acknowledged),
    lastOwner,
    pages: pages.slice(0, LISTED.pages).map(({ at, person, result }) => ({
      at: timeText(at),
      person,
      result: result === 'delivered' ? result : 'unconfirmed',
    })),
    notes: notes.slice(-LISTED.notes).map(noteJson),
    alertCount: members.all.length,
    firingCount: incident.firings.length + dips,
  };
}

export function endJson(end: Firing['end']): Pick<IncidentRow, 'endedAt' | 'ending'> {
  return {
    endedAt: end === null || end.cause === 'unknown' ? null : timeText(end.at),
    ending: end && endingOf(end.cause),
  };
}

export function answerJson(answer: Firing['acknowledged']): IncidentRow['acknowledged'] {
  return answer && { at: timeText(answer.at), by: answer.by };
}

export function noteJson(note: FiringNote): IncidentRow['notes'][number] {
  return { at: timeText(note.at), ...noteStatementOf(note) };
}
