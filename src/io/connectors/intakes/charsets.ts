/** Converts the text of a sender to UTF-8. A byte order mark is handled earlier, by lib/text/text.ts. */

import { isUtf8 } from 'node:buffer';
import type { Interruptible } from '#state/store/interruptible.ts';

/** How many bytes are converted between two yields. */
const STEP_BYTES = 256 * 1024;

/** Matches a character of UTF-8 that has several bytes, in bytes that were read as Latin-1. */
const UTF8_SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/;

/**
 * Returns the bytes in UTF-8. No byte is refused, so that no page is lost.
 *
 * The charset that `contentType` declares is not enough, because the id of an alert must be read alike in its trigger
 * and in its close. Java's libraries declare ISO-8859-1 and send UTF-8. Windows PowerShell declares nothing and sends
 * Windows-1252. A tool that cuts a long message can damage one character of a body in UTF-8.
 */
export function* inUtf8(bytes: Buffer, contentType: string): Interruptible<Buffer> {
  // ASCII in UTF-16 is also valid UTF-8, in which every second byte is zero.
  const isUtf16 = /charset=["']?utf-16/i.test(contentType) && bytes.includes(0);
  if (!isUtf16 && isUtf8(bytes)) return bytes;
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

/** Returns null if the Content-Type names no charset, an unknown charset, or UTF-8. */
function declaredDecoder(contentType: string): InstanceType<typeof TextDecoder> | null {
  const [, name] = /charset=["']?([\w.:-]{1,40})/i.exec(contentType) ?? [];
  try {
    const decoder = new TextDecoder(name);
    return decoder.encoding === 'utf-8' ? null : decoder;
  } catch {
    return null;
  }
}
