/**
 * Finds the alerts that the second fold (B) has under other labels than the record (A), because an edit has renamed their
 * check or changed its labels. Two alerts that the other side lacks are the same in these cases:
 * - The same reading of a series begins the breach of both.
 * - Both fire at the same time, with the same severity and about the same subject, and each comes from a check that the
 *   other side lacks. This finds a renamed check that also has a new threshold or window. Such a pair is only a guess,
 *   and a later pair of the first kind replaces it.
 *
 * An alert that already fires when B applies the edit is the same as its successor.
 */

import { labelPairs, labelValue } from '#commands/labels.ts';
import { checksByName, inputsOf, type AnyCheck } from '#fold/sources/conditions/check-census.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { levelsOf } from '#views/conditions/check-of-alert.ts';
import { Breaches } from '../results/breaches.ts';

/** The most relabelled alerts in one what-if. Further alerts count as lost in A, and as new in B. */
const RELABELLED_MAX = 1_000_000;

type Side = 'a' | 'b';
type Firing = Extract<Transition, { readonly kind: 'firing' }>;

export class Relabelled {
  /** For a fingerprint of A, the fingerprint in B. */
  readonly inB = new Map<string, string>();
  readonly #byBreach = new Unpaired();
  readonly #bySubject = new Unpaired();
  /** For a firing alert of B that is paired only by its subject, the fingerprint in A. */
  readonly #guessedInA = new Map<string, string>();
  /** When the pending alerts of each side began to breach. With another `for`, the sides fire at different times. */
  readonly #pending = { a: new Breaches(), b: new Breaches() };
  /** The alerts that B's latest entry has replaced by a successor. */
  readonly #justReplaced = new Set<string>();

