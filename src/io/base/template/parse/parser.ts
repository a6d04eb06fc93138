/**
 * Parses the source of a template into a tree, as Go's text/template does. It reports the same
 * errors as Go's parser: unknown functions, undefined variables, misplaced actions. Pure.
 */

import { TemplateError } from '../errors.ts';
import { TEMPLATE_LIMITS } from '../limits.ts';
import type {
  Branch,
  Command,
  Definition,
  FunctionOperand,
  Node,
  NumberOperand,
  Operand,
  Pipeline,
  Source,
} from './ast.ts';
import { tokensOf, type Token, type TokenKind } from './lexer.ts';
import { characterValue, numberValue, stringValue } from './literals.ts';

export interface ParsedSource {
  /** The nodes outside of all `define`s. */
  readonly main: readonly Node[];
  /** The templates that `define` and `block` actions define, in source order. */
  readonly definitions: readonly Definition[];
}

export interface ParseOptions {
  readonly hasFunction: (name: string) => boolean;
  /** Returns a hint for the error about an unknown function, or '' if there is none. */
  readonly hintFor: (name: string) => string;
}

/** Parses a source into its main nodes and its definitions. Throws {@link TemplateError}. */
export function parseSource(source: Source, options: ParseOptions): ParsedSource {
  if (source.text.length > TEMPLATE_LIMITS.source) {
    const reason = `it has over ${TEMPLATE_LIMITS.source} characters: use several files`;
    throw new TemplateError({ source, offset: 0 }, reason);
  }
  return new Parser(source, options).parse();
}

/** What ended a list of nodes. */
type Ending = 'end' | 'else' | 'else if' | 'else with' | 'end of file';

class Parser {
  readonly #source: Source;
  readonly #options: ParseOptions;
  readonly #tokens: readonly Token[];
  readonly #definitions: Definition[] = [];
  #next = 0;
  /** The names of the variables in scope, including their `$`. */
  #variables: string[] = ['$'];
  #depth = 0;
  #ranges = 0;

  constructor(source: Source, options: ParseOptions) {
    this.#source = source;
    this.#options = options;
    this.#tokens = tokensOf(source);
  }

  parse(): ParsedSource {
    const main: Node[] = [];
    while (this.#peek().kind !== 'end of file') {
      if (this.#isDefine()) this.#define();
      else main.push(this.#node() ?? this.#failAtWord());
    }
    return { main, definitions: this.#definitions };
  }

  /** Reports an `end` or `else` that has no matching opening action. */
  #failAtWord(): never {
    this.#take();
    return this.#fail(this.#peekWord(), this.#unexpected(''));
  }

  #isDefine(): boolean {
    if (this.#peek().kind !== 'open') return false;
    const word = this.#tokens[this.#next + 1];
    const first = word?.kind === 'space' ? this.#tokens[this.#next + 2] : word;
    return first?.kind === 'keyword' && first.text === 'define';
  }

  #define(): void {
    const { offset } = this.#take();
    this.#takeWord();
    const name = this.#templateName('define');
    this.#expect('close', 'define');
    this.#definition(name, offset);
  }

  /** Parses the body of a `define` or `block`. The body cannot see the variables of the surrounding template. */
  #definition(name: string, offset: number): void {
    const variables = this.#variables;
    const ranges = this.#ranges;
    this.#variables = ['$'];
    this.#ranges = 0;
    const [body, ending] = this.#list();
    if (ending !== 'end') this.#fail(this.#last(), `unexpected {{${ending}}} in a definition`);
    this.#expect('close', 'end');
    this.#definitions.push({ source: this.#source, offset, name, body });
    this.#variables = variables;
    this.#ranges = ranges;
  }

  /** Parses nodes up to an `end` or `else`. It consumes that keyword, but not the rest of its action. */
  #list(): readonly [readonly Node[], Ending] {
    const nodes: Node[] = [];
    this.#deeper();
    while (this.#peek().kind !== 'end of file') {
      const node = this.#node();
      if (node === null) {
        this.#depth--;
        return [nodes, this.#ending()];
      }
      nodes.push(node);
    }
    return this.#fail(this.#peek(), 'unexpected end of file: an {{end}} is missing');
  }

