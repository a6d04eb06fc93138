/**
 * The known name that a mistyped one most likely means, for hints such as `did you mean "url"?`.
 * Promise: it makes no suggestion unless the names are similar.
 */

import { nearestName } from '../lib/text/edit-distance.ts';

/** The hint, or the empty text when no known name is near. */
export function didYouMean(wrong: string, known: readonly string[]): string {
  // For the common end of two names the hint has both, because they can be opposites:
  // mute_time_intervals and active_time_intervals.
  const endingSo = known.filter((name) => name.endsWith(`_${wrong}`));
  if (endingSo.length === 2) return `did you mean "${endingSo.join('" or "')}"?`;
  const name = nearestName(wrong, known);
  return name === null ? '' : `did you mean "${name}"?`;
}

/** `there is no receiver "x"`, with the nearest existing name. */
export function missingName(kind: string, wanted: string, known: readonly string[]) {
  const near = nearestName(wanted, known);
  const hint =
    near !== null
      ? `did you mean "${near}"?`
      : known.length === 0
        ? `the file defines no ${kind}`
        : `defined are: ${known.slice(0, 10).join(', ')}`;
  return { message: `there is no ${kind} "${wanted}"`, hint };
}
