/** Reads PagerDuty's services. Each integration of a service becomes an intake. */

import { z } from 'zod';
import { durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Condition, Hours, Intake, Route } from '../account.ts';
import { DAY_MINUTES } from '../calendar.ts';
import { noteFields } from '../fields.ts';
import { notesAbout, subjectOf, type AddNote } from '../notes.ts';
import * as api from './api.ts';
import { reportOwnRules, type EventRules } from './event-rules.ts';
import { readOutgoing, type NoteOutgoing } from './outgoing.ts';
import { lowUrgencyId } from './policies.ts';

const integration = api.auditedItem(
  'an integration',
  api.reference.extend({
    integration_key: api.text,
    integration_email: api.text,
    vendor: api.reference.nullish(),
  }), // An integration with the fields for e-mail is reported anyway.
  'service email_incident_creation email_filter_mode email_filters email_parsers email_parsing_fallback',
);

const urgency = z.object({ urgency: api.text });

const service = api.auditedItem(
  'a service',
  api.reference.extend({
    self: api.text,
    status: api.text,
    escalation_policy: api.reference.nullish(),
    teams: api.listOf(api.reference),
    integrations: api.listOf(integration),
    auto_resolve_timeout: api.number,
    acknowledgement_timeout: api.number,
    incident_urgency_rule: urgency
      .extend({
        type: api.text,
        during_support_hours: urgency.nullish(),
        outside_support_hours: urgency.nullish(),
      })
      .nullish(),
    support_hours: z
      .object({
        start_time: api.text,
        end_time: api.text,
        time_zone: api.text,
        days_of_week: api.listOf(z.number()),
      })
      .nullish(),
    scheduled_actions: api.listOf(z.unknown()),
    alert_grouping: api.text,
    alert_grouping_parameters: z.looseObject({ type: api.text }).nullish(),
    auto_pause_notifications_parameters: z
      .looseObject({ enabled: z.boolean().nullish() })
      .nullish(),
  }),
  'last_incident_timestamp alert_creation alert_grouping_timeout addons',
);

type Service = z.infer<typeof service>;
type Integration = z.infer<typeof integration>;

const EVENTS_PATH = '/in/pagerduty/v2/enqueue';
const WEBHOOK_PATH = '/in/webhook/KEY';

/** The acknowledgement timeout of each policy in milliseconds, by the id of the policy. */
type AckTimeouts = ReadonlyMap<string, number>;

export async function readIntakes(
  reading: api.Reading,
  rules: EventRules,
): Promise<{ ackTimeouts: AckTimeouts; intakes: Intake[] }> {
  const list = { path: '/services', field: 'services', item: service };
  const listWith = (...included: string[]): Promise<Service[] | null> =>
    api.readList(reading, { ...list, query: { 'include[]': included } }, 'optional');
  // Only some plans have auto-pause, and a refusal of that detail must not cost the services.
  const services =
    (await listWith('integrations', 'auto_pause_notifications_parameters')) ??
    (await listWith('integrations'));
  if (services === null) {
    const text = `PagerDuty did not let this token read the services. No intakes are imported, so no tool can page anybody. Import again with a key of the whole account.`;
    reading.notes.push({ level: 'action', text, subject: null });
  }
  const noteOutgoing = await readOutgoing(reading);
  const ackTimeouts = ackTimeoutsOf(services ?? []);
  const read = (each: Service): Promise<Intake[]> =>
    readService(reading, each, rules, noteOutgoing, ackTimeouts);
  const intakes = await reading.source.each(
    'Reading the integrations of services',
    services ?? [],
    read,
  );
  return { ackTimeouts, intakes: intakes.flat() };
}

/** PagerDuty has a timeout for each service. A policy gets the shortest timeout of its services, so that no page is lost. */
function ackTimeoutsOf(services: readonly Service[]): AckTimeouts {
  const timeouts = new Map<string, number>();
  for (const each of services) {
    const ownMs = (each.acknowledgement_timeout ?? 0) * SECOND_MS;
    for (const { policy } of ownMs > 0 ? routesOf(each) : [])
      if (policy !== null) timeouts.set(policy, Math.min(ownMs, timeouts.get(policy) ?? Infinity));
  }
  return timeouts;
}

