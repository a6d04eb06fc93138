/** Renders the fields of a Jira issue from the templates in the settings. */

import { inUnits } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { cutTitle, onOneLine, unlessBlank } from '../fitted-fields.ts';
import { incidentKey } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { renderedTrees } from '../template-tree.ts';
import { cutText } from '../text-limits.ts';
import { documentDescription, textDescription } from './description.ts';
import type { jiraSchema } from './schema.ts';

export type JiraSettings = ReturnType<typeof jiraSchema.stored.parse>;

/** Jira's length limit for a summary or a label. */
const LINE = inUnits(255);

/** Returns the Jira label by which the issue of a group is found again. */
export function incidentLabel({ notification }: Delivery): string {
  return `ALERT{${incidentKey(notification)}}`;
}

/** Returns the fields to set: all of them for a new issue, and the ones that may be updated for an existing issue. */
export function issueFields(
  delivery: Delivery,
  settings: JiraSettings,
  texts: NotificationTexts,
  isNew: boolean,
): ReadonlyMap<string, unknown> {
  const { exact, text } = texts;
  const priority = text(settings.priority, '').trim();
  const labels = (settings.labels ?? []).flatMap((label) => labelOf(text(label, ''), texts));
  const fields = new Map<string, unknown>([
    ['project', { key: exact(settings.project ?? '') }],
    ['issuetype', { name: exact(settings.issue_type ?? '') }],
    ['labels', [...labels, incidentLabel(delivery)].toSorted(byBytes)],
    ...(priority === '' ? [] : [['priority', { name: priority }] as const]),
  ]);
  if (isNew || isUpdated(settings.summary)) {
    const line = onOneLine(texts, 'summary', text(templateOf(settings.summary)));
    const summary = cutTitle(texts, 'summary', unlessBlank(texts, 'summary', line), LINE);
    // `cutTitle` may have appended alert names, which can also contain line breaks.
    fields.set('summary', onOneLine(texts, 'summary', summary));
  }
  if (isNew || isUpdated(settings.description)) {
    const whole = text(templateOf(settings.description));
    const isVersion3 = /\/3\/*$/.test(new URL(settings.api_url ?? '').pathname);
    const description = (isVersion3 ? documentDescription : textDescription)(whole, texts);
    if (description !== undefined) fields.set('description', description);
  }
  for (const [key, value] of renderedTrees(settings.fields ?? {}, exact)) fields.set(key, value);
  return fields;
}

/** Converts a string to a Jira label, which must be one word. Returns an empty list if the string is blank. */
function labelOf(text: string, texts: NotificationTexts): readonly string[] {
  const word = text.trim().replace(/[\s\p{Cc}]+/gu, '_');
  if (word === '') {
    texts.adjustments.add('empty label left out');
    return [];
  }
  if (word !== text) texts.adjustments.add('blanks in a label replaced');
  return [cutText(texts, 'label', word, LINE)];
}

type UpdatedField = JiraSettings['summary'];

function templateOf(field: UpdatedField): string {
  return typeof field === 'string' ? field : (field.template ?? '');
}

function isUpdated(field: UpdatedField): boolean {
  return typeof field === 'string' || (field.enable_update ?? true);
}

function byBytes(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
