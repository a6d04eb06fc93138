/**
 * Tells apart the kinds of message that a known sender has besides a problem and its recovery, such as tests and notices
 * of flapping. Each function returns what differs from the sender's templates in `known-senders.ts`.
 *
 * A message closes an alert only if its kind is listed as an end. A test never has the id of a real alert.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import type { Mapping } from '#commands/input/intakes.ts';
import { fieldsOf, firstText, itemsOf, wordOf, type Draft, type Fields } from './draft.ts';
import { INTAKE_LIMITS } from './limits.ts';
import { printedTimeOf } from './mapping.ts';
import { withGroupMembers } from './sender-groups.ts';
import { withoutSecretParameters } from './url-credentials.ts';

export interface Message {
  readonly body: Fields;
  /** The named groups of the sender's patterns. */
  readonly found: Readonly<Record<string, string | undefined>>;
  /** When the message arrived, in epoch milliseconds. */
  readonly nowMs: number;
  /** Returns what one of the sender's templates prints for the body. */
  readonly printed: (template: keyof Mapping) => string;
}

/** The texts that replace the output of a sender's templates, and further fields of the draft. */
export interface Kind
  extends Partial<Omit<Mapping, 'closed'>>, Pick<Draft, 'details' | 'formerId' | 'mayBeFall'> {
  readonly closed?: boolean;
  /** Set if the message changes nothing. */
  readonly isIgnored?: true;
}

/**
 * The annotation with the type of a Checkmk notification. An alert from before reducer version 12 lacks it, which
 * tells such an alert from the alert of a real service with the same name as an event's application.
 */
export const KIND_ANNOTATION = 'sender_kind';

/** The most values that name the place of a problem. More values would not fit into a text message. */
const PLACE_VALUES_MAX = 3;

