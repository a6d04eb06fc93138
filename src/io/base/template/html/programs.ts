/** Compiles templates for HTML output. Each template is compiled once for each context in which it is called. Pure. */

import { programOf } from '../executor.ts';
import { BUILTINS } from '../functions/builtins.ts';
import { ALERTMANAGER_FUNCTIONS } from '../functions/functions.ts';
import type { FunctionSet } from '../operands.ts';
import type { Definition } from '../parse/ast.ts';
import type { Lookup, Program } from '../run.ts';
import { HtmlEscaper } from './escape.ts';
import { HTML_ESCAPERS } from './escapers.ts';

const FUNCTIONS: FunctionSet = new Map(
  Object.entries({ ...BUILTINS, ...ALERTMANAGER_FUNCTIONS, ...HTML_ESCAPERS }),
);

export class HtmlPrograms {
  readonly #escaper: HtmlEscaper;
  readonly #programs = new Map<string, Program>();

  /** `definition` looks up a template that a document may call. */
  constructor(definition: (name: string) => Definition | undefined) {
    this.#escaper = new HtmlEscaper(definition);
  }

  /** Returns the program for a whole document. Throws `TemplateError` if a value cannot be escaped safely. */
  document(definition: Definition): Program {
    return programOf(this.#escaper.document(definition).body, FUNCTIONS);
  }

  /** Returns the program of a template, by the name under which the rewritten templates call it. */
  readonly lookup: Lookup = (name) => {
    const known = this.#programs.get(name);
    if (known !== undefined) return known;
    const definition = this.#escaper.definition(name);
    if (definition === undefined) return undefined;
    const program = programOf(definition.body, FUNCTIONS);
    this.#programs.set(name, program);
    return program;
  };
}
