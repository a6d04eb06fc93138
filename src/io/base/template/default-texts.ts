/**
 * The built-in templates. Every default template of Alertmanager 0.34 exists here under the same name, with source
 * written for Tocsin that renders the same text. A template file of the configuration can replace any of them.
 *
 * The output differs from Alertmanager's only for a notification with `.Tocsin` data, which also says why it was sent
 * and has a link to acknowledge it, and for pages by hand and the alerts of checks, which show their summary or else
 * their value.
 *
 * Most messages to people use the templates of `summary-texts.ts` in place of these templates.
 *
 * Names that begin with `__` are shared parts. Users call them from their own templates too.
 */

import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import {
  DEFAULT_EMAIL,
  IS_ACK,
  IS_ACKNOWLEDGED_DIGEST,
  IS_NOTICE,
  IS_UNRECOVERED,
} from './default-email.ts';
import type { Source } from './parse/ast.ts';

/** The condition that a message is about a page by hand. Its annotations are its summary and its author. */
const IS_PAGE = `(eq .CommonLabels.alertname "${PAGE_ALERT_NAME}")`;

/** The end of a pipeline that keeps a text from being read as a link or a mention by Slack. */
const SLACK_ESCAPE =
  '| reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"';

const PARTS = String.raw`
{{- define "__author" }}{{ range .Tocsin.Acknowledged }}{{ . }}{{ break }}{{ end }}{{ end }}
{{- define "__firing_heading" }}Alerts {{ if ${IS_ACK} }}Acknowledged{{ else }}Firing{{ end }}:{{ end }}

{{- define "__values" }}{{ range $i, $pair := . }}{{ if $i }} {{ end }}{{ $pair.Value }}{{ end }}{{ end }}

{{- define "__subject" }}{{ if eq .Tocsin.Shift.Kind "changed" }}[SHIFT] Changes for {{ .Tocsin.Person }}{{ else if .Tocsin.Shift.Kind }}[SHIFT] {{ with .Tocsin.Person }}{{ . }} in {{ end }}{{ .Tocsin.Schedule }}{{ else }}[{{ if ${IS_ACK} }}ACKNOWLEDGED{{ else if .Tocsin.ReassignedTo }}REASSIGNED{{ else if ${IS_UNRECOVERED} }}ENDED{{ else }}{{ toUpper .Status }}{{ end }}
  {{- if eq .Status "firing" }}:{{ len .Alerts.Firing }}{{ end }}] {{ template "__values" .GroupLabels.SortedPairs }} {{ if gt (len .CommonLabels) (len .GroupLabels) -}}
    ({{ template "__values" (.CommonLabels.Remove .GroupLabels.Names).SortedPairs }})
  {{- end }}{{ end }}
{{- end }}

{{- define "__alertmanager" }}Alertmanager{{ end }}
{{- define "__alertmanagerURL" }}{{ .ExternalURL }}
  {{- if .Tocsin.Shift.Kind }}/#/on-call
  {{- else if .Tocsin.ShownAlert }}/#/alerts/{{ .Tocsin.ShownAlert }}
  {{- else if .Tocsin.ShownFilter }}/#/alerts?filter={{ urlquery .Tocsin.ShownFilter }}
  {{- else }}/#/alerts?receiver={{ urlquery .Receiver }}{{ end }}
{{- end }}
{{- define "__description" }}{{ end }}

{{- define "__pairs" }}{{ range . }} - {{ .Name }} = {{ .Value }}
{{ end }}{{ end }}

{{- define "__text_alert_list" }}{{ range . }}{{ if .Breach }}{{ template "__breach_line" . }}{{ end }}Labels:
{{ template "__pairs" .Labels.SortedPairs }}Annotations:
{{ template "__pairs" .Annotations.SortedPairs }}Source: {{ .GeneratorURL }}
{{ end }}{{ end }}

{{- define "__pairs_markdown" }}{{ range . }}  - {{ .Name }} = {{ .Value }}
{{ end }}{{ end }}

{{- define "__text_alert_list_markdown" }}{{ range . }}
{{ if .Breach }}{{ template "__breach_line" . }}{{ end }}Labels:
{{ template "__pairs_markdown" .Labels.SortedPairs }}
Annotations:
{{ template "__pairs_markdown" .Annotations.SortedPairs }}
Source: {{ .GeneratorURL }}
{{ end }}
{{ end }}

{{- define "__annotations" }}{{ if not .Tocsin.Shift.Kind }}{{ template "__values" .CommonAnnotations.SortedPairs }}{{ end }}{{ end }}

{{- define "__alerts" }}{{ template "__annotations" . }}
{{ if .Alerts.Firing }}{{ template "__firing_heading" . }}
{{ template "__text_alert_list" .Alerts.Firing }}{{ end }}
{{ if .Alerts.Resolved }}Alerts {{ if .Tocsin.Ended }}Ended{{ else }}Resolved{{ end }}:
{{ template "__text_alert_list" .Alerts.Resolved }}{{ end }}{{ end }}

{{- define "__alerts_spaced" }}
{{ if .Alerts.Firing }}
{{ template "__firing_heading" . }}
{{ template "__text_alert_list" .Alerts.Firing }}
{{ end }}
{{ if .Alerts.Resolved }}
Alerts {{ if .Tocsin.Ended }}Ended{{ else }}Resolved{{ end }}:
{{ template "__text_alert_list" .Alerts.Resolved }}
{{ end }}
{{ end }}

{{- define "__alerts_markdown" }}
{{ if .Alerts.Firing }}
# {{ template "__firing_heading" . }}
{{ template "__text_alert_list_markdown" .Alerts.Firing }}
{{ end }}
{{ if .Alerts.Resolved }}
# Alerts {{ if .Tocsin.Ended }}Ended{{ else }}Resolved{{ end }}:
{{ template "__text_alert_list_markdown" .Alerts.Resolved }}
{{ end }}
{{ end }}
`;

