/**
 * Builds hints such as `did you mean "url"?` for a mistyped name. A name is only suggested if it is similar to the
 * mistyped name.
 */

import { nearestName } from '#base/lib/text/edit-distance.ts';

/** Returns the hint, or the empty string if no known name is similar. */
export function didYouMean(wrong: string, known: readonly string[]): string {
  // If two known names end in the wrong name, suggest both, because they can be opposites: `time_intervals` could mean
  // `mute_time_intervals` or `active_time_intervals`.
  const endingSo = known.filter((name) => name.endsWith(`_${wrong}`));
  if (endingSo.length === 2) return `did you mean "${endingSo.join('" or "')}"?`;
  const name = nearestName(wrong, known);
  return name === null ? '' : `did you mean "${name}"?`;
}

/** Returns the message `there is no receiver "x"`, and a hint with the most similar name or with the known names. */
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
