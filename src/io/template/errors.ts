/** An error in a template or its execution, with its place. */

import { placeOf, type At, type TextPosition } from './parse/ast.ts';

export class TemplateError extends Error {
  override readonly name = 'TemplateError';
  readonly place: TextPosition;
  /** UTF-16 code units from the start of the source. */
  readonly offset: number;
  /** The message without the place. */
  readonly reason: string;
  /** Whether the template is valid, but its work or output is too large for this data. */
  readonly overLimit: boolean;

  constructor(at: At, reason: string, overLimit = false) {
    const place = placeOf(at);
    super(`${place.file}:${place.line}:${place.column}: ${reason}`);
    this.place = place;
    this.offset = at.offset;
    this.reason = reason;
    this.overLimit = overLimit;
  }
}

/** A rendering has reached the limit of its output. */
export class OutputLimitError extends TemplateError {
  /** The output up to the limit. */
  readonly output: string;

  constructor(at: At, output: string) {
    super(at, `it makes over ${output.length} characters with this data`, true);
    this.output = output;
  }
}
