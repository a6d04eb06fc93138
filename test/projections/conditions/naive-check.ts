/**
 * What a check means, written from the manual and without regard to cost: it keeps every reading, has no timer, and is
 * judged at every tick. Times are listening times unless they say otherwise.
 */

import type { Condition } from '../../../src/commands/config/config.ts';
import type { ExpressionCheck } from '../../../src/commands/config/expression-checks.ts';

type Aggregate = 'avg' | 'min' | 'max' | 'median' | 'sum' | 'count';

export type Tree =
  | { readonly is: 'number'; readonly value: number }
  | { readonly is: 'input'; readonly input: string }
  | { readonly is: '!' | 'negative'; readonly of: Tree }
  | { readonly is: 'binary'; readonly op: string; readonly left: Tree; readonly right: Tree }
  | {
      readonly is: 'window';
      readonly name: Aggregate | 'rate' | 'delta' | 'missing';
      readonly input: string;
      readonly ms: number;
    }
  | { readonly is: 'held'; readonly of: Tree; readonly ms: number }
  | { readonly is: 'across'; readonly name: Aggregate; readonly input: string; readonly of: Tree }
  | { readonly is: 'default'; readonly of: Tree; readonly value: number };

/** Null is "no value". */
type Value = number | null;

export interface Sketch {
  readonly check: ExpressionCheck;
  readonly value: Tree | null;
  readonly when: Tree | null;
  /** The inputs that a series feeds, each with its instance; null is every instance. */
  feeds(series: string): readonly (readonly [input: string, instance: string | null])[];
  /** A check with named inputs and no captures has one instance from its start. */
  readonly isOneInstance: boolean;
}

interface Reading {
  readonly at: number;
  readonly logTime: number;
  readonly value: number;
  /** The step that the fold has estimated for the series after this reading, by the name of the input. */
  readonly foldSteps: Readonly<Record<string, number>>;
}

interface Series {
  readonly id: number;
  readonly name: string;
  readonly readings: Reading[];
}

interface Level {
  isInBreach: boolean;
  /** When `isInBreach` last changed. */
  since: number;
  isFiring: boolean;
  resolvedAt: number;
  readonly breaches: boolean[];
}

interface Instance {
  readonly key: string;
  readonly began: number;
  readonly levels: readonly Level[];
  /** Since when the argument of a `held` is true, by its node and by the series that it is judged for. */
  readonly trueSince: Map<Tree, Map<Series | null, number>>;
  hadValue: boolean;
  /** The newest value, and whether the last judgement had one. */
  value: Value;
  hasValue: boolean;
}

interface Scope {
  readonly instance: Instance;
  readonly now: number;
  /** The series that a function over series is at. */
  readonly member: { readonly input: string; readonly series: Series } | null;
}

export class NaiveCheck {
  readonly instances = new Map<string, Instance>();
  readonly #series = new Map<string, Series>();
  /** For each `held` that has lasted and has no value in this judgement, what forgets its time. */
  readonly #lasted: (() => void)[] = [];
  readonly #sketch: Sketch;
  /** The ends of the gaps of over ten seconds. */
  readonly resumptions: number[] = [];
  readonly #tell: (event: string, instance: string, level: number) => void;

  constructor(
    sketch: Sketch,
    now: number,
    tell: (event: string, instance: string, level: number) => void,
  ) {
    this.#sketch = sketch;
    this.#tell = tell;
    if (sketch.isOneInstance) this.#begin('', now);
  }

