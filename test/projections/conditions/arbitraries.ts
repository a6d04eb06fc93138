/** Random expression checks, each with the trees that its texts were printed from, and what can happen to their series. */

import * as fc from 'fast-check';
import type { Condition } from '../../../src/commands/config/config.ts';
import type { ExpressionCheck } from '../../../src/commands/config/expression-checks.ts';
import { expressionCheck } from '../../support/scenario-config.ts';
import type { Sketch, Tree } from './naive-check.ts';

const SERIES = ['a.x', 'a.y', 'b.x.1', 'b.x.2', 'b.y.1', 'c;k=x;n=1', 'c;k=y;n=1', 'd'];

interface Input {
  readonly pattern: string;
  /** Its group is the instance. */
  readonly matches: RegExp;
  readonly isMany?: boolean;
}

type Inputs = Readonly<Record<string, Input>>;

const SINGLE: Inputs = { series: { pattern: 'a.*', matches: /^(a\..)$/ } };

const CAPTURED: Inputs = {
  a: { pattern: 'a.<k>', matches: /^a\.(.)$/ },
  b: { pattern: 'b.<k>.*', matches: /^b\.(.)\..$/, isMany: true },
  c: { pattern: 'c;k=<k>;n=1', matches: /^c;k=(.);n=1$/ },
  d: { pattern: 'd', matches: /^d$/ },
  all: { pattern: 'a.*', matches: /^a\..$/, isMany: true },
};

const UNCAPTURED: Inputs = {
  x: { pattern: 'a.x', matches: /^a\.x$/ },
  many: { pattern: 'b.*.*', matches: /^b\./, isMany: true },
};

const AGGREGATES = ['avg', 'min', 'max', 'median', 'sum', 'count'] as const;
/** From the weakest to the strongest, as in C. */
const PRECEDENCE = ['||', '&&', '== !=', '< <= > >=', '+ -', '* /'].map((ops) => ops.split(' '));

const small = fc.integer({ min: -2, max: 6 });
const duration = fc.constantFrom(1_000, 2_000, 3_000, 5_000);
const rarely = <T>(value: fc.Arbitrary<T>, otherwise: T) =>
  fc.oneof({ arbitrary: fc.constant(otherwise), weight: 2 }, { arbitrary: value, weight: 1 });

/** `member` is the input that a function over series runs over. */
function trees(inputs: Inputs, depth: number, member?: string): fc.Arbitrary<Tree> {
  const names = Object.keys(inputs);
  const input = fc.constantFrom(
    ...names.filter((each) => each === member || !inputs[each]?.isMany),
  );
  const leaves = readsOf(input);
  if (depth === 0) return leaves;
  const of = trees(inputs, depth - 1, member);
  const right = fc.oneof(
    of,
    small.map((value): Tree => ({ is: 'number', value })),
  );
  const across = names
    .filter((each) => inputs[each]?.isMany)
    .map((each) => {
      const own = readsOf(fc.constant(each));
      const joined = binaries(own, trees(inputs, depth - 1, each));
      const held = fc.record({ is: fc.constant('held'), of: joined, ms: duration });
      return fc.record({
        is: fc.constant('across'),
        name: fc.constantFrom(...AGGREGATES),
        input: fc.constant(each),
        of: fc.oneof(own, joined, held),
      });
    });
  return fc.oneof(
    { arbitrary: leaves, weight: 3 },
    { arbitrary: binaries(of, right), weight: 3 },
    fc.record({ is: fc.constantFrom('!', 'negative'), of }),
    fc.record({ is: fc.constant('held'), of, ms: duration }),
    fc.record({ is: fc.constant('default'), of, value: small }),
    ...across.map((arbitrary) => ({ arbitrary, weight: 2 })),
  );
}

function readsOf(input: fc.Arbitrary<string>): fc.Arbitrary<Tree> {
  const name = fc.constantFrom(...AGGREGATES, 'rate', 'delta', 'missing');
  return fc.oneof(fc.record({ is: fc.constant('input'), input }), {
    arbitrary: fc.record({ is: fc.constant('window'), name, input, ms: duration }),
    weight: 2,
  });
}

function binaries(left: fc.Arbitrary<Tree>, right: fc.Arbitrary<Tree>): fc.Arbitrary<Tree> {
  const op = fc.constantFrom(...PRECEDENCE.flat());
  return fc.record({ is: fc.constant('binary'), op, left, right });
}

/** With only the parentheses that the precedence needs. */
function textOf(tree: Tree, weakest = 0): string {
  switch (tree.is) {
    case 'number':
      return String(tree.value);
    case 'input':
      return tree.input;
    case '!':
    case 'negative':
      return `${tree.is === '!' ? '!' : '-'}${textOf(tree.of, PRECEDENCE.length)}`;
    case 'binary': {
      const own = PRECEDENCE.findIndex((ops) => ops.includes(tree.op));
      const text = `${textOf(tree.left, own)} ${tree.op} ${textOf(tree.right, own + 1)}`;
      return own < weakest ? `(${text})` : text;
    }
    case 'window':
      return asItIs(tree.name, `${tree.name}(${tree.input}, ${tree.ms / 1_000}s)`);
    case 'held':
      return `held(${textOf(tree.of)}, ${tree.ms}ms)`;
    case 'across':
      return asItIs(tree.name, `${tree.name}(${textOf(tree.of)})`);
    case 'default':
      return `default(${textOf(tree.of)}, ${tree.value})`;
  }
}

