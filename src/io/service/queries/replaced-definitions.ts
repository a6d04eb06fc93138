/**
 * Reports the definitions that were made through the API, and that a reload replaced with different definitions from
 * the file.
 */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { State } from '#state/state.ts';
import type { NodeStatusAnswer } from '../api/status.ts';

/** How long the status reports them. Applying a changed file ends the report earlier. */
const SHOWN_MS = 24 * 3_600_000;

export function replacedDefinitions(
  { facts: { replaced } }: State,
  now: number,
): NodeStatusAnswer['replacedDefinitions'] {
  if (replaced === undefined || now - replaced.at > SHOWN_MS) return undefined;
  return { ...replaced, at: timeOrNull(replaced.at) };
}
