/** Helpers for the flags `--duration` and `--author` of commands that make a change, such as adding a silence. */

import { userInfo } from 'node:os';
import { InvalidArgumentError } from 'commander';
import { parseDuration } from '#base/lib/time/durations.ts';

export function durationOf(text: string): number {
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.value > 0) return parsed.value;
  throw new InvalidArgumentError(parsed.ok ? 'must be longer than 0.' : `${parsed.hint}.`);
}

/**
 * Returns the name of the current user. Falls back on `$USER`, because a container may run as a user that has no name.
 */
export function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return process.env['USER'] ?? 'unknown';
  }
}
