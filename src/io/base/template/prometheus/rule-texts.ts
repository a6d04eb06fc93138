/**
 * Expands the labels and annotations of a Prometheus rule for one sample, as Prometheus does.
 *
 * Expansion is pure. A template that fails never prevents an alert: the error message replaces the text. If a template
 * calls `query` and the result is not yet known, expansion stops; the caller then fetches the result and expands again.
 */

import type { Labels } from '#commands/labels.ts';
import type { Budget } from '../budget.ts';
import { TemplateError } from '../errors.ts';
import { programOf, renderProgram } from '../executor.ts';
import { TEMPLATE_LIMITS } from '../limits.ts';
import type { Source } from '../parse/ast.ts';
import { parseSource, type ParsedSource } from '../parse/parser.ts';
import { definitionsOf } from '../templates.ts';
import { GoStruct, type GoStructType, type GoValue, type Zones } from '../values.ts';
import { executionErrorText } from './error-text.ts';
import {
  labelMap,
  PROMETHEUS_FUNCTIONS,
  valueOf,
  type EvaluationContext,
  type QueryAnswer,
  type Sample,
} from './functions.ts';
import { readsVmalertData, VMALERT_VARIABLES } from './vmalert.ts';

/** The inputs that all templates of one rule share during one evaluation. */
export interface Expansion {
  readonly nowMs: number;
  readonly zones: Zones;
  readonly externalUrl: string;
  /** The results fetched so far, keyed by the text of the query. */
  readonly answers: ReadonlyMap<string, QueryAnswer>;
  /**
   * Returns when the rule's alert with this fingerprint became active, on the wall clock. Returns undefined for a new
   * alert.
   */
  readonly activeAtOf?: (fingerprint: string) => number | undefined;
}

/** The expanded string, or the query whose result is needed before the template can be expanded. */
export type Expanded = string | { readonly query: string };

/** Expands one label or annotation. All templates of one alert share `budget`. */
export type RuleText = (data: GoStruct, expansion: Expansion, budget: Budget) => Expanded;

const DATA: GoStructType = {
  name: 'struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }',
  methods: new Map(),
  fields: ['Labels', 'ExternalLabels', 'ExternalURL', 'Value'],
};

/** Returns a function that builds the template data for one sample of a query result. */
export function sampleData(externalLabels: Labels, url: string): (sample: Sample) => GoStruct {
  const external = labelMap(externalLabels);
  return (sample) =>
    new GoStruct(DATA, {
      Labels: labelMap(sample.labels),
      ExternalLabels: external,
      ExternalURL: url,
      Value: valueOf(sample),
    });
}

/** Returns a copy of `data` with `fields` added. */
export function withFields(data: GoStruct, fields: Readonly<Record<string, GoValue>>): GoStruct {
  const all = { ...data.fields, ...fields };
  return new GoStruct({ ...DATA, fields: Object.keys(all) }, all);
}

/**
 * The declarations that precede each template. They have the same length as in Prometheus, so that error messages have
 * the same column numbers.
 */
const VARIABLES =
  '{{$labels := .Labels}}{{$externalLabels := .ExternalLabels}}{{$externalURL := .ExternalURL}}{{$value := .Value}}';

function variablesFor(text: string): string {
  return readsVmalertData(text) ? VARIABLES + VMALERT_VARIABLES : VARIABLES;
}

/**
 * Returns null if `text` is a valid template. Otherwise returns the reason, and the part of `text` before the error.
 */
export function ruleTextErrorOf(
  text: string,
): { readonly reason: string; readonly before: string } | null {
  if (!text.includes('{{')) return null;
  const parsed = parseRuleText({ name: 'the text', text: variablesFor(text) + text });
  if (!(parsed instanceof TemplateError)) return null;
  const before = text.slice(0, Math.max(0, parsed.offset - variablesFor(text).length));
  return { reason: parsed.reason, before };
}

/** Compiles one label or annotation of the Prometheus rule named `alert`. */
export function ruleText(alert: string, text: string): RuleText {
  if (!text.includes('{{')) return () => text;
  const source = { name: `__alert_${alert}`, text: variablesFor(text) + text };
  const { name } = source;
  const parsed = parseRuleText(source);
  if (parsed instanceof TemplateError) {
    const why = `template: ${name}:${parsed.position.line}: ${parsed.reason}`;
    return () => `<error expanding template: error parsing template ${name}: ${why}>`;
  }
  const program = programOf(parsed.main, PROMETHEUS_FUNCTIONS);
  const defined = [...definitionsOf(source, parsed).values()];
  const own = new Map(
    defined.map((each) => [each.name, programOf(each.body, PROMETHEUS_FUNCTIONS)]),
  );
  const nodes = [...parsed.main, ...defined.flatMap(({ body }) => body)];
  return (data, { answers, externalUrl, nowMs, zones }, budget) => {
    const unknown: string[] = [];
    const query = (asked: string): QueryAnswer => {
      const answer = answers.get(asked);
      if (answer !== undefined) return answer;
      if (answers.size >= TEMPLATE_LIMITS.ruleQueries) return TOO_MANY_QUERIES;
      unknown.push(asked);
      return 'not answered yet';
    };
    try {
      return budget.spendOn(text, TEMPLATE_LIMITS.ruleSteps, (allowance) => {
        const context: EvaluationContext = { allowance, externalUrl, nowMs, query, zones };
        return renderProgram(program, { source, offset: 0 }, data, context, (called) =>
          own.get(called),
        );
      });
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      if (unknown[0] !== undefined) return { query: unknown[0] };
      const why = executionErrorText(error, source, nodes);
      return `<error expanding template: error executing template ${name}: ${why}>`;
    }
  };
}

const TOO_MANY_QUERIES = `the templates of one rule can make ${TEMPLATE_LIMITS.ruleQueries} different queries in an evaluation`;

function parseRuleText(source: Source): ParsedSource | TemplateError {
  try {
    const parsed = parseSource(source, {
      hasFunction: (name) => PROMETHEUS_FUNCTIONS.has(name) || name === 'and' || name === 'or',
      hintFor: () => '',
    });
    definitionsOf(source, parsed);
    return parsed;
  } catch (error) {
    if (error instanceof TemplateError) return error;
    throw error;
  }
}
