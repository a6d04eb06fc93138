/** A draft is a schedule in Tocsin's terms, before it gets the keys and the limits of the configuration file. */

import { DAY_MS, durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import { PEOPLE_PER_SHIFT_MAX } from '#commands/on-call/schedules.ts';
import type { Hours } from '../account.ts';
import { WEEK_MS } from '../calendar.ts';
import type { Definition } from '../conversion.ts';
import { entriesOf } from './hours.ts';

export interface Draft {
  readonly zone: string;
  /** By priority. The rotations of one chain are on call together. */
  readonly chains: readonly (readonly DraftRotation[])[];
  readonly gapWarningMs?: number;
}

/** `start` and `end` are local times, as {@link localTimeOf} returns them. */
export interface DraftRotation {
  readonly turns: readonly (readonly string[])[];
  readonly start: number;
  readonly end: number | null;
  readonly shiftMs: number;
  readonly hours?: Hours;
}

/** A schedule needs a rotation, even if nobody is ever on call. */
const NOBODY: DraftRotation = {
  turns: [[]],
  start: Date.UTC(2000, 0, 3),
  end: null,
  shiftMs: WEEK_MS,
};

/** Returns what the clocks of a zone show at an instant, in whole seconds, as if the zone were UTC. */
export function localTimeOf(at: number, zone: string): number {
  return wholeSeconds(at + offsetAt(at, zone));
}

/** A schedule has no finer times than seconds. */
export function wholeSeconds(ms: number): number {
  return Math.floor(ms / SECOND_MS) * SECOND_MS;
}

/** Names the time intervals of one schedule. Rotations with the same hours share an interval. */
export class Intervals {
  readonly #schedule: string;
  readonly #byEntries = new Map<string, Definition>();

  constructor(schedule: string) {
    this.#schedule = schedule;
  }

  get definitions(): readonly Definition[] {
    return [...this.#byEntries.values()];
  }

  nameOf(hours: Hours): string {
    const entries = entriesOf(hours);
    const key = JSON.stringify(entries);
    const { size } = this.#byEntries;
    const name = `${this.#schedule}-hours${size === 0 ? '' : `-${size + 1}`}`;
    const definition = this.#byEntries.get(key) ?? { name, time_intervals: entries };
    this.#byEntries.set(key, definition);
    return definition.name;
  }
}

export function definitionOf(draft: Draft, name: string, intervals: Intervals): Definition {
  const chains = draft.chains.map((chain) => chain.flatMap(withinShiftLimit));
  const rotations = (chains.flat().length > 0 ? chains : [[NOBODY]]).flatMap((chain) =>
    chain.map(({ end, hours, shiftMs, start, turns }, position) => ({
      people: turns.map((turn) => (turn.length === 1 ? turn[0] : turn)),
      start: localText(start),
      ...(end !== null && { end: localText(end) }),
      shift: durationText(shiftMs),
      ...(hours && { active_time_intervals: [intervals.nameOf(hours)] }),
      ...(position > 0 && { together: true }),
    })),
  );
  const { gapWarningMs, zone } = draft;
  const gaps = gapWarningMs !== undefined && { gaps: { warn_before: `${gapWarningMs / DAY_MS}d` } };
  return { name, location: zone, ...gaps, rotations };
}

/**
 * Splits a rotation whose turns have too many people into rotations that are on call together. Returns no rotation for
 * a rotation without anybody.
 */
function withinShiftLimit(rotation: DraftRotation): readonly DraftRotation[] {
  const largest = rotation.turns.reduce((most, turn) => Math.max(most, turn.length), 0);
  return Array.from({ length: Math.ceil(largest / PEOPLE_PER_SHIFT_MAX) }, (_, part) => {
    const first = part * PEOPLE_PER_SHIFT_MAX;
    const turns = rotation.turns.map((turn) => turn.slice(first, first + PEOPLE_PER_SHIFT_MAX));
    return { ...rotation, turns };
  });
}

function localText(local: number): string {
  return new Date(local).toISOString().slice(0, 19).replace(/:00$/, '');
}
