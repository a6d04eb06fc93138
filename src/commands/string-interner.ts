/**
 * Interns short strings, so that equal strings share their memory. No value changes.
 *
 * `JSON.parse` interns the strings of pushed alerts, but the decoder of stored alerts does not. Without this class,
 * alerts would need a third more memory after a restart than when they were pushed.
 */

const LENGTH_MAX = 64;
const KNOWN_MAX = 16_384;

export class StringInterner {
  readonly #known = new Map<string, string>();

  /** Replaces each short string of a freshly decoded list, in place, with an equal string that was seen recently. */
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
