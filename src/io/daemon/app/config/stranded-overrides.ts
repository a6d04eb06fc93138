/** Warns about current and future on-call overrides whose schedule or person is missing from the configuration. */

import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { directoryOf, hasPerson } from '#fold/alerting/on-call/directory.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';

/** The most overrides that get a separate warning. One further warning counts the rest. */
const NAMED_MAX = 20;

export function strandedOverrideWarnings(state: State, now: number): readonly string[] {
  if (state.config === null) return [];
  const { config } = state.config.command;
  const { schedules } = directoryOf(config);
  const warnings: string[] = [];
  let count = 0;
  // oxlint-disable-next-line walks/interruptible -- one row for each schedule, and one look-up for each person of an override
  for (const [schedule, { list }] of entries(state.overrides)) {
    if (schedule === ABSENCES) continue;
    const hasSchedule = schedules.has(schedule);
    for (const override of list) {
      const { endsAt, id } = override;
      if (endsAt <= now) continue;
      const people = peopleOfOverride(override);
      const missingPeople = people.filter((person) => !hasPerson(state, person));
      if ((hasSchedule && missingPeople.length === 0) || ++count > NAMED_MAX) continue;
      const remaining = hasSchedule ? people.filter((person) => hasPerson(state, person)) : [];
      const effect =
        remaining.length === 0 ? 'has no effect' : `applies only to ${quoted(remaining)}`;
      const noun = missingPeople.length === 1 ? 'person' : 'people';
      const missing = hasSchedule ? `${noun} ${quoted(missingPeople)}` : `schedule "${schedule}"`;
      warnings.push(
        `the override ${id}, which puts ${quoted(people)} on call for "${schedule}" until ${new Date(endsAt).toISOString()}, ` +
          `${effect}, because the configuration has no ${missing}; restore that name, or create the override again with the new name`,
      );
    }
  }
  if (count > NAMED_MAX)
    warnings.push(
      `${count - NAMED_MAX} more overrides name a schedule or a person that the configuration lacks`,
    );
  return warnings;
}

function quoted(people: readonly string[]): string {
  return namesText(people.map((person) => `"${person}"`));
}
