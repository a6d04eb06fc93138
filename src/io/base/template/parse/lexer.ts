/**
 * Splits a template into text and the tokens of its actions. It handles trim markers and comments,
 * so the parser never sees them. Pure.
 */

import { TemplateError } from '../errors.ts';
import type { Source } from './ast.ts';

export type TokenKind =
  | 'text'
  /** `{{` */
  | 'open'
  /** `}}` */
  | 'close'
  | 'space'
  /** A word that begins a control action, such as `if`; see {@link KEYWORDS}. */
  | 'keyword'
  | 'identifier'
  | 'boolean'
  | 'nil'
  | 'dot'
  /** A field name, including its leading dot. */
  | 'field'
  /** A variable name, including its `$`. */
  | 'variable'
  /** A quoted or raw string, including its quotes. */
  | 'string'
  | 'character'
  | 'number'
  | ':='
  | '='
  | ','
  | '|'
  | '('
  | ')'
  | 'end of file';

export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  readonly offset: number;
}

const KEYWORDS = new Set('block break continue define else end if range template with'.split(' '));

const WORD = /[\p{L}\p{Nd}_]+/uy;
const FIELD_OR_VARIABLE = /[.$][\p{L}\p{Nd}_]*/uy;
const NUMBER =
  /[+-]?(?:0[xX][\da-fA-F_]*(?:\.[\da-fA-F_]*)?(?:[pP][+-]?[\d_]*)?|0[bBoO][\d_]*|[\d_]*(?:\.[\d_]*)?(?:[eE][+-]?[\d_]*)?)/y;
