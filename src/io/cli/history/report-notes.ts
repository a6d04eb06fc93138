/**
 * Reads the file of `tocsin report --notes`: notes about the incident that people wrote, as plain text or Markdown.
 */

import { open } from 'node:fs/promises';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { parseIncidentAddress } from '#base/lib/text/incident-id.ts';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';

/** The maximum size of the notes, about ten thousand words. It keeps a report below half a megabyte. */
const NOTES_BYTES_MAX = 64 * 1024;

/**
 * Returns the notes in `file`. Reading stops just beyond the limit, so a huge file or an endless pipe is rejected at
 * once.
 */
export async function notesIn(file: string): Promise<Parsed<string>> {
  let bytes: Uint8Array;
  try {
    bytes = await firstBytes(file, NOTES_BYTES_MAX + 1);
  } catch (error) {
    const why = (error as Error).message.replace(/, \w+(?: '.*)?$/s, '');
    const hint =
      parseIncidentAddress(file) === null ? '' : `for that incident, write tocsin report ${file}`;
    return bad(`--notes ${file} cannot be read: ${why}`, hint);
  }
  if (bytes.length > NOTES_BYTES_MAX) {
    return bad(`--notes ${file} has more than 64 KiB`, 'link to longer notes from a short text');
  }
  const text = decodeText(bytes);
  if (!text.ok) return bad(`--notes ${textProblemLine(file, text)}`);
  const lines = text.value.replace(/\r\n?/g, '\n').replace(CONTROL, '\ufffd').trim();
  return lines === '' ? bad(`--notes ${file} has no text`) : good(lines);
}

/** Matches control characters other than line breaks and tabs, and the characters that change the direction of text. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

async function firstBytes(file: string, count: number): Promise<Uint8Array> {
  const handle = await open(file, 'r');
  try {
    const bytes = new Uint8Array(count);
    let length = 0;
    while (length < count) {
      const { bytesRead } = await handle.read(bytes, length, count - length, null);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return bytes.subarray(0, length);
  } finally {
    await handle.close();
  }
}
