/**
 * Words the execution error of a template as Go does, with the position and the source text of the part that failed.
 * Pure.
 */

import { byteLength } from '../bytes.ts';
import type { TemplateError } from '../errors.ts';
import { positionOf, type Command, type Node, type Operand, type Source } from '../parse/ast.ts';
import { quoteString } from '../quoting.ts';

/** Returns a message such as `template: NAME:1:120: executing "NAME" at <first>: error calling first: …`. */
export function executionErrorText(
  { offset, reason }: TemplateError,
  source: Source,
  nodes: readonly Node[],
): string {
  const parts = [...commandsIn(nodes)];
  const command = reason.startsWith('error calling ')
    ? parts.find(({ operands }) => operands[0].offset === offset)
    : undefined;
  const operand = parts.flatMap(({ operands }) => operands).find((each) => each.offset === offset);
  const text = command?.operands.map(operandText).join(' ') ?? (operand && operandText(operand));
  const at = offset + (command === undefined && operand !== undefined ? headLength(operand) : 0);
  const { column, line } = positionOf({ source, offset: at });
  const bytes = byteLength(source.text.slice(at - column + 1, at));
  const inGo = reason.replace(/parsing (".*"): it is no number$/s, FLOAT_ERROR);
  const part = text === undefined ? '' : ` at <${text}>`;
  return `template: ${source.name}:${line}:${bytes}: executing ${quoteString(source.name, '"')}${part}: ${inGo}`;
}

const FLOAT_ERROR = 'strconv.ParseFloat: parsing $1: invalid syntax';

/**
 * Returns the length of the first part of `$a.B` or `.A.B`, because Go reports such an operand at the position of its
 * second part.
 */
function headLength(operand: Operand): number {
  if (operand.kind === 'variable' && operand.names.length > 0) return operand.variable.length;
  const [first = '', second] = operand.kind === 'field' ? operand.names : [];
  return second === undefined ? 0 : 1 + first.length;
}

function* commandsIn(nodes: readonly Node[] | null): Generator<Command> {
  for (const node of nodes ?? []) {
    for (const part of 'branches' in node ? node.branches : [node]) {
      if ('pipeline' in part && part.pipeline !== null) yield* commandsOf(part.pipeline);
      if ('body' in part) yield* commandsIn(part.body);
    }
    if ('otherwise' in node) yield* commandsIn(node.otherwise);
  }
}

function* commandsOf(operand: Operand): Generator<Command> {
  if (operand.kind === 'chain') yield* commandsOf(operand.operand);
  if (operand.kind !== 'pipeline') return;
  for (const command of operand.commands) {
    yield command;
    for (const each of command.operands) yield* commandsOf(each);
  }
}

function operandText(operand: Operand): string {
  const fields = 'names' in operand ? operand.names.map((name) => `.${name}`).join('') : '';
  switch (operand.kind) {
    case 'dot':
      return '.';
    case 'nil':
      return 'nil';
    case 'boolean':
      return String(operand.value);
    case 'number':
      return operand.text;
    case 'string':
      return quoteString(operand.value, '"');
    case 'field':
      return fields;
    case 'variable':
      return operand.variable + fields;
    case 'function':
      return operand.name;
    case 'chain':
      return operandText(operand.operand) + fields;
    case 'pipeline':
      return `(${operand.commands.map(({ operands }) => operands.map(operandText).join(' ')).join(' | ')})`;
  }
}
