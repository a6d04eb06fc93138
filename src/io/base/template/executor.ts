/**
 * Executes templates. Each node of the syntax tree is compiled to a function once, and every rendering calls these
 * functions. It follows Go's text/template with `missingkey=zero`. Pure.
 *
 * Whatever the template, a rendering takes at most `TEMPLATE_LIMITS.steps` steps and produces at most
 * `TEMPLATE_LIMITS.output` characters.
 */

import { joinLoneBytes } from './bytes.ts';
import { TemplateError } from './errors.ts';
import { sortedKeys, textOf } from './format.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import { Operands, Scope, type FunctionSet } from './operands.ts';
import type { At, BranchNode, CallNode, Node, Pipeline, RangeNode } from './parse/ast.ts';
import { toTemplateError, Run, tooLarge, type Frame, type Lookup, type Program } from './run.ts';
import { isTrue, scalarOf, typeName } from './types.ts';
import { GoList, GoMap, GoNamed, type GoValue, type RenderContext } from './values.ts';

/** How the rendering of a list of nodes ended: normally, or by `break` or `continue`. */
type Outcome = 'done' | 'break' | 'continue';

/** The compiled form of one node, or of a list of nodes. Calling it renders them. */
type Renderer = (frame: Frame) => Outcome;

/** Returns a program for the body of a template. The body is compiled when it is first rendered. */
export function programOf(body: readonly Node[], functions: FunctionSet): Program {
  let renderer: Renderer | null = null;
  return {
    render: (frame) => {
      renderer ??= new Compiler(functions).list(body);
      renderer(frame);
    },
  };
}

/**
 * Renders a program with `data` as its dot. `at` is the start of the template; errors that have no better position are
 * reported there.
 */
export function renderProgram(
  program: Program,
  at: At,
  data: GoValue,
  context: RenderContext,
  lookup: Lookup,
): string {
  const run = new Run(context, lookup);
  try {
    program.render({ run, dot: data, variables: [data] });
  } catch (error) {
    throw error instanceof RangeError ? tooLarge(at) : error;
  }
  const { output } = run;
  return output.isWellFormed() ? output : joinLoneBytes(output).toWellFormed();
}

class Compiler {
  readonly #scope = new Scope();
  readonly #operands: Operands;

  constructor(functions: FunctionSet) {
    this.#operands = new Operands(functions, this.#scope);
  }

  list(nodes: readonly Node[]): Renderer {
    const renderers = nodes.map((node) => this.#node(node));
    const [first] = renderers;
    if (first !== undefined && renderers.length === 1) return first;
    return (frame) => {
      for (const renderer of renderers) {
        const outcome = renderer(frame);
        if (outcome !== 'done') return outcome;
      }
      return 'done';
    };
  }

  #node(node: Node): Renderer {
    switch (node.kind) {
      case 'text':
        return ({ run }) => {
          run.write(node.text, node);
          return 'done';
        };
      case 'action':
        return this.#action(node.pipeline);
      case 'if':
      case 'with':
        return this.#scope.inner(() => this.#branches(node));
      case 'range':
        return this.#scope.inner(() => this.#range(node));
      case 'template':
        return this.#call(node);
      case 'break':
      case 'continue':
        return () => node.kind;
    }
  }

  #action(pipeline: Pipeline): Renderer {
    const value = this.#operands.pipeline(pipeline);
    const isSilent = pipeline.variables.length > 0;
    return (frame) => {
      const { run } = frame;
      run.step(pipeline);
      const result = value(frame);
      if (isSilent) return 'done';
      run.write(typeof result === 'string' ? result : printValue(result, run, pipeline), pipeline);
      return 'done';
    };
  }

  #branches({ kind, branches, otherwise }: BranchNode): Renderer {
    const all = branches.map(({ pipeline, body }) => ({
      pipeline,
      value: this.#operands.pipeline(pipeline),
      body: this.#scope.inner(() => this.list(body)),
    }));
    const last = otherwise === null ? null : this.#scope.inner(() => this.list(otherwise));
    return (frame) => {
      for (const { pipeline, value, body } of all) {
        frame.run.step(pipeline);
        const result = value(frame);
        if (isTrue(result)) return kind === 'if' ? body(frame) : withDot(frame, result, body);
      }
      return last === null ? 'done' : last(frame);
    };
  }

  #range(node: RangeNode): Renderer {
    const { pipeline } = node;
    const value = this.#operands.pipeline(pipeline);
    const slots = pipeline.variables.map((name) => this.#scope.slotOf(name) ?? 0);
    const elementSlot = slots.at(-1) ?? null;
    const indexSlot = slots.length > 1 ? (slots[0] ?? null) : null;
    const body = this.#scope.inner(() => this.list(node.body));
    const { otherwise } = node;
    const last = otherwise === null ? null : this.#scope.inner(() => this.list(otherwise));
    return (frame) => {
      const { run, variables } = frame;
      const result = value(frame);
      let isEmpty = true;
      const dot = frame.dot;
      for (const [index, element] of elementsOf(result, pipeline)) {
        isEmpty = false;
        run.step(pipeline);
        if (elementSlot !== null) variables[elementSlot] = element;
        if (indexSlot !== null) variables[indexSlot] = index;
        frame.dot = element;
        if (body(frame) === 'break') break;
      }
      frame.dot = dot;
      return isEmpty && last !== null ? last(frame) : 'done';
    };
  }

  #call(node: CallNode): Renderer {
    const value = node.pipeline === null ? () => null : this.#operands.pipeline(node.pipeline);
    return (frame) => {
      const { run } = frame;
      run.step(node);
      const program = run.lookup(node.name);
      if (program === undefined) {
        throw new TemplateError(node, `template "${node.name}" not defined`);
      }
      const dot = value(frame);
      if (run.depth >= TEMPLATE_LIMITS.depth) {
        const reason = `templates call each other over ${TEMPLATE_LIMITS.depth} levels deep`;
        throw new TemplateError(node, reason, true);
      }
      run.depth++;
      program.render({ run, dot, variables: [dot] });
      run.depth--;
      return 'done';
    };
  }
}

function withDot(frame: Frame, dot: GoValue, body: Renderer): Outcome {
  const before = frame.dot;
  frame.dot = dot;
  const outcome = body(frame);
  frame.dot = before;
  return outcome;
}

function printValue(value: GoValue, run: Run, at: At): string {
  if (value === null) return run.context.allowsMissing === true ? '' : '<no value>';
  try {
    return textOf(value, run);
  } catch (error) {
    throw toTemplateError(error, at, 'error printing a value');
  }
}

/**
 * Yields the index or key and the value of each item that `range` visits. A map is visited in the order of its keys.
 */
function* elementsOf(value: GoValue, pipeline: Pipeline): Generator<readonly [GoValue, GoValue]> {
  const size = scalarOf(value);
  if (value instanceof GoList) {
    for (const [index, item] of value.items.entries()) yield [BigInt(index), item];
  } else if (value instanceof GoMap) {
    for (const key of sortedKeys(value)) yield [key, value.entries[key] ?? null];
  } else if (typeof size === 'bigint') {
    if (pipeline.variables.length > 1) {
      throw new TemplateError(pipeline, `can't use ${size} to iterate over more than one variable`);
    }
    for (let index = 0n; index < size; index++) {
      yield [null, value instanceof GoNamed ? new GoNamed(value.type, index) : index];
    }
  } else if (value !== null) {
    throw new TemplateError(
      pipeline,
      `range can't iterate over a value of type ${typeName(value)}`,
    );
  }
}
