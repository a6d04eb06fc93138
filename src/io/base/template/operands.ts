/**
 * Compiles pipelines to functions that evaluate their commands, fields and calls. The types of arguments are checked as
 * in Go, with Go's error messages. Pure.
 */

import { TemplateError } from './errors.ts';
import type { At, Command, Operand, Pipeline } from './parse/ast.ts';
import { toTemplateError, type Frame } from './run.ts';
import { DURATION, LOCATION, duration, TIME_METHODS } from './time.ts';
import { ANY_LIST, isTrue, STRINGS, typeName } from './types.ts';
import {
  GoList,
  GoMap,
  GoNamed,
  GoStruct,
  GoTime,
  type GoFunction,
  type GoParameter,
  type GoValue,
} from './values.ts';

export type Value = (frame: Frame) => GoValue;

/** A compiled call. `self` is the receiver of a method, or null for a function. */
type Call = (frame: Frame, self: GoValue) => GoValue;

export type FunctionSet = ReadonlyMap<string, GoFunction>;

/** Assigns each variable a slot in the frame, and tracks which variables are in scope during compilation. */
export class Scope {
  /** The slots of each variable name. The last slot is the innermost declaration, which shadows the others. */
  readonly #slotsByName = new Map<string, number[]>([['$', [0]]]);
  /** The names in scope, in the order of their declarations. */
  readonly #declared: string[] = [];
  #slots = 1;

  declare(name: string): number {
    const slots = this.#slotsByName.get(name) ?? [];
    this.#slotsByName.set(name, slots);
    this.#declared.push(name);
    slots.push(this.#slots);
    return this.#slots++;
  }

  slotOf(name: string): number | undefined {
    return this.#slotsByName.get(name)?.at(-1);
  }

  /** Calls `read` in a nested scope. The variables that it declares go out of scope afterwards. */
  inner<T>(read: () => T): T {
    const known = this.#declared.length;
    const result = read();
    for (const name of this.#declared.splice(known)) this.#slotsByName.get(name)?.pop();
    return result;
  }
}

/**
 * A call costs one step, plus one step for this many arguments. A chain of fields is charged in the same way for its
 * names.
 */
const OPERANDS_PER_STEP = 4;

function stepsFor(operands: readonly unknown[]): number {
  return 1 + Math.floor(operands.length / OPERANDS_PER_STEP);
}

export class Operands {
  readonly #functions: FunctionSet;
  readonly #scope: Scope;

  constructor(functions: FunctionSet, scope: Scope) {
    this.#functions = functions;
    this.#scope = scope;
  }

  /**
   * Compiles a pipeline. The compiled function returns the pipeline's value, and also assigns it to the pipeline's
   * variables.
   */
  pipeline(pipeline: Pipeline): Value {
    const [first, ...others] = pipeline.commands;
    let value = first === undefined ? () => null : this.#command(first, null);
    for (const command of others) value = this.#command(command, value);
    const slots = pipeline.variables.map((name) => this.#slot(name, pipeline));
    if (slots.length === 0) return value;
    return (frame) => {
      const result = value(frame);
      for (const slot of slots) frame.variables[slot] = result;
      return result;
    };
  }

  #slot(name: string, { assigns, ...at }: Pipeline): number {
    if (!assigns) return this.#scope.declare(name);
    const slot = this.#scope.slotOf(name);
    if (slot === undefined) throw new TemplateError(at, `undefined variable "${name}"`);
    return slot;
  }

  /**
   * Compiles a command. `last` is the previous command of the pipeline, whose result becomes the last argument of this
   * one.
   */
  #command({ operands: [first, ...args] }: Command, last: Value | null): Value {
    switch (first.kind) {
      case 'function':
        return this.#function(first.name, first, args, last);
      case 'field':
        return this.#fields(({ dot }) => dot, first.names, first, args, last);
      case 'chain':
        return this.#fields(this.#value(first.operand), first.names, first, args, last);
      case 'variable':
        if (first.names.length > 0) {
          return this.#fields(
            this.#variable(first.variable, first),
            first.names,
            first,
            args,
            last,
          );
        }
        break;
      case 'nil':
        return failing(first, 'nil is not a command');
      default:
    }
    if (args.length > 0 || last !== null) {
      return failing(first, "can't give an argument to what is no function");
    }
    return this.#value(first);
  }

