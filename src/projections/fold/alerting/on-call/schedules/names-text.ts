/** Words a list of people for a sentence about a schedule. */

/** The most people whom a sentence names, so that a notice stays short. Further people are only counted. */
const NAMED_MAX = 8;

/** Returns a text such as `mia, raj and noa`, or `nobody` for an empty list. */
export function namesText(people: readonly string[]): string {
  const named = people.slice(0, NAMED_MAX);
  if (people.length > NAMED_MAX) named.push(`${people.length - NAMED_MAX} more`);
  const last = named.pop() ?? 'nobody';
  return named.length === 0 ? last : `${named.join(', ')} and ${last}`;
}
