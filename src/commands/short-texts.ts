/**
 * Makes equal short texts one string in memory.
 *
 * `JSON.parse` does that for pushed alerts, and the decoder of stored ones does not: they would need
 * a third more memory after a start than when they were accepted. Promise: no value changes.
 */

const LENGTH_MAX = 64;
const KNOWN_MAX = 16_384;

export class ShortTexts {
  readonly #known = new Map<string, string>();

  /** Replaces the texts of a list that was just decoded by equal ones that were seen lately. */
  share(texts: readonly string[]): void {
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    for (let i = 0; i < texts.length; i++) {
      const text = texts[i] as string;
      if (text.length > LENGTH_MAX) continue;
      const known = this.#known.get(text);
      if (known === undefined) this.#known.set(text, text);
      else (texts as string[])[i] = known;
    }
  }
}
