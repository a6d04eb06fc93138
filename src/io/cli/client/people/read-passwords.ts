/** Reads passwords from a hidden prompt or from stdin. Arguments would show in the process list and the shell's history. */

import { createInterface } from 'node:readline';
import { EXIT } from '#base/exit.ts';
import { secretIn, UnusableSetting } from '#base/lib/secret-files.ts';
import type { NodeResponse } from '../../shared/ask-node.ts';
import type { Terminals } from '../../shared/command-io.ts';

type Passwords = NodeResponse<readonly string[]>;

/** Far more than two passwords of the greatest length. A longer input is refused, because it may never end. */
const STDIN_BYTES_MAX = 65_536;

/** Reads one password for each of `names`. */
export function readPasswords(names: readonly string[], io: Terminals): Promise<Passwords> {
  return process.stdin.isTTY ? promptForPasswords(names, io) : readLinesOfStdin(names);
}

/** The last password must be typed twice. */
async function promptForPasswords(
  names: readonly string[],
  { stderr }: Terminals,
): Promise<Passwords> {
  // Without an output stream, readline echoes nothing.
  const reader = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  const lines = reader[Symbol.asyncIterator]();
  const typed: string[] = [];
  try {
    for (const name of [...names, `${names.at(-1)} again`]) {
      stderr.write(`Enter the ${name}: `);
      const line = await lines.next();
      stderr.write('\n');
      if (line.done === true) return usageError('cancelled');
      typed.push(line.value);
    }
  } finally {
    reader.close();
  }
  if (typed.at(-1) === typed.at(-2)) return { ok: true, value: typed };
  return { ok: false, exit: EXIT.refused, message: 'the new passwords differ: try again' };
}

/** Reads stdin as a `password_file` is read, so that one file gives the same password in both places. */
async function readLinesOfStdin(names: readonly string[]): Promise<Passwords> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > STDIN_BYTES_MAX)
      return usageError(
        `stdin has over ${STDIN_BYTES_MAX} bytes: give only the ${names.join(' and the ')}`,
      );
    // Under `ssh` or `docker exec -i`, stdin stays open after the last line.
    const endedLines = bytes.toString('latin1').split('\n').slice(0, -1);
    if (endedLines.filter((line) => /[^\s\0]/.test(line)).length >= names.length) break;
  }
  let text: string;
  try {
    text = secretIn(bytes, 'stdin');
  } catch (error) {
    if (error instanceof UnusableSetting) return usageError(error.message);
    throw error;
  }
  const lines = text === '' ? [] : text.split('\n').map((line) => line.trim());
  const missing = names[lines.length];
  if (missing !== undefined)
    return usageError(`the ${missing} is missing: give it as line ${lines.length + 1} of stdin`);
  // A script may repeat the last password, as a person does at the prompt.
  return lines.slice(names.length).some((line) => line !== lines[names.length - 1])
    ? usageError(`stdin has ${lines.length} lines: give only the ${names.join(' and the ')}`)
    : { ok: true, value: lines.slice(0, names.length) };
}

function usageError(message: string): Passwords {
  return { ok: false, exit: EXIT.usage, message };
}
