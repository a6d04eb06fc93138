/**
 * Formats one value as Go's `fmt` does, given a verb, flags, a width and a precision. As in Go, a verb that does not
 * suit the value prints a message such as `%!d(string=x)` and does not throw. Pure.
 */

import { byBytes, bytesOf, upperAscii } from './bytes.ts';
import { binaryParts, floatText } from './floats.ts';
import { canBackQuote, isPrinted, quoteString } from './quoting.ts';
import { timeText } from './time-layout.ts';
import { typeName, UINT8 } from './types.ts';
import {
  GoList,
  GoMap,
  GoNamed,
  GoTime,
  type GoRun,
  type GoStruct,
  type GoValue,
} from './values.ts';

export interface Flags {
  readonly plus: boolean;
  readonly minus: boolean;
  readonly sharp: boolean;
  readonly space: boolean;
  readonly zero: boolean;
  /** The minimum width in characters, or null if none is given. */
  readonly width: number | null;
  readonly precision: number | null;
}

export const NO_FLAGS: Flags = {
  plus: false,
  minus: false,
  sharp: false,
  space: false,
  zero: false,
  width: null,
  precision: null,
};

/** The cost in steps of formatting a float. A high precision costs more. */
const FLOAT_STEPS = 32;

/**
 * One step is charged for this many printed characters. They are charged before they are joined, because joining
 * allocates memory for all of them.
 */
const COPIED_PER_STEP = 32;

/** Formats a value as `print` does. */
export function textOf(value: GoValue, run: GoRun): string {
  switch (typeof value) {
    case 'string':
      run.spend(value.length / COPIED_PER_STEP);
      return value;
    case 'bigint':
    case 'boolean':
      return String(value);
    case 'number':
      run.spend(FLOAT_STEPS);
      return floatText(value, 'g');
    default:
      return formatValue(value, 'v', NO_FLAGS, run);
  }
}

/** Formats a value as `printf` does for one verb. `verb` is a single character. */
export function formatValue(value: GoValue, verb: string, flags: Flags, run: GoRun): string {
  return new Formatter(flags, verb, run).top(value, verb);
}

class Formatter {
  readonly #flags: Flags;
  readonly #run: GoRun;
  /**
   * `#isGoSyntax` is set for `%#v`, which prints values as Go code. `#namesFields` is set for `%+v`, which prints the
   * field names of structs. `%w` takes these flags too.
   */
  readonly #isGoSyntax: boolean;
  readonly #namesFields: boolean;
  /** True while printing the message for an unsuitable verb. Go does not call a value's `String` method there. */
  #isInBadVerb = false;

  constructor(flags: Flags, verb: string, run: GoRun) {
    this.#run = run;
    const isPlain = verb === 'v' || verb === 'w';
    this.#isGoSyntax = isPlain && flags.sharp;
    this.#namesFields = isPlain && flags.plus;
    this.#flags = isPlain ? { ...flags, sharp: false, plus: false } : flags;
  }

  top(value: GoValue, verb: string): string {
    if (value === null) return /[Tv]/.test(verb) ? this.#pad('<nil>') : `%!${verb}(<nil>)`;
    if (verb === 'T') return this.#pad(this.#cut(typeName(value)));
    return this.#any(value, verb);
  }

