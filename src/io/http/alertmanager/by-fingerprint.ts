/**
 * Fingerprints of alerts in their order, a few at a time: sorting a hundred thousand at once
 * would block the event loop, and take several times as long. Each read of a list has one, so it
 * holds no object for an alert.
 */

import { compareStrings } from '../../../projections/store/compare-strings.ts';

/** How many are sorted at once: less than a millisecond. */
const AT_ONCE_MAX = 1_024;
/** Parts by the first three of the digits. */
const PARTS = 16 ** 3;

export class ByFingerprint {
  /** In no order; empty once there are parts. */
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
    const place =
      digitAt(fingerprint, 0) * 256 + digitAt(fingerprint, 1) * 16 + digitAt(fingerprint, 2);
    const part = this.#parts[place];
    if (part === undefined) this.#parts[place] = [fingerprint];
    else part.push(fingerprint);
  }
}

/** The value of a hexadecimal digit in small letters. */
function digitAt(text: string, place: number): number {
  const code = text.charCodeAt(place);
  return code < 0x3a ? code - 0x30 : code - 0x57;
}
