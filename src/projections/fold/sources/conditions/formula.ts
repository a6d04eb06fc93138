/**
 * Compiles the inputs and expressions of a check into a formula that can be evaluated.
 *
 * The configuration reader and the fold use this same compiler, so the fold can evaluate everything that the reader
 * accepts.
 */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { withExclusions } from '#state/match/exclusions.ts';
import { POINTS_MAX, pointsMaxOf } from '../windows/layout.ts';
import type { Retention } from '../windows/point.ts';
import type { Window } from '../windows/samples.ts';
import {
  Mistake,
  parseExpression,
  TIME_FUNCTIONS_MAX,
  type Aggregation,
  type Expression,
  type InputName,
  type Operator,
} from './expression.ts';
import { namedPattern, singlePattern, type InputPattern } from './input-patterns.ts';

/**
 * A node of a compiled expression. `input` and `slot` are indexes. `overSteps` is a window over an expression, which
 * has one point for each step. `isTotal` is set for `sum` and `count`, which grow with the number of series.
 */
export type Term =
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'input'; readonly input: number }
  | { readonly kind: 'not' | 'negate' | 'abs'; readonly of: Term }
  | {
      readonly kind: 'binary';
      readonly operator: Operator;
      readonly left: Term;
      readonly right: Term;
    }
  | { readonly kind: 'window'; readonly input: number; readonly window: Window }
  | {
      readonly kind: 'overSteps';
      readonly slot: number;
      readonly of: Term;
      readonly window: Window;
    }
  | { readonly kind: 'missing'; readonly input: number; readonly ms: number }
  | { readonly kind: 'held'; readonly slot: number; readonly of: Term; readonly ms: number }
  | { readonly kind: 'aggregate'; readonly slot: number; readonly isTotal: boolean }
  | { readonly kind: 'default'; readonly of: Term; readonly value: number };

/** A function over series, such as `sum(cpu)`. */
export interface Aggregate {
  readonly name: Aggregation;
  /** Present in a `percentile`, whose `name` is `median`. */
  readonly percent?: number;
  /** The index of the input whose series the function combines. */
  readonly input: number;
  readonly of: Term;
  /** Whether the result is the same for all instances of the check. */
  readonly isShared: boolean;
}

export interface Input extends InputPattern, Retention {
  readonly name: string;
}

export interface Formula {
  readonly inputs: readonly Input[];
  /** The sorted names of the captures. */
  readonly captures: readonly string[];
  readonly value: Term;
  readonly when: Term | null;
  /** The functions over series. An inner function comes before the function that contains it. */
  readonly aggregates: readonly Aggregate[];
  readonly usesMissing: boolean;
  /** The number of `held` calls. */
  readonly holds: number;
  /** The number of windows over expressions. */
  readonly stepWindows: number;
  /** The most points that the windows over expressions keep together, in one instance. */
  readonly stepPoints: number;
  /**
   * Reducer version 9 only: whether every step of the named inputs must be evaluated, because `N of M` or a window over an expression counts
   * steps.
   */
  readonly countsSteps: boolean;
  /**
   * The longest window, the longest `missing`, and the longest function over time of any kind. Each is 0 if there is
   * none.
   */
  readonly windowMs: number;
  readonly missingMs: number;
  readonly longestMs: number;
  /** The shortest window, or Infinity if there is none. */
  readonly shortestWindowMs: number;
  /** The cost of an evaluation for each series, counted in visited rows. */
  readonly cost: number;
  /** The names of the inputs that no expression reads. */
  readonly unused: readonly string[];
}

export type FormulaSource = Pick<
  ExpressionCheck,
  'exclude' | 'inputs' | 'isNamed' | 'value' | 'when'
> &
  Partial<Pick<ExpressionCheck, 'among'>>;

/** The part of a check that has an error: the key `value`, the key `when`, or the index of an input. */
export type FormulaPart = 'value' | 'when' | number;

export type CompiledFormula =
  | { readonly ok: true; readonly formula: Formula }
  | { readonly ok: false; readonly part: FormulaPart; readonly mistake: Mistake };

const TERMS_PER_ROW = 32;

export function compileFormula(source: FormulaSource): CompiledFormula {
  const compiler = new Compiler(source);
  try {
    return { ok: true, formula: compiler.compile() };
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    return { ok: false, part: compiler.part, mistake: error };
  }
}

export function isNumber(term: Term): boolean {
  return term.kind === 'number' || (term.kind === 'negate' && term.of.kind === 'number');
}

