/**
 * Remembers which credentials have been valid for input, and which senders this member has accepted. That tells a sender
 * with a revoked credential from a stranger. The tables hold no secret, only hashes, and a restart empties them.
 */

import type { NodeHandle } from '#base/ports/node.ts';
import { hasScope } from '#base/ports/principal.ts';
import { scopesOfStored } from '#commands/cluster/roles.ts';
import { intakesOf } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';

/** Each table forgets its oldest entry beyond this size. */
const ENTRIES_MAX = 20_000;

export class KnownSenders {
  readonly #node: Pick<NodeHandle, 'view'> | undefined;
  /** The token, user or intake to which each credential belongs or has belonged, by the hash of the credential. */
  readonly #owners = new Map<string, string>();
  readonly #senders = new Map<string, true>();
  /** The tables of tokens and of intakes that were read already. */
  readonly #learned = new WeakSet<State['tokens'] | ReturnType<typeof intakesOf>>();

  constructor(node: Pick<NodeHandle, 'view'> | undefined) {
    this.#node = node;
  }

  /** Learns the tokens and keys that are valid now, because a rare sender may not come before its credential is revoked. */
  learnFromState(): void {
    const state = this.#node?.view().state;
    if (state === undefined) return;
    const intakes = intakesOf(state);
    const { tokens } = state;
    if (!this.#learned.has(intakes))
      for (const { keyHash, name } of intakes.values()) this.noteValid(keyHash, `intake ${name}`);
    if (!this.#learned.has(tokens))
      // oxlint-disable-next-line walks/interruptible -- A cluster has at most 1,000 tokens.
      for (const [name, { hash, scopes }] of entries(tokens))
        if (hasScope(scopesOfStored(scopes), 'push')) this.noteValid(hash, `token ${name}`);
    this.#learned.add(intakes).add(tokens);
  }

  noteValid(hash: string, owner: string): void {
    setNewest(this.#owners, hash, owner);
  }

  /** Returns the owner of the first of these credentials that has ever been valid. */
  ownerOf(hashes: readonly string[]): string | undefined {
    this.learnFromState();
    return hashes.map((hash) => this.#owners.get(hash)).find((owner) => owner !== undefined);
  }

  /** Notes a sender whose request was accepted. Returns whether that was its first accepted request. */
  noteSender(key: string): boolean {
    const isNew = !this.#senders.has(key);
    if (isNew) setNewest(this.#senders, key, true);
    return isNew;
  }
}

function setNewest<Value>(table: Map<string, Value>, key: string, value: Value): void {
  table.delete(key);
  table.set(key, value);
  if (table.size > ENTRIES_MAX) table.delete(table.keys().next().value ?? key);
}
