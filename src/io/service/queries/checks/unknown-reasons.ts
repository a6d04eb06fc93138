/** Explains in words why the state of an instance of a check is unknown. */

import { durationText } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { NOT_READ, readTimeOf, staleAfterOf } from '#fold/sources/series/read-times.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { CompiledCheck } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import { editOf, type UnknownCause } from '#views/census/statuses.ts';

export function notEvaluatedText(state: State, checkId: number): string {
  const edit = editOf(state, checkId);
  if (edit === undefined) return 'not evaluated yet';
  return `not evaluated since the check was ${edit.isNew ? 'created' : 'edited'} at ${timeText(edit.at)}`;
}

/**
 * Returns a sentence that says that an instance has had no reading since its check was edited, or null if it has had one.
 * `readAt` is the time of the newest reading in RFC 3339, or null if no such time is known.
 */
export function noReadingSinceEditText(
  state: State,
  checkId: number,
  readAt: string | null,
): string | null {
  const edit = editOf(state, checkId);
  if (edit === undefined || (readAt !== null && Date.parse(readAt) > edit.at)) return null;
  return `no reading has come since the check was edited at ${timeText(edit.at)}`;
}

export function staleText(input: string, staleAfterMs: number): string {
  return `the last reading of ${input} is older than stale_after (${durationText(staleAfterMs)})`;
}

/** Explains why the state of a plain check's series is unknown. */
export function plainUnknownText(
  state: State,
  { check, id: checkId }: CompiledCheck,
  seriesId: number,
  cause: UnknownCause,
): string {
  if (cause === 'no-value') return `no value, because ${staleText('series', staleAfterOf(check))}`;
  const isUnrecorded =
    hasRule(state, 'readTimes') &&
    editOf(state, checkId) === undefined &&
    readTimeOf(state, seriesId) === NOT_READ;
  return isUnrecorded
    ? 'no reading is known since the upgrade to reducer version 9'
    : notEvaluatedText(state, checkId);
}
