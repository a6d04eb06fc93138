/** Turns the JSON or the HTML page with which a service refuses a request into a text for people. */

import { blankOut, blankOutCut, printable } from '#base/http-client/redaction.ts';
import { textOfHtml, titleOfHtml } from '#base/lib/text/html-text.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';

/** The keys under which services put their error message. If a response has several of them, the first one counts. */
const MESSAGE_KEYS = ['message', 'description', 'errmsg', 'errorMessages', 'error', 'errors'];

/** Finds the error message in JSON that is cut off, and so cannot be parsed. */
const CUT_MESSAGE = new RegExp(
  String.raw`^(\{.*?"(?:${MESSAGE_KEYS.join('|')})"\s*:\s*\[?\s*)"((?:[^"\\]|\\.)+)"?(.*)`,
);

/** Matches the start of an HTML page, such as the error page of a proxy. */
const PAGE_START = /^(?:<[?!][^>]*>\s*)*<(?:!doctype html|html|head|title|body)\b/i;

type Field = readonly [path: string, text: string];

/**
 * Returns the service's error message, then the `remedy`, and then the other fields of the response in brackets. A
 * response without an error message in JSON stays as it is. `detail` is the start of the response, without secrets.
 */
export function readableRefusal(detail: string, remedy?: string): string {
  const [message, others] = partsOf(detail) ?? [detail, ''];
  const text =
    remedy === undefined ? message : `${message.replace(/\.$/, '')}. To fix it, ${remedy}`;
  return message === detail ? text : printable(others === '' ? text : `${text} (${others})`);
}

function partsOf(detail: string): readonly [message: string, others: string] | undefined {
  if (!detail.startsWith('{')) return undefined;
  const fields = fieldsOf(jsonObject(detail) ?? {}, '');
  if (fields.length === 0) {
    const [, before, message, after] = CUT_MESSAGE.exec(detail) ?? [];
    return message ? [message.replace(/\\(["\\/])/g, '$1'), `${before}…${after}`] : undefined;
  }
  const [message] = MESSAGE_KEYS.flatMap((key) =>
    fields.filter(([path, text]) => path.split('.').at(-1) === key && text !== ''),
  );
  const others = fields.filter((each) => each !== message).map((each) => each.join(': '));
  return message && [message[1], others.join(', ')];
}

/**
 * Returns the title of an HTML page, or else its text. Returns null if `start`, the start of a response, is no page.
 * Secrets are blanked after the tags are removed, because a tag in the middle of a secret hides it from the search.
 */
export function pageText(start: string, isCut: boolean, secrets: readonly string[]): string | null {
  if (!PAGE_START.test(start)) return null;
  const { isWhole, title } = titleOfHtml(start);
  const endsAtCut = isCut && (title === '' || !isWhole);
  const text = (endsAtCut ? blankOutCut : blankOut)(title || textOfHtml(start), secrets);
  return printable(text) || 'an HTML page';
}

/** Lists the values in the JSON `value`, each with a path such as `error.code`. A list of texts is one value. */
function fieldsOf(value: unknown, path: string): readonly Field[] {
  if (!(value instanceof Object)) return [[path, String(value)]];
  if (Array.isArray(value) && !value.some((each) => each instanceof Object))
    return [[path, value.join('; ')]];
  return Object.entries(value).flatMap(([key, each]) =>
    fieldsOf(each, path === '' ? key : `${path}.${key}`),
  );
}
