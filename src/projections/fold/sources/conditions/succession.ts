/**
 * Handles an orphan whose labels no check produces after an edit: finds the alerts that succeed it, and ends the
 * orphan.
 *
 * A successor is an alert of a related check that watches one of the orphan's series. It starts in the phase of the
 * orphan if it is in breach now, or if it cannot be evaluated yet.
 *
 * A firing orphan resolves as `check changed` only if no related check watches its series, or if none of them finds a
 * breach in complete data.
 */

import { fingerprint } from '#commands/labels.ts';
import { checksOf, type Checks, type CompiledCheck } from '#state/match/checks.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { LargeMap } from '#state/store/large-map.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import type { Transaction } from '#state/transaction.ts';
import { endAlert, replaceAlert, type Replacement } from '../../alerting/life-cycle/life-cycle.ts';
import { watchers } from '../series/series.ts';
import type { Samples } from '../windows/samples.ts';
import {
  namedCandidate,
  plainCandidate,
  seriesCandidate,
  severityOf,
  type Candidate,
  type Result,
} from './candidates.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
  type ExpressionChecks,
} from './compiled-checks.ts';
import { instanceKey } from './instance-rows.ts';
import { checksOfNewPolls } from './new-polls.ts';
import { shapeOf, shapeOfPlain, type CheckShape, type Orphan } from './orphans.ts';

/** The plain checks and the expression checks, either before or after an edit. */
export interface AllChecks {
  readonly plain: Checks;
  readonly expressions: ExpressionChecks;
}

/**
 * How a check after the edit relates to the check of an orphan.
 * - `edited`: it is the same check, under its old name, or under a new name with the same condition.
 * - `renamed`: it has a new name and a different condition, and the old name is gone. It fires at the edit only if it
 *   is in breach.
 * - `namesake`: it has the same name and was not changed. It is a successor only if it is already firing.
 */
type Relation = 'edited' | 'renamed' | 'namesake';

interface Related {
  readonly candidate: Candidate;
  readonly relation: Relation;
}

export class Succession {
  readonly #tx: Transaction;
  readonly #before: AllChecks;
  readonly #after: AllChecks;
  /** Returns the newest reading of a series, if it is known. */
  readonly #newestOf: (series: number) => Samples | undefined;
  readonly #named = new LargeMap<string, Candidate>();
  #names: { readonly before: ReadonlySet<string>; readonly after: ReadonlySet<string> } | undefined;
  #awaited: ReadonlyMap<string, Replacement> | undefined;
  #namedChecks: Map<string, CompiledExpressionCheck[]> | undefined;

  constructor(
    tx: Transaction,
    before: AllChecks,
    newestOf: (series: number) => Samples | undefined,
  ) {
    this.#tx = tx;
    this.#before = before;
    this.#after = { plain: checksOf(tx.config, tx.facts), expressions: expressionChecksOf(tx) };
    this.#newestOf = newestOf;
  }

