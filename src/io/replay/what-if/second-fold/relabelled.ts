/**
 * Finds the alerts that the second fold (B) has under other labels than the record (A), because an edit has renamed their
 * check or changed its labels. Two alerts are the same if the same reading of a series begins the breach of both, and the
 * other side has neither. An alert that already fires when B applies the edit is the same as its successor.
 */

import { labelValue } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { Breaches } from '../results/breaches.ts';

/** The most relabelled alerts in one what-if. Further alerts count as lost in A, and as new in B. */
const RELABELLED_MAX = 1_000_000;

/** The firing alerts of one breach that only one side has so far, by fingerprint. */
type Unpaired = Readonly<Record<'a' | 'b', Set<string>>>;

export class Relabelled {
  /** For a fingerprint of A, the fingerprint in B. */
  readonly inB = new Map<string, string>();
  readonly #unpaired = new Map<string, Unpaired>();
  /** The keys of `#unpaired`, by the fingerprints of each side. */
  readonly #breachOf = { a: new Map<string, string>(), b: new Map<string, string>() };
  /** When the pending alerts of each side began to breach. With another `for`, the sides fire at different times. */
  readonly #pending = { a: new Breaches(), b: new Breaches() };
  readonly #changed = new Set<string>();
  /** The alerts that B's latest entry has replaced by a successor. */
  readonly #justReplaced = new Set<string>();

  /** Call this after B has folded the same entry. */
  takeA(at: number, transitions: readonly Transition[]): void {
    for (const transition of transitions) {
      this.#take('a', at, transition);
      // A recorded edit ends the alert on both sides, so its labels do not differ between them.
      if (transition.kind === 'resolved' && this.#justReplaced.has(transition.fingerprint))
        this.inB.delete(transition.fingerprint);
    }
    for (const breach of this.#changed) {
      const { a, b } = this.#unpaired.get(breach) ?? {};
      if (a === undefined || a.size !== b?.size) continue;
      // Both sides evaluate the instances of a check in the same order.
      const keysInB = [...b];
      for (const [i, key] of [...a].entries()) this.#pair(key, keysInB[i] as string);
    }
    this.#changed.clear();
  }

  takeB(at: number, transitions: readonly Transition[], after: State): void {
    this.#justReplaced.clear();
    for (const transition of transitions) {
      this.#take('b', at, transition);
      if (transition.kind !== 'resolved') continue;
      const [successor, other] = get(after.alerts, transition.fingerprint)?.replacedBy ?? [];
      if (successor === undefined || other !== undefined) continue;
      this.#pair(transition.fingerprint, successor);
      this.#justReplaced.add(transition.fingerprint);
    }
  }

  #take(side: 'a' | 'b', at: number, transition: Transition): void {
    const pending = this.#pending[side].take(at, transition);
    if (transition.kind === 'resolved') this.#forget(side, transition.fingerprint);
    if (transition.kind !== 'firing' || transition.check === null) return;
    const { fingerprint, labels, startsAt, value } = transition;
    // The value of a firing is the newest value, and so depends on `for`.
    const began = `${pending?.since ?? startsAt} ${pending?.value ?? value}`;
    const breach = `${began} ${labelValue(labels, 'series')}`;
    const other = side === 'a' ? 'b' : 'a';
    this.#changed.add(breach);
    if (this.#breachOf[other].has(fingerprint)) return this.#forget(other, fingerprint);
    this.#breachOf[side].set(fingerprint, breach);
    const unpaired = this.#unpaired.getOrInsert(breach, { a: new Set(), b: new Set() });
    unpaired[side].add(fingerprint);
  }

  #pair(key: string, keyInB: string): void {
    if (this.inB.size < RELABELLED_MAX) this.inB.set(key, keyInB);
    this.#forget('a', key);
    this.#forget('b', keyInB);
  }

  #forget(side: 'a' | 'b', fingerprint: string): void {
    const breach = this.#breachOf[side].get(fingerprint);
    if (breach === undefined) return;
    this.#breachOf[side].delete(fingerprint);
    const unpaired = this.#unpaired.get(breach) as Unpaired;
    unpaired[side].delete(fingerprint);
    if (unpaired.a.size + unpaired.b.size === 0) this.#unpaired.delete(breach);
  }
}
