/**
 * Keeps the name in Tocsin of each item in `names.yml`, by the vendor's id, so that a later import updates the same
 * definitions. A user may edit a name there.
 */

import { printable } from '#base/lib/text/characters.ts';
import type { Path } from '#base/schema/tree.ts';
import { HEARTBEAT_NAME_MAX } from '#commands/input/heartbeats.ts';
import { INTAKE_NAME_MAX } from '#commands/input/intakes.ts';
import type { Subject, SubjectKind } from '../notes.ts';
import type { NameMap, SavedNames } from '../write/names.ts';
import { EntryFile } from './entry-file.ts';

export const NAMES_FILE = 'names.yml';

const PLACES = {
  person: { section: 'people', field: 'name' },
  schedule: { section: 'schedules', field: 'name' },
  policy: { section: 'policies', field: 'name' },
  intake: { section: 'intakes', field: 'name' },
  heartbeat: { section: 'heartbeats', field: 'name' },
  team: { section: 'teams', field: 'name' },
} as const;

const NAME_LENGTH_MAX = Math.min(INTAKE_NAME_MAX, HEARTBEAT_NAME_MAX);

/** The file shows this many characters of the vendor's name for an item. */
const TITLE_LENGTH_MAX = 100;

const EMPTY_FILE = `# tocsin import keeps the name in Tocsin of each item here. Keep this file: without it, the next import may choose other names.
#
# To choose another name, edit the value of "name", and convert again with --saved. Do not change an id.
# If you have already applied the item, also rename it on the node, with "tocsin definition rename".
# An item that the vendor no longer has stays listed, so that no other item gets its name.
# A heartbeat of Grafana OnCall is not listed, because it always has the name of its intake.

${Object.values(PLACES)
  .filter((place) => place !== PLACES.team)
  .map(({ section }) => `${section}: []\n`)
  .join('')}`;

const REMOVE_HINT = 'or remove the whole entry to let the import choose a name';

export class NamesFile implements SavedNames {
  readonly #file: EntryFile<SubjectKind>;

  /** Reads the file in `folder`. The file need not exist. Throws an `ImportFailure` with each problem and its line. */
  constructor(folder: string) {
    this.#file = new EntryFile(folder, {
      fileName: NAMES_FILE,
      emptyText: EMPTY_FILE,
      places: PLACES,
      titleField: 'at_vendor',
      emptyHint: 'restore the file, or remove it to let the import choose all names again',
      missingValueHint: 'write a name',
      removeHint: REMOVE_HINT,
    });
    this.#check(['person', 'schedule'], /^[\w.-]+$/, '_, . or -');
    this.#check(['policy'], /^[\w.-]+$/, '_, . or -');
    this.#check(['team'], /^[\w.-]+$/, '_, . or -');
    this.#check(['intake'], /^[\w-]+$/, '_ or -');
    this.#check(['heartbeat'], /^[\w-]+$/, '_ or -');
    this.#file.throwProblems();
  }

  of(kind: SubjectKind): NameMap {
    return new Map([...this.#file.entries(kind)].map(([id, { value }]) => [id, value]));
  }

  keep({ id, kind, name: vendorName }: Subject, name: string): void {
    const title = printable(vendorName.slice(0, TITLE_LENGTH_MAX).toWellFormed());
    this.#file.set(kind, id, title, name);
  }

  save(): void {
    this.#file.save();
  }

  /** Validates the names of `kinds`, among which each name may occur only once. */
  #check(kinds: readonly SubjectKind[], pattern: RegExp, signs: string): void {
    const { reader } = this.#file;
    const placeOfName = new Map<string, Path>();
    for (const { path, value } of kinds.flatMap((kind) => [...this.#file.entries(kind).values()])) {
      const other = placeOfName.get(value);
      placeOfName.set(value, path);
      if (!pattern.test(value) || value.length > NAME_LENGTH_MAX) {
        const hint = `write 1 to ${NAME_LENGTH_MAX} unaccented letters, digits, ${signs}, ${REMOVE_HINT}`;
        reader.problem(path, 'cannot be a name', hint);
      } else if (other !== undefined) {
        const message = `the name "${value}" is also on line ${reader.positionOf(other).line}`;
        reader.problem(path, message, `give one of the two items another name, ${REMOVE_HINT}`);
      }
    }
  }
}
