/** Reads OnCall's integrations as intakes, with their routes and their heartbeats. */

import { labelsFor, type Account, type Heartbeat, type Intake, type Route } from '../account.ts';
import { hasValue, noteFields } from '../fields.ts';
import { notesAbout, type AddNote, type Note, type NoteLevel } from '../notes.ts';
import type { Teams } from '../teams.ts';
import type { Source } from '../vendor.ts';
import {
  inOrderBy,
  INTEGRATION,
  listIfAllowed,
  ROUTE,
  WEBHOOK,
  type ApiIntegration,
  type ApiRoute,
  teamsWithIds,
} from './api.ts';
import { ALWAYS, translateCondition, type Caveat } from './conditions.ts';
import type { Chains } from './policies.ts';

/** The types whose bodies Tocsin reads as OnCall's default templates did, with the name of the tool. */
const UNDERSTOOD = new Map([
  ['alertmanager', 'Alertmanager'],
  ['grafana_alerting', 'Grafana Alerting'],
  ['grafana', 'Grafana'],
  ['amazon_sns', 'Amazon SNS'],
  ['kapacitor', 'Kapacitor'],
  ['zabbix', 'Zabbix'],
  ['formatted_webhook', 'Formatted webhook'],
]);
const NO_ROUTE = ROUTE.parse({});
/** The types by which people page each other. OnCall makes such an integration for every team. */
const MANUAL_TYPES = ['direct_paging', 'manual'];

const WEBHOOKS_PATH = '/api/v1/webhooks/';
/** The triggers of the webhooks that no event of an alert calls. A step that calls a webhook has its own note. */
const OTHER_TRIGGERS = ['escalation', 'personal notification'];

const ADVICE = {
  email:
    'Tocsin receives no e-mail. Let a mail service turn the mails into JSON webhooks to the new URL, and give the intake a mapping.',
  manual:
    'People used this integration to page a team by hand. In Tocsin, they use "tocsin page" or the web interface.',
  templates:
    'Its own Jinja2 templates in OnCall grouped, acknowledged or resolved the alerts, and are not imported. Give the intake a mapping that does the same, or its alerts may page separately, and never close.',
  unknownBody:
    'Unless the body has the field alert_uid, each request opens a new alert that only a person can close. Give the intake a mapping that names the id of an alert, and says when it closes.',
  withoutId:
    'Check that the senders give each problem an alert_uid. OnCall put all bodies without alert_uid into one group, which any recovery resolved. Tocsin identifies such a body by its title, so a recovery with another title closes nothing, and the alert keeps paging.',
  texts:
    "Its own templates for the texts of messages are not imported, so messages have Tocsin's default text.",
  sns: 'Subscribe the new URL to the SNS topic. The request for confirmation opens an alert; open its link to confirm.',
};

const CAVEATS: Readonly<Record<Caveat, readonly [NoteLevel, string]>> = {
  group: [
    'approximated',
    'OnCall chose one route for a whole group of alerts. Tocsin chooses a route for each alert, by its labels.',
  ],
  oldLabels: [
    'approximated',
    "A route tests payload.labels, which only OnCall's older integrations have, so it may never have matched. In Tocsin, it tests the labels of each alert.",
  ],
  partial: [
    'action',
    'A route searches the whole body for a text. Tocsin searches each alert, but not the fields around the alerts, such as receiver and title. If the text is only there, the alert takes a later route. Replace the condition by a matcher on a label.',
  ],
  substring: [
    'approximated',
    'A route looks for a text in a field. If the field is a list, OnCall compared whole items, whereas Tocsin also finds the text inside an item.',
  ],
};

