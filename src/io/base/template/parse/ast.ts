/**
 * The syntax tree of a template. The parser builds it, and the executor and the HTML escaper read it. It is plain data,
 * and is never changed after parsing.
 *
 * An `else if` or `else with` is another branch of the same node, so that a long chain does not become a deep tree.
 */

/** The text of a template, with a name for error messages, such as the path of its file. */
export interface Source {
  readonly name: string;
  readonly text: string;
}

/** The position where a node begins. {@link positionOf} converts it to a line and a column. */
export interface At {
  readonly source: Source;
  /** The offset from the start of the source, in UTF-16 code units. */
  readonly offset: number;
}

export interface TextPosition {
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column in UTF-16 code units, starting at 1. */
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
  /** There is at least one branch. A variable that a branch's pipeline declares is in scope in all later branches. */
  readonly branches: readonly Branch[];
  /** The nodes after `{{ else }}`, or null if there is no `else`. */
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

/**
 * A call of a template: `{{ template "name" pipeline }}`. A `{{ block }}` also produces one. Without a pipeline, the
 * called template's dot is nil.
 */
export interface CallNode extends At {
  readonly kind: 'template';
  readonly name: string;
  readonly pipeline: Pipeline | null;
}

export interface JumpNode extends At {
  readonly kind: 'break' | 'continue';
}

/** A pipeline such as `$a, $b := command | command`. */
export interface Pipeline extends At {
  readonly kind: 'pipeline';
  /** The names of the variables that the pipeline sets, including their `$`. Only a `range` can have two. */
  readonly variables: readonly string[];
  /** True if the pipeline assigns to existing variables (`=`); false if it declares them (`:=`). */
  readonly assigns: boolean;
  /** There is at least one command. */
  readonly commands: readonly Command[];
}

/**
 * One command of a pipeline. The first operand is a function, a method, a field or a value, and the others are its
 * arguments.
 */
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

/**
 * A numeric constant. As in Go, it can be used as any type that can hold it: `1e3` is a float, but can also be an
 * integer.
 */
export interface NumberOperand extends At {
  readonly kind: 'number';
  readonly text: string;
  /** The value as an integer, or null if it is not a 64-bit integer. */
  readonly integer: bigint | null;
  readonly float: number;
  /** Whether the constant is a float64 where the context requires no particular type. */
  readonly isFloat: boolean;
}

export interface StringOperand extends At {
  readonly kind: 'string';
  readonly value: string;
}

/** A chain of fields of dot, such as `.A.B`. */
export interface FieldOperand extends At {
  readonly kind: 'field';
  readonly names: readonly string[];
}

/** A variable with optional fields, such as `$x` or `$x.A.B`. */
export interface VariableOperand extends At {
  readonly kind: 'variable';
  /** The name of the variable, including its `$`. */
  readonly variable: string;
  readonly names: readonly string[];
}

/** The name of a function, such as `len`. The parser has checked that the function exists. */
export interface FunctionOperand extends At {
  readonly kind: 'function';
  readonly name: string;
}

/** Fields of a computed value, such as `(pipeline).A.B`, or `f.A` for a function `f`. */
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

export function positionOf({ source, offset }: At): TextPosition {
  const before = source.text.slice(0, offset);
  const lineStart = before.lastIndexOf('\n') + 1;
  let line = 1;
  for (let at = before.indexOf('\n'); at >= 0; at = before.indexOf('\n', at + 1)) line++;
  return { file: source.name, line, column: offset - lineStart + 1 };
}

/** Returns whether a body has only white space. Such a definition does not replace an earlier one. */
export function isBlank(body: readonly Node[]): boolean {
  return body.every((node) => node.kind === 'text' && node.text.trim() === '');
}
