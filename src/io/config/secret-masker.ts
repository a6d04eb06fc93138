/**
 * Masks known secrets wherever they occur in a string. If secrets overlap, all of them are masked.
 *
 * The time taken depends on the length of the string, and hardly on the number of secrets. That matters because a file
 * with thousands of receivers has a secret for each.
 */

/**
 * The minimum length of a secret that is searched for in other strings. A shorter secret is often a common word or
 * number, and masking it everywhere would make the file unreadable.
 */
export const SECRET_LENGTH_MIN = 6;

export class SecretMasker {
  readonly #secrets: ReadonlySet<string>;
  /** Maps the first {@link SECRET_LENGTH_MIN} characters of a secret to the lengths of all secrets that begin with them. */
  readonly #lengths = new Map<string, Set<number>>();

  constructor(secrets: Iterable<string>) {
    this.#secrets = new Set([...secrets].filter(({ length }) => length >= SECRET_LENGTH_MIN));
    for (const secret of this.#secrets) {
      const start = secret.slice(0, SECRET_LENGTH_MIN);
      const lengths = this.#lengths.get(start);
      if (lengths === undefined) this.#lengths.set(start, new Set([secret.length]));
      else lengths.add(secret.length);
    }
  }

  /** Returns `text` with each secret replaced by `mask`. */
  replace(text: string, mask: string): string {
    if (this.#secrets.size === 0) return text;
    const parts: string[] = [];
    let copied = 0;
    let hiddenEnd = 0;
    for (let at = 0; at + SECRET_LENGTH_MIN <= text.length; at++) {
      const end = this.#endOfSecret(text, at);
      if (end <= hiddenEnd) continue;
      // A secret that begins inside the previous secret extends its mask, and gets no second mask.
      if (at >= hiddenEnd) parts.push(text.slice(copied, at), mask);
      hiddenEnd = end;
      copied = end;
    }
    return parts.join('') + text.slice(copied);
  }

  /** Returns the end of the longest secret that begins at `at`, or 0 if no secret begins there. */
  #endOfSecret(text: string, at: number): number {
    let end = 0;
    for (const length of this.#lengths.get(text.slice(at, at + SECRET_LENGTH_MIN)) ?? []) {
      if (at + length > end && this.#secrets.has(text.slice(at, at + length))) end = at + length;
    }
    return end;
  }
}
