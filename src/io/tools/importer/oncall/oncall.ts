/** Reads an account of Grafana OnCall, or of Grafana Cloud IRM, which has the same API. */

import type { Account } from '../account.ts';
import type { Note } from '../notes.ts';
import { Teams } from '../teams.ts';
import type { Source, Vendor } from '../vendor.ts';
import { list, listIfAllowed, SCHEDULE, TEAM, teamsWithIds, USER } from './api.ts';
import { readIntakes } from './intakes.ts';
import { Members, readPeople } from './people.ts';
import { readPolicies } from './policies.ts';
import { readSchedules } from './schedules.ts';

export const ONCALL: Vendor = {
  name: 'oncall',
  title: 'Grafana OnCall',
  urlHint:
    'Use the API URL that OnCall shows under Settings, such as https://oncall-prod-us-central-0.grafana.net/oncall.',
  tokenHint:
    'As an admin, create an API token in OnCall under Settings. The token of a Grafana service account is not enough.',
  requestsPerMinute: 300,
  headers: (token) => ({ Authorization: token }),
  read,
};

async function read(source: Source): Promise<Account> {
  const notes: Note[] = [];
  const users = await list(source, USER, '/api/v1/users/');
  const members = new Members(users);
  const listed = await list(source, SCHEDULE, '/api/v1/schedules/');
  const teams = new Teams();
  for (const user of users) teams.add('person', user.id, teamsWithIds(...(user.teams ?? [])));
  for (const { id, team_id } of listed) teams.add('schedule', id, teamsWithIds(team_id));
  const schedules = await readSchedules(source, listed, members, notes);
  const chains = await readPolicies(source, { users, members, listed, schedules }, notes, teams);
  const people = await readPeople(source, users, chains.ruleSets, notes);
  const hasSlack = people.some(({ slackId }) => slackId !== undefined);
  const { heartbeats, intakes } = await readIntakes(source, chains, hasSlack, notes, teams);
  const named = teams.isEmpty ? null : await listIfAllowed(source, TEAM, '/api/v1/teams/');
  teams.addListed((named ?? []).map(({ id, name }) => ({ id, name: name || id })));
  return {
    people,
    schedules,
    policies: chains.policies,
    heartbeats,
    intakes,
    ...teams.field,
    notes,
  };
}
