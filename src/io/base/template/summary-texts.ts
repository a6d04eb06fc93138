/**
 * The default templates for a notification that has a summary. They replace the templates of the same names in
 * `default-texts.ts`, and a template file of the configuration can replace them in turn.
 *
 * Each body has the summary first, then the step and the link, and last the details, because a phone shows only the
 * start of a message and an overlong message is cut at its end.
 */

import { NEEDS_WHY, SUMMARY_EMAIL } from './default-email.ts';
import { definitions, WEB_LINKS } from './default-texts.ts';
import type { Source } from './parse/ast.ts';

const KIND = '{{ template "__kind" . }}';
const NEWLINE = '{{ "\\n" }}';
/** The first words of a message to a service that has no titles. */
const TAG = `${KIND}{{ .Summary.Tag }} `;

/** How a channel writes the parts of a body. */
interface Dialect {
  /** The form of the summary that is escaped for the channel. */
  readonly summary: string;
  readonly lineBreak: string;
  /** The line with the step and the link. */
  readonly onCall: string;
  /** The link that acknowledges, whose URL is the dot. */
  readonly link: string;
  /** The link to the source of the first alert, whose URL is the dot. Absent if the channel shows no such link. */
  readonly source?: string;
}

const PUSH: Dialect = {
  summary: '.Summary',
  lineBreak: NEWLINE,
  onCall: '{{ template "__on_call" . }}',
  link: 'Acknowledge: {{ . }}',
};
const PLAIN: Dialect = { ...PUSH, source: 'Source: {{ . }}' };
const SLACK: Dialect = {
  summary: '.Summary.Slack',
  lineBreak: NEWLINE,
  onCall: `{{ template "__why_slack" . }}{{ with .Tocsin.AckURL }}<{{ . }}|Acknowledge>{{ end }}${NEWLINE}`,
  link: '<{{ . }}|Acknowledge>',
};
const MARKDOWN: Dialect = {
  summary: '.Summary.Markdown',
  lineBreak: NEWLINE,
  onCall: '{{ template "__on_call_markdown" . }}',
  link: '[Acknowledge]({{ . }})',
  source: String.raw`{{ if match "^https?://[^\\s()<>]+$" . }}[Source]({{ . }}){{ end }}`,
};
/** Teams and Webex join lines that only one line break separates. */
const PARAGRAPHS: Dialect = {
  ...MARKDOWN,
  lineBreak: NEWLINE + NEWLINE,
  onCall: MARKDOWN.onCall + NEWLINE,
};

function opening({ lineBreak, link, onCall, summary }: Dialect): string {
  const lines = `{{ range ${summary}.Lines }}{{ . }}${lineBreak}{{ end }}`;
  const onlyLink = `{{ with .Tocsin.AckURL }}${link}${lineBreak}{{ end }}`;
  return `${lines}{{ if ${NEEDS_WHY} }}${onCall}{{ else }}${onlyLink}{{ end }}`;
}

function body(dialect: Dialect): string {
  const { lineBreak, source, summary } = dialect;
  const details = `{{ range ${summary}.Details }}{{ . }}${lineBreak}{{ end }}`;
  if (source === undefined) return opening(dialect) + details;
  const link = `{{ range .Summary.Alerts }}{{ with .GeneratorURL }}${source}{{ end }}{{ break }}{{ end }}`;
  return opening(dialect) + details + link;
}

const WITH_ALERT_LIST = `${opening(PLAIN)}${NEWLINE}{{ template "__text_alert_list" .Summary.Alerts }}`;

/** Each key lists the templates that have the text in its value. */
const TEXTS: Readonly<Record<string, string>> = {
  __incidentURL:
    '{{ with .Summary.Incident }}{{ $.ExternalURL }}/#/incidents/{{ . }}{{ else }}{{ template "__alertmanagerURL" . }}{{ end }}',
  [WEB_LINKS]: '{{ template "__incidentURL" . }}',
  'ntfy.default.title pushover.default.title rocketchat.default.title mattermost.default.title': `${KIND}{{ .Summary.Title }}`,
  'slack.default.title': `${KIND}{{ .Summary.Slack.Title }}`,
  'discord.default.title msteams.default.title msteamsv2.default.title': `${KIND}{{ .Summary.Markdown.Title }}`,
  'email.default.subject sns.default.subject msteams.default.summary mattermost.default.fallback': `${KIND}{{ .Summary.Subject }}`,
  'slack.default.fallback': `${KIND}{{ .Summary.Slack.Subject }}`,
  'ntfy.default.message pushover.default.message': body(PUSH),
  'slack.default.text': body(SLACK),
  'discord.default.message mattermost.default.text rocketchat.default.text': body(MARKDOWN),
  'msteams.default.text msteamsv2.default.text': body(PARAGRAPHS),
  'webex.default.message': TAG + body(PARAGRAPHS),
  'telegram.default.message sns.default.message wechat.default.message': TAG + body(PLAIN),
  __email_text: TAG + WITH_ALERT_LIST,
  // The tools that keep incidents get a summary only for the alerts of intakes.
  'pagerduty.default.description opsgenie.default.message victorops.default.entity_display_name jira.default.summary': `${KIND}{{ .Summary.Subject }}`,
  'opsgenie.default.description victorops.default.state_message': WITH_ALERT_LIST,
  'twilio.default.message': `${KIND}{{ .Summary.SMS }}{{ with .Tocsin.AckURL }}${NEWLINE}Ack: {{ . }}{{ end }}`,
  'twilio.default.speech': 'This is Tocsin. {{ .Summary.Speech }} {{ template "__why" . }}',
};

export const SUMMARY_TEMPLATES: Source = {
  name: 'summary.tmpl',
  text: [...Object.entries(TEXTS).map((each) => definitions(...each)), SUMMARY_EMAIL].join(''),
};
