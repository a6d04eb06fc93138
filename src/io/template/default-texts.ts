/**
 * The built-in templates. Every default template of Alertmanager 0.34 exists here under the same name, with source
 * written for Tocsin that renders the same text. A template file of the configuration can replace any of them.
 *
 * The output differs from Alertmanager's only for a notification with `.Tocsin` data, which also says why it was sent
 * and has a link to acknowledge it.
 *
 * Names that begin with `__` are shared parts. Users call them from their own templates too.
 */

import type { Source } from './parse/ast.ts';
import { DEFAULT_EMAIL } from './default-email.ts';

const PARTS = String.raw`
{{- define "__values" }}{{ range $i, $pair := . }}{{ if $i }} {{ end }}{{ $pair.Value }}{{ end }}{{ end }}

{{- define "__subject" }}[{{ toUpper .Status }}
  {{- if eq .Status "firing" }}:{{ len .Alerts.Firing }}{{ end }}] {{ template "__values" .GroupLabels.SortedPairs }} {{ if gt (len .CommonLabels) (len .GroupLabels) -}}
    ({{ template "__values" (.CommonLabels.Remove .GroupLabels.Names).SortedPairs }})
  {{- end }}
{{- end }}

{{- define "__alertmanager" }}Alertmanager{{ end }}
{{- define "__alertmanagerURL" }}{{ .ExternalURL }}/#/alerts?receiver={{ urlquery .Receiver }}{{ end }}
{{- define "__description" }}{{ end }}

{{- define "__pairs" }}{{ range . }} - {{ .Name }} = {{ .Value }}
{{ end }}{{ end }}

{{- define "__text_alert_list" }}{{ range . }}Labels:
{{ template "__pairs" .Labels.SortedPairs }}Annotations:
{{ template "__pairs" .Annotations.SortedPairs }}Source: {{ .GeneratorURL }}
{{ end }}{{ end }}

{{- define "__pairs_markdown" }}{{ range . }}  - {{ .Name }} = {{ .Value }}
{{ end }}{{ end }}

{{- define "__text_alert_list_markdown" }}{{ range . }}
Labels:
{{ template "__pairs_markdown" .Labels.SortedPairs }}
Annotations:
{{ template "__pairs_markdown" .Annotations.SortedPairs }}
Source: {{ .GeneratorURL }}
{{ end }}
{{ end }}

{{- define "__alerts" }}{{ template "__values" .CommonAnnotations.SortedPairs }}
{{ if .Alerts.Firing }}Alerts Firing:
{{ template "__text_alert_list" .Alerts.Firing }}{{ end }}
{{ if .Alerts.Resolved }}Alerts Resolved:
{{ template "__text_alert_list" .Alerts.Resolved }}{{ end }}{{ end }}

{{- define "__alerts_spaced" }}
{{ if .Alerts.Firing }}
Alerts Firing:
{{ template "__text_alert_list" .Alerts.Firing }}
{{ end }}
{{ if .Alerts.Resolved }}
Alerts Resolved:
{{ template "__text_alert_list" .Alerts.Resolved }}
{{ end }}
{{ end }}

{{- define "__alerts_markdown" }}
{{ if .Alerts.Firing }}
# Alerts Firing:
{{ template "__text_alert_list_markdown" .Alerts.Firing }}
{{ end }}
{{ if .Alerts.Resolved }}
# Alerts Resolved:
{{ template "__text_alert_list_markdown" .Alerts.Resolved }}
{{ end }}
{{ end }}
`;

/**
 * The templates that Alertmanager does not have. The acknowledgement link comes before the alerts, because an overlong
 * message is cut at its end.
 */
