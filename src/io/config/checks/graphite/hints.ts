/**
 * Builds the hints for a series pattern that uses a Graphite function or a tag operator, which checks do not support. A
 * hint says what to write instead.
 *
 * If a hint suggests keys, they make a valid check that computes the same as the Graphite target, except as the notes
 * in the hint say.
 */

import { scalarText, isFields, type Fields } from '#base/schema/tree.ts';
import { INPUTS_MAX } from '#commands/config/expression-checks.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import { globProblem } from '#state/match/glob.ts';
import { ProducedPaths } from '../../sharding/series-paths.ts';
import { itemsOf, patternsOf } from '../../sharding/written.ts';
import { asOperand, expressionOf, type Translating } from './functions.ts';
import { hasTagOperator, type Selection } from './tag-conditions.ts';
import { calledFunction, parseTarget } from './target.ts';

/** The maximum length of a pattern or an expression that is translated. A longer string gets a general hint. */
const TRANSLATED_LENGTH_MAX = 1_024;

const POLL_HINT =
  'poll the target with a graphite monitor, give it a plain name with alias(TARGET, "web.rps"), or aliasByNode for several series, and write that name here';
const TAGS_HINT =
  "write the wanted values as globs, as in 'cpu;dc={eu,us}-*', or list the unwanted series in exclude";
const SHARED_EXCLUDE_HINT =
  "list the wanted values, as in 'requests;code={500,503}': exclude would also take these series from the other inputs";

/**
 * If a pattern uses syntax of Graphite or Prometheus that checks do not support, returns a message that says so.
 * Otherwise returns null.
 */
export function foreignSyntaxIn(pattern: string): string | null {
  const name = calledFunction(pattern);
  if (name !== undefined) return `a pattern cannot call the Graphite function ${name}`;
  if (!hasTagOperator(pattern)) return null;
  const operator = /!=~|!=|[=!]~/.exec(pattern)?.[0];
  return operator === undefined
    ? 'a pattern has its tags after semicolons, not in braces'
    : `a pattern has no operator ${operator}`;
}

/** Returns the hint for a pattern in `exclude` for which {@link foreignSyntaxIn} has found unsupported syntax. */
export function hintForExclusion(pattern: string): string {
  const translation = new Translation();
  const expression =
    pattern.length > TRANSLATED_LENGTH_MAX ? null : translation.add('series', pattern);
  const selection = translation.inputs.get('series');
  const isPattern =
    expression === 'series' &&
    selection?.exclude.length === 0 &&
    globProblem(selection.pattern) === null;
  return isPattern
    ? [`write ${quoted(selection.pattern)}`, ...translation.notes].join('; ')
    : "write the series to leave out as patterns, as in 'cpu;dc={eu,us}-*'";
}

/**
 * Returns the hint for a pattern in `series` for which {@link foreignSyntaxIn} has found unsupported syntax. The hint
 * translates all patterns of the check at once.
 */
export function hintForInput(check: Fields, pattern: string): string {
  const isCall = calledFunction(pattern) !== undefined;
  const tagsHint = pattern.includes('seriesByTag') ? `${TAGS_HINT}; or ${POLL_HINT}` : POLL_HINT;
  const fallback = isCall ? tagsHint : TAGS_HINT;
  const { series } = check;
  const written = isFields(series) ? Object.entries(series) : [['series', series] as const];
  if (
    written.length > INPUTS_MAX ||
    textsOf(check).some((text) => text.length > TRANSLATED_LENGTH_MAX)
  )
    return fallback;
  const translation = new Translation();
  const expressions = new Map<string, string>();
  for (const [name, text] of written) {
    const expression = translation.add(name, scalarText(text));
    if (expression === null) return fallback;
    expressions.set(name, expression);
  }
  if (translation.excludesFromOtherInput()) return SHARED_EXCLUDE_HINT;
  return hintWithKeys(check, translation, expressions) ?? fallback;
}

function textsOf(check: Fields): readonly string[] {
  return [...patternsOf(check), scalarText(check['value']), scalarText(check['when'])];
}

/** Collects the inputs and notes that result from translating the patterns of one check. */
class Translation {
  readonly inputs = new Map<string, Selection>();
  readonly notes = new Set<string>();
  readonly notesWithoutSteps = new Set<string>();
  combinesSeries = false;

