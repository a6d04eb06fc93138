/**
 * Problems of a configuration file: a {@link Problem} has the position in the text,
 * the position in the tree, a message, and a hint how to fix it.
 *
 * Promise: the printed form is one line that an editor can jump to. Independent of YAML.
 */

import { printable } from '../lib/text/characters.ts';
import type { Path } from '../schema/tree.ts';

export interface Problem {
  /** The file as the user wrote it. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** From 1, in UTF-16 units. */
  readonly column: number;
  /** `receivers[0].webhook_configs[0].url`; empty when the problem concerns the whole file. */
  readonly path: string;
  readonly message: string;
  /** How to fix it; empty when the message is enough. */
  readonly hint: string;
}

/** `tocsin.yml:12:17: route.receiver: there is no receiver "x" (hint: did you mean "y"?)` */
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

/** In the order of the text. Problems at one position keep the order in which they were found. */
export function byPlace(a: Problem, b: Problem): number {
  return a.line - b.line || a.column - b.column;
}
