/**
 * Names the people of one schedule. A user who is not imported, such as a deleted user, gets a stand-in name. With that
 * name, the rotations can be verified as the vendor has them, before the user's turns are emptied.
 */

import type { Member, Shift } from '../account.ts';
import type { Stretch } from './coverage.ts';

export class SchedulePeople {
  readonly #names: ReadonlyMap<string, string>;
  readonly #standIns = new Map<string, string>();
  /** The vendor's name for each stand-in name. */
  readonly #missing = new Map<string, string>();

  constructor(names: ReadonlyMap<string, string>) {
    this.#names = names;
  }

  /** The vendor's names of the users who were met so far, and are not imported. */
  get missing(): readonly string[] {
    return [...this.#missing.values()];
  }

  /** Returns the names of the members, with stand-in names and without duplicates. */
  namesOf(members: readonly Member[]): readonly string[] {
    return [...new Set(members.map((member) => this.#nameOf(member)))];
  }

  stretchOf({ from, people, to }: Shift): Stretch {
    return { from, to, people: [...this.namesOf(people)].sort() };
  }

  withoutMissing(names: readonly string[]): readonly string[] {
    return names.filter((name) => !this.#missing.has(name));
  }

  /** Replaces stand-in names with names that the reader of the report recognises. */
  forReport(names: readonly string[]): readonly string[] {
    return names.map((name) => {
      const missing = this.#missing.get(name);
      return missing === undefined ? name : `${missing} (not imported)`;
    });
  }

  #nameOf({ id, name }: Member): string {
    const known = this.#names.get(id) ?? this.#standIns.get(id);
    if (known !== undefined) return known;
    // No imported name has a space.
    const standIn = `missing ${this.#standIns.size + 1}`;
    this.#standIns.set(id, standIn);
    this.#missing.set(standIn, name);
    return standIn;
  }
}
