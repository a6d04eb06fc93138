/** Splits a URL-encoded or a multipart form into its fields. The fields stay bytes, because their charset may be any. */

import { parse } from 'node:querystring';
import type { Interruptible } from '#state/store/interruptible.ts';

export type FormField = readonly [name: Buffer, value: Buffer];

/**
 * Returns the first `countMax` fields of a URL-encoded form. `URLSearchParams` cannot be used: it knows only UTF-8, and
 * Node.js garbles the umlaut in `title=Störung at 90%`.
 */
export function* encodedFields(bytes: Buffer, countMax: number): Interruptible<FormField[]> {
  const text = withSpaces(bytes);
  yield;
  const form = parse(text, '&', '=', { maxKeys: countMax, decodeURIComponent: unescaped });
  yield;
  return Object.entries(form).flatMap(([name, values]) =>
    [values ?? ''].flat().map((value) => [bytesOf(name), bytesOf(value)] as const),
  );
}

/** Replaces `+` and the escapes in one value of a form. */
export function percentDecoded(bytes: Buffer): Buffer {
  return bytesOf(unescaped(withSpaces(bytes)));
}

/** Gives one character for each escaped byte, and keeps any other `%`. `unescape` alone would also read `%u4e00`. */
const unescaped = (text: string): string => unescape(text.replaceAll('%u', '%25u'));

const [PLUS, SPACE] = [0x2b, 0x20];

/** Returns one character for each byte, with a space for `+`. `parse` would need half a second for 4 MiB of `+`. */
function withSpaces(bytes: Buffer): string {
  const copy = Buffer.from(bytes);
  for (let at = 0; at < copy.length; at++) if (copy[at] === PLUS) copy[at] = SPACE;
  return copy.toString('latin1');
}

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

/** The headers of a part are searched for its name up to this many bytes. */
const HEADER_BYTES_MAX = 1_024;

/**
 * Returns the first `countMax` fields of a multipart form, or null if the form is cut off or malformed. The first line
 * of the form is its boundary.
 */
export function* multipartFields(
  bytes: Buffer,
  countMax: number,
): Interruptible<FormField[] | null> {
  const [boundary] = /^--.{1,70}(?=\r\n)/.exec(bytes.toString('latin1', 0, 80)) ?? [];
  if (boundary === undefined) return null;
  const fields: FormField[] = [];
  let at = boundary.length;
  while (bytes.toString('latin1', at, at + 2) !== '--' && fields.length < countMax) {
    const end = bytes.indexOf(`\r\n${boundary}`, at, 'latin1');
    const part = bytes.subarray(at, Math.max(at, end));
    const blankLine = part.indexOf('\r\n\r\n');
    const headers = part.toString('latin1', 0, Math.min(blankLine, HEADER_BYTES_MAX));
    // .NET, and so PowerShell, may leave out the quotes.
    const [, quoted, bare] = /[; ]name=(?:"([^"]*)"|([^;\s]+))/i.exec(headers) ?? [];
    const name = quoted ?? bare;
    if (name === undefined) return null;
    fields.push([Buffer.from(name, 'latin1'), part.subarray(blankLine + 4)]);
    at = end + 2 + boundary.length;
    yield;
  }
  return fields;
}
