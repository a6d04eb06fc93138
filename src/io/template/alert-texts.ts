/**
 * The texts of a check's alert, which are templates as in the rules of Prometheus: `{{ $labels.x }}`,
 * `{{ $value }}` and its functions. Rendered when an alert is shown or sent, never when folding.
 *
 * Promise: pure, and a faulty text never prevents a notification: the error replaces the text. A
 * text that is only the value prints it in full, as `1000000`; Prometheus prints `1e+06`.
 */

import { labelPairs, labelValue, type Labels } from '../../commands/labels.ts';
import type { AlertTexts } from '../../projections/views.ts';
import { TemplateError } from './errors.ts';
import { programOf, rendered } from './executor.ts';
import { mapOf } from './functions/functions.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import { parseSource } from './parse/parser.ts';
import { QUERY_FUNCTIONS, RULE_FUNCTIONS } from './functions/rule-functions.ts';
import { STRING_MAP } from './types.ts';
import { GoStruct, type GoStructType, type RenderContext } from './values.ts';

/** Called with the steps that some work took. */
export type Spend = (steps: number) => void;

/** So the steps of a notification also limit the memory of its rendered annotations. */
const CHARACTERS_PER_STEP = 16;
/** Steps of the simplest annotation with a template. */
const TEXT_STEPS = 20;

/** The rendered annotations of an alert, without a prototype. */
export function alertTexts(
  { annotations, labels, value }: AlertTexts,
  spend?: Spend,
): Readonly<Record<string, string>> {
  const texts = Object.setPrototypeOf({}, null) as Record<string, string>;
  // A snapshot stores minus zero as zero, and all members must give the same text.
  const shown = value === 0 ? 0 : value;
  for (const [name, text] of labelPairs(annotations)) {
    const isFinal = shown === null || !text.includes('{{');
    const made = isFinal ? text : readyText(text)(labels, shown, spend);
    if (!isFinal) spend?.(TEXT_STEPS + made.length / CHARACTERS_PER_STEP);
    texts[name] = made;
  }
  return texts;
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

/** `{{ .Host }}` can be parsed and never be rendered: it is a placeholder of another program. */
function unknownField({ main, source }: ReturnType<typeof parsed>): string | null {
  const budget = { used: 0, limit: TEMPLATE_LIMITS.annotationSteps };
  const program = programOf(main, RULE_FUNCTIONS);
  try {
    rendered(
      program,
      { source, offset: 0 },
      dataOf([], 0),
      { ...CONTEXT, budget },
      () => undefined,
    );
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

type Ready = (labels: Labels, value: number, spend?: Spend) => string;

/** The most texts of checks whose parsed form is cached: more than a real configuration has. */
const READY_MAX = 1_024;
const ready = new Map<string, Ready>();

function readyText(text: string): Ready {
  const known = ready.get(text);
  if (known !== undefined) return known;
  const made = isPlain(text) ? plainText(text) : templateText(text);
  const [oldest] = ready.keys();
  if (ready.size >= READY_MAX && oldest !== undefined) ready.delete(oldest);
  ready.set(text, made);
  return made;
}

/**
 * A label or the value, alone in its braces: most texts use only these, and earlier builds
 * supported only these.
 */
const PLAIN = /\{\{\s*(?:\$|\.)(?:[Ll]abels\.([A-Za-z_][A-Za-z0-9_]*)|[Vv]alue)\s*\}\}/g;

function isPlain(text: string): boolean {
  return !text.replace(PLAIN, '').includes('{{');
}

function plainText(text: string): Ready {
  return (labels, value) =>
    text.replace(PLAIN, (_whole, name?: string) =>
      name === undefined ? String(value) : labelValue(labels, name),
    );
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
  return (labels, value, spend) => {
    const data = dataOf(labels, value);
    const budget = { used: 0, limit: TEMPLATE_LIMITS.annotationSteps };
    try {
      const at = { source, offset: 0 };
      return rendered(program, at, data, { ...CONTEXT, budget }, () => undefined);
    } catch (error) {
      if (error instanceof TemplateError) return `<error expanding template: ${error.reason}>`;
      throw error;
    } finally {
      spend?.(budget.used);
    }
  };
}

function parsedOrNull(text: string): ReturnType<typeof parsed> | null {
  return faultOfText(text) === null ? parsed(text) : null;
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
