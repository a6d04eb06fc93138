/**
 * Builds Bloom filters (summaries) over the parts of series names, which are the strings between dots and semicolons.
 * There is one filter for each page of names, and a 32-bit filter for each name. They take 6 MB for a million names.
 *
 * A filter can give a false positive, but never rules out a name that matches.
 */

import { literalOfTokens, type Glob, type Part } from '#state/match/glob.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { isFull, pagesIn, type StorePage, type PagedTable } from '#state/store/paged-table.ts';
import { visitNodes } from '#state/store/visited.ts';

/** A page's filter has 2^BITS bits. If every name has one unique part, about one page in sixty is a false positive. */
const BITS = 14;
const MASK = (1 << BITS) - 1;
const DOT = 0x2e;
const SEMICOLON = 0x3b;

export interface Summary {
  readonly ofPage: Int32Array;
  readonly ofNames: Int32Array;
}

/** The filter bits that are set for every name that matches a glob. */
export interface NeededBits {
  readonly ofPage: readonly number[];
  readonly ofName: number;
}

const summaries = new WeakMap<StorePage<string>, Summary>();

export function neededBitsOf({ parts, tags }: Glob): NeededBits {
  const needed = { ofPage: [] as number[], ofName: 0 };
  const add = ({ alternatives }: Part, prefix: string): void => {
    const text = alternatives.length === 1 ? literalOfTokens(alternatives[0] ?? []) : null;
    if (text !== null) needed.ofName |= forBits(prefix + text, (bit) => needed.ofPage.push(bit));
  };
  for (const part of parts) add(part, '');
  for (const { name, value } of tags) add(value, `${name}=`);
  return needed;
}

export function summaryOf(page: StorePage<string>): Summary | undefined {
  return summaries.get(page);
}

/** Whether a page may have a matching name. If false, it certainly has none. */
export function mayHave({ ofPage }: Summary, needed: NeededBits): boolean {
  for (const bit of needed.ofPage) {
    if (((ofPage[bit >>> 5] as number) & (1 << bit)) === 0) return false;
  }
  return true;
}

/**
 * Builds the missing filters of all full pages. It runs in the background, so that searches do not have to. Pages that
 * are not full are skipped, because they will soon be replaced.
 */
export function* summarizeFullPages(series: PagedTable<string>): Interruptible<void> {
  for (const [, page] of pagesIn(series)) {
    if (isFull(page) && !summaries.has(page)) {
      summarize(page);
      yield;
    }
  }
}

export function summarize(page: StorePage<string>): Summary {
  const ofPage = new Int32Array(1 << (BITS - 5));
  const set = (bit: number): void => {
    ofPage[bit >>> 5] = (ofPage[bit >>> 5] as number) | (1 << bit);
  };
  const summary = { ofPage, ofNames: new Int32Array(page.rows.length) };
  for (const [row, name] of page.rows.entries()) summary.ofNames[row] = forBits(name, set);
  visitNodes(4 * page.rows.length);
  summaries.set(page, summary);
  return summary;
}

/**
 * Hashes each part of a name. Calls `take` with each bit for the page's filter, and returns the name's own 32-bit
 * filter.
 */
function forBits(name: string, take: (bit: number) => void): number {
  let hash = 0;
  let own = 0;
  for (let i = 0; i <= name.length; i++) {
    // Call the method through the prototype. V8 has several internal representations of strings, and would otherwise
    // look `charCodeAt` up for every character.
    const unit = i < name.length ? String.prototype.charCodeAt.call(name, i) : DOT;
    if (unit !== DOT && unit !== SEMICOLON) {
      hash = (Math.imul(hash, 131) + unit) | 0;
      continue;
    }
    const mixed = Math.imul(hash ^ (hash >>> 15), 0x9e3779b1);
    take(mixed >>> (32 - BITS));
    take((mixed >>> (32 - 2 * BITS)) & MASK);
    own |= (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 13));
    hash = 0;
  }
  return own;
}
