/** Turns the JSON or the HTML page with which a service refuses a request into a text for people. */

import { printable } from '#base/http-client/redaction.ts';
import { withoutEntities } from '#base/lib/text/html-entities.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';

/** The keys under which services put their error message. If a response has several of them, the first one counts. */
const MESSAGE_KEYS = ['message', 'description', 'errmsg', 'errorMessages', 'error', 'errors'];

/** Finds the error message in JSON that is cut off, and so cannot be parsed. */
const CUT_MESSAGE = new RegExp(
  String.raw`^(\{.*?"(?:${MESSAGE_KEYS.join('|')})"\s*:\s*\[?\s*)"((?:[^"\\]|\\.)+)"?(.*)`,
);

/** Matches the start of an HTML page, such as the error page of a proxy. */
const PAGE_START = /^(?:<[?!][^>]*>\s*)*<(?:!doctype html|html|head|title|body)\b/i;
/** Matches the parts of a page that are no text. The page may be cut off in the middle of such a part. */
const MARKUP = /<(style|script)\b.*?(?:<\/\1>|$)|<!--.*?(?:-->|$)|<[^>]*>?/gis;

type Field = readonly [path: string, text: string];

/**
 * Returns the service's error message, then the `remedy`, and then the other fields of the response in brackets. The
 * message of an HTML page is its title, or else its text. Any other response without an error message in JSON stays
 * as it is. `detail` is the start of the response, without secrets.
 */
export function readableRefusal(detail: string, remedy?: string): string {
  const [message, others] = partsOf(detail) ?? [detail, ''];
  const text =
    remedy === undefined ? message : `${message.replace(/\.$/, '')}. To fix it, ${remedy}`;
  return message === detail ? text : printable(others === '' ? text : `${text} (${others})`);
}

function partsOf(detail: string): readonly [message: string, others: string] | undefined {
  if (PAGE_START.test(detail)) return [pageText(detail), ''];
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

function pageText(html: string): string {
  const title = /<title\b[^>]*>([^<]*)/i.exec(html)?.[1] ?? '';
  const texts = [title, html.replace(MARKUP, ' ')].map((text) => withoutEntities(text).trim());
  return texts.find((text) => text !== '') ?? 'an HTML page';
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