/** `hasSlack` says whether the account is connected to Slack. */
export async function readIntakes(
  source: Source,
  chains: Chains,
  hasSlack: boolean,
  notes: Note[],
  teams: Teams,
): Promise<Pick<Account, 'heartbeats' | 'intakes'>> {
  const integrations = await listIfAllowed(source, INTEGRATION, '/api/v1/integrations/');
  const allRoutes = integrations?.length
    ? await listIfAllowed(source, ROUTE, '/api/v1/routes/')
    : [];
  if (integrations === null || allRoutes === null) {
    const text =
      integrations === null
        ? "The token may not read OnCall's integrations, so no intake or heartbeat is imported, and no alert can arrive. Import again with an admin's token."
        : "The token may not read OnCall's routes, so every alert takes the default route of its integration. Import again with an admin's token.";
    notes.push({ level: 'action', text, subject: null });
  }
  const webhooks = await listIfAllowed(source, WEBHOOK, WEBHOOKS_PATH);
  const routesOfIntegration = inOrderBy(allRoutes ?? [], (route) => route.integration_id);
  const intakes = [] as Intake[];
  const heartbeats = [] as Heartbeat[];
  for (const integration of integrations ?? []) {
    const { id } = integration;
    const name = integration.name || id;
    const type = integration.type || 'webhook';
    const note = notesAbout(notes, { kind: 'intake', id, name });
    const own = routesOfIntegration.get(id) ?? [];
    const last =
      own.find((route) => route.is_the_last_route) ?? integration.default_route ?? NO_ROUTE;
    const ordered = [...own.filter((route) => !route.is_the_last_route), last];
    if (MANUAL_TYPES.includes(type) && ordered.every((route) => !route.escalation_chain_id)) {
      note(
        'dropped',
        'The integration is for paging by hand, and has no escalation chain. In Tocsin, use "tocsin page" or the web interface.',
      );
      continue;
    }
    const routing = routingOf(ordered, type, chains, note);
    const advice = adviceFor(integration, type);
    for (const text of advice) note(text === ADVICE.texts ? 'dropped' : 'action', text);
    noteFields(note, integration, ...ordered);
    noteChats(ordered, hasSlack, note);
    if (source.gaps.isHidden(WEBHOOKS_PATH))
      note(
        'dropped',
        'The import could not read whether OnCall calls outgoing webhooks for the alerts.',
      );
    for (const { integration_filter: only, ...webhook } of webhooks ?? []) {
      const isCalled =
        webhook.is_webhook_enabled !== false &&
        !OTHER_TRIGGERS.includes(webhook.trigger_type ?? '');
      if (isCalled && (!only?.length || only.includes(id)))
        note(
          'action',
          'OnCall calls an outgoing webhook for the alerts, and Tocsin does not. If the webhook is still needed, add a receiver for it, and name the receiver in the routes of the intake.',
          webhook.name || webhook.id,
        );
    }
    if (type === 'formatted_webhook' && !advice.includes(ADVICE.templates))
      note('action', ADVICE.withoutId);
    const from = integration.maintenance_started_at ?? source.year.from;
    const to = integration.maintenance_mode
      ? (integration.maintenance_end_at ?? source.year.to)
      : 0;
    intakes.push({
      id,
      name,
      tool: UNDERSTOOD.get(type) ?? type.replaceAll('_', ' '),
      ...addressOf(integration, type),
      ...(advice.length > 0 && { advice: advice.join(' ') }),
      ...(to > source.year.from && { maintenance: [{ from, to }] }),
      ...routing,
    });
    const owners = teamsWithIds(integration.team_id);
    teams.add('intake', id, owners);
    if (!integration.heartbeat) continue;
    teams.add('heartbeat', id, owners);
    heartbeats.push({
      id,
      name,
      intake: id,
      intervalMs: null,
      summary: `${name} has stopped sending its heartbeat`,
      routes: routing.routes.slice(-1),
    });
  }
  return { intakes, heartbeats };
}

function addressOf(
  { inbound_email, link }: ApiIntegration,
  type: string,
): Pick<Intake, 'key' | 'oldUrl' | 'path'> {
  const [, base, slug = encodeURIComponent(type), key] =
    /^(.*)\/integrations\/v1\/([^/]+)\/([^/]+)\/?$/.exec(link ?? '') ?? [];
  const path = `/integrations/v1/${slug}/KEY/`;
  // The name of the mailbox is the key, which a report must not show.
  const otherwise = inbound_email
    ? inbound_email.replace(/^[^@]*/, 'KEY')
    : `Grafana OnCall${path}`;
  return {
    key: key !== undefined && /^[\w-]+$/.test(key) ? key : null,
    oldUrl: base === undefined ? otherwise : base + path,
    path,
  };
}

/** Returns nothing if a new URL is enough. */
function adviceFor({ templates }: ApiIntegration, type: string): readonly string[] {
  if (type === 'inbound_email') return [ADVICE.email];
  if (MANUAL_TYPES.includes(type)) return [ADVICE.manual];
  const { acknowledge_signal, grouping_key, resolve_signal, ...texts } = templates ?? {};
  const hasOwnRules = [acknowledge_signal, grouping_key, resolve_signal].some(hasValue);
  const body = hasOwnRules ? [ADVICE.templates] : UNDERSTOOD.has(type) ? [] : [ADVICE.unknownBody];
  return [
    ...(type === 'amazon_sns' ? [ADVICE.sns] : []),
    ...body,
    ...(hasValue(texts) ? [ADVICE.texts] : []),
  ];
}

