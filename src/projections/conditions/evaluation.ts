/**
 * One evaluation of a formula for one instance. NaN stands for "no value"; it is never stored.
 *
 * Promise: it writes nothing, so queries can evaluate too. Both sides of every operator are evaluated, because each
 * `held` must see every result, and each term must report when it changes.
 */

import { endOfWait, RETURN_MS, type Resumptions } from '../series/gaps.ts';
import type { Steps } from '../store/steps.ts';
import type { Instance } from '../tables/conditions.ts';
import { TIME_FUNCTIONS_MAX, type Operator } from './expression.ts';
import type { Aggregate, Formula, Term } from './formula.ts';
import { valueOfWindow } from '../windows/buckets.ts';
import {
  combined,
  NEVER,
  READ_AT,
  READING,
  resultOf,
  type Horizon,
  type Samples,
} from '../windows/samples.ts';

/** The series of an input, in the order of their ids. */
export type SeriesOfInput = (input: number) => Iterable<readonly [id: number, samples: Samples]>;

/** Results that all instances of a check share; valid until a reading or the time changes. */
export type SharedResults = Map<
  Aggregate,
  { readonly result: number; readonly changesAt: number; readonly doubts: number }
>;

/** Series that are evaluated between two pauses: about a millisecond. */
const SERIES_PER_STEP = 2_048;

const NOTHING_HELD: readonly number[] = [];

/** Doubts are bits. Each is a reason why a result may only show that an edit has left the instance without its past. */
export const DOUBTS = {
  /** An input has no series yet, or a series has had no reading since the check got it. */
  unread: 1,
  /** A `held` or a `missing` is false only because its time is not up. */
  tooEarly: 2,
} as const;

export interface FormulaResult {
  readonly value: number;
  /** 1 without the key `when`. */
  readonly when: number;
  /** The {@link DOUBTS} about `when` if that is false, and otherwise about `value`. */
  readonly doubts: number;
}

export class Evaluation implements Horizon {
  changesAt = Infinity;
  /** Whether a `missing` was true. */
  hasMissed = false;
  /** The samples that each input stands for; undefined without a series. */
  readonly samples: (Samples | undefined)[];
  readonly #staleAfterMs: number;
  readonly #instance: Instance;
  readonly #now: number;
  readonly #gaps: Resumptions;
  #results: number[] | null = null;
  #held: number[] | null = null;
  /** The pairs of each `held` that has lasted, and whose expression has no value now. */
  #lasted: number[] | null = null;
  #heldBefore: Map<number, number> | null = null;
  /** The series that a function over series is at; -1 outside of one. */
  #series = -1;
  /** The doubts about the terms evaluated so far, and about each function over series. */
  #doubts = 0;
  #doubtsOfResults: number[] | null = null;
  /** Series since the last pause, each by the cost of its formula. */
  #work = 0;

  /** `now` is a listening time. */
  constructor(
    staleAfterMs: number,
    instance: Instance,
    now: number,
    samples: (Samples | undefined)[],
    gaps: Resumptions = {},
  ) {
    this.#gaps = gaps;
    this.#staleAfterMs = staleAfterMs;
    this.#instance = instance;
    this.#now = now;
    this.samples = samples;
  }

  /**
   * The `held` of the instance after this evaluation; the same list if nothing has changed. With `keepsLasted`, a `held` that
   * has lasted keeps its time while its expression has no value.
   */
  heldAfter(keepsLasted: boolean): readonly number[] {
    const before = this.#instance.held;
    const held = this.#held ?? NOTHING_HELD;
    const after = keepsLasted && this.#lasted !== null ? held.concat(this.#lasted) : held;
    const isSame = before.length === after.length && before.every((each, i) => each === after[i]);
    return isSame ? before : after;
  }

