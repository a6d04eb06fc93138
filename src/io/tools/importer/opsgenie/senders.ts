/** Translates what opens alerts at Opsgenie: integrations become intakes, and heartbeats stay heartbeats. */

import { SEVERITIES } from '#connectors/intakes/opsgenie.ts';
import { labelsFor, type Heartbeat, type Intake, type Period, type Route } from '../account.ts';
import { noteFields } from '../fields.ts';
import { millisecondsOf, type Directory } from './directory.ts';
import type { Download, Team } from './download.ts';
import type { Policies } from './policies.ts';
import { casesByTeam, casesOf, withoutConditions, type Case, type Sender } from './routing.ts';
import { isOutgoing, toolOf } from './tools.ts';

type Listed = NonNullable<Download['integrations']>[number];
type Integration = NonNullable<Listed['settings']>;

export interface Context {
  readonly directory: Directory;
  readonly policies: Policies;
  readonly teams: readonly Team[];
  /** The maintenance windows of each integration, by its id. */
  readonly maintenance: ReadonlyMap<string, readonly Period[]>;
  readonly sideEffects: readonly SideEffect[];
}

/** A policy or an outgoing integration, which acts on alerts at Opsgenie and is not imported. */
export interface SideEffect {
  readonly title: string;
  /** The team on whose alerts it acts. Empty if it acts on all alerts. */
  readonly teamId: string;
}

/** Call it after the routes of the sender are known. */
function noteSideEffects({ note, teamIds }: Sender, { sideEffects }: Context): void {
  const acting = sideEffects.filter(({ teamId }) => teamId === '' || teamIds.has(teamId));
  if (acting.length > 0)
    note(
      'dropped',
      'At Opsgenie, these policies may change the alerts, and these integrations may send messages about the alerts. In Tocsin, they do not.',
      acting.map(({ title }) => title).join(', '),
    );
}

export const NOT_SAVED =
  'Opsgenie did not show the content of these settings, so the saved answers lack it. Copy the content by hand, before Opsgenie deletes it.';

/** Returns null for an integration that opens no alerts. */
export function intakeOf(listed: Listed, context: Context): Intake | null {
  const { id, name, type } = listed;
  const { directory } = context;
  const note = directory.notesAbout({ kind: 'intake', id, name });
  if (!listed.enabled) {
    note('dropped', 'An integration that is turned off at Opsgenie is left out.');
    return null;
  }
  if (!listed.isSaved && (listed.settings !== null || isOutgoing(type))) note('action', NOT_SAVED);
  if (isOutgoing(type)) {
    note(
      'action',
      'An integration that tells a chat or another service of alerts is left out. To keep these messages, add a receiver to the configuration, and name it in the routes.',
      type,
    );
    return null;
  }
  if (/^incomingcall/i.test(type)) {
    note(
      'action',
      'An integration for incoming phone calls is left out, because Tocsin takes no calls. Give its callers another number.',
    );
    return null;
  }
  if (listed.settings === null)
    note(
      'action',
      "Opsgenie did not show an integration's settings. Only its team is imported, so add any further responders to the routes.",
    );
  const given = listed.settings ?? listed;
  if (given.isAdvanced)
    note(
      'action',
      "An integration has its own rules for creating, ignoring and closing alerts, which are not imported. If these rules set a priority or a responder, change the intake's labels or routes. The saved answers have the rules as the integration's actions.",
    );
  const { format, ...urls } = toolOf(type, given.emailAddress);
  if (format !== 'alert-api') {
    note(
      'action',
      "The tool does not use Opsgenie's Alert API, so a new URL is not enough to get its pages. Follow the advice under URLS TO CHANGE, and send a test alert.",
    );
  }
  noteFields(note, given);
  // A tag with braces is one of Opsgenie's placeholders, and would be run as a template here.
  const tags = given.tags.filter((tag) => !/[{}]/.test(tag));
  const placeholders = given.tags.filter((tag) => !tags.includes(tag) && tag !== '{{tags}}');
  if (placeholders.length > 0)
    note(
      'action',
      "An integration fills tags from the request, and these tags are left out. If a route tests such a tag, add it to the label tags in the intake's labels.",
      placeholders.join(', '),
    );
  const hasBody = format === 'alert-api';
  const sender = {
    directory,
    note,
    hasBody,
    addsTags: tags.length > 0,
    teamIds: new Set<string>(),
  };
  const cases = casesOfIntegration(
    { ...given, teamId: given.teamId || listed.teamId },
    context,
    sender,
  );
  const severity = SEVERITIES.get(given.priority);
  if (
    format === 'private' &&
    severity === undefined &&
    cases.some(({ conditions }) => conditions.length > 0)
  ) {
    note(
      'action',
      "The routes depend on the priority or the tags, which Opsgenie derives from the tool's own format. So that no page is lost, an alert without the label priority pages the people of all routes. Set the labels priority and tags in the intake's labels.",
    );
    const conditions = [{ label: 'priority', operator: '=', value: '' } as const];
    cases.unshift(...withoutConditions(cases, sender).map((one) => ({ ...one, conditions })));
  }
  const labels: Record<string, string> = severity ? { priority: given.priority, severity } : {};
  if (tags.length > 0) labels['tags'] = `${tags.join(',')}{{ range .tags }},{{ . }}{{ end }}`;
  Object.assign(labels, labelsFor(cases));
  noteSideEffects(sender, context);
  return {
    id,
    name,
    tool: type,
    key: given.apiKey || listed.apiKey || null,
    ...urls,
    ...(Object.keys(labels).length > 0 ? { labels } : {}),
    ...(given.suppressNotifications && { isQuiet: true }),
    maintenance: context.maintenance.get(id) ?? [],
    routes: routesOf(cases, context),
  };
}

