/**
 * The templates that Tocsin stores in a receiver when a channel is created through the Hosted Graphite API.
 *
 * A string from a user is never run as a template. Stored channels are recognised by comparing them with {@link
 * WEBHOOK_PAYLOAD} and {@link RELEASED_MESSAGE_TEXT}, so those two strings must never change.
 */

function numberOr(annotation: string, otherwise: string): string {
  const text = `.Annotations.${annotation}`;
  const isNumber = `match "^-?(0|[1-9][0-9]*)([.][0-9]+)?(e[+-][0-9]+)?$" ${text}`;
  return `{{ if ${isNumber} }}{{ ${text} }}{{ else }}${otherwise}{{ end }}`;
}

const WEBHOOK_FIELDS = {
  name: '{{ or .Annotations.alert .Labels.alertname | toJson }}',
  criteria: '{{ toJson .Annotations.criteria }}',
  graph: '""',
  value: numberOr('value', 'null'),
  metric: '{{ or .Annotations.metric .Labels.series | toJson }}',
  status: '{{ if eq .Status "firing" }}"alerting"{{ else }}"recovered"{{ end }}',
  backoff_minutes: numberOr('backoff_minutes', 'false'),
  info: '{{ with .Annotations.info }}{{ toJson . }}{{ else }}null{{ end }}',
};

/**
 * A webhook with this payload gets one request for each alert. The template is only a marker, and is never rendered.
 * Stored channels are recognized by this text, so it must not change.
 */
export const WEBHOOK_PAYLOAD = `{{ with index .Alerts 0 }}{ ${Object.entries(WEBHOOK_FIELDS)
  .map(([key, text]) => `"${key}": ${text}`)
  .join(', ')} }{{ end }}`;

const ALERT_TEXT =
  '{{ .Labels.alertname }}' +
  '{{ with or .Annotations.metric .Labels.series }}: {{ . }}' +
  '{{ else }}{{ range (.Labels.Remove (stringSlice "alertname")).SortedPairs }} {{ .Name }}={{ .Value }}{{ end }}{{ end }}' +
  '{{ with .Annotations.value }} is {{ . }}{{ end }}' +
  '{{ with .Annotations.criteria }}\nCriteria: {{ . }}{{ end }}' +
  '{{ with or .Annotations.info .Annotations.summary .Annotations.description }}\n{{ . }}{{ end }}\n';

/**
 * The message text of a channel. It names each alert with its status, whereas the integrations' default texts are empty
 * or list all annotations.
 */
export const MESSAGE_TEXT =
  '{{ template "__on_call" . }}' +
  `{{ range .Alerts.Firing }}Alerting: ${ALERT_TEXT}{{ end }}` +
  `{{ range .Alerts.Resolved }}Recovered: ${ALERT_TEXT}{{ end }}`;

/**
 * The template that release 0.2.0 stored in place of {@link MESSAGE_TEXT}. It shows neither the names nor the statuses
 * of alerts.
 */
export const RELEASED_MESSAGE_TEXT =
  '{{ range .Alerts }}{{ .Annotations.metric }}{{ with .Annotations.value }} is {{ . }}{{ end }}\n' +
  'Criteria: {{ .Annotations.criteria }}{{ with .Annotations.info }}\n{{ . }}{{ end }}\n{{ end }}';
