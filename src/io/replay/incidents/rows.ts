/** Turns a firing or an incident into a row of a list, as the API has it. */

import { timeText } from '#base/lib/time/time-text.ts';
import { labelPairs } from '#commands/labels.ts';
import type { IncidentAnswer, IncidentRow } from '#service/api/incidents.ts';
import { combinedFiring, commonLabels } from './combined.ts';
import { answerOf, endingOf, textsOf, type Firing, type FiringNote } from './firing.ts';
import { addressOf, idOf, type Incident } from './incident.ts';
import { Members } from './members.ts';
import { incidentTitle } from './title.ts';

/** The most pages and notes of one row. */
const LISTED = { pages: 100, notes: 20 } as const;

export function incidentRow(incident: Incident): IncidentRow {
  const combined = combinedFiring(incident);
  const members = new Members(incident);
  return {
    id: idOf(incident),
    address: addressOf(incident),
    ...firingRow(combined),
    labels: Object.fromEntries(labelPairs(commonLabels(incident))),
    title: incidentTitle(incident, members),
    alertCount: members.all.length,
    firingCount: incident.firingCount + combined.dips,
  };
}

export function firingRow(firing: Firing): IncidentAnswer {
  const { acknowledged, dips, end, fingerprint, isCarried, isUrgent, lastOwner } = firing;
  const { labels, notes, pages, policies, startedAt } = firing;
  return {
    fingerprint,
    labels: Object.fromEntries(labelPairs(labels)),
    ...textsOf(firing),
    startedAt: timeText(startedAt),
    isCarried,
    ...endJson(end),
    dips,
    policies,
    isUrgent,
    answer: answerOf(firing),
    acknowledged: answerJson(acknowledged),
    lastOwner,
    pages: pages.slice(0, LISTED.pages).map(({ at, person, result }) => ({
      at: timeText(at),
      person,
      result: result === 'delivered' ? result : 'unconfirmed',
    })),
    notes: notes.slice(-LISTED.notes).map(noteJson),
  };
}

export function endJson(end: Firing['end']): Pick<IncidentAnswer, 'endedAt' | 'ending'> {
  return {
    endedAt: end === null || end.cause === 'unknown' ? null : timeText(end.at),
    ending: end && endingOf(end.cause),
  };
}

export function answerJson(answer: Firing['acknowledged']): IncidentAnswer['acknowledged'] {
  return answer && { at: timeText(answer.at), by: answer.by };
}

export function noteJson({ at, author, text }: FiringNote): IncidentAnswer['notes'][number] {
  return { at: timeText(at), author, text };
}
