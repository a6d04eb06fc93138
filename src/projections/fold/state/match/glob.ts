/**
 * Parses and matches Graphite globs over series names, including tags: `servers.*.cpu.{user,system};dc=eu*`.
 *
 * As in Graphite, a `*` stays within one dot-separated part. A pattern without tags matches only series without tags. A
 * pattern with tags matches series that have at least these tags.
 *
 * Users write the patterns, so their cost is bounded. Matching takes time proportional to the length of the name times
 * the length of the pattern, even for `*?*?*?`, on which backtracking matchers hang. A parsed pattern takes memory
 * proportional to its length: braces that would expand too much are matched without being expanded.
 */

import { LIMITS } from '#commands/limits.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { visitNodes } from '../store/visited.ts';

/**
 * One token of a pattern. Most tokens match one character. A star matches any number of characters, and braces match
 * one of their options.
 */
export interface GlobToken {
  readonly kind: 'char' | 'any' | 'star' | 'class' | 'braces';
  readonly char: string;
  readonly class: readonly (readonly [from: string, to: string])[];
  readonly negated: boolean;
  /** The options inside the braces. Present only for the kind `braces`. */
  readonly options?: Alternatives;
}

/** One dot-separated part or tag value. */
export interface Part {
  /** The part as the user wrote it. */
  readonly text: string;
  /** The part matches a string if one of these alternatives matches all of it. */
  readonly alternatives: Alternatives;
  /**
   * False if expanding the braces would take too much memory. The part then has a single alternative, with tokens of
   * the kind `braces`.
   */
  readonly isExpanded: boolean;
}

type Alternatives = readonly (readonly GlobToken[])[];

export interface Glob {
  /** The pattern as it was written. */
  readonly text: string;
  /** The pattern together with the patterns in `excluded`. Two globs with the same key match the same series. */
  readonly key: string;
  /** The globs from `exclude` of a check. A series that matches one of them does not match this glob. */
  readonly excluded: readonly Glob[];
  /** If the pattern has no wildcards, the name of the series that it matches, with its tags sorted. Otherwise null. */
  readonly literal: string | null;
  /** The total length of all alternatives of all parts if every pair of braces were expanded. */
  readonly expandedLength: number;
  readonly parts: readonly Part[];
  readonly tags: readonly { readonly name: string; readonly value: Part }[];
}

export type ParsedGlob =
  | { readonly ok: true; readonly glob: Glob }
  | { readonly ok: false; readonly message: string; readonly position: number };

/** The most alternatives of one part. The options of successive braces multiply. */
const ALTERNATIVES_MAX = 1_024;
/**
 * The deepest nesting of braces. It is far more than users write, and far less than would overflow the parser's stack.
 */
const BRACE_DEPTH_MAX = 32;
/**
 * Expanding braces may make a part this many times larger. Beyond that, the whole pattern may grow by
 * {@link EXPANSION_EXTRA} tokens.
 */
const EXPANSION_FACTOR = 4;
const EXPANSION_EXTRA = 512;
/** The memory overhead of one alternative, measured in tokens. */
const ALTERNATIVE_TOKENS = 4;
/** Backtracking is the faster way to match if either the pattern's part or the name's part is at most this long. */
const BACKTRACKED_MAX = 128;

export function parseGlob(text: string): ParsedGlob {
  try {
    return { ok: true, glob: new Parser(text).parse() };
  } catch (error) {
    if (!(error instanceof GlobError)) throw error;
    return { ok: false, message: error.message, position: error.position };
  }
}

/**
 * Matches patterns without braces, character classes and tags. Most patterns are like that, and they are always valid.
 */
const PLAIN = /^[\w*?-]+(?:\.[\w*?-]+)*$/;

/**
 * Returns why a pattern is invalid, or null if it is valid. For most patterns this is much faster than
 * {@link parseGlob}.
 */
export function globProblem(text: string): string | null {
  if (PLAIN.test(text)) return null;
  const parsed = parseGlob(text);
  return parsed.ok ? null : parsed.message;
}

/**
 * Returns why a set of patterns, such as the inputs of one check, is too large, or null if it is not. This is checked
 * only on new input: a stored pattern is matched however large it is.
 */
export function expansionFault(globs: readonly Glob[]): string | null {
  if (globs.some(({ parts, tags }) => parts.length + tags.length > LIMITS.patternParts)) {
    return `a pattern has over ${LIMITS.patternParts} parts and tags`;
  }
  const length = globs.reduce((sum, glob) => sum + glob.expandedLength, 0);
  if (length <= LIMITS.expandedPatterns) return null;
  return `its braces expand to ${length} characters, and the limit is ${LIMITS.expandedPatterns}`;
}

