/**
 * What an edited expression check keeps of its past: its windows, and since when each `held` is true.
 *
 * Promise: expressions are compared by their meaning, so neither their spelling nor the names of their inputs matter.
 */

import type { Instance } from '../tables/conditions.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { TIME_FUNCTIONS_MAX } from './expression.ts';
import type { Term } from './formula.ts';
import { copyWindow, emptySamples, startWindow } from '../windows/buckets.ts';
import { NEVER, READ_AT, type Samples, type Window } from '../windows/samples.ts';

/** What a check computes, in a form in which two checks can be compared. */
export interface Meaning {
  /** Equal for two checks whose `value` and `when` mean the same. */
  readonly key: string;
  /** Each `held`: the key of its expression, and its slot in the formula. */
  readonly holds: readonly { readonly key: string; readonly slot: number }[];
  readonly windows: readonly Window[];
}

/** The meaning of every plain check: it judges the reading itself. */
export const PLAIN_MEANING: Meaning = { key: 'series;', holds: [], windows: [] };

const meanings = new WeakMap<CompiledExpressionCheck, Meaning>();

export function meaningOf(compiled: CompiledExpressionCheck): Meaning {
  const known = meanings.get(compiled);
  if (known !== undefined) return known;
  const { aggregates, inputs, value, when } = compiled.formula;
  const holds: Meaning['holds'][number][] = [];
  // A single pattern only selects the instances, and each of them computes the same.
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
        return `${term.kind}(${keyOf(term.of)})`;
      case 'binary':
        return `(${keyOf(term.left)}${term.operator}${keyOf(term.right)})`;
      case 'window':
        return `${term.window.name}(${inputKey(term.input)},${term.window.ms})`;
      case 'missing':
        return `missing(${inputKey(term.input)},${term.ms})`;
      case 'held': {
        const key = keyOf(term.of);
        holds.push({ key, slot: term.slot });
        return `held(${key},${term.ms})`;
      }
      case 'aggregate': {
        const aggregate = aggregates[term.slot];
        return aggregate === undefined ? '' : `${aggregate.name}(${keyOf(aggregate.of)})`;
      }
      case 'default':
        return `default(${keyOf(term.of)},${term.value})`;
    }
  };
  const key = `${keyOf(value)};${when === null ? '' : keyOf(when)}`;
  const meaning = { key, holds, windows: inputs.flatMap(({ windows }) => windows) };
  meanings.set(compiled, meaning);
  return meaning;
}

/** The samples of a series as a check had them before the edit. */
export interface EarlierSamples {
  readonly samples: Samples;
  readonly windows: readonly Window[];
}

/** These functions give too small a number until their window is full. */
function needsFullWindow({ name }: Window): boolean {
  return name === 'sum' || name === 'count' || name === 'delta';
}

/**
 * The samples for the windows of an edited check. A window takes the readings of an earlier window with its function,
 * preferably of one with its duration too. Without one, `avg`, `min` and `max` begin with the newest reading, which
 * `newest` has.
 */
export function keptSamples(
  windows: readonly Window[],
  earlier: readonly EarlierSamples[],
  newest: Samples | undefined,
): Samples {
  const samples = [...emptySamples(windows, newest)];
  for (const window of windows) {
    const [source] = earlier
      .flatMap((each) => each.windows.map((from) => ({ from, samples: each.samples })))
      .filter(({ from }) => canFill(from, window))
      .sort((a, b) => distance(a.from, window) - distance(b.from, window));
    if (source !== undefined) copyWindow(source.samples, source.from, samples, window);
    else if (samples[READ_AT] !== NEVER && !needsFullWindow(window) && window.name !== 'rate')
      startWindow(samples, window);
  }
  return samples;
}

/** The buckets of a much longer window are too coarse: they would put old readings into the new window. That harms a total most. */
function canFill(from: Window, to: Window): boolean {
  return from.name === to.name && from.ms <= (needsFullWindow(to) ? 2 : 5) * to.ms;
}

/** Orders earlier windows as sources: the same duration first, then longer windows, which have all that is needed. */
function distance(from: Window, to: Window): number {
  return from.ms >= to.ms ? 1 - to.ms / from.ms : 2 - from.ms / to.ms;
}

/** An instance of a check before the edit. */
export interface EarlierInstance {
  readonly compiled: CompiledExpressionCheck;
  readonly instance: Instance;
}

/** The past with which an instance goes on. If the check computes something else now, only a `held` that stays keeps its time. */
export function keptInstance(
  compiled: CompiledExpressionCheck,
  fresh: Instance,
  earlier: EarlierInstance,
): Instance {
  const [before, after] = [meaningOf(earlier.compiled), meaningOf(compiled)];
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
  return { ...fresh, held };
}

/** How long after an edit some window of a check gives too small a number, so that "no breach" proves nothing. */
export function incompleteForMs(before: Meaning, after: Meaning): number {
  const lackingMs = after.windows.filter(needsFullWindow).map((window) => {
    const sources = before.windows.filter((each) => canFill(each, window));
    return window.ms - Math.max(0, ...sources.map(({ ms }) => ms));
  });
  return Math.max(0, ...lackingMs);
}
