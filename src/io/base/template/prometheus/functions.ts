/**
 * The template functions for Prometheus rule files. They include the functions of checks, and add the functions that
 * need a rule evaluation, such as `query`. Source: Prometheus 3, template/template.go. Pure: the caller supplies the
 * results of queries.
 */

import { byCodePoint, labelPairs, type Labels } from '#commands/labels.ts';
import { floatText } from '../floats.ts';
import { mapOf, numberOf, stringFunction } from '../functions/functions.ts';
import { RULE_FUNCTIONS } from '../functions/rule-functions.ts';
import type { FunctionSet } from '../operands.ts';
import { escapeQuery } from '../quoting.ts';
import { duration } from '../time.ts';
import { ANY_MAP, STRING_MAP, typeName } from '../types.ts';
import {
  GoList,
  GoStruct,
  textArgument,
  type GoFunction,
  type GoListType,
  type GoMap,
  type GoRun,
  type GoStructType,
  type GoValue,
  type RenderContext,
} from '../values.ts';
import { VMALERT_FUNCTIONS } from './vmalert.ts';

/** One sample of an instant query. */
export interface Sample {
  readonly labels: Labels;
  /** The value of the sample, or 0 if the sample is a histogram. */
  readonly value: number;
  readonly histogram?: Histogram;
}

export interface Histogram {
  readonly count: number;
  readonly sum: number;
  /** The buckets, each formatted as Prometheus prints it, such as `(0.5,1]:2`. */
  readonly buckets: readonly string[];
}

/** The samples that a query returned, or its error message. */
export type QueryAnswer = GoList | string;

/** The context of a rule evaluation, which the functions in this file read. */
export interface EvaluationContext extends RenderContext {
  readonly externalUrl: string;
  readonly query: (text: string) => QueryAnswer;
}

const SAMPLES: GoListType = { name: 'template.queryResult', methods: new Map(), element: 'struct' };
const SAMPLE: GoStructType = {
  name: '*template.sample',
  methods: new Map(),
  fields: ['Labels', 'Value'],
};

export function answerOf(samples: readonly Sample[]): GoList {
  const items = samples.map(
    (each) => new GoStruct(SAMPLE, { Labels: labelMap(each.labels), Value: valueOf(each) }),
  );
  return new GoList(SAMPLES, items);
}

export function labelMap(labels: Labels): GoMap {
  return mapOf(STRING_MAP, [...labelPairs(labels)]);
}

export function valueOf({ histogram, value }: Sample): GoValue {
  if (histogram === undefined) return value;
  const { buckets, count, sum } = histogram;
  const parts = [`count:${floatText(count, 'g')}`, `sum:${floatText(sum, 'g')}`, ...buckets];
  const type: GoStructType = {
    name: '*histogram.FloatHistogram',
    methods: new Map(),
    fields: ['Count', 'Sum'],
    text: () => `{${parts.join(', ')}}`,
  };
  return new GoStruct(type, { Count: count, Sum: sum });
}

/** Returns the path of the Prometheus page that shows a query as a graph or as a table. */
export function queryLink(expression: string, tab: 'graph' | 'table'): string {
  return `/graph?g0.expr=${escapeQuery(expression)}&g0.tab=${tab === 'graph' ? 0 : 1}`;
}

export const PROMETHEUS_FUNCTIONS: FunctionSet = new Map<string, GoFunction>([
  ...RULE_FUNCTIONS,
  ...VMALERT_FUNCTIONS,
  ['query', { parameters: ['string'], call: runQuery }],
  ['first', { parameters: ['any'], call: ([samples]) => firstOf(samplesIn(samples)) }],
  [
    'label',
    { parameters: ['string', 'any'], call: ([name, of]) => labelOf(of, textArgument(name)) },
  ],
  ['value', { parameters: ['any'], call: ([of]) => sampleIn(of).fields['Value'] ?? null }],
  ['strvalue', { parameters: ['any'], call: ([of]) => labelOf(of, '__value__') }],
  ['sortByLabel', { parameters: ['string', 'any'], call: sortedByLabel }],
  ['graphLink', stringFunction((text) => queryLink(text, 'graph'))],
  ['tableLink', stringFunction((text) => queryLink(text, 'table'))],
  [
    'args',
    {
      parameters: [],
      rest: 'any',
      call: (values) =>
        mapOf(
          ANY_MAP,
          values.map((value, i) => [`arg${i}`, value]),
        ),
    },
  ],
  ['toDuration', { parameters: ['any'], call: ([value = null]) => durationOf(numberOf(value)) }],
  ['now', { parameters: [], call: (_, run) => run.context.nowMs / 1_000 }],
  ['externalURL', { parameters: [], call: (_, run) => contextOf(run).externalUrl }],
  [
    'pathPrefix',
    { parameters: [], call: (_, run) => contextOf(run).externalUrl.replace(/^\w+:\/\/[^/]*/, '') },
  ],
]);

/**
 * Returns the context of the evaluation. The cast is safe: these functions only run with an `EvaluationContext`, and a
 * run keeps all fields of its context.
 */
function contextOf({ context }: GoRun): EvaluationContext {
  return context as EvaluationContext;
}

function runQuery([text]: readonly GoValue[], run: GoRun): GoValue {
  const answer = contextOf(run).query(textArgument(text));
  if (typeof answer === 'string') throw new Error(answer);
  return answer;
}

function firstOf([first]: readonly GoValue[]): GoValue {
  if (first === undefined) throw new Error('first() called on vector with no elements');
  return first;
}

function labelOf(sample: GoValue | undefined, name: string): string {
  return textArgument((sampleIn(sample).fields['Labels'] as GoMap).entries[name]);
}

function sortedByLabel([label, samples]: readonly GoValue[], run: GoRun): GoValue {
  const name = textArgument(label);
  const items = samplesIn(samples);
  run.spend(items.length * (32 - Math.clz32(items.length)));
  const sorted = items.toSorted((a, b) => byCodePoint(labelOf(a, name), labelOf(b, name)));
  return new GoList(SAMPLES, sorted);
}

function samplesIn(value: GoValue = null): readonly GoValue[] {
  if (value instanceof GoList && value.type === SAMPLES) return value.items;
  throw new Error(`wrong type for value; expected ${SAMPLES.name}; got ${typeName(value)}`);
}

function sampleIn(value: GoValue = null): GoStruct {
  if (value instanceof GoStruct && value.type === SAMPLE) return value;
  throw new Error(`wrong type for value; expected ${SAMPLE.name}; got ${typeName(value)}`);
}

const INT64_MIN = -(1n << 63n);

/** Converts seconds to a duration. As in Go, a value that overflows `int64` becomes the smallest `int64`. */
function durationOf(seconds: number): GoValue {
  const nanoseconds = Math.trunc(seconds * 1e9);
  return duration(Math.abs(nanoseconds) < -INT64_MIN ? BigInt(nanoseconds) : INT64_MIN);
}
