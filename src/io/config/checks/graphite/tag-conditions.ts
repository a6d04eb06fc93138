/**
 * Translates conditions on tags into a series pattern with exclusions. The conditions can be the arguments of
 * `seriesByTag`, tags such as `;dc!=eu`, or a Prometheus selector such as `cpu{dc=~"eu.*"}`.
 *
 * The result selects the same series as the conditions would in Graphite, except as its `note` says. If no such
 * translation exists, the result is null.
 */

import { parseGlob, partMatches } from '#state/match/glob.ts';

export interface Selection {
  readonly pattern: string;
  readonly exclude: readonly string[];
  /** Tells the user how the pattern differs from the conditions. */
  readonly note?: string;
}

interface TagCondition {
  readonly tag: string;
  readonly isNegated: boolean;
  /**
   * A glob for the tag's value. `?*` matches every value, and `*` also matches if the tag is missing. Null if the
   * condition is a regular expression that no glob can express.
   */
  readonly glob: string | null;
}

const CONDITION = /^\s*([^\s;!=~]+)\s*(!=~|=~|!~|!=|=)(.*)$/s;
const SELECTOR = /^([^;{]+)\{(\s*\w+\s*[!=][=~]?\s*".*)\}$/s;

/**
 * Returns whether a pattern has a tag operator such as `!=`, or a Prometheus selector. A check would match these
 * characters literally.
 */
export function hasTagOperator(pattern: string): boolean {
  // Ignore character classes such as `[!=]`, in which these characters are not operators.
  return /!=|[=!]~/.test(pattern.replaceAll(/\[[^[\]]*\]/g, '')) || SELECTOR.test(pattern);
}

/** Translates a pattern for which {@link hasTagOperator} is true. Returns null if there is no translation. */
export function selectionOfPattern(pattern: string): Selection | null {
  const [, name, matchers] = SELECTOR.exec(pattern) ?? [];
  if (name === undefined || matchers === undefined) {
    const [path = '', ...tags] = pattern.split(';');
    return hasTagOperator(path)
      ? null
      : selectionOf(
          path,
          tags.map((tag) => conditionOf(tag)),
        );
  }
  const written = matchers.match(/(?:"[^"]*"|[^,"])+/g) ?? [];
  // Prometheus anchors a regular expression at both ends.
  return selectionOf(
    name,
    written.map((each) => conditionOf(each.replaceAll('\\\\', '\\'), true)),
  );
}

/** Translates the arguments of `seriesByTag`. Returns null if there is no translation. */
export function selectionOfTags(written: readonly string[]): Selection | null {
  const conditions = written.map((each) => conditionOf(each));
  const [name, second] = conditions.filter((each) => each?.tag === 'name');
  if (name?.isNegated !== false || name.glob === null || second !== undefined) return null;
  // A wildcard in the name cannot be translated: a regular expression also matches dots, but a glob in a path does not.
  if (written[conditions.indexOf(name)]?.includes('=~') && /[*?]/.test(name.glob)) return null;
  return selectionOf(
    name.glob,
    conditions.filter((each) => each !== name),
  );
}

/**
 * Parses one condition, or returns null. By default a regular expression is anchored only at its start, as in Graphite.
 */
function conditionOf(written: string, isAnchoredAtEnd = false): TagCondition | null {
  const [, tag, operator, quoted] = CONDITION.exec(written) ?? [];
  if (tag === undefined || operator === undefined || quoted === undefined) return null;
  const value = quoted.trim().replace(/^(["'])(.*)\1$/s, '$2');
  const isNegated = operator.startsWith('!');
  if (operator.endsWith('~')) return { tag, isNegated, glob: globOfRegex(value, isAnchoredAtEnd) };
  if (value === '*') return { tag, isNegated, glob: '?*' };
  // In Graphite, `tag=` with an empty value selects the series that do not have the tag.
  return value === ''
    ? { tag, isNegated: !isNegated, glob: '?*' }
    : { tag, isNegated, glob: value };
}

function selectionOf(path: string, conditions: readonly (TagCondition | null)[]): Selection | null {
  const required: string[] = [];
  const exclude: string[] = [];
  for (const condition of conditions) {
    if (condition === null || condition.glob === null) return null;
    const { glob, isNegated, tag } = condition;
    const written = `${tag}=${glob === '?*' ? '*' : glob}`;
    if (isNegated) exclude.push(`${path};${written}`);
    // A regular expression that matches every value also matches a series without the tag.
    else if (glob !== '*') required.push(written);
  }
  if (required.length > 0) return { pattern: [path, ...required].join(';'), exclude };
  const tag = conditions.find((each) => each?.isNegated === false || each?.glob !== '?*')?.tag;
  if (tag === undefined) {
    const note = `this matches only the series without tags: for tagged series, add a tag that all of them have, as in '${path};host=*'`;
    return { pattern: path, exclude, note };
  }
  const note = `this matches only series that have the tag ${tag}: if some lack it, replace ${tag}=* by a tag that all of them have`;
  return { pattern: `${path};${tag}=*`, exclude, note };
}

/**
 * Matches one item of a regular expression and its quantifier. An item is a group without nested groups, a class, an
 * escape or a character.
 */
const REGEX_ITEM = /(\((?:\?:)?[^()]*\)|\[[^\]\\]+\]|\\.|[^()[\]{}\\*+?|^$])([*+?]?)/gsy;
const ALTERNATIVE = /(?:\([^()]*\)|\[[^\]]*\]|\\.|[^|])+/gs;

/** Returns a glob that matches the same tag values as a regular expression, or null if there is no such glob. */
function globOfRegex(regex: string, isAnchoredAtEnd: boolean): string | null {
  const glob = globOfAlternatives(regex, isAnchoredAtEnd)?.replaceAll(/\*+/g, '*') ?? null;
  if (glob === null || glob === '*') return glob;
  const parsed = parseGlob(`a;tag=${glob}`);
  const value = parsed.ok ? parsed.glob.tags[0]?.value : undefined;
  return value === undefined || partMatches(value, '', 0, 0) ? null : glob;
}

function globOfAlternatives(regex: string, isAnchoredAtEnd: boolean): string | null {
  const alternatives = regex.match(ALTERNATIVE) ?? [];
  if (alternatives.join('|') !== regex) return null;
  const globs = alternatives.map((alternative) => {
    const body = alternative.replace(/^\^/, '').replace(/(?<!\\)\$$/, '');
    return globOfSequence(body, !isAnchoredAtEnd && !/(?<!\\)\$$/.test(alternative));
  });
  if (globs.includes(null)) return null;
  return globs.length === 1 ? (globs[0] ?? null) : `{${globs.join(',')}}`;
}

/**
 * Translates a regular expression without alternatives, or returns null. With `isPrefix`, the glob allows any
 * characters after the match.
 */
function globOfSequence(regex: string, isPrefix: boolean): string | null {
  const items = [...regex.matchAll(REGEX_ITEM)];
  if (items.map(([item]) => item).join('') !== regex) return null;
  const globs = items.map(([, atom = '', quantifier], i) => {
    const glob = globOfAtom(atom);
    if (glob === null || quantifier === '') return glob;
    if (quantifier === '?') return `{${glob},}`;
    if (atom === '.') return quantifier === '*' ? '*' : '?*';
    // `x+` at the end of a prefix can become `x`, because the final `*` covers the repetitions.
    return isPrefix && quantifier === '+' && i === items.length - 1 ? glob : null;
  });
  return globs.includes(null) ? null : globs.join('') + (isPrefix ? '*' : '');
}

function globOfAtom(atom: string): string | null {
  if (atom === '.') return '?';
  if (atom === '\\d') return '[0-9]';
  if (atom.startsWith('[')) return atom.startsWith('[!') ? null : atom;
  if (atom.startsWith('(')) {
    const inner = atom.replace(/^\((?:\?:)?/, '').slice(0, -1);
    return /[$^]/.test(inner) ? null : globOfAlternatives(inner, true);
  }
  if (atom.startsWith('\\')) return /[-./:_+]/.test(atom) ? atom.slice(1) : null;
  return /[,;]/.test(atom) ? null : atom;
}
