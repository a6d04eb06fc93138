/**
 * The default HTML template for mail. It uses tables and inline styles, because mail clients support little else. It
 * also has colours for clients in dark mode.
 */

/** The condition that a message is a notice that says who has acknowledged its alerts. It has a single author. */
export const IS_ACK = '(eq .NotificationReason "acknowledged" "taken over")';
/** The condition that a message is a digest with firing alerts, and all of these alerts are acknowledged. */
export const IS_ACKNOWLEDGED_DIGEST =
  '(and .Tocsin.Digest.Firing (eq .Tocsin.Digest.Firing (len .Tocsin.Acknowledged)))';
/** The condition that a message only informs, and is no page. */
export const IS_NOTICE = `(or .Tocsin.Shift.Kind ${IS_ACK} ${IS_ACKNOWLEDGED_DIGEST} (eq .NotificationReason "acknowledgement ended" "reassigned"))`;
/**
 * The condition that `__why` adds something to the summary of a message. A step matters only while the message asks for
 * an answer, but a digest and a fallback also say what they are when their alerts have resolved.
 */
export const NEEDS_WHY = `and (not (or .Tocsin.HeldUntil ${IS_NOTICE})) (or .Alerts.Firing .Tocsin.FallbackFor .Tocsin.Digest.Groups)`;
/** The condition that no alert of a message fires any more, but some have ended without a recovery. */
export const IS_UNRECOVERED = '(and .Tocsin.Ended (ne .Status "firing"))';
/** Red for a page, green for a recovery, and blue for a notice or any other end. */
const BANNER_COLOR = `{{ if or ${IS_NOTICE} ${IS_UNRECOVERED} }}#2F6FD0{{ else if .Alerts.Firing }}#E6522C{{ else }}#68B90F{{ end }}`;

const PARAGRAPH =
  '<p class="text" style="margin: 0 0 16px; font-size: 14px; line-height: 21px; color: #1d2125; word-break: break-word;">';
const HEADING =
  '<h2 class="text" style="margin: 24px 0 0; font-size: 16px; line-height: 24px; color: #1d2125;">';

/** The condition that a mail without a summary has sentences of Tocsin. */
const HAS_WHY = `or .Tocsin.Step .Tocsin.FallbackFor .Tocsin.Digest.Groups ${IS_NOTICE}`;

function blueButton(href: string, label: string, margin: string): string {
  return `<table role="presentation" cellpadding="0" cellspacing="0" border="0"${margin}><tr>
<td bgcolor="#2f6fd0" style="border-radius: 4px;"><a href="${href}" style="display: inline-block; padding: 10px 18px; font-size: 14px; font-weight: bold; color: #ffffff; text-decoration: none;">${label}</a></td>
</tr></table>`;
}

/**
 * Defines the template of a mail. `opening` stands above the buttons, and `alerts` below them. `runbook` is the second
 * button. `product` names the program that has sent the mail, and `link` names the template with the link to the web interface.
 */
const mail = ({
  title,
  banner,
  opening,
  runbook,
  alerts,
  product,
  link,
}: Readonly<
  Record<'title' | 'banner' | 'opening' | 'runbook' | 'alerts' | 'product' | 'link', string>
>): string => String.raw`
{{- define "email.default.html" -}}
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<meta name="supported-color-schemes" content="light dark">
<title>${title}</title>
<style>
:root { color-scheme: light dark; supported-color-schemes: light dark; }
@media (prefers-color-scheme: dark) {
  .page { background: #16181b !important; }
  .card { background: #222529 !important; border-color: #3a3f45 !important; }
  .text { color: #e8eaed !important; }
  .soft { color: #a9b0b8 !important; }
  .rule { border-color: #3a3f45 !important; }
  .link { color: #8ab8ff !important; }
}
</style>
</head>
<body class="page" style="margin: 0; padding: 0; background: #f2f3f5;">
<table role="presentation" class="page" width="100%" cellpadding="0" cellspacing="0" border="0" style="background: #f2f3f5;">
<tr><td align="center" style="padding: 24px 12px;">
<table role="presentation" class="card" width="100%" cellpadding="0" cellspacing="0" border="0" style="max-width: 640px; background: #ffffff; border: 1px solid #dcdfe3; border-radius: 6px; font-family: 'Helvetica Neue', Helvetica, Arial, sans-serif;">
<tr>
<td align="center" bgcolor="${BANNER_COLOR}" style="padding: 18px 24px; border-radius: 5px 5px 0 0; font-size: 17px; line-height: 24px; font-weight: bold; color: #ffffff; background: ${BANNER_COLOR};">
${banner}
</td>
</tr>
<tr><td style="padding: 24px;">
${opening}
{{- with .Tocsin.AckURL }}
<table role="presentation" cellpadding="0" cellspacing="0" border="0" style="margin: 0 0 12px;"><tr>
<td bgcolor="#1a7f37" style="border-radius: 4px;"><a href="{{ . }}" style="display: inline-block; padding: 14px 28px; font-size: 16px; font-weight: bold; color: #ffffff; text-decoration: none;">Acknowledge</a></td>
</tr></table>
{{- end }}${runbook}
${blueButton(`{{ template "${link}" . }}`, `View in ${product}`, '')}
${alerts}
</td></tr>
</table>
<p class="soft" style="margin: 16px 0 0; font-family: 'Helvetica Neue', Helvetica, Arial, sans-serif; font-size: 12px; line-height: 18px; color: #656d76;"><a class="soft" href="{{ .ExternalURL }}" style="color: #656d76;">Sent by ${product}</a></p>
</td></tr>
</table>
</body>
</html>
{{- end }}
`;