export const EXPANSION_HINT = 'use * or [a-z] in place of some braces, or a shorter pattern';

/** Whether a glob matches a series name. The tags in the name must be sorted. */
export function globMatches(glob: Glob, series: string): boolean {
  const tagsAt = series.indexOf(';');
  if (tagsAt < 0 !== (glob.tags.length === 0)) return false;
  const path = tagsAt < 0 ? series : series.slice(0, tagsAt);
  const parts = glob.parts;
  let start = 0;
  for (let i = 0; i < parts.length; i++) {
    const dot = path.indexOf('.', start);
    const last = i === parts.length - 1;
    if (last !== dot < 0) return false;
    const end = last ? path.length : dot;
    const part = parts[i];
    if (part === undefined || !partMatches(part, path, start, end)) return false;
    start = end + 1;
  }
  if (tagsAt >= 0 && !tagsMatch(glob, series.slice(tagsAt + 1))) return false;
  for (const exclusion of glob.excluded) {
    visitNodes(1 + exclusion.text.length / 8);
    if (globMatches(exclusion, series)) return false;
  }
  return true;
}

/** Parses the tags of a series into a map from name to value. `text` is the series name after its first semicolon. */
export function tagValues(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split(';').map((tag) => {
      const equals = tag.indexOf('=');
      return [tag.slice(0, equals), tag.slice(equals + 1)] as const;
    }),
  );
}

function tagsMatch(glob: Glob, text: string): boolean {
  const values = tagValues(text);
  return glob.tags.every(({ name, value }) => {
    const found = values.get(name);
    return found !== undefined && partMatches(value, found, 0, found.length);
  });
}

export function partMatches(part: Part, text: string, start: number, end: number): boolean {
  const { alternatives, isExpanded } = part;
  if (isExpanded && Math.min(part.text.length, end - start) <= BACKTRACKED_MAX) {
    return alternatives.some((tokens) => tokensMatch(tokens, text, start, end));
  }
  return matchesInParallel(alternatives, text, start, end);
}

/**
 * Matches without backtracking, by following all possibilities at once. Bit N of `reached` is set if the tokens so far
 * can match the first N characters.
 */
function matchesInParallel(
  alternatives: Alternatives,
  text: string,
  start: number,
  end: number,
): boolean {
  const last = 1n << BigInt(end - start);
  const masks = new Map<GlobToken, bigint>();
  const maskOf = (token: GlobToken): bigint => {
    const mask = masks.get(token) ?? positionsTakenBy(token, text, start, end);
    masks.set(token, mask);
    return mask;
  };
  const afterAny = (options: Alternatives, reached: bigint): bigint =>
    options.reduce((all, tokens) => all | afterAll(tokens, reached), 0n);
  const afterAll = (tokens: readonly GlobToken[], before: bigint): bigint => {
    let reached = before;
    for (const token of tokens) {
      if (reached === 0n) break;
      visitNodes(1);
      if (token.options !== undefined) reached = afterAny(token.options, reached);
      // After a star, every position from the lowest reached position onwards is reachable.
      else if (token.kind === 'star') reached = 2n * last - (reached & -reached);
      else reached = (reached & maskOf(token)) << 1n;
    }
    return reached;
  };
  return (afterAny(alternatives, 1n) & last) !== 0n;
}

/** Returns a bit mask in which bit N is set if the token matches the character at `start` + N. */
function positionsTakenBy(token: GlobToken, text: string, start: number, end: number): bigint {
  visitNodes((end - start) / 8);
  let bits = '0b0';
  for (let at = end - 1; at >= start; at--) bits += tokenMatches(token, text[at] as string) ? 1 : 0;
  return BigInt(bits);
}

/**
 * Returns a small part that matches at least every string that the given part matches. It consists of the part's
 * leading literal characters and a star.
 */