/** The inputs that the argument of a function over series reads, not counting nested functions over series. */
interface Reads {
  readonly inputs: Set<number>;
  isShared: boolean;
}

class Compiler {
  part: FormulaPart = 0;
  readonly #source: FormulaSource;
  readonly #inputs: (InputPattern & {
    readonly name: string;
    readonly windows: Window[];
    keepMs: number;
  })[] = [];
  readonly #aggregates: Aggregate[] = [];
  readonly #used = new Set<number>();
  #timeFunctions = 0;
  #missingMs = 0;
  #holds = 0;
  #longestMs = 0;
  #shortestWindowMs = Infinity;
  #terms = 0;
  #stepWindows = 0;
  #stepPoints = 0;
  /** The points that the windows may hold beyond the points of short windows. Each evaluation reads them all. */
  #longPoints = 0;
  /** The total duration of the windows over expressions that enclose the term being compiled. */
  #enclosingMs = 0;

  constructor(source: FormulaSource) {
    this.#source = source;
  }

  compile(): Formula {
    const { among = null, exclude, inputs, isNamed } = this.#source;
    for (const [i, { name, pattern }] of inputs.entries()) {
      this.part = i;
      const input = (isNamed ? namedPattern : singlePattern)(pattern);
      this.#inputs.push({
        ...input,
        glob: withExclusions(input.glob, exclude),
        name,
        windows: [],
        keepMs: 0,
      });
    }
    const captures = this.#commonCaptures();
    const value = this.#expression('value') ?? this.#defaultValue();
    const when = this.#expression('when');
    const countsSteps = isNamed && (among !== null || this.#stepWindows > 0);
    const combinesSeries = inputs.length > 1 || this.#inputs.some((each) => each.hasWildcards);
    return {
      inputs: this.#inputs.map((each) => ({ ...each, isStepped: countsSteps || combinesSeries })),
      stepWindows: this.#stepWindows,
      stepPoints: this.#stepPoints,
      countsSteps,
      captures,
      value,
      when,
      aggregates: this.#aggregates,
      usesMissing: this.#missingMs > 0,
      missingMs: this.#missingMs,
      holds: this.#holds,
      windowMs: Math.max(0, ...this.#inputs.map(({ keepMs }) => keepMs)),
      longestMs: this.#longestMs,
      shortestWindowMs: this.#shortestWindowMs,
      cost: 1 + Math.floor(this.#terms / TERMS_PER_ROW + this.#longPoints / POINTS_MAX),
      unused: this.#inputs.filter((_, i) => !this.#used.has(i)).map(({ name }) => name),
    };
  }

  #commonCaptures(): readonly string[] {
    const lists = this.#inputs.map(({ captures }) => captures.map(({ name }) => name));
    const all = [...new Set(lists.flat())].sort();
    const longest = lists.reduce((most, own) => (own.length > most.length ? own : most), []);
    const absent = all.find((name) => !longest.includes(name));
    if (absent !== undefined) {
      this.part = lists.indexOf(longest);
      const hint =
        'one input must have all captures of its check; the others may have some or none';
      throw new Mistake(`lacks <${absent}>`, 0, hint);
    }
    return all;
  }

  #defaultValue(): Term {
    const [only, second] = this.#inputs;
    if (second !== undefined || only?.hasWildcards !== false) return { kind: 'number', value: 1 };
    this.#used.add(0);
    return { kind: 'input', input: 0 };
  }

  #expression(part: 'value' | 'when'): Term | null {
    this.part = part;
    const text = this.#source[part];
    return text === null ? null : this.#term(parseExpression(text), null);
  }

  #term(node: Expression, reads: Reads | null): Term {
    this.#terms++;
    switch (node.kind) {
      case 'number':
        return { kind: 'number', value: node.value };
      case 'input':
        return { kind: 'input', input: this.#input(node, reads) };
      case 'not':
      case 'negate':
      case 'abs':
        return { kind: node.kind, of: this.#term(node.of, reads) };
      case 'binary': {
        const left = this.#term(node.left, reads);
        return {
          kind: 'binary',
          operator: node.operator,
          left,
          right: this.#term(node.right, reads),
        };
      }
      case 'window': {
        this.#shortestWindowMs = Math.min(this.#shortestWindowMs, node.ms);
        this.#countTimeFunction(node);
        this.#longPoints += pointsMaxOf([node]) - POINTS_MAX;
        if (node.of.kind !== 'input') return this.#overSteps(node, reads);
        const input = this.#input(node.of, reads, node.ms);
        return { kind: 'window', input, window: this.#window(input, node) };
      }
      case 'missing':
        this.#countTimeFunction(node);
        this.#missingMs = Math.max(this.#missingMs, node.ms);
        if (reads !== null) reads.isShared = false;
        return { kind: 'missing', input: this.#input(node.of, reads), ms: node.ms };
      case 'held': {
        const slot = this.#countTimeFunction(node);
        this.#holds++;
        if (reads !== null) reads.isShared = false;
        return { kind: 'held', slot, of: this.#term(node.of, reads), ms: node.ms };
      }
      case 'aggregate':
        return this.#aggregate(node, reads);
      case 'default':
        return { kind: 'default', of: this.#term(node.of, reads), value: node.value };
    }
  }

  #input({ name, position }: InputName, reads: Reads | null, windowMs = 0): number {
    const index = this.#inputs.findIndex((each) => each.name === name);
    const input = this.#inputs[index];
    if (input === undefined) {
      const names = this.#inputs.map((each) => each.name).join(', ');
      throw new Mistake(`${name} is not an input`, position, `this check has: ${names}`);
    }
    if (input.hasWildcards && reads === null) {
      const where = this.#enclosingMs === 0 ? '' : ' inside the function over time';
      const hint = `combine them${where}, as in sum(${name}), or write a <capture> for each wildcard`;
      throw new Mistake(`${name} matches several series`, position, hint);
    }
    this.#used.add(index);
    input.keepMs = Math.max(input.keepMs, this.#enclosingMs + windowMs);
    reads?.inputs.add(index);
    if (reads !== null && input.captures.length > 0) reads.isShared = false;
    return index;
  }

  #window(input: number, { ms, name, percent }: Omit<Window, 'slot'>): Window {
    const windows = this.#inputs[input]?.windows ?? [];
    const known = windows.find(
      (each) => each.name === name && each.ms === ms && each.percent === percent,
    );
    if (known !== undefined) return known;
    const window = { name, ms, slot: windows.length, ...(percent && { percent }) };
    windows.push(window);
    return window;
  }

  /** Compiles a window over an expression. It has one value for each instance, even inside a function over series. */
  #overSteps(node: Expression & { readonly kind: 'window' }, reads: Reads | null): Term {
    const { ms, name, percent } = node;
    if (reads !== null) reads.isShared = false;
    this.#enclosingMs += ms;
    const of = this.#term(node.of, null);
    this.#enclosingMs -= ms;
    const window = { name, ms, slot: 0, ...(percent && { percent }) };
    this.#stepPoints += pointsMaxOf([window]);
    return { kind: 'overSteps', slot: this.#stepWindows++, of, window };
  }

  #aggregate(node: Expression & { readonly kind: 'aggregate' }, outer: Reads | null): Term {
    const { name, percent, position } = node;
    const written = percent === undefined ? name : 'percentile';
    const reads: Reads = { inputs: new Set(), isShared: true };
    const of = this.#term(node.of, reads);
    const [first] = reads.inputs;
    const [input = first, second] = [...reads.inputs].filter((i) => this.#inputs[i]?.hasWildcards);
    if (input === undefined) {
      throw new Mistake(
        `${written} has no series to run over`,
        position,
        'name an input inside it',
      );
    }
    if (second !== undefined) {
      const hint = `write ${name}(a) and ${name}(b) apart, or pair the series with a <capture>`;
      throw new Mistake(`${written} has two inputs with wildcards`, position, hint);
    }
    if (outer !== null && !reads.isShared) outer.isShared = false;
    const slot =
      this.#aggregates.push({
        name,
        input,
        of,
        isShared: reads.isShared,
        ...(percent && { percent }),
      }) - 1;
    return { kind: 'aggregate', slot, isTotal: name === 'sum' || name === 'count' };
  }

  /** Counts a function over time towards the limit, and returns its index among these functions. */
  #countTimeFunction({ ms, position }: Expression & { readonly ms: number }): number {
    this.#longestMs = Math.max(this.#longestMs, ms);
    if (this.#timeFunctions < TIME_FUNCTIONS_MAX) return this.#timeFunctions++;
    const message = `a check has at most ${TIME_FUNCTIONS_MAX} functions over time`;
    throw new Mistake(message, position, 'split it into two checks');
  }
}