function casesOfIntegration(given: Integration, { teams }: Context, sender: Sender): Case[] {
  if (given.suppressNotifications) {
    sender.note(
      'approximated',
      "An integration suppresses its notifications at Opsgenie, so its alerts page nobody. Tocsin still tells the root route's receiver of them.",
    );
    return [{ conditions: [], responders: [] }];
  }
  const owner = [
    given.ownerTeam,
    given.assignedTeam,
    { id: given.teamId, name: given.teamId },
  ].find((team) => team?.name);
  const responders = [...given.responders, ...given.recipients].filter(
    (responder) => responder.type !== 'none' && !(owner?.id && responder.id === owner.id),
  );
  if (owner) responders.unshift({ ...owner, type: 'team' });
  const own = responders.length > 0 ? casesOf(responders, sender) : [];
  // Opsgenie gives the alerts of a team's integration to that team, whatever responders the request names.
  if (
    owner ||
    !sender.hasBody ||
    given.ignoreRespondersFromPayload ||
    given.ignoreTeamsFromPayload
  ) {
    if (own.length === 0) sender.note('action', NO_RESPONDERS);
    return [...own];
  }
  sender.note(
    own.length > 0 ? 'approximated' : 'action',
    own.length > 0
      ? "The sender may name further responders in each alert. Tocsin pages the integration's own responders, and the first team that the alert names. It ignores the alert's other responders."
      : 'The sender names the responders in each alert. Tocsin pages the first team that the alert names, and ignores its other responders. An alert that names no team goes to your routing tree: give the root route a policy, or that alert pages nobody.',
  );
  return [...casesByTeam(teams, casesOf(responders, sender), sender), ...own];
}

const NO_RESPONDERS =
  'Opsgenie names no team and no responder for the alerts, so they go to your routing tree. Add a route with a policy, or they may page nobody.';

/** Returns null for a heartbeat that is turned off. */
export function heartbeatOf(
  given: NonNullable<Download['heartbeats']>[number],
  context: Context,
): Heartbeat | null {
  const { name, ownerTeam, alertMessage, alertTags } = given;
  const { directory } = context;
  const note = directory.notesAbout({ kind: 'heartbeat', id: name, name });
  if (!given.enabled) {
    note('dropped', 'A heartbeat that is turned off at Opsgenie is left out.');
    return null;
  }
  const sender = { directory, note, hasBody: false, teamIds: new Set<string>() };
  const cases = ownerTeam?.name ? casesOf([{ ...ownerTeam, type: 'team' }], sender) : [];
  noteFields(note, given);
  noteSideEffects(sender, context);
  if (cases.length === 0) note('action', NO_RESPONDERS);
  const priority = SEVERITIES.has(given.alertPriority) ? given.alertPriority : 'P3';
  return {
    id: name,
    name,
    intervalMs: millisecondsOf(given.interval, given.intervalUnit),
    severity: SEVERITIES.get(priority) ?? 'warning',
    ...(alertMessage ? { summary: alertMessage } : {}),
    labels: { priority, ...(alertTags.length > 0 ? { tags: alertTags.toSorted().join(',') } : {}) },
    routes: routesOf(cases, context),
  };
}

function routesOf(cases: readonly Case[], { policies }: Context): Route[] {
  return cases.map(({ responders, ...when }) => ({
    ...when,
    policy: policies.idFor(responders),
  }));
}
