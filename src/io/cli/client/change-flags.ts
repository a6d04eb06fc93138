/** The duration and the author of a change that a user makes, such as a silence. */

import { userInfo } from 'node:os';
import { InvalidArgumentError } from 'commander';
import { parseDuration } from '../../lib/time/durations.ts';

export function durationOf(text: string): number {
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.value > 0) return parsed.value;
  throw new InvalidArgumentError(parsed.ok ? 'must be longer than 0.' : `${parsed.hint}.`);
}

/** Containers may run as a user without a name. */
export function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return process.env['USER'] ?? 'unknown';
  }
}