/** Defines a template that lists alerts. `pair` shows a label or an annotation, and `source` links to the sender. */
const alertList = (name: string, pair: string, source: string): string => String.raw`
{{- define "${name}" }}
{{- range . }}
<p class="text" style="margin: 14px 0 0; font-size: 14px; line-height: 21px; color: #1d2125; word-break: break-word;">
{{- if and .Breach (not .Annotations.summary) }}
<strong>{{ .Breach }}</strong><br>
{{- end }}
{{- with .Note }}
{{ . }}<br>
{{- end }}
<strong>Labels</strong><br>
{{- range .Labels.SortedPairs }}
${pair}
{{- end }}
{{- if .Annotations }}
<strong>Annotations</strong><br>
{{- range .Annotations.SortedPairs }}
${pair}
{{- end }}
{{- end }}
${source}</p>
{{- end }}
{{- end }}
`;

const SOURCE = '<a class="link" href="{{ .GeneratorURL }}" style="color: #2f6fd0;">Source</a>';

/** `__email_alerts` renders what Alertmanager's mail has. `__email_details` keeps line breaks, and has no private keys and no empty link. */
const ALERTS =
  alertList('__email_alerts', '{{ .Name }} = {{ .Value }}<br>', SOURCE) +
  alertList(
    '__email_details',
    '{{ if not .IsPrivate }}{{ .Name }} = {{ range $i, $line := .Lines }}{{ if $i }}<br>{{ end }}{{ $line }}{{ end }}<br>{{ end }}',
    `{{ if .GeneratorURL }}${SOURCE}{{ end }}`,
  );

export const DEFAULT_EMAIL =
  mail({
    title: '{{ template "__subject" . }}',
    link: '__alertmanagerURL',
    runbook: '',
    banner: `{{ if eq .Tocsin.Shift.Kind "changed" }}Changed shifts{{ else if .Tocsin.Shift.Kind }}On call in {{ .Tocsin.Schedule }}{{ else }}{{ if ${IS_ACK} }}Acknowledged: {{ end }}{{ len .Alerts }} alert{{ if gt (len .Alerts) 1 }}s{{ end }} for{{ range .GroupLabels.SortedPairs }}
{{ .Name }}={{ .Value }}{{ end }}{{ end }}`,
    product: `{{ if ${HAS_WHY} }}{{ template "__product" . }}{{ else }}{{ template "__alertmanager" . }}{{ end }}`,
    opening: `{{- if ${HAS_WHY} }}
${PARAGRAPH}{{ if eq .Tocsin.Shift.Kind "changed" }}<span style="white-space: pre-line;">{{ template "__why" . }}</span>{{ else }}{{ template "__why" . }}{{ end }}</p>
{{- end }}`,
    alerts: `{{- if .Alerts.Firing }}
${HEADING}[{{ len .Alerts.Firing }}] {{ if ${IS_ACK} }}Acknowledged{{ else }}Firing{{ end }}</h2>
{{- template "__email_alerts" .Alerts.Firing }}
{{- end }}
{{- if .Alerts.Resolved }}
{{- if .Alerts.Firing }}
<hr class="rule" style="margin: 24px 0 0; border: 0; border-top: 1px solid #dcdfe3;">
{{- end }}
${HEADING}[{{ len .Alerts.Resolved }}] {{ if .Tocsin.Ended }}Ended{{ else }}Resolved{{ end }}</h2>
{{- template "__email_alerts" .Alerts.Resolved }}
{{- end }}`,
  }) + ALERTS;

/** The mail for a notification that has a summary. */
export const SUMMARY_EMAIL = mail({
  title: '{{ .Summary.Title }}',
  banner: '{{ .Summary.Title }}',
  link: '__incidentURL',
  product: '{{ template "__product" . }}',
  opening: `${PARAGRAPH}{{ range .Summary.Mail.Lines }}{{ . }}<br>
{{ end }}{{ range .Summary.Mail.Links }}{{ . }}<br>
{{ end }}</p>`,
  runbook: `{{ with .Summary.RunbookURL }}
${blueButton('{{ . }}', 'Runbook', ' style="margin: 0 0 12px;"')}{{ end }}`,
  alerts: `{{- with .Summary.Alerts }}
${HEADING}Details</h2>
{{- template "__email_details" . }}
{{- end }}
{{- if ${NEEDS_WHY} }}
${PARAGRAPH}<br>{{ template "__why" . }}</p>
{{- end }}`,
});