async function readService(
  reading: api.Reading,
  of: Service,
  rules: EventRules,
  noteOutgoing: NoteOutgoing,
  ackTimeouts: AckTimeouts,
): Promise<Intake[]> {
  const { source, notes } = reading;
  const { id, name } = api.named(of);
  const host = `https://events.${of.self?.includes('.eu.pagerduty.com/') ? 'eu.' : ''}pagerduty.com`;
  const isQuiet = of.status === 'disabled';
  const shared = {
    routes: routesOf(of),
    ...(isQuiet && { isQuiet }),
    maintenance: rules.maintenance.flatMap(({ service, ...period }) =>
      service === id ? [period] : [],
    ),
    ...(of.auto_resolve_timeout ? { closeAfterMs: of.auto_resolve_timeout * SECOND_MS } : {}),
  };
  const intakes: Intake[] = [];
  for (const listed of of.integrations) {
    const path = api.pathTo(`${api.pathTo('/services', of)}/integrations`, listed);
    const isExpanded = listed.integration_key || listed.integration_email;
    const answer = isExpanded ? null : await source.getIfAllowed(z.object({ integration }), path);
    const each = answer?.integration ?? listed;
    const intake = {
      id: `${id}/${each.id}`,
      name: of.integrations.length === 1 ? name : `${name} ${api.named(each).name}`,
      tool: each.vendor?.summary || each.vendor?.name || api.named(each).name,
      ...addressOf(each, host),
      ...shared,
    };
    intakes.push(intake);
    noteFields(notesAbout(notes, subjectOf('intake', intake)), each);
  }
  if (intakes.length === 0 && rules.hasGlobalKeys) {
    const advice = `This service has no integration of its own. If a global key routes events to the service, give the tool that sends these events the key of this intake.`;
    const address = { key: null, oldUrl: `${host}/v2/enqueue`, path: EVENTS_PATH, advice };
    intakes.push({ id, name, tool: 'a tool with a global key', ...address, ...shared });
  } else if (intakes.length === 0) {
    const text = `These services have no integration, so they get no intake. To page their people by hand, use "tocsin page".`;
    notes.push({ level: 'dropped', text, subject: null, detail: name });
    return [];
  }

  const noteAll: AddNote = (...parts) => {
    for (const intake of intakes) notesAbout(notes, subjectOf('intake', intake))(...parts);
  };
  await reportOwnRules(reading, of, rules, isQuiet ? () => undefined : noteAll);
  for (const intake of intakes) {
    reading.teams.add('intake', intake.id, of.teams.map(api.named));
    const note = notesAbout(notes, subjectOf('intake', intake));
    if (isQuiet) {
      const text = `These services are disabled at PagerDuty. Their intakes accept alerts, and page nobody until you give their route an "escalation".`;
      note('approximated', text);
      continue;
    }
    if (!intake.oldUrl.endsWith('/v2/enqueue')) {
      const text = `The tools of these intakes do not send PagerDuty's Events API v2, so a new URL may not be enough to get their pages. Follow the advice beside each new URL below, and send a test alert.`;
      note('action', text);
    }
    noteDifferences(of, note, ackTimeouts);
    noteFields(note, of);
    noteOutgoing([id, ...of.teams.map((team) => team.id)], note);
  }
  return intakes;
}

/** Says where the tool of an integration sends today, and what must change in the tool. */
function addressOf(
  of: Integration,
  host: string,
): Pick<Intake, 'key' | 'oldUrl' | 'path' | 'advice'> {
  const type = of.type ?? '';
  const vendor = of.vendor ? api.named(of.vendor).name : '';
  const key = of.integration_key || null;
  if (type.includes('email') || (key === null && of.integration_email)) {
    const advice = `Tocsin receives no e-mail. Let the tool send a webhook, or let a mail service turn its mails into JSON webhooks. Then give the intake a mapping.`;
    return {
      key: null,
      oldUrl: of.integration_email ?? 'an e-mail address',
      path: WEBHOOK_PATH,
      advice,
    };
  }
  const ownUrl = { key, oldUrl: `${host}/integration/KEY/enqueue`, path: WEBHOOK_PATH };
  if (/cloudwatch/i.test(`${type} ${vendor}`)) {
    return {
      ...ownUrl,
      advice:
        'Subscribe the new URL to the SNS topic. The request to confirm the subscription opens an alert; visit its link.',
    };
  }
  const events = { key, oldUrl: `${host}/v2/enqueue`, path: EVENTS_PATH };
  const useRoutingKey =
    'In Alertmanager, set "url", and use "routing_key". With "service_key", Alertmanager ignores "url" and still posts to PagerDuty.';
  if (type.startsWith('generic_events_api')) {
    const oldUrl = `${host}/generic/2010-04-15/create_event.json`;
    return {
      ...events,
      oldUrl,
      advice: `Tocsin does not accept the Events API v1. Switch the tool to the Events API v2, or to a webhook. ${useRoutingKey}`,
    };
  }
  if (/prometheus/i.test(vendor)) return { ...events, advice: useRoutingKey };
  if (type.startsWith('events_api_v2') || type === '') {
    const advice = `If the tool has no setting for PagerDuty's URL, let it send a webhook to ${WEBHOOK_PATH}, and give the intake a mapping.`;
    return vendor === '' ? events : { ...events, advice };
  }
  return {
    ...ownUrl,
    advice: `PagerDuty translated this tool's own format. Follow the tool's recipe in the manual, or give the intake a mapping. Otherwise each request may open a new alert that the tool cannot close.`,
  };
}

