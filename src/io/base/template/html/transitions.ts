/**
 * Tracks how the literal text of a template changes the HTML context. This is a reduced tokenizer for HTML, and for the
 * quotes, comments and slashes of scripts and styles. Pure.
 *
 * Each scan consumes text or changes the context, so tokenizing always terminates.
 */

import { lowerAscii } from '#state/store/lower-ascii.ts';
import { attributeKind } from './attributes.ts';
import {
  CONTENT_OF,
  TEXT,
  VALUE_OF,
  type AttributeKind,
  type Context,
  type Delimiter,
  type SpecialElement,
} from './context.ts';

/** Thrown for text that a browser may interpret differently from what its author probably meant. */
export class AmbiguousHtml extends Error {}

/** The result of one scan: the number of characters consumed, and the context after them. */
export interface Scan {
  readonly context: Context;
  readonly length: number;
}

/** Reads up to the next change of the context. Throws {@link AmbiguousHtml}. */
export function scan(context: Context, text: string): Scan {
  return context.delimiter === 'none' ? scanOutside(context, text) : scanInValue(context, text);
}

function scanOutside(context: Context, text: string): Scan {
  const end = endOfElement(context, text);
  if (end === 0) return { context: TEXT, length: 0 };
  return read(context, end < 0 ? text : text.slice(0, end));
}

/**
 * Returns the offset of the end tag of the current script, style, textarea or title, or -1 if `text` does not have it.
 */
function endOfElement({ element, state }: Context, text: string): number {
  if (element === null || isInTag(state)) return -1;
  // Inside a literal, `</script` is rewritten to `\x3C/script`, which browsers do not treat as an end tag.
  if (element === 'script' && isLiteral(state)) return -1;
  return text.search(new RegExp(`</${element}[\\t\\n\\f\\r />]`, 'i'));
}

/** Returns whether the state is inside a string, a regular expression or a comment of a script. */
export function isLiteral(state: Context['state']): boolean {
  return /^(script .|regular)/.test(state);
}

function isInTag(state: Context['state']): boolean {
  return /tag|attribute/.test(state);
}

const VALUE_END: Readonly<Record<Exclude<Delimiter, 'none'>, RegExp>> = {
  '"': /"/,
  "'": /'/,
  space: /[\t\n\f\r >]/,
};

