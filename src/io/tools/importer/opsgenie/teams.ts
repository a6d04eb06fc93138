/** Finds the members of Opsgenie's teams, and the items that each team owns. */

import type { Account, Policy } from '../account.ts';
import { Teams } from '../teams.ts';
import type { Directory } from './directory.ts';
import type { Download } from './download.ts';
import type { Reference } from './shapes.ts';

type Owner = Pick<Reference, 'id' | 'name'> | null | undefined;

export function teamsOf(
  given: Download,
  directory: Directory,
  policies: readonly Policy[],
): Pick<Account, 'teams'> {
  const teams = new Teams();
  const known = (owner: Owner) => (owner && directory.team({ ...owner, type: 'team' })) ?? [];
  teams.addListed(given.teams ?? []);
  for (const team of given.teams ?? [])
    for (const { user } of team.members ?? []) teams.add('person', directory.user(user).id, [team]);
  for (const { id, ownerTeam } of given.schedules)
    teams.add('schedule', id, [ownerTeam].flatMap(known));
  for (const { name, ownerTeam } of given.heartbeats ?? [])
    teams.add('heartbeat', name, [ownerTeam].flatMap(known));
  for (const { id, settings, teamId } of given.integrations ?? []) {
    const byId = { id: teamId || (settings?.teamId ?? ''), name: '' };
    const owners = [settings?.ownerTeam, settings?.assignedTeam, byId];
    teams.add('intake', id, owners.flatMap(known).slice(0, 1));
  }
  const ownerOfResponder = new Map<string, Owner>([
    ...[...given.schedules, ...given.escalations].map((one) => [one.id, one.ownerTeam] as const),
    ...(given.teams ?? []).map((team) => [team.id, team] as const),
  ]);
  for (const { id } of policies) {
    // The id of a policy joins the ids of its responders. A policy that also pages a responder of no team has no team.
    const owners = id.split('+').map((responder) => ownerOfResponder.get(responder));
    if (owners.every(Boolean)) teams.add('policy', id, owners.flatMap(known));
  }
  return teams.field;
}
