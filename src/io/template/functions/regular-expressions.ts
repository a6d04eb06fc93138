/**
 * `match` and `reReplaceAll`: RE2 as in Go, with the usual limits of expressions
 * (`LIMITS.expression…`); each search counts as work of the template. Pure.
 */

import {
  compiledExpression,
  expressionFault,
  workOf,
} from '../../../projections/match/expressions.ts';
import type { GoRun } from '../values.ts';

/** An instruction of the automaton takes half as long as a step of a template. */
const STEPS_PER_INSTRUCTION = 0.5;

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
    run.spend(result.length / 1_024 + 1);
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
