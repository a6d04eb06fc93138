/** Takes a person who leaves without a successor out of the turns of a schedule, so that the other people move up. */

import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';
import {
  isEmptyTurn,
  peopleOfTurn,
  type OnCallSchedule,
  type Rotation,
  type Turn,
} from '#commands/on-call/schedules.ts';
import { latestLocalTime } from '#fold/alerting/on-call/schedules/local-times.ts';
import { peopleOfShift, shiftNumber } from '#fold/alerting/on-call/schedules/schedules.ts';

/** Removes one person from the rotations of a configuration, at the wall-clock time `now`. */
export class TurnsWithout {
  readonly #leaver: string;
  readonly #now: number;
  readonly #schedules: readonly OnCallSchedule[];

  constructor(leaver: string, { schedules = [] }: Config, now: number) {
    this.#leaver = leaver;
    this.#now = now;
    this.#schedules = schedules.filter(({ rotations }) =>
      rotations.some(({ people }) => people.flat().includes(leaver)),
    );
  }

  /** Returns the new turns of each rotation of a schedule. Null stands for a rotation that would get a gap. */
  of(name: string): readonly (readonly Turn[] | null)[] {
    const schedule = this.#schedules.find((each) => each.name === name);
    return schedule?.rotations.map((each) => this.#turnsOf(each, schedule)) ?? [];
  }

  #turnsOf(rotation: Rotation, schedule: OnCallSchedule): readonly Turn[] | null {
    const { end, people, start } = rotation;
    const isOwn = (turn: Turn): boolean => peopleOfTurn(turn).join('\n') === this.#leaver;
    const turns = people.map((turn) =>
      typeof turn === 'string' || isOwn(turn) ? turn : turn.filter((each) => each !== this.#leaver),
    );
    if (!turns.some(isOwn)) return turns;
    const shown = Math.max(start, latestLocalTime(this.#now, schedule.zone, localTimeIn));
    if (shown >= (end ?? Infinity)) return turns.map((turn) => (isOwn(turn) ? [] : turn));
    // Another rotation usually fills the empty turns. With one turn less, the two rotations would no longer fit together.
    if (turns.every(isOwn) || turns.some(isEmptyTurn)) return null;
    const number = shiftNumber(rotation, shown);
    const fromNow = rotated(turns, number);
    const remaining = fromNow.filter((turn) => !isOwn(turn));
    const running = isOwn(fromNow[0] ?? []) ? this.#freeTurn(remaining, schedule, shown) : 0;
    // Turns are counted from the rotation's start, so the running turn must get the position of the running shift.
    return rotated(remaining, running - number);
  }

  /**
   * Returns the position of the turn that takes the leaver's running shift: the next turn, unless its people are on call
   * in another of the leaver's schedules. Otherwise a backup who moves up would be their own backup in every later shift.
   */
  #freeTurn(turns: readonly Turn[], own: OnCallSchedule, shown: number): number {
    const onCall = this.#schedules
      .flatMap((each) => (each === own ? [] : each.rotations))
      .filter(({ end, start }) => start <= shown && shown < (end ?? Infinity))
      .flatMap((each) => peopleOfShift(each, shiftNumber(each, shown)));
    const isFree = (turn: Turn): boolean =>
      !peopleOfTurn(turn).some((each) => onCall.includes(each));
    // With the last turn in the running shift, the next turn still gets the next shift.
    return isFree(turns[0] ?? []) ? 0 : Math.max(0, turns.findLastIndex(isFree));
  }
}

/** Returns the items beginning at `position`, which may be negative or beyond the end of the list. */
function rotated<Item>(items: readonly Item[], position: number): readonly Item[] {
  const first = position % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}
