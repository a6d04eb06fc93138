/** Templates for HTML, prepared once for each context in which they are called. Pure. */

import type { Definition } from '../parse/ast.ts';
import { BUILTINS } from '../functions/builtins.ts';
import { programOf } from '../executor.ts';
import { ALERTMANAGER_FUNCTIONS } from '../functions/functions.ts';
import type { FunctionSet } from '../operands.ts';
import type { Lookup, Program } from '../run.ts';
import { HtmlEscaper } from './escape.ts';
import { HTML_ESCAPERS } from './escapers.ts';

const FUNCTIONS: FunctionSet = new Map(
  Object.entries({ ...BUILTINS, ...ALERTMANAGER_FUNCTIONS, ...HTML_ESCAPERS }),
);

export class HtmlPrograms {
  readonly #escaper: HtmlEscaper;
  readonly #programs = new Map<string, Program>();

  /** `definition` returns the templates that can be called. */
  constructor(definition: (name: string) => Definition | undefined) {
    this.#escaper = new HtmlEscaper(definition);
  }

  /** The program of a whole document. Throws `TemplateError` where a value cannot be escaped. */
  document(definition: Definition): Program {
    return programOf(this.#escaper.document(definition).body, FUNCTIONS);
  }

  /** A template by the name that the escaped templates use for it. */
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