/** Returns the different values that `summary` does not name yet, joined by commas. */
export function placeBesides(summary: string, values: readonly unknown[]): string {
  const text = summary.slice(0, INTAKE_LIMITS.summary);
  const words = new Set(text.split(/[\s,;:=(){}[\]'"]+|\.(?!\S)/));
  const isNew = (value: string): boolean =>
    value !== '' && !(/^[\w.-]+$/.test(value) ? words.has(value) : text.includes(value));
  return [...new Set(itemsOf(values).map(wordOf))]
    .filter(isNew)
    .slice(0, PLACE_VALUES_MAX)
    .join(', ');
}

/** Returns `what on place`, or only `what` if the place is empty. */
export function withPlace(what: string, place: string): string {
  return place === '' ? what : `${what} on ${place}`;
}

/** Returns the values of the labels that name the place of a problem, without the labels that many problems share. */
export function placeValuesOf(labels: Fields): readonly unknown[] {
  return Object.keys(labels)
    .filter((name) => !/^(?:__name__|alertname|severity|job|project_id|location|zone)$/.test(name))
    .map((name) => labels[name]);
}

/** Google's own summary may name neither the policy nor the resource, as for a PromQL condition. */
export function googleKind({ body, nowMs, printed }: Message): Kind {
  const incident = fieldsOf(body['incident']);
  const summary = printed('summary');
  const policy = wordOf(incident['policy_name']);
  const labels = {
    ...fieldsOf(fieldsOf(incident['metric'])['labels']),
    ...fieldsOf(fieldsOf(incident['resource'])['labels']),
  };
  const name = wordOf(incident['resource_display_name']);
  const places = name === '' ? placeValuesOf(labels) : [name];
  const start = withPlace(policy || summary, placeBesides(`${policy} ${summary}`, places));
  return {
    summary: start.startsWith(summary) ? start : `${start}: ${summary}`,
    // A message cuts a long summary, and shows the detail `entity` if the place is then missing.
    details: { entity: placeBesides(start, places.slice(0, 1)), labels },
    // Every test has the same id, and must page although the last test was acknowledged.
    ...(body['version'] === 'test' && { changed: String(nowMs) }),
  };
}

/** A test of Pingdom has the id of the real check. */
export function pingdomKind({ body, nowMs, printed }: Message): Kind {
  if (!/^This is a test message/i.test(wordOf(body['long_description']))) return {};
  const id = `test/${printed('id')}`;
  const summary = `Test: ${printed('summary')}`;
  return { id, summary, changed: String(nowMs) };
}

/** The status 3 is a maintenance, which is neither a problem nor a recovery. */
export function kumaKind({ body }: Message): Kind {
  return wordOf(fieldsOf(body['heartbeat'])['status']) === '3' ? { isIgnored: true } : {};
}

/** Names the project, because the title of an issue or a rule does not say where the problem is. */
export function sentryKind({ body }: Message): Kind {
  const { error, event = error, issue, metric_alert } = fieldsOf(body['data']);
  const metricAlert = fieldsOf(metric_alert);
  const entity = firstText(
    fieldsOf(fieldsOf(issue)['project'])['slug'],
    itemsOf(metricAlert['projects'] ?? fieldsOf(metricAlert['alert_rule'])['projects'])[0],
    /\/projects\/[^/]+\/([^/]+)\/events\//.exec(wordOf(fieldsOf(event)['url']))?.[1],
  );
  return { details: { entity } };
}

/** A test of Datadog links to the real monitor. A repeat has a title with `Re-`, so any other title is a change of state. */
export function datadogKind({ body, found, printed }: Message): Kind {
  const { again, group = '', name = '', scope, state = '', text = '' } = found;
  if (state === '') return {};
  const isChange = again === undefined && state.toLowerCase() !== 'renotify';
  const changed = isChange ? firstText(body['date'], body['last_updated']) : '';
  // A monitor can leave its group out of the title.
  const tags = scope === undefined ? (new URLSearchParams(`g=${group}`).get('g') ?? '') : '';
  const summary = withPlace(printed('summary'), name.includes(tags) ? '' : tags);
  if (/^\[TEST\]/i.test(name) || /^Test notification triggered by /m.test(text))
    return { id: `test/${printed('id')}`, summary, changed };
  return { summary, changed, mayBeFall: true };
}

/** The types of Checkmk's notifications that end a problem, if their state is `OK` or `UP`. */
const CHECKMK_ENDS = [
  'RECOVERY',
  'FLAPPINGSTOP',
  'FLAPPINGDISABLED',
  'DOWNTIMEEND',
  'DOWNTIMECANCELLED',
];

/** `subject` names the service or the host. */
function kindOfCheckmkType(type: string, subject: string, { printed }: Message): Kind {
  const isHealthy = printed('closed') === 'true';
  // Checkmk reports no problem while a service flaps, so the state of this moment proves nothing.
  if (type === 'FLAPPINGSTART') {
    const summary = `${subject} is flapping`;
    return { closed: false, summary, ...(isHealthy && { severity: 'warning' }) };
  }
  return isHealthy && !CHECKMK_ENDS.includes(type) ? { isIgnored: true } : {};
}

/** Reads Checkmk's notification context, whose names all begin with `prefix`. */
export function checkmkKind(prefix: string, message: Message): Kind {
  const field = (name: string): string => wordOf(message.body[prefix + name]);
  const type = field('NOTIFICATIONTYPE');
  const host = field('HOSTNAME');
  const what = field('WHAT') || (field('SERVICESTATE') === '' ? 'HOST' : 'SERVICE');
  const subject = what === 'HOST' ? host : `${field('SERVICEDESC')} on ${host}`;
  const kind = {
    ...kindOfCheckmkType(type, subject, message),
    details: { [KIND_ANNOTATION]: type },
  };
  const changed = field(`LAST${what}STATECHANGE`);
  const event = field('SERVICEPROBLEMID');
  // The Event Console reports all events of an application as one service.
  if (what === 'SERVICE' && event.startsWith('ec-id-')) {
    const formerId = message.printed('id');
    const summary = `${subject}: ${field('SERVICEOUTPUT')}`;
    const end = type === 'RECOVERY' && { closed: true };
    return { ...kind, id: `${formerId}/${event}`, formerId, summary, changed, ...end };
  }
  // A rule may send only `CRITICAL`. A new problem that began as `WARNING` then has no notification from `OK`.
  const previous = field(`PREVIOUS${what}HARDSTATE`);
  const isFromProblem = !['OK', 'UP', field(`${what}STATE`)].includes(previous);
  return type === 'PROBLEM' && isFromProblem ? { ...kind, changed, mayBeFall: true } : kind;
}

export function keepKind(message: Message): Kind {
  const { host, notification_type, service } = message.body;
  const subject = [service, host].map(wordOf).filter((part) => part !== '');
  return kindOfCheckmkType(wordOf(notification_type), subject.join(' on '), message);
}

/** The title of the plug-in for Splunk On-Call names a service and its host, but not the problem. */
export function splunkKind({ printed }: Message): Kind {
  const [output = ''] = printed('description').split('\n', 1);
  return output === '' ? {} : { summary: `${printed('summary')}: ${output}` };
}

/** Graylog's `event.source` is the Graylog server, so the place comes from the event's key and fields. */
export function graylogKind({ body, nowMs, printed }: Message): Kind {
  const event = fieldsOf(body['event']);
  const fields = fieldsOf(event['fields']);
  const summary = printed('summary');
  const own = [
    fields['host'] ?? fields['hostname'] ?? fields['source'],
    ...wordOf(event['key']).split('|'),
    ...Object.values(fieldsOf(event['group_by_fields'])),
  ];
  const hasOwn = own.some((value) => wordOf(value) !== '');
  const places = hasOwn ? own : [fieldsOf(itemsOf(body['backlog'])[0])['source']];
  return {
    summary: withPlace(summary, placeBesides(summary, places)),
    details: fields,
    // Every test has the same id, and must page although the last test was acknowledged.
    ...(event['id'] === 'NotificationTestId' && { changed: String(nowMs) }),
  };
}

/** The ids under which Uptime Kuma sends both its tests and its warnings of expiring certificates. It never closes them. */
const KUMA_NOTICE = /^(?:Uptime Kuma\/(?:undefined|test)|uptime-kuma-notification-test)$/;

/** Applies what is known of the senders that use PagerDuty's or Opsgenie's format. */
export function withKindOfApiSender(draft: Draft): Draft {
  if (draft.action !== 'trigger') return draft;
  if (KUMA_NOTICE.test(draft.id)) return { ...draft, id: '' };
  return withGroupMembers(withKindOfSensu(draft));
}

/**
 * Sensu's details are its whole event, with the command and the environment variables of the check. These often hold
 * passwords, so the alert keeps only the check's output and the namespace.
 *
 * Sensu reports a host that is lost, and a check that has outlived its `ttl`, only as warnings. Both are outages.
 */
function withKindOfSensu(draft: Draft): Draft {
  const { check, component, entity } = draft.details ?? {};
  if (!isObject(check) || !isObject(entity)) return draft;
  const output = wordOf(check['output']);
  const isOutage = component === 'keepalive' || output.startsWith('Last check execution was ');
  return {
    ...draft,
    ...(isOutage && draft.severity === 'warning' && { severity: 'critical' }),
    description: output,
    details: { component, namespace: fieldsOf(entity['metadata'])['namespace'] },
  };
}

/** Uptime Kuma's warning of an expiring certificate has the monitored URL in brackets. That URL may hold a token. */
export function withKindOfKumaNotice(draft: Draft): Draft {
  const { heartbeat, monitor, msg } = draft.data;
  if (heartbeat !== null || monitor !== null || typeof msg !== 'string') return draft;
  const text = msg.slice(0, INTAKE_LIMITS.annotation);
  return { ...draft, summary: text.replace(/[^\s\]]+/g, withoutSecretParameters) };
}

/**
 * Gives a trigger the start of its problem, if its format has none. Any sender can add Tocsin's own field `changed`.
 * Sensu's details say when the check was last OK.
 */
export function withProblemStart(draft: Draft, nowMs: number): Draft {
  const { action, data, details = {}, senderAt = 0 } = draft;
  if (action !== 'trigger' || senderAt !== 0) return draft;
  const start = firstText(data['changed'], fieldsOf(details['check'])['last_ok']);
  if (start === '') return draft;
  return { ...draft, senderAt: start === 'now' ? nowMs : printedTimeOf(start) };
}

/** Applies what is known of Grafana's legacy alerting, in which the rules of different dashboards may share a name. */
export function withKindOfLegacyGrafana(draft: Draft, nowMs: number): Draft {
  const { alert_uid, evalMatches, ruleId, ruleName, state } = draft.data;
  if (draft.id === '' || wordOf(ruleName) !== draft.id || wordOf(alert_uid) !== '') return draft;
  const metrics = itemsOf(evalMatches).map((each) => fieldsOf(each)['metric']);
  return {
    ...draft,
    // The label `intake_id` stays the name, so that silences keep matching.
    ...(wordOf(ruleId) !== '' && {
      id: `${draft.id}/${wordOf(ruleId)}`,
      formerId: draft.id,
      incident: draft.id,
    }),
    // A breach must page although somebody has acknowledged that the rule has no data.
    senderSeverity: state === 'alerting' ? 'critical' : 'error',
    details: { entity: placeBesides(draft.summary ?? '', metrics) },
    ...(draft.id === 'Test notification' && { senderAt: nowMs }),
  };
}
