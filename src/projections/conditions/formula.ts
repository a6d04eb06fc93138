/**
 * The inputs and expressions of a check, bound to one another and ready to be evaluated.
 *
 * Promise: the reader of the configuration and the fold use this one compiler, so the fold can evaluate whatever the
 * reader has accepted.
 */

import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import { excluding } from '../match/exclusions.ts';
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
import { offsetOfWindow } from '../windows/buckets.ts';
import type { Window } from '../windows/samples.ts';

/** `input` and `slot` are indexes. */
export type Term =
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'input'; readonly input: number }
  | { readonly kind: 'not' | 'negate'; readonly of: Term }
  | {
      readonly kind: 'binary';
      readonly operator: Operator;
      readonly left: Term;
      readonly right: Term;
    }
  | { readonly kind: 'window'; readonly input: number; readonly window: Window }
  | { readonly kind: 'missing'; readonly input: number; readonly ms: number }
  | { readonly kind: 'held'; readonly slot: number; readonly of: Term; readonly ms: number }
  | { readonly kind: 'aggregate'; readonly slot: number }
  | { readonly kind: 'default'; readonly of: Term; readonly value: number };

/** A function over series. */
export interface Aggregate {
  readonly name: Aggregation;
  /** The input over whose series it runs. */
  readonly input: number;
  readonly of: Term;
  /** Whether its result is the same for all instances. */
  readonly isShared: boolean;
}

export interface Input extends InputPattern {
  readonly name: string;
  readonly windows: readonly Window[];
}

export interface Formula {
  readonly inputs: readonly Input[];
  /** The sorted names of the captures. */
  readonly captures: readonly string[];
  readonly value: Term;
  readonly when: Term | null;
  /** Inner ones come before those that contain them. */
  readonly aggregates: readonly Aggregate[];
  readonly usesMissing: boolean;
  /** The number of its `held`. */
  readonly holds: number;
  /** The durations of its longest window, `missing`, and function over time of any kind; 0 without one. */
  readonly windowMs: number;
  readonly missingMs: number;
  readonly longestMs: number;
  /** An evaluation takes as long as so many visited rows, for each series. */
  readonly cost: number;
  /** The names of the inputs that no expression reads. */
  readonly unused: readonly string[];
}

export type FormulaSource = Pick<
  ExpressionCheck,
  'exclude' | 'inputs' | 'isNamed' | 'value' | 'when'
>;

/** The key of a check that has a mistake; an input is named by its index. */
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

/** What the argument of a function over series reads, without the functions over series inside it. */
interface Reads {
  readonly inputs: Set<number>;
  isShared: boolean;
}

class Compiler {
  part: FormulaPart = 0;
  readonly #source: FormulaSource;
  readonly #inputs: (Input & { readonly windows: Window[] })[] = [];
  readonly #aggregates: Aggregate[] = [];
  readonly #used = new Set<number>();
  #timeFunctions = 0;
  #missingMs = 0;
  #holds = 0;
  #longestMs = 0;
  #terms = 0;

  constructor(source: FormulaSource) {
    this.#source = source;
  }

  compile(): Formula {
    const { exclude, inputs, isNamed } = this.#source;
    for (const [i, { name, pattern }] of inputs.entries()) {
      this.part = i;
      const input = (isNamed ? namedPattern : singlePattern)(pattern);
      this.#inputs.push({
        ...input,
        glob: excluding(input.glob, exclude),
        name,
        windows: [],
      });
    }
    const captures = this.#commonCaptures();
    const value = this.#expression('value') ?? this.#defaultValue();
    const when = this.#expression('when');
    return {
      inputs: this.#inputs,
      captures,
      value,
      when,
      aggregates: this.#aggregates,
      usesMissing: this.#missingMs > 0,
      missingMs: this.#missingMs,
      holds: this.#holds,
      windowMs: Math.max(0, ...this.#inputs.flatMap(({ windows }) => windows.map(({ ms }) => ms))),
      longestMs: this.#longestMs,
      cost: 1 + Math.floor(this.#terms / TERMS_PER_ROW),
      unused: this.#inputs.filter((_, i) => !this.#used.has(i)).map(({ name }) => name),
    };
  }

  #commonCaptures(): readonly string[] {
    const lists = this.#inputs.map(({ captures }) => captures.map(({ name }) => name));
    const all = [...new Set(lists.flat())].sort();
    for (const [i, own] of lists.entries()) {
      const absent = all.find((name) => !own.includes(name));
      if (own.length === 0 || absent === undefined) continue;
      this.part = i;
      throw new Mistake(`lacks <${absent}>`, 0, 'an input has all captures of its check, or none');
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
        this.#countTimeFunction(node);
        const input = this.#input(node.of, reads);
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

  #input({ name, position }: InputName, reads: Reads | null): number {
    const index = this.#inputs.findIndex((each) => each.name === name);
    const input = this.#inputs[index];
    if (input === undefined) {
      const names = this.#inputs.map((each) => each.name).join(', ');
      throw new Mistake(`${name} is not an input`, position, `this check has: ${names}`);
    }
    if (input.hasWildcards && reads === null) {
      const hint = `combine them, as in sum(${name}), or write a <capture> for each wildcard`;
      throw new Mistake(`${name} matches several series`, position, hint);
    }
    this.#used.add(index);
    reads?.inputs.add(index);
    if (reads !== null && input.captures.length > 0) reads.isShared = false;
    return index;
  }

  #window(input: number, { name, ms }: Pick<Window, 'name' | 'ms'>): Window {
    const windows = this.#inputs[input]?.windows ?? [];
    const known = windows.find((each) => each.name === name && each.ms === ms);
    if (known !== undefined) return known;
    const window = { name, ms, offset: offsetOfWindow(windows.length) };
    windows.push(window);
    return window;
  }

  #aggregate(node: Expression & { readonly kind: 'aggregate' }, outer: Reads | null): Term {
    const { name, position } = node;
    const reads: Reads = { inputs: new Set(), isShared: true };
    const of = this.#term(node.of, reads);
    const [first] = reads.inputs;
    const [input = first, second] = [...reads.inputs].filter((i) => this.#inputs[i]?.hasWildcards);
    if (input === undefined) {
      throw new Mistake(`${name} has no series to run over`, position, 'name an input inside it');
    }
    if (second !== undefined) {
      const hint = `write ${name}(a) and ${name}(b) apart, or pair the series with a <capture>`;
      throw new Mistake(`${name} has two inputs with wildcards`, position, hint);
    }
    if (outer !== null && !reads.isShared) outer.isShared = false;
    const slot = this.#aggregates.push({ name, input, of, isShared: reads.isShared }) - 1;
    return { kind: 'aggregate', slot };
  }

  /** Returns how many came before it. */
  #countTimeFunction({ ms, position }: Expression & { readonly ms: number }): number {
    this.#longestMs = Math.max(this.#longestMs, ms);
    if (this.#timeFunctions < TIME_FUNCTIONS_MAX) return this.#timeFunctions++;
    const message = `a check has at most ${TIME_FUNCTIONS_MAX} functions over time`;
    throw new Mistake(message, position, 'split it into two checks');
  }
}
