/** Collects the teams of an account, while a vendor's reader meets their members and the items that they own. */

import type { Member, Team } from './account.ts';
import type { SubjectKind } from './notes.ts';

export class Teams {
  readonly #byId = new Map<string, Team & { name: string; items: Team['items'][number][] }>();

  /** Returns the field `teams` of an account, which is absent if the account has no teams. */
  get field(): { readonly teams?: readonly Team[] } {
    return this.#byId.size === 0 ? {} : { teams: [...this.#byId.values()] };
  }

  get isEmpty(): boolean {
    return this.#byId.size === 0;
  }

  /** Adds the teams of the vendor's own list. Their names replace the names that references to them had. */
  addListed(teams: readonly Member[]): void {
    for (const { id, name } of teams)
      this.#byId.set(id, { id, name, items: this.#byId.get(id)?.items ?? [] });
  }

  /** Records that a person is a member of each of `teams`, or that each of `teams` owns an item. */
  add(kind: SubjectKind, id: string, teams: readonly Member[]): void {
    for (const team of teams) {
      if (!this.#byId.has(team.id)) this.addListed([team]);
      this.#byId.get(team.id)?.items.push({ kind, id });
    }
  }
}
