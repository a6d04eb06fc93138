/**
 * Renders the templates of an intake, whose dot is the JSON body of a request. Pure.
 *
 * A whole number is an integer, and a missing or null field prints nothing. The body is only data: a text in the body
 * is never parsed as a template.
 */

import { Budget } from './budget.ts';
import { OutputLimitError, TemplateError } from './errors.ts';
import { programOf, renderProgram } from './executor.ts';
import { bodyFunctions } from './functions/body-functions.ts';
import { mapOf } from './functions/functions.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import type { FunctionSet } from './operands.ts';
import { ParsedTexts } from './parsed-texts.ts';
import { parseTemplates } from './templates.ts';
import { ANY_LIST, ANY_MAP, STRINGS } from './types.ts';
import { GoList, type GoValue, type RenderContext } from './values.ts';

/** Values that are nested more deeply are missing for templates. The limit keeps the conversion within the stack. */
const DEPTH_MAX = 64;

let functions: FunctionSet | undefined;

const compiled = new ParsedTexts((text) => {
  const source = { name: 'template', text };
  const { definitions, main } = parseTemplates(source);
  const known = (functions ??= bodyFunctions());
  const defined = new Map(
    [...definitions].map(([name, { body }]) => [name, programOf(body, known)]),
  );
  return { at: { source, offset: 0 }, defined, program: programOf(main, known) };
});

/**
 * Returns a function that renders a template with `body` as its dot. All calls of the function share one budget. An
 * output that exceeds the budget is cut. The function throws {@link TemplateError} if the template fails.
 *
 * The steps also count against `shared`, which is the budget for all events of a request.
 */
export function bodyRenderer(
  body: unknown,
  { nowMs, zones }: Pick<RenderContext, 'nowMs' | 'zones'>,
  shared = new Budget(TEMPLATE_LIMITS.intakeEvent),
): (template: string) => string {
  const budget = new Budget(TEMPLATE_LIMITS.intakeEvent);
  let data: ReturnType<typeof dataOf> | undefined;
  return (template) => {
    if (!template.includes('{{')) return template;
    const { at, defined, program } = compiled.of(template);
    const { dot, isWhole } = (data ??= dataOf(body));
    if (!isWhole)
      throw new TemplateError(at, `the body has over ${TEMPLATE_LIMITS.intakeValues} values`, true);
    try {
      return shared.spendOn(template, Infinity, (ofRequest) =>
        budget.spendOn(template, ofRequest.limit, (allowance) => {
          // A regular expression is compiled, and charged, once for the whole request.
          Object.assign(allowance, { regexes: ofRequest.regexes });
          const context = { nowMs, zones, allowance, allowsMissing: true };
          try {
            return renderProgram(program, at, dot, context, (name) => defined.get(name));
          } finally {
            ofRequest.used = Math.min(allowance.used, allowance.limit);
          }
        }),
      );
    } catch (error) {
      if (error instanceof OutputLimitError) return error.output;
      throw error;
    }
  };
}

/** Converts parsed JSON to the values of templates. `isWhole` is false if the JSON has too many values. */
function dataOf(body: unknown): { readonly dot: GoValue; readonly isWhole: boolean } {
  let valuesLeft: number = TEMPLATE_LIMITS.intakeValues;
  const convert = (value: unknown, depth: number): GoValue => {
    if (--valuesLeft < 0 || depth > DEPTH_MAX) return null;
    if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : value;
    if (typeof value === 'string') return value.toWellFormed();
    if (typeof value === 'boolean' || typeof value === 'bigint') return value;
    if (typeof value !== 'object' || value === null) return null;
    if (Array.isArray(value)) {
      const items = value.map((item) => convert(item, depth + 1));
      // `join` takes only a list of strings.
      return new GoList(
        items.every((item) => typeof item === 'string') ? STRINGS : ANY_LIST,
        items,
      );
    }
    const members = Object.entries(value);
    return mapOf(
      ANY_MAP,
      members.map(([name, member]) => [name, convert(member, depth + 1)]),
    );
  };
  const dot = convert(body, 0);
  return { dot, isWhole: valuesLeft >= 0 };
}
