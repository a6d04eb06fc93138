/**
 * Reads the body of a request to an intake, however its sender has encoded or wrapped it: JSON, a form,
 * or JSON inside a form, a string or a list.
 *
 * The content decides, because the Content-Type is often wrong. curl calls everything a form, and PowerShell sends a
 * hash table as a form even if the script says `application/json`.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { encodedFields, multipartFields, percentDecoded, type FormField } from './forms.ts';
import { NO_LIMITS, NO_MEMORY, parseJson, type ParsedJson, type ParseRules } from './json.ts';
import { INTAKE_LIMITS } from './limits.ts';

/** How many bytes at the beginning of a body decide its encoding. */
const HEAD_BYTES = 512;

/** The maximum number of fields of a form. An alert keeps far fewer details. */
const FORM_FIELDS_MAX = 1_024;

/** How many strings around an object are removed. */
const WRAPPINGS_MAX = 3;

/** Matches the beginning of a JSON object. A title such as `{host} is down` does not match. */
const OBJECT_START = /^\s*\{\s*["}]/;

/** Matches the first name of a form. */
const FORM_START = /^[\w%][\w.%+[\]-]*=/;

/** The fields by which a form is an alert itself. JSON in such a form is only text. */
const ALERT_FIELDS = ['alert_uid', 'title', 'message', 'event_action'];

/** The fields that hold the whole body as JSON, even if the form has further fields. */
const WRAPPING_FIELDS = ['payload', 'json', 'data', 'body'];

export function* readBody(
  bytes: Buffer,
  contentType = '',
  rules: ParseRules = NO_LIMITS,
): Interruptible<ParsedJson> {
  const json = (text: Buffer): Interruptible<ParsedJson> => readJson(text, contentType, rules);
  const head = bytes.toString('latin1', 0, HEAD_BYTES);
  if (OBJECT_START.test(head) || bytes.length > INTAKE_LIMITS.eventBytes) return yield* json(bytes);
  // `curl --data-urlencode` with JSON and without a name.
  if (/^%7B/i.test(head)) return yield* json(percentDecoded(bytes));
  // Quotes that were meant for another shell: cmd.exe passes single quotes on, and sh passes `\"` on within them.
  if (head.startsWith("'{")) return yield* json(bytes.subarray(1, bytes.lastIndexOf("'")));
  if (/^\{\s*\\"/.test(head)) return yield* json(Buffer.concat([QUOTE, bytes, QUOTE]));
  const [firstName] = FORM_START.exec(head) ?? [];
  if (firstName === undefined) {
    const parts = yield* multipartFields(bytes, FORM_FIELDS_MAX + 1);
    return yield* parts === null ? json(bytes) : readForm(parts, contentType, rules);
  }
  const rest = head.slice(firstName.length);
  if (OBJECT_START.test(rest) && !ALERT_FIELDS.includes(firstName.slice(0, -1))) {
    // `curl -d 'payload={…}'` escapes nothing, so `&` and `+` in the JSON are text.
    const whole = yield* json(bytes.subarray(firstName.length));
    if (whole.ok || whole.excess !== null) return whole;
  }
  // Plain text such as `load=5` looks like a form too.
  const isForm = /urlencoded/i.test(contentType) || bytes.includes('&') || /^%7B/i.test(rest);
  return yield* isForm ? readForm(encodedFields(bytes), contentType, rules) : json(bytes);
}

const QUOTE = Buffer.from('"');

/** Converts bytes from the charset that `contentType` declares. An invalid byte becomes U+FFFD, so that no page is lost. */
function inUtf8(bytes: Buffer, contentType: string): Buffer {
  const [, label] = /charset=["']?([\w.:-]{1,40})/i.exec(contentType) ?? [];
  try {
    const decoder = new TextDecoder(label);
    return decoder.encoding === 'utf-8' ? bytes : Buffer.from(decoder.decode(bytes));
  } catch {
    // The charset is unknown, so the bytes count as UTF-8.
    return bytes;
  }
}

/** Parses JSON, and takes an object out of the strings and lists that a sender has put around it. */
function* readJson(
  bytes: Buffer,
  contentType: string,
  rules: ParseRules,
): Interruptible<ParsedJson> {
  let json = inUtf8(bytes, contentType);
  if (json !== bytes && !rules.charge(json.length)) return NO_MEMORY;
  for (let removed = 0; ; removed++) {
    const parsed = yield* parseJson(json, rules);
    if (!parsed.ok) return parsed;
    const value = onlyItemOf(parsed.value);
    if (typeof value !== 'string' || !/^\s*[{"]/.test(value) || removed === WRAPPINGS_MAX)
      return { ok: true, value };
    json = Buffer.from(value);
    if (!rules.charge(json.length)) return NO_MEMORY;
  }
}

/**
 * Returns the item of a list of one item, and any other value as it is. A push for API v2 stays a list and is refused,
 * because each of its repeats would open another alert.
 */
function onlyItemOf(value: unknown): unknown {
  if (!Array.isArray(value) || value.length !== 1) return value;
  const item: unknown = value[0];
  return isObject(item) && 'labels' in item ? value : item;
}

/** Returns the fields of a form as an object, or the JSON that the form wraps. Of a repeated name, the last counts. */
function* readForm(
  encoded: Iterable<FormField>,
  contentType: string,
  rules: ParseRules,
): Interruptible<ParsedJson> {
  const fields = new Map<string, string>();
  let count = 0;
  for (const [name, value] of encoded) {
    if (++count > FORM_FIELDS_MAX) return { ok: false, excess: `over ${FORM_FIELDS_MAX} fields` };
    const nameText = inUtf8(name, contentType);
    const text = inUtf8(value, contentType);
    if (!rules.charge(nameText.length + text.length)) return NO_MEMORY;
    if (name.length > 0) fields.set(nameText.toString(), text.toString());
    yield;
  }
  const isAlert = ALERT_FIELDS.some((name) => fields.has(name));
  const names = fields.size === 1 && !isAlert ? [...fields.keys()] : WRAPPING_FIELDS;
  const wrapping = names.find((name) => OBJECT_START.test(fields.get(name) ?? ''));
  const form = Object.fromEntries(fields);
  if (wrapping === undefined) return { ok: true, value: form };
  const { [wrapping]: text = '', ...others } = form;
  const inner = yield* readJson(Buffer.from(text), '', rules);
  if (!inner.ok) return isAlert && inner.excess === null ? { ok: true, value: form } : inner;
  const value = isAlert ? { [wrapping]: inner.value } : (inner.value as object);
  return { ok: true, value: { ...others, ...value } };
}