/**
 * The templates that Alertmanager does not have. The acknowledgement link comes before the alerts, because an overlong
 * message is cut at its end.
 */
const ON_CALL = String.raw`
{{- define "__product" }}Tocsin{{ end }}
{{- define "__kind" }}
  {{- if and (eq .NotificationReason "hand-over") .Tocsin.Person }}[HAND-OVER] {{ end }}
  {{- if .Tocsin.FallbackFor }}[FALLBACK] {{ end }}
  {{- if .Tocsin.Digest.Groups }}[DIGEST] {{ end }}
{{- end }}
{{- define "__title" }}{{ template "__kind" . }}{{ template "__subject" . }}{{ end }}

{{- define "__why" }}
  {{- if ${IS_ACK} }}Acknowledged by {{ template "__author" . }}.{{ "\n" }}{{ end }}
  {{- if and (eq .NotificationReason "hand-over") .Tocsin.Person }}Hand-over: you are now on call for this. {{ end }}
  {{- with .Tocsin }}
    {{- .Shift.Text }}
    {{- with .HeldUntil }}An acknowledgement covers the new alerts until {{ . }}. {{ end }}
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
{{- /* The list of alerts in Tocsin's texts. Unlike __text_alert_list, it has no private keys and no empty link. */}}
{{- define "__public_pairs" }}{{ range . }}{{ if not .IsPrivate }} - {{ .Name }} = {{ .Value }}{{ "\n" }}{{ end }}{{ end }}{{ end }}
{{- define "__text_details" }}{{ range . }}{{ if .Breach }}{{ template "__breach_line" . }}{{ end }}Labels:
{{ template "__public_pairs" .Labels.SortedPairs }}{{ with .Annotations }}Annotations:
{{ template "__public_pairs" .SortedPairs }}{{ end }}{{ with .GeneratorURL }}Source: {{ . }}
{{ end }}{{ end }}{{ end }}
{{- define "__remarks" }}
  {{- with .Tocsin.ReassignedBy }}{{ . }} has reassigned this to you.{{ "\n" }}{{ end }}
  {{- with .Tocsin.Note }}{{ if .Text }}Note from {{ .Author }}: {{ .Text }}{{ "\n" }}{{ end }}{{ end }}
{{- end }}
{{- /* An author's name is put into a code span, so that it cannot format the message or mention a whole channel. */}}
{{- define "__why_markdown" }}
  {{- if ${IS_ACK} }}Acknowledged by {{ range .Tocsin.Acknowledged }}{{ printf "\x60%s\x60" (reReplaceAll "[\x60\r\n]" " " .) }}{{ break }}{{ end }}.{{ "\n" }}
  {{- else }}{{ template "__why" . }}{{ end }}
{{- end }}
{{- define "__why_slack" }}
  {{- if ${IS_ACK} }}Acknowledged by {{ range .Tocsin.Acknowledged }}{{ . ${SLACK_ESCAPE} }}{{ break }}{{ end }}.{{ "\n" }}
  {{- else }}{{ template "__why" . }}{{ end }}
{{- end }}
{{- define "__on_call_webex" }}{{ if ${IS_ACK} }}{{ template "__why_markdown" . }}{{ else }}{{ template "__on_call" . }}{{ end }}{{ end }}
{{- define "__on_call_markdown" }}{{ template "__why_markdown" . }}
  {{- with .Tocsin }}
    {{- with .AckURL }}[Acknowledge]({{ . }}){{ end }}
    {{- if or .AckURL .FallbackFor .Digest.Groups .Step }}{{ "\n" }}{{ end }}
  {{- end }}
{{- end }}

{{- define "slack.default.text" }}{{ template "__why_slack" . }}{{ with .Tocsin.AckURL }}<{{ . }}|Acknowledge>{{ end }}
  {{- with .Alerts.OfChecks }}{{ if or $.Tocsin.AckURL $.Tocsin.FallbackFor $.Tocsin.Digest.Groups $.Tocsin.Step }}{{ "\n" }}{{ end }}
    {{- template "__check_lines_slack" $ }}
  {{- end }}
  {{- if ${IS_PAGE} }}{{ range .CommonAnnotations.Values }}{{ "\n" }}{{ . ${SLACK_ESCAPE} }}{{ end }}{{ end }}
{{- end }}
{{- define "__page_lines" }}{{ if ${IS_PAGE} }}{{ range .CommonAnnotations.Values }}{{ . }}{{ "\n" }}{{ end }}{{ end }}{{ end }}
{{- define "__page_summary" }}{{ if ${IS_PAGE} }}{{ with .CommonAnnotations.summary }}: {{ . }}{{ end }}{{ end }}{{ end }}

{{- define "__email_text" }}{{ template "__title" . }}
{{ template "__on_call" . }}{{ template "__alerts_spaced" . }}{{ end }}

{{- define "__alert_name" }}{{ .Labels.alertname }}{{ with or .Labels.instance .Labels.host .Labels.pod }} on {{ . }}{{ end }}{{ end }}
{{- define "__brief" }}
  {{- range $i, $alert := or .Alerts.Firing .Alerts }}
    {{- if eq $i 3 }} and more{{ break }}{{ end }}
    {{- if $i }}, {{ end }}{{ template "__alert_name" $alert }}
  {{- end }}
  {{- with .CommonAnnotations.summary }}: {{ . }}{{ else }}{{ template "__first_breach" . }}{{ end }}
{{- end }}

{{- define "ntfy.default.title" }}
  {{- if eq .NotificationReason "some alerts resolved" }}[RESOLVED:{{ len .Alerts.Resolved }}] {{ end }}{{ template "__title" . }}
{{- end }}
{{- define "twilio.default.message" }}{{ template "__kind" . }}
  {{- if .Tocsin.Shift.Kind }}{{ .Tocsin.Shift.Text }}
  {{- else if ${IS_ACK} }}ACKNOWLEDGED by {{ template "__author" . }}: {{ template "__brief" . }}
  {{- else if and (eq .NotificationReason "some alerts resolved") .Alerts.Resolved }}RESOLVED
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

{{- define "ntfy.default.message" }}{{ if ${IS_ACK} }}{{ template "__why" . }}{{ end }}
  {{- range or .Alerts.Firing .Alerts }}{{ template "__alert_name" . }}
    {{- if and .Breach (not .Annotations.summary) }}: {{ template "__breach" . }}{{ with .Annotations.description }}. {{ . }}{{ end }}
    {{- else }}{{ with or .Annotations.summary .Annotations.description }}: {{ . }}{{ end }}{{ end }}{{ "\n" }}
  {{- end }}
  {{- if .Alerts.Firing }}{{ range .Alerts.Resolved }}Resolved: {{ template "__alert_name" . }}{{ "\n" }}{{ end }}{{ end }}
  {{- if not ${IS_ACK} }}{{ template "__on_call" . }}{{ end }}
{{- end }}
{{- define "ntfy.default.priority" }}{{ if ${IS_NOTICE} }}2{{ else if and .Tocsin.Person (or (ne .Status "firing") (eq .NotificationReason "some alerts resolved")) }}2{{ else if ne .Status "firing" }}3{{ else if or .Tocsin.Step (eq .NotificationReason "bundle") }}5{{ else }}4{{ end }}{{ end }}
{{- define "ntfy.default.tags" }}{{ if .Tocsin.Shift.Kind }}calendar{{ else if or .Tocsin.HeldUntil .Tocsin.ReassignedTo ${IS_ACK} ${IS_ACKNOWLEDGED_DIGEST} }}eyes{{ else if and .Tocsin.Urgency (eq .Status "firing") }}warning{{ else if eq .Status "firing" }}rotating_light{{ else if .Tocsin.Ended }}grey_question{{ else }}white_check_mark{{ end }}{{ end }}
{{- define "ntfy.default.click" }}{{ with .Tocsin.AckURL }}{{ . }}{{ else }}{{ template "__alertmanagerURL" . }}{{ end }}{{ end }}
`;

