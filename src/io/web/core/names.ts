/**
 * Lists names in a sentence. A name is always written as the configuration has it. It gets no capital at the start of a
 * sentence, because `Pia` and `pia` would look like two people.
 */

/**
 * Returns a text such as `mia, raj and noa`, or `nobody` for an empty list. If there are more than `max` names, the last of
 * the `max` parts counts the remaining names: `mia, raj and 4 more`.
 */
export function namesText(names: readonly string[], max = 9): string {
  const parts =
    names.length > max ? [...names.slice(0, max - 1), `${names.length - max + 1} more`] : names;
  return new Intl.ListFormat('en-GB').format(parts) || 'nobody';
}