  /** Parses one node. At `{{ end` or `{{ else`, returns null and consumes nothing. */
  #node(): Node | null {
    const start = this.#next;
    const token = this.#take();
    const { offset } = token;
    // Each node below lists `source` and `offset` itself. Spreading them from a shared object would take most of the
    // parsing time.
    const source = this.#source;
    if (token.kind === 'text') return { source, offset, kind: 'text', text: token.text };
    const word = this.#peekWord();
    if (word.kind !== 'keyword') {
      const pipeline = this.#pipeline('command', 'close');
      return { source, offset, kind: 'action', pipeline };
    }
    if (word.text === 'end' || word.text === 'else') {
      this.#next = start;
      return null;
    }
    this.#takeWord();
    switch (word.text) {
      case 'if':
      case 'with':
        return { source, offset, kind: word.text, ...this.#branches(word.text) };
      case 'range':
        return { source, offset, kind: 'range', ...this.#range() };
      case 'template':
        return this.#call(offset);
      case 'block':
        return this.#block(offset);
      case 'break':
      case 'continue':
        if (this.#ranges === 0) this.#fail(word, `{{${word.text}}} outside of {{range}}`);
        this.#expect('close', word.text);
        return { source, offset, kind: word.text };
      default:
        return this.#fail(word, `unexpected {{${word.text}}}: only the top level can have it`);
    }
  }

  /**
   * Consumes `{{ end`, `{{ else`, `{{ else if` or `{{ else with`, and returns which it was. The rest of the action is
   * not consumed.
   */
  #ending(): Ending {
    this.#take();
    if (this.#takeWord().text === 'end') return 'end';
    const word = this.#peekWord();
    if (word.kind !== 'keyword' || (word.text !== 'if' && word.text !== 'with')) return 'else';
    this.#takeWord();
    return `else ${word.text}`;
  }

  #branches(kind: 'if' | 'with'): {
    readonly branches: readonly Branch[];
    readonly otherwise: readonly Node[] | null;
  } {
    const known = this.#variables.length;
    const branches: Branch[] = [];
    let ending: Ending;
    do {
      const pipeline = this.#pipeline(kind, 'close');
      const [body, end] = this.#scoped(() => this.#list());
      branches.push({ pipeline, body });
      ending = end;
    } while (ending === `else ${kind}`);
    const otherwise = this.#otherwise(ending, kind);
    this.#variables.length = known;
    return { branches, otherwise };
  }

  #range(): {
    readonly pipeline: Pipeline;
    readonly body: readonly Node[];
    readonly otherwise: readonly Node[] | null;
  } {
    const known = this.#variables.length;
    const pipeline = this.#pipeline('range', 'close');
    this.#ranges++;
    const [body, ending] = this.#scoped(() => this.#list());
    this.#ranges--;
    const otherwise = this.#otherwise(ending, 'range');
    this.#variables.length = known;
    return { pipeline, body, otherwise };
  }

