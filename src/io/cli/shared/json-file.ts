/** Reads the input file of a command, or standard input, as a string or as a JSON list. */

import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import type { z } from 'zod';
import { printable } from '#base/lib/text/characters.ts';
import { jsonProblem } from '#base/lib/text/json-syntax.ts';
import { jsonValue } from '#base/lib/text/json-values.ts';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';

/**
 * Reads a JSON list and validates each item. Returns the items, or an error message that refers to an item by `noun`.
 *
 * A single object counts as a list of one item, because PowerShell's `ConvertTo-Json` and `jq '.[0]'` write it that
 * way.
 */
export async function readJsonList<Item>(
  file: string | undefined,
  noun: string,
  schema: z.ZodType<Item>,
): Promise<Item[] | string> {
  const name = file ?? 'stdin';
  const text = await readInput(file ?? '-', name);
  if (!text.ok) return text.message;
  const json = jsonValue(text.value);
  if (json === undefined) return `${name}: ${jsonProblem(text.value, { mayQuote: true })}`;
  const items: Item[] = [];
  for (const given of Array.isArray(json) ? (json as unknown[]) : [json]) {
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

/** Reads a file as text, or standard input if `file` is `-`. Error messages refer to the input by `name`. */
export async function readInput(
  file: string,
  name: string,
): Promise<
  { readonly ok: true; readonly value: string } | { readonly ok: false; readonly message: string }
> {
  let bytes: Uint8Array;
  try {
    // Read /dev/stdin from the stream too. Many programs give their children a socket as standard input, and a socket
    // cannot be opened by path.
    const isStdin = file === '/dev/stdin' || file === '-';
    bytes = await (isStdin ? buffer(process.stdin) : readFile(file));
  } catch (error) {
    return { ok: false, message: `${name}: ${(error as Error).message}` };
  }
  const text = decodeText(bytes);
  return text.ok ? text : { ok: false, message: textProblemLine(name, text) };
}
