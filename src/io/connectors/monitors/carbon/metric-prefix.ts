/**
 * Removes `metric_prefix` from series names. The prefix is the API key that senders for Hosted Graphite put in front of
 * each name.
 *
 * A name without the prefix is unchanged, and no log line shows the prefix. Only names that are not in the series table
 * pass through here, so a known series costs nothing extra.
 */

import { keyHashOf } from '#base/lib/key-hash.ts';
import type { MetricPrefix } from '#commands/config/config.ts';

/** How many characters of a sample are redacted and kept. A log line shows fewer. */
const SEARCHED_LENGTH = 256;
/** A truncated prefix is redacted only from this length on, because a shorter one could be a common word. */
const PART_LENGTH_MIN = 6;

export class PrefixCutter {
  readonly #configured: () => MetricPrefix | undefined;
  #prefix: MetricPrefix | undefined;
  /**
   * The prefix itself, or null while it is unknown. The configuration holds only its hash, so it is learned from the
   * first name that has it.
   */
  #text: string | null = null;

  constructor(configured: () => MetricPrefix | undefined) {
    this.#configured = configured;
  }

  /** Picks up a changed prefix after a reload. Returns whether the prefix has changed. */
  renew(): boolean {
    const prefix = this.#configured();
    if (prefix?.hash === this.#prefix?.hash) return false;
    [this.#prefix, this.#text] = [prefix, null];
    return true;
  }

  cut(name: string): string {
    if (this.#prefix === undefined) return name;
    const { length } = this.#prefix;
    // Leading dots are not a part of a name.
    const start = name.startsWith('.') ? name.search(/[^.]|$/) : 0;
    const hasPrefix = name[start + length] === '.' && this.#isAt(name, start, this.#prefix);
    return hasPrefix ? name.slice(start + length + 1) : name;
  }

  /** Returns the start of a dropped line, with every occurrence of the prefix replaced by `<secret>`. */
  redact(sample: string): string {
    const prefix = this.#configured();
    if (prefix === undefined) return sample;
    let redacted = '';
    for (let at = 0; at < sample.length && redacted.length < SEARCHED_LENGTH;) {
      const rest = sample.slice(at, at + prefix.length);
      // A line may be cut off within the prefix.
      const isPart = rest.length >= PART_LENGTH_MIN && this.#text?.startsWith(rest) === true;
      const isSecret = isPart || keyHashOf(rest) === prefix.hash;
      redacted += isSecret ? '<secret>' : rest.charAt(0);
      at += isSecret ? rest.length : 1;
    }
    return redacted;
  }

  #isAt(name: string, start: number, { hash, length }: MetricPrefix): boolean {
    if (this.#text !== null) return name.startsWith(this.#text, start);
    const text = name.slice(start, start + length);
    if (keyHashOf(text) === hash) this.#text = text;
    return this.#text !== null;
  }
}
