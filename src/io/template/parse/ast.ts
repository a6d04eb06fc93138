/**
 * The tree of a template: what the parser makes of a source, and what the executor and the HTML
 * escaper read. Plain data; nothing in it is changed after parsing.
 *
 * An `else if` or `else with` is one more branch of the same node, so that a long chain does not
 * become a deep tree.
 */

/** A text with a name for messages, such as the path of a file. */
export interface Source {
  readonly name: string;
  readonly text: string;
}

/** Where a node begins; {@link placeOf} has the line and the column. */
export interface At {
  readonly source: Source;
  /** UTF-16 code units from the start of the source. */
  readonly offset: number;
}

export interface TextPosition {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** From 1, in UTF-16 code units. */
  readonly column: number;
}

export type Node = TextNode | ActionNode | BranchNode | RangeNode | CallNode | JumpNode;

/** Text outside of actions, after trimming. */
export interface TextNode extends At {
  readonly kind: 'text';
  readonly text: string;
}

/** `{{ pipeline }}`: prints its value, unless it declares or assigns a variable. */
export interface ActionNode extends At {
  readonly kind: 'action';
  readonly pipeline: Pipeline;
}

/** `{{ if }}` or `{{ with }}`. The first branch whose pipeline is true is rendered. */
export interface BranchNode extends At {
  readonly kind: 'if' | 'with';
  /** At least one. Variables that a pipeline declares are known in all branches after it. */
  readonly branches: readonly Branch[];
  /** Null without `{{ else }}`. */
  readonly otherwise: readonly Node[] | null;
}

export interface Branch {
  readonly pipeline: Pipeline;
  readonly body: readonly Node[];
}

/** `{{ range }}`; `otherwise` is rendered when there is nothing to iterate over. */
export interface RangeNode extends At {
  readonly kind: 'range';
  readonly pipeline: Pipeline;
  readonly body: readonly Node[];
  readonly otherwise: readonly Node[] | null;
}

/** `{{ template "name" pipeline }}`, also made of `{{ block }}`. Without a pipeline, dot is nil. */
export interface CallNode extends At {
  readonly kind: 'template';
  readonly name: string;
  readonly pipeline: Pipeline | null;
}

export interface JumpNode extends At {
  readonly kind: 'break' | 'continue';
}

/** `$a, $b := command | command`. */
export interface Pipeline extends At {
  readonly kind: 'pipeline';
  /** Names with their `$`; two only in a range. */
  readonly variables: readonly string[];
  /** Whether it sets variables that exist (`=`) and declares none (`:=`). */
  readonly assigns: boolean;
  /** At least one. */
  readonly commands: readonly Command[];
}

/** A function, method, field or value with its arguments; the first operand is what is called. */
export interface Command extends At {
  readonly operands: readonly [Operand, ...Operand[]];
}

export type Operand =
  | DotOperand
  | NilOperand
  | BooleanOperand
  | NumberOperand
  | StringOperand
  | FieldOperand
  | VariableOperand
  | FunctionOperand
  | ChainOperand
  | Pipeline;

export interface DotOperand extends At {
  readonly kind: 'dot';
}

export interface NilOperand extends At {
  readonly kind: 'nil';
}

export interface BooleanOperand extends At {
  readonly kind: 'boolean';
  readonly value: boolean;
}

/** A constant has each type that can hold it: `1e3` is a float and can be used as an integer. */
export interface NumberOperand extends At {
  readonly kind: 'number';
  readonly text: string;
  /** Null when it is not a 64-bit integer. */
  readonly integer: bigint | null;
  readonly float: number;
  /** Whether its default type is float64. */
  readonly isFloat: boolean;
}

export interface StringOperand extends At {
  readonly kind: 'string';
  readonly value: string;
}

/** `.A.B` */
export interface FieldOperand extends At {
  readonly kind: 'field';
  readonly names: readonly string[];
}

/** `$x` or `$x.A.B` */
export interface VariableOperand extends At {
  readonly kind: 'variable';
  /** With its `$`. */
  readonly variable: string;
  readonly names: readonly string[];
}

/** `len`: the name of a function that exists. */
export interface FunctionOperand extends At {
  readonly kind: 'function';
  readonly name: string;
}

/** `(pipeline).A.B`, or fields of what a function returns: `f.A`. */
export interface ChainOperand extends At {
  readonly kind: 'chain';
  readonly operand: Pipeline | FunctionOperand;
  readonly names: readonly string[];
}

/** A named template, as a file defines it. */
export interface Definition extends At {
  readonly name: string;
  readonly body: readonly Node[];
}

export function placeOf({ source, offset }: At): TextPosition {
  const before = source.text.slice(0, offset);
  const lineStart = before.lastIndexOf('\n') + 1;
  let line = 1;
  for (let at = before.indexOf('\n'); at >= 0; at = before.indexOf('\n', at + 1)) line++;
  return { file: source.name, line, column: offset - lineStart + 1 };
}

/** Whether a body has nothing but white space, so that it replaces no earlier definition. */
export function isBlank(body: readonly Node[]): boolean {
  return body.every((node) => node.kind === 'text' && node.text.trim() === '');
}
