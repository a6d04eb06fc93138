/**
 * Pairs each recorded notification with the same notification in the second fold, so that a recorded outcome can be
 * applied to both.
 */

import { isNotice, type Flush } from '#commands/notifications/decisions.ts';
import type { State } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';

export class NotificationIds {
  readonly #toB = new Map<string, string>();
  readonly #toA = new Map<string, string>();

  /** Starts from a state that both folds share. Each unfinished notification has the same id in both. */
  begin(state: State): void {
    this.#toB.clear();
    this.#toA.clear();
    // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
    for (const [id, { status }] of entries(state.notifications)) {
      if (status === 'owed' || status === 'trying' || status === 'unconfirmed') this.pair(id, id);
    }
  }

  inB(recorded: string): string | undefined {
    return this.#toB.get(recorded);
  }

  inA(own: string): string | undefined {
    return this.#toA.get(own);
  }

  /**
   * Pairs the notifications of recorded decisions with the notifications that the second fold's decisions created for
   * the same integrations.
   */
  pairDecisions(
    pairs: Iterable<readonly [recorded: Flush, own: Flush]>,
    transitions: { readonly a: readonly Transition[]; readonly b: readonly Transition[] },
  ): void {
    const inA = owedBy(transitions.a);
    const inB = owedBy(transitions.b);
    for (const [recorded, own] of pairs) {
      const ids = inB.get(own);
      for (const [integration, id] of inA.get(recorded) ?? []) {
        const other = ids?.get(integration);
        if (other !== undefined) this.pair(id, other);
      }
    }
  }

  /** Pairs the digest notifications that are due to these integrations after an entry. */
  pairDigests(
    integrations: readonly string[],
    { a, b }: { readonly a: State; readonly b: State },
  ): void {
    for (const integration of integrations) {
      const [recorded, own] = [a, b].map(({ digests }) => get(digests, integration)?.owed);
      if (typeof recorded === 'string' && typeof own === 'string') this.pair(recorded, own);
    }
  }

  /** Pairs the notices that an entry has created in both folds, if they say the same to the same integration. */
  pairNotices(transitions: {
    readonly a: readonly Transition[];
    readonly b: readonly Transition[];
  }): void {
    const inB = newNotices(transitions.b);
    for (const [content, id] of inB.size === 0 ? [] : newNotices(transitions.a)) {
      const other = inB.get(content);
      if (other !== undefined) this.pair(id, other);
    }
  }

  /** Removes a pair. From now on, the second fold handles its notification independently of the record. */
  separate(recorded: string): void {
    const own = this.#toB.get(recorded);
    if (own !== undefined) this.#toA.delete(own);
    this.#toB.delete(recorded);
  }

  pair(recorded: string, own: string): void {
    this.#toB.set(recorded, own);
    this.#toA.set(own, recorded);
  }
}

/** Returns the ids of the notifications that decisions created, by decision and integration. */
function owedBy(
  transitions: readonly Transition[],
): ReadonlyMap<Flush, ReadonlyMap<string, string>> {
  const all = new Map<Flush, Map<string, string>>();
  for (const transition of transitions) {
    if (transition.kind !== 'decision' || transition.notification === null) continue;
    const ids = all.get(transition.flush) ?? new Map<string, string>();
    all.set(transition.flush, ids.set(transition.integration, transition.notification));
  }
  return all;
}

/** Returns the ids of the notices that an entry has created, by their content. */
function newNotices(transitions: readonly Transition[]): ReadonlyMap<string, string> {
  const all = new Map<string, string>();
  for (const transition of transitions) {
    if (transition.kind !== 'notification' || !isNotice(transition.row.reason)) continue;
    const { firing, groupText, integration, onCall, status, tries } = transition.row;
    if (status !== 'owed' || tries > 0) continue;
    all.set(JSON.stringify([integration, groupText, firing, onCall]), transition.id);
  }
  return all;
}
