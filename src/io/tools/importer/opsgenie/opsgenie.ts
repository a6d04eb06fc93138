/** The reader of Opsgenie: downloads an account, and translates it to the neutral model. */

import type { Account } from '../account.ts';
import type { Vendor } from '../vendor.ts';
import { Directory } from './directory.ts';
import { download, type Download } from './download.ts';
import { maintenanceOf } from './maintenance.ts';
import { personOf } from './people.ts';
import { Policies } from './policies.ts';
import { scheduleOf } from './schedules.ts';
import { heartbeatOf, intakeOf, NOT_SAVED, type SideEffect } from './senders.ts';
import { teamsOf } from './teams.ts';
import { isOutgoing } from './tools.ts';

export const OPSGENIE: Vendor = {
  name: 'opsgenie',
  title: 'Opsgenie',
  urlHint: 'Use https://api.opsgenie.com, or https://api.eu.opsgenie.com for an account in the EU.',
  problemOfUrl: ({ hostname, pathname }) =>
    /(?:^|\.)atlassian\.(?:com|net)$/.test(hostname) || pathname.includes('/jsm/ops')
      ? '--api-url is an address of Jira Service Management, which has another API than Opsgenie and cannot be imported. If your Opsgenie account still answers, import from https://api.opsgenie.com or https://api.eu.opsgenie.com. Otherwise see "Jira Service Management" in docs/guides/moving-in.md.'
      : null,
  tokenHint:
    'Create a key under Settings, API key management, with the rights "Read" and "Configuration access".',
  // Opsgenie's limit depends on the plan and on the number of users. Beyond it, Opsgenie answers 429.
  requestsPerMinute: 600,
  headers: (token) => ({ Authorization: `GenieKey ${token}` }),
  read: async (source) => accountOf(await download(source)),
};

function accountOf(given: Download): Account {
  const directory = new Directory(given);
  const policies = new Policies(directory);
  const maintenance = maintenanceOf(given, directory.notesAbout(null));
  const sideEffects = sideEffectsOf(given);
  const context = { directory, policies, maintenance, sideEffects, teams: given.teams ?? [] };
  const people = given.users.flatMap((user) => personOf(user, directory) ?? []);
  const schedules = given.schedules.flatMap((schedule) => scheduleOf(schedule, directory) ?? []);
  // Every escalation becomes a policy, even if no route leads to it.
  for (const { id, name } of given.escalations) policies.idFor([{ type: 'escalation', id, name }]);
  const intakes = (given.integrations ?? []).flatMap((one) => intakeOf(one, context) ?? []);
  const heartbeats = (given.heartbeats ?? []).flatMap((one) => heartbeatOf(one, context) ?? []);
  noteWhatIsLeft(given, directory);
  const teams = teamsOf(given, directory, policies.all);
  const { notes } = directory;
  return { people, schedules, policies: policies.all, heartbeats, intakes, ...teams, notes };
}

function sideEffectsOf({ alertPolicies, integrations, teams }: Download): SideEffect[] {
  const ofPolicies = (teamId: string, ...lists: Download['alertPolicies'][]): SideEffect[] =>
    lists
      .flat()
      .flatMap((one) => (one?.enabled ? { title: `the policy "${one.name}"`, teamId } : []));
  return [
    ...ofPolicies('', alertPolicies),
    ...(teams ?? []).flatMap((team) =>
      ofPolicies(team.id, team.alertPolicies, team.notificationPolicies),
    ),
    ...(integrations ?? [])
      .filter(({ enabled, type }) => enabled && isOutgoing(type))
      .map(({ name, settings, teamId }) => ({
        title: `the integration "${name}"`,
        teamId: teamId || (settings?.ownerTeam?.id ?? ''),
      })),
  ];
}

/** Reports the lists that Opsgenie did not show, and the settings that have no place in the neutral model. */
function noteWhatIsLeft(given: Download, directory: Directory): void {
  const note = directory.notesAbout(null);
  note(
    'dropped',
    "The import does not read Opsgenie's alerts, incidents, services, quiet hours or central notification templates. If people get their notification rules from such a template, check their channels.",
  );
  const teams = given.teams ?? [];
  const alertPolicies = [given.alertPolicies, ...teams.map((team) => team.alertPolicies)];
  const notificationPolicies = teams.map((team) => team.notificationPolicies);
  const parts = {
    teams: [given.teams],
    integrations: [given.integrations],
    heartbeats: [given.heartbeats],
    'forwarding rules': [given.forwardings],
    'alert policies': alertPolicies,
    'notification policies': notificationPolicies,
    'maintenance windows': [given.maintenance],
  };
  for (const [title, lists] of Object.entries(parts))
    if (lists.some((list) => list === null))
      note(
        'action',
        'Opsgenie did not show a part of the account, because the plan or the key does not include it. If you use that part, import again with a key that has more rights, or move that part by hand.',
        title,
      );
  for (const policy of alertPolicies.flat())
    if (policy?.enabled)
      note(
        'action',
        "Opsgenie's alert policies are not imported. If such a policy changes the priority, the tags or the responders of alerts, Tocsin may page other people than Opsgenie did. Make the same change in the intake's labels or routes. The policies are in the saved answers.",
        policy.name,
      );
  for (const policy of notificationPolicies.flat())
    if (policy?.enabled)
      note(
        'action',
        "Opsgenie's notification policies are not imported. Alerts that such a policy delays or suppresses now page at once, and no alert is closed or restarted by it. Use silences, time intervals, close_after and ack_timeout. The policies are in the saved answers.",
        policy.name,
      );
  for (const policy of [...alertPolicies, ...notificationPolicies].flat())
    if (policy?.enabled && !policy.isSaved)
      note('action', NOT_SAVED, `the policy "${policy.name}"`);
  for (const { fromUser, toUser, endDate } of given.forwardings ?? [])
    if ((endDate ?? Infinity) > given.year.from)
      directory.notesAbout({ kind: 'person', ...directory.user(fromUser) })(
        'approximated',
        "Opsgenie forwards the person's notifications for a while. The forwarded shifts of the next year become overrides. A step that names the person, or the person's team, still pages the person.",
        `to ${toUser.name}`,
      );
}
