/**
 * Decides what an edited expression check keeps from before the edit: the start time of each `held`, and its windows
 * over expressions. The windows over series are kept by `windows/conversion.ts`.
 *
 * Expressions are compared by their meaning, so their spelling and the names of their inputs do not matter.
 */

import type { Instance } from '#state/tables/conditions.ts';
import { canFill } from '../windows/conversion.ts';
import { EMPTY_STEP_WINDOW } from '../windows/layout.ts';
import { needsFullWindow, type Window } from '../windows/samples.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { TIME_FUNCTIONS_MAX } from './expression.ts';
import type { Term } from './formula.ts';

/** What a check computes, in a form in which two checks can be compared. */
export interface Meaning {
  /** Equal for two checks whose `value` and `when` mean the same. */
  readonly key: string;
  /** For each `held`: the key of its expression, and its slot in the formula. */
  readonly holds: readonly { readonly key: string; readonly slot: number }[];
  readonly windows: readonly Window[];
  /** The key of each window over an expression, indexed by slot. */
  readonly stepWindows: readonly string[];
}

/** The meaning of every plain check, which evaluates the reading itself. */
export const PLAIN_MEANING: Meaning = { key: 'series;', holds: [], windows: [], stepWindows: [] };

const meanings = new WeakMap<CompiledExpressionCheck, Meaning>();

function nameOf({ name, percent }: Pick<Window, 'name' | 'percent'>): string {
  return name + (percent ?? '');
}

export function meaningOf(compiled: CompiledExpressionCheck): Meaning {
  const known = meanings.get(compiled);
  if (known !== undefined) return known;
  const { aggregates, inputs, value, when } = compiled.formula;
  const holds: Meaning['holds'][number][] = [];
  const stepWindows: string[] = [];
  // A single pattern only selects the series. What is computed for each series does not depend on the pattern.
  const inputKey = (input: number): string =>
    compiled.check.isNamed ? JSON.stringify(inputs[input]?.glob.text) : 'series';
  const keyOf = (term: Term): string => {
    switch (term.kind) {
      case 'number':
        return String(term.value);
      case 'input':
        return inputKey(term.input);
      case 'not':
      case 'negate':
      case 'abs':
        return `${term.kind}(${keyOf(term.of)})`;
      case 'binary':
        return `(${keyOf(term.left)}${term.operator}${keyOf(term.right)})`;
      case 'window':
        return `${nameOf(term.window)}(${inputKey(term.input)},${term.window.ms})`;
      case 'overSteps':
        return (stepWindows[term.slot] =
          `${nameOf(term.window)}(${keyOf(term.of)},${term.window.ms})`);
      case 'missing':
        return `missing(${inputKey(term.input)},${term.ms})`;
      case 'held': {
        const key = keyOf(term.of);
        holds.push({ key, slot: term.slot });
        return `held(${key},${term.ms})`;
      }
      case 'aggregate': {
        const aggregate = aggregates[term.slot];
        return aggregate === undefined ? '' : `${nameOf(aggregate)}(${keyOf(aggregate.of)})`;
      }
      case 'default':
        return `default(${keyOf(term.of)},${term.value})`;
    }
  };
  const key = `${keyOf(value)};${when === null ? '' : keyOf(when)}`;
  const meaning = { key, holds, stepWindows, windows: inputs.flatMap(({ windows }) => windows) };
  meanings.set(compiled, meaning);
  return meaning;
}

/** An instance of a check as it was before the edit. */
export interface EarlierInstance {
  readonly compiled: CompiledExpressionCheck;
  readonly instance: Instance;
}

/**
 * Returns the instance with which an edited check continues. If the check now computes something else, only the `held`
 * calls and windows that are still in it keep their history.
 */
export function keptInstance(
  compiled: CompiledExpressionCheck,
  fresh: Instance,
  earlier: EarlierInstance,
): Instance {
  const before = meaningOf(earlier.compiled);
  const after = meaningOf(compiled);
  if (before.key === after.key) return earlier.instance;
  const held: number[] = [];
  const pairs = earlier.instance.held;
  for (const { key, slot } of after.holds) {
    const oldSlot = before.holds.find((each) => each.key === key)?.slot;
    for (let i = 0; oldSlot !== undefined && i < pairs.length; i += 2) {
      const oldKey = pairs[i] as number;
      if (oldKey % TIME_FUNCTIONS_MAX === oldSlot)
        held.push(oldKey - oldSlot + slot, pairs[i + 1] as number);
    }
  }
  const { lastStep, stepWindows: old } = earlier.instance;
  const stepWindows = after.stepWindows.map(
    (key) => old?.[before.stepWindows.indexOf(key)] ?? EMPTY_STEP_WINDOW,
  );
  // If a window is new, drop `lastStep`, so that the window is filled from the points that the series still have.
  const isWhole = lastStep !== undefined && !stepWindows.includes(EMPTY_STEP_WINDOW);
  return { ...fresh, held, ...(old && { stepWindows }), ...(isWhole && { lastStep }) };
}

/**
 * Returns for how long after an edit a new or longer window gives too small a total. Until then, "no breach" proves
 * nothing.
 */
export function incompleteForMs(before: Meaning, after: Meaning): number {
  const lackingMs = after.windows.filter(needsFullWindow).map((window) => {
    const sources = before.windows.filter((each) => canFill(each, window));
    return window.ms - Math.max(0, ...sources.map(({ ms }) => ms));
  });
  return Math.max(0, ...lackingMs);
}
