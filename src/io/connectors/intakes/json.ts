/**
 * Parses and prints the JSON of a request.
 *
 * It differs from `JSON.parse` in these ways:
 *
 * - An integer that a float cannot hold becomes a `bigint`, because rounding would give two alerts the same id.
 * - A string may have raw control characters and stray backslashes, because many templates do not escape their values.
 * - Of an event with very many values, only the outline is kept, so that the event still opens its alert.
 * - The parsing of a large body is interruptible, so that it does not block the event loop.
 * - Memory is charged while the values are made, because `{}` takes twenty times as much memory as its text.
 */

import { isObject, jsonValue } from '#base/lib/text/json-values.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { INTAKE_LIMITS } from './limits.ts';

export type ParsedJson =
  | { readonly ok: true; readonly value: unknown }
  /** `excess` says which limit the body exceeds. */
  | { readonly ok: false; readonly excess: string }
  /** The body is not JSON. `valid` is the part of the body before the error. */
  | { readonly ok: false; readonly excess: null; readonly valid: Buffer };

export interface ParseRules {
  /** Whether each item of `alerts` is an event with its own limits. Otherwise the whole body is one event. */
  readonly takesList: boolean;
  /** Asks for more bytes of memory. If it returns false, parsing fails. */
  readonly charge: (bytes: number) => boolean;
}

export const NO_LIMITS: ParseRules = { takesList: true, charge: () => true };

export const NO_MEMORY = { ok: false, excess: 'more values than fit into memory' } as const;

/** How many bytes are parsed between two yields. A body of this size is parsed at once, with no check of the limits. */
const STEP_BYTES = 32 * 1024;

/** The bytes of memory that are charged. */
const COST = {
  /** For each parsed value. A list or an object takes between 60 and 190 bytes, and most other values take less. */
  value: 128,
  /** For the event that an item of `alerts` becomes: `event`, or `valueOfEvent` for each value if that is more. */
  event: 512,
  valueOfEvent: 16,
  /** A large body is charged whenever it has taken this much more. */
  portion: 16 * 1024,
} as const;

/** After this many values of a body, further items of `alerts` are kept only as text. */
const KEPT_VALUES_MAX = 4_096;

/** Every integer that a float cannot hold has at least 16 digits. */
const LONG_DIGITS = /\d{16}/;

/** Longer integers become floats, because the time to convert a `bigint` grows with the square of its length. */
const EXACT_INTEGER = /^-?\d{16,1024}$/;

/** Parses a body. Bytes that are not UTF-8 become U+FFFD, as in a push of alerts. */
export function* parseJson(
  bytes: Buffer,
  rules: ParseRules = NO_LIMITS,
): Interruptible<ParsedJson> {
  const text = bytes.length <= STEP_BYTES ? bytes.toString() : null;
  const value = text === null || LONG_DIGITS.test(text) ? undefined : jsonValue(text);
  const tokens = new Tokens(bytes);
  try {
    if (value === undefined) return yield* parseInterruptibly(bytes, tokens, rules);
    return rules.charge(costOfSmall(bytes, value)) ? { ok: true, value } : NO_MEMORY;
  } catch (error) {
    if (error instanceof Excess) return { ok: false, excess: error.message };
    if (!(error instanceof SyntaxError)) throw error;
    return { ok: false, excess: null, valid: bytes.subarray(0, tokens.position) };
  }
}

/** Estimates the memory for a small body. Each value but the first follows a comma or an opening bracket. */
function costOfSmall(bytes: Buffer, body: unknown): number {
  let values = 1;
  for (let at = 0; at < bytes.length; at++) values += BEFORE_VALUES[bytes[at] as number] as number;
  const alerts = isObject(body) ? body['alerts'] : undefined;
  return values * COST.value + (Array.isArray(alerts) ? alerts.length * COST.event : 0);
}

/** Thrown when a body exceeds a limit. The message names the limit. */
class Excess extends Error {}

/** A list or an object whose closing bracket has not been read yet. */
interface Container {
  readonly value: unknown[] | Record<string, unknown>;
  /** In an object, the name of the member whose value comes next. */
  name: string;
  /** Whether the value that comes next is read, but not kept. */
  isSkipping: boolean;
}

