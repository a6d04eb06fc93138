/**
 * The annotations of an alert's check, and the templates of channels that read them.
 *
 * Promise: a user's text is never run as a template, and cannot break the JSON of a webhook.
 */

import { PART_ESCAPES } from '../../../projections/match/one-part.ts';

/** It connects the events of the log with an alert, whatever its name was. */
export const ID_ANNOTATION = 'hosted_graphite_id';

/** An annotation that renders as this text. */
export function literal(text: string): string {
  return text.includes('{{') ? `{{ ${JSON.stringify(text).replaceAll('{', '\\u007b')} }}` : text;
}

/** An annotation that renders as the series of the alert, as it was named before a monitor put it behind `prefix`. */
export function seriesText(prefix: string | null): string {
  if (prefix === null) return '{{ $labels.series }}';
  const steps = [['', `^${prefix.replaceAll('.', '[.]')}`], ...PART_ESCAPES].map(
    ([text, pattern]) => ` | reReplaceAll "${pattern}" "${text}"`,
  );
  return `{{ $labels.series${steps.join('')} }}`;
}

/** Alerts of other checks may have any text in such an annotation. */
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

/** One text, because each text of a tree is read as YAML, in which a name such as `404` is a number. A group has one alert. */
export const WEBHOOK_PAYLOAD = `{{ with index .Alerts 0 }}{ ${Object.entries(WEBHOOK_FIELDS)
  .map(([key, text]) => `"${key}": ${text}`)
  .join(', ')} }{{ end }}`;

/** The default texts are empty, or list all annotations. */
export const MESSAGE_TEXT =
  '{{ range .Alerts }}{{ .Annotations.metric }}{{ with .Annotations.value }} is {{ . }}{{ end }}\n' +
  'Criteria: {{ .Annotations.criteria }}{{ with .Annotations.info }}\n{{ . }}{{ end }}\n{{ end }}';
