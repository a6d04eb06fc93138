/**
 * Tests several lists of matchers together. Their regular expressions, including negated ones, are combined into one
 * automaton for each label. The result is exactly the lists whose matchers all match.
 */

import { labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { matchesAll } from './matching.ts';
import type { CombinedRegexps } from './regexps.ts';

export interface MatcherList {
  readonly matchers: readonly Matcher[];
  /**
   * The size of the list's regular expressions in instructions. At most this many run for each character of a label.
   */
  readonly size: number;
}

/** One use of a regular expression: the index of the list that has it, and whether the matcher is negated. */
interface Use {
  readonly list: number;
  readonly isNegative: boolean;
}

interface Automaton {
  readonly name: string;
  readonly combined: CombinedRegexps;
  /** The uses of each of the automaton's regular expressions, by its index. */
  readonly uses: readonly (readonly Use[])[];
}

/**
 * The fewest uses of regular expressions on a label for which an automaton is built. Fewer are faster to run one by
 * one.
 */
const COMBINED_MIN = 4;

export class MatcherSet<List extends MatcherList> {
  readonly lists: readonly List[];
  readonly size: number;
  readonly #automata: Automaton[] = [];
  /** For each list, the number of its matchers that fail if no automaton reports a match. */
  readonly #failing: number[] = [];
  /** For each list, the matchers that no automaton covers. */
  readonly #others: (readonly Matcher[])[] = [];

  private constructor(lists: readonly List[]) {
    this.lists = lists;
    this.size = lists.reduce((sum, { size }) => sum + size, 0);
  }

  /**
   * Builds a set. The automata are compiled now, yielding after each, so that the first alert does not have to wait for
   * all of them.
   */
  static *of<List extends MatcherList>(
    lists: readonly List[],
    combine: (regexps: readonly string[]) => CombinedRegexps,
  ): Interruptible<MatcherSet<List>> {
    const set = new MatcherSet(lists);
    const names = new Set<string>();
    for (const [name, byRegexp] of usesIn(lists)) {
      const uses = [...byRegexp.values()];
      if (uses.reduce((sum, { length }) => sum + length, 0) < COMBINED_MIN) continue;
      set.#automata.push({ name, combined: combine([...byRegexp.keys()]), uses });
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
      for (const regexp of combined.matching(labelValue(labels, name))) {
        for (const { list, isNegative } of uses[regexp] as readonly Use[]) {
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

/** Collects the uses of regular expressions in the lists, by label name and then by regular expression. */
function usesIn(lists: readonly MatcherList[]): ReadonlyMap<string, ReadonlyMap<string, Use[]>> {
  const byName = new Map<string, Map<string, Use[]>>();
  for (const [list, { matchers }] of lists.entries()) {
    for (const { name, op, value } of matchers) {
      if (!op.endsWith('~')) continue;
      const byRegexp = byName.get(name) ?? new Map<string, Use[]>();
      const uses = byRegexp.get(value) ?? [];
      uses.push({ list, isNegative: op === '!~' });
      byName.set(name, byRegexp.set(value, uses));
    }
  }
  return byName;
}
