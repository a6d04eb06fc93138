/**
 * Compiles regular expressions and limits their cost. RE2 does not backtrack, but its work is still the compiled size
 * times the length of the input.
 *
 * A regular expression that is too large is refused before it is compiled, with a message that names the limit. The
 * limits are checked only on new input: regular expressions that are already stored are compiled without the check.
 */

import { RE2JS, RE2Set } from 're2js';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import { isSameList } from '../store/collections.ts';

/** Returns why a regular expression is refused, or null if it is valid and within the limits. */
export function regexpFault(regexp: string): string | null {
  const fault = sizeFault(regexp);
  if (fault !== null) return fault;
  try {
    return instructionsFault(instructionCountOf(regexp));
  } catch (error) {
    return (error as Error).message.replace('error parsing regexp: ', '');
  }
}

/**
 * Returns why the regular expressions in a list of matchers are too expensive together, or null. Each must already have
 * been accepted on its own.
 */
export function listFault(matchers: readonly Matcher[]): string | null {
  let executed = 0;
  for (const { op, value } of matchers) {
    if (op === '=~' || op === '!~') executed += instructionCountOf(value);
  }
  return instructionsFault(executed);
}

/** Compiles a regular expression. The most recent results are cached, because several callers compile the same one. */
export function compileRegexp(regexp: string): RE2JS {
  return cachedRegexp(regexp).compiled;
}

/** The cost of searching a string for a regular expression. */
export interface RegexpWork {
  /** The most instructions that run for each character of the string. */
  readonly stepsPerCharacter: number;
  /** Whether a search can read far beyond a match, as `a.*b|a` does. Each search may then read the whole string. */
  readonly looksFar: boolean;
}

/** Returns the worst-case cost of searching a string for a regular expression. */
export function workOf(regexp: string): RegexpWork {
  const found = cachedRegexp(regexp);
  return (found.work ??= {
    stepsPerCharacter: instructionCountOf(regexp) / LIMITS.matchedText,
    looksFar: looksFar(found.compiled),
  });
}

/** Several regular expressions that are matched against a string in one pass. */
export interface CombinedRegexps {
  /** Returns the indexes of the regular expressions that match the whole string, in no particular order. */
  readonly matching: (text: string) => readonly number[];
}

/** The memory limit of the automaton for combined regular expressions. Beyond it, they run without an automaton. */
const COMBINED_BYTES_MAX = 1024 * 1024;

/** Compiles several regular expressions into one set. */
export function combineRegexps(regexps: readonly string[]): CombinedRegexps {
  const set = new RE2Set(RE2Set.ANCHOR_BOTH, 0, COMBINED_BYTES_MAX);
  // Add each regular expression unchanged, as it was validated. Wrapped in parentheses, `\Qa` would not compile.
  for (const regexp of regexps) set.add(regexp);
  set.compile();
  return { matching: (text) => set.match(text) };
}

/** Adds an entry to a cache, evicting the oldest entry if the cache is full. */
function keep<Value>(last: Map<string, Value>, key: string, value: Value, countMax: number): void {
  const [oldest] = last.keys();
  if (last.size >= countMax && oldest !== undefined) last.delete(oldest);
  last.set(key, value);
}

/** Matches a string of only literal characters and escaped punctuation. */
const LITERAL = /^(?:[^\\.+*?()|[\]{}^$]|\\[^\p{L}\p{N}])*$/u;

/**
 * If a regular expression is just a list of literal strings, such as `web-1|web-2`, returns these strings. Otherwise
 * returns null.
 */
export function literalsOf(regexp: string): readonly string[] | null {
  const inner = /^\^?\((?:\?:)?([^()]*)\)\$?$/.exec(regexp)?.[1] ?? regexp;
  const texts = new Set<string>();
  for (const part of inner.split('|')) {
    const text = part.replace(/^\^/, '').replace(/(?<!\\)\$$/, '');
    if (!LITERAL.test(text)) return null;
    texts.add(text.replaceAll(/\\(.)/gsu, '$1'));
  }
  return [...texts];
}

