/** Translates Opsgenie's schedules. All rotations of a schedule are on call together. */

import { DAY_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Hours, Member, Rotation, Schedule, Shift } from '../account.ts';
import {
  dailyWindows,
  dateText,
  DAY_MINUTES,
  FREQUENCIES_MS,
  WEEK_MINUTES,
  WEEKDAYS,
} from '../calendar.ts';
import { noteFields } from '../fields.ts';
import type { AddNote } from '../notes.ts';
import { SHORT_YEAR } from '../schedules/notes.ts';
import { millisecondsOf, type Directory } from './directory.ts';
import type { Schedule as Given } from './download.ts';
import type { Reference, Window } from './shapes.ts';

type PeopleOf = (reference: Reference | null | undefined) => readonly Member[];

/** Returns null for a schedule that is turned off. */
export function scheduleOf(given: Given, directory: Directory): Schedule | null {
  const { id, name, timeline } = given;
  const note = directory.notesAbout({ kind: 'schedule', id, name });
  if (!given.enabled) {
    note(
      'dropped',
      'A schedule that is turned off at Opsgenie is left out, because it pages nobody.',
    );
    return null;
  }
  noteFields(note, given, ...(given.overrides ?? []));
  const { from, to } = timeline.range;
  if (from < to && to < from + YEAR_MS) note('action', SHORT_YEAR, `until ${dateText(to)}`);
  const zone = given.timezone || 'UTC';
  const peopleOf: PeopleOf = (reference) =>
    reference
      ? uniqueBy(peopleBehind(reference, directory, note, new Set([id])), (member) => member.id)
      : [];
  const live = given.rotations.filter(({ endDate }) => (endDate ?? Infinity) > timeline.range.from);
  const unknown = live.find(({ type }) => !FREQUENCIES_MS.has(type));
  const rotations = live
    .filter(({ type, participants }) => FREQUENCIES_MS.has(type) && participants.length > 0)
    .map((rotation, index): Rotation => ({
      turns: rotation.participants.map(peopleOf),
      firstTurnAt: rotation.startDate,
      turnMs: (FREQUENCIES_MS.get(rotation.type) ?? DAY_MS) * Math.max(rotation.length, 1),
      from: rotation.startDate,
      to: rotation.endDate ?? null,
      ...(rotation.timeRestriction.length > 0
        ? { hours: { zone, windows: rotation.timeRestriction.flatMap(windowsOf) } }
        : {}),
      together: index > 0,
    }));
  const shiftOf = ({
    startDate,
    endDate,
    recipient,
  }: (typeof timeline.periods)[number]): Shift => ({
    from: startDate,
    to: endDate,
    people: peopleOf(recipient),
  });
  // A forwarding is in no list of the schedule's overrides. Only the timeline shows which shifts it changes.
  const replaced = timeline.periods.filter(
    ({ type }) => type === 'forwarding' || (type === 'override' && given.overrides === null),
  );
  return {
    id,
    name,
    zone,
    rotations,
    ...(unknown
      ? { untranslatable: `one of its rotations has the unknown type "${unknown.type}"` }
      : {}),
    computed: {
      range: timeline.range,
      shifts: timeline.periods.map(shiftOf).filter(({ people }) => people.length > 0),
    },
    overrides: [
      ...overridesOf({ ...given, rotations: live }, peopleOf, note),
      ...replaced.map(shiftOf),
    ],
  };
}

function overridesOf(
  { overrides, rotations, timeline: { range } }: Given,
  peopleOf: PeopleOf,
  note: AddNote,
): Shift[] {
  if (overrides === null)
    note(
      'action',
      'Opsgenie did not show the list of overrides, so only the overrides in the timeline of the next year are imported. Add any later override by hand.',
    );
  return (overrides ?? []).flatMap((override) => {
    const { startDate: from, endDate, user } = override;
    const isForAllRotations =
      override.rotations.length === 0 ||
      rotations.every(({ id }) => override.rotations.some((rotation) => rotation.id === id));
    // Beyond the timeline, nothing says who is on call in the other rotations, and Tocsin's override would replace them.
    const to = isForAllRotations ? endDate : Math.min(endDate, range.to);
    if (to < endDate)
      note(
        'action',
        'An override of a single rotation reaches beyond the next year. That part of the override is left out. Add it by hand.',
        `${user?.name || 'nobody'} until ${dateText(endDate)}`,
      );
    return to > Math.max(from, range.from) ? [{ from, to, people: peopleOf(user) }] : [];
  });
}

/** Returns the people who take the turn of a participant. `seen` has the ids that led here, and so ends a circle. */
function peopleBehind(
  reference: Reference,
  directory: Directory,
  note: AddNote,
  seen: Set<string>,
): readonly Member[] {
  const { type, id, name } = reference;
  if (type === 'none' || name === '') return [];
  if (type === 'user' || type === '') return [directory.user(reference)];
  if (type === 'team') {
    note(
      'approximated',
      'A team takes a turn. Tocsin puts all the present members of the team on call together for that turn.',
      name,
    );
    return directory.members(reference, 'all', note);
  }
  if (seen.has(id || name)) return [];
  seen.add(id || name);
  const behind = (references: readonly (Reference | null | undefined)[]): Member[] =>
    references.flatMap((next) => (next ? peopleBehind(next, directory, note, seen) : []));
  const schedule = type === 'schedule' ? directory.schedule(reference) : undefined;
  if (schedule) return behind(schedule.rotations.flatMap(({ participants }) => participants));
  const rules = type === 'escalation' ? directory.escalation(reference)?.rules : undefined;
  if (rules === undefined) {
    note(
      'action',
      'Nobody is on call in a turn, because its participant is deleted or of an unknown kind. Give that turn to a person.',
      `${type} ${name}`,
    );
    return [];
  }
  note(
    'action',
    "An escalation takes a turn, which Tocsin's schedules cannot express. For that turn, everybody whom the first step of the escalation can ever page is on call. Check these people.",
    name,
  );
  const delays = rules.map(({ delay }) => millisecondsOf(delay?.timeAmount, delay?.timeUnit));
  const first = Math.min(...delays);
  return behind(
    rules.filter((_, index) => delays[index] === first).map(({ recipient }) => recipient),
  );
}

/** A window that ends at or before its start ends on the next day, or in the next week if it names days. */
export function windowsOf(window: Window): Hours['windows'] {
  const startDay = WEEKDAYS.indexOf(window.startDay.toLowerCase());
  const endDay = WEEKDAYS.indexOf(window.endDay.toLowerCase());
  const start = window.startHour * 60 + window.startMin;
  const end = window.endHour * 60 + window.endMin;
  const wrapped = (minutes: number, cycle: number): number => (minutes + cycle) % cycle || cycle;
  if (startDay < 0 || endDay < 0) return dailyWindows(start, wrapped(end - start, DAY_MINUTES));
  const minutes = wrapped((endDay - startDay) * DAY_MINUTES + end - start, WEEK_MINUTES);
  return [{ startMinute: startDay * DAY_MINUTES + start, minutes }];
}
