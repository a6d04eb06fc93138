/**
 * Renders the annotations of a check's alert. They are templates as in Prometheus rules, with `{{ $labels.x }}`, `{{
 * $value }}` and Prometheus's functions. They are rendered when an alert is shown or sent, never during the fold.
 *
 * Rendering is pure. A template that fails never prevents a notification: the error message replaces the annotation. An
 * action that has only the value prints it in full, as `1000000`, where Prometheus prints `1e+06`. All annotations of
 * an alert share one budget, and an annotation that exceeds it is cut or replaced by an error.
 */

import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { AlertTexts } from '#views/views.ts';
import { allowanceOf, Budget } from './budget.ts';
import { OutputLimitError, TemplateError } from './errors.ts';
import { programOf, renderProgram } from './executor.ts';
import { mapOf } from './functions/functions.ts';
import { QUERY_FUNCTIONS, RULE_FUNCTIONS } from './functions/rule-functions.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import type { FunctionSet } from './operands.ts';
import { parseSource } from './parse/parser.ts';
import { ParsedTexts } from './parsed-texts.ts';
import { STRING_MAP } from './types.ts';
import { GoStruct, type Allowance, type GoStructType, type RenderContext } from './values.ts';

/** Charges the caller for work. A step is the unit of work of the template engine; see `TEMPLATE_LIMITS.steps`. */
export type Spend = (steps: number) => void;

/**
 * This many rendered characters are charged as one step. The step limit of a notification therefore also limits the
 * memory that its annotations take.
 */
const CHARACTERS_PER_STEP = 16;
/** The fixed cost, in steps, of rendering one annotation that has a template. */
const TEXT_STEPS = 20;

/** The suffix of an annotation that was cut because it exceeded the budget of its alert. */
const CUT_MARK = '… [cut]';

/** An annotation that exceeded the budget of its alert, and a message that says how. */
export interface Excess {
  readonly name: string;
  readonly reason: string;
}

/** Returns the rendered annotations of an alert, in an object without a prototype. */
export function alertTexts(alert: AlertTexts, spend?: Spend): Readonly<Record<string, string>> {
  return renderAnnotations(alert, spend);
}

/** Returns the first annotation that exceeds the budget of its alert, or null if all annotations fit. */
export function firstExcess(alert: AlertTexts): Excess | null {
  const found: Excess[] = [];
  renderAnnotations(alert, undefined, found);
  return found[0] ?? null;
}

/**
 * Renders the annotations. If `excesses` is given, rendering stops at the first annotation that exceeds the budget, and
 * that annotation is added to `excesses`.
 */
function renderAnnotations(
  { annotations, labels, value }: AlertTexts,
  spend?: Spend,
  excesses?: Excess[],
): Readonly<Record<string, string>> {
  const texts = Object.setPrototypeOf({}, null) as Record<string, string>;
  // Treat minus zero as zero. A snapshot stores it as zero, and all members must render the same text.
  const shown = value === 0 ? 0 : value;
  let budget: Budget | undefined;
  let data: GoStruct | undefined;
  for (const [name, text] of labelPairs(annotations)) {
    if (excesses?.[0] !== undefined) break;
    if (shown === null || !text.includes('{{')) {
      texts[name] = text;
      continue;
    }
    budget ??= new Budget(TEMPLATE_LIMITS.alert);
    const input = { labels, value: shown, data: () => (data ??= dataOf(labels, shown)) };
    texts[name] = budget.spendOn(text, TEMPLATE_LIMITS.annotationSteps, (allowance) => {
      try {
        return compiledAnnotations.of(text)(input, allowance);
      } catch (error) {
        if (!(error instanceof TemplateError)) throw error;
        if (error.overLimit) excesses?.push({ name, reason: excessText(error) });
        if (error instanceof OutputLimitError) return error.output.toWellFormed() + CUT_MARK;
        return `<error expanding template: ${error.reason.slice(0, REASON_MAX).toWellFormed()}>`;
      } finally {
        spend?.(TEXT_STEPS + allowance.used + allowance.written / CHARACTERS_PER_STEP);
      }
    });
  }
  return texts;
}

/** The maximum length of an error message in an annotation. The message may quote a long label. */
const REASON_MAX = 256;

function excessText(error: TemplateError): string {
  const { alert, annotationSteps } = TEMPLATE_LIMITS;
  return error instanceof OutputLimitError
    ? `is too long when it is rendered: templates can add ${alert.characters} characters to all annotations of an alert`
    : `takes too long to render: the limit is ${annotationSteps} steps, and ${alert.steps} for all annotations of an alert`;
}

/** Returns why `text` is not a valid annotation template, or null if it is valid. */
export function annotationErrorOf(text: string): string | null {
  try {
    return text.includes('{{') ? unknownField(parseAnnotation(text)) : null;
  } catch (error) {
    if (error instanceof TemplateError) return error.reason;
    throw error;
  }
}

/** The limits for the trial rendering in {@link unknownField}. */
const TRIAL = { steps: 1_000, characters: TEMPLATE_LIMITS.output };

/**
 * The functions for the trial rendering. Regular expressions are replaced by stubs, because compiling them is expensive
 * and no budget pays for the trial.
 */
