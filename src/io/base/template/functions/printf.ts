/**
 * Implements Go's `fmt.Sprintf`, `Sprint` and `Sprintln`. As in Go, a missing argument, an extra argument or a bad
 * index prints a message in the result and does not throw. Pure.
 */

import { formatValue, NO_FLAGS, textOf, type Flags } from '../format.ts';
import { comparedKind, scalarOf, typeName } from '../types.ts';
import type { GoRun, GoValue } from '../values.ts';

/**
 * Go rejects a width or a precision above this if it comes from an argument. A number written in the format may have
 * one more digit.
 */
const NUMBER_MAX = 1_000_000;

/** Implements `Sprint`, which puts a space between two values only if neither is a string. */
export function sprint(values: readonly GoValue[], run: GoRun): string {
  let text = '';
  let wasString = true;
  for (const [i, value] of values.entries()) {
    const isString = comparedKind(value) === 'string';
    text += (i > 0 && !isString && !wasString ? ' ' : '') + textOf(value, run);
    wasString = isString;
  }
  return text;
}

export function sprintln(values: readonly GoValue[], run: GoRun): string {
  return `${values.map((value) => textOf(value, run)).join(' ')}\n`;
}

export function sprintf(format: string, values: readonly GoValue[], run: GoRun): string {
  return new Sprintf(format, values, run).text();
}

class Sprintf {
  readonly #format: string;
  readonly #values: readonly GoValue[];
  readonly #run: GoRun;
  #at = 0;
  /** The index of the value that the next verb formats. */
  #next = 0;
  #hasIndexes = false;
  #isIndexGood = true;
  /** Whether the last thing parsed was an argument index such as `[2]`. */
  #afterIndex = false;
  /** The error messages, such as `%!(BADWIDTH)`, for a bad width or precision of the current verb. */
  #faults = '';

  constructor(format: string, values: readonly GoValue[], run: GoRun) {
    this.#format = format;
    this.#values = values;
    this.#run = run;
  }

  text(): string {
    this.#run.spend(this.#format.length / 16);
    let text = '';
    while (this.#at < this.#format.length) {
      const percent = this.#format.indexOf('%', this.#at);
      const end = percent < 0 ? this.#format.length : percent;
      text += this.#format.slice(this.#at, end);
      this.#at = end + 1;
      if (percent >= 0) text += this.#directive();
      this.#run.spend(1);
    }
    return text + this.#extra();
  }

  /** Parses the directive after a percent sign, and returns its output. */
  #directive(): string {
    this.#isIndexGood = true;
    this.#afterIndex = false;
    this.#faults = '';
    const flags = this.#flags();
    const character = this.#format.codePointAt(this.#at);
    if (character === undefined) return `${this.#faults}%!(NOVERB)`;
    const verb = String.fromCodePoint(character);
    this.#at += verb.length;
    if (verb === '%') return `${this.#faults}%`;
    if (!this.#isIndexGood) return `${this.#faults}%!${verb}(BADINDEX)`;
    if (this.#next >= this.#values.length) return `${this.#faults}%!${verb}(MISSING)`;
    const value = this.#values[this.#next++] ?? null;
    return this.#faults + formatValue(value, verb, flags, this.#run);
  }

  #flags(): Flags {
    const signs = /[#0+\- ]*/y;
    signs.lastIndex = this.#at;
    const given = signs.exec(this.#format)?.[0] ?? '';
    this.#at += given.length;
    const flags = {
      plus: given.includes('+'),
      minus: given.includes('-'),
      sharp: given.includes('#'),
      space: given.includes(' '),
      zero: given.includes('0'),
    };
    this.#index();
    let width = this.#number('%!(BADWIDTH)');
    const precision = this.#precision();
    if (!this.#afterIndex) this.#index();
    if (given === '' && width === null && precision === null) return NO_FLAGS;
    if (width !== null && width < 0) {
      width = -width;
      flags.minus = true;
    }
    return { ...flags, width, precision };
  }

  #precision(): number | null {
    // A dot at the very end of the format is the verb, not the start of a precision.
    if (this.#format[this.#at] !== '.' || this.#at + 1 >= this.#format.length) return null;
    this.#at++;
    if (this.#afterIndex) this.#isIndexGood = false;
    this.#index();
    const isArgument = this.#format[this.#at] === '*';
    const precision = this.#number('%!(BADPREC)');
    if (precision !== null && precision < 0) {
      this.#faults += '%!(BADPREC)';
      return null;
    }
    return precision ?? (isArgument ? null : 0);
  }

  /**
   * Parses a width or a precision, which is either digits or `*` for the next argument. Returns null if it is absent or
   * invalid.
   */
  #number(fault: string): number | null {
    if (this.#format[this.#at] === '*') {
      this.#at++;
      this.#afterIndex = false;
      const value = scalarOf(this.#values[this.#next] ?? null);
      if (this.#next < this.#values.length) this.#next++;
      if (typeof value === 'bigint' && value <= NUMBER_MAX && value >= -NUMBER_MAX) {
        return Number(value);
      }
      this.#faults += fault;
      return null;
    }
    const number = this.#digits();
    if (number !== null && this.#afterIndex) this.#isIndexGood = false;
    return number;
  }

  /**
   * Parses a decimal number, or returns null if there is no digit. As in Go, a number that is too large skips the rest
   * of the format.
   */
  #digits(): number | null {
    const digits = /\d*/y;
    digits.lastIndex = this.#at;
    const text = digits.exec(this.#format)?.[0] ?? '';
    this.#at += text.length;
    if (text === '') return null;
    if (Number(text.slice(0, -1)) <= NUMBER_MAX) return Number(text);
    this.#at = this.#format.length;
    return null;
  }

  /** Parses an optional argument index such as `[2]`, which selects the next value. Indexes start at 1. */
  #index(): void {
    this.#afterIndex = false;
    if (this.#format[this.#at] !== '[') return;
    this.#hasIndexes = true;
    const close = this.#format.indexOf(']', this.#at);
    const text = close < 0 ? '' : this.#format.slice(this.#at + 1, close);
    this.#at = close < 0 ? this.#at + 1 : close + 1;
    const index = Number(text) - 1;
    const isNumber = /^\d+$/.test(text) && Number(text) <= NUMBER_MAX;
    this.#afterIndex = isNumber;
    if (isNumber && index >= 0 && index < this.#values.length) this.#next = index;
    else this.#isIndexGood = false;
  }

  /** Returns the `%!(EXTRA …)` message for values that no verb has used, or '' if there are none. */
  #extra(): string {
    if (this.#hasIndexes || this.#next >= this.#values.length) return '';
    const texts = this.#values
      .slice(this.#next)
      .map((value) =>
        value === null ? '<nil>' : `${typeName(value)}=${textOf(value, this.#run)}`,
      );
    return `%!(EXTRA ${texts.join(', ')})`;
  }
}