const ON_CALL = String.raw`
{{- define "__kind" }}
  {{- if eq .NotificationReason "hand-over" }}[HAND-OVER] {{ end }}
  {{- if .Tocsin.FallbackFor }}[FALLBACK] {{ end }}
  {{- if .Tocsin.Digest.Groups }}[DIGEST] {{ end }}
{{- end }}
{{- define "__title" }}{{ template "__kind" . }}{{ template "__subject" . }}{{ end }}

{{- define "__why" }}
  {{- if eq .NotificationReason "hand-over" }}Hand-over: you are now on call for this. {{ end }}
  {{- with .Tocsin }}
    {{- with .FallbackFor }}Fallback: {{ . }} has not delivered this. {{ end }}
    {{- with .Digest }}{{ if .Groups }}Digest of {{ .Groups }} group{{ if gt .Groups 1 }}s{{ end }}: {{ .Firing }} firing, {{ .Resolved }} resolved. {{ end }}{{ end }}
    {{- if .Step }}Escalation {{ .Escalation }}, step {{ .Step }}{{ if gt .Round 1 }}, round {{ .Round }}{{ end }}. {{ end }}
  {{- end }}
{{- end }}

{{- define "__on_call" }}{{ template "__why" . }}
  {{- with .Tocsin }}
    {{- with .AckURL }}Acknowledge: {{ . }}{{ end }}
    {{- if or .AckURL .FallbackFor .Digest.Groups .Step }}{{ "\n" }}{{ end }}
  {{- end }}
{{- end }}
{{- define "__on_call_markdown" }}{{ template "__why" . }}
  {{- with .Tocsin }}
    {{- with .AckURL }}[Acknowledge]({{ . }}){{ end }}
    {{- if or .AckURL .FallbackFor .Digest.Groups .Step }}{{ "\n" }}{{ end }}
  {{- end }}
{{- end }}

{{- define "slack.default.text" }}{{ template "__why" . }}{{ with .Tocsin.AckURL }}<{{ . }}|Acknowledge>{{ end }}{{ end }}

{{- define "__email_text" }}{{ template "__title" . }}
{{ template "__on_call" . }}{{ template "__alerts_spaced" . }}{{ end }}

{{- define "__alert_name" }}{{ .Labels.alertname }}{{ with or .Labels.instance .Labels.host .Labels.pod }} on {{ . }}{{ end }}{{ end }}
{{- define "__brief" }}
  {{- range $i, $alert := or .Alerts.Firing .Alerts }}
    {{- if eq $i 3 }} and more{{ break }}{{ end }}
    {{- if $i }}, {{ end }}{{ template "__alert_name" $alert }}
  {{- end }}
  {{- with .CommonAnnotations.summary }}: {{ . }}{{ end }}
{{- end }}

{{- define "ntfy.default.title" }}
  {{- if eq .NotificationReason "some alerts resolved" }}[RESOLVED:{{ len .Alerts.Resolved }}] {{ end }}{{ template "__title" . }}
{{- end }}
{{- define "twilio.default.message" }}{{ template "__kind" . }}
  {{- if and (eq .NotificationReason "some alerts resolved") .Alerts.Resolved }}RESOLVED
    {{- range $i, $alert := .Alerts.Resolved }}
      {{- if eq $i 3 }} and more{{ break }}{{ end }}
      {{- if $i }},{{ end }} {{ template "__alert_name" $alert }}
    {{- end }}; {{ len .Alerts.Firing }} still firing
  {{- else }}{{ toUpper .Status }}
    {{- if gt (len .Alerts.Firing) 1 }} ({{ len .Alerts.Firing }}){{ end }} {{ template "__brief" . }}
  {{- end }}
  {{- with .Tocsin.AckURL }}{{ "\n" }}Ack: {{ . }}{{ end }}
{{- end }}
{{- define "twilio.default.speech" }}This is Tocsin. {{ template "__why" . }}
  {{- $count := len (or .Alerts.Firing .Alerts) }}{{ $count }} alert{{ if eq $count 1 }} is{{ else }}s are{{ end }} {{ .Status }}. {{ template "__brief" . }}.
{{- end }}

{{- define "ntfy.default.message" }}
  {{- range or .Alerts.Firing .Alerts }}{{ template "__alert_name" . }}
    {{- with or .Annotations.summary .Annotations.description }}: {{ . }}{{ end }}{{ "\n" }}
  {{- end }}
  {{- if .Alerts.Firing }}{{ range .Alerts.Resolved }}Resolved: {{ template "__alert_name" . }}{{ "\n" }}{{ end }}{{ end }}
  {{- template "__on_call" . }}
{{- end }}
{{- define "ntfy.default.priority" }}{{ if ne .Status "firing" }}3{{ else if .Tocsin.Step }}5{{ else }}4{{ end }}{{ end }}
{{- define "ntfy.default.tags" }}{{ if eq .Status "firing" }}rotating_light{{ else }}white_check_mark{{ end }}{{ end }}
{{- define "ntfy.default.click" }}{{ with .Tocsin.AckURL }}{{ . }}{{ else }}{{ template "__alertmanagerURL" . }}{{ end }}{{ end }}
`;