  /** Parses the `else` branch through its `{{ end }}`. Returns null if `ending` is already `end`. */
  #otherwise(ending: Ending, kind: string): readonly Node[] | null {
    if (ending !== 'end' && ending !== 'else') {
      this.#fail(this.#last(), `unexpected {{${ending}}} in {{${kind}}}`);
    }
    this.#expect('close', ending);
    if (ending === 'end') return null;
    const [otherwise, end] = this.#scoped(() => this.#list());
    if (end !== 'end') this.#fail(this.#last(), `expected {{end}}, found {{${end}}}`);
    this.#expect('close', 'end');
    return otherwise;
  }

  /** Calls `read` in a nested scope. The variables that it declares go out of scope afterwards. */
  #scoped<T>(read: () => T): T {
    const known = this.#variables.length;
    const result = read();
    this.#variables.length = known;
    return result;
  }

  #call(offset: number): Node {
    const name = this.#templateName('template');
    const hasNoPipeline = this.#peekWord().kind === 'close';
    if (hasNoPipeline) this.#takeWord();
    const pipeline = hasNoPipeline ? null : this.#pipeline('template', 'close');
    return { source: this.#source, offset, kind: 'template', name, pipeline };
  }

  #block(offset: number): Node {
    const name = this.#templateName('block');
    const pipeline = this.#pipeline('block', 'close');
    this.#definition(name, offset);
    return { source: this.#source, offset, kind: 'template', name, pipeline };
  }

  #templateName(context: string): string {
    const token = this.#takeWord();
    if (token.kind !== 'string') {
      this.#fail(token, `{{${context}}} needs the name of a template in quotes`);
    }
    return this.#string(token);
  }

  /** Parses a pipeline, and consumes the `}}` or `)` that ends it. */
  #pipeline(context: string, end: 'close' | ')'): Pipeline {
    this.#deeper();
    const { offset } = this.#peekWord();
    const { variables, assigns } = this.#declarations(context);
    const commands: Command[] = [];
    while (this.#peekWord().kind !== end) commands.push(this.#command(context));
    const close = this.#takeWord();
    if (commands.length === 0) this.#fail(close, `missing value for ${context}`);
    for (const { source, offset: at, operands } of commands.slice(1)) {
      if (/^(?:boolean|dot|nil|number|string)$/.test(operands[0].kind)) {
        const reason = 'only a function or method can follow a "|"';
        throw new TemplateError({ source, offset: at }, reason);
      }
    }
    this.#depth--;
    return { source: this.#source, offset, kind: 'pipeline', variables, assigns, commands };
  }

  /** Parses the optional start of a pipeline: `$x :=`, `$x =`, or in a range `$i, $x :=`. */
  #declarations(context: string): Pick<Pipeline, 'variables' | 'assigns'> {
    const start = this.#next;
    const variables: string[] = [];
    while (this.#peekWord().kind === 'variable') {
      const variable = this.#takeWord();
      const sign = this.#peekWord();
      if (sign.kind !== ',' && sign.kind !== ':=' && sign.kind !== '=') break;
      this.#takeWord();
      variables.push(variable.text);
      if (sign.kind !== ',') {
        const assigns = sign.kind === '=';
        if (assigns) for (const name of variables) this.#checkVariable(name, variable);
        else this.#variables.push(...variables);
        return { variables, assigns };
      }
      if (context !== 'range' || variables.length > 1) {
        this.#fail(sign, `too many declarations in ${context}`);
      }
    }
    if (variables.length > 0) this.#fail(this.#peekWord(), 'range can only declare variables');
    this.#next = start;
    return { variables, assigns: false };
  }

  /** Parses operands that are separated by spaces, and consumes a `|` after them. */
  #command(context: string): Command {
    const { offset } = this.#peekWord();
    const operands: Operand[] = [];
    for (;;) {
      const operand = this.#operand();
      if (operand !== null) operands.push(operand);
      const token = this.#peek();
      if (token.kind === '|') {
        this.#take();
        break;
      }
      if (token.kind === 'close' || token.kind === ')') break;
      if (token.kind !== 'space') this.#fail(token, this.#unexpected(` in ${context}`));
      this.#take();
    }
    const [first, ...others] = operands;
    if (first === undefined) this.#fail(this.#peek(), `missing value for ${context}`);
    return { source: this.#source, offset, operands: [first, ...others] };
  }

  /** Parses a term and the fields that follow it. Returns null if the next token does not start a term. */
  #operand(): Operand | null {
    const first = this.#peekWord();
    const term = this.#term(first);
    if (term === null) return null;
    const names: string[] = [];
    while (this.#peek().kind === 'field') names.push(this.#take().text.slice(1));
    if (names.length === 0) return term;
    switch (term.kind) {
      case 'field':
      case 'variable':
        return { ...term, names: [...term.names, ...names] };
      case 'pipeline':
      case 'function':
        return { source: this.#source, offset: term.offset, kind: 'chain', operand: term, names };
      default:
        return this.#fail(first, `unexpected . after "${first.text}"`);
    }
  }

  #term(token: Token): Exclude<Operand, { kind: 'chain' }> | null {
    const source = this.#source;
    const { offset } = token;
    switch (token.kind) {
      case 'identifier':
        this.#takeWord();
        return this.#function(token);
      case 'dot':
      case 'nil':
        this.#takeWord();
        return { source, offset, kind: token.kind };
      case 'boolean':
        this.#takeWord();
        return { source, offset, kind: 'boolean', value: token.text === 'true' };
      case 'field':
        this.#takeWord();
        return { source, offset, kind: 'field', names: [token.text.slice(1)] };
      case 'variable':
        this.#takeWord();
        this.#checkVariable(token.text, token);
        return { source, offset, kind: 'variable', variable: token.text, names: [] };
      case 'string':
        this.#takeWord();
        return { source, offset, kind: 'string', value: this.#string(token) };
      case 'character':
      case 'number':
        this.#takeWord();
        return this.#number(token);
      case '(':
        this.#takeWord();
        return this.#pipeline('a parenthesized pipeline', ')');
      default:
        return null;
    }
  }

  #function({ text: name, offset }: Token): FunctionOperand {
    if (!this.#options.hasFunction(name)) {
      const hint = this.#options.hintFor(name);
      const reason = `function "${name}" not defined${hint === '' ? '' : `: ${hint}`}`;
      throw new TemplateError({ source: this.#source, offset }, reason);
    }
    return { source: this.#source, offset, kind: 'function', name };
  }

  #number(token: Token): NumberOperand {
    const source = this.#source;
    const { offset, text } = token;
    if (token.kind === 'character') {
      const integer = characterValue(token.text);
      if (integer === null) this.#fail(token, `malformed character constant: ${token.text}`);
      const float = Number(integer);
      return { source, offset, kind: 'number', text, integer, float, isFloat: false };
    }
    const value = numberValue(token.text);
    if (typeof value === 'string') this.#fail(token, value);
    return { source, offset, kind: 'number', text, ...value };
  }

  #string(token: Token): string {
    return stringValue(token.text) ?? this.#fail(token, `invalid string syntax: ${token.text}`);
  }

  #checkVariable(name: string, token: Token): void {
    if (!this.#variables.includes(name)) this.#fail(token, `undefined variable "${name}"`);
  }

  #deeper(): void {
    if (++this.#depth <= TEMPLATE_LIMITS.depth) return;
    this.#fail(this.#peek(), `it is nested over ${TEMPLATE_LIMITS.depth} levels deep`);
  }

  #expect(kind: TokenKind, context: string): void {
    if (this.#peekWord().kind !== kind) {
      this.#fail(this.#peekWord(), this.#unexpected(` in {{${context}}}`));
    }
    this.#takeWord();
  }

  #unexpected(where: string): string {
    const { kind, text } = this.#peekWord();
    if (kind === 'keyword') return `unexpected {{${text}}}${where}`;
    return `unexpected ${text === '' ? kind : `"${text}"`}${where}`;
  }

  #peek(): Token {
    return this.#tokens[this.#next] ?? this.#last();
  }

  #take(): Token {
    const token = this.#peek();
    this.#next++;
    return token;
  }

  /** Skips a space, and returns the next token without consuming it. */
  #peekWord(): Token {
    if (this.#peek().kind === 'space') this.#next++;
    return this.#peek();
  }

  #takeWord(): Token {
    this.#peekWord();
    return this.#take();
  }

  /** The token that was consumed last. */
  #last(): Token {
    return this.#tokens[Math.min(this.#next, this.#tokens.length) - 1] as Token;
  }

  #fail(token: Token, reason: string): never {
    throw new TemplateError({ source: this.#source, offset: token.offset }, reason);
  }
}
