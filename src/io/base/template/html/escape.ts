/**
 * Rewrites a template for safe HTML output. It appends the escapers for each action's context to the action's pipeline,
 * and removes comments. Pure.
 *
 * Data can never end an element, an attribute, a script or a style of the template. If a context has no safe escaper,
 * or depends on the data, the result is a {@link TemplateError}. A template that is called in two contexts is rewritten
 * twice, under two names.
 */

import { TemplateError } from '../errors.ts';
import {
  type ActionNode,
  type At,
  type BranchNode,
  type CallNode,
  type Command,
  type Definition,
  type Node,
  type Operand,
  type Pipeline,
  type RangeNode,
  type TextNode,
} from '../parse/ast.ts';
import {
  contextKey,
  contextOfValue,
  contextText,
  isSame,
  joinContexts,
  TEXT,
  type Context,
} from './context.ts';
import { escapersFor } from './placement.ts';
import { AmbiguousHtml, isLiteral, scan, type Scan } from './transitions.ts';

/** The rewritten nodes, and the context after them. `end` is null if control never gets past them, as after `break`. */
interface Escaped {
  readonly nodes: readonly Node[];
  readonly end: Context | null;
}

export class HtmlEscaper {
  readonly #definition: (name: string) => Definition | undefined;
  /** The rewritten templates, by their new names. */
  readonly #made = new Map<string, Definition>();
  /**
   * The context in which each rewritten template ends. While a template is still being rewritten, this holds an assumed
   * context.
   */
  readonly #ends = new Map<string, Context | null>();
  /** The templates that call themselves, so that their assumed end context has been relied on. */
  readonly #recursive = new Set<string>();
  /** The contexts at `break` and `continue` of the innermost range. */
  #jumps: Context[] = [];

  /** `definition` looks up a template that a document may call. */
  constructor(definition: (name: string) => Definition | undefined) {
    this.#definition = definition;
  }

  /** Rewrites a whole document, which must end in plain text. Throws {@link TemplateError}. */
  document(definition: Definition): Definition {
    const { end, nodes } = this.#listOrNothing(definition.body);
    if (end !== null && !isSame(end, TEXT)) {
      throw new TemplateError(definition, `the document ends ${contextText(end)}`);
    }
    return { ...definition, body: nodes };
  }

  /** Returns a rewritten template by the name under which other rewritten templates call it. */
  definition(name: string): Definition | undefined {
    return this.#made.get(name);
  }

  /**
   * Rewrites top-level nodes. After an error, it discards the state of half-rewritten templates, so that the escaper
   * can be used again.
   */
  #listOrNothing(nodes: readonly Node[]): Escaped {
    try {
      return this.#list(nodes, TEXT);
    } catch (error) {
      for (const name of this.#ends.keys()) if (!this.#made.has(name)) this.#ends.delete(name);
      this.#recursive.clear();
      this.#jumps = [];
      throw error;
    }
  }

