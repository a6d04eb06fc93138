/** Finds the policies of a firing alert, and the teams that own them. An alert belongs to these teams. */

import { teamOf } from '../../../projections/definitions/teams.ts';
import { configOf } from '../../../projections/match/routing.ts';
import { directoryOf, escalatesIn, policyOfGroup } from '../../../projections/on-call/directory.ts';
import type { Alert, State } from '../../../projections/state.ts';
import { compareStrings } from '../../../projections/store/compare-strings.ts';
import { get } from '../../../projections/store/table.ts';

/** Returns the names of the policies of the alert's groups. */
export function policiesOf(state: State, alert: Alert): readonly string[] {
  const names = alert.groups.flatMap((key) => {
    const group = get(state.groups, key);
    return group && escalatesIn(alert, group) ? (policyOfGroup(state, group)?.name ?? []) : [];
  });
  return [...new Set(names)];
}

/** Returns the sorted names of the alert's teams. A page by hand to a schedule belongs to the team of that schedule. */
export function teamsOfAlert(state: State, alert: Alert): readonly string[] {
  const { config } = configOf(state).command;
  if (config.teams === undefined) return [];
  const { policies } = directoryOf(config);
  const teams = policiesOf(state, alert).flatMap(
    (name) => teamOf(state, policies.has(name) ? 'escalations' : 'schedules', name) ?? [],
  );
  return [...new Set(teams)].sort(compareStrings);
}
