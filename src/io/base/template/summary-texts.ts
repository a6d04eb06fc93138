/**
 * The default templates for a notification that has a summary. They replace the templates of the same names in
 * `default-texts.ts`, and a template file of the configuration can replace them in turn.
 *
 * A body says first what is wrong, then gives the links and the details, and ends with the escalation step, because a
 * phone shows only the start of a message and an overlong message is cut at its end.
 */

import { NEEDS_WHY, SUMMARY_EMAIL } from './default-email.ts';
import { definitions, WEB_LINKS } from './default-texts.ts';
import type { Source } from './parse/ast.ts';

const KIND = '{{ template "__kind" . }}';
const NEWLINE = '{{ "\\n" }}';
/** The first words of a message that has no title. */
const TAG = `{{ if not .Summary.HasTitle }}${KIND}{{ .Summary.Tag }} {{ end }}`;

/** Whether a template file of the configuration redefines the shared part `name`. */
type IsRedefined = (name: string) => boolean;

/** How a channel writes the parts of a body. */
interface Dialect {
  /** The form of the summary that is escaped for the channel. */
  readonly summary: string;
  readonly lineBreak: string;
  /** The template that says why the message was sent, such as the escalation step. */
  readonly why: string;
  /** The shared part that has both the step and the link. A body calls it only if a template file redefines it. */
  readonly onCall?: string;
  /** The link that acknowledges, whose URL is the dot. */
  readonly link: string;
  /** The same link beside a button that acknowledges. Absent if a further button opens the link. */
  readonly linkBesideButton?: string;
  /** The link to the source of the first alert, whose URL is the dot. Absent if the channel shows no such link. */
  readonly source?: string;
}

const PUSH: Dialect = {
  summary: '.Summary',
  lineBreak: NEWLINE,
  why: '__why',
  onCall: '__on_call',
  link: 'Acknowledge: {{ . }}',
};
const PLAIN: Dialect = { ...PUSH, source: 'Source: {{ . }}' };
const SLACK: Dialect = {
  summary: '.Summary.Slack',
  lineBreak: NEWLINE,
  why: '__why_slack',
  link: '<{{ . }}|Acknowledge>',
  linkBesideButton: '<{{ . }}|More actions>',
};
const MARKDOWN: Dialect = {
  summary: '.Summary.Markdown',
  lineBreak: NEWLINE,
  why: '__why_markdown',
  onCall: '__on_call_markdown',
  link: '[Acknowledge]({{ . }})',
  source: '[Source]({{ . }})',
};
/** Teams and Webex join lines that only one line break separates. */
const PARAGRAPHS: Dialect = { ...MARKDOWN, lineBreak: NEWLINE + NEWLINE };

function linesOf({ lineBreak, summary }: Dialect, field: 'Lines' | 'Links' | 'Details'): string {
  return `{{ range ${summary}.${field} }}{{ . }}${lineBreak}{{ end }}`;
}

/** Returns the template of a body, which has `details` between the links and the escalation step. */
function bodyWith(dialect: Dialect, details: string, isRedefined: IsRedefined): string {
  const { lineBreak, link, linkBesideButton, onCall, why } = dialect;
  const besideButton = linkBesideButton === undefined ? '' : linkBesideButton + lineBreak;
  const ack = `{{ with .Tocsin.AckURL }}{{ if $.Summary.HasAckButton }}${besideButton}{{ else }}${link}${lineBreak}{{ end }}{{ end }}`;
  const lines = linesOf(dialect, 'Lines');
  const rest = linesOf(dialect, 'Links') + details;
  if (onCall === undefined || !isRedefined(onCall))
    return `${lines}${ack}${rest}{{ if ${NEEDS_WHY} }}{{ template "${why}" . }}{{ end }}`;
  // The user's part ends its own line, so only a paragraph needs a further line break.
  const own = `{{ template "${onCall}" . }}${lineBreak.replace(NEWLINE, '')}`;
  return `${lines}{{ if ${NEEDS_WHY} }}${own}{{ else }}${ack}{{ end }}${rest}`;
}

function body(dialect: Dialect, isRedefined: IsRedefined): string {
  const { lineBreak, source } = dialect;
  const details = linesOf(dialect, 'Details');
  if (source === undefined) return bodyWith(dialect, details, isRedefined);
  // In Markdown, any other character could end the link early.
  const isLink =
    dialect.summary === MARKDOWN.summary ? String.raw`match "^https?://[^\\s()<>]+$" .` : '.';
  const link = `{{ with .GeneratorURL }}{{ if ${isLink} }}${source}${lineBreak}{{ end }}{{ end }}`;
  return bodyWith(
    dialect,
    `${details}{{ range .Summary.Alerts }}${link}{{ break }}{{ end }}`,
    isRedefined,
  );
}

const ALERT_LIST = `${NEWLINE}{{ template "__text_details" .Summary.Alerts }}`;

/** Each key lists the templates that have the text in its value. */
const textsOf = (isRedefined: IsRedefined): Readonly<Record<string, string>> => ({
  __incidentURL:
    '{{ with .Summary.Incident }}{{ $.ExternalURL }}/#/incidents/{{ . }}{{ else }}{{ template "__alertmanagerURL" . }}{{ end }}',
  [WEB_LINKS]: '{{ template "__incidentURL" . }}',
  'ntfy.default.title pushover.default.title rocketchat.default.title mattermost.default.title': `${KIND}{{ .Summary.Title }}`,
  'slack.default.title': `${KIND}{{ .Summary.Slack.Title }}`,
  'discord.default.title msteams.default.title msteamsv2.default.title': `${KIND}{{ .Summary.Markdown.Title }}`,
  'email.default.subject sns.default.subject msteams.default.summary mattermost.default.fallback': `${KIND}{{ .Summary.Subject }}`,
  'slack.default.fallback': `${KIND}{{ .Summary.Slack.Subject }}`,
  'ntfy.default.message pushover.default.message': body(PUSH, isRedefined),
  'slack.default.text': body(SLACK, isRedefined),
  'discord.default.message mattermost.default.text rocketchat.default.text': body(
    MARKDOWN,
    isRedefined,
  ),
  'msteams.default.text msteamsv2.default.text': body(PARAGRAPHS, isRedefined),
  'webex.default.message': TAG + body(PARAGRAPHS, isRedefined),
  'telegram.default.message sns.default.message wechat.default.message':
    TAG + body(PLAIN, isRedefined),
  __email_text: TAG + bodyWith(PLAIN, ALERT_LIST, isRedefined),
  // The tools that keep incidents get a summary only for the alerts of intakes, and for an end without a recovery.
  'pagerduty.default.description opsgenie.default.message victorops.default.entity_display_name jira.default.summary': `${KIND}{{ .Summary.Subject }}`,
  'opsgenie.default.description victorops.default.state_message': bodyWith(
    PLAIN,
    ALERT_LIST,
    isRedefined,
  ),
  'twilio.default.message': `${KIND}{{ .Summary.SMS }}{{ with .Tocsin.AckURL }}${NEWLINE}Ack: {{ . }}{{ end }}`,
  'twilio.default.speech': 'This is Tocsin. {{ .Summary.Speech }} {{ template "__why" . }}',
});

export function summaryTemplates(isRedefined: IsRedefined): Source {
  const texts = Object.entries(textsOf(isRedefined)).map((each) => definitions(...each));
  return { name: 'summary.tmpl', text: texts.join('') + SUMMARY_EMAIL };
}
