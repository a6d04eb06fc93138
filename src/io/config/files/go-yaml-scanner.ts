/**
 * Scans YAML as Go's reader does: white space, comments, and the four styles of scalars.
 *
 * Each scalar gets the same value as in Prometheus and Alertmanager. The time taken is linear in the length of the
 * text.
 */

import { Scalar } from 'yaml';

/**
 * Thrown for text that this reader does not accept. The `yaml` library then parses the text, or explains the mistake.
 */
export class NotGoYaml extends Error {}

/** In YAML 1.1, NEL and Unicode's separators of lines and paragraphs also end a line. */
const BREAKS = '\r\n\u0085\u2028\u2029';
const BLANK = `[ \\t${BREAKS}]`;
const LINE_BREAK = new RegExp(`\\r\\n|[${BREAKS}]`, 'g');
const NOT_BLANK = new RegExp(`[^ \\t${BREAKS}]`, 'g');
const END_OF_WORD = new RegExp(BLANK, 'g');
const END_OF_FLOW_WORD = new RegExp(`${BLANK}|[,[\\]{}]`, 'g');

/**
 * The characters that end a line of an unquoted scalar: outside brackets (`block`), inside brackets (`flow`), and in a
 * key inside braces (`flowKey`).
 */
const PLAIN_ENDS = {
  block: new RegExp(`:(?:${BLANK}|$)|[ \\t]#|[${BREAKS}]`, 'g'),
  flow: new RegExp(`:(?:${BLANK}|[[{]|$)|[ \\t]#|[${BREAKS},[\\]{}]`, 'g'),
  // Go reads the first key of `{a:, b: c}` as "a:". Nobody intends that, so this pattern follows the specification
  // instead.
  flowKey: new RegExp(`:(?:${BLANK}|[,[\\]{}]|$)|[ \\t]#|[${BREAKS},[\\]{}]`, 'g'),
};

export type Context = keyof typeof PLAIN_ENDS;

const SINGLE_QUOTED_STOP = new RegExp(`'|${BLANK}`, 'g');
const DOUBLE_QUOTED_STOP = new RegExp(`["\\\\]|${BLANK}`, 'g');
const BLOCK_HEADER = new RegExp(`[|>](?:[-+][1-9]?|[1-9][-+]?)?(?=[ \\t]*(?:[#${BREAKS}]|$))`, 'y');

const ESCAPES: Readonly<Record<string, string>> = {
  '0': '\0',
  a: '\u0007',
  b: '\b',
  t: '\t',
  n: '\n',
  v: '\v',
  f: '\f',
  r: '\r',
  e: '\u001b',
  N: '\u0085',
  _: '\u00a0',
  L: '\u2028',
  P: '\u2029',
};
const HEX_DIGITS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 };

export class Scanner {
  readonly text: string;
  /** The offset of the next character. */
  at: number;
  #lineStart: number;
  /** The offset of the first token of the current line. */
  #firstToken = -1;

  constructor(text: string) {
    this.text = text;
    this.at = this.#lineStart = text.startsWith('\ufeff') ? 1 : 0;
  }

  /** The next character; empty at the end of the text. */
  get char(): string {
    return this.text.charAt(this.at);
  }

  /** The column of the next character, from 0. */
  get column(): number {
    return this.at - this.#lineStart;
  }

  get isFirstInLine(): boolean {
    return this.at === this.#firstToken;
  }

  /** True at the end of the text, and at a line that starts with `---` or `...`. */
  get isAtDocumentEnd(): boolean {
    return this.char === '' || (this.column === 0 && (this.sees('---') || this.sees('...')));
  }

  /** Returns whether the text continues with `indicator`, followed by white space or the end of the text. */
  sees(indicator: string): boolean {
    const after = this.text.charAt(this.at + indicator.length);
    return this.text.startsWith(indicator, this.at) && ` \t${BREAKS}`.includes(after);
  }