const QUOTED = /"(?:[^"\\\n]|\\[^\n])*"/y;
const CHARACTER = /'(?:[^'\\\n]|\\[^\n])*'/y;
const RAW = /`[^`]*`/y;
/** Matches what may directly follow a name. */
const TERMINATOR = /[ \t\r\n.,|:()]|\}\}|$/y;

/** Splits a source into tokens. Throws {@link TemplateError}. */
export function tokensOf(source: Source): readonly Token[] {
  return new Lexer(source).tokens();
}

class Lexer {
  readonly #source: Source;
  readonly #text: string;
  readonly #tokens: Token[] = [];
  #at = 0;

  constructor(source: Source) {
    this.#source = source;
    this.#text = source.text;
  }

  tokens(): readonly Token[] {
    let trims = false;
    while (this.#at < this.#text.length) {
      const open = this.#text.indexOf('{{', this.#at);
      const end = open < 0 ? this.#text.length : open;
      const trimsBefore = this.#text[open + 2] === '-' && open >= 0 && this.#isSpace(open + 3);
      this.#addText(end, trims, trimsBefore);
      if (open < 0) break;
      this.#at = open + 2 + (trimsBefore ? 2 : 0);
      trims = this.#comment(open) ?? this.#action(open);
    }
    this.#add('end of file', this.#text.length, '');
    return this.#tokens;
  }

  #addText(end: number, trimsStart: boolean, trimsEnd: boolean): void {
    let start = this.#at;
    let stop = end;
    if (trimsStart) while (start < stop && this.#isSpace(start)) start++;
    if (trimsEnd) while (stop > start && this.#isSpace(stop - 1)) stop--;
    if (stop > start) this.#add('text', start, this.#text.slice(start, stop));
    this.#at = end;
  }

  /**
   * Skips a comment, and returns whether it ends with a trim marker. Returns undefined if the action is not a comment.
   */
  #comment(open: number): boolean | undefined {
    if (!this.#text.startsWith('/*', this.#at)) return undefined;
    const end = this.#text.indexOf('*/', this.#at + 2);
    if (end < 0) this.#fail(open, 'unclosed comment');
    this.#at = end + 2;
    const close = this.#closeAt(this.#at);
    if (close === 0) this.#fail(end, 'a comment fills its whole action: "*/}}" or "*/ -}}"');
    this.#at += close;
    return close > 2;
  }

  /** Reads the tokens of an action, and returns whether it ends with a trim marker. */
  #action(open: number): boolean {
    this.#add('open', open, '{{');
    let depth = 0;
    for (;;) {
      const offset = this.#at;
      const close = this.#closeAt(offset);
      if (close > 0) {
        this.#at += close;
        if (depth > 0) this.#fail(offset, 'unclosed left parenthesis');
        this.#add('close', offset, '}}');
        return close > 2;
      }
      if (offset >= this.#text.length) this.#fail(open, 'unclosed action');
      const kind = this.#word(offset);
      if (kind === '(') depth++;
      if (kind === ')' && --depth < 0) this.#fail(offset, 'unexpected right parenthesis');
      this.#add(kind, offset, this.#text.slice(offset, this.#at));
    }
  }

  /** Advances past the token that begins at `offset`, and returns its kind. */
  #word(offset: number): TokenKind {
    const char = this.#text.charAt(offset);
    switch (char) {
      case ' ':
      case '\t':
      case '\r':
      case '\n':
        this.#space();
        return 'space';
      case '|':
      case '(':
      case ')':
      case '=':
      case ',':
        this.#at++;
        return char;
      case ':':
        if (!this.#text.startsWith(':=', offset)) this.#fail(offset, 'expected :=');
        this.#at += 2;
        return ':=';
      case '"':
        return this.#quoted(QUOTED, 'string', 'unterminated quoted string');
      case '`':
        return this.#quoted(RAW, 'string', 'unterminated raw quoted string');
      case "'":
        return this.#quoted(CHARACTER, 'character', 'unterminated character constant');
      case '.':
        if (/\d/.test(this.#text.charAt(offset + 1))) return this.#number(offset);
        return this.#name(FIELD_OR_VARIABLE).length > 1 ? 'field' : 'dot';
      case '$':
        this.#name(FIELD_OR_VARIABLE);
        return 'variable';
      default:
        return /[+\-\d]/.test(char) ? this.#number(offset) : this.#identifier(offset);
    }
  }

  /** Skips white space, except for the space that begins a closing trim marker (` -}}`). */
  #space(): void {
    while (this.#isSpace(this.#at)) this.#at++;
    if (this.#closeAt(this.#at - 1) > 0) this.#at--;
  }

  /** Returns the length of the closing delimiter at `at`, including its trim marker, or 0 if there is none. */
  #closeAt(at: number): number {
    if (this.#text.startsWith('}}', at)) return 2;
    return this.#isSpace(at) && this.#text.startsWith('-}}', at + 1) ? 4 : 0;
  }

  #identifier(offset: number): TokenKind {
    const word = this.#name(WORD);
    if (word === '') this.#badCharacter(offset);
    if (word === 'true' || word === 'false') return 'boolean';
    if (word === 'nil') return 'nil';
    return KEYWORDS.has(word) ? 'keyword' : 'identifier';
  }

  #name(pattern: RegExp): string {
    const name = this.#matched(pattern);
    TERMINATOR.lastIndex = this.#at;
    if (name !== '' && !TERMINATOR.test(this.#text)) this.#badCharacter(this.#at);
    return name;
  }

  #number(offset: number): TokenKind {
    const number = this.#matched(NUMBER);
    WORD.lastIndex = this.#at;
    const rest = WORD.exec(this.#text)?.[0] ?? '';
    if (rest === 'i') this.#fail(offset, 'complex numbers are not supported');
    if (rest !== '') this.#fail(offset, `bad number syntax: "${number}${rest}"`);
    return 'number';
  }

  #quoted(pattern: RegExp, kind: TokenKind, fault: string): TokenKind {
    const offset = this.#at;
    if (this.#matched(pattern) === '') this.#fail(offset, fault);
    return kind;
  }

  /**
   * Advances past a match of `pattern` at the current position and returns it. Returns '' if the pattern does not match
   * there.
   */
  #matched(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#text)?.[0] ?? '';
    this.#at += text.length;
    return text;
  }

  #isSpace(at: number): boolean {
    const code = this.#text.charCodeAt(at);
    return code === 32 || code === 9 || code === 10 || code === 13;
  }

  #add(kind: TokenKind, offset: number, text: string): void {
    this.#tokens.push({ kind, text, offset });
  }

  #badCharacter(offset: number): never {
    const char = String.fromCodePoint(this.#text.codePointAt(offset) ?? 0);
    this.#fail(offset, `unexpected character ${JSON.stringify(char)} in an action`);
  }

  #fail(offset: number, reason: string): never {
    throw new TemplateError({ source: this.#source, offset }, reason);
  }
}
