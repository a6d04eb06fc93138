/** Validates the secret keys of heartbeats and intakes. No problem or warning ever quotes a key. */

import { hashInStoredKey, keyHashOf } from '#base/lib/key-hash.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { Path } from '#base/schema/tree.ts';
import { DEFINITION_KINDS, KINDS, singular, type KindWith } from '#commands/config/definitions.ts';
import { KEY_LENGTH_MIN } from '#commands/input/heartbeats.ts';
import type { Reader } from '../reader.ts';

export type KeyedKind = KindWith<{ secrets: 'key' }>;

/** The sections whose items have a key. */
export const KEYED_KINDS = DEFINITION_KINDS.filter(
  (kind): kind is KeyedKind => KINDS[kind].secrets === 'key',
);

const KEY_LENGTH = { min: KEY_LENGTH_MIN, max: 256 };
export const KEY_HINT = 'use the output of uuidgen';

interface GivenKey {
  readonly name: string;
  readonly key?: string | undefined;
  readonly key_file?: string | undefined;
}

/** Returns the hash of the `key` of the item at `path`. The hash is empty if the item has no usable `key`. */
export function readKey(reader: Reader, given: GivenKey, path: Path, keys: Keys): string {
  if (given.key === undefined) return '';
  if (given.key_file !== undefined) {
    const message = 'at most one of key & key_file must be configured';
    reader.problem([...path, 'key_file'], message, 'keep one of them');
  }
  // A variable that was not expanded is not secret, so it must not work as a key. The reader warns of it elsewhere.
  if (/\$\{\w+\}/.test(given.key)) return '';
  const hash = reader.isDefinition
    ? keys.addOfDefinition(given.name, given.key)
    : keys.add(given.name, given.key);
  if (hash.ok) return hash.value;
  reader.problem([...path, 'key'], hash.message, hash.hint);
  return '';
}

/** Validates the keys of one section, and remembers which keys are in use. */
export class Keys {
  readonly #kind: KeyedKind;
  readonly #names: ReadonlySet<string>;
  readonly #nameByHash: Map<string, string>;

  constructor(
    kind: KeyedKind,
    items: readonly { readonly name: string; readonly keyHash: string }[],
  ) {
    this.#kind = kind;
    this.#names = new Set(items.map((each) => each.name));
    this.#nameByHash = new Map(items.map((each) => [each.keyHash, each.name]));
  }

  /** Registers the key of the item `name`, and returns its hash. Returns a problem if the key is invalid or in use. */
  add(name: string, key: string): Parsed<string> {
    const { max, min } = KEY_LENGTH;
    if (key === '<secret>') return bad('is a masked secret', 'put the real key here');
    if (key.length < min || key.length > max) {
      return bad(`the key has ${key.length} characters, and needs ${min} to ${max}`, KEY_HINT);
    }
    const isHeartbeat = this.#kind === 'heartbeats';
    // The key of a heartbeat may end in a slug, as in the URL /ping/PING-KEY/SLUG of healthchecks. The slug does not
    // count as secret.
    const secretPart = isHeartbeat ? key.replace(/\/[\w-]+$/, '') : key;
    if (secretPart.length < min) {
      const message = `the key has ${secretPart.length} characters before its slash, and needs ${min} there`;
      return bad(message, KEY_HINT);
    }
    if (/[^!-~]|[/\\?#%]/.test(secretPart)) {
      return bad('the key has a character that cannot be part of a URL path', KEY_HINT);
    }
    if (this.#names.has(secretPart)) {
      return bad(`the key is the name of ${isHeartbeat ? 'a heartbeat' : 'an intake'}`, KEY_HINT);
    }
    return this.#register(name, keyHashOf(key));
  }

  /** Like {@link add}, for a definition of the API. Its `key` may be the stored hash of a key that was validated earlier. */
  addOfDefinition(name: string, key: string): Parsed<string> {
    const hash = hashInStoredKey(key);
    if (hash === null) return this.add(name, key);
    if (hash === keyHashOf(name)) return bad('the key is the same as the name', KEY_HINT);
    return this.#register(name, hash);
  }

  #register(name: string, hash: string): Parsed<string> {
    const other = this.#nameByHash.get(hash);
    if (other !== undefined) {
      const hint = `rename "${other}" if both are the same ${singular(this.#kind)}; otherwise ${KEY_HINT}`;
      return bad(`the ${singular(this.#kind)} "${other}" has the same key`, hint);
    }
    this.#nameByHash.set(hash, name);
    return good(hash);
  }
}
