/**
 * A Bloom filter for each page of series names, of the texts between their dots and semicolons: 2 MB for a million names.
 *
 * Promise: it never denies a page that has a matching name.
 */

import { literalSteps, type Glob, type Part } from '../match/glob.ts';
import type { Page } from '../store/pages.ts';
import { visitNodes } from '../store/visited.ts';

/** With a part of its own in each name, one page in sixty is read in vain. */
const BITS = 14;
const MASK = (1 << BITS) - 1;
const [DOT, SEMICOLON] = [0x2e, 0x3b];

const summaries = new WeakMap<Page<string>, Int32Array>();

/** The bits that each name sets which matches the glob. */
export function bitsOf({ parts, tags }: Glob): readonly number[] {
  const bits: number[] = [];
  const add = ({ alternatives }: Part, prefix: string): void => {
    const text = alternatives.length === 1 ? literalSteps(alternatives[0] ?? []) : null;
    if (text !== null) forBits(prefix + text, (bit) => bits.push(bit));
  };
  for (const part of parts) add(part, '');
  for (const { name, value } of tags) add(value, `${name}=`);
  return bits;
}

/** Null for a page without a summary. */
export function mayHave(page: Page<string>, bits: readonly number[]): boolean | null {
  const words = summaries.get(page);
  if (words === undefined) return null;
  for (const bit of bits) if (((words[bit >>> 5] as number) & (1 << bit)) === 0) return false;
  return true;
}

export function summarize(page: Page<string>): void {
  const words = new Int32Array(1 << (BITS - 5));
  const set = (bit: number): void => {
    words[bit >>> 5] = (words[bit >>> 5] as number) | (1 << bit);
  };
  for (const name of page.rows) forBits(name, set);
  visitNodes(4 * page.rows.length);
  summaries.set(page, words);
}

function forBits(name: string, take: (bit: number) => void): void {
  let hash = 0;
  for (let i = 0; i <= name.length; i++) {
    // Names have several inner forms, so V8 would look `name.charCodeAt` up for each unit.
    const unit = i < name.length ? String.prototype.charCodeAt.call(name, i) : DOT;
    if (unit !== DOT && unit !== SEMICOLON) {
      hash = (Math.imul(hash, 131) + unit) | 0;
      continue;
    }
    const mixed = Math.imul(hash ^ (hash >>> 15), 0x9e3779b1);
    take(mixed >>> (32 - BITS));
    take((mixed >>> (32 - 2 * BITS)) & MASK);
    hash = 0;
  }
}
