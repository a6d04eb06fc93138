/**
 * Builds the description of a Jira issue: plain text for version 2 of the API, and a structured document for version 3.
 */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { inUnits, type TextLimit } from '#base/lib/text/truncate.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { cutAsAlertmanager, cutMessage } from '../text-limits.ts';

/** Jira's limit on the characters of a description. For a document, it applies to the JSON. */
const LENGTH_MAX = 32_767;

const LINE_BREAK = { type: 'hardBreak' };

/** How many characters of JSON each line adds to a document, in addition to its text. */
const LINE_LENGTH = JSON.stringify([LINE_BREAK, textNode('')]).length;

const IN_DOCUMENT: TextLimit = {
  max: LENGTH_MAX - JSON.stringify(documentOf('-')).length,
  size: (text) => JSON.stringify(text).length - 2 + LINE_LENGTH * (text.split('\n').length - 1),
};

export function textDescription(text: string, texts: NotificationTexts): string {
  return cutAsAlertmanager(texts, 'description', text, inUnits(LENGTH_MAX));
}

/**
 * Returns the description in Atlassian Document Format, or undefined if `text` is blank. If `text` is already such a
 * document and fits, it is used as it is. Otherwise its plain text is sent, without formatting.
 */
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

/** How deeply a document is searched for text. The limit keeps the recursion from overflowing the stack. */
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
