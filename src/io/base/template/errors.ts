/** The errors of parsing or executing a template. Each has the position in the source where it occurred. */

import { positionOf, type At, type TextPosition } from './parse/ast.ts';

export class TemplateError extends Error {
  override readonly name = 'TemplateError';
  readonly position: TextPosition;
  /** The offset from the start of the source, in UTF-16 code units. */
  readonly offset: number;
  /** The message without the position. */
  readonly reason: string;
  /** True if the template is valid, but exceeded a limit on work or output with this data. */
  readonly overLimit: boolean;

  constructor(at: At, reason: string, overLimit = false) {
    const position = positionOf(at);
    super(`${position.file}:${position.line}:${position.column}: ${reason}`);
    this.position = position;
    this.offset = at.offset;
    this.reason = reason;
    this.overLimit = overLimit;
  }
}

/** Thrown when a rendering reaches the limit on its output. */
export class OutputLimitError extends TemplateError {
  /** The output up to the limit. */
  readonly output: string;

  constructor(at: At, output: string) {
    super(at, `it makes over ${output.length} characters with this data`, true);
    this.output = output;
  }
}
