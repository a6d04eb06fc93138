/** Ranks the words that senders use for severities. */

import { lowerAscii } from '#state/store/lower-ascii.ts';

/**
 * The usual severities, from the lowest rank to the highest. A slash joins the spellings of one severity. The fold reads
 * this list, so a change needs a fold rule.
 */
const RANKS: readonly string[] = [
  'debug ok',
  'info/information/informational p5 sev5',
  'notice low p4 sev4',
  'warning/warn minor p3 sev3',
  'average medium moderate',
  'error/err high major p2 sev2',
  'critical/crit p1 sev1',
  'disaster emergency fatal p0 sev0',
];

/** The rank and the main spelling of each usual word. */
const KNOWN: ReadonlyMap<string, { readonly rank: number; readonly spelling: string }> = new Map(
  RANKS.flatMap((line, i) =>
    line.split(' ').flatMap((severity) => {
      const words = severity.split('/');
      return words.map((word) => [word, { rank: i + 1, spelling: words[0] as string }] as const);
    }),
  ),
);

/** The words that have a rank, in lower case. */
export const SEVERITY_WORDS: readonly string[] = [...KNOWN.keys()];

/** Returns a number that grows with the severity. It is 0 for an unknown word. */
export function rankOfSeverity(word: string): number {
  return KNOWN.get(lowerAscii(word))?.rank ?? 0;
}

/** Returns the main spelling of a severity in lower case, such as `warning` for `WARN`. */
export function spellingOf(word: string): string {
  const lower = lowerAscii(word);
  return KNOWN.get(lower)?.spelling ?? lower;
}