const TRIAL_FUNCTIONS: FunctionSet = new Map([
  ...RULE_FUNCTIONS,
  ['match', { parameters: ['string', 'string'], call: () => false }],
  ['reReplaceAll', { parameters: ['string', 'string', 'string'], call: () => '' }],
]);

/**
 * Renders a template with empty data, and returns the error message if it reads a field that does not exist; otherwise
 * null. For example, `{{ .Host }}` parses but can never be rendered. It is probably a placeholder of another program.
 */
function unknownField({ main, source }: ReturnType<typeof parseAnnotation>): string | null {
  const program = programOf(main, TRIAL_FUNCTIONS);
  const context = { ...CONTEXT, allowance: allowanceOf(TRIAL) };
  try {
    renderProgram(program, { source, offset: 0 }, dataOf([], 0), context, () => undefined);
    return null;
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    // Ignore other errors, because they may not occur with real labels and a real value.
    return error.reason.endsWith(` in type ${DATA.name}`) ? error.reason : null;
  }
}

function dataOf(labels: Labels, value: number): GoStruct {
  return new GoStruct(DATA, {
    Labels: mapOf(STRING_MAP, [...labelPairs(labels)]),
    Value: value,
    PlainValue: String(value),
  });
}

/** The data for rendering the annotations of one alert. */
interface Input {
  readonly labels: Labels;
  readonly value: number;
  /** Returns the labels and the value as the dot of a Go template. The result is built on first use. */
  readonly data: () => GoStruct;
}

/** An annotation template that is ready to be rendered. Throws {@link TemplateError}. */
type CompiledAnnotation = (input: Input, allowance: Allowance) => string;

const compiledAnnotations = new ParsedTexts((text) =>
  isPlain(text) ? compilePlain(text) : compileTemplate(text),
);

/** Matches an action that has only a label or the value. Most annotations use nothing else. */
const PLAIN = /\{\{\s*(?:\$|\.)(?:[Ll]abels\.([A-Za-z_][A-Za-z0-9_]*)|[Vv]alue)\s*\}\}/g;

function isPlain(text: string): boolean {
  return !text.replace(PLAIN, '').includes('{{');
}

function compilePlain(text: string): CompiledAnnotation {
  const at = { source: { name: 'text', text }, offset: 0 };
  // Even indexes hold literal text. Odd indexes hold the name of a label, or undefined for the value.
  const pieces: readonly (string | undefined)[] = text.split(PLAIN);
  return ({ labels, value }, allowance) => {
    let output = '';
    for (const [i, piece] of pieces.entries()) {
      if (piece === undefined) output += String(value);
      else output += i % 2 === 0 ? piece : labelValue(labels, piece);
      allowance.written = Math.min(output.length, allowance.writtenMax);
      if (output.length > allowance.writtenMax) {
        throw new OutputLimitError(at, output.slice(0, allowance.writtenMax));
      }
    }
    return output;
  };
}

const DATA: GoStructType = {
  name: 'struct',
  methods: new Map(),
  fields: ['Labels', 'Value', 'PlainValue'],
};

/**
 * Declares the variables of an annotation. Unlike in Prometheus, there is no `$externalLabels`, because checks have
 * none, and no `$externalURL`, because the code that lists alerts does not know the cluster's address.
 */
const VARIABLES = '{{ $labels := .Labels }}{{ $value := .Value }}{{ $plainValue := .PlainValue }}';

/** Annotations cannot read the clock or time zones. All their times are in UTC. */
const CONTEXT: RenderContext = { nowMs: 0, zones: { at: () => undefined } };

/**
 * Matches one action, including comments and quoted strings that contain braces. Every closing delimiter is optional,
 * so that unclosed input causes no backtracking.
 */
const ACTION =
  /\{\{(?:\/\*[^]*?(?:\*\/|$)|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?|[^}]|\}(?!\}))*(?:\}\})?/g;
/** Matches the start of an action that has only the value, with or without trim markers. */
const SHOWN_VALUE = /^(\{\{-?\s+|\{\{)(?:\$value|\.Value)(?=\s*\}\}|\s+-\}\})/;

function compileTemplate(text: string): CompiledAnnotation {
  const { main, source } = tryParseAnnotation(text) ?? {};
  // If the annotation is not a valid template, substitute only plain labels and the value, and keep the rest as it is.
  if (main === undefined || source === undefined) return compilePlain(text);
  const program = programOf(main, RULE_FUNCTIONS);
  return ({ data }, allowance) =>
    renderProgram(
      program,
      { source, offset: 0 },
      data(),
      { ...CONTEXT, allowance },
      () => undefined,
    );
}

function tryParseAnnotation(text: string): ReturnType<typeof parseAnnotation> | null {
  try {
    const template = parseAnnotation(text);
    return unknownField(template) === null ? template : null;
  } catch (error) {
    if (error instanceof TemplateError) return null;
    throw error;
  }
}

function parseAnnotation(text: string) {
  const shown = text.replace(ACTION, (action) => action.replace(SHOWN_VALUE, '$1$$plainValue'));
  const source = { name: 'text', text: VARIABLES + shown };
  const { main } = parseSource(source, {
    hasFunction: (name) => RULE_FUNCTIONS.has(name) || name === 'and' || name === 'or',
    hintFor: (name) =>
      QUERY_FUNCTIONS.includes(name) ? 'a check has its reading and no other series' : '',
  });
  return { main, source };
}
