/** The reader of a PagerDuty account, over PagerDuty's REST API. */

import { membersOf, type Account } from '../account.ts';
import { distinctNotes } from '../notes.ts';
import { Teams } from '../teams.ts';
import type { Source, Vendor } from '../vendor.ts';
import { named, readList, reference, type Reading } from './api.ts';
import { reportEventRules } from './event-rules.ts';
import { readPeople, readUsers } from './people.ts';
import { lowUrgencyId, readPolicies, withLowUrgency } from './policies.ts';
import { readSchedules } from './schedules.ts';
import { readIntakes } from './services.ts';

export const PAGERDUTY: Vendor = {
  name: 'pagerduty',
  title: 'PagerDuty',
  urlHint:
    "PagerDuty's API is at https://api.pagerduty.com, or at https://api.eu.pagerduty.com for an account in the EU.",
  tokenHint:
    'In PagerDuty, create a read-only key under Integrations > API Access Keys. The key of an integration does not work.',
  // PagerDuty allows 960.
  requestsPerMinute: 900,
  headers: (token) => ({
    Authorization: `Token token=${token}`,
    Accept: 'application/vnd.pagerduty+json;version=2',
  }),
  read,
};

async function read(source: Source): Promise<Account> {
  const teams = new Teams();
  const reading: Reading = { source, notes: [], teams };
  const users = await readUsers(reading);
  for (const user of users) teams.add('person', user.id, user.teams);
  const members = new Map(users.map((user) => [user.id, named(user)]));
  const { policies, namedSchedules } = await readPolicies(reading, members);
  const schedules = await readSchedules(reading, namedSchedules, members);
  const paged = [
    ...policies.flatMap(({ steps }) => steps.flatMap(({ targets }) => targets)),
    ...schedules.flatMap(membersOf),
  ];
  const people = await readPeople(reading, users, new Set(paged.map(({ id }) => id)));
  const { ackTimeouts, intakes } = await readIntakes(reading, await reportEventRules(reading));
  const routed = new Set(intakes.flatMap(({ routes }) => routes.map(({ policy }) => policy)));
  const withLow = policies.flatMap((policy) =>
    routed.has(lowUrgencyId(policy.id)) ? [policy, withLowUrgency(reading, policy)] : [policy],
  );
  const timed = withLow.map((policy) => {
    const ackTimeoutMs = ackTimeouts.get(policy.id);
    return ackTimeoutMs === undefined ? policy : { ...policy, ackTimeoutMs };
  });
  // Only some plans have teams, so the list is asked for only if something has referred to a team.
  const list = { path: '/teams', field: 'teams', item: reference };
  if (!teams.isEmpty)
    teams.addListed(((await readList(reading, list, 'optional')) ?? []).map(named));
  const notes = distinctNotes(reading.notes);
  return { people, schedules, policies: timed, heartbeats: [], intakes, ...teams.field, notes };
}
