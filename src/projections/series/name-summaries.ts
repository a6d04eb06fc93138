/**
 * Bloom filters of the parts of series names, which are the texts between dots and semicolons: one for each page, and one
 * of 32 bits for each name. They take 6 MB for a million names.
 *
 * Promise: they never deny a name that matches.
 */

import { literalSteps, type Glob, type Part } from '../match/glob.ts';
import { isFull, pagesIn, type Page, type Pages } from '../store/pages.ts';
import type { Steps } from '../store/steps.ts';
import { visitNodes } from '../store/visited.ts';

/** With a part of its own in each name, one page in sixty is read in vain. */
const BITS = 14;
const MASK = (1 << BITS) - 1;
const [DOT, SEMICOLON] = [0x2e, 0x3b];

export interface Summary {
  readonly ofPage: Int32Array;
  readonly ofNames: Int32Array;
}

/** The bits that each name sets which matches a glob. */
export interface NeededBits {
  readonly ofPage: readonly number[];
  readonly ofName: number;
}

const summaries = new WeakMap<Page<string>, Summary>();

export function neededBitsOf({ parts, tags }: Glob): NeededBits {
  const needed = { ofPage: [] as number[], ofName: 0 };
  const add = ({ alternatives }: Part, prefix: string): void => {
    const text = alternatives.length === 1 ? literalSteps(alternatives[0] ?? []) : null;
    if (text !== null) needed.ofName |= forBits(prefix + text, (bit) => needed.ofPage.push(bit));
  };
  for (const part of parts) add(part, '');
  for (const { name, value } of tags) add(value, `${name}=`);
  return needed;
}

export function summaryOf(page: Page<string>): Summary | undefined {
  return summaries.get(page);
}

export function mayHave({ ofPage }: Summary, needed: NeededBits): boolean {
  for (const bit of needed.ofPage) {
    if (((ofPage[bit >>> 5] as number) & (1 << bit)) === 0) return false;
  }
  return true;
}

/** For the background, so that no search pays for it. A page that is not full is soon replaced. */
export function* summarizeFullPages(series: Pages<string>): Steps<void> {
  for (const [, page] of pagesIn(series)) {
    if (isFull(page) && !summaries.has(page)) yield void summarize(page);
  }
}

export function summarize(page: Page<string>): Summary {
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

/** Gives `take` the bits of the page, and returns those of the name. */
function forBits(name: string, take: (bit: number) => void): number {
  let [hash, own] = [0, 0];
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
    own |= (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 13));
    hash = 0;
  }
  return own;
}