/** Keeps the open containers in a list and not on the call stack, so that any depth of nesting can be read. */
function* parseInterruptibly(
  bytes: Buffer,
  tokens: Tokens,
  { charge, takesList }: ParseRules,
): Interruptible<ParsedJson> {
  const { bodyValues, completeValues, eventValues, listItems } = INTAKE_LIMITS;
  const open: Container[] = [];
  let pauseAt = STEP_BYTES;
  let valuesOfEvent = 0;
  /** The memory that is taken, but not charged yet. It is negative after the values of an item have been freed. */
  let owed = 0;
  for (let valueCount = 1; valueCount <= bodyValues; valueCount++) {
    if (tokens.position >= pauseAt) {
      yield;
      pauseAt = tokens.position + STEP_BYTES;
    }
    const parent = open.at(-1);
    if (parent !== undefined && !Array.isArray(parent.value)) parent.name = tokens.memberName();
    const isBelowAlerts = takesList && open.length === 2 && open[0]?.name === 'alerts';
    if (isBelowAlerts && Array.isArray(parent?.value)) {
      const items = parent.value;
      if (items.length === listItems) throw new Excess(`over ${listItems} alerts`);
      if (items.length > 0) owed += Math.max(COST.event, valuesOfEvent * COST.valueOfEvent);
      // An item that is kept as text is parsed again without a pause, which would take too long for a very large item.
      const isSmall = valuesOfEvent < completeValues;
      if (valueCount > KEPT_VALUES_MAX && isSmall && isObject(items.at(-1))) {
        keepLastAsText(items, bytes, tokens.eventStart, tokens.position - ','.length);
        owed -= valuesOfEvent * COST.value;
      }
      tokens.eventStart = tokens.position;
      valuesOfEvent = 0;
    }
    const isSkipped = valuesOfEvent >= completeValues && !isInOutline(open);
    if (parent !== undefined) parent.isSkipping = isSkipped;
    if (!isSkipped) {
      if (++valuesOfEvent > eventValues) throw new Excess(`an alert of over ${eventValues} values`);
      owed += COST.value;
    }
    if (owed >= COST.portion) {
      if (!charge(owed)) return NO_MEMORY;
      owed = 0;
    }
    const container = tokens.opening();
    if (container !== null && !tokens.take(closerOf(container))) {
      open.push({ value: container, name: '', isSkipping: false });
      continue;
    }
    const value = closeContainers(tokens, open, container ?? tokens.scalar());
    if (open.length > 0) continue;
    if (!tokens.isAtEnd()) throw new SyntaxError('expected the end');
    return { ok: true, value };
  }
  throw new Excess(`over ${bodyValues} values`);
}

/** Whether the next value belongs to the outline of its event. `open` has the containers around that value. */
function isInOutline(open: readonly Container[]): boolean {
  const { outlineDepth, outlineItems, skippedDepth } = INTAKE_LIMITS;
  if (open.length > skippedDepth) throw new Excess(`values nested over ${skippedDepth} deep`);
  if (open.length > outlineDepth || open.at(-2)?.isSkipping === true) return false;
  const siblings = open.at(-1)?.value;
  return !Array.isArray(siblings) || siblings.length < outlineItems;
}

/**
 * Frees the values of the last item of a list. Whenever the item is read, its JSON between `start` and `end` is parsed
 * again. So the items of a long list are in memory one at a time, while each is translated.
 */
function keepLastAsText(items: unknown[], bytes: Buffer, start: number, end: number): void {
  const get = (): unknown => {
    const rules = { ...NO_LIMITS, takesList: false };
    const parsed = runToCompletion(parseJson(bytes.subarray(start, end), rules));
    return parsed.ok ? parsed.value : null;
  };
  Object.defineProperty(items, items.length - 1, { get });
}

/**
 * Adds a value to the innermost open container. If the container ends there, adds the container to its own container,
 * and so on. Returns the last value that was completed.
 */
function closeContainers(tokens: Tokens, open: Container[], innermost: unknown): unknown {
  let value = innermost;
  for (let parent = open.at(-1); parent !== undefined; parent = open.at(-1)) {
    if (!parent.isSkipping) {
      if (Array.isArray(parent.value)) parent.value.push(value);
      else parent.value[parent.name] = value;
    }
    if (tokens.take(',')) break;
    if (!tokens.take(closerOf(parent.value))) throw new SyntaxError('expected a closing bracket');
    value = open.pop()?.value;
  }
  return value;
}