/** Reports the chats to which the routes post. Slack is turned on by default, even in an account without Slack. */
function noteChats(routes: readonly ApiRoute[], hasSlack: boolean, note: AddNote): void {
  const isOn = (chat: ApiRoute['telegram']): boolean => chat?.enabled ?? Boolean(chat?.id);
  const chats = {
    Slack: routes.some(
      ({ slack }) => slack && slack.enabled !== false && (slack.channel_id || hasSlack),
    ),
    Telegram: routes.some(({ telegram }) => isOn(telegram)),
    'Microsoft Teams': routes.some(({ msteams }) => isOn(msteams)),
    Mattermost: routes.some(({ mattermost }) => isOn(mattermost)),
  };
  for (const [chat, isUsed] of Object.entries(chats))
    if (isUsed)
      note(
        'dropped',
        `OnCall also posted the alerts to a ${chat} channel: the channel of the route, or else the default channel. To keep that, name a receiver for that channel in the routes of the intake.`,
      );
}

/**
 * Translates the routes, of which the last is the default route. The alerts of a route that is left out go on to the
 * later routes. So that these alerts still page, a later route that paged nobody gets a policy.
 */
function routingOf(
  ordered: readonly ApiRoute[],
  type: string,
  chains: Chains,
  note: AddNote,
): Pick<Intake, 'labels' | 'routes' | 'severity'> {
  const routes: Route[] = [];
  let standIn: string | null = null;
  const hasPolicy = (id: string | null | undefined): id is string =>
    chains.policies.some((each) => each.id === id);
  // The alerts of a lost chain paged somebody, so any policy of the integration is better than none.
  const anyPolicy = ordered.map((route) => route.escalation_chain_id).find(hasPolicy) ?? null;
  for (const [i, route] of ordered.entries()) {
    const chain = route.escalation_chain_id;
    const term = route.routing_regex ?? '';
    const isDefault = i === ordered.length - 1;
    const shown = isDefault ? 'the default route' : term.replace(/\s+/g, ' ');
    const pages = hasPolicy(chain) || standIn !== null;
    const translated = isDefault
      ? ALWAYS
      : translateCondition(route.routing_type ?? 'regex', term, { type, pages });
    const isLost =
      (Boolean(chain) && !hasPolicy(chain) && !chains.quiet.has(chain ?? '')) ||
      route.misshapenFields.some((field) => /^(?:routing|escalation)_/.test(field));
    if (isLost) standIn ??= anyPolicy;
    // If a route on `payload.labels` never matched in OnCall, its translation would mute alerts that paged.
    const mayLosePages = translated?.caveats.includes('oldLabels') === true && !hasPolicy(chain);
    if (translated === null || mayLosePages || (isLost && !isDefault)) {
      if (hasPolicy(chain)) standIn ??= chain;
      const target = chains.policies.find(({ id }) => id === chain)?.name;
      note(
        'action',
        'A route is left out, because its condition or its escalation chain has no translation. Its alerts take the next route that matches, and so may page other people than in OnCall. Add the route by hand.',
        target === undefined ? shown : `${shown}, to ${target}`,
      );
      continue;
    }
    const policy = hasPolicy(chain) ? chain : standIn;
    if (policy !== null && policy !== chain)
      note(
        'action',
        'A route has no policy of its own, but may get alerts that paged somebody in OnCall. So that no page is lost, it pages by the policy of another route. Correct this route when you have added what was left out.',
        shown,
      );
    else if (policy === null && isLost)
      note(
        'action',
        'The alerts of the default route page nobody, because its escalation chain could not be imported. Give the route a policy.',
      );
    for (const caveat of translated.caveats)
      note(...CAVEATS[caveat], caveat === 'group' ? '' : shown);
    if (translated.caveats.includes('partial') && hasPolicy(chain)) standIn ??= chain;
    routes.push(...translated.alternatives.map((conditions) => ({ conditions, policy })));
  }
  const labels = labelsFor(routes);
  // By default, an alert without a severity is critical in Tocsin, and would match a route that it missed in OnCall.
  const testsSeverity = routes.some(({ conditions }) =>
    conditions.some(({ label }) => label === 'severity'),
  );
  return {
    routes,
    ...(Object.keys(labels).length > 0 ? { labels } : {}),
    ...(testsSeverity ? { severity: 'unknown' } : {}),
  };
}
