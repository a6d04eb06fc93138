/**
 * Parses the expressions of checks: numbers, inputs, the operators of C, and functions.
 *
 * Parsing takes bounded time and stack depth for any string, and every error carries its position.
 */

/** The functions over time that accept any expression. The other functions over time accept only an input. */
const OVER_EXPRESSIONS = ['avg', 'min', 'max', 'median'] as const;
export const AGGREGATIONS = [...OVER_EXPRESSIONS, 'sum', 'count'] as const;
export const WINDOW_FUNCTIONS = [...AGGREGATIONS, 'rate', 'delta'] as const;

export type WindowFunction = (typeof WINDOW_FUNCTIONS)[number];
export type Aggregation = (typeof AGGREGATIONS)[number];

/** Ordered from the lowest precedence to the highest. `<=` precedes `<`, so that the longer operator is tried first. */
const OPERATORS = [
  ['||'],
  ['&&'],
  ['==', '!='],
  ['<=', '>=', '<', '>'],
  ['+', '-'],
  ['*', '/'],
] as const;

export type Operator = (typeof OPERATORS)[number][number];

export interface InputName {
  readonly kind: 'input';
  readonly name: string;
  readonly position: number;
}

/** `position` is the offset in the source string. */
export type Expression = { readonly position: number } & (
  | InputName
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'not' | 'negate' | 'abs'; readonly of: Expression }
  | {
      readonly kind: 'binary';
      readonly operator: Operator;
      readonly left: Expression;
      readonly right: Expression;
    }
  | {
      readonly kind: 'window';
      readonly name: WindowFunction;
      readonly of: Expression;
      readonly ms: number;
      /** Present in a `percentile`, whose `name` is `median`. */
      readonly percent?: number;
    }
  | { readonly kind: 'missing'; readonly of: InputName; readonly ms: number }
  | { readonly kind: 'held'; readonly of: Expression; readonly ms: number }
  | {
      readonly kind: 'aggregate';
      readonly name: Aggregation;
      readonly of: Expression;
      readonly percent?: number;
    }
  | { readonly kind: 'default'; readonly of: Expression; readonly value: number }
);

/** An error in an expression or a pattern, with its offset in the source string. */
export class Mistake extends Error {
  readonly position: number;
  readonly hint: string | undefined;

  constructor(message: string, position: number, hint?: string) {
    super(message);
    this.position = position;
    this.hint = hint;
  }
}

/** The most functions over time in all expressions of one check. */
export const TIME_FUNCTIONS_MAX = 8;

const DEPTH_MAX = 32;
const DAY_MS = 86_400_000;
const WINDOW_MS_MAX = DAY_MS;
const DURATION_MS_MAX = 365 * DAY_MS;