/** Whether a message says that a regular expression exceeds a limit, as opposed to being invalid. */
export function isOverLimit(fault: string): boolean {
  return /\bit (?:has|compiles to|takes) over \d+ (?:characters: use|instructions|steps)/.test(
    fault,
  );
}

function sizeFault(regexp: string): string | null {
  if (regexp.length > LIMITS.regexLength) {
    return `it has over ${LIMITS.regexLength} characters: use several shorter ones`;
  }
  return writtenOutSize(regexp) > LIMITS.regexSize
    ? `it compiles to over ${LIMITS.regexSize} instructions: repeat less, or use shorter ones`
    : null;
}

function instructionsFault(executed: number): string | null {
  if (executed <= LIMITS.regexSteps) return null;
  return (
    `it takes over ${LIMITS.regexSteps} steps on a value of ${LIMITS.matchedText} characters: ` +
    'use smaller repeats, or fewer alternatives after .*'
  );
}

interface CachedRegexp {
  readonly compiled: RE2JS;
  /** The worst-case number of instructions, computed on first use. */
  steps?: number;
  work?: RegexpWork;
}

const KEPT_MAX = 64;
const last = new Map<string, CachedRegexp>();

function cachedRegexp(regexp: string): CachedRegexp {
  const known = last.get(regexp);
  if (known !== undefined) return known;
  const fresh: CachedRegexp = { compiled: RE2JS.compile(regexp) };
  keep(last, regexp, fresh, KEPT_MAX);
  return fresh;
}

/**
 * Returns the most instructions that a valid regular expression can execute on a string of `LIMITS.matchedText`
 * characters.
 */
export function instructionCountOf(regexp: string): number {
  const found = cachedRegexp(regexp);
  return (found.steps ??= countInstructions(found.compiled));
}

/** A Unicode class has hundreds of ranges, and counts as this many literal characters. */
const UNICODE_CLASS = 16;

/** A quantifier takes as long to compile as this many literal characters. */
const QUANTIFIER = 8;

const REPEAT = /\{(\d+)(?:(,)(\d*))?\}/y;

/**
 * Estimates how many instructions a regular expression compiles to, without compiling it. The estimate is never much
 * too low. Invalid syntax is counted as literal characters; the compiler rejects it later.
 */
export function writtenOutSize(regexp: string): number {
  const open: number[] = [];
  let size = 0;
  let atom = 0;
  let at = 0;
  const add = (weight: number): void => {
    atom = weight;
    size += weight;
  };
  while (at < regexp.length) {
    const char = regexp.charAt(at);
    REPEAT.lastIndex = at;
    const repeat = char === '{' ? REPEAT.exec(regexp) : null;
    if (repeat !== null) {
      const [all, least = '', , most = ''] = repeat;
      const copies = Math.max(1, Number(least), Number(most));
      size += atom * (copies - 1);
      atom *= copies;
      at += all.length;
      continue;
    }
    at++;
    if (char === '(') {
      open.push(size);
      atom = 0;
    } else if (char === ')') {
      // Without a matching `(` the regular expression is invalid, so its size does not matter.
      const before = open.pop() ?? 0;
      size += 2;
      atom = size - before;
    } else if (char === '\\') {
      const [weight, length] = escapeAt(regexp, at);
      add(weight);
      at += length;
    } else if (char === '[') {
      const end = classEnd(regexp, at);
      const inner = regexp.slice(at, end);
      const unicode = [...inner.matchAll(/\\[pP]/g)].length;
      add(1 + inner.length / 8 + UNICODE_CLASS * unicode);
      at = end;
    } else if (char === '*' || char === '+' || char === '?') {
      size += QUANTIFIER;
      atom += QUANTIFIER;
    } else {
      add(1);
    }
  }
  return size;
}

/** Returns the estimated size and the length in characters of the escape sequence after a backslash. */
function escapeAt(regexp: string, at: number): readonly [weight: number, length: number] {
  const char = regexp.charAt(at);
  const braced = /[pPx]\{[^}]*\}/y;
  braced.lastIndex = at;
  const weight = char === 'p' || char === 'P' ? UNICODE_CLASS : 1;
  const length = braced.exec(regexp)?.[0].length ?? (weight > 1 ? 2 : 1);
  return [weight, length];
}

