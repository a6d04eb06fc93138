/** Writes the shifts that a vendor has computed as rotations with dates, for a schedule that could not be translated. */

import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Period } from '../account.ts';
import { dailyWindows, DAY_MINUTES, modulo } from '../calendar.ts';
import { coverageOfDraft, cut, type Coverage } from './coverage.ts';
import { localTimeOf, type Draft, type DraftRotation } from './draft.ts';

export interface Dated {
  readonly draft: Draft;
  /** The time that the rotations cover. It is shorter than asked if the shifts do not fit into one definition. */
  readonly range: Period;
}

/** A time of day at which shifts change this often gets a rotation. Overrides take care of rarer times. */
const CHANGES_MIN = 4;
const TIMES_OF_DAY_MAX = 96;

export function datedRotations(coverage: Coverage, zone: string, range: Period): Dated {
  const shifts = cut(coverage, range).map(({ from, people, to }) => ({
    from: localTimeOf(from, zone),
    to: localTimeOf(to, zone),
    people,
  }));
  for (const write of [byRuns, byTimesOfDay]) {
    const draft = { zone, chains: write(shifts, zone).map((rotation) => [rotation]) };
    const isAccepted = coverageOfDraft(draft, { from: range.from, to: range.from }) !== null;
    if (isAccepted) return { draft, range };
  }
  const days = Math.floor((range.to - range.from) / DAY_MS / 2);
  return datedRotations(coverage, zone, { from: range.from, to: range.from + days * DAY_MS });
}

/** Gives each run of equally long shifts a rotation. That is easy to read, but needs many rotations for office hours. */
function byRuns(shifts: Coverage): readonly DraftRotation[] {
  const runs: { turns: (readonly string[])[]; start: number; end: number; shiftMs: number }[] = [];
  for (const { from, people, to } of shifts) {
    const last = runs.at(-1);
    if (last?.end === from && last.shiftMs === to - from) {
      last.turns.push(people);
      last.end = to;
    } else if (people.length > 0 && from < to) {
      runs.push({ turns: [people], start: from, end: to, shiftMs: to - from });
    }
  }
  return runs.map((run) => ({ ...run, turns: shortestCycle(run.turns) }));
}

/** Cuts the day at the times at which shifts change. Each part of the day gets a rotation with a turn for each day. */
function byTimesOfDay(shifts: Coverage, zone: string): readonly DraftRotation[] {
  const first = shifts[0]?.from ?? 0;
  const last = shifts.at(-1)?.to ?? 0;
  const minutes = minutesOfChanges(shifts);
  return minutes.map((minute, i) => {
    const length = (minutes[i + 1] ?? (minutes[0] ?? 0) + DAY_MINUTES) - minute;
    const start = first - modulo(first - minute * MINUTE_MS, DAY_MS);
    const turns: (readonly string[])[] = [];
    for (let at = start, shift = 0; at < last; at += DAY_MS) {
      while ((shifts[shift]?.to ?? Infinity) <= at) shift++;
      turns.push(shifts[shift]?.people ?? []);
    }
    const hours = length < DAY_MINUTES && {
      hours: { zone, windows: dailyWindows(minute, length) },
    };
    return { turns: shortestCycle(turns), start, end: last, shiftMs: DAY_MS, ...hours };
  });
}

/** Returns the minutes of the day at which shifts often change, in order. Midnight stands in if there are none. */
function minutesOfChanges(shifts: Coverage): readonly number[] {
  const counts = new Map<number, number>();
  for (const { from } of shifts) {
    const minute = Math.ceil(modulo(from, DAY_MS) / MINUTE_MS) % DAY_MINUTES;
    counts.set(minute, (counts.get(minute) ?? 0) + 1);
  }
  const frequent = [...counts]
    .filter(([, count]) => count >= CHANGES_MIN)
    .sort(([, a], [, b]) => b - a)
    .slice(0, TIMES_OF_DAY_MAX);
  return frequent.length === 0 ? [0] : frequent.map(([minute]) => minute).sort((a, b) => a - b);
}

/** Returns the fewest first turns whose repetition gives all the turns. */
function shortestCycle(turns: DraftRotation['turns']): DraftRotation['turns'] {
  const keys = turns.map((turn) => JSON.stringify(turn));
  let length = 1;
  while (!keys.every((key, i) => key === keys[i % length])) length++;
  return turns.slice(0, length);
}
