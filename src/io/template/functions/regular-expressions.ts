/**
 * `match` and `reReplaceAll`: RE2 as in Go, with the usual limits of expressions
 * (`LIMITS.expression…`); each search counts as work of the template. Pure.
 */

import { LIMITS } from '../../../commands/limits.ts';
import {
  compiledExpression,
  expressionFault,
  workOf,
  writtenOutSize,
} from '../../../projections/match/expressions.ts';
import type { GoRun } from '../values.ts';

/** An instruction of the automaton takes half as long as a step of a template. */
const STEPS_PER_INSTRUCTION = 0.5;

/** Steps to compile an expression, and more steps for each of its instructions. */
const COMPILE_STEPS = { expression: 1_000, instruction: 4 } as const;
/** So many expressions of one budget are charged only once, and only for their instructions beyond the first 64. */
const USUAL = { expressions: 16, instructions: 64 } as const;

/** Whether an expression matches anywhere in a text. Throws for an invalid expression. */
export function matches(expression: string, text: string, run: GoRun): boolean {
  return searcher(expression, text, run)(0) !== null;
}

/** Replaces each match by a template in which `$1`, `${1}` and `${name}` refer to its groups. */
export function replacedAll(
  expression: string,
  replacement: string,
  text: string,
  run: GoRun,
): string {
  const find = searcher(expression, text, run);
  run.spend(replacement.length / 16);
  const parts = replacementParts(replacement);
  const names = compiledExpression(expression).namedGroups();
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
  /** '' for a group that did not match, or does not exist. */
  readonly group: (number: number) => string;
}

/** Finds the first match from an offset on. */
function searcher(expression: string, text: string, run: GoRun): (from: number) => Found | null {
  run.spend(expression.length / 4);
  spendOnCompiling(expression, run);
  const fault = expressionFault(expression);
  if (fault !== null) throw new Error(`invalid regular expression "${expression}": ${fault}`);
  const { stepsPerCharacter, looksFar } = workOf(expression);
  const cost = stepsPerCharacter * STEPS_PER_INSTRUCTION;
  run.spend(text.length * cost);
  const matcher = compiledExpression(expression).matcher(text);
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

/** The charge does not depend on the cache of compiled expressions, so that all members render the same text. */
function spendOnCompiling(expression: string, { allowance: { expressions }, spend }: GoRun): void {
  if (expressions.has(expression)) return;
  // An expression that is too large is refused before it is compiled.
  const size = writtenOutSize(expression);
  if (size > LIMITS.expressionSize) return;
  if (expressions.size >= USUAL.expressions) {
    spend(COMPILE_STEPS.expression + size * COMPILE_STEPS.instruction);
    return;
  }
  spend(Math.max(0, size - USUAL.instructions) * COMPILE_STEPS.instruction);
  expressions.add(expression);
}

interface GroupReference {
  readonly name: string;
  /** Null for a name. */
  readonly number: number | null;
}

const REFERENCE = /\$(?:(\$)|([\p{L}\p{Nd}_]+)|\{([\p{L}\p{Nd}_]+)\})/gu;

/** Texts and references to groups. `$1x` is the group `1x`, which does not exist. */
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
