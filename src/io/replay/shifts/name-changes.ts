/** Follows the renames of people, schedules and policies through the history, so that each has one name in an answer. */

import type { Annex } from '../journal/annexes.ts';
import { loadChunks, type JournalFile } from '../journal/files.ts';
import { recordsIn } from '../journal/records.ts';
import { stretchesOf } from '../journal/stretches.ts';
import { sectionsOf } from '../reader/question.ts';

/** The sections with the events whose annexes list renames. */
export const RENAME_SECTIONS = sectionsOf(['config', 'definition']);

type Renames = NonNullable<Annex['renames']>;

export class NameChanges {
  /** The entries that have renamed something, oldest first. */
  readonly #changes: (Renames & { readonly index: number })[] = [];

  /** Notes the renames in the annex of an event. Call it in the order of the log. */
  take(index: number, annex: Annex | undefined): void {
    if (annex?.renames !== undefined) this.#changes.push({ index, ...annex.renames });
  }

  /**
   * Notes the renames that the journal has after the time `at`. It folds no log, and skips a damaged file, because a
   * missed rename only leaves an old name in the answer.
   */
  async takeAfter(
    at: number,
    files: readonly JournalFile[],
    onProgress: (index: number) => void,
  ): Promise<void> {
    for (const { file, from, to, toAt } of stretchesOf(files)) {
      if (file === null || toAt <= at) continue;
      onProgress(from);
      const chunks = await loadChunks(file, (name) => RENAME_SECTIONS.has(name)).catch(() => []);
      for (const record of recordsIn(chunks)) {
        if (record.at <= at || record.index < from || record.index > to) continue;
        for (const annex of record.annexes?.values() ?? []) this.take(record.index, annex);
      }
    }
  }

  /** Returns the latest name of the person who was called `name` after the entry `index`. */
  person(name: string, index: number): string {
    return this.#latest('receivers', name, index);
  }

  /** Returns the latest name of the schedule that was called `name` after the entry `index`. */
  schedule(name: string, index: number): string {
    return this.#latest('schedules', name, index);
  }

  /** Returns the latest name of the policy that was called `name` after the entry `index`. */
  policy(name: string, index: number): string {
    return this.#latest('policies', name, index);
  }

  #latest(kind: 'receivers' | 'schedules' | 'policies', name: string, index: number): string {
    let latest = name;
    for (const change of this.#changes) {
      if (change.index <= index) continue;
      const renamed = change[kind]?.find(([former]) => former === latest);
      if (renamed !== undefined) latest = renamed[1];
      // The definition was deleted, and a rename has given its name to another definition. Their figures must stay apart.
      else if (change[kind]?.some(([, taken]) => taken === latest)) return `${latest} (deleted)`;
    }
    return latest;
  }
}