  /** Compiles an operand that has no arguments. */
  #value(operand: Operand): Value {
    switch (operand.kind) {
      case 'dot':
        return ({ dot }) => dot;
      case 'nil':
        return () => null;
      case 'boolean':
      case 'string': {
        const { value } = operand;
        return () => value;
      }
      case 'number': {
        const value = operand.isFloat ? operand.float : operand.integer;
        return () => value;
      }
      case 'field':
        return this.#fields(({ dot }) => dot, operand.names, operand, [], null);
      case 'variable': {
        const variable = this.#variable(operand.variable, operand);
        if (operand.names.length === 0) return variable;
        return this.#fields(variable, operand.names, operand, [], null);
      }
      case 'function':
        return this.#function(operand.name, operand, [], null);
      case 'chain':
        return this.#fields(this.#value(operand.operand), operand.names, operand, [], null);
      case 'pipeline':
        return this.pipeline(operand);
    }
  }

  #variable(name: string, at: At): Value {
    const slot = this.#scope.slotOf(name);
    if (slot === undefined) return failing(at, `undefined variable "${name}"`);
    return ({ variables }) => variables[slot] ?? null;
  }

  #function(name: string, at: At, args: readonly Operand[], last: Value | null): Value {
    if (name === 'and' || name === 'or') return this.#logic(name, at, args, last);
    const called = this.#functions.get(name);
    if (called === undefined) return failing(at, `"${name}" is not a defined function`);
    const call = this.#call(called, name, at, args, last);
    return (frame) => call(frame, null);
  }

  /** Compiles `and` or `or`. It evaluates arguments only until one decides the result, and returns that argument. */
  #logic(name: 'and' | 'or', at: At, args: readonly Operand[], last: Value | null): Value {
    const values = args.map((operand) => this.#value(operand));
    // The value from the pipeline is the last argument.
    if (last !== null) values.push(last);
    if (values.length === 0)
      return failing(at, `wrong number of args for ${name}: want at least 1`);
    const isOr = name === 'or';
    const steps = stepsFor(args);
    return (frame) => {
      frame.run.step(at, steps);
      let value: GoValue = null;
      for (const next of values) {
        value = next(frame);
        if (isTrue(value) === isOr) return value;
      }
      return value;
    };
  }

  /** Compiles a chain of fields such as `.A.B.C`. Only the last name gets the arguments. */
  #fields(
    receiver: Value,
    names: readonly string[],
    at: At,
    args: readonly Operand[],
    last: Value | null,
  ): Value {
    let value = receiver;
    for (const [i, name] of names.entries()) {
      const isLast = i === names.length - 1;
      value = this.#field(value, name, at, isLast ? args : [], isLast ? last : null, i === 0);
    }
    if (names.length < OPERANDS_PER_STEP) return value;
    return (frame) => {
      frame.run.step(at, stepsFor(names));
      return value(frame);
    };
  }

  #field(
    receiver: Value,
    name: string,
    at: At,
    args: readonly Operand[],
    last: Value | null,
    isFirst: boolean,
  ): Value {
    const hasArguments = args.length > 0 || last !== null;
    // Cache only the last compiled call, because one position in a template nearly always calls the same method.
    let known: GoFunction | undefined;
    let call: Call = () => null;
    return (frame) => {
      const self = receiver(frame);
      if (self === null) {
        if (isFirst || frame.run.context.allowsMissing === true) return null;
        throw new TemplateError(at, `nil pointer evaluating interface {}.${name}`);
      }
      const method = methodOf(self, name);
      if (method !== undefined) {
        if (method !== known) {
          known = method;
          call = this.#call(method, name, at, args, last);
        }
        return call(frame, self);
      }
      if (hasArguments) {
        if (hasField(self, name)) {
          throw new TemplateError(at, `${name} is not a method but has arguments`);
        }
      } else if (self instanceof GoStruct) {
        const field = self.fields[name];
        if (field !== undefined && hasField(self, name)) return field;
      } else if (self instanceof GoMap) {
        return Object.hasOwn(self.entries, name) ? (self.entries[name] ?? null) : self.type.missing;
      } else if (frame.run.context.allowsMissing === true) {
        return null;
      }
      throw new TemplateError(at, `can't evaluate field ${name} in type ${typeName(self)}`);
    };
  }

  #call(
    called: GoFunction,
    name: string,
    at: At,
    args: readonly Operand[],
    last: Value | null,
  ): Call {
    const { parameters, rest } = called;
    const count = args.length + (last === null ? 0 : 1);
    const isFew = count < parameters.length;
    if (isFew || (rest === undefined && count > parameters.length)) {
      const wanted = `${rest === undefined ? '' : 'at least '}${parameters.length}`;
      return failing(at, `wrong number of args for ${name}: want ${wanted} got ${count}`);
    }
    const parameterAt = (i: number): GoParameter => parameters[i] ?? rest ?? 'any';
    const values = args.map((operand, i) => this.#argument(operand, parameterAt(i)));
    const lastParameter = parameterAt(args.length);
    const what = `error calling ${name}`;
    const steps = stepsFor(args);
    return (frame, self) => {
      const { run } = frame;
      run.step(at, steps);
      const before = last === null ? null : last(frame);
      const given: GoValue[] = [];
      for (const value of values) given.push(value(frame));
      if (last !== null) given.push(checkArgument(before, lastParameter, at));
      try {
        const result = called.call(given, run, self);
        // Charge for the length of the result now. JavaScript concatenates strings lazily, and pays for their whole
        // length when they are first read.
        if (typeof result === 'string') run.spend(result.length / 16);
        return result;
      } catch (error) {
        throw toTemplateError(error, at, what);
      }
    };
  }

  /** Compiles an operand as an argument. A constant is converted to the type of the parameter if possible. */
  #argument(operand: Operand, parameter: GoParameter): Value {
    const isAny = parameter === 'any' || parameter === 'value';
    switch (operand.kind) {
      case 'nil': {
        const value = isAny ? null : emptyOf(parameter);
        return value === undefined
          ? failing(operand, `cannot assign nil to ${parameter}`)
          : () => value;
      }
      case 'boolean':
      case 'string':
      case 'number': {
        const value = isAny ? undefined : constantAs(operand, parameter);
        if (isAny) return this.#value(operand);
        if (value !== undefined) return () => value;
        return failing(operand, `expected ${parameter}; found ${constantText(operand)}`);
      }
      default: {
        const value = this.#value(operand);
        return isAny ? value : (frame) => checkArgument(value(frame), parameter, operand);
      }
    }
  }
}

