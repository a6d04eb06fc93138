/**
 * Implements the cluster secret, with which members prove that they belong to the cluster.
 *
 * The secret itself is never sent. Both sides of a connection prove that they have it, over nonces that both have
 * created for this connection. The keys for its frames are derived from the same nonces. So a recorded frame or proof
 * is invalid on any other connection, and at any other position in the same connection.
 *
 * Every holder of the secret belongs to the cluster, under any name. Only TLS authenticates individual members.
 */

import {
  createCipheriv,
  createHash,
  createHmac,
  createSecretKey,
  timingSafeEqual,
  type KeyObject,
} from 'node:crypto';
import type { Opener, Sealer, Seals } from './blocks.ts';

const SECRET_CHARACTERS_MIN = 16;
const SECRET_CHARACTERS_MAX = 1_024;
const SECRETS_MAX = 2;

export const PROOF_BYTES = 32;
export const KEY_ID_BYTES = 8;

/** A secret with its public id. */
export interface Key {
  /** The id of the secret in hex. It reveals only whether two secrets are equal. */
  readonly id: string;
  /** Returns the proof that the side in `role` has the secret, bound to the handshake so far. */
  proofOf(role: Role, transcript: Uint8Array): Uint8Array;
  isProof(proof: Uint8Array, role: Role, transcript: Uint8Array): boolean;
  /** Returns the integrity checks for this connection's frames, as seen from the side of `role`. */
  sealsFor(role: Role, transcript: Uint8Array): Seals;
}

export type Role = 'dialler' | 'host';

/** The secrets that a member accepts, the preferred secret first. */
export class Keyring {
  readonly #keys: readonly Key[];

  constructor(secrets: readonly string[]) {
    this.#keys = secrets.map(keyFrom);
  }

  get ids(): readonly string[] {
    return this.#keys.map(({ id }) => id);
  }

  /** Returns the key for the first of `ids` that this node has, or null. */
  common(ids: readonly string[]): Key | null {
    for (const id of ids) {
      const key = this.#keys.find((each) => each.id === id);
      if (key !== undefined) return key;
    }
    return null;
  }
}

/**
 * Parses a secret file, which has one or two secrets, one per line. Empty lines and lines that begin with `#` are
 * ignored. Throws an Error with a message for users.
 */
export function parseSecrets(text: string): readonly string[] {
  const lines = text.split(/\r?\n/).map((line) => line.trim());
  const secrets = lines.filter((line) => line !== '' && !line.startsWith('#'));
  if (secrets.length === 0) throw new Error(`the file contains no secret. ${MAKE_ONE}`);
  if (secrets.length > SECRETS_MAX) {
    throw new Error(
      `the file contains ${secrets.length} secrets: at most ${SECRETS_MAX} are accepted, the preferred one on the first line`,
    );
  }
  for (const { length } of secrets) {
    if (length < SECRET_CHARACTERS_MIN) {
      throw new Error(
        `a secret has ${length} characters; at least ${SECRET_CHARACTERS_MIN} are required. ${MAKE_ONE}`,
      );
    }
    if (length > SECRET_CHARACTERS_MAX) {
      throw new Error(`a secret has ${length} characters; the limit is ${SECRET_CHARACTERS_MAX}`);
    }
  }
  return secrets;
}

const MAKE_ONE = 'Generate one with `openssl rand -hex 32`';

/** Returns a hash of the handshake. No two handshakes have the same hash. */
export function transcriptOf(hello: Uint8Array, challenge: Uint8Array): Uint8Array {
  const digest = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest();
  return digest(Buffer.concat([digest(hello), digest(challenge)]));
}

function keyFrom(secret: string): Key {
  const key = createSecretKey(macOf(createSecretKey(Buffer.from(LABEL)), Buffer.from(secret)));
  const under = (label: string, transcript: Uint8Array) =>
    macOf(key, Buffer.concat([Buffer.from(`${LABEL} ${label} `), transcript]));
  const proofOf = (role: Role, transcript: Uint8Array) => under(`proof of the ${role}`, transcript);
  return {
    id: under('id', new Uint8Array(0)).subarray(0, KEY_ID_BYTES).toString('hex'),
    proofOf,
    isProof: (proof, role, transcript) => isSame(proof, proofOf(role, transcript)),
    sealsFor: (role, transcript) => {
      const keyOf = (each: Role) => createSecretKey(under(`frames of the ${each}`, transcript));
      return {
        sealer: new MacSealer(keyOf(role)),
        opener: new MacOpener(keyOf(role === 'host' ? 'dialler' : 'host')),
      };
    },
  };
}

const LABEL = 'tocsin peer 2';

function macOf(key: KeyObject, bytes: Uint8Array): Buffer {
  return createHmac('sha256', key).update(bytes).digest();
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}

const MAC_BYTES = 12;
const IV_BYTES = 12;
/** The offsets in a header. The payload's size sits between the two parts of the authentication code. */
const AT = { size: 8, rest: 12 };

/**
 * Computes message authentication codes with GMAC, which is AES-256-GCM without any encrypted data. For large frames it
 * is several times as fast as HMAC. The nonce is the number of the frame. It is never reused with one key, because each
 * direction of each connection has its own key.
 */
class Codes {
  readonly #key: KeyObject;
  readonly #iv = Buffer.alloc(IV_BYTES);
  #count = 0;

  constructor(key: KeyObject) {
    this.#key = key;
  }

  /** Returns the code for the next frame. */
  next(payload: Uint8Array): Buffer {
    this.#iv.writeUIntBE(this.#count++, IV_BYTES - 6, 6);
    const cipher = createCipheriv('aes-256-gcm', this.#key, this.#iv, { authTagLength: MAC_BYTES });
    cipher.setAAD(payload);
    cipher.final();
    return cipher.getAuthTag();
  }
}

class MacSealer implements Sealer {
  readonly #codes: Codes;

  constructor(key: KeyObject) {
    this.#codes = new Codes(key);
  }

  headerOf(payload: Uint8Array): Uint8Array {
    const code = this.#codes.next(payload);
    const header = Buffer.alloc(MAC_BYTES + 4);
    code.copy(header, 0, 0, AT.size);
    header.writeUInt32BE(payload.length, AT.size);
    code.copy(header, AT.rest, AT.size);
    return header;
  }
}

class MacOpener implements Opener {
  readonly #codes: Codes;

  constructor(key: KeyObject) {
    this.#codes = new Codes(key);
  }

  /** Accepts any tag. The code takes the place of the tag, and can be checked only once the payload is complete. */
  accepts(): boolean {
    return true;
  }

  isWhole(header: Uint8Array, payload: Uint8Array): boolean {
    const code = this.#codes.next(payload);
    return (
      isSame(header.subarray(0, AT.size), code.subarray(0, AT.size)) &&
      isSame(header.subarray(AT.rest), code.subarray(AT.size))
    );
  }
}
