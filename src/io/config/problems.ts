/**
 * Describes and formats the problems of a configuration file. A {@link Problem} has a line and a column, a path of
 * keys, a message, and a hint how to fix it. It is printed as one line, in a form that lets an editor jump to the
 * position.
 */

import { printable } from '#base/lib/text/characters.ts';
import type { InForm } from '#base/lib/text/form-messages.ts';
import type { Path } from '#base/schema/tree.ts';

export interface Problem {
  /** The path of the file as the user wrote it. */
  readonly file: string;
  /** The line, counted from 1. */
  readonly line: number;
  /** The column, counted from 1 in UTF-16 units. */
  readonly column: number;
  /**
   * The keys that lead to the value, such as `receivers[0].webhook_configs[0].url`. Empty if the problem concerns the
   * whole file.
   */
  readonly path: string;
  readonly message: string;
  /** How to fix the problem; empty if the message is enough. */
  readonly hint: string;
  /** What a form shows differently. The problems of a file have no such part, because `check config` prints them as JSON. */
  readonly inForm?: InForm;
}

/**
 * Formats a problem, such as `tocsin.yml:12:17: route.receiver: there is no receiver "x" (hint: did you mean "y"?)`.
 */
export function problemText(problem: Problem): string {
  const path = problem.path === '' ? '' : `${problem.path}: `;
  const hint = problem.hint === '' ? '' : ` (hint: ${problem.hint})`;
  const text = printable(`${path}${problem.message}${hint}`);
  return `${problem.file}:${problem.line}:${problem.column}: ${text}`;
}

export function pathText(path: Path): string {
  return path.reduce<string>((before, step) => {
    if (typeof step === 'number') return `${before}[${step}]`;
    if (!/^[\w-]+$/.test(step)) return `${before}[${JSON.stringify(step)}]`;
    return before === '' ? step : `${before}.${step}`;
  }, '');
}

/**
 * Compares problems by their position in the text. A stable sort keeps problems at one position in the order in which
 * they were found.
 */
export function byPosition(a: Problem, b: Problem): number {
  return a.line - b.line || a.column - b.column;
}
