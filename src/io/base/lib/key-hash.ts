/**
 * Hashes the secret key of a heartbeat or an intake. Only the hash is stored and looked up, so the duration of a lookup reveals
 * nothing about a key.
 */

import { hash } from 'node:crypto';

export function keyHashOf(key: string): string {
  return hash('sha256', key);
}

/**
 * Returns what a definition of the API stores in place of its `key`. It cannot be mistaken for a key, because a key has
 * no space.
 */
export function storedKeyOf(key: string): string {
  return hashInStoredKey(key) === null ? `sha256 ${keyHashOf(key)}` : key;
}

/** Returns the hash in a result of {@link storedKeyOf}, or null for any other text. */
export function hashInStoredKey(text: string): string | null {
  return /^sha256 ([0-9a-f]{64})$/.exec(text)?.[1] ?? null;
}
