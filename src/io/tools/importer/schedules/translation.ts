/** Translates the rotations of a vendor into a draft. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { TURNS_MAX } from '#commands/on-call/schedules.ts';
import type { Hours, Member, Rotation } from '../account.ts';
import { greatestDivisor, minuteOfWeek, modulo, WEEK_MINUTES, WEEK_MS } from '../calendar.ts';
import { localTimeOf, type Draft, type DraftRotation } from './draft.ts';
import { minutesOf } from './hours.ts';

/** One way to read a schedule. Vendors document little of this, so the importer tries each way. */
export interface Reading {
  /** The zone on whose clock the turns are counted. */
  readonly zone: string;
  /** Whether a turn that lies wholly outside the hours of its rotation is not counted, so that nobody loses a turn. */
  readonly skipsHiddenTurns: boolean;
  /** Returns the names of the people in each turn. It may leave out a turn. */
  readonly turnsOf: (turns: readonly (readonly Member[])[]) => Turns;
}

type Turns = DraftRotation['turns'];

/** Rotations that have ended by `now` are left out. */
export function translate(rotations: readonly Rotation[], reading: Reading, now: number): Draft {
  const chains: DraftRotation[][] = [];
  for (const rotation of rotations) {
    if (!rotation.together || chains.length === 0) chains.push([]);
    if ((rotation.to ?? Infinity) > now) chains.at(-1)?.push(...partsOf(rotation, reading, now));
  }
  return { zone: reading.zone, chains };
}

/** Returns the rotation, and before it a partial first shift, if that shift has not begun yet. */
function partsOf(rotation: Rotation, reading: Reading, now: number): readonly DraftRotation[] {
  const { zone } = reading;
  const shiftMs = rotation.turnMs;
  const minutes = rotation.hours && minutesOf(rotation.hours);
  const turns = turnsOf(rotation, reading);
  if (turns.length === 0 || !(shiftMs > 0) || minutes?.includes(1) === false) return [];
  const hours = minutes?.includes(0) === true && { hours: rotation.hours };
  const anchor = localTimeOf(rotation.firstTurnAt, zone);
  // The configuration has no times before 1970, and a turn may begin before its rotation.
  const from = Math.max(localTimeOf(rotation.from, zone), shiftMs);
  const end = rotation.to === null ? null : localTimeOf(rotation.to, zone);
  const fromTurn = (number: number): DraftRotation => {
    const first = modulo(number, turns.length);
    const turned = [...turns.slice(first), ...turns.slice(0, first)];
    return { turns: turned, start: anchor + number * shiftMs, end, shiftMs, ...hours };
  };
  const number = Math.floor((from - anchor) / shiftMs);
  const whole = fromTurn(number);
  const rest = fromTurn(number + 1);
  const firstEnd = Math.min(rest.start, end ?? Infinity);
  const partial = { ...whole, turns: whole.turns.slice(0, 1), start: from, end: firstEnd };
  const parts = whole.start === from || rotation.from <= now ? [whole] : [partial, rest];
  return parts.filter((part) => part.start < (part.end ?? Infinity));
}

function turnsOf(rotation: Rotation, reading: Reading): Turns {
  const turns = reading.turnsOf(rotation.turns);
  if (!reading.skipsHiddenTurns || rotation.hours === undefined || turns.length < 2) return turns;
  return padded(turns, visibleTurns(rotation, rotation.hours));
}

/**
 * Returns for each turn whether a part of it lies within the hours, until the turns begin at the same time of the week
 * again.
 */
function visibleTurns({ firstTurnAt, turnMs }: Rotation, hours: Hours): boolean[] {
  const count = WEEK_MS / greatestDivisor(WEEK_MS, turnMs);
  if (!(count <= TURNS_MAX) || turnMs >= WEEK_MS) return [true];
  const minutes = minutesOf(hours);
  const start = localTimeOf(firstTurnAt, hours.zone);
  return Array.from({ length: count }, (_, turn) => {
    const from = minuteOfWeek(start + turn * turnMs);
    const to = from + Math.ceil(turnMs / MINUTE_MS);
    const afterSunday = minutes.subarray(0, Math.max(0, to - WEEK_MINUTES));
    return minutes.subarray(from, to).includes(1) || afterSunday.includes(1);
  });
}

/** Gives each hidden turn to nobody, so that the people share the visible turns. Tocsin counts hidden turns too. */
function padded(turns: Turns, isVisible: readonly boolean[]): Turns {
  const visible = isVisible.filter(Boolean).length;
  const length = (isVisible.length * turns.length) / greatestDivisor(visible, turns.length);
  if (visible === isVisible.length || length > TURNS_MAX) return turns;
  let taken = 0;
  return Array.from({ length }, (_, turn) =>
    isVisible[turn % isVisible.length] ? (turns[taken++ % turns.length] ?? []) : [],
  );
}

/** Gives each turn to the people of the next turn that has anybody. With -1, it looks at the turns before. */
export function turnedBy(by: 1 | -1, turns: Turns): Turns {
  return turns.map((_, position) => {
    for (let distance = 1; distance <= turns.length; distance++) {
      const turn = turns[modulo(position + by * distance, turns.length)] ?? [];
      if (turn.length > 0) return turn;
    }
    return [];
  });
}
