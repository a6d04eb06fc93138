/** Combines the firings of an incident, so that a list can show the incident as it shows one firing. */

import { labelPairs, labelsFrom, labelValue, type Labels } from '#commands/labels.ts';
import { answerOf, type Firing } from './firing.ts';
import type { Incident } from './incident.ts';

type Answer = ReturnType<typeof answerOf>;

/** Returns the answer to an incident, from the answers to its firings. One acknowledgement answers the whole incident. */
export function bestAnswer(answers: readonly Answer[]): Answer {
  if (answers.includes('acknowledged')) return 'acknowledged';
  return answers.includes('held') ? 'held' : 'unanswered';
}

/** Returns how an incident was answered. */
export function answerToIncident({ firings }: Incident): Pick<Firing, 'acknowledged' | 'isHeld'> {
  const answer = bestAnswer(firings.map(answerOf));
  const [acknowledged = null] = firings
    .flatMap((firing) => (answerOf(firing) === answer && firing.acknowledged) || [])
    .sort((a, b) => a.at - b.at);
  return { acknowledged, isHeld: answer === 'held' };
}

/** Returns the first firing of an incident, with the end, the answer, the pages and the notes of the whole incident. */
export function combinedFiring(incident: Incident): Firing {
  const { end, firings, first, isCarried } = incident;
  const endOf = (firing: Firing): number => firing.end?.at ?? Number.MAX_SAFE_INTEGER;
  const owned = firings.filter(({ lastOwner }) => lastOwner !== null);
  // A note on a storm is stored with each of its alerts.
  const notes = new Map(
    firings
      .flatMap((firing) => firing.notes)
      .map((note) => [JSON.stringify([note.at, note.author, note.text]), note]),
  );
  return {
    ...first,
    ...answerToIncident(incident),
    isCarried,
    end,
    dips: firings.reduce((sum, { dips }) => sum + dips, 0),
    policies: [...new Set(firings.flatMap(({ policies }) => policies))],
    isUrgent: firings.some(({ isUrgent }) => isUrgent),
    lastOwner: owned.sort((a, b) => endOf(a) - endOf(b)).at(-1)?.lastOwner ?? null,
    pages: [...new Set(firings.flatMap(({ pages }) => pages))].sort((a, b) => a.at - b.at),
    notes: [...notes.values()].sort((a, b) => a.at - b.at),
  };
}

/** Returns the labels that all alerts of an incident have. */
export function commonLabels({ firings, first }: Incident): Labels {
  return labelsFrom(
    [...labelPairs(first.labels)].filter(([name, value]) =>
      firings.every(({ labels }) => labelValue(labels, name) === value),
    ),
  );
}