/** Returns null if PagerDuty does not show the support hours, or if Tocsin does not know their time zone. */
function supportHoursOf({ support_hours: given }: Service): Hours | null {
  const zone = given?.time_zone ? api.ianaZone(given.time_zone) : null;
  const [start = NaN, end = NaN] = [given?.start_time, given?.end_time].map((time) => {
    const [hour = NaN, minute = NaN] = (time ?? '').split(':').map(Number);
    return hour * 60 + minute;
  });
  if (!given?.days_of_week.length || zone === null || Number.isNaN(start + end)) return null;
  // Hours that end at or before their start end on the next day.
  const minutes = end > start ? end - start : end - start + DAY_MINUTES;
  // PagerDuty counts from Monday as 1.
  const starts = given.days_of_week.map((day) => ((day + 6) % 7) * DAY_MINUTES + start);
  return { zone, windows: starts.map((startMinute) => ({ startMinute, minutes })) };
}

function routesOf(of: Service): Route[] {
  const policy = of.escalation_policy?.id;
  if (policy === undefined || of.status === 'disabled') return [{ conditions: [], policy: null }];
  const rule = of.incident_urgency_rule;
  if (rule?.type !== 'use_support_hours') return routesFor(policy, rule?.urgency);
  const during = rule.during_support_hours?.urgency;
  const outside = rule.outside_support_hours?.urgency;
  const hours = supportHoursOf(of);
  // Without the hours, the higher urgency counts, so that no page is lost.
  if (hours === null) {
    const isOutsideHigher = during === 'low' || (during === 'severity_based' && outside !== 'low');
    return routesFor(policy, isOutsideHigher ? outside : during);
  }
  // Each severity gets its own pair of routes, so an alert whose urgency is the same at all hours keeps its escalation.
  const hasSeverities = during === 'severity_based' || outside === 'severity_based';
  return (hasSeverities ? [true, false] : [false]).flatMap((isMinor) => {
    const conditions = isMinor ? [IS_MINOR] : [];
    return [
      { conditions, hours, policy: policyFor(policy, during, isMinor) },
      { conditions, policy: policyFor(policy, outside, isMinor) },
    ];
  });
}

/** Matches the alerts to which `severity_based` gives low urgency. */
const IS_MINOR: Condition = { label: 'severity', operator: '=~', value: 'info|warning' };

type Urgency = string | null | undefined;

/** Returns the routes for an urgency that applies at all hours. */
function routesFor(policy: string, kind: Urgency): Route[] {
  const others = { conditions: [], policy: policyFor(policy, kind, false) };
  if (kind !== 'severity_based') return [others];
  return [{ conditions: [IS_MINOR], policy: lowUrgencyId(policy) }, others];
}

/** Returns the id of the policy, or of its copy with low urgency. An unknown urgency counts as high. */
function policyFor(policy: string, kind: Urgency, isMinor: boolean): string {
  return kind === 'low' || (kind === 'severity_based' && isMinor) ? lowUrgencyId(policy) : policy;
}

/** Reports the settings of a service that its intakes cannot carry over exactly. */
function noteDifferences(of: Service, note: AddNote, ackTimeouts: AckTimeouts): void {
  const rule = of.incident_urgency_rule;
  if (rule?.type === 'use_support_hours' && supportHoursOf(of) === null) {
    const text = `At PagerDuty, the urgency of these services depends on support hours that the import could not read. Tocsin uses the higher urgency at all hours, so an alert may now wake somebody. To postpone pages to the support hours, give the intake's route "active_time_intervals".`;
    note('action', text);
  }
  // The only scheduled action raises open incidents to high urgency when the support hours begin.
  if (
    of.scheduled_actions.length > 0 &&
    /^(?:low|severity_based)$/.test(rule?.during_support_hours?.urgency ?? '')
  ) {
    const text = `PagerDuty raises the open incidents of these services to high urgency when the support hours begin. In Tocsin, these alerts get the urgency of a new alert in the support hours, which may be low.`;
    note('action', text);
  }
  const policyMs = Math.min(
    ...routesOf(of).map(({ policy }) => ackTimeouts.get(policy ?? '') ?? Infinity),
  );
  if (policyMs < (of.acknowledgement_timeout || Infinity) * SECOND_MS) {
    const text = `These services share their policy with a service that has a shorter acknowledgement timeout. In Tocsin, that timeout is the "ack_timeout" of the policy, so the acknowledged alerts of these services also page again after this time.`;
    note('approximated', text, durationText(policyMs));
  }
  if (of.auto_resolve_timeout) {
    const text = `PagerDuty resolves the incidents of these services after a timeout. The timeout is now the intake's "close_after", which each repeated trigger restarts.`;
    note('approximated', text, durationText(of.auto_resolve_timeout * SECOND_MS));
  }
  if (of.alert_grouping_parameters?.type || of.alert_grouping) {
    const text = `PagerDuty groups the alerts of these services into incidents. In Tocsin each alert pages, unless you give the intake's route a "group_by".`;
    note('approximated', text);
  }
  if (of.auto_pause_notifications_parameters?.enabled) {
    const text = `PagerDuty holds back the alerts of these services that it expects to resolve soon. Tocsin pages at once, unless you give the intake's route a "group_wait".`;
    note('approximated', text);
  }
}
