/**
 * Implements `exclude` of a check. The exclusions become part of each of the check's globs, so all code that matches a
 * glob leaves the excluded series out.
 */

import type { Check } from '#commands/config/config.ts';
import { globMatches, globProblem, parseGlob, type Glob } from './glob.ts';

/** Caches the parsed patterns of each `exclude` list, which all inputs of a check share. */
const parsedLists = new WeakMap<readonly string[], readonly Glob[]>();

/**
 * Returns a glob that matches the same series as `glob`, except the series that `exclude` matches. Throws if a pattern
 * is invalid.
 */
export function withExclusions(glob: Glob, exclude: Check['exclude']): Glob {
  if (exclude === undefined) return glob;
  const excluded = parsedLists.get(exclude) ?? exclude.map(validGlob);
  parsedLists.set(exclude, excluded);
  const { literal } = glob;
  // Clear `literal` if that series is excluded, so that the check does not require it to exist.
  const isLiteralExcluded = literal !== null && excluded.some((each) => globMatches(each, literal));
  return {
    ...glob,
    key: patternKey({ series: glob.text, exclude }),
    literal: isLiteralExcluded ? null : literal,
    excluded,
  };
}

/** Returns the glob of a plain check, including its exclusions. */
export function globOfCheck({ exclude, series }: Pick<Check, 'exclude' | 'series'>): Glob {
  return withExclusions(validGlob(series), exclude);
}

/** Returns the {@link Glob.key} of a plain check's pattern, without parsing the pattern. */
export function patternKey({ exclude, series }: Pick<Check, 'exclude' | 'series'>): string {
  // A space is a safe separator, because no pattern contains one.
  return exclude === undefined ? series : [series, ...exclude].join(' ');
}

/** Returns the glob without its exclusions. */
export function withoutExclusions(glob: Glob): Glob {
  return { ...glob, key: glob.text, excluded: [] };
}

/**
 * Returns the pattern of `exclude` that keeps a glob from matching `series`, or undefined if no exclusion is the
 * reason.
 */
export function exclusionOf(glob: Glob, series: string): string | undefined {
  const exclusion = glob.excluded.find((each) => globMatches(each, series));
  return exclusion && globMatches(withoutExclusions(glob), series) ? exclusion.text : undefined;
}

/** Returns why the pattern `series` or a pattern of `exclude` is invalid, or null if all are valid. */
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