/**
 * Defines the template `name`, which has one line for each of the first 20 alerts of checks. It is for chat services
 * whose default text lists no alerts. `escape` is the end of a pipeline that labels and annotations pass through.
 */
function checkLines(name: string, escape: string): string {
  return String.raw`
{{- define "${name}" }}
  {{- range $i, $alert := .Alerts.OfChecks }}
    {{- if $i }}{{ "\n" }}{{ end }}
    {{- if eq $i 20 }}and more: {{ len $.Alerts }} alerts in all{{ break }}{{ end }}
    {{- if ne .Status $.Status }}Resolved: {{ end }}
    {{- if not $.CommonLabels.alertname }}{{ .Labels.alertname ${escape} }}: {{ end }}
    {{- with .Instance }}{{ . ${escape} }}: {{ end }}
    {{- or .Annotations.summary .Breach ${escape} }}
    {{- with .Note }}. {{ . ${escape} }}{{ end }}
  {{- end }}
{{- end }}`;
}

/** The parts that describe the alerts of checks. They render nothing for other alerts. */
const CHECKS = String.raw`
{{- define "__breach" }}{{ .Breach }}{{ with .Instance }} for {{ . }}{{ end }}{{ end }}
{{- define "__breach_line" }}{{ if not .Annotations.summary }}{{ .Breach }}{{ "\n" }}{{ end }}{{ with .Note }}{{ . }}{{ "\n" }}{{ end }}{{ end }}
{{- define "__first_breach" }}
  {{- range .Alerts.OfChecks }}{{ if not .Annotations.summary }}: {{ template "__breach" . }}{{ end }}{{ with .Note }}. {{ . }}{{ end }}{{ break }}{{ end }}
{{- end }}
${checkLines('__check_lines', '')}
${checkLines('__check_lines_slack', SLACK_ESCAPE)}
`;

