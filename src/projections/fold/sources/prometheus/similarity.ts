/** Measures how similar a Prometheus rule after a reload is to a rule before it. */

import type { AlertingRule } from '#commands/config/rule-groups.ts';
import { labelPairs } from '#commands/labels.ts';
import type { ConfiguredRule } from './definitions.ts';

interface Query {
  /** The query without comments, and without white space outside of strings. */
  readonly text: string;
  /** `text` with every number replaced by 0, so that it does not change when a threshold does. */
  readonly shape: string;
  readonly words: ReadonlySet<string>;
  readonly numbers: readonly number[];
}

const STRING_OR_SPACE = /("(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|`[^`]*`?)|#.*|\s+/g;
const NUMBER = /(?<![\w.])\d+(?:\.\d+)?/g;
/** Words and numbers are compared only within this many leading characters of a query. */
const COMPARED_LENGTH_MAX = 2_048;

const queries = new WeakMap<AlertingRule, Query>();

export function queryOf({ rule }: ConfiguredRule): Query {
  const known = queries.get(rule);
  if (known !== undefined) return known;
  const text = rule.expr.replace(STRING_OR_SPACE, '$1');
  const compared = rule.expr.slice(0, COMPARED_LENGTH_MAX);
  const query = {
    text,
    shape: text.replace(NUMBER, '0'),
    words: new Set(compared.replace(NUMBER, ' ').match(/\w+|[^\w\s]/g)),
    numbers: (compared.match(NUMBER) ?? []).map((digits) => Number(digits.slice(0, 32))),
  };
  queries.set(rule, query);
  return query;
}

/**
 * Returns the similarity of two rules as a list of scores, to be compared from first to last. A higher score means more
 * similar.
 */
export function similarityOf(last: ConfiguredRule, next: ConfiguredRule): readonly number[] {
  const before = queryOf(last);
  const after = queryOf(next);
  const labels = new Map(labelPairs(last.rule.labels));
  const distance = before.numbers.reduce(
    (sum, number, i) => sum + Math.abs(number - (after.numbers[i] ?? 0)),
    0,
  );
  const sharedWords = [...before.words].filter((word) => after.words.has(word)).length;
  return [
    [...labelPairs(next.rule.labels)].filter(([name, value]) => labels.get(name) === value).length,
    Number(last.rule.name === next.rule.name),
    Number(last.group.name === next.group.name),
    2 * sharedWords - before.words.size - after.words.size,
    -distance,
  ];
}

/** Compares two lists of scores, so that sorting puts the most similar pair first. */
export function bySimilarity(a: readonly number[], b: readonly number[]): number {
  return a.map((number, i) => (b[i] ?? 0) - number).find((difference) => difference !== 0) ?? 0;
}
