/** Keeps the vendor's token out of saved responses and messages, even if the vendor sends the token back. */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';

const MASK = '<token>';
/** A shorter token is masked only as a whole word, because it could be part of a name by chance. Real tokens are longer. */
const DISTINCT_LENGTH_MIN = 12;

export class TokenFilter {
  readonly #pattern: RegExp;

  constructor(token: string) {
    const spellings = [token, encodeURIComponent(token)].map(quoteMeta).join('|');
    this.#pattern =
      token.length < DISTINCT_LENGTH_MIN
        ? new RegExp(`(?<![\\w-])(?:${spellings})(?![\\w-])`, 'g')
        : new RegExp(spellings, 'gi');
  }

  mask(text: string): string {
    return text.replace(this.#pattern, MASK);
  }

  /**
   * Parses JSON, and masks the token in every text. A field whose whole value is the token is removed, so that a reader
   * does not take the mask for a key. `removedFrom` has the `id` of each item that lost a field. Throws a SyntaxError.
   */
  parse(json: string): { readonly value: unknown; readonly removedFrom: string[] } {
    const removedFrom: string[] = [];
    const mask = (text: string): string => this.mask(text);
    function revive(this: { readonly id?: unknown }, key: string, value: unknown): unknown {
      if (mask(key) !== key) return undefined;
      if (typeof value !== 'string') return value;
      const masked = mask(value);
      if (masked === value || masked !== MASK || Array.isArray(this)) return masked;
      if (typeof this.id === 'string') removedFrom.push(mask(this.id));
      return undefined;
    }
    return { value: JSON.parse(json, revive) as unknown, removedFrom };
  }
}
