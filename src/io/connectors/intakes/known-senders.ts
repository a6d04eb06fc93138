/**
 * Reads the fixed bodies of well-known senders, each with a built-in mapping.
 *
 * These mappings apply only to a body that has no id in OnCall's format. They set no label but `intake_id`, so routes and
 * silences match the alert as they would match any unknown body.
 *
 * The templates read a plain problem and its recovery. `kinds.ts` has the other kinds of message.
 */

import type { Mapping } from '#commands/input/intakes.ts';
import { azureActivityKind, azureKind } from './azure-kinds.ts';
import { fieldsOf, wordOf, type Fields, type Read } from './draft.ts';
import {
  checkmkKind,
  datadogKind,
  googleKind,
  graylogKind,
  keepKind,
  kumaKind,
  pingdomKind,
  sentryKind,
  splunkKind,
  type Kind,
  type Message,
} from './kinds.ts';
import { readTexts, type Render } from './mapping.ts';
import { onCallIdOf } from './oncall.ts';
import { withoutSecretParameters } from './url-credentials.ts';

/**
 * The templates of a sender. If the sender never closes a kind of alert, `id` must differ for each event. Otherwise an
 * old acknowledgement would hide the next problem.
 */
interface KnownSender extends Partial<Mapping> {
  /** The paths of the fields that identify the sender's body, separated by spaces. `|` joins alternatives. */
  readonly has: string;
  /** The body changes nothing if this template prints `true`. */
  readonly ignored?: string;
  /** The patterns to search for in fields of the body. Templates see the named groups as the fields of `.found`. */
  readonly finds?: readonly (readonly [field: string, pattern: RegExp])[];
  /** Returns what the kind of a message changes in the output of the templates. */
  readonly kindOf?: (message: Message) => Kind;
}

/** How many characters of a field are searched for a pattern of `finds`. */
const SEARCHED_MAX = 65_536;

/** Returns the row for Checkmk's notification context, whose names all begin with `prefix`. */
function checkmkContext(prefix: string): KnownSender {
  // `$of` is HOST or SERVICE.
  const field = (name: string): string => `(index . (printf "${prefix}${name}" $of))`;
  const start = `{{ $of := or .${prefix}WHAT (and .${prefix}SERVICESTATE "SERVICE") "HOST" }}{{ $state := ${field('%sSTATE')} }}`;
  const host = `{{ .${prefix}HOSTNAME }}`;
  // In a notification about a host, the Nagios core fills the fields of the service with the names of their macros.
  const service = `and (ne (print .${prefix}WHAT) "HOST") .${prefix}SERVICEDESC`;
  return {
    has: `${prefix}NOTIFICATIONTYPE ${prefix}HOSTNAME ${prefix}HOSTSTATE|${prefix}SERVICESTATE`,
    kindOf: (message) => checkmkKind(prefix, message),
    id: `${host}{{ with ${service} }}/{{ . }}{{ end }}`,
    summary: `${start}{{ with ${service} }}{{ . }} on {{ end }}${host} is {{ $state }}`,
    description: `${start}{{ ${field('%sOUTPUT')} }}`,
    severity: `${start}{{ if eq $state "WARNING" }}warning{{ else if eq $state "UNKNOWN" "UNREACHABLE" }}error{{ else }}critical{{ end }}`,
    changed: `${start}{{ if eq ${field('PREVIOUS%sHARDSTATE')} "OK" "UP" }}{{ ${field('LAST%sSTATECHANGE')} }}{{ end }}`,
    closed: `${start}{{ eq $state "OK" "UP" }}`,
    ignored: `{{ eq .${prefix}NOTIFICATIONTYPE "ACKNOWLEDGEMENT" "DOWNTIMESTART" }}`,
  };
}

/** Returns a template that prints the metrics of a condition of Azure Monitor, as in `: Requests is 0 (threshold 1)`. */
function azureReadings(condition: string): string {
  const dimensions =
    '{{ range .dimensions }}{{ if not (match "(?i)resourceid$" .name) }} for {{ .name }} {{ .value }}{{ end }}{{ end }}';
  return `{{ range $at, $_ := ${condition}.allOf }}{{ if $at }},{{ else }}:{{ end }} {{ or .metricName .metricMeasureColumn "the result" }}${dimensions} is {{ .metricValue }} (threshold {{ .threshold }}){{ end }}`;
}

const STATE_WORD = '(?:up|down|ok|alerting|firing|problem|resolved|recovered)';
/** Matches the word of state at either end of a title, as in `Shop is down` and `[OK] Shop`. */
const STATE_IN_TITLE = `\`(?i)^\\[?${STATE_WORD}(?:\\]|:|$) *| (?:is )?${STATE_WORD}$\``;

