/** Reads passwords from a hidden prompt or from stdin. Arguments would show in the process list and the shell's history. */

import { createInterface } from 'node:readline';
import { EXIT } from '../../../base/exit.ts';
import type { NodeResponse } from '../../shared/ask-node.ts';
import type { Terminals } from '../../shared/command-io.ts';

/** Reads one line for each of `names`. On a terminal, the last password must be typed twice. */
export async function readPasswords(
  names: readonly string[],
  { stderr }: Terminals,
): Promise<NodeResponse<readonly string[]>> {
  const { isTTY } = process.stdin;
  // Without an output stream, readline echoes nothing.
  const reader = createInterface({ input: process.stdin, terminal: isTTY, historySize: 0 });
  const lines = reader[Symbol.asyncIterator]();
  const typed: string[] = [];
  try {
    for (const name of isTTY ? [...names, `${names.at(-1)} again`] : names) {
      if (isTTY) stderr.write(`Enter the ${name}: `);
      const line = await lines.next();
      if (isTTY) stderr.write('\n');
      if (line.done === true) {
        const missing = `the ${name} is missing: give it as line ${typed.length + 1} of stdin`;
        return { ok: false, exit: EXIT.usage, message: isTTY ? 'cancelled' : missing };
      }
      typed.push(line.value);
    }
  } finally {
    reader.close();
  }
  if (!isTTY || typed.at(-1) === typed.at(-2)) return { ok: true, value: typed };
  return { ok: false, exit: EXIT.refused, message: 'the new passwords differ: try again' };
}
