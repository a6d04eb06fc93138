/** Follows how each person has answered an incident, and which page each answer was for. Times are epoch milliseconds. */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import type { Member } from '../incidents/members.ts';

type Answer = IncidentDocument['people'][number]['answers'][number];

export class Answers {
  /** Each person's first answer of each kind, oldest first. `dueFrom` is the time from which its alerts needed an answer. */
  readonly byPerson = new Map<string, { kind: Answer['kind']; at: number; dueFrom: number }[]>();
  readonly #dueFrom = new Map<Member, number>();

  /** Notes that an alert needs a new answer, because it has fired, has lost its acknowledgement, or was reassigned. */
  reopen(member: Member, at: number): void {
    this.#dueFrom.set(member, at);
  }

  add(kind: Answer['kind'], { at, author }: { at: number; author: string }, member: Member): void {
    if (author === '') return;
    const own = this.byPerson.get(author) ?? [];
    this.byPerson.set(author, own);
    const dueFrom = this.#dueFrom.get(member) ?? 0;
    const same = own.find((each) => each.kind === kind);
    if (same === undefined) own.push({ kind, at, dueFrom });
    else if (same.at === at) same.dueFrom = Math.min(same.dueFrom, dueFrom);
  }

  /**
   * Returns a person's answers. An answer is for the first page since its alerts needed an answer, and since the person's
   * previous answer. Without such a page, the person has answered unasked. `pageTimes` is oldest first.
   */
  of(person: string, pageTimes: readonly number[]): Answer[] {
    return (this.byPerson.get(person) ?? []).map(({ at, dueFrom, kind }, i, own) => {
      const from = Math.max(dueFrom, own[i - 1]?.at ?? 0);
      const pagedAt = pageTimes.find((time) => from <= time && time <= at) ?? 0;
      return { kind, at: timeText(at), pagedAt: timeOrNull(pagedAt) };
    });
  }
}
