/** Combines the firings of an incident, so that a list can show the incident as it shows one firing. */

import { labelPairs, labelsFrom, labelValue, type Labels } from '#commands/labels.ts';
import { answerOf, type Firing, type FiringNote } from './firing.ts';
import type { Incident } from './incident.ts';

/** A person's equal notes within this time are one note. A client may write to the alerts of a storm in several requests. */
const SAME_NOTE_MS = 60_000;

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
  const endTimeOf = (firing: Firing): number => firing.end?.at ?? Number.MAX_SAFE_INTEGER;
  const owned = firings.filter(({ lastOwner }) => lastOwner !== null);
  return {
    ...first,
    ...answerToIncident(incident),
    isCarried,
    end,
    dips: firings.reduce((sum, { dips }) => sum + dips, 0),
    policies: [...new Set(firings.flatMap(({ policies }) => policies))],
    isUrgent: firings.some(({ isUrgent }) => isUrgent),
    lastOwner: owned.sort((a, b) => endTimeOf(a) - endTimeOf(b)).at(-1)?.lastOwner ?? null,
    pages: [...new Set(firings.flatMap(({ pages }) => pages))].sort((a, b) => a.at - b.at),
    notes: distinctNotes(firings),
  };
}

/** Returns a firing with the pages and the notes of its incident's responders too. */
export function withResponders(firing: Firing, { responders }: Incident): Firing {
  if (responders.length === 0) return firing;
  const all = [firing, ...responders];
  const pages = all.flatMap((each) => each.pages).sort((a, b) => a.at - b.at);
  return { ...firing, pages, notes: distinctNotes(all) };
}

/** Returns the notes of some firings, oldest first. A note on several alerts appears once. */
export function distinctNotes(firings: readonly Firing[]): FiringNote[] {
  const lastAt = new Map<string, number>();
  return firings
    .flatMap(({ notes }) => notes)
    .sort((a, b) => a.at - b.at)
    .filter(({ at, author, text }) => {
      const key = `${author}\n${text}`;
      const isNew = at - (lastAt.get(key) ?? -Infinity) > SAME_NOTE_MS;
      lastAt.set(key, at);
      return isNew;
    });
}

/** Returns the labels that all alerts of an incident have. */
export function commonLabels({ firings, first }: Incident): Labels {
  return labelsFrom(
    [...labelPairs(first.labels)].filter(([name, value]) =>
      firings.every(({ labels }) => labelValue(labels, name) === value),
    ),
  );
}
