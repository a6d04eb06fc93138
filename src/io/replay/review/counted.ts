/** Defines what a review counts, finds a team's own part of a firing, and joins the firings of each incident. */

import { bestAnswer } from '../incidents/combined.ts';
import type { answerOf } from '../incidents/firing.ts';

/** An incident, or one team's part of an incident. */
export interface Counted {
  readonly alertnames: readonly string[];
  /** This time decides the day and the period. */
  readonly firedAt: number;
  /** When the times to acknowledge and to resolve begin: when an alert could first page, or at a reassignment to the team. */
  readonly timedFrom: number;
  readonly answer: ReturnType<typeof answerOf>;
  /** When a person first acknowledged; null if nobody did. */
  readonly acknowledgedAt: number | null;
  /** The person who first acknowledged. With `acknowledgedAt`, it identifies the answer. */
  readonly acknowledgedBy: string | null;
  /** Null if an alert still fires or has expired, or if the end is unknown. */
  readonly resolvedAt: number | null;
  /** Whether each alert has recovered by itself. */
  readonly hasRecovered: boolean;
  readonly hasExpired: boolean;
  /** Whether there was any answer. Unlike `answer`, this field includes the answers of other teams. */
  readonly hasAnyAnswer: boolean;
}

/** The start and the end of a whole incident. They are the same for each of its teams. */
export type Span = Pick<Counted, 'firedAt' | 'hasExpired' | 'hasRecovered' | 'resolvedAt'>;

export interface CountedFiring extends Omit<Counted, keyof Span> {
  /** All firings of an incident have the same object. */
  readonly incident: Span;
  readonly isUrgent: boolean;
  readonly dips: number;
  /** The policies, by the names that they had then, each with its team. */
  readonly policies: readonly { readonly name: string; readonly team: string | undefined }[];
  readonly teams: readonly string[];
  /** The teams that had the firing without a reassignment. */
  readonly firstTeams: readonly string[];
  /** The reassignments, oldest first, each with the receiving team and the first acknowledgement that followed. */
  readonly reassignments: readonly {
    readonly at: number;
    readonly team: string | undefined;
    readonly acknowledgedAt: number | null;
  }[];
}

/**
 * Returns the firing with the team's own answer. That is the first acknowledgement while the team had the firing, or
 * else the reassignment with which the team passed the firing on.
 */
export function firingOfTeam(firing: CountedFiring, team: string): CountedFiring {
  const { answer, firstTeams, reassignments } = firing;
  const position = firstTeams.includes(team)
    ? -1
    : reassignments.findIndex((each) => each.team === team);
  const received = reassignments[position];
  if (reassignments.length === 0 || (received === undefined && answer === 'held')) return firing;
  const passedOn = reassignments.slice(position + 1).find((each) => each.team !== team);
  const acknowledged = (received === undefined ? [firing] : reassignments.slice(position)).find(
    ({ acknowledgedAt }) => acknowledgedAt !== null,
  );
  const answeredAt = Math.min(acknowledged?.acknowledgedAt ?? Infinity, passedOn?.at ?? Infinity);
  const isAnswered = answeredAt < Infinity;
  return {
    ...firing,
    ...(received !== undefined && { timedFrom: received.at }),
    answer: isAnswered ? 'acknowledged' : 'unanswered',
    acknowledgedAt: isAnswered ? answeredAt : null,
    hasAnyAnswer: firing.hasAnyAnswer || isAnswered,
  };
}

/** Joins the firings of each incident. For a team, pass only its own firings, so that only its own answers count. */
export function joinedByIncident(firings: readonly CountedFiring[]): readonly Counted[] {
  return [...Map.groupBy(firings, ({ incident }) => incident)].map(([span, members]) => {
    const answer = bestAnswer(members.map((each) => each.answer));
    const [first] = members
      .filter((each) => each.answer === answer)
      .sort((a, b) => (a.acknowledgedAt ?? 0) - (b.acknowledgedAt ?? 0));
    // Nobody is asked to acknowledge a silenced or a held alert, so such an alert does not start the clock of an answer.
    const timed =
      answer === 'acknowledged'
        ? members.filter((each) => each === first || (each.isUrgent && each.answer !== 'held'))
        : members;
    return {
      alertnames: [...new Set(members.flatMap(({ alertnames }) => alertnames))],
      timedFrom: timed.reduce((earliest, each) => Math.min(earliest, each.timedFrom), Infinity),
      answer,
      hasAnyAnswer: members.some(({ hasAnyAnswer }) => hasAnyAnswer),
      acknowledgedAt: first?.acknowledgedAt ?? null,
      acknowledgedBy: first?.acknowledgedBy ?? null,
      ...span,
    };
  });
}
