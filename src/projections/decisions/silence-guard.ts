/**
 * Decides which checks may fire on a member that is alone. Such a member gets only a part of the readings, so a reading
 * that does not arrive proves nothing. A check needs a reading that the member has heard, and a breach that fewer readings
 * could not have caused. An alert resolves only if the member has heard all of its series.
 */

import type { Observe } from '#commands/input/observe.ts';
import { checkWithId, expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import type { Aggregate, Formula, Term } from '#fold/sources/conditions/formula.ts';
import { rowsOfState, seriesOfInputs } from '#fold/sources/conditions/instance-series.ts';
import { needsFullWindow, READ_AT } from '#fold/sources/windows/samples.ts';
import type { Breached, LoneGuard } from '#state/series-index.ts';
import type { State } from '#state/state.ts';
import { IdSet } from '#state/store/id-set.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import type { Instance, NamedInstance } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';

export interface GuardedCopy {
  readonly state: () => State;
  /** Returns the id of a series in the copy, or -1. */
  readonly seriesId: (name: string) => number;
}

export class SilenceGuard implements LoneGuard {
  readonly #copy: GuardedCopy;
  readonly #knownBefore: State['series'];
  /** The listening time of the last entry before the member was alone. */
  readonly #since: number;
  readonly #heard = new IdSet();

  /** `before` is the member's last state, and `at` is the log time of that state. */
  constructor(before: State, at: number, copy: GuardedCopy) {
    this.#copy = copy;
    this.#knownBefore = before.series;
    this.#since = listeningTime(before.facts, at);
  }

  /** Call before the copy folds the readings. */
  hear({ ids, names }: Observe): void {
    const named = names.map((name) => this.#copy.seriesId(name));
    for (const raw of ids) {
      const id = raw >= 0 ? raw : (named[-1 - raw] ?? -1);
      if (id >= 0) this.#heard.add(id);
    }
  }

  hasHeard(series: number): boolean {
    // Only the copy's own input can have created a series that the member did not know before.
    return this.#heard.has(series) || rowAt(this.#knownBefore, series) === undefined;
  }

  mayFire(breach: Breached): boolean {
    const { check, formula } = checkWithId(expressionChecksOf(this.#copy.state()), breach.checkId);
    const { falls, rises } = driftOf(formula.value, formula);
    const { kind, low = 0 } = check.levels[breach.level]?.threshold ?? {};
    const isTooLow = kind === 'below' || (kind === 'outside' && breach.value < low);
    const ofValue = kind === undefined ? 0 : isTooLow ? falls : rises;
    const doubts = ofValue | (formula.when === null ? 0 : driftOf(formula.when, formula).rises);
    if ((doubts & ALWAYS) !== 0) return false;
    const { hasAny, shares } = this.#heardOf(breach);
    const most = Math.max(0, ...shares.filter((share) => share !== null));
    return (
      hasAny &&
      shares.every((share, input) => {
        if (share === null) return true;
        if ((doubts & (bitOf(input) << UNLESS_WHOLE)) !== 0) return share === 1;
        return (doubts & (bitOf(input) << UNLESS_EVEN)) === 0 || share === most;
      })
    );
  }

  mayResolve(breach: Breached): boolean {
    const { hasAny, shares } = this.#heardOf(breach);
    return hasAny && shares.every((share) => (share ?? 1) === 1);
  }

  /**
   * Returns whether the copy has heard any series of an instance, and for each input the share of its series that the copy has
   * heard. A series that was already silent before does not count. The share is null for an input without any other series.
   */
  #heardOf({ checkId, instance, values }: Breached): {
    readonly hasAny: boolean;
    readonly shares: readonly (number | null)[];
  } {
    if (!isNamed(instance))
      return { hasAny: this.hasHeard(this.#copy.seriesId(values()[0] ?? '')), shares: [] };
    const state = this.#copy.state();
    const compiled = checkWithId(expressionChecksOf(state), checkId);
    const seriesOf = seriesOfInputs(rowsOfState(state), compiled, instance);
    const shares = compiled.formula.inputs.map((_, input) => {
      let heard = 0;
      let unheard = 0;
      for (const [id, samples] of seriesOf(input)) {
        if (this.hasHeard(id)) heard++;
        else if ((samples[READ_AT] ?? 0) >= this.#since - compiled.check.staleAfterMs) unheard++;
      }
      return heard + unheard === 0 ? null : heard / (heard + unheard);
    });
    // The state does not have a series yet that the present entry has created.
    const hasAny =
      shares.some((share) => (share ?? 0) > 0) ||
      instance.series.some((ids) => itemsOf(ids).some((id) => this.hasHeard(id)));
    return { hasAny, shares };
  }
}

function isNamed(instance: Instance): instance is NamedInstance {
  return 'series' in instance;
}

/**
 * Says which inputs can make a term fall or rise merely because some of their readings do not arrive. Each field has three bytes,
 * and each byte has one bit for each input:
 * - {@link ALWAYS}: the doubt stays, as for a total.
 * - {@link UNLESS_WHOLE}: the doubt ends once all series of the input are heard, as for a `max` that is too low.
 * - {@link UNLESS_EVEN}: the doubt ends once as large a share of the input is heard as of any other input. So the ratio
 *   `sum(errors) / sum(requests)` still fires if the outage has also taken some of its hosts.
 */
interface Drift {
  readonly falls: number;
  readonly rises: number;
}

const ALWAYS = 0xff;
/** The positions of the two higher bytes. */
const UNLESS_WHOLE = 8;
const UNLESS_EVEN = 16;
const NO_DRIFT: Drift = { falls: 0, rises: 0 };

function bitOf(input: number): number {
  return 1 << input;
}

function driftOf(term: Term, formula: Formula): Drift {
  switch (term.kind) {
    case 'number':
    case 'input':
      return NO_DRIFT;
    case 'missing':
      // The fold itself fires nothing while a `missing` is true.
      return NO_DRIFT;
    case 'window':
      return needsFullWindow(term.window) ? { falls: bitOf(term.input), rises: 0 } : NO_DRIFT;
    case 'aggregate': {
      const { input, name, of } = aggregateOf(term, formula);
      const unlessWhole = bitOf(input) << UNLESS_WHOLE;
      // The series that are heard are a fair sample for an average or a percentile.
      return both(driftOf(of, formula), {
        falls: term.isTotal ? bitOf(input) : name === 'max' ? unlessWhole : 0,
        rises: name === 'min' ? unlessWhole : 0,
      });
    }
    case 'default':
      // Zero takes the place of a count or an amount, so it can only lower the result.
      return both(driftOf(term.of, formula), {
        falls: ALWAYS,
        rises: term.value === 0 ? 0 : ALWAYS,
      });
    case 'held':
    case 'overSteps':
      return driftOf(term.of, formula);
    case 'not':
    case 'negate':
      return opposite(driftOf(term.of, formula));
    case 'abs':
      return eitherWay(driftOf(term.of, formula));
    case 'binary':
      return both(driftOfOperation(term, formula), driftOfLastValues(term, formula));
  }
}

type Operation = Extract<Term, { kind: 'binary' }>;

/** The sign of an input is not known. Totals are of counts and amounts, so inputs are taken to be positive. */
function driftOfOperation(term: Operation, formula: Formula): Drift {
  const left = driftOf(term.left, formula);
  const right = driftOf(term.right, formula);
  const isNegative = [term.left, term.right].some((each) => each.kind === 'negate');
  switch (term.operator) {
    case '+':
    case '&&':
    case '||':
      return both(left, right);
    case '*':
      return isNegative ? eitherWay(both(left, right)) : both(left, right);
    case '/': {
      const { falls, rises } = both(left, opposite(right));
      if (isNegative) return eitherWay({ falls, rises });
      // Two totals lack the same periods, so their ratio is right if they also lack the same share of their series.
      const isRatio = left.falls !== 0 && right.falls !== 0 && (left.rises | right.rises) === 0;
      const unlessEven = (bits: number): number =>
        ((bits & ALWAYS) << UNLESS_EVEN) | (bits & ~ALWAYS);
      return isRatio ? { falls: unlessEven(falls), rises: unlessEven(rises) } : { falls, rises };
    }
    case '-':
    case '>':
    case '>=':
      return both(left, opposite(right));
    case '<':
    case '<=':
      return both(opposite(left), right);
    case '==':
    case '!=':
      return eitherWay(both(left, right));
  }
}

/** An input that is not heard keeps its last value. So it drifts away from another input, as in `produced - consumed`. */
function driftOfLastValues({ left, operator, right }: Operation, formula: Formula): Drift {
  const a = inputsOf(left, formula);
  const b = inputsOf(right, formula);
  if (['&&', '||', '+'].includes(operator) || a === 0 || b === 0) return NO_DRIFT;
  return eitherWay({ falls: (a | b) << UNLESS_EVEN, rises: 0 });
}

function inputsOf(term: Term, formula: Formula): number {
  if (term.kind === 'binary') return inputsOf(term.left, formula) | inputsOf(term.right, formula);
  if (term.kind === 'aggregate') return bitOf(aggregateOf(term, formula).input);
  if ('of' in term) return inputsOf(term.of, formula);
  return 'input' in term ? bitOf(term.input) : 0;
}

function aggregateOf({ slot }: { readonly slot: number }, { aggregates }: Formula): Aggregate {
  return aggregates[slot] as Aggregate;
}

function both(a: Drift, b: Drift): Drift {
  return { falls: a.falls | b.falls, rises: a.rises | b.rises };
}

function opposite({ falls, rises }: Drift): Drift {
  return { falls: rises, rises: falls };
}

function eitherWay(drift: Drift): Drift {
  return both(drift, opposite(drift));
}
