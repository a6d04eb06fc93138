/**
 * `metric_prefix`: the API key that senders of Hosted Graphite put in front of each name.
 *
 * Promise: only names that the series table does not know come here, so a known series costs nothing more. A name
 * without the prefix stays as it is, and no sample in the log shows the prefix.
 */

import type { MetricPrefix } from '../../../commands/config.ts';
import { keyHashOf } from '../../lib/key-hash.ts';

/** More than a log line shows of a sample. */
const SEARCHED_LENGTH = 256;
/** A shorter start of the prefix is a common word. */
const PART_LENGTH_MIN = 6;

export class PrefixCutter {
  readonly #configured: () => MetricPrefix | undefined;
  #prefix: MetricPrefix | undefined;
  /** The configuration has only a hash; the first name that has the prefix gives its text. */
  #text: string | null = null;

  constructor(configured: () => MetricPrefix | undefined) {
    this.#configured = configured;
  }

  /** Follows a reload. Returns whether the prefix has changed. */
  renew(): boolean {
    const prefix = this.#configured();
    if (prefix?.hash === this.#prefix?.hash) return false;
    [this.#prefix, this.#text] = [prefix, null];
    return true;
  }

  cut(name: string): string {
    if (this.#prefix === undefined) return name;
    const { length } = this.#prefix;
    // Names are read without the dots at their start.
    const start = name.startsWith('.') ? name.search(/[^.]|$/) : 0;
    const hasPrefix = name[start + length] === '.' && this.#isAt(name, start, this.#prefix);
    return hasPrefix ? name.slice(start + length + 1) : name;
  }

  /** The start of a dropped line, without the prefix wherever it stands. */
  hidden(sample: string): string {
    const prefix = this.#configured();
    if (prefix === undefined) return sample;
    let shown = '';
    for (let at = 0; at < sample.length && shown.length < SEARCHED_LENGTH;) {
      const rest = sample.slice(at, at + prefix.length);
      // A line may be cut off within the prefix.
      const isPart = rest.length >= PART_LENGTH_MIN && this.#text?.startsWith(rest) === true;
      const isSecret = isPart || keyHashOf(rest) === prefix.hash;
      shown += isSecret ? '<secret>' : rest.charAt(0);
      at += isSecret ? rest.length : 1;
    }
    return shown;
  }

  #isAt(name: string, start: number, { hash, length }: MetricPrefix): boolean {
    if (this.#text !== null) return name.startsWith(this.#text, start);
    const text = name.slice(start, start + length);
    if (keyHashOf(text) === hash) this.#text = text;
    return this.#text !== null;
  }
}