export function outlineOfPart({ text }: Part): Part {
  const start = /^[^*?[{]{0,32}/.exec(text)?.[0] ?? '';
  const tokens = [...start.split('').map(tokenOfChar), STAR];
  return { text: `${start}*`, alternatives: [tokens], isExpanded: true };
}

/**
 * Matches with limited backtracking. When a token fails, only the most recent star needs to consume one more character,
 * because everything before that star has already matched.
 */
function tokensMatch(
  tokens: readonly GlobToken[],
  text: string,
  start: number,
  end: number,
): boolean {
  let at = start;
  let token = 0;
  let starToken = -1;
  let starAt = 0;
  while (at < end) {
    const current = tokens[token];
    if (current !== undefined && current.kind === 'star') {
      starToken = token++;
      starAt = at;
    } else if (current !== undefined && tokenMatches(current, text[at] as string)) {
      token++;
      at++;
    } else if (starToken >= 0) {
      token = starToken + 1;
      at = ++starAt;
    } else {
      return false;
    }
  }
  while (tokens[token]?.kind === 'star') token++;
  return token === tokens.length;
}

/**
 * Whether a token matches this single character. Always false for a star and for braces, which callers handle
 * separately.
 */
export function tokenMatches(token: GlobToken, char: string): boolean {
  switch (token.kind) {
    case 'char':
      return token.char === char;
    case 'any':
      return true;
    case 'class':
      return token.class.some(([from, to]) => from <= char && char <= to) !== token.negated;
    case 'star':
    case 'braces':
      return false;
  }
}

class GlobError extends Error {
  readonly position: number;

  constructor(message: string, position: number) {
    super(message);
    this.position = position;
  }
}

const NO_GLOBS: readonly Glob[] = [];
const STAR: GlobToken = { kind: 'star', char: '*', class: [], negated: false };
const ANY: GlobToken = { kind: 'any', char: '?', class: [], negated: false };
/** The tokens for ASCII characters, which all patterns share to save memory. */
const ASCII_TOKENS = Array.from({ length: 128 }, (_, code): GlobToken => ({
  ...ANY,
  kind: 'char',
  char: String.fromCharCode(code),
}));

function tokenOfChar(char: string): GlobToken {
  return ASCII_TOKENS[char.charCodeAt(0)] ?? { ...ANY, kind: 'char', char };
}

/** A sequence of tokens whose braces are not expanded yet. */
interface Sequence {
  readonly tokens: readonly GlobToken[];
  /** The number of alternatives that the tokens expand to. `length` is the total length of these alternatives. */
  readonly count: number;
  readonly length: number;
}

function expandBraces(tokens: readonly GlobToken[]): Alternatives {
  let alternatives: GlobToken[][] = [[]];
  for (const token of tokens) {
    const next = token.options?.flatMap(expandBraces);
    if (next === undefined) for (const each of alternatives) each.push(token);
    else alternatives = alternatives.flatMap((before) => next.map((after) => before.concat(after)));
  }
  return alternatives;
}

class Parser {
  readonly #text: string;
  #at = 0;
  /** The characters that end a part. A dot ends a part of the path, but not the value of a tag. */
  #ends = '.;';
  #depth = 0;
  #expandedLength = 0;
  #extraTokensLeft = EXPANSION_EXTRA;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Glob {
    const text = this.#text;
    if (text === '') throw new GlobError('a series pattern may not be empty', 0);
    if (/\s/.test(text)) throw new GlobError('a series pattern has no spaces', text.search(/\s/));
    const parts = [this.#part(this.#ends)];
    while (text[this.#at] === '.') {
      this.#at++;
      parts.push(this.#part(this.#ends));
    }
    const tags = this.#tags();
    const expandedLength = this.#expandedLength;
    const literal = literalOf(parts, tags);
    return { text, key: text, excluded: NO_GLOBS, literal, expandedLength, parts, tags };
  }

  #tags(): Glob['tags'] {
    this.#ends = ';';
    const tags: { name: string; value: Part }[] = [];
    while (this.#text[this.#at] === ';') {
      const from = ++this.#at;
      const equals = this.#text.indexOf('=', from);
      if (equals <= from) throw new GlobError('a tag is written name=value', from);
      const name = this.#text.slice(from, equals);
      if (/[*?[\]{};]/.test(name)) throw new GlobError('a tag name has no wildcards', from);
      this.#at = equals + 1;
      tags.push({ name, value: this.#part(this.#ends) });
    }
    return tags;
  }

  /** Parses one part, up to a character of `ends` that is outside of braces and brackets. */
  #part(ends: string): Part {
    const from = this.#at;
    const { count, length, tokens } = this.#sequence(ends);
    if (this.#at === from) throw new GlobError('a part of the pattern is empty', from);
    const text = this.#text.slice(from, this.#at);
    this.#expandedLength += length;
    // Copy the array to free its spare capacity, which would be most of the memory of a short part.
    if (count === 1) return { text, alternatives: [tokens.slice()], isExpanded: true };
    const extraTokens = length + count * ALTERNATIVE_TOKENS - EXPANSION_FACTOR * text.length;
    if (extraTokens > this.#extraTokensLeft)
      return { text, alternatives: [tokens], isExpanded: false };
    this.#extraTokensLeft -= Math.max(0, extraTokens);
    return { text, alternatives: expandBraces(tokens), isExpanded: true };
  }

  #sequence(ends: string): Sequence {
    const tokens: GlobToken[] = [];
    let count = 1;
    let length = 0;
    for (;;) {
      const char = this.#text[this.#at];
      if (char === undefined || ends.includes(char)) return { tokens, count, length };
      const next = this.#item(char);
      if (count * next.count > ALTERNATIVES_MAX) {
        throw new GlobError(`braces give over ${ALTERNATIVES_MAX} alternatives`, this.#at);
      }
      tokens.push(...next.tokens);
      length = length * next.count + next.length * count;
      count *= next.count;
    }
  }

  #item(char: string): Sequence {
    const at = this.#at++;
    const single = (token: GlobToken): Sequence => ({
      tokens: [token],
      count: 1,
      length: this.#at - at,
    });
    switch (char) {
      case '*':
        return single(STAR);
      case '?':
        return single(ANY);
      case '[':
        return single(this.#class(at));
      case '{':
        return this.#braces(at);
      case ']':
      case '}':
        throw new GlobError(`'${char}' closes nothing`, at);
      default:
        if (this.#depth > 0 && this.#ends.includes(char)) {
          throw new GlobError(
            `'${char}' stands in braces: close them before it, or write two checks`,
            at,
          );
        }
        return single(tokenOfChar(char));
    }
  }

  #class(open: number): GlobToken {
    const negated = this.#text[this.#at] === '!' || this.#text[this.#at] === '^';
    if (negated) this.#at++;
    const ranges: (readonly [string, string])[] = [];
    for (;;) {
      const from = this.#text[this.#at++];
      if (from === undefined) throw new GlobError("'[' is never closed", open);
      if (from === ']' && ranges.length > 0)
        return { kind: 'class', char: '', class: ranges, negated };
      if (from === ']') throw new GlobError("'[]' holds no character", open);
      const to = this.#text[this.#at + 1];
      if (this.#text[this.#at] === '-' && to !== undefined && to !== ']') {
        if (to < from) throw new GlobError(`the range ${from}-${to} is backwards`, this.#at);
        ranges.push([from, to]);
        this.#at += 2;
      } else {
        ranges.push([from, from]);
      }
    }
  }

  #braces(open: number): Sequence {
    if (++this.#depth > BRACE_DEPTH_MAX) {
      throw new GlobError(`braces stand over ${BRACE_DEPTH_MAX} deep in braces`, open);
    }
    const options: (readonly GlobToken[])[] = [];
    let count = 0;
    let length = 0;
    for (;;) {
      const option = this.#sequence(',}');
      options.push(option.tokens);
      count += option.count;
      length += option.length;
      const end = this.#text[this.#at++];
      if (end === undefined) throw new GlobError("'{' is never closed", open);
      if (count > ALTERNATIVES_MAX) {
        throw new GlobError(`braces give over ${ALTERNATIVES_MAX} alternatives`, open);
      }
      if (end !== '}') continue;
      this.#depth--;
      if (options.length === 1) return option;
      return { tokens: [{ ...ANY, kind: 'braces', char: '{', options }], count, length };
    }
  }
}

/**
 * Returns the series name that a pattern without wildcards matches, spelled as it is stored. Returns null if the
 * pattern has wildcards.
 */
function literalOf(parts: Glob['parts'], tags: Glob['tags']): string | null {
  const path = parts.map(literalPart);
  const byName = tags.toSorted((a, b) => compareStrings(a.name, b.name));
  const values = byName.map(({ value }) => literalPart(value));
  if (path.includes(null) || values.includes(null)) return null;
  return [path.join('.'), ...byName.map(({ name }, i) => `${name}=${values[i]}`)].join(';');
}

function literalPart({ alternatives }: Part): string | null {
  const [tokens = []] = alternatives;
  return alternatives.length > 1 ? null : literalOfTokens(tokens);
}

/** Returns the string that a sequence of tokens matches, or null if it has wildcards. */
export function literalOfTokens(tokens: readonly GlobToken[]): string | null {
  return tokens.every(({ kind }) => kind === 'char')
    ? tokens.map(({ char }) => char).join('')
    : null;
}