  #any(value: GoValue, verb: string): string {
    this.#run.spend(1);
    switch (typeof value) {
      case 'string':
        return this.#string(value, verb, value);
      case 'bigint':
        return this.#integer(value, verb, value);
      case 'number':
        return this.#float(value, verb);
      case 'boolean':
        return /[tv]/.test(verb) ? this.#pad(String(value)) : this.#badVerb(value, verb);
      default:
        return value === null ? '<nil>' : this.#object(value, verb);
    }
  }

  #object(
    value: Exclude<GoValue, null | string | number | bigint | boolean>,
    verb: string,
  ): string {
    // Go supports `%w` only for errors, and only in functions that create an error.
    if (verb === 'w') return this.#badVerb(value, verb);
    if (!this.#isInBadVerb && !this.#isGoSyntax && /[vsxXq]/.test(verb)) {
      const text = value instanceof GoTime ? this.#time(value) : value.type.text?.(value);
      if (text !== undefined) return this.#string(text, verb, text);
    }
    if (value instanceof GoNamed) {
      return typeof value.value === 'string'
        ? this.#string(value.value, verb, value)
        : this.#integer(value.value, verb, value);
    }
    if (value instanceof GoTime)
      return this.#isGoSyntax ? this.#time(value) : this.#badVerb(value, verb);
    if (this.#isGoSyntax) return this.#goSyntax(value);
    if (value instanceof GoList) {
      return `[${value.items.map((item) => this.#any(item, verb)).join(' ')}]`;
    }
    if (value instanceof GoMap) {
      const entries = sortedKeys(value).map(
        (key) => `${this.#any(key, verb)}:${this.#any(value.entries[key] ?? null, verb)}`,
      );
      return `map[${entries.join(' ')}]`;
    }
    const fields = value.type.fields.map(
      (name) => (this.#namesFields ? `${name}:` : '') + this.#any(value.fields[name] ?? null, verb),
    );
    return `{${fields.join(' ')}}`;
  }

  /** Formats a list, a map or a struct for `%#v`. */
  #goSyntax(value: GoList | GoMap | GoStruct): string {
    if (value instanceof GoList) {
      return `${value.type.name}{${value.items.map((item) => this.#goPart(item)).join(', ')}}`;
    }
    const [names, parts] =
      value instanceof GoMap
        ? [sortedKeys(value).map((key) => this.#any(key, 'v')), value.entries]
        : [value.type.fields, value.fields];
    const keys = value instanceof GoMap ? sortedKeys(value) : value.type.fields;
    const texts = keys.map((key, i) => `${names[i]}:${this.#goPart(parts[key] ?? null)}`);
    return `${value.type.name}{${texts.join(', ')}}`;
  }

  #goPart(value: GoValue): string {
    return value === null ? 'interface {}(nil)' : this.#any(value, 'v');
  }

  #time(value: GoTime): string {
    return timeText(value, this.#run.context.zones);
  }

  #string(text: string, verb: string, value: GoValue): string {
    this.#run.spend(text.length / COPIED_PER_STEP);
    switch (verb) {
      case 'v':
        return this.#isGoSyntax ? this.#quotedString(this.#cut(text)) : this.#pad(this.#cut(text));
      case 's':
        return this.#pad(this.#cut(text));
      case 'q':
        return this.#quotedString(this.#cut(text));
      case 'x':
      case 'X':
        return this.#hexBytes(text, verb === 'X');
      default:
        return this.#badVerb(value, verb);
    }
  }

  #quotedString(text: string): string {
    this.#run.spend(text.length / 2);
    if (this.#flags.sharp && canBackQuote(text)) return this.#pad(`\`${text}\``);
    return this.#pad(quoteString(text, '"', this.#flags.plus));
  }

  #hexBytes(text: string, isUpper: boolean): string {
    const { precision, space, sharp } = this.#flags;
    this.#run.spend(text.length);
    const bytes = [...bytesOf(text)].slice(0, precision ?? undefined);
    const pairs = bytes.map((byte) => byte.toString(16).padStart(2, '0'));
    const prefix = sharp ? '0x' : '';
    const hex = space
      ? pairs.map((pair) => prefix + pair).join(' ')
      : pairs.length > 0
        ? prefix + pairs.join('')
        : '';
    return this.#pad(isUpper ? upperAscii(hex) : hex);
  }

  #integer(value: bigint, verb: string, shown: GoValue): string {
    switch (verb) {
      case 'v': {
        const isByte = this.#isGoSyntax && shown instanceof GoNamed && shown.type === UINT8;
        return isByte ? this.#digits(value, 16, '0x') : this.#digits(value, 10, '');
      }
      case 'd':
        return this.#digits(value, 10, '');
      case 'b':
        return this.#digits(value, 2, this.#flags.sharp ? '0b' : '');
      case 'o':
      case 'O':
        return this.#digits(value, 8, (verb === 'O' ? '0o' : '') + (this.#flags.sharp ? '0' : ''));
      case 'x':
        return this.#digits(value, 16, this.#flags.sharp ? '0x' : '');
      case 'X':
        return upperAscii(this.#digits(value, 16, this.#flags.sharp ? '0x' : ''));
      case 'c':
        return this.#pad(characterOf(value));
      case 'q':
        return this.#pad(quoteString(characterOf(value), "'", this.#flags.plus));
      case 'U':
        return this.#codePoint(value);
      default:
        return this.#badVerb(shown, verb);
    }
  }

  #digits(value: bigint, base: number, prefix: string): string {
    const { precision, width, zero, minus } = this.#flags;
    const size = value < 0n ? -value : value;
    if (precision === 0 && size === 0n) return this.#pad('', false);
    const sign = this.#sign(value < 0n);
    const wanted = precision ?? (zero && !minus ? (width ?? 0) - sign.length : 0);
    this.#run.spend(wanted);
    const digits = size.toString(base).padStart(wanted, '0');
    const hasPrefix = prefix === '0' && digits.startsWith('0');
    return this.#pad(sign + (hasPrefix ? '' : prefix) + digits, false);
  }

  #codePoint(value: bigint): string {
    const size = value < 0n ? value + 0x1_0000_0000_0000_0000n : value;
    this.#run.spend(this.#flags.precision ?? 0);
    const digits = upperAscii(size.toString(16)).padStart(
      Math.max(4, this.#flags.precision ?? 0),
      '0',
    );
    const character = characterOf(value);
    const shows =
      this.#flags.sharp && isPrinted(character) && BigInt(character.codePointAt(0) ?? 0) === value;
    return this.#pad(`U+${digits}${shows ? ` '${character}'` : ''}`, false);
  }

  #float(value: number, verb: string): string {
    const precision = this.#flags.precision;
    this.#run.spend(FLOAT_STEPS + (precision ?? 0) / 8);
    switch (verb) {
      case 'v':
      case 'g':
      case 'G':
        return this.#addSign(
          this.#applySharp(floatText(value, 'g', precision ?? -1), precision ?? 6),
          verb === 'G',
        );
      case 'e':
      case 'E':
        return this.#addSign(this.#applySharp(floatText(value, 'e', precision ?? 6)), verb === 'E');
      case 'f':
      case 'F':
        return this.#addSign(this.#applySharp(floatText(value, 'f', precision ?? 6)), false);
      case 'b':
        return this.#addSign(binaryText(value), false);
      case 'x':
      case 'X':
        return this.#addSign(
          this.#applySharp(hexText(value, precision), verb === 'x' ? (precision ?? 6) : 0),
          verb === 'X',
        );
      default:
        return this.#badVerb(value, verb);
    }
  }

  /**
   * Applies the `#` flag to a float: keeps the decimal point, and pads with zeros to `digits` significant digits. The x
   * of a hexadecimal number counts as a digit.
   */
  #applySharp(text: string, digits = 0): string {
    if (!this.#flags.sharp || /[IN]/.test(text)) return text;
    const end = text.search(text.includes('x') ? /p/ : /e|$/);
    const mantissa = text.slice(0, end);
    const shown = mantissa.replace(/^-?[0.]*|\./g, '').length;
    const point = mantissa.includes('.') ? '' : '.';
    const isZero = /^-?0$/.test(mantissa);
    const zeros = '0'.repeat(Math.max(0, digits - shown - (isZero ? 1 : 0)));
    return mantissa + point + zeros + text.slice(end);
  }

  /** Adds the sign and the padding to a number. Padding zeros go after the sign. */
  #addSign(text: string, isUpper: boolean): string {
    const { plus, space, zero, minus, width } = this.#flags;
    const isNumber = !/[IN]/.test(text);
    const digits = text.replace(/^[+-]/, '');
    const isNegative = text.startsWith('-');
    const isInfinite = digits === 'Inf';
    const sign = isNegative ? '-' : plus ? '+' : space ? ' ' : isInfinite ? '+' : '';
    const shown = isUpper && isNumber ? upperAscii(digits) : digits;
    if (!zero || minus || !isNumber) return this.#pad(sign + shown, false);
    this.#run.spend(width ?? 0);
    return sign + shown.padStart((width ?? 0) - sign.length, '0');
  }

  #sign(isNegative: boolean): string {
    if (isNegative) return '-';
    return this.#flags.plus ? '+' : this.#flags.space ? ' ' : '';
  }

  /** Returns Go's message for a verb that does not suit the value, such as `%!d(string=x)`. */
  #badVerb(value: GoValue, verb: string): string {
    const before = this.#isInBadVerb;
    if (before) return '';
    this.#isInBadVerb = true;
    const text = `%!${verb}(${typeName(value)}=${this.#any(value, 'v')})`;
    this.#isInBadVerb = before;
    return text;
  }

  #cut(text: string): string {
    const { precision } = this.#flags;
    if (precision === null || text.length <= precision) return text;
    this.#run.spend(text.length);
    return Array.from(text).slice(0, precision).join('');
  }

  #pad(text: string, canZero = true): string {
    const { width, minus, zero } = this.#flags;
    if (width === null || width <= text.length - text.length / 2) return text;
    this.#run.spend(text.length + width);
    const padding = width - Array.from(text).length;
    if (padding <= 0) return text;
    if (minus) return text + ' '.repeat(padding);
    return (zero && canZero ? '0' : ' ').repeat(padding) + text;
  }
}