/**
 * Returns the index after the character class whose content begins at `at`, or the length of the string if the class is
 * never closed.
 */
function classEnd(regexp: string, at: number): number {
  let end = at;
  if (regexp[end] === '^') end++;
  if (regexp[end] === ']') end++;
  while (end < regexp.length && regexp[end] !== ']') {
    if (regexp[end] === '\\') end++;
    else if (regexp.startsWith('[:', end)) end = afterName(regexp, end);
    end++;
  }
  return Math.min(end + 1, regexp.length);
}

function afterName(regexp: string, at: number): number {
  const close = regexp.indexOf(':]', at);
  return close < 0 ? at : close + 1;
}

/** Opcodes of re2js. Every instruction with another opcode continues at `out` without consuming a character. */
const ALT = 1;
const ALT_MATCH = 2;
const FAIL = 5;
const MATCH = 6;
const RUNE = 8;
const RUNE_ANY_NOT_NL = 11;

interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
}

/**
 * Counts the instructions executed in the worst case: all threads run over a string of the maximum length, in which
 * every character matches every class. No real string costs more. Counting stops once the limit is exceeded.
 */
function countInstructions(compiled: RE2JS): number {
  const program = compiled.re2().prog;
  const instructions = program.inst as readonly Instruction[];
  const seenAt = new Int32Array(instructions.length).fill(-1);
  let threads: number[] = [];
  let executed = 0;
  const follow = (from: number, time: number, next: number[]): void => {
    const stack = [from];
    for (let pc = stack.pop(); pc !== undefined; pc = stack.pop()) {
      const instruction = instructions[pc];
      if (instruction === undefined || seenAt[pc] === time) continue;
      seenAt[pc] = time;
      executed++;
      const { op, out, arg } = instruction;
      if (op >= RUNE && op <= RUNE_ANY_NOT_NL) next.push(out);
      else if (op === ALT || op === ALT_MATCH) stack.push(arg, out);
      else if (op !== FAIL && op !== MATCH) stack.push(out);
    }
  };
  follow(program.start, 0, threads);
  for (let time = 1; time <= LIMITS.matchedText && threads.length > 0; time++) {
    const next: number[] = [];
    const before = executed;
    for (const thread of threads) follow(thread, time, next);
    if (executed > LIMITS.regexSteps) return executed;
    if (isSameList(threads, next))
      return executed + (LIMITS.matchedText - time) * (executed - before);
    threads = next;
  }
  return executed;
}

/**
 * The most instructions for which `looksFar` searches for loops, which takes quadratic time. A larger program is
 * assumed to have such a loop.
 */
const ANALYSED_MAX = 256;

/**
 * Whether a regular expression has a loop before its match is certain, so that it may read to the end of the string
 * without matching. Other regular expressions decide within a few characters.
 */
function looksFar(compiled: RE2JS): boolean {
  const instructions = compiled.re2().prog.inst as readonly Instruction[];
  if (instructions.length > ANALYSED_MAX) return true;
  const readsAt = (pc: number): boolean => {
    const op = instructions[pc]?.op ?? FAIL;
    return op >= RUNE && op <= RUNE_ANY_NOT_NL;
  };
  /**
   * Returns the instructions reachable from `pc`: all of them if `readsOn` is true, and otherwise only up to the next
   * instruction that consumes a character.
   */
  const after = (pc: number, readsOn: boolean): ReadonlySet<number> => {
    const seen = new Set<number>();
    const stack = [(instructions[pc] as Instruction).out];
    for (let at = stack.pop(); at !== undefined; at = stack.pop()) {
      const instruction = instructions[at];
      if (instruction === undefined || seen.has(at)) continue;
      seen.add(at);
      const { op, out, arg } = instruction;
      if (op === ALT || op === ALT_MATCH) stack.push(arg, out);
      else if (op !== FAIL && op !== MATCH && (readsOn || !readsAt(at))) stack.push(out);
    }
    return seen;
  };
  return instructions.some((_instruction, pc) => {
    if (!readsAt(pc) || !after(pc, true).has(pc)) return false;
    return ![...after(pc, false)].some((next) => instructions[next]?.op === MATCH);
  });
}
