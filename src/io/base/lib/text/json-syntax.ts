/**
 * Finds the first syntax error in JSON, with its position, its cause and a fix. The message of `JSON.parse` is not
 * used, because it differs between versions of Node.js, may lack the position, and quotes raw bytes.
 *
 * Up to a nesting depth of {@link DEPTH_MAX}, an error is found exactly when `JSON.parse` throws.
 */

import { characterHint, characterName, codePointText } from './characters.ts';
import { positionIn, type Decoded, type TextProblem } from './text.ts';

export function parseJson(text: string): Decoded<unknown> {
  try {
    return { ok: true, value: JSON.parse(text) as unknown };
  } catch (error) {
    const steps = jsonProblem(Buffer.from(text));
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    if (step.value === null) throw error;
    return { ...step.value, message: `is not JSON: ${step.value.message}` };
  }
}

/** Returns the first syntax error in UTF-8 bytes, or null if they are valid JSON. Yields regularly in a long input. */
export function* jsonProblem(bytes: Buffer): Generator<undefined, TextProblem | null> {
  const fault = yield* firstFault(bytes);
  if (fault === null) return null;
  const [at, message, hint] = fault;
  yield;
  return { ok: false, message, hint, ...positionIn(bytes, at) };
}

/** A hint names what it is about, because an intake shows the hint without the message, which may quote the body. */
type Fault = readonly [at: number, message: string, hint: string];

/** What may come next; `more` is a comma or the closing bracket. */
type Expected = 'value' | 'key' | 'colon' | 'more' | 'end';

const DEPTH_MAX = 10_000;
const PAUSE_BYTES = 16 * 1024;

function* firstFault(bytes: Buffer): Generator<undefined, Fault | null> {
  const closers: string[] = [];
  let expected: Expected = 'value';
  // The offset of the previous token.
  let before = -1;
  let pauseAt = PAUSE_BYTES;
  for (let at = 0; at < bytes.length;) {
    if (at >= pauseAt) {
      pauseAt = at + PAUSE_BYTES;
      yield;
    }
    const char = charAt(bytes, at);
    const closer = closers.at(-1);
    let end: number | Fault = at + 1;
    if (' \t\r\n'.includes(char)) {
      at = end;
      continue;
    }
    if (char === closer && charAt(bytes, before) === ',') {
      return [before, `a comma comes before "${closer}"`, 'remove the comma'];
    } else if (char === closer && (expected === 'more' || '[{'.includes(charAt(bytes, before)))) {
      closers.pop();
      expected = closers.length === 0 ? 'end' : 'more';
    } else if (expected === 'more' && char === ',') {
      expected = closer === '}' ? 'key' : 'value';
    } else if (expected === 'colon' && char === ':') {
      expected = 'value';
    } else if (expected === 'key' && char === '"') {
      end = yield* stringEnd(bytes, at);
      expected = 'colon';
    } else if (expected !== 'value') {
      return unexpectedCharacter(bytes, at, expected, closer);
    } else if (char === '[' || char === '{') {
      if (closers.push(char === '[' ? ']' : '}') > DEPTH_MAX) {
        return [at, `values are nested over ${DEPTH_MAX} deep`, 'close the brackets'];
      }
      expected = char === '[' ? 'value' : 'key';
    } else {
      end = char === '"' ? yield* stringEnd(bytes, at) : yield* wordEnd(bytes, at);
      expected = closer === undefined ? 'end' : 'more';
    }
    if (typeof end !== 'number') return end;
    before = at;
    at = end;
  }
  if (expected === 'end') return null;
  if (before < 0) return [0, 'it is empty', 'check the command that wrote the JSON'];
  return [bytes.length, 'it ends in the middle', `add the rest, up to "${closers.at(-1)}"`];
}

function* stringEnd(bytes: Buffer, start: number): Generator<undefined, number | Fault> {
  for (let at = start + 1, count = 1; at < bytes.length; at++, count++) {
    if (count % PAUSE_BYTES === 0) yield;
    const char = charAt(bytes, at);
    if (char === '"') return at + 1;
    if (char === '\n' || char === '\r') {
      return [at, 'the line ends inside a string', 'close the quote, or write a line break as \\n'];
    }
    if (char < ' ') {
      return [
        at,
        `a string holds ${describeCharacter(char)}`,
        `write ${JSON.stringify(char).slice(1, -1)}`,
      ];
    }
    if (char !== '\\') continue;
    const escape = charAt(bytes, ++at);
    const isValid =
      escape === 'u'
        ? /^[\da-f]{4}$/i.test(bytes.toString('latin1', at + 1, at + 5))
        : '"\\/bfnrt'.includes(escape);
    if (!isValid) return [at - 1, 'a backslash begins no escape', 'write \\\\ for a backslash'];
  }
  return [start, 'this string is never closed', 'add the closing quote'];
}

const WORD = /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/;

/**
 * Returns the end offset of a number, `true`, `false` or `null`, or a fault. The fault does not quote an unknown word,
 * which may be a secret.
 */
function* wordEnd(bytes: Buffer, start: number): Generator<undefined, number | Fault> {
  let end = start;
  while (/[\w.+-]/.test(charAt(bytes, end))) if (++end % PAUSE_BYTES === 0) yield;
  const word = bytes.toString('latin1', start, end);
  if (word === '') return unexpectedCharacter(bytes, start, 'value', undefined);
  if (WORD.test(word)) return start + word.length;
  if (/^(?:true|false|null|none)$/i.test(word)) {
    return [start, `${word} is not a value`, 'write true, false or null'];
  }
  return /^(?:[\d.+-]|NaN$|Infinity$)/.test(word)
    ? [start, 'this is not a number', 'write a number as -1.5, and put text in double quotes']
    : [start, 'text has no quotes', 'put the text in double quotes'];
}

function unexpectedCharacter(bytes: Buffer, at: number, expected: Expected, closer = ''): Fault {
  const [char = ''] = bytes.toString('utf8', at, at + 4);
  if (char === '/' || char === '#') return [at, 'a comment begins here', 'remove the comment'];
  if (char === '`') return [at, 'a fence of Markdown is here', 'remove the lines with backticks'];
  const [wanted, hint] = {
    value: ['a value', 'add the value, or remove this character'],
    key: ['a key', 'put the key in double quotes'],
    colon: ['":"', 'add a colon after the key'],
    more: [`"," or "${closer}"`, 'add the comma or bracket, or write a quote in a string as \\"'],
    end: ['the end', 'remove the rest, or put all values into one list'],
  }[expected] as [string, string];
  const message = `expected ${wanted}, found ${describeCharacter(char)}`;
  const name = characterName(char);
  if (name !== undefined) return [at, message, characterHint(char, `the ${name}`)];
  return [at, message, char === "'" ? 'use double quotes' : hint];
}

function describeCharacter(char: string): string {
  const name = characterName(char);
  if (name !== undefined) return `a ${name}, ${codePointText(char)}`;
  return char === '"' ? 'a quote' : `"${char}"`;
}

/** Returns the byte at `at` as a character, or NUL if `at` is out of range. */
function charAt(bytes: Buffer, at: number): string {
  return String.fromCharCode(bytes[at] ?? 0);
}
