/** `exclude` of a check. It becomes part of each pattern of the check, so whatever matches a pattern leaves the series out. */

import type { Check } from '../../commands/config.ts';
import { globMatches, globProblem, parseGlob, type Glob } from './glob.ts';

/** The parsed patterns of each `exclude`, which the inputs of a check share. */
const parsedLists = new WeakMap<readonly string[], readonly Glob[]>();

/** The glob without the series that the patterns of `exclude` match. Throws for a pattern that the reader refuses. */
export function excluding(glob: Glob, exclude: Check['exclude']): Glob {
  if (exclude === undefined) return glob;
  const excluded = parsedLists.get(exclude) ?? exclude.map(validGlob);
  parsedLists.set(exclude, excluded);
  const { literal } = glob;
  // An excluded series is not required to exist.
  const isLiteralExcluded = literal !== null && excluded.some((each) => globMatches(each, literal));
  return {
    ...glob,
    key: patternKey({ series: glob.text, exclude }),
    literal: isLiteralExcluded ? null : literal,
    excluded,
  };
}

/** The pattern of a plain check, with its `exclude`. */
export function globOfCheck({ exclude, series }: Pick<Check, 'exclude' | 'series'>): Glob {
  return excluding(validGlob(series), exclude);
}

/** The {@link Glob.key} of the pattern of a plain check, without parsing the pattern. */
export function patternKey({ exclude, series }: Pick<Check, 'exclude' | 'series'>): string {
  // No pattern has a space.
  return exclude === undefined ? series : [series, ...exclude].join(' ');
}

/** The glob as it would be if its check had no `exclude`. */
export function withoutExclusions(glob: Glob): Glob {
  return { ...glob, key: glob.text, excluded: [] };
}

/** The pattern of `exclude` that takes a series away from a glob; undefined if the series is not excluded. */
export function exclusionOf(glob: Glob, series: string): string | undefined {
  const exclusion = glob.excluded.find((each) => globMatches(each, series));
  return exclusion && globMatches(withoutExclusions(glob), series) ? exclusion.text : undefined;
}

/** Why `series` or a pattern of `exclude` is invalid; null if all are valid. */
export function patternsProblem({
  exclude = [],
  series,
}: Partial<Pick<Check, 'exclude' | 'series'>>): string | null {
  const patterns = series === undefined ? exclude : [series, ...exclude];
  return patterns.map(globProblem).find((problem) => problem !== null) ?? null;
}

function validGlob(pattern: string): Glob {
  const parsed = parseGlob(pattern);
  if (parsed.ok) return parsed.glob;
  throw new Error(`pattern ${pattern}: ${parsed.message}: refused before it gets here`);
}
