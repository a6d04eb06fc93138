/**
 * The functions of templates that read a JSON body. They are the functions of notification templates, but they accept
 * what JSON brings: a missing field, a number where a text is expected, and an integer where the next body has a
 * fraction. Pure.
 */

import type { FunctionSet } from '../operands.ts';
import { GoList, GoMap, type GoFunction, type GoValue } from '../values.ts';
import { BUILTINS } from './builtins.ts';
import { ALERTMANAGER_FUNCTIONS } from './functions.ts';

type Arguments = readonly GoValue[];

const ORDERINGS = ['lt', 'le', 'gt', 'ge'];

/** The functions that would print a missing argument as `<nil>` or `<no value>`, or refuse to measure it. */
const READS_MISSING_AS_EMPTY = ['print', 'printf', 'println', 'html', 'js', 'urlquery', 'len'];

export function bodyFunctions(): FunctionSet {
  const all = Object.entries({ ...BUILTINS, ...ALERTMANAGER_FUNCTIONS });
  return new Map(all.map(([name, strict]) => [name, lenient(name, withScalarsAsText(strict))]));
}

function lenient(name: string, strict: GoFunction): GoFunction {
  const withArguments = (convert: (args: Arguments) => Arguments): GoFunction => ({
    ...strict,
    call: (args, run, self) => strict.call(convert(args), run, self),
  });
  if (name === 'index') return { ...strict, call: itemOrMissing };
  if (name === 'eq' || name === 'ne') return withArguments(comparable);
  if (READS_MISSING_AS_EMPTY.includes(name))
    return withArguments((args) => args.map((value) => value ?? ''));
  if (!ORDERINGS.includes(name)) return strict;
  return {
    ...strict,
    call: (args, run, self) => !args.includes(null) && strict.call(comparable(args), run, self),
  };
}

/** Lets each parameter of the type `string` also take a number, a boolean or a missing value, as its text. */
function withScalarsAsText(strict: GoFunction): GoFunction {
  const { parameters } = strict;
  if (!parameters.includes('string')) return strict;
  const converted = (value: GoValue, i: number): GoValue => {
    if (parameters[i] !== 'string') return value;
    if (value === null) return '';
    if (typeof value !== 'object') return String(value);
    throw new Error('expected a text, not a list or an object');
  };
  return {
    ...strict,
    parameters: parameters.map((type) => (type === 'string' ? 'any' : type)),
    call: (args, run, self) => strict.call(args.map(converted), run, self),
  };
}

/** If one argument has a fraction, converts the integers to floats. Otherwise `gt .load 1.5` would fail at a load of 2. */
function comparable(args: Arguments): Arguments {
  if (!args.some((value) => typeof value === 'number')) return args;
  return args.map((value) => (typeof value === 'bigint' ? Number(value) : value));
}

/** Like Go's `index`, but an item that does not exist is missing, and no error. */
function itemOrMissing([value = null, ...indexes]: Arguments): GoValue {
  return indexes.reduce<GoValue>((parent, at) => {
    if (parent instanceof GoList && typeof at === 'bigint') return parent.items[Number(at)] ?? null;
    if (!(parent instanceof GoMap) || typeof at === 'object') return null;
    return Object.hasOwn(parent.entries, String(at)) ? (parent.entries[String(at)] ?? null) : null;
  }, value);
}
