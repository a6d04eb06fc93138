/** Converts the text of a sender to UTF-8. UTF-16 and byte order marks are handled earlier, by lib/text/text.ts. */

import { isUtf8 } from 'node:buffer';
import type { Interruptible } from '#state/store/interruptible.ts';

/** How many bytes are converted between two yields. */
const STEP_BYTES = 256 * 1024;

/** Matches a character of UTF-8 that has several bytes, in bytes that were read as Latin-1. */
const UTF8_SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/;

/**
 * Returns the bytes in UTF-8. Valid UTF-8 stays as it is, because some libraries declare ISO-8859-1 whatever they send.
 * Other bytes have the charset that `contentType` names. Without a charset they are Windows-1252, as Windows PowerShell
 * sends it, unless they are UTF-8 with a damaged character.
 */
export function* inUtf8(bytes: Buffer, contentType: string): Interruptible<Buffer> {
  if (isUtf8(bytes)) return bytes;
  const declared = declaredDecoder(contentType);
  if (declared === null && UTF8_SEQUENCE.test(bytes.toString('latin1', 0, STEP_BYTES)))
    return bytes;
  const decoder = declared ?? new TextDecoder('windows-1252');
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    // Without `stream`, some versions of Node.js read Windows-1252 as Latin-1, which has no euro sign.
    parts.push(Buffer.from(decoder.decode(bytes.subarray(at, at + STEP_BYTES), { stream: true })));
    yield;
  }
  return Buffer.concat(parts);
}

/** Returns null if the Content-Type names no charset, an unknown charset, or a form of Unicode. */
function declaredDecoder(contentType: string): InstanceType<typeof TextDecoder> | null {
  const [, name] = /charset=["']?([\w.:-]{1,40})/i.exec(contentType) ?? [];
  try {
    const decoder = new TextDecoder(name);
    return decoder.encoding.startsWith('utf-') ? null : decoder;
  } catch {
    return null;
  }
}