  #list(nodes: readonly Node[], start: Context): Escaped {
    let end: Context | null = start;
    const escaped: Node[] = [];
    for (const node of nodes) {
      // Nodes after `break` are never rendered.
      if (end === null) break;
      const next = this.#node(node, end);
      escaped.push(...next.nodes);
      end = next.end;
    }
    return { nodes: escaped, end };
  }

  #node(node: Node, context: Context): Escaped {
    switch (node.kind) {
      case 'text':
        return escapeText(node, context);
      case 'action':
        return escapeAction(node, context);
      case 'if':
      case 'with':
        return this.#branches(node, context);
      case 'range':
        return this.#range(node, context);
      case 'template':
        return this.#call(node, context);
      case 'break':
      case 'continue':
        this.#jumps.push(context);
        return { nodes: [node], end: null };
    }
  }

  #branches(node: BranchNode, context: Context): Escaped {
    const bodies = node.branches.map(({ body }) => this.#list(body, context));
    const otherwise = this.#list(node.otherwise ?? [], context);
    const branches = node.branches.map((branch, i) => ({
      ...branch,
      body: (bodies[i] as Escaped).nodes,
    }));
    const ends = [...bodies, otherwise].map(({ end }) => end);
    const rest = node.otherwise === null ? null : otherwise.nodes;
    return { nodes: [{ ...node, branches, otherwise: rest }], end: joinBranchEnds(node, ends) };
  }

  #range(node: RangeNode, context: Context): Escaped {
    const outer = this.#jumps;
    this.#jumps = [];
    const once = this.#list(node.body, context);
    const after = joinBranchEnds(node, [once.end, ...this.#jumps]);
    // Check the body again from its own end context, because each iteration continues where the previous one ended.
    const twice = after === null ? null : this.#list(node.body, after).end;
    const looped = joinBranchEnds(node, [after, twice, ...this.#jumps]);
    this.#jumps = outer;
    const otherwise = this.#list(node.otherwise ?? [], context);
    const rest = node.otherwise === null ? null : otherwise.nodes;
    return {
      nodes: [{ ...node, body: once.nodes, otherwise: rest }],
      end: joinBranchEnds(node, [looped, otherwise.end]),
    };
  }

  #call(node: CallNode, context: Context): Escaped {
    const name = isSame(context, TEXT) ? node.name : `${node.name} ${contextKey(context)}`;
    const known = this.#ends.get(name);
    if (known === undefined) this.#escape(name, node, context);
    else if (!this.#made.has(name)) this.#recursive.add(name);
    return { nodes: [{ ...node, name }], end: this.#ends.get(name) ?? null };
  }

  /** Escapes a template for the context in which it is called. */
  #escape(name: string, node: CallNode, context: Context): void {
    const definition = this.#definition(node.name);
    if (definition === undefined) throw new TemplateError(node, `no such template "${node.name}"`);
    const outer = this.#jumps;
    // A recursive template needs its own end context before that is known. Assume that it ends in the context where it
    // starts. If that is wrong, try once more with the context that resulted.
    let assumed: Context | null = context;
    for (let tries = 0; ; tries++) {
      this.#ends.set(name, assumed);
      const { end, nodes } = this.#list(definition.body, context);
      const isRight = !this.#recursive.has(name) || isSameEnd(end, assumed);
      if (isRight) {
        this.#ends.set(name, end);
        this.#made.set(name, { ...definition, name, body: nodes });
        break;
      }
      if (tries > 0) {
        throw new TemplateError(node, `template "${node.name}" calls itself in different contexts`);
      }
      assumed = end;
    }
    this.#jumps = outer;
  }
}

function isSameEnd(a: Context | null, b: Context | null): boolean {
  return a === null || b === null ? a === b : isSame(a, b);
}

/** Returns the context after a node, given the end context of each branch. Throws if the branches disagree. */
function joinBranchEnds(
  node: BranchNode | RangeNode,
  ends: readonly (Context | null)[],
): Context | null {
  return ends.reduce((all, end) => {
    if (all === null || end === null) return all ?? end;
    const both = joinContexts(all, end);
    if (both !== null) return both;
    const descriptions = `one ends ${contextText(all)}, one ${contextText(end)}`;
    throw new TemplateError(
      node,
      `{{${node.kind}}} branches end in different contexts: ${descriptions}`,
    );
  }, null);
}

// -----------------------------------------------------------------------------------------------
// Actions

/** Go's built-in escaping functions, each with the contextual escapers that it can take the place of. */
const OWN_ESCAPERS: Readonly<Record<string, readonly string[]>> = {
  html: ['_html_text', '_html_raw_text', '_html_attribute', '_html_unquoted'],
  urlquery: ['_html_url_part', '_html_url'],
};

function escapeAction(node: ActionNode, before: Context): Escaped {
  const { pipeline } = node;
  if (pipeline.variables.length > 0) return { nodes: [node], end: before };
  const context = contextOfValue(before);
  const escapers = escapersFor(context);
  if (escapers === null) {
    throw new TemplateError(node, `an action ${contextText(context)} cannot be escaped`);
  }
  const commands = withEscapers(pipeline, escapers, context);
  // In a script, a slash after an inserted value is a division.
  const end = context.state === 'script' ? ({ ...context, slash: 'division' } as const) : context;
  return { nodes: [{ ...node, pipeline: { ...pipeline, commands } }], end };
}

/** Returns the commands of a pipeline with the escapers appended. */
function withEscapers(
  { commands }: Pipeline,
  escapers: readonly string[],
  { delimiter }: Context,
): readonly Command[] {
  for (const [i, command] of commands.entries()) {
    const name = functionOf(command);
    const isLast = i === commands.length - 1;
    const isAllowed = isLast && !(name === 'html' && delimiter === 'space');
    if (Object.hasOwn(OWN_ESCAPERS, name) && !isAllowed) {
      const hint = 'values are escaped by themselves: leave it out';
      throw new TemplateError(command, `"${name}" cannot be used here (hint: ${hint})`);
    }
  }
  const last = commands.at(-1) as Command;
  const own = functionOf(last);
  const replaced = Object.hasOwn(OWN_ESCAPERS, own) ? (OWN_ESCAPERS[own] ?? []) : [];
  if (!escapers.some((name) => replaced.includes(name))) {
    return [...commands, ...escapers.map((name) => call(name, last))];
  }
  // The pipeline ends in `html` or `urlquery`, which does the work of one of the escapers. Use it instead of that
  // escaper, so that nothing is escaped twice.
  const [, ...values] = last.operands;
  return [
    ...commands.slice(0, -1),
    ...(values.length === 0 ? [] : [call('_html_values', last, values)]),
    ...escapers.map((name) => call(replaced.includes(name) ? own : name, last)),
  ];
}

function call(name: string, at: At, values: readonly Operand[] = []): Command {
  const { offset, source } = at;
  return { source, offset, operands: [{ kind: 'function', name, source, offset }, ...values] };
}

function functionOf({ operands: [first] }: Command): string {
  return first.kind === 'function' ? first.name : '';
}

// -----------------------------------------------------------------------------------------------
// Text

function escapeText(node: TextNode, start: Context): Escaped {
  let context = start;
  let written = '';
  for (let rest = node.text; rest !== '';) {
    const next = scanAt(node, context, rest);
    written += visible(context, next, rest);
    context = next.context;
    rest = rest.slice(next.length);
  }
  return { nodes: written === '' ? [] : [{ ...node, text: written }], end: context };
}

function scanAt(node: TextNode, context: Context, rest: string): Scan {
  try {
    return scan(context, rest);
  } catch (error) {
    if (!(error instanceof AmbiguousHtml)) throw error;
    throw new TemplateError(node, `this HTML is ambiguous: ${error.message}`);
  }
}

/**
 * Returns the output for one scan of literal text. Comments are removed, and a `<` that does not begin a tag is
 * escaped.
 */
function visible(before: Context, { context: after, length }: Scan, rest: string): string {
  const text = rest.slice(0, length);
  if (isComment(before)) return spaceFor(before, text);
  const kept = isComment(after) ? text.replace(/(<!--|\/\*|\/\/|<!|--|#!)$/, '') : text;
  if (before.delimiter === 'none' && isLiteral(before.state)) {
    // Look ahead in `rest`, because this scan may end between `</` and `script`.
    const isTag = (at: number): boolean => /^<(?:\/?script|!--)/i.test(rest.slice(at, at + 8));
    return kept.replaceAll('<', (mark, at: number) => (isTag(at) ? String.raw`\x3C` : mark));
  }
  if (before.state !== 'text' && before.state !== 'raw text') return kept;
  const tag = after.state === 'tag' ? kept.lastIndexOf('<') : kept.length;
  return kept.slice(0, tag).replace(/<(?!!doctype)/gi, '&lt;') + kept.slice(tag);
}

function isComment({ delimiter, state }: Context): boolean {
  return delimiter === 'none' && state.endsWith('comment');
}

/**
 * Returns the white space that replaces a removed comment. A comment separates the tokens around it, and in a script a
 * comment with a line break can end a statement.
 */
function spaceFor({ state }: Context, text: string): string {
  if (state === 'style comment') return ' ';
  if (state !== 'script comment') return '';
  return /[\n\r\u2028\u2029]/.test(text) ? '\n' : ' ';
}
