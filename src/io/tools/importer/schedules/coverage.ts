/** Says who is on call at each instant of a range, by the vendor's shifts or by a definition, and compares the two. */

import { localTimeIn } from '#base/lib/time/zone.ts';
import { DEFINITION_TEXT_MAX } from '#commands/config/definitions.ts';
import { readConfig } from '#config/read.ts';
import { partsOf } from '#fold/alerting/on-call/schedules/shifts.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Period } from '../account.ts';
import type { Difference } from '../conversion.ts';
import { definitionOf, Intervals, wholeSeconds, type Draft } from './draft.ts';

/** A time in which the same people are on call. Their names are sorted. */
export interface Stretch extends Period {
  readonly people: readonly string[];
}

/** Stretches that follow each other without a gap. Two neighbours never have the same people. */
export type Coverage = readonly Stretch[];

/** Where shifts overlap, the people of all of them are on call. */
export function coverageOfShifts(shifts: readonly Stretch[], range: Period): Coverage {
  const within = (at: number): number => Math.min(Math.max(wholeSeconds(at), range.from), range.to);
  const edges = shifts
    .filter(({ from, to }) => from < to)
    .flatMap(({ from, people, to }) => [
      { at: within(from), people, change: 1 },
      { at: within(to), people, change: -1 },
    ])
    .sort((a, b) => a.at - b.at);
  const coverage: Stretch[] = [];
  const shiftsOfPerson = new Map<string, number>();
  let from = range.from;
  for (const { at, change, people } of [...edges, { at: range.to, people: [], change: 0 }]) {
    if (at > from) append(coverage, { from, to: at, people: [...shiftsOfPerson.keys()].sort() });
    from = at;
    for (const person of people) {
      const count = (shiftsOfPerson.get(person) ?? 0) + change;
      if (count === 0) shiftsOfPerson.delete(person);
      else shiftsOfPerson.set(person, count);
    }
  }
  return coverage;
}

/**
 * Computes the shifts of a draft as a node would: it reads the definition with the reader of the configuration, and
 * uses the code that decides who is paged. Returns null if a node would reject the definition for its size.
 */
export function coverageOfDraft(draft: Draft, range: Period): Coverage | null {
  const intervals = new Intervals('the schedule');
  const definition = definitionOf(draft, 'the schedule', intervals);
  if (JSON.stringify(definition).length > DEFINITION_TEXT_MAX - ROOM_FOR_NAMES) return null;
  const names = new Set(draft.chains.flat().flatMap(({ turns }) => turns.flat()));
  const file = {
    route: { receiver: 'the receiver' },
    receivers: [{ name: 'the receiver' }],
    people: [...names].map((name) => ({ name, webhook_configs: [{ url: 'http://localhost/' }] })),
    time_intervals: intervals.definitions,
    schedules: [definition],
  };
  const read = readConfig(JSON.stringify(file), { file: 'the imported schedule' });
  const schedule = read.ok ? read.command.config.schedules?.[0] : undefined;
  if (!read.ok || schedule === undefined) return null;
  const roster = { config: read.command.config, schedule, overrides: [], localTimeIn };
  const coverage: Stretch[] = [];
  for (const { endsAt, people, startsAt } of partsOf(roster, range.from, range.to)) {
    append(coverage, { from: startsAt, to: endsAt, people: [...people].sort() });
  }
  return coverage;
}

/** The real names of the schedule and its time intervals may be longer than the names with which it is read here. */
const ROOM_FOR_NAMES = 4_096;

function append(coverage: Stretch[], stretch: Stretch): void {
  const last = coverage.at(-1);
  if (last === undefined || !isSameList(last.people, stretch.people)) coverage.push(stretch);
  else coverage[coverage.length - 1] = { ...last, to: stretch.to };
}

/** Returns the part of a coverage that lies within a period. */
export function cut(coverage: Coverage, { from, to }: Period): Coverage {
  return coverage
    .filter((each) => each.from < to && from < each.to)
    .map((each) => ({ ...each, from: Math.max(each.from, from), to: Math.min(each.to, to) }));
}

/** Yields each time in which two coverages of one range have different people. */
export function* differences(vendor: Coverage, tocsin: Coverage): Generator<Difference & Period> {
  for (let i = 0, j = 0; ;) {
    const theirs = vendor[i];
    const ours = tocsin[j];
    if (theirs === undefined || ours === undefined) return;
    const from = Math.max(theirs.from, ours.from);
    const to = Math.min(theirs.to, ours.to);
    if (!isSameList(theirs.people, ours.people)) {
      yield { at: from, from, to, vendor: theirs.people, tocsin: ours.people };
    }
    if (theirs.to === to) i++;
    if (ours.to === to) j++;
  }
}

/** Returns the times that at least one of the periods covers, in order. */
export function unionOf(periods: readonly Period[], range: Period): readonly Period[] {
  const marked = periods.map(({ from, to }) => ({ from, to, people: ['anybody'] }));
  return coverageOfShifts(marked, range).filter(({ people }) => people.length > 0);
}

/** Returns the first difference that does not lie within one of the `overridden` periods. */
export function firstDifference(
  vendor: Coverage,
  tocsin: Coverage,
  overridden: readonly Period[],
): Difference | null {
  for (const { from, to, ...people } of differences(vendor, tocsin)) {
    const at = overridden.find((each) => each.from <= from && from < each.to)?.to ?? from;
    if (at < to) return { ...people, at };
  }
  return null;
}
