/** The description of an issue: text for version 2 of Jira's API, a document for version 3. Pure. */

import { jsonObject } from '../../lib/text/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutAsAlertmanager, cutMessage, inUnits, type TextLimit } from '../text-limits.ts';

/** Characters of a text, or of the JSON of a document. */
const LENGTH_MAX = 32_767;

const LINE_BREAK = { type: 'hardBreak' };

/** What each line adds to the JSON of a document, beside its text. */
const LINE_LENGTH = JSON.stringify([LINE_BREAK, textNode('')]).length;

const IN_DOCUMENT: TextLimit = {
  max: LENGTH_MAX - JSON.stringify(documentOf('-')).length,
  size: (text) => JSON.stringify(text).length - 2 + LINE_LENGTH * (text.split('\n').length - 1),
};

export function textDescription(text: string, texts: NotificationTexts): string {
  return cutAsAlertmanager(texts, 'description', text, inUnits(LENGTH_MAX));
}

/** A document in Atlassian Document Format. One that is too long keeps its text and loses its form. */
export function documentDescription(text: string, texts: NotificationTexts): object | undefined {
  if (text.trim() === '') return undefined;
  const given = jsonObject(text);
  const isDocument = given?.['type'] === 'doc';
  if (isDocument && JSON.stringify(given).length <= LENGTH_MAX) return given;
  texts.adjustments.add('description sent as a document of plain text');
  const plain = isDocument ? textIn(given, 0) : text;
  return documentOf(cutMessage(texts, 'description', plain.trim(), IN_DOCUMENT));
}

function documentOf(text: string): object {
  const content = text
    .split(/\r?\n/)
    // Jira refuses a text node that is empty.
    .flatMap((line, i) => [...(i > 0 ? [LINE_BREAK] : []), ...(line ? [textNode(line)] : [])]);
  return { type: 'doc', version: 1, content: [{ type: 'paragraph', content }] };
}

function textNode(text: string): object {
  return { type: 'text', text };
}

/** Levels of a document that are read: each takes stack. */
const LEVELS_MAX = 50;

function textIn(node: unknown, level: number): string {
  const { content, text, type } = (node ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof text === 'string') return text;
  if (type === LINE_BREAK.type) return '\n';
  if (!Array.isArray(content) || level > LEVELS_MAX) return '';
  return `${content
    .map((each) => textIn(each, level + 1))
    .join('')
    .trimEnd()}\n`;
}
