/**
 * Sorts alert fingerprints in small buckets. Sorting a hundred thousand at once would block the event loop, and take
 * several times as long.
 *
 * Every request for a list creates an instance, so it stores only strings and no object per alert.
 */

import { compareStrings } from '#state/store/compare-strings.ts';

/** Up to this many fingerprints are sorted as one list, which takes less than a millisecond. */
const AT_ONCE_MAX = 1_024;
/** The number of buckets. The first three hex digits of a fingerprint select its bucket. */
const PARTS = 16 ** 3;

export class ByFingerprint {
  /**
   * The unsorted fingerprints while there are few. Empty once they have been distributed to the buckets in `#parts`.
   */
  #few: string[] = [];
  #parts: (string[] | undefined)[] = [];

  add(fingerprint: string): void {
    if (this.#parts.length > 0) {
      this.#addToPart(fingerprint);
      return;
    }
    this.#few.push(fingerprint);
    if (this.#few.length <= AT_ONCE_MAX) return;
    this.#parts = Array.from({ length: PARTS }, () => undefined);
    for (const each of this.#few) this.#addToPart(each);
    this.#few = [];
  }

  *sorted(): Generator<string> {
    for (const part of this.#parts.length > 0 ? this.#parts : [this.#few]) {
      if (part !== undefined) yield* part.sort(compareStrings);
    }
  }

  #addToPart(fingerprint: string): void {
    const position =
      digitAt(fingerprint, 0) * 256 + digitAt(fingerprint, 1) * 16 + digitAt(fingerprint, 2);
    const part = this.#parts[position];
    if (part === undefined) this.#parts[position] = [fingerprint];
    else part.push(fingerprint);
  }
}

/** Returns the value of a lower-case hexadecimal digit. */
function digitAt(text: string, position: number): number {
  const code = text.charCodeAt(position);
  return code < 0x3a ? code - 0x30 : code - 0x57;
}
