/** A file, or standard input, that a command is given: its text, or a list in JSON. */

import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import type { z } from 'zod';
import { printable } from '../../lib/text/characters.ts';
import { parseJson } from '../../lib/text/json-syntax.ts';
import { decodeText, textProblemLine } from '../../lib/text/text.ts';

/**
 * The items, or one line that names the problem; `noun` is what an item is called there. A single
 * object is a list of one, as PowerShell's `ConvertTo-Json` and `jq '.[0]'` write it.
 */
export async function readJsonList<Item>(
  file: string | undefined,
  noun: string,
  schema: z.ZodType<Item>,
): Promise<Item[] | string> {
  const name = file ?? 'stdin';
  const text = await readInput(file ?? '-', name);
  if (!text.ok) return text.message;
  const json = parseJson(text.value);
  if (!json.ok) return textProblemLine(name, json);
  const items: Item[] = [];
  for (const given of Array.isArray(json.value) ? (json.value as unknown[]) : [json.value]) {
    const item = schema.safeParse(given);
    if (!item.success) {
      const [issue] = item.error.issues;
      const field = issue?.path.join('.') || 'it';
      return printable(`${name}: ${noun} ${items.length + 1}: ${field}: ${issue?.message}`);
    }
    items.push(item.data);
  }
  return items;
}

/** The text of a file, or with `-` of standard input; `name` is what a message calls it. */
export async function readInput(
  file: string,
  name: string,
): Promise<
  { readonly ok: true; readonly value: string } | { readonly ok: false; readonly message: string }
> {
  let bytes: Uint8Array;
  try {
    // A socket, which many programs give their children as input, cannot be opened by a path.
    const isStdin = file === '/dev/stdin' || file === '-';
    bytes = await (isStdin ? buffer(process.stdin) : readFile(file));
  } catch (error) {
    return { ok: false, message: `${name}: ${(error as Error).message}` };
  }
  const text = decodeText(bytes);
  return text.ok ? text : { ok: false, message: textProblemLine(name, text) };
}