/** Inside arithmetic, an incomplete total is used as it is. `point-times.test.ts` covers its comparisons. */
function asItIs(name: string, call: string): string {
  return ['sum', 'count', 'delta'].includes(name) ? `(${call} + 0)` : call;
}

const levels: fc.Arbitrary<ExpressionCheck['levels']> = fc
  .record({
    kind: fc.constantFrom('above', 'below', 'outside'),
    middle: fc.integer({ min: 0, max: 3 }),
    margin: rarely(fc.constant(1), 0),
    severities: rarely<readonly (string | null)[]>(fc.constant(['warning', 'critical']), [null]),
  })
  .map(({ kind, margin, middle, severities }) =>
    severities.map((severity, i) => {
      const distance = 2 * i + (kind === 'outside' ? 1.5 : 0);
      const low = middle - distance;
      const high = middle + distance;
      const recover = { recoverLow: low + margin, recoverHigh: high - margin };
      const threshold: Condition = { kind, low, high, ...recover, missingMs: 0 };
      return { severity, threshold };
    }),
  );

function sketchesOf(inputs: Inputs): fc.Arbitrary<Sketch> {
  const isNamed = inputs !== SINGLE;
  const counted = fc.constantFrom(
    { count: 1, readings: 2 },
    { count: 2, readings: 3 },
    { count: 3, readings: 32 },
  );
  return fc
    .record({
      value: fc.oneof(trees(inputs, 0), trees(inputs, 2), trees(inputs, 2)),
      when: rarely<Tree | null>(trees(inputs, 2), null),
      isWhenAlone: fc.boolean(),
      policy: fc.record({
        levels,
        forMs: rarely(duration, 0),
        among: isNamed ? fc.constant(null) : rarely<ExpressionCheck['among']>(counted, null),
        keepFiringMs: rarely(duration, 0),
        cooldownMs: rarely(duration, 0),
        staleAfterMs: fc.constantFrom(1_000, 3_000, 600_000),
        noData: fc.constantFrom('keep', 'resolve', 'fire'),
      }),
    })
    .map(({ isWhenAlone, policy, value, when }): Sketch => {
      const check: ExpressionCheck = {
        ...expressionCheck({ name: 'Random' }),
        ...policy,
        ...(policy.among === null ? {} : { forMs: 0 }),
        ...(isWhenAlone && when !== null ? { levels: [{ severity: null, threshold: null }] } : {}),
        inputs: Object.entries(inputs).map(([name, { pattern }]) => ({ name, pattern })),
        isNamed,
        value: textOf(value),
        when: when === null ? null : textOf(when),
      };
      const isOneInstance = inputs === UNCAPTURED;
      const feeds: Sketch['feeds'] = (series) =>
        Object.entries(inputs).flatMap(([name, { matches }]) => {
          const found = matches.exec(series);
          return found === null ? [] : [[name, found[1] ?? null] as const];
        });
      return { check, value, when, feeds, isOneInstance };
    })
    // An input without captures passes its readings on once a second, which only the times of a function over series show.
    .filter(({ value, when }) => /across|^(?!.*"d")/.test(JSON.stringify([value, when])))
    .filter(({ check }) => (`${check.value}${check.when}`.match(/\ds\)|ms\)/g) ?? []).length <= 8);
}

export const sketches: fc.Arbitrary<Sketch> = fc.oneof(
  { arbitrary: sketchesOf(SINGLE), weight: 3 },
  { arbitrary: sketchesOf(CAPTURED), weight: 2 },
  sketchesOf(UNCAPTURED),
);

export type Step =
  | { readonly is: 'readings'; readonly values: readonly (readonly [string, number])[] }
  | { readonly is: 'silence' | 'gap'; readonly ms: number }
  | { readonly is: 'forget'; readonly series: string }
  | { readonly is: 'snapshot' | 'other reload' };

const series = fc.constantFrom('a.x', ...SERIES);

export const steps: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 10,
    arbitrary: fc.record({
      is: fc.constant('readings'),
      values: fc.array(fc.tuple(series, small), { minLength: 1, maxLength: 6 }),
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      is: fc.constant('silence'),
      ms: fc.constantFrom(100, 300, 700, 1_000, 1_000, 2_000, 6_000),
    }),
  },
  fc.record({ is: fc.constant('gap'), ms: fc.constantFrom(1_100, 20_000) }),
  fc.record({ is: fc.constant('forget'), series }),
  fc.record({ is: fc.constantFrom('snapshot', 'other reload') }),
);
