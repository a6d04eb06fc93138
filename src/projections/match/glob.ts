/**
 * Graphite globs over series names, with tags: `servers.*.cpu.{user,system};dc=eu*`.
 *
 * Promise: matching takes time linear in name × pattern for every pattern, because users write
 * the patterns (backtracking matchers hang on `*?*?*?`). A `*` stays within one dot-separated part,
 * as in Graphite. A pattern without tags matches only series without tags; a pattern with tags
 * matches series that have at least those. A parsed pattern takes memory in proportion to its text:
 * braces that would multiply it are matched without being expanded.
 */

import { LIMITS } from '../../commands/limits.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { visitNodes } from '../store/visited.ts';

/** Matches one character of a name. A star matches any number of characters, and braces match one of their options. */
export interface Step {
  readonly kind: 'char' | 'any' | 'star' | 'class' | 'braces';
  readonly char: string;
  readonly class: readonly (readonly [from: string, to: string])[];
  readonly negated: boolean;
  /** Only braces have options. */
  readonly options?: Alternatives;
}

/** One dot-separated part or tag value. */
export interface Part {
  /** As it was written. */
  readonly text: string;
  /** Each alternative matches the whole part. */
  readonly alternatives: Alternatives;
  /** False if expanding the braces would take too much memory. The part then has one alternative, with steps of the kind `braces`. */
  readonly isExpanded: boolean;
}

type Alternatives = readonly (readonly Step[])[];

export interface Glob {
  /** The pattern as it was written. */
  readonly text: string;
  /** The text together with the texts of `excluded`: two globs with the same key match the same series. */
  readonly key: string;
  /** The glob matches no series that one of these globs matches. They come from `exclude` of a check. */
  readonly excluded: readonly Glob[];
  /** The series that a pattern without wildcards names, its tags sorted; else null. */
  readonly literal: string | null;
  /** The characters of all alternatives of all parts, if every pair of braces were expanded. */
  readonly expandedLength: number;
  readonly parts: readonly Part[];
  readonly tags: readonly { readonly name: string; readonly value: Part }[];
}

export type ParsedGlob =
  | { readonly ok: true; readonly glob: Glob }
  | { readonly ok: false; readonly message: string; readonly position: number };

/** Braces multiply: this bounds the product for one part. */
const ALTERNATIVES_MAX = 1_024;
/** Nesting of braces: far more than users write, far less than the stack of a parser allows. */
const BRACE_DEPTH_MAX = 32;
/** Expanding may make a part this many times as large, and may add {@link EXPANSION_EXTRA} steps to the pattern beyond that. */
const EXPANSION_FACTOR = 4;
const EXPANSION_EXTRA = 512;
/** An empty alternative takes the memory of this many steps. */
const ALTERNATIVE_STEPS = 4;
/** Backtracking is the faster way to match if the part of the pattern or the part of the name has at most this length. */
const BACKTRACKED_MAX = 128;

export function parseGlob(text: string): ParsedGlob {
  try {
    return { ok: true, glob: new Parser(text).parse() };
  } catch (error) {
    if (!(error instanceof GlobError)) throw error;
    return { ok: false, message: error.message, position: error.position };
  }
}

/** Parts without braces, classes and tags, as most patterns have. */
const PLAIN = /^[\w*?-]+(?:\.[\w*?-]+)*$/;

/** The message of {@link parseGlob} for an invalid pattern, or null; in a small part of its time for most. */
export function globProblem(text: string): string | null {
  if (PLAIN.test(text)) return null;
  const parsed = parseGlob(text);
  return parsed.ok ? null : parsed.message;
}

/**
 * Why patterns that belong together, such as the inputs of one check, exceed their budget; null if they do not. Only inputs
 * call it: a stored pattern is matched whatever it expands to.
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

/** Whether a series name, with its tags sorted by name, matches. */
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

/** The tags of a series by their names; `text` is the part after the first semicolon. */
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
    return alternatives.some((steps) => stepsMatch(steps, text, start, end));
  }
  return matchesInParallel(alternatives, text, start, end);
}

/** Follows all ways to match at once. Bit N of `reached` is set if the steps so far can match the first N characters. */
function matchesInParallel(
  alternatives: Alternatives,
  text: string,
  start: number,
  end: number,
): boolean {
  const last = 1n << BigInt(end - start);
  const masks = new Map<Step, bigint>();
  const maskOf = (step: Step): bigint => {
    const mask = masks.get(step) ?? positionsTakenBy(step, text, start, end);
    masks.set(step, mask);
    return mask;
  };
  const afterAny = (options: Alternatives, reached: bigint): bigint =>
    options.reduce((all, steps) => all | afterAll(steps, reached), 0n);
  const afterAll = (steps: readonly Step[], before: bigint): bigint => {
    let reached = before;
    for (const step of steps) {
      if (reached === 0n) break;
      visitNodes(1);
      if (step.options !== undefined) reached = afterAny(step.options, reached);
      // A star reaches every position from the lowest reached position on.
      else if (step.kind === 'star') reached = 2n * last - (reached & -reached);
      else reached = (reached & maskOf(step)) << 1n;
    }
    return reached;
  };
  return (afterAny(alternatives, 1n) & last) !== 0n;
}

/** Bit N is set if the step matches the character at `start` + N. */
function positionsTakenBy(step: Step, text: string, start: number, end: number): bigint {
  visitNodes((end - start) / 8);
  let bits = '0b0';
  for (let at = end - 1; at >= start; at--) bits += stepTakes(step, text[at] as string) ? 1 : 0;
  return BigInt(bits);
}

