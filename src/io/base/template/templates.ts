/**
 * A set of named Go templates with Alertmanager's functions. It renders template strings, which may call the named
 * templates.
 *
 * Rendering is pure. `TEMPLATE_LIMITS` limits the work and the output of every rendering. An error is a {@link
 * TemplateError} that names the file, the line and the column.
 */

import { TemplateError } from './errors.ts';
import { programOf, renderProgram } from './executor.ts';
import { BUILTINS } from './functions/builtins.ts';
import { hintForFunction } from './functions/foreign-functions.ts';
import { ALERTMANAGER_FUNCTIONS } from './functions/functions.ts';
import { HtmlPrograms } from './html/programs.ts';
import type { FunctionSet } from './operands.ts';
import { isBlank, type Definition, type Node, type Source } from './parse/ast.ts';
import { parseSource, type ParsedSource } from './parse/parser.ts';
import { ParsedTexts } from './parsed-texts.ts';
import type { Lookup, Program } from './run.ts';
import type { GoValue, RenderContext } from './values.ts';

/** The functions of notification templates. */
const FUNCTIONS: FunctionSet = new Map(Object.entries({ ...BUILTINS, ...ALERTMANAGER_FUNCTIONS }));

interface Text {
  readonly source: Source;
  readonly program: Program;
  /** The programs of the templates that this string itself defines. */
  readonly own: ReadonlyMap<string, Program>;
  readonly main: readonly Node[];
  readonly definitions: ReadonlyMap<string, Definition>;
  /** The HTML form, created when the string is first rendered as HTML. */
  html: HtmlText | null;
}

interface HtmlText {
  readonly program: Program;
  readonly lookup: Lookup;
}

export class Templates {
  readonly #definitions: ReadonlyMap<string, Definition>;
  readonly #programs: ReadonlyMap<string, Program>;
  readonly #html = new HtmlPrograms((name) => this.#definitions.get(name));
  /** A cache of recently rendered template strings, in parsed form. */
  readonly #texts = new ParsedTexts((text) => this.#parsed(text));

  private constructor(definitions: ReadonlyMap<string, Definition>) {
    this.#definitions = definitions;
    this.#programs = programsOf(definitions);
  }

  /**
   * Parses the files in order into one namespace. A template in a later file replaces an earlier template of the same
   * name, unless the later one is blank. Throws {@link TemplateError}.
   */
  static parse(files: readonly Source[]): Templates {
    return Templates.of(files.map((file) => templatesOfFile(file)));
  }

  /** Like {@link parse}, for files that are already parsed. */
  static of(files: readonly ReadonlyMap<string, Definition>[]): Templates {
    const all = new Map<string, Definition>();
    for (const definitions of files) addTo(all, definitions);
    return new Templates(all);
  }

  /** Renders a template as plain text, with `data` as its dot. Throws {@link TemplateError}. */
  text(source: string, data: GoValue, context: RenderContext): string {
    if (!source.includes('{{')) return source;
    const { program, own, source: at } = this.#texts.of(source);
    return renderProgram(program, { source: at, offset: 0 }, data, context, (name) => {
      return own.get(name) ?? this.#programs.get(name);
    });
  }

  /**
   * Renders a template as HTML, and escapes each value for its context. Throws {@link TemplateError}, also if a value
   * is in a context where nothing is safe.
   */
  html(source: string, data: GoValue, context: RenderContext): string {
    const { at, lookup, program } = this.prepareHtml(source);
    return renderProgram(program, { source: at, offset: 0 }, data, context, lookup);
  }

  /**
   * Compiles a template for {@link html} without rendering it. This validates the template: it throws if a value is in
   * a context where nothing is safe.
   */
  prepareHtml(source: string): HtmlText & { readonly at: Source } {
    const text = this.#texts.of(source);
    text.html ??= this.#htmlOf(text);
    return { ...text.html, at: text.source };
  }

  /** Whether the set has a template of this name. */
  has(name: string): boolean {
    return this.#programs.has(name);
  }

  #htmlOf({ definitions, main, source }: Text): HtmlText {
    const programs =
      definitions.size === 0
        ? this.#html
        : new HtmlPrograms((name) => definitions.get(name) ?? this.#definitions.get(name));
    const program = programs.document({ name: source.name, body: main, source, offset: 0 });
    return { program, lookup: programs.lookup };
  }

  #parsed(text: string): Text {
    const source = { name: 'template', text };
    const parts = parseTemplates(source);
    const own = new Map<string, Definition>();
    for (const [name, definition] of parts.definitions) {
      if (!this.#definitions.has(name) || !isBlank(definition.body)) own.set(name, definition);
    }
    const program = programOf(parts.main, FUNCTIONS);
    return {
      source,
      program,
      own: programsOf(own),
      main: parts.main,
      definitions: own,
      html: null,
    };
  }
}

function programsOf(definitions: ReadonlyMap<string, Definition>): ReadonlyMap<string, Program> {
  return new Map([...definitions].map(([name, { body }]) => [name, programOf(body, FUNCTIONS)]));
}

function addTo(all: Map<string, Definition>, more: ReadonlyMap<string, Definition>): void {
  for (const [name, definition] of more) {
    if (!all.has(name) || !isBlank(definition.body)) all.set(name, definition);
  }
}

/**
 * Returns the templates that a file defines. As in Go, the text outside all definitions is also a template, named by
 * the file's base name. Throws {@link TemplateError}.
 */
export function templatesOfFile(
  source: Source,
  { definitions, main } = parseTemplates(source),
): ReadonlyMap<string, Definition> {
  const name = source.name.slice(source.name.lastIndexOf('/') + 1);
  const all = new Map<string, Definition>([[name, { name, body: main, source, offset: 0 }]]);
  addTo(all, definitions);
  return all;
}

/** Parses one source, and returns its definitions by name and the nodes outside them. Throws {@link TemplateError}. */
export function parseTemplates(source: Source): {
  readonly main: readonly Node[];
  readonly definitions: ReadonlyMap<string, Definition>;
} {
  const parsed = parseSource(source, {
    hasFunction: (name) => FUNCTIONS.has(name) || name === 'and' || name === 'or',
    hintFor: hintForFunction,
  });
  return { main: parsed.main, definitions: definitionsOf(source, parsed) };
}

/**
 * Returns the definitions of one source by name. Throws if the source has two non-blank definitions with the same name.
 */
export function definitionsOf(
  source: Source,
  { definitions }: ParsedSource,
): Map<string, Definition> {
  const known = new Map<string, Definition>();
  for (const definition of definitions) {
    const earlier = known.get(definition.name);
    if (earlier === undefined || isBlank(earlier.body)) known.set(definition.name, definition);
    else if (!isBlank(definition.body)) {
      const reason = `multiple definition of template "${definition.name}" in ${source.name}`;
      throw new TemplateError(definition, reason);
    }
  }
  return known;
}