  /**
   * Translates the input `name`, whose pattern is `text`. Returns the expression that replaces it, or null if it cannot
   * be translated.
   */
  add(name: string, text: string): string | null {
    let count = 0;
    const into: Translating = {
      input: (selection) => {
        const own = ++count === 1 ? name : `${name}_${count}`;
        this.inputs.set(own, selection);
        if (selection.note !== undefined) this.notes.add(selection.note);
        return own;
      },
      note: (note) => void this.notes.add(note),
      noteWithoutSteps: (note) => void this.notesWithoutSteps.add(note),
      combinesSeries: () => void (this.combinesSeries = true),
    };
    const target =
      calledFunction(text) === undefined ? ({ kind: 'path', text } as const) : parseTarget(text);
    return expressionOf(target ?? undefined, into);
  }

  /**
   * Returns whether the exclusion of one input would also remove series from another input. That can happen because
   * `exclude` applies to all inputs, while a condition such as `code!=200` was meant for one input.
   */
  excludesFromOtherInput(): boolean {
    const all = [...this.inputs.values()];
    return all
      .flatMap(({ exclude }) => exclude)
      .some((exclusion) => {
        const paths = new ProducedPaths();
        paths.add(exclusion.replaceAll(/<\w+>/g, '*'), 'the exclusion');
        return all.some(
          ({ exclude, pattern }) =>
            !exclude.includes(exclusion) && paths.producerFor(pattern) !== undefined,
        );
      });
  }
}

/**
 * Returns a hint with the keys that the user must change, as YAML, and with the notes. Returns null if the translated
 * check would be invalid.
 */
function hintWithKeys(
  check: Fields,
  translation: Translation,
  expressions: ReadonlyMap<string, string>,
): string | null {
  const wasNamed = isFields(check['series']);
  const isNamed = wasNamed || translation.combinesSeries || translation.inputs.size > 1;
  // If the check had a single pattern and now needs named inputs, they are called a, b, c and so on.
  const names = [...translation.inputs.keys()];
  const renamed = (text: string): string =>
    isNamed && !wasNamed
      ? text.replaceAll(/\bseries(?:_\d+)?\b/g, (name) =>
          String.fromCharCode(97 + names.indexOf(name)),
        )
      : text;
  const inputs = [...translation.inputs].map(([name, { pattern }]) => ({
    name: renamed(name),
    pattern,
  }));
  const [only = '', second] = expressions.values();
  const oldValue = scalarText(check['value']);
  const oldWhen = scalarText(check['when']);
  const implicitValue = second === undefined && !translation.inputs.has(only) ? only : '';
  const value = renamed(oldValue === '' ? implicitValue : substituteInputs(oldValue, expressions));
  const when = renamed(substituteInputs(oldWhen, expressions));
  const added = [...translation.inputs.values()].flatMap(({ exclude }) => exclude);
  const exclude = [...new Set([...itemsOf(check['exclude']).map(scalarText), ...added])];
  if (check['missing'] !== undefined && (isNamed || value !== '')) return null;
  if (inputs.length > INPUTS_MAX || added.some((each) => globProblem(each) !== null)) return null;
  const compiled = compileFormula({ inputs, isNamed, value: value || null, when: when || null });
  if (!compiled.ok) return null;
  const hasSteps = isNamed || compiled.formula.shortestWindowMs !== Infinity;
  const notes = [...translation.notes, ...(hasSteps ? [] : translation.notesWithoutSteps)];
  const named = inputs.map(({ name, pattern }) => `${name}: ${quoted(pattern)}`);
  const keys = [
    `series: ${isNamed ? `{${named.join(', ')}}` : quoted(inputs[0]?.pattern ?? '')}`,
    ...(added.length === 0 ? [] : [`exclude: [${exclude.map(quoted).join(', ')}]`]),
    ...(value === oldValue ? [] : [`value: ${quoted(value)}`]),
    ...(when === oldWhen ? [] : [`when: ${quoted(when)}`]),
  ].join(' and ');
  return [`write ${keys}`, ...notes].join('; ');
}

/** Returns `expression` with the name of each input replaced by that input's translation. */
function substituteInputs(expression: string, expressions: ReadonlyMap<string, string>): string {
  return expression.replaceAll(/(?<![\w.])[A-Za-z_]\w*\b(?!\s*\()/g, (word) =>
    asOperand(expressions.get(word) ?? word),
  );
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