/** A small part that matches every text that `part` matches: its first literal characters, and a star. */
export function outlineOfPart({ text }: Part): Part {
  const start = /^[^*?[{]{0,32}/.exec(text)?.[0] ?? '';
  const steps = [...start.split('').map(stepOfChar), STAR];
  return { text: `${start}*`, alternatives: [steps], isExpanded: true };
}

/**
 * Matches with backtracking only to the last star: when a later step fails, only the last star has
 * to match one more character, because the earlier stars already allow a match of all steps before
 * it.
 */
function stepsMatch(steps: readonly Step[], text: string, start: number, end: number): boolean {
  let at = start;
  let step = 0;
  let starStep = -1;
  let starAt = 0;
  while (at < end) {
    const current = steps[step];
    if (current !== undefined && current.kind === 'star') {
      starStep = step++;
      starAt = at;
    } else if (current !== undefined && stepTakes(current, text[at] as string)) {
      step++;
      at++;
    } else if (starStep >= 0) {
      step = starStep + 1;
      at = ++starAt;
    } else {
      return false;
    }
  }
  while (steps[step]?.kind === 'star') step++;
  return step === steps.length;
}

/** Whether a step matches this one character; false for a star and for braces, which match any number. */
export function stepTakes(step: Step, char: string): boolean {
  switch (step.kind) {
    case 'char':
      return step.char === char;
    case 'any':
      return true;
    case 'class':
      return step.class.some(([from, to]) => from <= char && char <= to) !== step.negated;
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
const STAR: Step = { kind: 'star', char: '*', class: [], negated: false };
const ANY: Step = { kind: 'any', char: '?', class: [], negated: false };
/** All patterns share the steps of ASCII characters. */
const ASCII_STEPS = Array.from({ length: 128 }, (_, code): Step => ({
  ...ANY,
  kind: 'char',
  char: String.fromCharCode(code),
}));

function stepOfChar(char: string): Step {
  return ASCII_STEPS[char.charCodeAt(0)] ?? { ...ANY, kind: 'char', char };
}

/** Steps whose braces are not expanded. */
interface Sequence {
  readonly steps: readonly Step[];
  /** How many alternatives the steps expand to, and the characters of all these alternatives. */
  readonly count: number;
  readonly length: number;
}

function expanded(steps: readonly Step[]): Alternatives {
  let alternatives: Step[][] = [[]];
  for (const step of steps) {
    const next = step.options?.flatMap(expanded);
    if (next === undefined) for (const each of alternatives) each.push(step);
    else alternatives = alternatives.flatMap((before) => next.map((after) => before.concat(after)));
  }
  return alternatives;
}

class Parser {
  readonly #text: string;
  #at = 0;
  /** The end of a part: the path is split at dots, which a tag's value may contain. */
  #ends = '.;';
  #depth = 0;
  #expandedLength = 0;
  #extraStepsLeft = EXPANSION_EXTRA;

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

  /** Reads up to one of `ends` outside of braces and brackets. */
  #part(ends: string): Part {
    const from = this.#at;
    const { count, length, steps } = this.#sequence(ends);
    if (this.#at === from) throw new GlobError('a part of the pattern is empty', from);
    const text = this.#text.slice(from, this.#at);
    this.#expandedLength += length;
    // The copy has no spare capacity, which would take most of the memory of a short part.
    if (count === 1) return { text, alternatives: [steps.slice()], isExpanded: true };
    const extraSteps = length + count * ALTERNATIVE_STEPS - EXPANSION_FACTOR * text.length;
    if (extraSteps > this.#extraStepsLeft)
      return { text, alternatives: [steps], isExpanded: false };
    this.#extraStepsLeft -= Math.max(0, extraSteps);
    return { text, alternatives: expanded(steps), isExpanded: true };
  }

  #sequence(ends: string): Sequence {
    const steps: Step[] = [];
    let [count, length] = [1, 0];
    for (;;) {
      const char = this.#text[this.#at];
      if (char === undefined || ends.includes(char)) return { steps, count, length };
      const next = this.#item(char);
      if (count * next.count > ALTERNATIVES_MAX) {
        throw new GlobError(`braces give over ${ALTERNATIVES_MAX} alternatives`, this.#at);
      }
      steps.push(...next.steps);
      length = length * next.count + next.length * count;
      count *= next.count;
    }
  }

  #item(char: string): Sequence {
    const at = this.#at++;
    const single = (step: Step): Sequence => ({ steps: [step], count: 1, length: this.#at - at });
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
        return single(stepOfChar(char));
    }
  }

  #class(open: number): Step {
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
    const options: (readonly Step[])[] = [];
    let [count, length] = [0, 0];
    for (;;) {
      const option = this.#sequence(',}');
      options.push(option.steps);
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
      return { steps: [{ ...ANY, kind: 'braces', char: '{', options }], count, length };
    }
  }
}

/** The series that parts and tags without wildcards name, spelled as it is stored; else null. */
function literalOf(parts: Glob['parts'], tags: Glob['tags']): string | null {
  const path = parts.map(literalPart);
  const byName = tags.toSorted((a, b) => compareStrings(a.name, b.name));
  const values = byName.map(({ value }) => literalPart(value));
  if (path.includes(null) || values.includes(null)) return null;
  return [path.join('.'), ...byName.map(({ name }, i) => `${name}=${values[i]}`)].join(';');
}

function literalPart({ alternatives }: Part): string | null {
  const [steps = []] = alternatives;
  return alternatives.length > 1 ? null : literalSteps(steps);
}

/** The text that steps without wildcards take; null for others. */
export function literalSteps(steps: readonly Step[]): string | null {
  return steps.every(({ kind }) => kind === 'char') ? steps.map(({ char }) => char).join('') : null;
}
