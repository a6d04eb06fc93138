/** Warns about current and future on-call overrides whose schedule or person is missing from the configuration. */

import { directoryOf, hasPerson } from '../../../projections/on-call/directory.ts';
import type { State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';

/** The most overrides that get a separate warning. One further warning counts the rest. */
const NAMED_MAX = 20;

export function strandedOverrideWarnings(state: State, now: number): readonly string[] {
  if (state.config === null) return [];
  const { config } = state.config.command;
  const { schedules } = directoryOf(config);
  const warnings: string[] = [];
  let count = 0;
  // oxlint-disable-next-line walks/in-steps -- one row for each schedule, and two look-ups for each override
  for (const [schedule, { list }] of entries(state.overrides)) {
    const hasSchedule = schedules.has(schedule);
    for (const { endsAt, id, person } of list) {
      if (endsAt <= now || (hasSchedule && hasPerson(state, person))) continue;
      if (++count > NAMED_MAX) continue;
      const missing = hasSchedule ? `person "${person}"` : `schedule "${schedule}"`;
      warnings.push(
        `the override ${id}, which puts "${person}" on call for "${schedule}" until ${new Date(endsAt).toISOString()}, ` +
          `has no effect, because the configuration has no ${missing}; restore that name, or create the override again with the new name`,
      );
    }
  }
  if (count > NAMED_MAX)
    warnings.push(
      `${count - NAMED_MAX} more overrides have no effect, because the configuration lacks their schedule or their person`,
    );
  return warnings;
}