function scanInValue(context: Context, text: string): Scan {
  const { attribute, delimiter, element } = context;
  const end = text.search(VALUE_END[delimiter as Exclude<Delimiter, 'none'>]);
  const value = end < 0 ? text : text.slice(0, end);
  const odd = delimiter === 'space' ? /["'<=`]/.exec(value) : null;
  if (odd !== null) throw new AmbiguousHtml(`${odd[0]} in an attribute without quotes`);
  if (end < 0) return { context: readAll(context, decodeEntities(value)), length: text.length };
  const isOtherScript = element === 'script' && attribute === 'script type' && !isScript(value);
  return {
    context: { ...TEXT, state: 'tag', element: isOtherScript ? null : element },
    length: delimiter === 'space' ? end : end + 1,
  };
}

function readAll(start: Context, text: string): Context {
  let context = start;
  for (let rest = text; rest !== '';) {
    const next = read(context, rest);
    context = next.context;
    rest = rest.slice(next.length);
  }
  return context;
}

const ENTITIES: Readonly<Record<string, string>> = {
  quot: '"',
  apos: "'",
  amp: '&',
  lt: '<',
  gt: '>',
  sol: '/',
  num: '#',
  quest: '?',
  bsol: '\\',
  grave: '`',
};

/** Decodes those entities in an attribute value that can change the context. */
function decodeEntities(text: string): string {
  return text.replace(
    /&(?:#x([0-9a-f]{1,6})|#(\d{1,7})|([a-z]+));?/gi,
    (entity, hex, decimal, name) => {
      if (name !== undefined) return ENTITIES[String(name)] ?? entity;
      const code = hex === undefined ? Number(decimal) : Number.parseInt(String(hex), 16);
      return code <= 0x10_ffff ? String.fromCodePoint(code) : entity;
    },
  );
}

/**
 * Returns whether a `script` element with this `type` contains JavaScript or JSON. With any other type, its content is
 * treated as text.
 */
function isScript(type: string): boolean {
  const [name = ''] = lowerAscii(type).split(';');
  return /^\s*(|module|((application|text)\/((x-)?(ecma|java)script|jscript|livescript|json|x-(ecma|java)script)|application\/ld\+json|text\/javascript1\.[0-5]))\s*$/.test(
    name,
  );
}

function read(context: Context, text: string): Scan {
  const all = { context, length: text.length };
  switch (context.state) {
    case 'text':
      return readText(text);
    case 'raw text':
    case 'attribute value':
    case 'srcset':
      return all;
    case 'comment':
      return until(text, /-->/, TEXT) ?? all;
    case 'tag':
      return readTag(context, text);
    case 'attribute name': {
      const length = nameLength(text);
      return length === text.length
        ? all
        : { context: { ...context, state: 'after attribute name' }, length };
    }
    case 'after attribute name': {
      const length = spaceLength(text);
      if (length === text.length) return all;
      return text[length] === '='
        ? { context: { ...context, state: 'before attribute value' }, length: length + 1 }
        : { context: { ...context, state: 'tag', attribute: 'plain' }, length };
    }
    case 'before attribute value':
      return readValueStart(context, text);
    case 'meta content':
      return until(text, /\burl[\t\n\f\r ]*=/i, { ...context, state: 'meta URL' }) ?? all;
    case 'meta URL':
      return until(text, /;/, { ...context, state: 'meta content' }) ?? all;
    case 'URL':
      return { context: afterUrl(context, text), length: text.length };
    case 'script':
      return readScript(context, text);
    case 'script string "':
      return readLiteral(context, text, /["\\]/g);
    case "script string '":
      return readLiteral(context, text, /['\\]/g);
    case 'script template':
      return readLiteral(context, text, /[`\\]|\$\{/g);
    case 'regular expression':
      return readLiteral(context, text, /[/\\[\]]/g);
    case 'script comment':
      return until(text, /\*\//, { ...context, state: 'script' }) ?? all;
    case 'script line comment':
      return until(text, /(?=[\n\r\u2028\u2029])/, { ...context, state: 'script' }) ?? all;
    case 'style':
      return readStyle(context, text);
    case 'style string "':
    case 'style url("':
      return readStyleString(context, text, /["\\]/g);
    case "style string '":
    case "style url('":
      return readStyleString(context, text, /['\\]/g);
    case 'style url(':
      return readStyleString(context, text, /[\t\n\f\r )\\]/g);
    case 'style comment':
      return until(text, /\*\//, { ...context, state: 'style' }) ?? all;
    case 'style line comment':
      return until(text, /(?=[\n\f\r])/, { ...context, state: 'style' }) ?? all;
  }
}

function until(text: string, end: RegExp, context: Context): Scan | null {
  const found = end.exec(text);
  return found === null ? null : { context, length: found.index + found[0].length };
}

// -----------------------------------------------------------------------------------------------
// HTML

const MARKUP = /<(!--|(\/?)([A-Za-z][A-Za-z0-9]*(?:[:-][A-Za-z0-9]+)*))/;

function readText(text: string): Scan {
  const found = MARKUP.exec(text);
  if (found === null) return { context: TEXT, length: text.length };
  const length = found.index + found[0].length;
  if (found[1] === '!--') return { context: { ...TEXT, state: 'comment' }, length };
  const name = lowerAscii(found[3] ?? '');
  const element =
    found[2] === '' && Object.hasOwn(CONTENT_OF, name) ? (name as SpecialElement) : null;
  return { context: { ...TEXT, state: 'tag', element }, length };
}

const SPECIAL_ATTRIBUTES: Readonly<Record<string, AttributeKind>> = {
  'script type': 'script type',
  'meta content': 'meta content',
};

function readTag(context: Context, text: string): Scan {
  const start = spaceLength(text);
  if (start === text.length) return { context, length: start };
  const { element } = context;
  if (text[start] === '>') {
    const state = element === null ? 'text' : CONTENT_OF[element];
    const content = state === 'text' ? TEXT : { ...TEXT, state, element };
    return { context: content, length: start + 1 };
  }
  const length = start + nameLength(text.slice(start));
  const name = lowerAscii(text.slice(start, length));
  if (name === '') throw new AmbiguousHtml(`${text[start]} where an attribute or > should be`);
  const attribute = SPECIAL_ATTRIBUTES[`${element} ${name}`] ?? attributeKind(name);
  const state = length === text.length ? 'attribute name' : 'after attribute name';
  return { context: { ...TEXT, state, element, attribute }, length };
}

function readValueStart(context: Context, text: string): Scan {
  const start = spaceLength(text);
  const quote = text[start];
  if (quote === undefined) return { context, length: start };
  const state = VALUE_OF[context.attribute];
  if (quote === '"' || quote === "'") {
    return { context: { ...context, state, delimiter: quote }, length: start + 1 };
  }
  return { context: { ...context, state, delimiter: 'space' }, length: start };
}

function spaceLength(text: string): number {
  return (/^[\t\n\f\r ]*/.exec(text) as RegExpExecArray)[0].length;
}

function nameLength(text: string): number {
  const found = /^[^\t\n\f\r =>]*/.exec(text) as RegExpExecArray;
  const odd = /["'<]/.exec(found[0]);
  if (odd !== null) throw new AmbiguousHtml(`${odd[0]} in the name of an attribute`);
  return found[0].length;
}

function afterUrl(context: Context, text: string): Context {
  if (/[#?]/.test(text)) return { ...context, urlPart: 'query' };
  const isBlank = spaceLength(text) === text.length;
  return isBlank || context.urlPart !== 'nothing' ? context : { ...context, urlPart: 'path' };
}

// -----------------------------------------------------------------------------------------------
// Scripts

function readScript(context: Context, text: string): Scan {
  const at = text.search(/["'`/]|<!--|-->|#!/);
  const slash = slashAfter(at < 0 ? text : text.slice(0, at), context.slash);
  if (at < 0) return { context: { ...context, slash }, length: text.length };
  const to = (change: Partial<Context>, length = 1): Scan => ({
    context: { ...context, slash: 'expression', ...change },
    length: at + length,
  });
  switch (text[at]) {
    case '"':
      return to({ state: 'script string "' });
    case "'":
      return to({ state: "script string '" });
    case '`':
      return to({ state: 'script template' });
    case '<':
    case '-':
    case '#':
      // `<!--` and `-->`, which hid scripts from old browsers, are comments up to the end of the
      // line.
      return to({ state: 'script line comment', slash }, 2);
    default:
      if (text[at + 1] === '/') return to({ state: 'script line comment', slash }, 2);
      if (text[at + 1] === '*') return to({ state: 'script comment', slash }, 2);
      if (slash === 'unclear') throw new AmbiguousHtml('/ could be a division or an expression');
      return to(slash === 'division' ? {} : { state: 'regular expression' });
  }
}

/** Matches a final keyword that an operand follows. A slash after it starts a regular expression. */
const BEFORE_OPERAND =
  /(?:^|[^\w$])(?:break|case|continue|delete|do|else|finally|in|instanceof|return|throw|try|typeof|void)$/;

/** Returns what a slash would mean after `text`. If `text` is blank, the meaning stays `before`. */
function slashAfter(text: string, before: Context['slash']): Context['slash'] {
  const code = text.replace(/[\t\n\f\r \u2028\u2029]+$/, '');
  const last = code.at(-1);
  if (last === undefined) return before;
  if (last === '+' || last === '-') {
    // The slash in `a++ / b` is a division, whereas `a + /b/` has a regular expression.
    const run = (/([+-])\1*$/.exec(code) as RegExpExecArray)[0].length;
    return run % 2 === 1 ? 'expression' : 'division';
  }
  if (last === '.') return /\d\.$/.test(code) ? 'division' : 'expression';
  if (/[,<>=*%&|^?!~([:;{}]/.test(last)) return 'expression';
  return BEFORE_OPERAND.test(code) ? 'expression' : 'division';
}

/**
 * Reads a string or a regular expression up to its end. `marks` matches the closing character, and the characters that
 * can escape it.
 */
function readLiteral(context: Context, text: string, marks: RegExp): Scan {
  let isInClass = false;
  marks.lastIndex = 0;
  for (let found = marks.exec(text); found !== null; found = marks.exec(text)) {
    const [mark] = found;
    if (mark === '${') throw new AmbiguousHtml('an expression in a template literal');
    if (mark === '\\') {
      if (marks.lastIndex === text.length) throw new AmbiguousHtml('\\ before an action');
      marks.lastIndex++;
    } else if (mark === '[' || mark === ']') isInClass = mark === '[';
    // The slash in `</script` does not end a regular expression, because the tag is rewritten to `\x3C/script`.
    else if (!isInClass && !/^<\/script/i.test(text.slice(found.index - 1, found.index + 7))) {
      const after = { ...context, state: 'script', slash: 'division' } as const;
      return { context: after, length: marks.lastIndex };
    }
  }
  if (isInClass) throw new AmbiguousHtml('an action in a character class of an expression');
  return { context, length: text.length };
}

// -----------------------------------------------------------------------------------------------
// Styles

function readStyle(context: Context, text: string): Scan {
  const found = /\/\/|\/\*|"|'|\burl[\t\n\f\r ]*\([\t\n\f\r ]*(["']?)/i.exec(text);
  if (found === null) return { context, length: text.length };
  const length = found.index + found[0].length;
  const to = (state: Context['state']): Scan => ({ context: { ...context, state }, length });
  switch (found[0]) {
    case '//':
      return to('style line comment');
    case '/*':
      return to('style comment');
    case '"':
    case "'":
      return to(`style string ${found[0]}`);
    default:
      return to(`style url(${(found[1] ?? '') as '' | '"' | "'"}`);
  }
}

function readStyleString(context: Context, text: string, marks: RegExp): Scan {
  marks.lastIndex = 0;
  for (let found = marks.exec(text); found !== null; found = marks.exec(text)) {
    if (found[0] !== '\\') {
      return {
        context: { ...context, state: 'style', urlPart: 'nothing' },
        length: marks.lastIndex,
      };
    }
    if (marks.lastIndex === text.length) throw new AmbiguousHtml('\\ before an action');
    marks.lastIndex++;
  }
  return { context: afterUrl(context, text), length: text.length };
}
