/**
 * Validates the syntax of the series patterns of a check. An invalid pattern is an error. A valid pattern that contains
 * a Graphite function or a tag operator gets a warning, because it would silently match nothing.
 */

import {
  scalarText,
  isFields,
  Scalar,
  type Fields,
  type Path,
  type Value,
} from '#base/schema/tree.ts';
import { EXPRESSION_LENGTH_MAX, INPUTS_MAX } from '#commands/config/expression-checks.ts';
import { normalizeDots } from '#commands/input/series-path.ts';
import { LIMITS } from '#commands/limits.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import { globMatches, globProblem, parseGlob } from '#state/match/glob.ts';
import type { Reader } from '../reader.ts';
import { fieldsOf, itemsOf } from '../sharding/written.ts';
import { foreignSyntaxIn, hintForExclusion, hintForInput } from './graphite/hints.ts';

/** Returns the targets of all Graphite monitors. It is only called for a pattern with unsupported syntax. */
type PolledTargets = () => readonly string[];

/**
 * Reports the problems of a check's patterns, and returns whether all patterns are valid. A value of the wrong type is
 * skipped, because the check's schema reports it.
 */
export function checkPatternSyntax(
  reader: Reader,
  item: Value,
  path: Path,
  polledTargets: PolledTargets,
): boolean {
  const check = fieldsOf(item);
  let areValid = true;
  for (const [written, at] of writtenPatterns(check)) {
    if (!(written instanceof Scalar)) continue;
    const pattern = normalizeDots(written.text);
    if (pattern.length > LIMITS.seriesName) continue;
    const text = written.text.length > LIMITS.seriesName ? pattern : written.text;
    const foreign = foreignSyntaxIn(text);
    const foreignHint = (): string =>
      at[0] === 'exclude' ? hintForExclusion(text) : hintForInput(check, text);
    const parsed = globProblem(pattern) === null ? null : parseGlob(pattern);
    if (parsed?.ok === false) {
      areValid = false;
      const reason = foreign ?? `${parsed.message}, at character ${parsed.position + 1}`;
      const hint = foreign === null ? syntaxHint(pattern) : foreignHint();
      reader.problem([...path, ...at], `"${pattern}" is not a series pattern: ${reason}`, hint);
    } else if (foreign !== null && !isNameOfTarget(pattern, polledTargets())) {
      if (at[0] === 'series' && hasInvalidFormula(check)) {
        // The expression is invalid too, probably because of the function, as with `e / t` and `e:
        // sumSeries(*.errors)`. Report an error, because warnings are not shown for an invalid file.
        areValid = false;
        reader.problem([...path, ...at], foreign, foreignHint());
      } else {
        const message = `${foreign}, so this matches only series with this text in their names`;
        reader.warning([...path, ...at], message, foreignHint());
      }
    }
  }
  return areValid;
}

function hasInvalidFormula({ series, value, when }: Fields): boolean {
  if (!isFields(series)) return false;
  const inputs = Object.entries(series).map(([name, pattern]) => ({
    name,
    pattern: normalizeDots(scalarText(pattern)),
  }));
  const valueText = scalarText(value);
  const whenText = scalarText(when);
  const isTooLarge =
    inputs.length > INPUTS_MAX ||
    Math.max(valueText.length, whenText.length) > EXPRESSION_LENGTH_MAX;
  return (
    !isTooLarge &&
    !compileFormula({ inputs, isNamed: true, value: valueText || null, when: whenText || null }).ok
  );
}

function writtenPatterns({
  exclude,
  series,
}: Fields): readonly (readonly [Value | undefined, Path])[] {
  const inputs = isFields(series)
    ? Object.entries(series).map(([name, pattern]) => [pattern, ['series', name]] as const)
    : [[series, ['series']] as const];
  return [...inputs, ...itemsOf(exclude).map((pattern, i) => [pattern, ['exclude', i]] as const)];
}

function syntaxHint(pattern: string): string {
  return /[ (]/.test(pattern)
    ? 'a pattern cannot name this: give the Graphite target a plain name with alias(TARGET, "web.rps") and write that here'
    : "write for example 'servers.*.cpu.{user,system}' or 'cpu.user;host=web-*'";
}

/**
 * Returns whether a pattern matches the result of a polled target. If a target has no alias, Graphite names its result
 * after the text of the call, with or without its wildcards expanded.
 */
function isNameOfTarget(pattern: string, targets: readonly string[]): boolean {
  const matches = (glob: string, name: string): boolean => {
    const parsed = parseGlob(glob);
    return parsed.ok && globMatches(parsed.glob, name);
  };
  const start = pattern.slice(0, pattern.indexOf('(') + 1);
  if (start === '') return false;
  return targets.some((written) => {
    const target = written.replaceAll(' ', '');
    return (
      target.startsWith(start) &&
      (target === pattern || matches(pattern, target) || matches(target, pattern))
    );
  });
}