function failing(at: At, reason: string): () => never {
  return () => {
    throw new TemplateError(at, reason);
  };
}

function methodOf(self: GoValue, name: string): GoFunction | undefined {
  if (typeof self !== 'object' || self === null) return undefined;
  return (self instanceof GoTime ? TIME_METHODS : self.type.methods).get(name);
}

function hasField(self: GoValue, name: string): boolean {
  if (self instanceof GoMap) return true;
  if (!(self instanceof GoStruct)) return false;
  return self.type.fields.includes(name) || self.type.unlistedFields?.includes(name) === true;
}

type Constant = Extract<Operand, { kind: 'boolean' | 'string' | 'number' }>;

function constantAs(operand: Constant, parameter: GoParameter): GoValue | undefined {
  if (operand.kind === 'string') return parameter === 'string' ? operand.value : undefined;
  if (operand.kind === 'boolean') return undefined;
  if (parameter === 'float64') return operand.float;
  if (operand.integer === null) return undefined;
  if (parameter === 'time.Duration') return duration(operand.integer);
  return parameter === 'int' ? operand.integer : undefined;
}

function constantText(operand: Constant): string {
  return operand.kind === 'number' ? operand.text : JSON.stringify(operand.value);
}

/** Returns the value of nil for a parameter of a slice type, or undefined if the type cannot be nil. */
function emptyOf(parameter: GoParameter): GoValue | undefined {
  if (parameter === '[]string') return new GoList(STRINGS, []);
  return parameter === '[]interface {}' ? new GoList(ANY_LIST, []) : undefined;
}

function checkArgument(value: GoValue, parameter: GoParameter, at: At): GoValue {
  if (parameter === 'any' || parameter === 'value' || suits(value, parameter)) return value;
  if (value !== null) {
    const reason = `wrong type for value; expected ${parameter}; got ${typeName(value)}`;
    throw new TemplateError(at, reason);
  }
  const empty = emptyOf(parameter);
  if (empty === undefined) throw new TemplateError(at, `invalid value; expected ${parameter}`);
  return empty;
}

function suits(value: GoValue, parameter: GoParameter): boolean {
  switch (parameter) {
    case 'any':
    case 'value':
      return true;
    case 'string':
      return typeof value === 'string';
    case 'int':
      return typeof value === 'bigint';
    case 'float64':
      return typeof value === 'number';
    case 'time.Duration':
      return value instanceof GoNamed && value.type === DURATION;
    case 'time.Time':
      return value instanceof GoTime;
    case '*time.Location':
      return value instanceof GoStruct && value.type === LOCATION;
    case '[]string':
      return value instanceof GoList && value.type.element === 'string';
    case '[]interface {}':
      return value instanceof GoList && value.type.element === 'any';
  }
}