const NAME = /[A-Za-z_]\w*/y;
const NUMBER = /(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/y;
const WORD = /[\w.]+/y;
const SPACE = /\s*/y;
const DURATION = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;
const UNITS_MS = [365 * DAY_MS, 7 * DAY_MS, DAY_MS, 3_600_000, 60_000, 1_000, 1];

/** Hints for tokens that people type out of habit from other languages. */
const HABITS: Readonly<Record<string, string>> = {
  and: 'write &&',
  or: 'write ||',
  AND: 'write &&',
  OR: 'write ||',
  unless: 'write && !(…)',
  '&': 'write &&',
  '|': 'write ||',
  '=': 'write ==',
  '%': 'for 5%, write 5 if the series is in percent, or 0.05 if the value is a ratio',
  '[': 'a window is the second argument of its function, as in avg(NAME, 5m)',
  '.': 'patterns stand under series; an expression uses their names',
};

/**
 * Hints for habits of several characters. Each has a pattern for the text before the error and a pattern for the text
 * from the error on. These hints take priority over {@link HABITS}.
 */
const LONG_HABITS: readonly (readonly [before: RegExp, from: RegExp, hint: string])[] = [
  [/$/, /^=>/, 'write >='],
  [/$/, /^=</, 'write <='],
  [/$/, /^[=!]~/, 'an expression compares numbers; choose series by their pattern under series'],
  [/<$/, /^>/, 'write != in place of <>'],
  [/[=!]=$/, /^=/, 'remove the last ='],
  [/[<>!=] $/, /^=/, 'remove the space before ='],
  [/\d$/, /^,\d/, 'write a decimal point, and no separator of thousands'],
  [/\bnot $/i, /^/, 'write ! in place of not, and put the whole expression in quotes'],
];

/** Throws a {@link Mistake} if the expression is invalid. */
export function parseExpression(text: string): Expression {
  return new Parser(text).parse();
}

class Parser {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Expression {
    const expression = this.#binary(0);
    if (this.#skip() < this.#text.length) throw this.#unexpected('an operator');
    return expression;
  }

  #binary(level: number): Expression {
    const operators: readonly Operator[] | undefined = OPERATORS[level];
    if (operators === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    for (;;) {
      const position = this.#skip();
      const operator = operators.find((each) => this.#takes(each));
      if (operator === undefined) return left;
      left = { kind: 'binary', operator, left, right: this.#binary(level + 1), position };
    }
  }

  #unary(): Expression {
    const position = this.#skip();
    if (++this.#depth > DEPTH_MAX) throw new Mistake(`is nested over ${DEPTH_MAX} deep`, position);
    let result: Expression;
    if (this.#takes('!')) result = { kind: 'not', of: this.#unary(), position };
    else if (this.#takes('-')) result = { kind: 'negate', of: this.#unary(), position };
    else result = this.#takes('+') ? this.#unary() : this.#primary(position);
    this.#depth--;
    return result;
  }

  #primary(position: number): Expression {
    if (this.#takes('(')) {
      const inner = this.#binary(0);
      this.#expect(')');
      return inner;
    }
    const digits = this.#match(NUMBER);
    if (digits !== null) return { kind: 'number', value: this.#number(digits, position), position };
    const name = this.#match(NAME);
    if (name === null) throw this.#unexpected('a number, an input or a function');
    if (!this.#takes('(')) return { kind: 'input', name, position };
    const call = this.#call(name, position);
    this.#expect(')');
    return call;
  }

  #number(digits: string, position: number): number {
    const suffix = this.#match(WORD);
    if (suffix !== null) {
      const hint = DURATION.test(digits + suffix)
        ? 'write a bare number in the unit of the series; a duration can only be the last argument of a function over time'
        : 'write the number in full, without a unit or a separator: 10k is 10000';
      throw new Mistake(`${digits}${suffix} is not a number`, position, hint);
    }
    if (!Number.isFinite(Number(digits))) throw new Mistake(`${digits} is too large`, position);
    return Number(digits);
  }

  #call(name: string, position: number): Expression {
    if (name === 'percentile') return this.#percentile(position);
    const window = WINDOW_FUNCTIONS.find((each) => each === name);
    if (window === undefined && !['missing', 'held', 'default', 'abs'].includes(name)) {
      const hint = /^not$/i.test(name)
        ? 'write ! in place of not, and put the whole expression in quotes'
        : `the functions are ${WINDOW_FUNCTIONS.join(', ')}, percentile, missing, held, default and abs`;
      throw new Mistake(`${name} is not a function`, position, hint);
    }
    const of = this.#binary(0);
    if (name === 'abs') return { kind: 'abs', of, position };
    const aggregation = AGGREGATIONS.find((each) => each === name);
    if (aggregation === undefined) {
      this.#expect(',', `write ${name}(…, ${name === 'default' ? '0' : '5m'})`);
    } else if (!this.#takes(',')) {
      return { kind: 'aggregate', name: aggregation, of, position };
    }
    if (name === 'default') return { kind: 'default', of, value: this.#constant(), position };
    if (name === 'held') return { kind: 'held', of, ms: this.#duration(DURATION_MS_MAX), position };
    if (
      window !== undefined &&
      (of.kind === 'input' || OVER_EXPRESSIONS.some((each) => each === name))
    )
      return { kind: 'window', name: window, of, ms: this.#duration(WINDOW_MS_MAX), position };
    if (of.kind === 'input')
      return { kind: 'missing', of, ms: this.#duration(DURATION_MS_MAX), position };
    const hint = `apply it to each input, as in ${name}(a, 5m)`;
    throw new Mistake(`${name} over time takes an input, not an expression`, position, hint);
  }

  #percentile(position: number): Expression {
    const hint = 'write percentile(…, 95) over series, or percentile(…, 95, 5m) over time';
    const of = this.#binary(0);
    this.#expect(',', hint);
    const at = this.#skip();
    const percent = Number(this.#match(WORD) ?? NaN);
    if (!(percent > 0 && percent <= 100))
      throw new Mistake(
        'the second argument of percentile must be above 0 and at most 100',
        at,
        hint,
      );
    if (!this.#takes(',')) return { kind: 'aggregate', name: 'median', percent, of, position };
    const ms = this.#duration(WINDOW_MS_MAX);
    return { kind: 'window', name: 'median', percent, of, ms, position };
  }

  #constant(): number {
    const given = this.#unary();
    if (given.kind === 'number') return given.value;
    if (given.kind === 'negate' && given.of.kind === 'number') return 0 - given.of.value;
    throw new Mistake('the second argument of default must be a number', given.position);
  }

  #duration(msMax: number): number {
    const position = this.#skip();
    const word = this.#match(WORD);
    if (word === null) throw this.#unexpected('a duration such as 5m');
    const counts = DURATION.exec(word)?.slice(1);
    if (counts === undefined) {
      const hint = /^\d/.test(word)
        ? 'write for example 30s or 1h30m'
        : 'the second argument is a time such as 5m; to test two inputs, write a > 5 || b > 5';
      throw new Mistake(`${word} is not a duration`, position, hint);
    }
    const ms = UNITS_MS.reduce((sum, unit, i) => sum + unit * Number(counts[i] ?? 0), 0);
    if (ms >= 1_000 && ms <= msMax) return ms;
    throw new Mistake(`${word} is out of range`, position, `write 1s to ${msMax / DAY_MS}d`);
  }

  #expect(token: string, hint?: string): void {
    if (!this.#takes(token)) throw this.#unexpected(`"${token}"`, hint);
  }

  #unexpected(expected: string, hint?: string): Mistake {
    const position = this.#skip();
    const found = this.#match(NAME) ?? this.#match(NUMBER) ?? this.#match(/./suy);
    if (found === null) return new Mistake(`expected ${expected} at the end`, position, hint);
    const before = this.#text.slice(0, position);
    const from = this.#text.slice(position);
    const long = LONG_HABITS.find((each) => each[0].test(before) && each[1].test(from));
    const habit = long?.[2] ?? (Object.hasOwn(HABITS, found) ? HABITS[found] : hint);
    return new Mistake(`expected ${expected}, found "${found}"`, position, habit);
  }

  #takes(token: string): boolean {
    if (!this.#text.startsWith(token, this.#skip())) return false;
    this.#at += token.length;
    return true;
  }

  /** Skips white space, and returns the position after it. */
  #skip(): number {
    this.#match(SPACE);
    return this.#at;
  }

  #match(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? null;
    this.#at += found?.length ?? 0;
    return found;
  }
}