  /** Skips white space and comments. Unlike the specification, Go needs no space before `#`. */
  skipToToken(context: Context): void {
    const from = this.at;
    for (this.#skipBlanks(); this.char === '#'; this.#skipBlanks()) this.skipRestOfLine();
    if (from > this.#lineStart) return;
    this.#firstToken = this.at;
    const isIndentedByTab = this.text.slice(this.#lineStart, this.at).includes('\t');
    if (context === 'block' && isIndentedByTab && this.char !== '') throw new NotGoYaml();
  }

  skipRestOfLine(): string {
    return this.#takeUntil(LINE_BREAK);
  }

  /** Consumes a tag, an anchor or an alias, and returns it with its leading `!`, `&` or `*`. */
  word(context: Context): string {
    return this.#takeUntil(context === 'block' ? END_OF_WORD : END_OF_FLOW_WORD);
  }

  /** Returns whether a key and its colon follow on this line, without consuming them. */
  seesBlockKey(): boolean {
    const at = this.at;
    const lineStart = this.#lineStart;
    while (this.char === '!' || this.char === '&') {
      this.word('block');
      this.#skipSpaces();
    }
    if (this.char === '"' || this.char === "'") this.quoted();
    else if (!'[{|>#'.includes(this.char)) this.#takeUntil(PLAIN_ENDS.block);
    this.#skipSpaces();
    const isKey = this.#lineStart === lineStart && this.sees(':');
    [this.at, this.#lineStart] = [at, lineStart];
    return isKey;
  }

  /**
   * Consumes an unquoted scalar. Outside brackets, following lines belong to it if they are indented more than
   * `parentIndent`.
   */
  plain(context: Context, parentIndent: number): Scalar<string> {
    if (/[,[\]{}#&*!|>%@`]/.test(this.char) || ['-', '?', ':'].some((each) => this.sees(each))) {
      throw new NotGoYaml();
    }
    const start = this.at;
    let value = this.#plainLine(context);
    for (;;) {
      const end = this.at;
      const lineStart = this.#lineStart;
      const gap = this.#skipBlanks();
      const indent = gap.slice(this.#lineStart - end).search(/[^ ]|$/);
      const mayContinue =
        this.#lineStart > lineStart &&
        (context !== 'block' || indent > parentIndent) &&
        this.char !== '#' &&
        !this.isAtDocumentEnd;
      const line = mayContinue ? this.#plainLine(context) : '';
      if (line === '') {
        [this.at, this.#lineStart] = [end, lineStart];
        return scalarOf(value, Scalar.PLAIN, start, end);
      }
      value += foldWhiteSpace(gap) + line;
    }
  }

  /** Consumes a quoted scalar. Unlike the specification, Go accepts any indentation on its following lines. */
  quoted(): Scalar<string> {
    const start = this.at;
    const quote = this.text[this.at++];
    let value = '';
    for (;;) {
      value += this.#takeUntil(quote === "'" ? SINGLE_QUOTED_STOP : DOUBLE_QUOTED_STOP);
      if (this.char === quote) {
        this.at++;
        if (quote === '"' || this.char !== quote) break;
        value += this.text.charAt(this.at++);
      } else value += this.char === '\\' ? this.#escape() : foldWhiteSpace(this.#skipBlanks());
      if (this.isAtDocumentEnd) throw new NotGoYaml();
    }
    const type = quote === "'" ? Scalar.QUOTE_SINGLE : Scalar.QUOTE_DOUBLE;
    return scalarOf(value, type, start, this.at);
  }

  /**
   * Consumes a block scalar, which starts with `|` or `>`. At the end of the file, its value ends in a line break only
   * if the file does.
   */
  block(parentIndent: number): Scalar<string> {
    const start = this.at;
    BLOCK_HEADER.lastIndex = start;
    const header = BLOCK_HEADER.exec(this.text)?.[0];
    if (header === undefined) throw new NotGoYaml();
    this.skipRestOfLine();
    this.#takeBreak();
    const digit = /\d/.exec(header)?.[0];
    const written = digit === undefined ? null : Math.max(0, parentIndent) + Number(digit);
    const first = this.#emptyLines(written ?? Infinity);
    const indent = written ?? Math.max(first.widest, parentIndent + 1, 1);
    const isFolded = header.startsWith('>');
    let value = '';
    let lastBreak = '';
    let emptyLines = first.breaks;
    let wasIndented = false;
    while (this.column === indent && this.char !== '') {
      const isIndented = this.char === ' ' || this.char === '\t';
      const folds = isFolded && lastBreak === '\n' && !wasIndented && !isIndented;
      value += (folds ? emptyLines || ' ' : lastBreak + emptyLines) + this.skipRestOfLine();
      lastBreak = this.#takeBreak();
      emptyLines = this.#emptyLines(indent).breaks;
      wasIndented = isIndented;
    }
    if (!header.includes('-')) value += lastBreak;
    if (header.includes('+')) value += emptyLines;
    if (this.char !== '') this.at = this.#lineStart;
    return scalarOf(value, isFolded ? Scalar.BLOCK_FOLDED : Scalar.BLOCK_LITERAL, start, this.at);
  }

  /**
   * Skips empty lines, and at most `indent` spaces of the next line. Returns the line breaks, and the widest
   * indentation that it skipped.
   */
  #emptyLines(indent: number): { readonly breaks: string; readonly widest: number } {
    let breaks = '';
    let widest = 0;
    for (;;) {
      while (this.column < indent && this.char === ' ') this.at++;
      widest = Math.max(widest, this.column);
      if (this.column < indent && this.char === '\t') throw new NotGoYaml();
      const next = this.#takeBreak();
      if (next === '') return { breaks, widest };
      breaks += next;
    }
  }

  #plainLine(context: Context): string {
    const start = this.at;
    this.#takeUntil(PLAIN_ENDS[context]);
    while (this.at > start && ' \t'.includes(this.text.charAt(this.at - 1))) this.at--;
    return this.text.slice(start, this.at);
  }

  #escape(): string {
    this.at++;
    if (this.#takeBreak() !== '') return breaksIn(this.#skipBlanks()).join('');
    const letter = this.text.charAt(this.at++);
    // Go also accepts the escape \', which the specification does not have.
    if (/[ \t"'/\\]/.test(letter)) return letter;
    const known = ESCAPES[letter];
    if (known !== undefined) return known;
    const digits = this.text.slice(this.at, (this.at += HEX_DIGITS[letter] ?? 0));
    if (!/^[\da-f]+$/i.test(digits) || parseInt(digits, 16) > 0x10_ffff) throw new NotGoYaml();
    return String.fromCodePoint(parseInt(digits, 16));
  }

  /** Consumes and returns the next character if it is a line break. Otherwise returns the empty string. */
  #takeBreak(): string {
    if (this.char === '' || !BREAKS.includes(this.char)) return '';
    const taken = normalBreak(this.char);
    this.#lineStart = this.at += this.text.startsWith('\r\n', this.at) ? 2 : 1;
    return taken;
  }

  #skipSpaces(): void {
    while (this.char === ' ' || this.char === '\t') this.at++;
  }

  /** Consumes and returns spaces, tabs and line breaks. */
  #skipBlanks(): string {
    const gap = this.#takeUntil(NOT_BLANK);
    let indent = 0;
    while (indent < gap.length && ' \t'.includes(gap.charAt(gap.length - 1 - indent))) indent++;
    if (indent < gap.length) this.#lineStart = this.at - indent;
    return gap;
  }

  #takeUntil(stop: RegExp): string {
    const start = (stop.lastIndex = this.at);
    this.at = stop.exec(this.text)?.index ?? this.text.length;
    return this.text.slice(start, this.at);
  }
}

export function scalarOf(
  value: string,
  type: Scalar.Type,
  start: number,
  end: number,
): Scalar<string> {
  const scalar = new Scalar(value);
  scalar.type = type;
  scalar.range = [start, end, end];
  return scalar;
}

/** Folds white space inside a scalar: a single line break becomes a space, and each empty line becomes a line break. */
function foldWhiteSpace(gap: string): string {
  if (gap === ' ') return gap;
  const [first, ...rest] = breaksIn(gap);
  if (first === undefined) return gap;
  return first === '\n' ? rest.join('') || ' ' : first + rest.join('');
}

function breaksIn(gap: string): readonly string[] {
  return (gap.match(LINE_BREAK) ?? []).map(normalBreak);
}

function normalBreak(lineBreak: string): string {
  return lineBreak === '\u2028' || lineBreak === '\u2029' ? lineBreak : '\n';
}