const TEXTS = String.raw`
{{- define "slack.default.fallback" -}}
  {{ template "slack.default.title" . }} | {{ template "slack.default.titlelink" . }}
{{- end }}
{{- define "mattermost.default.fallback" -}}
  {{ template "mattermost.default.title" . }} | {{ template "mattermost.default.titlelink" . }}
{{- end }}

{{- define "__color" }}{{ if eq .Status "firing" }}danger{{ else }}good{{ end }}{{ end }}

{{- define "pagerduty.default.instances" }}{{ template "__text_alert_list" . }}{{ end }}

{{- define "wechat.default.message" }}{{ template "__title" . }}
{{ template "__on_call" . }}{{ template "__alerts" . }}
AlertmanagerUrl:
{{ template "__alertmanagerURL" . }}
{{- end }}

{{- define "__alerts_and_annotations" -}}
  {{ template "__values" .CommonAnnotations.SortedPairs }}{{ template "__alerts_spaced" . }}
{{- end }}

{{- define "jira.default.priority" -}}
  {{ $priority := "" }}
  {{- range $status := stringSlice "firing" "resolved" }}
    {{- if not $priority }}
      {{- range $.Alerts }}
        {{- if ne .Status $status }}
        {{- else if eq .Labels.severity "critical" }}{{ $priority = "High" }}
        {{- else if and (eq .Labels.severity "warning") (ne $priority "High") }}{{ $priority = "Medium" }}
        {{- else if and (eq .Labels.severity "info") (not $priority) }}{{ $priority = "Low" }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $priority }}
{{- end }}
`;

/**
 * Templates that only call shared parts. Each key lists the parts to call, and its value lists the templates that call
 * them.
 */
const SAME_AS: Readonly<Record<string, string>> = {
  __title: `slack.default.title rocketchat.default.title mattermost.default.title
    pagerduty.default.description opsgenie.default.message victorops.default.entity_display_name
    pushover.default.title discord.default.title msteams.default.title msteams.default.summary
    msteamsv2.default.title sns.default.subject email.default.subject jira.default.summary`,
  __alertmanagerURL: `slack.default.titlelink rocketchat.default.titlelink
    mattermost.default.titlelink pagerduty.default.clientURL opsgenie.default.source
    pushover.default.url`,
  __alertmanager: `slack.default.username mattermost.default.username pagerduty.default.client
    victorops.default.monitoring_tool rocketchat.default.alias`,
  __color: 'slack.default.color mattermost.default.color',
  '__on_call __alerts': 'opsgenie.default.description victorops.default.state_message',
  '__on_call __alerts_and_annotations':
    'pushover.default.message sns.default.message webex.default.message',
  '__on_call __alerts_spaced': 'telegram.default.message',
  '__on_call_markdown __alerts_spaced': 'discord.default.message',
  '__on_call __alerts_markdown': 'jira.default.description',
  '__on_call_markdown __alerts_markdown':
    'msteams.default.text msteamsv2.default.text mattermost.default.text',
  __on_call_markdown: 'rocketchat.default.text',
};

const EMPTY = `slack.default.callbackid slack.default.pretext slack.default.iconemoji
  slack.default.iconurl slack.default.footer wechat.default.to_user
  wechat.default.to_party wechat.default.to_tag wechat.default.agent_id discord.default.content
  rocketchat.default.emoji rocketchat.default.iconurl`;

function definitions(names: string, body: string): string {
  return names
    .split(/\s+/)
    .map((name) => `{{ define "${name}" }}${body}{{ end }}\n`)
    .join('');
}

/** The sources of the built-in templates. They are parsed before the template files of the configuration. */
export const DEFAULT_TEMPLATES: readonly Source[] = [
  {
    name: 'default.tmpl',
    text: [
      PARTS,
      ON_CALL,
      TEXTS,
      ...Object.entries(SAME_AS).map(([parts, names]) =>
        definitions(names, parts.replace(/(\w+) ?/g, '{{ template "$1" . }}')),
      ),
      definitions(EMPTY, ''),
    ].join(''),
  },
  { name: 'email.tmpl', text: DEFAULT_EMAIL },
];
