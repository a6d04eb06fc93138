/** Gives an override or an absence the new names of people and schedules. */

import { withRenamedOverridePeople } from '#commands/on-call/overrides.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';

type Rename = (name: string) => string;

/** Renames every person whom an override or an absence names, and the schedules of its covered shifts. */
export function withRenamedOverride(
  override: Override,
  person: Rename,
  schedule: Rename,
): Override {
  const { absence } = override;
  return {
    ...withRenamedCovers(override, person, schedule),
    ...(absence && { absence: { ...absence, person: person(absence.person) } }),
  };
}

/** Like {@link withRenamedOverride}, but the person who is away keeps their name. */
export function withRenamedCovers(
  override: Override,
  person: Rename,
  schedule: Rename = (name) => name,
): Override {
  const coveredShifts = override.coveredShifts?.map((each) => ({
    ...each,
    person: person(each.person),
    schedule: schedule(each.schedule),
  }));
  return {
    ...withRenamedOverridePeople(override, person),
    ...(coveredShifts && { coveredShifts }),
  };
}