function closerOf(container: Container['value']): string {
  return Array.isArray(container) ? ']' : '}';
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;
const LETTER_U = 0x75;

/** Returns a table that has 1 at the code of each of the characters, and 0 for every other byte. */
function byteTable(characters: string): Uint8Array {
  return Uint8Array.from({ length: 256 }, (_, byte) =>
    Number(characters.includes(String.fromCharCode(byte))),
  );
}

const SPACES = byteTable(' \t\r\n');
const BEFORE_VALUES = byteTable(',[{');
/** The characters of numbers, `true`, `false` and `null`. */
const WORD_CHARACTERS = byteTable('0123456789+-.eEtrufalsn');

const ESCAPE_LETTERS = byteTable('"\\/bfnrt');
const HEX_DIGITS = byteTable('0123456789abcdefABCDEF');

/** Whether the bytes from `at` on complete an escape of JSON, after a backslash. */
function isEscape(bytes: Buffer, at: number): boolean {
  if (bytes[at] !== LETTER_U) return ESCAPE_LETTERS[bytes[at] ?? 0] === 1;
  for (let i = 1; i <= 4; i++) if (HEX_DIGITS[bytes[at + i] ?? 0] !== 1) return false;
  return true;
}

/** The control characters, by the letter of their escape. */
const CONTROL_CHARACTERS = new Map(Object.entries({ b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }));

/** An invalid JSON string is cut after this many bytes, because it is read without yielding. No alert keeps more. */
const LOOSE_BYTES_MAX = 256 * 1024;

/**
 * Reads the content of a string that JSON does not allow. `hasStray` says that a backslash begins no escape. The sender
 * then has not escaped its backslashes, so `C:\Windows\temp` has no tab. `\'` is no sign of that: some tools escape both
 * kinds of quotes.
 */
function looseString(content: Buffer, hasStray: boolean): string {
  const text = content.toString('utf8', 0, LOOSE_BYTES_MAX);
  const escapes = /\\(?:["'\\/bfnrt]|u[\dA-Fa-f]{4})/g;
  if (hasStray && text.replace(escapes, '').includes('\\')) return text.replaceAll('\\"', '"');
  return text.replace(escapes, (escape) => {
    const letter = escape.charAt(1);
    if (letter === 'u') return String.fromCharCode(parseInt(escape.slice(2), 16));
    return CONTROL_CHARACTERS.get(letter) ?? letter;
  });
}

/** Reads the tokens of JSON. It only finds where a scalar ends; `JSON.parse` validates and converts the scalar. */
class Tokens {
  readonly #bytes: Buffer;
  position = 0;
  /** The position at which the JSON of the current event begins. */
  eventStart = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  isAtEnd(): boolean {
    this.#skip(SPACES);
    return this.position >= this.#bytes.length;
  }

  /** Consumes the next character if it is `character`, and returns whether it was. */
  take(character: string): boolean {
    this.#skip(SPACES);
    const isNext = this.#bytes[this.position] === character.charCodeAt(0);
    if (isNext) this.position++;
    return isNext;
  }

  /** Consumes an opening bracket, and returns its empty container. Returns null if no bracket comes next. */
  opening(): Container['value'] | null {
    if (this.take('[')) return [];
    // Without a prototype, `__proto__` is a name like any other.
    return this.take('{') ? (Object.setPrototypeOf({}, null) as Record<string, unknown>) : null;
  }

  /** Consumes the name of a member and its colon. Throws a `SyntaxError` if they do not come next. */
  memberName(): string {
    const name = this.scalar();
    if (typeof name !== 'string' || !this.take(':')) throw new SyntaxError('expected a name');
    return name;
  }

  /** Consumes a string, a number, a boolean or null. Throws a `SyntaxError` if none comes next. */
  scalar(): unknown {
    const bytes = this.#bytes;
    this.#skip(SPACES);
    const start = this.position;
    let hasControl = false;
    let hasStray = false;
    if (bytes[start] === QUOTE) {
      let at = start + 1;
      for (; bytes[at] !== QUOTE; at++) {
        if (at >= bytes.length) throw new SyntaxError('expected a closing quote');
        hasControl ||= (bytes[at] as number) < SPACE;
        if (bytes[at] === BACKSLASH && !isEscape(bytes, ++at)) hasStray = true;
      }
      this.position = at + 1;
    } else {
      this.#skip(WORD_CHARACTERS);
    }
    const { eventBytes } = INTAKE_LIMITS;
    if (this.position - this.eventStart > eventBytes)
      throw new Excess(`an alert of over ${eventBytes} bytes`);
    if (hasControl || hasStray)
      return looseString(bytes.subarray(start + 1, this.position - 1), hasStray);
    const text = bytes.toString('utf8', start, this.position);
    const value = jsonValue(text);
    if (value === undefined) {
      this.position = start;
      throw new SyntaxError('expected a value');
    }
    return !Number.isSafeInteger(value) && EXACT_INTEGER.test(text) ? BigInt(text) : value;
  }

  #skip(table: Uint8Array): void {
    const bytes = this.#bytes;
    let at = this.position;
    while (at < bytes.length && table[bytes[at] as number] === 1) at++;
    this.position = at;
  }
}

/** A container that is nested more deeply is printed as a string with an ellipsis. */
const PRINTED_DEPTH_MAX = 64;

/**
 * Prints parsed JSON, including its `bigint`s. Printing stops soon after `lengthMax` characters, so a result that is
 * longer than `lengthMax` is only the beginning of the JSON.
 */
export function jsonText(root: unknown, lengthMax: number): string {
  let text = '';
  const print = (value: unknown, depth: number): void => {
    if (typeof value === 'string') text += JSON.stringify(value.slice(0, lengthMax));
    else if (typeof value !== 'object' || value === null) text += String(value);
    else if (depth === PRINTED_DEPTH_MAX) text += '"…"';
    else printContainer(value as Readonly<Record<string, unknown>>, depth);
  };
  const printContainer = (value: Readonly<Record<string, unknown>>, depth: number): void => {
    const isList = Array.isArray(value);
    text += isList ? '[' : '{';
    let separator = '';
    for (const name of isList ? value.keys() : Object.keys(value)) {
      if (text.length > lengthMax) return;
      text += separator;
      separator = ',';
      if (!isList) {
        print(name, depth);
        text += ':';
      }
      print(value[name], depth + 1);
    }
    text += isList ? ']' : '}';
  };
  print(root, 0);
  return text;
}
