/**
 * Some lists of matchers that are tested together: their regular expressions, also the negative
 * ones, run as one automaton for each label.
 *
 * Promise: finds exactly the lists all of whose matchers match.
 */

import { labelValue, type Labels } from '../../commands/labels.ts';
import type { Matcher } from '../../commands/matchers.ts';
import type { CombinedExpressions } from './expressions.ts';
import { matchesAll } from './matching.ts';
import type { Steps } from '../store/steps.ts';

export interface MatcherList {
  readonly matchers: readonly Matcher[];
  /** Instructions of its expressions: at most so many run for each character of a label. */
  readonly size: number;
}

/** A matcher with an expression, and the index of its list. */
interface Use {
  readonly list: number;
  readonly isNegative: boolean;
}

interface Automaton {
  readonly name: string;
  readonly combined: CombinedExpressions;
  /** For each of its expressions. */
  readonly uses: readonly (readonly Use[])[];
}

/** Fewer expressions are faster one by one, without an automaton. */
const COMBINED_MIN = 4;

export class MatcherSet<List extends MatcherList> {
  readonly lists: readonly List[];
  readonly size: number;
  readonly #automata: Automaton[] = [];
  /** For each list, how many of its matchers fail if the automata match nothing. */
  readonly #failing: number[] = [];
  /** For each list, the matchers that are in no automaton. */
  readonly #others: (readonly Matcher[])[] = [];

  private constructor(lists: readonly List[]) {
    this.lists = lists;
    this.size = lists.reduce((sum, { size }) => sum + size, 0);
  }

  /** Compiles in advance, one label at a time: otherwise the first alert would wait for all sets. */
  static *of<List extends MatcherList>(
    lists: readonly List[],
    combine: (expressions: readonly string[]) => CombinedExpressions,
  ): Steps<MatcherSet<List>> {
    const set = new MatcherSet(lists);
    const names = new Set<string>();
    for (const [name, byExpression] of usesIn(lists)) {
      const uses = [...byExpression.values()];
      if (uses.reduce((sum, { length }) => sum + length, 0) < COMBINED_MIN) continue;
      set.#automata.push({ name, combined: combine([...byExpression.keys()]), uses });
      names.add(name);
      yield;
    }
    for (const { matchers } of lists) {
      set.#failing.push(matchers.filter(({ name, op }) => op === '=~' && names.has(name)).length);
      set.#others.push(matchers.filter(({ name, op }) => !op.endsWith('~') || !names.has(name)));
    }
    return set;
  }

  /** Adds the lists that match to `found`. */
  collect(labels: Labels, found: List[]): void {
    const failing = this.#failing.slice();
    for (const { name, combined, uses } of this.#automata) {
      for (const expression of combined.matching(labelValue(labels, name))) {
        for (const { list, isNegative } of uses[expression] as readonly Use[]) {
          failing[list] = (failing[list] as number) + (isNegative ? 1 : -1);
        }
      }
    }
    for (let i = failing.indexOf(0); i >= 0; i = failing.indexOf(0, i + 1)) {
      const others = this.#others[i] as readonly Matcher[];
      if (matchesAll(others, labels)) found.push(this.lists[i] as List);
    }
  }
}

/** By label, then by expression. */
function usesIn(lists: readonly MatcherList[]): ReadonlyMap<string, ReadonlyMap<string, Use[]>> {
  const byName = new Map<string, Map<string, Use[]>>();
  for (const [list, { matchers }] of lists.entries()) {
    for (const { name, op, value } of matchers) {
      if (!op.endsWith('~')) continue;
      const byExpression = byName.get(name) ?? new Map<string, Use[]>();
      const uses = byExpression.get(value) ?? [];
      uses.push({ list, isNegative: op === '!~' });
      byName.set(name, byExpression.set(value, uses));
    }
  }
  return byName;
}