  read(name: string, id: number, reading: Reading): void {
    const now = reading.at;
    const series = this.#series.get(name) ?? { id, name, readings: [] };
    this.#series.set(name, series);
    series.readings.push(reading);
    for (const [, key] of this.#sketch.feeds(name)) {
      if (key === null) continue;
      const instance = this.instances.get(key) ?? this.#begin(key, now);
      if (!this.#sketch.check.isNamed) this.#judge(instance, now, true);
    }
  }

  forget(name: string): void {
    this.#series.delete(name);
    if (this.#sketch.isOneInstance) return;
    for (const { key, levels } of this.instances.values()) {
      const isFed = [...this.#series.keys()].some((each) =>
        this.#sketch.feeds(each).some(([, instance]) => instance === key),
      );
      if (isFed) continue;
      this.instances.delete(key);
      levels.forEach(({ isFiring }, i) => isFiring && this.#tell('resolved', key, i));
    }
  }

  tick(now: number, mayJudge: (instance: string) => boolean): void {
    for (const instance of this.instances.values()) {
      if (mayJudge(instance.key)) this.#judge(instance, now, false);
    }
  }

  #begin(key: string, began: number): Instance {
    const levels = this.#sketch.check.levels.map(() => ({
      isInBreach: false,
      since: began,
      isFiring: false,
      resolvedAt: -Infinity,
      breaches: [],
    }));
    const unjudged = { hadValue: false, value: null, hasValue: false };
    const instance = { key, began, levels, trueSince: new Map(), ...unjudged };
    this.instances.set(key, instance);
    return instance;
  }

  #judge(instance: Instance, now: number, isReading: boolean): void {
    const { check, value: valueTree, when: whenTree } = this.#sketch;
    const scope = { instance, now, member: null };
    const value = valueTree === null ? 1 : this.#valueOf(valueTree, scope);
    const when = whenTree === null ? 1 : this.#valueOf(whenTree, scope);
    instance.value = value ?? instance.value;
    instance.hasValue = value !== null;
    const results = instance.levels.map((level, i) => {
      const threshold = check.levels[i]?.threshold ?? null;
      const isHeld = check.among === null ? level.isInBreach : level.breaches.at(-1) === true;
      return operate('&&', threshold === null ? 1 : beyond(threshold, value, isHeld), when);
    });
    instance.hadValue ||= results.some((result) => result !== null);
    const waits =
      (!instance.hadValue && now - instance.began < check.staleAfterMs) ||
      this.resumptions.some((at) => now - at < Math.min(check.staleAfterMs, 120_000));
    instance.levels.forEach((level, i) => {
      const result = results[i] ?? null;
      let isInBreach = result === 1;
      if (result === null) {
        const isHighest = i === results.length - 1;
        if (waits || check.noData === 'keep') isInBreach = level.isInBreach;
        else isInBreach = check.noData === 'fire' && (isHighest || level.isInBreach);
        if (!waits && check.noData === 'resolve') level.breaches.length = 0;
      } else if (check.among !== null) {
        if (isReading) level.breaches.push(isInBreach);
        const last = level.breaches.slice(-check.among.readings);
        isInBreach = last.filter(Boolean).length >= check.among.count;
      }
      if (isInBreach !== level.isInBreach) Object.assign(level, { isInBreach, since: now });
      const lasts = now - level.since;
      if (level.isFiring && !isInBreach && lasts >= check.keepFiringMs) {
        Object.assign(level, { isFiring: false, resolvedAt: now });
        this.#tell('resolved', instance.key, i);
      }
      const isCool = now - level.resolvedAt >= check.cooldownMs;
      if (!level.isFiring && isInBreach && lasts >= check.forMs && isCool) {
        level.isFiring = true;
        this.#tell('firing', instance.key, i);
      }
    });
    const lasted = this.#lasted.splice(0);
    if (!instance.levels.some(({ isFiring }) => isFiring)) for (const forget of lasted) forget();
  }

  /** A wait is over if, at some moment, it had lasted and no long gap had just ended. */
  #isOver(since: number, ms: number, now: number): boolean {
    const ends = [...this.resumptions, now];
    const starts = [-Infinity, ...this.resumptions];
    return ends.some(
      (end, i) => end - since >= ms && end - (starts[i] as number) >= Math.min(ms, 120_000),
    );
  }

  #seriesOf(input: string, { instance, member }: Scope): readonly Series[] {
    if (member?.input === input) return [member.series];
    return [...this.#series.values()]
      .filter(({ name }) =>
        this.#sketch
          .feeds(name)
          .some(([fed, key]) => fed === input && (key === null || key === instance.key)),
      )
      .sort((a, b) => a.id - b.id);
  }

  #valueOf(tree: Tree, scope: Scope): Value {
    const value = this.#anyValueOf(tree, scope);
    return value !== null && Number.isFinite(value) ? value : null;
  }

  #anyValueOf(tree: Tree, scope: Scope): Value {
    const { instance, now } = scope;
    switch (tree.is) {
      case 'number':
        return tree.value;
      case 'input': {
        const newest = this.#seriesOf(tree.input, scope)[0]?.readings.at(-1);
        const isFresh =
          newest !== undefined &&
          !this.#isOver(newest.at + 1, this.#sketch.check.staleAfterMs, now);
        return isFresh ? newest.value : null;
      }
      case '!':
        return operate('==', this.#valueOf(tree.of, scope), 0);
      case 'negative':
        return operate('*', this.#valueOf(tree.of, scope), -1);
      case 'binary':
        return operate(tree.op, this.#valueOf(tree.left, scope), this.#valueOf(tree.right, scope));
      case 'default':
        return this.#valueOf(tree.of, scope) ?? tree.value;
      case 'window': {
        const readings = this.#seriesOf(tree.input, scope)[0]?.readings ?? [];
        if (tree.name !== 'missing') {
          const step = stepOf(readings, tree.input);
          const emptyAfterMs =
            tree.ms +
            (step === 0
              ? tree.ms
              : Math.ceil(
                  Math.min(1.5 * step, Math.max(tree.ms, this.#sketch.check.staleAfterMs)),
                ));
          const isEmpty = this.#isOver(readings.at(-1)?.at ?? -Infinity, emptyAfterMs, now);
          return overTime(tree.name, tree.input, isEmpty ? [] : readings, tree.ms);
        }
        return Number(this.#isOver(readings.at(-1)?.at ?? instance.began, tree.ms, now));
      }
      case 'held': {
        const value = this.#valueOf(tree.of, scope);
        const since = instance.trueSince.get(tree) ?? new Map<Series | null, number>();
        instance.trueSince.set(tree, since);
        const series = scope.member?.series ?? null;
        if (value === null && now - (since.get(series) ?? now) >= tree.ms) {
          this.#lasted.push(() => since.delete(series));
          return null;
        }
        if (value === null || value === 0) {
          since.delete(series);
          return value === null ? null : 0;
        }
        since.set(series, since.get(series) ?? now);
        return Number(now - (since.get(series) ?? now) >= tree.ms);
      }
      case 'across': {
        const { input, name, of } = tree;
        // An inner function over series does not depend on the outer series, so its `held` counts even without any.
        for (const inner of acrossWithin(of)) this.#valueOf(inner, { ...scope, member: null });
        const values = this.#seriesOf(input, { ...scope, member: null }).map((series) =>
          this.#valueOf(of, { ...scope, member: { input, series } }),
        );
        return aggregate(
          name,
          values.filter((value) => value !== null),
        );
      }
    }
  }
}

/** Returns the outermost functions over series in a tree. */
function acrossWithin(tree: Tree): readonly Tree[] {
  if (tree.is === 'across') return [tree];
  if (tree.is === 'binary') return [tree.left, tree.right].flatMap(acrossWithin);
  return 'of' in tree ? acrossWithin(tree.of) : [];
}

/**
 * Returns the median of the last three distances between readings, the shorter of two distances, or 0 without any.
 *
 * The fold may keep only the last four readings. If some of these readings have the same time, the fold sees fewer than
 * three distances, so it may choose any of the three.
 */
function stepOf(readings: Series['readings'], input: string): number {
  const times = [...new Set(readings.map(({ logTime }) => logTime))].slice(-4);
  const distances = times.slice(1).map((time, i) => time - (times[i] as number));
  const lastFour = readings.slice(-4);
  const hasRepeatedTime = new Set(lastFour.map(({ logTime }) => logTime)).size < lastFour.length;
  const foldStep = readings.at(-1)?.foldSteps[input] ?? 0;
  if (hasRepeatedTime && distances.includes(foldStep)) return foldStep;
  return distances.sort((a, b) => a - b)[distances.length === 3 ? 1 : 0] ?? 0;
}

/** The time of a reading is its arrival. A sum or a count reaches back over what a gap has lost. */
function overTime(
  name: Aggregate | 'rate' | 'delta',
  input: string,
  readings: Series['readings'],
  ms: number,
): Value {
  const all = readings.map((reading, i) => ({ ...reading, before: readings[i - 1] }));
  let edge = (all.at(-1)?.logTime ?? 0) - ms;
  for (const [i, { at, before, logTime }] of [...all.entries()].reverse()) {
    if (before === undefined || logTime <= edge || (name !== 'sum' && name !== 'count')) break;
    const step = stepOf(readings.slice(0, i), input);
    const silentMs = logTime - before.logTime;
    if (silentMs > at - before.at && step > 0 && silentMs > 1.5 * step) edge -= silentMs - step;
  }
  const steps = all.filter(({ logTime }) => logTime > edge);
  if (name !== 'rate' && name !== 'delta') {
    return aggregate(
      name,
      steps.map(({ value }) => value),
    );
  }
  const pairs = steps.toReversed().flatMap(({ at, before, logTime, value }) => {
    if (before === undefined) return [];
    // A counter also rises while no node listens.
    const fell = name === 'rate' && value < before.value;
    const rise = fell ? value : value - before.value;
    const spanMs = logTime - before.logTime;
    const step = stepOf(readings.slice(0, readings.indexOf(before) + 1), input);
    const isHole = spanMs > at - before.at && step > 0 && spanMs > 1.5 * step;
    const isCut = name === 'delta' && isHole && before.logTime < edge;
    return [{ rise: isCut ? (rise * (logTime - edge)) / spanMs : rise, ms: spanMs }];
  });
  const sum = (key: 'rise' | 'ms'): Value =>
    aggregate(
      'sum',
      pairs.map((pair) => pair[key]),
    );
  return name === 'delta' ? sum('rise') : operate('/', operate('*', sum('rise'), 1_000), sum('ms'));
}

function aggregate(name: Aggregate, values: readonly number[]): Value {
  if (name === 'count') return values.length;
  if (values.length === 0) return null;
  if (name === 'min') return Math.min(...values);
  if (name === 'max') return Math.max(...values);
  if (name === 'median') {
    const ordered = values.toSorted((a, b) => a - b);
    const middle = (values.length - 1) / 2;
    return (ordered[Math.floor(middle)] as number) / 2 + (ordered[Math.ceil(middle)] as number) / 2;
  }
  const sum = values.reduce((a, b) => a + b, 0);
  return name === 'sum' ? sum : sum / values.length;
}

const OPERATORS: Readonly<Record<string, (a: number, b: number) => number | boolean>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '==': (a, b) => a === b,
  '!=': (a, b) => a !== b,
  '&&': (a, b) => a !== 0 && b !== 0,
  '||': (a, b) => a !== 0 || b !== 0,
};

function operate(op: string, a: Value, b: Value): Value {
  if (op === '&&' && (a === 0 || b === 0)) return 0;
  if (op === '||' && [a, b].some((each) => each !== null && each !== 0)) return 1;
  return a === null || b === null ? null : Number(OPERATORS[op]?.(a, b));
}

/** Once a level is in breach, its value has to get back beyond `recover`. */
function beyond(threshold: Condition, value: Value, isInBreach: boolean): Value {
  if (value === null) return null;
  const isAbove = value > (isInBreach ? threshold.recoverHigh : threshold.high);
  const isBelow = value < (isInBreach ? threshold.recoverLow : threshold.low);
  return Number((threshold.kind !== 'below' && isAbove) || (threshold.kind !== 'above' && isBelow));
}
