/**
 * The summary of a notification, as the templates of `summary-texts.ts` read it under `.Summary`. Its texts contain
 * labels, annotations and names, so each text has forms in which a chat service reads no link, mention or format. Pure.
 */

import { STRINGS } from './types.ts';
import { GoList, GoStruct, type GoStructType, type GoValue } from './values.ts';

export interface SummaryTexts {
  /** The status in brackets, such as `[FIRING:2]`. */
  readonly tag: string;
  /** The status, and the names and places of the alerts that caused the message. */
  readonly title: () => string;
  /** The title with the problem, for a line that is shown without the body. */
  readonly subject: () => string;
  /** The body: what is wrong and where, and who has which alert. */
  readonly lines: () => readonly string[];
  /** The remaining annotations and labels of the first alert. */
  readonly details: () => readonly string[];
  readonly sms: () => string;
  readonly speech: () => string;
  /** The address of the incident of the alert that caused the message. Empty if the message is about no incident. */
  readonly incident: () => string;
}

const SUMMARY: GoStructType = {
  name: 'template.Summary',
  methods: new Map(),
  fields: [],
  unlistedFields: 'Tag Title Subject Lines Details SMS Speech Incident Alerts Slack Markdown'.split(
    ' ',
  ),
};

/** `alerts` returns the alerts that a long message lists. Each field is computed only when a template reads it. */
export function summaryValue(
  texts: SummaryTexts,
  alerts: () => GoValue,
  escape = (text: string): string => text,
): GoStruct {
  const getters: Readonly<Record<string, () => GoValue>> = {
    Tag: () => texts.tag,
    Title: () => escape(texts.title()),
    Subject: () => escape(texts.subject()),
    Lines: () => new GoList(STRINGS, texts.lines().map(escape)),
    Details: () => new GoList(STRINGS, texts.details().map(escape)),
    SMS: texts.sms,
    Speech: texts.speech,
    Incident: texts.incident,
    Alerts: alerts,
    Slack: () => summaryValue(texts, alerts, escapeSlack),
    Markdown: () => summaryValue(texts, alerts, escapeMarkdown),
  };
  const fields = {};
  for (const [name, compute] of Object.entries(getters)) {
    let value: GoValue = null;
    Object.defineProperty(fields, name, { get: () => (value ??= compute()) });
  }
  return new GoStruct(SUMMARY, fields);
}

function escapeSlack(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/**
 * Escapes formatting characters outside URLs. The services agree on no escape for mentions, tags and links, so a
 * zero-width space breaks these up.
 */
export function escapeMarkdown(text: string): string {
  return text
    .replace(/https?:\/\/\S+|[\\*`~]|(?<![a-z\d])_|_(?![a-z\d])|^#/gi, (found) =>
      found.length === 1 ? `\\${found}` : found,
    )
    .replace(/(?<![a-z\d])@(?=\S)|<(?=[!@#/a-z])|\](?=\()/gi, '$&\u200B');
}
