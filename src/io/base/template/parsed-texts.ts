/**
 * Caches the parsed form of template strings. The oldest entries are evicted when the number of strings or their total
 * length exceeds its limit.
 */

import { TEMPLATE_LIMITS } from './limits.ts';

export class ParsedTexts<Parsed> {
  readonly #byText = new Map<string, Parsed>();
  readonly #parse: (text: string) => Parsed;
  #characters = 0;

  constructor(parse: (text: string) => Parsed) {
    this.#parse = parse;
  }

  of(text: string): Parsed {
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    const parsed = this.#parse(text);
    this.#characters += text.length;
    for (const oldest of this.#byText.keys()) {
      const { keptCharacters, keptTexts } = TEMPLATE_LIMITS;
      if (this.#byText.size < keptTexts && this.#characters <= keptCharacters) break;
      this.#byText.delete(oldest);
      this.#characters -= oldest.length;
    }
    this.#byText.set(text, parsed);
    return parsed;
  }
}
