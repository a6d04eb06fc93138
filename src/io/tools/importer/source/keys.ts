/**
 * Keeps the generated keys of intakes and the generated secrets of people in `keys.yml`, by the vendor's id, so that
 * every conversion gives the same file. A user may replace the key of an intake there with its key at the vendor.
 *
 * No message quotes a key or a secret.
 */

import { randomBytes } from 'node:crypto';
import { Keys } from '#config/sections/keys.ts';
import type { Account } from '../account.ts';
import type { Note } from '../notes.ts';
import { EntryFile } from './entry-file.ts';
import { sha256 } from './files.ts';

export const KEYS_FILE = 'keys.yml';

const PLACES = {
  intake: { section: 'intakes', field: 'key' },
  person: { section: 'people', field: 'secret' },
} as const;

type Kind = keyof typeof PLACES;

const EMPTY_FILE = `# tocsin import generated these keys and secrets. Keep this file: without it, the next import generates other keys.
#
# An intake is listed here if the import could not read its old key. To let its tool keep the old key, paste that key
# over the value of "key", and convert again with --saved. Do not change an id.

intakes: []
people: []
`;

const REMOVE_HINT = 'or remove the whole entry to have a new value generated';

export class KeysFile {
  readonly #file: EntryFile<Kind>;

  /** Reads the file in `folder`, which need not exist. Throws an `ImportFailure` with each problem and its line. */
  constructor(folder: string) {
    this.#file = new EntryFile(folder, {
      fileName: KEYS_FILE,
      emptyText: EMPTY_FILE,
      places: PLACES,
      titleField: 'name',
      emptyHint: 'restore the file, or remove it to have new keys generated',
      missingValueHint: 'paste it here',
      removeHint: REMOVE_HINT,
    });
    for (const { path: at, value } of this.#file.entries('person').values()) {
      if (/^[\w-]{16,64}$/.test(value)) continue;
      const hint = `write 16 to 64 letters, digits, _ or -, ${REMOVE_HINT}`;
      this.#file.reader.problem(at, 'cannot be the secret of a person', hint);
    }
    this.#checkKeys([]);
  }

  /**
   * Returns the account as if the vendor had revealed the keys that the user has pasted. An intake that is still without
   * a key because its key was the token gets a note. Throws an `ImportFailure` if two intakes would share a key.
   */
  withPastedKeys(account: Account, tokenRemovedFrom: ReadonlySet<string>): Account {
    const pastedKeyOf = (id: string): string | undefined => {
      const key = this.#file.entries('intake').get(id)?.value;
      return key === undefined || isGenerated(key) ? undefined : key;
    };
    this.#checkKeys(account.intakes.filter(({ id }) => pastedKeyOf(id) === undefined));
    const intakes = account.intakes.map((each) => ({
      ...each,
      key: pastedKeyOf(each.id) ?? each.key,
    }));
    const notes = intakes
      .filter(({ id, key }) => key === null && tokenRemovedFrom.has(id))
      .map(({ id, name }): Note => ({
        level: 'action',
        text: `The old key is the very token with which the import read the account, and the import never saves its token. So the intake has a new key. To keep the old key, paste it into ${KEYS_FILE} and convert again.`,
        subject: { kind: 'intake', id, name },
      }));
    return { ...account, intakes, notes: [...account.notes, ...notes] };
  }

  /** Returns the key of an intake or the secret of a person, and generates it if the file has none. */
  secretFor(kind: Kind, id: string, name: string): string {
    const value = this.#file.entries(kind).get(id)?.value ?? generate();
    this.#file.set(kind, id, name, value);
    return value;
  }

  /** Writes new entries and changed names into the file. The user's comments stay. */
  save(): void {
    this.#file.save();
  }

  /** Validates the keys of the file as a node would, beside the keys that the vendor has revealed. Throws all problems. */
  #checkKeys(revealed: Account['intakes']): void {
    const keys = new Keys('intakes', []);
    for (const { key, name } of revealed) if (key !== null) keys.add(name, key);
    for (const { path: at, title, value } of this.#file.entries('intake').values()) {
      const hint = `paste only the key of this intake, without a URL or spaces, ${REMOVE_HINT}`;
      const added = keys.add(title, value);
      if (!added.ok) this.#file.reader.problem(at, added.message, hint);
      else if (value.includes('${'))
        this.#file.reader.problem(at, 'a variable is not expanded here', hint);
    }
    this.#file.throwProblems();
  }
}

/**
 * Returns 32 hexadecimal digits, the length that PagerDuty's senders expect. The last 6 are a checksum of the others,
 * by which {@link isGenerated} tells a generated key from a pasted key.
 */
function generate(): string {
  return withChecksum(randomBytes(13).toString('hex'));
}

function isGenerated(key: string): boolean {
  return key === withChecksum(key.slice(0, 26));
}

function withChecksum(digits: string): string {
  return digits + sha256(digits).slice(0, 6);
}
