/** Splits a URL-encoded or a multipart form into its fields. The fields stay bytes, because their charset may be any. */

import type { Interruptible } from '#state/store/interruptible.ts';

export type FormField = readonly [name: Buffer, value: Buffer];

/**
 * Yields the fields of a URL-encoded form. A field without `=` has an empty value. `URLSearchParams` cannot be used: it knows
 * only UTF-8, and Node.js garbles the umlaut in `title=Störung at 90%`.
 */
export function* encodedFields(bytes: Buffer): Generator<FormField> {
  for (let at = 0; at < bytes.length;) {
    const found = bytes.indexOf('&', at);
    const field = bytes.subarray(at, found < 0 ? bytes.length : found);
    const equals = field.includes('=') ? field.indexOf('=') : field.length;
    yield [percentDecoded(field.subarray(0, equals)), percentDecoded(field.subarray(equals + 1))];
    at += field.length + 1;
  }
}

const PERCENT = 0x25;
const PLUS = 0x2b;
const SPACE = 0x20;

/** The value of each byte as a hexadecimal digit, or NaN. */
const DIGITS = Array.from({ length: 256 }, (_, byte) => parseInt(String.fromCharCode(byte), 16));

/** Replaces `+` and the escapes of a form. A `%` that begins no escape stays, as in `title=Disk at 90%`. */
export function percentDecoded(bytes: Buffer): Buffer {
  const decoded = Buffer.alloc(bytes.length);
  const digitAt = (at: number): number => DIGITS[bytes[at] ?? 0] as number;
  let length = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    const escaped = byte === PERCENT ? 16 * digitAt(at + 1) + digitAt(at + 2) : NaN;
    if (escaped >= 0) at += 2;
    decoded[length++] = escaped >= 0 ? escaped : byte === PLUS ? SPACE : byte;
  }
  return decoded.subarray(0, length);
}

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