/** The sorted keys of a map with more keys than this are cached, because a loop may ask for them on every iteration. */
const SORTED_AGAIN_MAX = 16;
const keysByMap = new WeakMap<GoMap, readonly string[]>();

export function sortedKeys(map: GoMap): readonly string[] {
  const keys = keysByMap.get(map) ?? Object.keys(map.entries).sort(byBytes);
  if (keys.length > SORTED_AGAIN_MAX) keysByMap.set(map, keys);
  return keys;
}

function characterOf(value: bigint): string {
  const isCharacter = value >= 0n && value <= 0x10_ffffn && (value < 0xd800n || value > 0xdfffn);
  return isCharacter ? String.fromCodePoint(Number(value)) : '\ufffd';
}

/** Formats a float for `%b`: its integer mantissa and its power of two. */
function binaryText(value: number): string {
  if (!Number.isFinite(value)) return floatText(value, 'g');
  const [mantissa, exponent] = binaryParts(Math.abs(value));
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  return `${sign}${mantissa}p${exponent < 0 ? '' : '+'}${exponent}`;
}

/** Formats a float for `%x`: a hexadecimal mantissa between 1 and 2, and its power of two. */
function hexText(value: number, precision: number | null): string {
  if (!Number.isFinite(value)) return floatText(value, 'g');
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  let [mantissa, exponent] = binaryParts(Math.abs(value));
  if (mantissa === 0n) exponent = 0;
  else {
    for (; mantissa < 0x10_0000_0000_0000n; exponent--) mantissa *= 2n;
    exponent += 52;
  }
  if (precision !== null && precision < 13) {
    const unit = 1n << BigInt(52 - 4 * precision);
    const rest = mantissa % unit;
    mantissa -= rest;
    const isOdd = (mantissa / unit) % 2n === 1n;
    if (rest * 2n > unit || (rest * 2n === unit && isOdd)) mantissa += unit;
    if (mantissa >= 0x20_0000_0000_0000n) {
      mantissa /= 2n;
      exponent++;
    }
  }
  const digits = mantissa.toString(16).padStart(14, '0');
  const part = digits.slice(1);
  const shown =
    precision === null ? part.replace(/0+$/, '') : part.slice(0, precision).padEnd(precision, '0');
  const power = String(Math.abs(exponent)).padStart(2, '0');
  const point = shown === '' ? '' : `.${shown}`;
  return `${sign}0x${digits[0]}${point}p${exponent < 0 ? '-' : '+'}${power}`;
}