  *settle(orphan: Orphan): Interruptible<void> {
    const { alert, source } = orphan;
    if (alert.phase === 'clear') return;
    const successors: string[] = [];
    const unknown: (readonly [Candidate, level: number, Relation])[] = [];
    const related = yield* this.#relatedTo(orphan);
    for (const { candidate, relation } of related) {
      yield;
      const results = relation === 'namesake' ? [] : yield* candidate.results(orphan);
      const levels = relation === 'namesake' ? [] : levelsFor(orphan, candidate, results);
      for (const level of levels) {
        if (results[level] === 'breach') adopt(candidate, level, orphan);
        else unknown.push([candidate, level, relation]);
      }
      successors.push(...firingAmong(candidate, levels));
    }
    const [first, second] = successors.length === 0 ? unknown : [];
    const isOnlyEdited = first?.[2] === 'edited' && second === undefined;
    if (isOnlyEdited) {
      adopt(first[0], first[1], orphan);
      successors.push(...firingAmong(first[0], [first[1]]));
    }
    if (alert.phase !== 'firing') return endAlert(this.#tx, source, alert.phase, 'check changed');
    const lastValue = alert.value;
    if (related.length === 0) {
      const awaited = (this.#awaited ??= yield* checksOfNewPolls(this.#tx));
      return replaceAlert(this.#tx, source, [], { lastValue, ...awaited.get(orphan.shape.name) });
    }
    if (first === undefined || isOnlyEdited)
      return replaceAlert(this.#tx, source, successors, { lastValue });
    // Firing several instances without a result, or a check that may be unrelated, could page falsely. So do not fire
    // them, but delay the orphan's resolution until they have been evaluated.
    const waitMs = unknown.reduce((most, [each]) => Math.max(most, each.decidesInMs), 0);
    const possible = unknown.flatMap(([{ levels }]) => levels.map(fingerprint));
    replaceAlert(this.#tx, source, possible, { lastValue, undecidedUntil: this.#tx.at + waitMs });
  }

  /**
   * Returns the instances of related checks that watch a series of the orphan. If there are none, returns the instances
   * with the orphan's captures.
   */
  *#relatedTo(orphan: Orphan): Interruptible<readonly Related[]> {
    const tx = this.#tx;
    const found: Related[] = [];
    const seen = new LargeMap<string | number, true>();
    const addNamed = (compiled: CompiledExpressionCheck, key: string): void => {
      if (seen.get(key) !== undefined) return;
      seen.set(key, true);
      const relation = this.#relationOfExpression(orphan, compiled);
      // A shared row is no candidate, because it has no alerts.
      const isInstance =
        tx.get('instances', key)?.captures.length === compiled.formula.captures.length;
      if (relation === null || !isInstance) return;
      const candidate = this.#named.get(key) ?? namedCandidate(tx, compiled, key);
      this.#named.set(key, candidate);
      found.push({ candidate, relation });
    };
    for (const list of orphan.series) {
      for (const id of itemsOf(list)) {
        yield;
        if (seen.get(id) !== undefined) continue;
        seen.set(id, true);
        for (const compiled of watchers(tx, id)) {
          const relation = this.#relationOfPlain(orphan, compiled);
          if (relation === null) continue;
          found.push({ candidate: plainCandidate(tx, compiled, id, this.#newestOf(id)), relation });
        }
        for (const { checkId, instance } of tx.rowAt('tracks', id) ?? []) {
          const compiled = checkWithId(this.#after.expressions, checkId);
          if (typeof instance === 'string') {
            addNamed(compiled, instance);
            continue;
          }
          const relation = this.#relationOfExpression(orphan, compiled);
          if (relation !== null)
            found.push({ candidate: seriesCandidate(tx, compiled, id), relation });
        }
      }
    }
    if (found.length > 0) return found;
    for (const compiled of this.#namedChecksLike(orphan.shape)) {
      yield addNamed(compiled, instanceKey(compiled.id, orphan.captures));
    }
    return found;
  }

  /** Returns the new checks with named inputs that have this name or, failing that, compute the same. */
  #namedChecksLike({ meaning, name }: CheckShape): readonly CompiledExpressionCheck[] {
    if (this.#namedChecks === undefined) {
      this.#namedChecks = new Map();
      for (const compiled of this.#after.expressions.all) {
        if (!compiled.check.isNamed || this.#before.expressions.byId.has(compiled.id)) continue;
        for (const key of [`name ${compiled.check.name}`, `key ${shapeOf(compiled).meaning.key}`]) {
          this.#namedChecks.set(key, [...(this.#namedChecks.get(key) ?? []), compiled]);
        }
      }
    }
    return (
      this.#namedChecks.get(`name ${name}`) ?? this.#namedChecks.get(`key ${meaning.key}`) ?? []
    );
  }

  #relationOfPlain(orphan: Orphan, { check, id }: CompiledCheck): Relation | null {
    const before = this.#before.plain.byId.get(id)?.check;
    return this.#relation(orphan.shape, shapeOfPlain(check), before, check);
  }

  #relationOfExpression(orphan: Orphan, compiled: CompiledExpressionCheck): Relation | null {
    const before = this.#before.expressions.byId.get(compiled.id)?.check;
    return this.#relation(orphan.shape, shapeOf(compiled), before, compiled.check);
  }

  /**
   * Returns how a check relates to the orphan's check `old`, or null if they are unrelated. `before` is the check with
   * the same id before the edit, and is undefined if the check produces new labels.
   */
  #relation(old: CheckShape, shape: CheckShape, before: unknown, after: unknown): Relation | null {
    if (shape.name === old.name) return isSameData(before, after) ? 'namesake' : 'edited';
    if (isSameData(before, after)) return null;
    const isSameCondition =
      shape.meaning.key === old.meaning.key && isSameData(shape.thresholds, old.thresholds);
    if (isSameCondition) return 'edited';
    if (before !== undefined) return null;
    this.#names ??= { before: namesOf(this.#before), after: namesOf(this.#after) };
    return this.#names.after.has(old.name) || this.#names.before.has(shape.name) ? null : 'renamed';
  }
}

function namesOf({ expressions, plain }: AllChecks): ReadonlySet<string> {
  return new Set([...plain.all, ...expressions.all].map(({ check }) => check.name));
}

/**
 * Returns the levels of a candidate that continue an orphan. That is the level with the same severity or position,
 * unless its result is "no breach". Otherwise it is all levels in breach or, failing that, the lowest level without a
 * result.
 */
function levelsFor(orphan: Orphan, { levels }: Candidate, results: readonly Result[]): number[] {
  let same = levels.findIndex((labels) => severityOf(labels) === severityOf(orphan.labels));
  if (same < 0 && levels.length === orphan.shape.thresholds.length) same = orphan.alert.level;
  if (same >= 0 && results[same] !== 'no breach') return [same];
  const inBreach = results.flatMap((result, level) => (result === 'breach' ? [level] : []));
  if (inBreach.length > 0) return inBreach;
  return results.includes('unknown') ? [results.indexOf('unknown')] : [];
}

/** Gives a level the phase of an orphan, unless the level's own alert has already reached that phase. */
function adopt(candidate: Candidate, level: number, orphan: Orphan): void {
  const phase = candidate.phaseOf(level);
  const isBehind = phase === 'clear' || (phase !== 'firing' && orphan.alert.phase === 'firing');
  if (isBehind) candidate.adopt(level, orphan);
}

/**
 * Returns the fingerprints of the firing alerts among these levels of a candidate. An empty `levels` means all levels.
 */
function firingAmong(candidate: Candidate, levels: readonly number[]): readonly string[] {
  return candidate.levels.flatMap((labels, level) => {
    const isAsked = levels.length === 0 || levels.includes(level);
    return isAsked && candidate.phaseOf(level) === 'firing' ? [fingerprint(labels)] : [];
  });
}
