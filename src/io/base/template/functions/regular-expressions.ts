/**
 * The template functions `match` and `reReplaceAll`. They use RE2, as Go does, and the same size limits as Tocsin's
 * other regular expressions (`LIMITS.regexLength` and `LIMITS.regexSize`). Each search is charged to the template's
 * allowance. Pure.
 */

import { LIMITS } from '#commands/limits.ts';
import { compileRegexp, regexpFault, workOf, writtenOutSize } from '#state/match/regexps.ts';
import type { GoRun } from '../values.ts';

/** The cost in template steps of running one instruction of a compiled regular expression. */
const STEPS_PER_INSTRUCTION = 0.5;

/** The cost in steps of compiling a regular expression: a fixed part, and a part for each instruction. */
const COMPILE_STEPS = { regex: 1_000, instruction: 4 } as const;
/**
 * A discount for ordinary use. The first 16 regular expressions of a budget are charged for compiling only once, and
 * only for their instructions beyond the first 64.
 */
const DISCOUNT = { regexes: 16, instructions: 64 } as const;

/** Returns whether the regular expression matches anywhere in `text`. Throws if the regular expression is invalid. */
export function matches(regex: string, text: string, run: GoRun): boolean {
  return searcher(regex, text, run)(0) !== null;
}

/**
 * Replaces each match in `text` by `replacement`, in which `$1`, `${1}` and `${name}` refer to the groups of the match.
 */
export function replaceMatches(
  regex: string,
  replacement: string,
  text: string,
  run: GoRun,
): string {
  const find = searcher(regex, text, run);
  run.spend(replacement.length / 16);
  const parts = replacementParts(replacement);
  const names = compileRegexp(regex).namedGroups();
  let result = '';
  let copied = 0;
  for (let at = 0; at <= text.length;) {
    const found = find(at);
    if (found === null) break;
    const { start, end, group } = found;
    result += text.slice(copied, start);
    // An empty match directly after another match is ignored.
    if (end > copied || start === 0) {
      for (const part of parts) {
        result += typeof part === 'string' ? part : group(part.number ?? names[part.name] ?? -1);
      }
    }
    copied = end;
    at = end > at ? end : at + ((text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1);
    run.spend(result.length / 1_024 + 1 + (parts.length - 1) / 4);
  }
  return result + text.slice(copied);
}

interface Found {
  readonly start: number;
  readonly end: number;
  /** Returns the text of a group, or '' if the group did not match or does not exist. */
  readonly group: (number: number) => string;
}

/**
 * Compiles the regular expression, and returns a function that finds its first match in `text` at or after an offset.
 */
function searcher(regex: string, text: string, run: GoRun): (from: number) => Found | null {
  run.spend(regex.length / 4);
  spendOnCompiling(regex, run);
  const fault = regexpFault(regex);
  if (fault !== null) throw new Error(`invalid regular expression "${regex}": ${fault}`);
  const { stepsPerCharacter, looksFar } = workOf(regex);
  const cost = stepsPerCharacter * STEPS_PER_INSTRUCTION;
  run.spend(text.length * cost);
  const matcher = compileRegexp(regex).matcher(text);
  const groups = matcher.groupCount();
  return (from) => {
    if (looksFar && from > 0) run.spend((text.length - from) * cost);
    if (!matcher.find(from)) return null;
    return {
      start: matcher.start(),
      end: matcher.end(),
      group: (number) => (number < 0 || number > groups ? '' : (matcher.group(number) ?? '')),
    };
  };
}

/**
 * Charges for compiling a regular expression. The charge ignores the process's cache of compiled regular expressions.
 * Otherwise one member could exceed the budget where another does not, and render a different text.
 */
function spendOnCompiling(regex: string, { allowance: { regexes }, spend }: GoRun): void {
  if (regexes.has(regex)) return;
  // Nothing is charged, because an oversized regular expression is rejected before it is compiled.
  const size = writtenOutSize(regex);
  if (size > LIMITS.regexSize) return;
  if (regexes.size >= DISCOUNT.regexes) {
    spend(COMPILE_STEPS.regex + size * COMPILE_STEPS.instruction);
    return;
  }
  spend(Math.max(0, size - DISCOUNT.instructions) * COMPILE_STEPS.instruction);
  regexes.add(regex);
}

interface GroupReference {
  readonly name: string;
  /** The number of the group, or null if it is referred to by name. */
  readonly number: number | null;
}

const REFERENCE = /\$(?:(\$)|([\p{L}\p{Nd}_]+)|\{([\p{L}\p{Nd}_]+)\})/gu;

/**
 * Splits a replacement into literal text and references to groups. As in Go, `$1x` refers to a group named `1x`, not to
 * group 1.
 */
function replacementParts(replacement: string): readonly (string | GroupReference)[] {
  const parts: (string | GroupReference)[] = [];
  let at = 0;
  for (const match of replacement.matchAll(REFERENCE)) {
    const [all, dollar, open, braced] = match;
    const name = open ?? braced ?? '';
    parts.push(replacement.slice(at, match.index));
    if (dollar !== undefined) parts.push('$');
    else parts.push({ name, number: /^(?:0|[1-9]\d{0,8})$/.test(name) ? Number(name) : null });
    at = match.index + all.length;
  }
  parts.push(replacement.slice(at));
  return parts;
}
