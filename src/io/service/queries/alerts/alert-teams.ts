/** Finds the policies of a firing alert, and the teams that own them. An alert belongs to these teams. */

import { teamOf, teamsOfPerson } from '#fold/admin/definitions/teams.ts';
import { directoryOf, escalatesIn, policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import { configOf } from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { get } from '#state/store/table.ts';

/** Returns the names of the policies of the alert's groups. */
export function policiesOf(state: State, alert: Alert): readonly string[] {
  const names = alert.groups.flatMap((key) => {
    const group = get(state.groups, key);
    return group && escalatesIn(alert, group) ? (policyOfGroup(state, group)?.name ?? []) : [];
  });
  return [...new Set(names)];
}

/** Returns the sorted names of the alert's teams. */
export function teamsOfAlert(state: State, alert: Alert): readonly string[] {
  if (configOf(state).command.config.teams === undefined) return [];
  const teams = policiesOf(state, alert).flatMap((name) => teamOfPaged(state, name) ?? []);
  return [...new Set(teams)].sort(compareStrings);
}

/**
 * Returns the team of a policy, or of the schedule or person that a page by hand names in place of a policy. A page to a
 * person who is in several teams belongs to none of them.
 */
export function teamOfPaged(
  state: Pick<State, 'config' | 'definitions'>,
  name: string,
): string | undefined {
  if (state.config === null) return undefined;
  const { policies, schedules } = directoryOf(state.config.command.config);
  if (policies.has(name)) return teamOf(state, 'escalations', name);
  if (schedules.has(name)) return teamOf(state, 'schedules', name);
  const teams = teamsOfPerson(state, name);
  return teams.length === 1 ? teams[0] : undefined;
}