const SENDERS: Readonly<Record<string, KnownSender>> = {
  'Google Cloud Monitoring': {
    has: 'incident.incident_id incident.state',
    kindOf: googleKind,
    id: '{{ .incident.incident_id }}',
    summary:
      '{{ with .incident }}{{ or .summary .policy_name .condition_name (print "Incident " .incident_id) }}{{ end }}',
    description:
      '{{ with .incident }}{{ with .policy_name }}Policy: {{ . }}\n{{ end }}{{ .documentation.content }}{{ end }}',
    severity: '{{ .incident.severity }}',
    url: '{{ .incident.url }}',
    closed: '{{ eq (toLower .incident.state) "closed" }}',
  },
  'Azure Monitor': {
    has: 'data.essentials.monitorCondition',
    kindOf: azureKind,
    id: '{{ .data.essentials.alertId }}',
    summary: `{{ with .data.essentials }}{{ .alertRule }}{{ with or (index .configurationItems 0) (index .alertTargetIDs 0) }} on {{ reReplaceAll ".*/" "" . }}{{ end }}{{ end }}${azureReadings('.data.alertContext.condition')}`,
    description: '{{ .data.essentials.description }}',
    severity: '{{ .data.essentials.severity }}',
    url: '{{ .data.essentials.investigationLink }}',
    closed: '{{ eq .data.essentials.monitorCondition "Resolved" }}',
  },
  'Azure Monitor, without the common alert schema': {
    has: 'schemaId data.status data.context.id data.context.condition',
    id: '{{ with .data.context }}{{ .id }} {{ .resourceId }}{{ range .condition.allOf }}{{ range .dimensions }} {{ .value }}{{ end }}{{ end }}{{ end }}',
    summary: `{{ .data.context.name }}{{ with .data.context.resourceName }} on {{ . }}{{ end }}${azureReadings('.data.context.condition')}`,
    description: '{{ .data.context.description }}',
    url: '{{ .data.context.portalLink }}',
    changed: '{{ .data.context.timestamp }}',
    closed: '{{ eq .data.status "Deactivated" "Resolved" }}',
  },
  "Azure's activity log, without the common alert schema": {
    has: 'schemaId data.context.activityLog',
    kindOf: azureActivityKind,
  },
  Pingdom: {
    has: 'check_id current_state',
    kindOf: pingdomKind,
    id: '{{ .check_id }}',
    summary:
      '{{ or .check_name .check_id }} is {{ toLower .current_state }}{{ with .description }}: {{ . }}{{ end }}',
    description: '{{ .long_description }}',
    url: '{{ .check_params.full_url }}',
    changed: '{{ or .state_changed_timestamp .state_changed_utc_time }}',
    closed: '{{ eq .current_state "UP" "SUCCESS" }}',
  },
  // The type 1 is down, 2 is up, and 3 is a certificate or a domain that will expire.
  UptimeRobot: {
    has: 'monitorID|monitorURL alertType',
    id: '{{ if eq (print .alertType) "1" "2" }}{{ or .monitorID (print .monitorFriendlyName " " .monitorURL) }}{{ end }}',
    summary:
      '{{ or .monitorFriendlyName .monitorURL .monitorID }}{{ if eq (print .alertType) "1" }} is down{{ end }}{{ with or .alertDetails .alertTypeFriendlyName }}: {{ . }}{{ end }}',
    description: '{{ .alertDetails }}',
    url: '{{ .monitorURL }}',
    changed: '{{ .alertDateTime }}',
    closed: '{{ eq (print .alertType) "2" }}',
  },
  // Only the heartbeat that changes the state is `important`.
  'Uptime Kuma': {
    has: 'monitor.id heartbeat.status',
    kindOf: kumaKind,
    id: '{{ .monitor.id }}',
    summary: '{{ or .msg .monitor.name }}',
    url: '{{ .monitor.url }}',
    changed: '{{ if .heartbeat.important }}{{ .heartbeat.time }}{{ end }}',
    closed: '{{ eq (print .heartbeat.status) "1" }}',
  },
  'a metric alert of Sentry': {
    has: 'action data.metric_alert',
    kindOf: sentryKind,
    id: '{{ with .data.metric_alert.id }}metric-alert/{{ . }}{{ end }}',
    summary:
      '{{ with .data }}{{ or .metric_alert.title .metric_alert.alert_rule.name .description_title }}{{ end }}',
    description: '{{ .data.description_text }}',
    severity: '{{ .action }}',
    url: '{{ .data.web_url }}',
    closed: '{{ eq .action "resolved" }}',
  },
  // The id is the id of the next row, so resolving the issue closes the alert. `changed` makes a later event page again.
  'an issue alert of Sentry': {
    has: 'action data.event data.triggered_rule|data.event.event_id',
    kindOf: sentryKind,
    id: '{{ with .data.event }}{{ if and .issue_id .received }}issue/{{ .issue_id }}{{ else }}{{ .event_id }}{{ end }}{{ end }}',
    summary: '{{ or .data.event.title .data.event.message .data.triggered_rule }}',
    description: '{{ .data.event.culprit }}{{ with .data.triggered_rule }}\nRule: {{ . }}{{ end }}',
    severity: '{{ .data.event.level }}',
    url: '{{ .data.event.web_url }}',
    changed: '{{ reReplaceAll `\\..*` "" (toJson .data.event.received) }}',
  },
  'an issue of Sentry': {
    has: 'action data.issue.id data.issue.title',
    kindOf: sentryKind,
    id: 'issue/{{ .data.issue.id }}',
    summary: '{{ .data.issue.title }}',
    description: '{{ .data.issue.culprit }}',
    severity: '{{ .data.issue.level }}',
    url: '{{ or .data.issue.web_url .data.issue.permalink }}',
    changed: '{{ if eq .action "unresolved" }}{{ .data.issue.lastSeen }}{{ end }}',
    closed: '{{ eq .action "resolved" "archived" "ignored" }}',
    ignored: '{{ eq .action "assigned" }}',
  },
  'an error of Sentry': {
    has: 'action data.error.event_id',
    kindOf: sentryKind,
    summary: '{{ .data.error.title }}',
    url: '{{ .data.error.web_url }}',
  },
  'a comment of Sentry': {
    has: 'action data.comment_id data.issue_id',
    kindOf: () => ({ isIgnored: true }),
  },
  'an installation of Sentry': {
    has: 'action data.installation.uuid data.installation.app',
    ignored: 'true',
  },
  "Sentry's legacy webhook": {
    has: 'project_name|project_slug event.event_id',
    id: '{{ .event.event_id }}',
    summary: '{{ or .project_name .project_slug }}: {{ or .event.title .message .culprit }}',
    description: '{{ .culprit }}\n{{ .message }}',
    severity: '{{ .level }}',
    url: '{{ .url }}',
  },
  // The default body has no field for the monitor. Its name may contain a value, so its link is the better id.
  'a monitor of Datadog': {
    has: 'event_type title org|last_updated',
    kindOf: datadogKind,
    finds: [
      // Such as `[P1] [Triggered on {host:web-1}] CPU is high`.
      [
        'title',
        /^(?:\[P\d\] *)?\[(?<again>Re-)?(?<state>Triggered|Warn|No data|Recovered|Renotify)(?<scope> on .*?)?\](?: +|$)(?<name>.*)/is,
      ],
      [
        'body',
        /\[Monitor Status\]\((?<link>[^)]{0,200}?\/monitors[/#](?<monitor>\d+)(?:[^)]{0,200}?[?&;]group=(?<group>[^&)]*))?[^)]*)/,
      ],
      ['body', /^(?:%%%)?(?<text>.*?)(?:%%%)?$/s],
    ],
    id: '{{ if .found.state }}{{ or .found.monitor .found.name }}{{ with .found.group }} {{ . }}{{ else }}{{ .found.scope }}{{ end }}{{ else }}{{ .id }}{{ end }}',
    summary:
      '{{ if eq (toLower .found.state) "no data" }}No data: {{ end }}{{ or .found.name .title }}{{ .found.scope }}',
    description: '{{ .found.text }}',
    severity:
      '{{ $state := toLower .found.state }}{{ if eq $state "warn" }}warning{{ else if eq $state "no data" }}error{{ else if eq $state "triggered" }}critical{{ end }}',
    url: '{{ or .found.link .link }}',
    changed:
      '{{ if and (eq .found.state "Triggered" "Recovered") (not .found.again) }}{{ .date }}{{ end }}',
    closed: '{{ eq (toLower .found.state) "recovered" }}',
  },
  Checkmk: checkmkContext(''),
  "Checkmk's environment": checkmkContext('NOTIFY_'),
  "Checkmk's plug-in for Splunk On-Call": {
    has: 'message_type entity_id monitoring_tool',
    kindOf: splunkKind,
    id: '{{ .entity_id }}',
    summary: '{{ .entity_display_name }}',
    description: '{{ .state_message }}',
    severity: '{{ .message_type }}',
    closed: '{{ eq .message_type "RECOVERY" }}',
    ignored: '{{ eq .message_type "ACKNOWLEDGEMENT" }}',
  },
  // `id` is the number of the problem. The state of a service is in `severity`, and the state of a host in `status`.
  "Keep's script for Checkmk": {
    has: 'notification_type what host status',
    kindOf: keepKind,
    id: '{{ .host }}{{ with .service }}/{{ . }}{{ end }}/{{ .id }}',
    summary: '{{ .summary }}',
    description: '{{ .output }}',
    closed: '{{ or (eq .status "UP") (and (eq .what "SERVICE") (eq .severity "OK")) }}',
    ignored: '{{ eq .notification_type "ACKNOWLEDGEMENT" "DOWNTIMESTART" }}',
  },
  Graylog: {
    has: 'event_definition_id|event_definition_title event',
    kindOf: graylogKind,
    id: '{{ .event.id }}',
    summary: '{{ or .event.message .event_definition_title }}',
    description:
      '{{ .event_definition_description }}{{ with index .backlog 0 }}\n{{ .message }}{{ end }}',
  },
  // OnCall puts all bodies without `alert_uid` into one group, where one recovery would end every problem. Uptime Kuma
  // never closes its general notifications.
  "OnCall's formatted webhook": {
    has: 'title state',
    id: `{{ if and (eq (toLower .state) "alerting" "ok") (ne (print .title) "General notification") }}{{ or (reReplaceAll ${STATE_IN_TITLE} "" .title) "untitled" }}{{ end }}`,
    summary: '{{ .title }}',
    description: '{{ .message }}',
    url: '{{ or .link_to_upstream_details .ruleUrl .url }}',
    // A title such as `Backup failed` comes from a script that may never close, so each trigger is a new problem.
    changed: `{{ if and (eq (toLower .state) "alerting") (not (match ${STATE_IN_TITLE} (print .title))) }}{{ now.UnixMilli }}{{ end }}`,
    closed: '{{ eq (toLower .state) "ok" }}',
  },
};

const NO_TEMPLATES = { id: '', summary: '', description: '', severity: '', url: '', closed: '' };

const ROWS = Object.entries(SENDERS).map(
  ([name, { finds = [], has, ignored = '', kindOf, ...templates }]) => ({
    name,
    finds,
    ignored,
    kindOf,
    mapping: { ...NO_TEMPLATES, ...templates },
    paths: has.split(' ').map((choice) => choice.split('|').map((path) => path.split('.'))),
  }),
);

/** Returns undefined if the body has an id in OnCall's format, or if no known sender sends such a body. */
export function readKnownSender(
  body: Fields,
  rendererOf: (data: Fields) => Render,
  nowMs: number,
): Read | undefined {
  if (onCallIdOf(body) !== '') return undefined;
  const isPresent = (path: readonly string[]): boolean =>
    (path.reduce<unknown>((value, name) => fieldsOf(value)[name], body) ?? '') !== '';
  const row = ROWS.find(({ paths }) => paths.every((choice) => choice.some(isPresent)));
  if (row === undefined) return undefined;
  const groups = row.finds.flatMap(([field, pattern]) =>
    Object.entries(pattern.exec(wordOf(body[field]).slice(0, SEARCHED_MAX))?.groups ?? {}),
  );
  const found = Object.fromEntries(groups);
  const render = rendererOf({ ...body, found });
  const renderOwn: Render = (key, template) =>
    render(`${key} (built in for ${row.name})`, template);
  if (renderOwn('ignored', row.ignored) === 'true') return [];
  const printed = (key: keyof Mapping): string =>
    renderOwn(`mapping.${key}`, row.mapping[key] ?? '').trim();
  const kind = row.kindOf?.({ body, found, nowMs, printed }) ?? {};
  if (kind.isIgnored) return [];
  const read = readTexts(body, (key) => String(kind[key] ?? printed(key)).trim());
  if ('refusal' in read)
    return { refusal: `this recovery from ${row.name} names no alert to close` };
  const label = wordOf(body['severity']);
  return [...read].map(({ severity = '', urls = [], ...draft }) => ({
    ...draft,
    formerId: kind.formerId,
    mayBeFall: kind.mayBeFall,
    // Keep's script gives the severity `OK` to a host that is down.
    severity: label === 'OK' ? '' : label,
    senderSeverity: severity,
    urls: urls.map(withoutSecretParameters),
    details: { ...kind.details, sender_severity: severity },
  }));
}