  /** A copy for further questions, which change neither the `held` nor the deadline of this evaluation. */
  fork(): Evaluation {
    const copy = new Evaluation(this.#staleAfterMs, this.#instance, this.#now, [...this.samples]);
    copy.#results = this.#results;
    copy.#heldBefore = this.#heldBefore;
    return copy;
  }

  /** Lets an input stand for one of its series, as inside a function over series; `id` is -1 outside of one. */
  select(input: number, id: number, samples: Samples | undefined): void {
    this.#series = id;
    this.samples[input] = samples;
  }

  /** Computes the functions over series, which must precede {@link valueOf}. */
  *aggregate(
    { aggregates, cost }: Formula,
    seriesOf: SeriesOfInput,
    shared: SharedResults,
  ): Steps<void> {
    const { held } = this.#instance;
    for (let from = 0; from < held.length; from += 2 * SERIES_PER_STEP) {
      if (from > 0) yield;
      addPairs((this.#heldBefore ??= new Map()), held.slice(from, from + 2 * SERIES_PER_STEP));
    }
    const results: number[] = (this.#results = []);
    const doubts: number[] = (this.#doubtsOfResults = []);
    for (const aggregate of aggregates) {
      let known = shared.get(aggregate);
      if (known === undefined) {
        this.#doubts = 0;
        const result = yield* this.#over(aggregate, seriesOf, cost);
        known = { result, changesAt: this.changesAt, doubts: this.#doubts };
        if (aggregate.isShared) shared.set(aggregate, known);
      }
      results.push(known.result);
      doubts.push(known.doubts);
      this.changesAt = Math.min(this.changesAt, known.changesAt);
    }
  }

  *#over({ input, name, of }: Aggregate, seriesOf: SeriesOfInput, cost: number): Steps<number> {
    const outside = this.samples[input];
    let [total, weight] = [0, 0];
    for (const [id, samples] of seriesOf(input)) {
      this.#work += cost;
      if (this.#work > SERIES_PER_STEP) {
        this.#work = 0;
        yield;
      }
      this.#series = id;
      this.samples[input] = samples;
      const value = this.valueOf(of);
      if (!Number.isNaN(value)) total = combined(name, total, weight++, value);
    }
    if (this.#series === -1) this.#doubts |= DOUBTS.unread;
    this.#series = -1;
    this.samples[input] = outside;
    return resultOf(name, total, weight);
  }

  /** Evaluates both expressions of a formula. */
  resultOf(formula: Formula): FormulaResult {
    this.#doubts = 0;
    const value = this.valueOf(formula.value);
    const ofValue = this.#doubts;
    this.#doubts = 0;
    const when = formula.when === null ? 1 : this.valueOf(formula.when);
    return { value, when, doubts: when === 0 ? this.#doubts : ofValue };
  }

  valueOf(term: Term): number {
    switch (term.kind) {
      case 'number':
        return term.value;
      case 'input': {
        const samples = this.samples[term.input];
        if (!this.#isRead(samples)) return NaN;
        const isStale = this.#isOver((samples[READ_AT] as number) + 1, this.#staleAfterMs);
        return isStale ? NaN : (samples[READING] as number);
      }
      case 'not':
        return applied('==', this.valueOf(term.of), 0);
      case 'negate':
        return 0 - this.valueOf(term.of);
      case 'binary':
        return this.#binary(term);
      case 'window': {
        const samples = this.samples[term.input];
        if (!this.#isRead(samples)) return resultOf(term.window.name, 0, 0);
        return valueOfWindow(samples, term.window, this.#now, this);
      }
      case 'missing': {
        const readAt = this.samples[term.input]?.[READ_AT] ?? NEVER;
        const isMissing = this.#isOver(
          readAt === NEVER ? silentSince(this.#instance) : readAt,
          term.ms,
        );
        this.hasMissed ||= isMissing;
        if (!isMissing && readAt < this.#instance.startedAt) this.#doubts |= DOUBTS.tooEarly;
        return Number(isMissing);
      }
      case 'held':
        return this.#hold(term.slot, this.valueOf(term.of), term.ms);
      case 'aggregate':
        this.#doubts |= this.#doubtsOfResults?.[term.slot] ?? 0;
        return this.#results?.[term.slot] ?? NaN;
      case 'default': {
        const value = this.valueOf(term.of);
        return Number.isNaN(value) ? term.value : value;
      }
    }
  }

  /** Whether a listening time has come. If not, the instance must be evaluated again then. */
  hasCome(time: number): boolean {
    if (time <= this.#now) return true;
    this.changesAt = Math.min(this.changesAt, time);
    return false;
  }

  /** Whether senders may still be returning after a long gap. A lack of data means nothing yet. */
  awaitsSenders(): boolean {
    const resumedAt = this.#gaps.resumedAt?.at(-1);
    if (resumedAt === undefined) return false;
    return !this.hasCome(resumedAt + Math.min(this.#staleAfterMs, RETURN_MS));
  }

  /** Whether a wait for a reading is over. */
  #isOver(since: number, waitMs: number): boolean {
    return this.hasCome(endOfWait(this.#gaps, since + waitMs, waitMs));
  }

  #isRead(samples: Samples | undefined): samples is Samples {
    if (samples !== undefined && samples[READ_AT] !== NEVER) return true;
    this.#doubts |= DOUBTS.unread;
    return false;
  }

  /** A side of `&&` or `||` that decides alone, and about which there is no doubt, removes the doubts about the other side. */
  #binary({ left, operator, right }: Term & { readonly kind: 'binary' }): number {
    if (operator !== '&&' && operator !== '||')
      return applied(operator, this.valueOf(left), this.valueOf(right));
    const before = this.#doubts;
    this.#doubts = 0;
    const first = this.valueOf(left);
    const ofFirst = this.#doubts;
    this.#doubts = 0;
    const second = this.valueOf(right);
    const isCertain =
      (ofFirst === 0 && decidesAlone(operator, first)) ||
      (this.#doubts === 0 && decidesAlone(operator, second));
    this.#doubts = isCertain ? before : before | ofFirst | this.#doubts;
    return applied(operator, first, second);
  }

  #hold(slot: number, value: number, ms: number): number {
    if (value === 0) return 0;
    const key = (this.#series + 1) * TIME_FUNCTIONS_MAX + slot;
    this.#heldBefore ??= addPairs(new Map(), this.#instance.held);
    const since = this.#heldBefore.get(key) ?? this.#now;
    if (Number.isNaN(value)) {
      if (since + ms <= this.#now) (this.#lasted ??= []).push(key, since);
      return NaN;
    }
    (this.#held ??= []).push(key, since);
    const hasLasted = this.hasCome(since + ms);
    if (!hasLasted) this.#doubts |= DOUBTS.tooEarly;
    return Number(hasLasted);
  }
}

function decidesAlone(operator: '&&' | '||', side: number): boolean {
  return operator === '&&' ? side === 0 : Boolean(side);
}

/** From when `missing` counts for an input without a reading. */
export function silentSince({ missingFrom, startedAt }: Instance): number {
  return missingFrom ?? startedAt;
}

/** The `held` of an instance without the times of these series; the same list if it has none. */
export function* heldWithout(
  held: readonly number[],
  series: ReadonlySet<number>,
): Steps<readonly number[]> {
  const kept: number[] = [];
  for (let i = 0; i < held.length; i += 2) {
    if (i > 0 && i % (2 * SERIES_PER_STEP) === 0) yield;
    const key = held[i] as number;
    if (!series.has(Math.floor(key / TIME_FUNCTIONS_MAX) - 1))
      kept.push(key, held[i + 1] as number);
  }
  return kept.length === held.length ? held : kept;
}

function addPairs(map: Map<number, number>, pairs: readonly number[]): Map<number, number> {
  for (let i = 0; i < pairs.length; i += 2) map.set(pairs[i] as number, pairs[i + 1] as number);
  return map;
}

/** An operator in three-valued logic: no value spreads, unless the other side decides alone. */
export function applied(operator: Operator, left: number, right: number): number {
  if (operator === '&&' && (left === 0 || right === 0)) return 0;
  if (operator === '||' && (Boolean(left) || Boolean(right))) return 1;
  if (Number.isNaN(left) || Number.isNaN(right)) return NaN;
  const result = Number(ofValues(operator, left, right));
  return Number.isFinite(result) ? result + 0 : NaN;
}

function ofValues(operator: Operator, left: number, right: number): number | boolean {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
      return left / right;
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
    case '==':
      return left === right;
    case '!=':
      return left !== right;
    case '&&':
      return true;
    case '||':
      return false;
  }
}