const TEXTS = String.raw`
{{- define "slack.default.fallback" -}}
  {{ template "slack.default.title" . }} | {{ template "slack.default.titlelink" . }}
{{- end }}
{{- define "mattermost.default.fallback" -}}
  {{ template "mattermost.default.title" . }} | {{ template "mattermost.default.titlelink" . }}
{{- end }}

{{- define "__color" }}{{ if or ${IS_NOTICE} ${IS_UNRECOVERED} }}#2F6FD0{{ else if eq .Status "firing" }}danger{{ else }}good{{ end }}{{ end }}

{{- define "pagerduty.default.instances" }}{{ template "__text_alert_list" . }}{{ end }}

{{- define "wechat.default.message" }}{{ template "__title" . }}
{{ template "__on_call" . }}{{ template "__alerts" . }}
AlertmanagerUrl:
{{ template "__alertmanagerURL" . }}
{{- end }}

{{- define "__alerts_and_annotations" -}}
  {{ template "__annotations" . }}{{ template "__alerts_spaced" . }}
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

/** The templates that hold a link to the web interface. */
export const WEB_LINKS = `slack.default.titlelink rocketchat.default.titlelink
  mattermost.default.titlelink pagerduty.default.clientURL opsgenie.default.source
  pushover.default.url`;

/**
 * Templates that only call shared parts. Each key lists the parts to call, and its value lists the templates that call
 * them.
 */
const SAME_AS: Readonly<Record<string, string>> = {
  __title: `slack.default.title rocketchat.default.title mattermost.default.title
    opsgenie.default.message victorops.default.entity_display_name
    pushover.default.title discord.default.title msteams.default.title msteams.default.summary
    msteamsv2.default.title sns.default.subject email.default.subject jira.default.summary`,
  __alertmanagerURL: WEB_LINKS,
  __alertmanager: `slack.default.username mattermost.default.username pagerduty.default.client
    victorops.default.monitoring_tool rocketchat.default.alias`,
  __color: 'slack.default.color mattermost.default.color',
  '__on_call __remarks __alerts': 'opsgenie.default.description victorops.default.state_message',
  '__on_call __alerts_and_annotations': 'pushover.default.message sns.default.message',
  '__on_call_webex __alerts_and_annotations': 'webex.default.message',
  '__on_call __alerts_spaced': 'telegram.default.message',
  '__on_call_markdown __alerts_spaced': 'discord.default.message',
  '__on_call __remarks __alerts_markdown': 'jira.default.description',
  '__on_call_markdown __alerts_markdown':
    'msteams.default.text msteamsv2.default.text mattermost.default.text',
  '__on_call_markdown __check_lines __page_lines': 'rocketchat.default.text',
  '__title __first_breach __page_summary': 'pagerduty.default.description',
};

const EMPTY = `slack.default.callbackid slack.default.pretext slack.default.iconemoji
  slack.default.iconurl slack.default.footer wechat.default.to_user
  wechat.default.to_party wechat.default.to_tag wechat.default.agent_id discord.default.content
  rocketchat.default.emoji rocketchat.default.iconurl`;

/** Defines each of the templates in `names`, which whitespace separates, with the same body. */
export function definitions(names: string, body: string): string {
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
      CHECKS,
      TEXTS,
      ...Object.entries(SAME_AS).map(([parts, names]) =>
        definitions(names, parts.replace(/(\w+) ?/g, '{{ template "$1" . }}')),
      ),
      definitions(EMPTY, ''),
    ].join(''),
  },
  { name: 'email.tmpl', text: DEFAULT_EMAIL },
];