  /** Call this after B has folded the same entry. */
  takeA(at: number, transitions: readonly Transition[], states: Record<Side, State>): void {
    for (const transition of transitions) {
      this.#take('a', at, transition, states);
      // A recorded edit ends the alert on both sides, so its labels do not differ between them.
      if (transition.kind === 'resolved' && this.#justReplaced.has(transition.fingerprint))
        this.inB.delete(transition.fingerprint);
    }
    for (const [key, keyInB] of this.#byBreach.takePairs()) this.#pair(key, keyInB);
    for (const [key, keyInB] of this.#bySubject.takePairs()) this.#guess(key, keyInB);
  }

  takeB(at: number, transitions: readonly Transition[], states: Record<Side, State>): void {
    this.#justReplaced.clear();
    for (const transition of transitions) {
      this.#take('b', at, transition, states);
      if (transition.kind !== 'resolved') continue;
      const [successor, other] = get(states.b.alerts, transition.fingerprint)?.replacedBy ?? [];
      if (successor === undefined || other !== undefined) continue;
      this.#pair(transition.fingerprint, successor);
      this.#justReplaced.add(transition.fingerprint);
    }
  }

  #take(side: Side, at: number, transition: Transition, states: Record<Side, State>): void {
    const pending = this.#pending[side].take(at, transition);
    if (transition.kind === 'resolved') this.#forget(side, transition.fingerprint);
    if (transition.kind !== 'firing' || transition.check === null) return;
    const { fingerprint, labels, startsAt, value } = transition;
    const other = side === 'a' ? 'b' : 'a';
    if (this.#byBreach.keyOf(other, fingerprint) !== undefined)
      return this.#forget(other, fingerprint);
    // The value of a firing is the newest value, and so depends on `for`.
    const began = `${pending?.since ?? startsAt} ${pending?.value ?? value}`;
    this.#byBreach.add(side, fingerprint, `${began} ${labelValue(labels, 'series')}`);
    const subject = subjectOf(transition, states[side], states[other]);
    if (subject !== null) this.#bySubject.add(side, fingerprint, subject);
  }

  /** Alerts of different breaches stay in `#byBreach`, because the true partner of either may still be pending. */
  #guess(key: string, keyInB: string): void {
    if (this.#byBreach.keyOf('a', key) === this.#byBreach.keyOf('b', keyInB))
      return this.#pair(key, keyInB);
    this.#bySubject.delete('a', key);
    this.#bySubject.delete('b', keyInB);
    if (this.inB.has(key) || this.inB.size >= RELABELLED_MAX) return;
    this.inB.set(key, keyInB);
    this.#guessedInA.set(keyInB, key);
  }

  #pair(key: string, keyInB: string): void {
    const guessed = this.#guessedInA.get(keyInB);
    if (guessed !== undefined && this.inB.get(guessed) === keyInB) this.inB.delete(guessed);
    if (this.inB.size < RELABELLED_MAX) this.inB.set(key, keyInB);
    this.#forget('a', key);
    this.#forget('b', keyInB);
  }

  #forget(side: Side, fingerprint: string): void {
    this.#byBreach.delete(side, fingerprint);
    this.#bySubject.delete(side, fingerprint);
    if (side === 'b') this.#guessedInA.delete(fingerprint);
  }
}

/**
 * Returns the severity of an alert, the kind of its threshold, such as `above`, and what the alert is about: its series, or
 * else the patterns and captures of its check.
 * Returns null if the other side has a check with the same name and labels.
 */
function subjectOf({ check: name, labels }: Firing, own: State, other: State): string | null {
  const { byLabels, labelNames } = namesakesIn(own, name ?? '');
  const key = labelNames
    .map((names) => JSON.stringify(names.map((each) => [each, labelValue(labels, each)])))
    .find((each) => byLabels.has(each));
  if (key === undefined || namesakesIn(other, name ?? '').byLabels.has(key)) return null;
  const compiled = byLabels.get(key) as AnyCheck;
  const ofCheck = compiled.check.labels;
  const captures = [...labelPairs(labels)].filter(([each]) => labelValue(ofCheck, each) === '');
  const patterns = inputsOf(compiled).map(({ pattern }) => pattern);
  const about = labelValue(labels, 'series') || [patterns, captures];
  const kind = levelsOf(compiled.check)[0]?.threshold?.kind;
  return JSON.stringify([labelValue(labels, 'severity'), kind, about]);
}

/** An index of the checks with one name. Thousands of checks may share a name, so a firing must not visit each of them. */
interface Namesakes {
  /** The keys are the label pairs of the checks, as JSON. */
  readonly byLabels: ReadonlyMap<string, AnyCheck>;
  /** The different lists of label names that the checks have, the longest first. */
  readonly labelNames: readonly (readonly string[])[];
}

const indexes = new WeakMap<readonly AnyCheck[], Namesakes>();

function namesakesIn(state: State, name: string): Namesakes {
  return indexes.getOrInsertComputed(checksByName(state).get(name) ?? [], (checks) => {
    const byLabels = new Map<string, AnyCheck>();
    const labelNames = new Map<string, readonly string[]>();
    for (const compiled of checks) {
      const pairs = [...labelPairs(compiled.check.labels)];
      const names = pairs.map(([each]) => each);
      byLabels.getOrInsert(JSON.stringify(pairs), compiled);
      labelNames.set(JSON.stringify(names), names);
    }
    return { byLabels, labelNames: [...labelNames.values()].sort((a, b) => b.length - a.length) };
  });
}

/** The firing alerts that only one side has so far. Alerts with the same key may be the same alert. */
class Unpaired {
  readonly #byKey = new Map<string, Readonly<Record<Side, Set<string>>>>();
  /** The keys, by the fingerprints of each side. */
  readonly #keyOf = { a: new Map<string, string>(), b: new Map<string, string>() };
  readonly #changedKeys = new Set<string>();

  keyOf(side: Side, fingerprint: string): string | undefined {
    return this.#keyOf[side].get(fingerprint);
  }

  add(side: Side, fingerprint: string, key: string): void {
    this.#changedKeys.add(key);
    this.#keyOf[side].set(fingerprint, key);
    this.#byKey.getOrInsert(key, { a: new Set(), b: new Set() })[side].add(fingerprint);
  }

  delete(side: Side, fingerprint: string): void {
    const key = this.#keyOf[side].get(fingerprint);
    const alerts = key === undefined ? undefined : this.#byKey.get(key);
    if (key === undefined || alerts === undefined) return;
    this.#keyOf[side].delete(fingerprint);
    alerts[side].delete(fingerprint);
    if (alerts.a.size + alerts.b.size === 0) this.#byKey.delete(key);
  }

  /** Pairs the alerts of each key that has got an alert since the last call, if both sides have equally many. */
  takePairs(): readonly (readonly [inA: string, inB: string])[] {
    if (this.#changedKeys.size === 0) return [];
    const pairs = [...this.#changedKeys].flatMap((key) => {
      const { a, b } = this.#byKey.get(key) ?? {};
      if (a === undefined || a.size !== b?.size) return [];
      // Both sides evaluate the instances of a check in the same order.
      const inB = [...b];
      return Array.from(a, (inA, i) => [inA, inB[i] as string] as const);
    });
    this.#changedKeys.clear();
    return pairs;
  }
}
