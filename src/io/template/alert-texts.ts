/**
 * The texts of a check's alert, which are templates as in the rules of Prometheus: `{{ $labels.x }}`,
 * `{{ $value }}` and its functions. Rendered when an alert is shown or sent, never when folding.
 *
 * Promise: pure, and a faulty text never prevents a notification: the error replaces the text. A
 * text that is only the value prints it in full, as `1000000`; Prometheus prints `1e+06`. All annotations of an alert share
 * one budget, and an annotation that exceeds the budget says so.
 */

import { labelPairs, labelValue, type Labels } from '../../commands/labels.ts';
import type { AlertTexts } from '../../projections/views.ts';
import { allowanceOf, Budget } from './budget.ts';
import { OutputLimitError, TemplateError } from './errors.ts';
import { programOf, rendered } from './executor.ts';
import { mapOf } from './functions/functions.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import type { FunctionSet } from './operands.ts';
import { ParsedTexts } from './parsed-texts.ts';
import { parseSource } from './parse/parser.ts';
import { QUERY_FUNCTIONS, RULE_FUNCTIONS } from './functions/rule-functions.ts';
import { STRING_MAP } from './types.ts';
import { GoStruct, type Allowance, type GoStructType, type RenderContext } from './values.ts';

/** Called with the steps that some work took. */
export type Spend = (steps: number) => void;

/** So the steps of a notification also limit the memory of its rendered annotations. */
const CHARACTERS_PER_STEP = 16;
/** Steps of the simplest annotation with a template. */
const TEXT_STEPS = 20;

/** Ends an annotation that has reached the budget of its alert. */
const CUT_MARK = '… [cut]';

/** An annotation that has reached the budget of its alert. */
export interface Excess {
  readonly name: string;
  readonly reason: string;
}

/** The rendered annotations of an alert, without a prototype. */
export function alertTexts(alert: AlertTexts, spend?: Spend): Readonly<Record<string, string>> {
  return renderedTexts(alert, spend);
}

/** The first annotation that is cut or replaced by an error because of the budget of its alert; null if all fit. */
export function firstExcess(alert: AlertTexts): Excess | null {
  const found: Excess[] = [];
  renderedTexts(alert, undefined, found);
  return found[0] ?? null;
}

/** With `excesses`, it stops after the first annotation that exceeds the budget, and adds that annotation to the list. */
function renderedTexts(
  { annotations, labels, value }: AlertTexts,
  spend?: Spend,
  excesses?: Excess[],
): Readonly<Record<string, string>> {
  const texts = Object.setPrototypeOf({}, null) as Record<string, string>;
  // A snapshot stores minus zero as zero, and all members must give the same text.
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
        return ready.of(text)(input, allowance);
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

/** Characters of the reason for an error, which may quote a label. */
const REASON_MAX = 256;

function excessText(error: TemplateError): string {
  const { alert, annotationSteps } = TEMPLATE_LIMITS;
  return error instanceof OutputLimitError
    ? `is too long when it is rendered: templates can add ${alert.characters} characters to all annotations of an alert`
    : `takes too long to render: the limit is ${annotationSteps} steps, and ${alert.steps} for all annotations of an alert`;
}

/** Why a text cannot be a template, or null. */
export function faultOfText(text: string): string | null {
  try {
    return text.includes('{{') ? unknownField(parsed(text)) : null;
  } catch (error) {
    if (error instanceof TemplateError) return error.reason;
    throw error;
  }
}

/** The limits of a rendering that only looks for unknown fields. */
const TRIAL = { steps: 1_000, characters: TEMPLATE_LIMITS.output };

/** The trial compiles no regular expression, because it is not charged to the budget of an alert. */
const TRIAL_FUNCTIONS: FunctionSet = new Map([
  ...RULE_FUNCTIONS,
  ['match', { parameters: ['string', 'string'], call: () => false }],
  ['reReplaceAll', { parameters: ['string', 'string', 'string'], call: () => '' }],
]);

/** `{{ .Host }}` can be parsed and never be rendered: it is a placeholder of another program. */
function unknownField({ main, source }: ReturnType<typeof parsed>): string | null {
  const program = programOf(main, TRIAL_FUNCTIONS);
  const context = { ...CONTEXT, allowance: allowanceOf(TRIAL) };
  try {
    rendered(program, { source, offset: 0 }, dataOf([], 0), context, () => undefined);
    return null;
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    // Other faults may depend on the labels and the value.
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

/** What the annotations of one alert are rendered with. */
interface Input {
  readonly labels: Labels;
  readonly value: number;
  /** The same as the dot of a template. */
  readonly data: () => GoStruct;
}

/** Throws {@link TemplateError}. */
type Ready = (input: Input, allowance: Allowance) => string;

const ready = new ParsedTexts((text) => (isPlain(text) ? plainText(text) : templateText(text)));

/**
 * A label or the value, alone in its braces: most texts use only these, and earlier builds
 * supported only these.
 */
const PLAIN = /\{\{\s*(?:\$|\.)(?:[Ll]abels\.([A-Za-z_][A-Za-z0-9_]*)|[Vv]alue)\s*\}\}/g;

function isPlain(text: string): boolean {
  return !text.replace(PLAIN, '').includes('{{');
}

function plainText(text: string): Ready {
  const at = { source: { name: 'text', text }, offset: 0 };
  // Literal texts alternate with the names of labels; the value has no name.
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
 * A check has no external labels, and the code that lists alerts does not know the address of the
 * cluster.
 */
const VARIABLES = '{{ $labels := .Labels }}{{ $value := .Value }}{{ $plainValue := .PlainValue }}';

/** Texts have no access to the clock or the time zone: their times are in UTC. */
const CONTEXT: RenderContext = { nowMs: 0, zones: { at: () => undefined } };

/** One action, whose comments and quoted texts may contain braces. Every end is optional, so that nothing is read twice. */
const ACTION =
  /\{\{(?:\/\*[^]*?(?:\*\/|$)|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?|[^}]|\}(?!\}))*(?:\}\})?/g;
/** The value, alone in its braces; these may trim the surrounding text. */
const SHOWN_VALUE = /^(\{\{-?\s+|\{\{)(?:\$value|\.Value)(?=\s*\}\}|\s+-\}\})/;

function templateText(text: string): Ready {
  const { main, source } = parsedOrNull(text) ?? {};
  // A text that is no template is sent unchanged, except for labels and the value.
  if (main === undefined || source === undefined) return plainText(text);
  const program = programOf(main, RULE_FUNCTIONS);
  return ({ data }, allowance) =>
    rendered(program, { source, offset: 0 }, data(), { ...CONTEXT, allowance }, () => undefined);
}

function parsedOrNull(text: string): ReturnType<typeof parsed> | null {
  try {
    const template = parsed(text);
    return unknownField(template) === null ? template : null;
  } catch (error) {
    if (error instanceof TemplateError) return null;
    throw error;
  }
}

function parsed(text: string) {
  const shown = text.replace(ACTION, (action) => action.replace(SHOWN_VALUE, '$1$$plainValue'));
  const source = { name: 'text', text: VARIABLES + shown };
  const { main } = parseSource(source, {
    hasFunction: (name) => RULE_FUNCTIONS.has(name) || name === 'and' || name === 'or',
    hintFor: (name) =>
      QUERY_FUNCTIONS.includes(name) ? 'a check has its reading and no other series' : '',
  });
  return { main, source };
}
