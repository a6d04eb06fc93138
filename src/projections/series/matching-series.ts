/** The series that some patterns match, without an index of names: a comparison of text rejects nearly all at once. */

import { GlobIndex } from '../match/glob-index.ts';
import { literalSteps, type Glob } from '../match/glob.ts';
import { idAt, pagesIn } from '../store/pages.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';

/** With more patterns, each name goes through their index at once. */
const COMPARED_MAX = 16;

/** Their ids in ascending order, as of now in the entry. */
export function* seriesMatching(tx: Transaction, globs: readonly Glob[]): Steps<readonly number[]> {
  const ids = new Set<number>();
  const patterns: Glob[] = [];
  for (const glob of new Map(globs.map((each) => [each.text, each])).values()) {
    // A pattern with tags also matches series that have further ones.
    const isOne = glob.literal !== null && glob.tags.length === 0;
    const id = isOne ? tx.series.ids.get(glob.literal) : undefined;
    if (id !== undefined) ids.add(id);
    if (!isOne) patterns.push(glob);
  }
  if (patterns.length > 0) {
    const named = new Set(ids);
    const matches = matcherOf(patterns);
    for (const [position, page] of pagesIn(tx.base.series)) {
      yield;
      const { rows } = page;
      for (let i = 0; i < rows.length; i++) {
        if (matches(rows[i] as string)) ids.add(idAt(position, page, i));
      }
    }
    for (const [id, name] of tx.writtenRows('series')) {
      yield;
      if (name !== null && matches(name)) ids.add(id);
      else if (!named.has(id)) ids.delete(id);
    }
  }
  return [...Int32Array.from(ids).sort()];
}

function matcherOf(globs: readonly Glob[]): (name: string) => boolean {
  const index = new GlobIndex(globs);
  const matches = (name: string): boolean => index.matching(name).length > 0;
  if (globs.length > COMPARED_MAX) return matches;
  const needed = globs.map(literalTextsOf);
  return (name) =>
    needed.some((texts) => texts.every((text) => name.includes(text))) && matches(name);
}

/** Texts that each matching name has, the longest first. */
function literalTextsOf({ parts, tags }: Glob): readonly string[] {
  const texts = [''];
  const add = (text: string | null): void =>
    void (text === null ? texts.push('') : (texts[texts.length - 1] += text));
  const addPart = ({ alternatives }: Glob['parts'][number]): void => {
    const [steps = []] = alternatives;
    if (alternatives.length !== 1) return add(null);
    for (const step of steps) add(literalSteps([step]));
  };
  for (const [i, part] of parts.entries()) {
    if (i > 0) add('.');
    addPart(part);
  }
  for (const { name, value } of tags) {
    add(null);
    add(`;${name}=`);
    addPart(value);
  }
  return texts.filter((text) => text.length > 1).sort((a, b) => b.length - a.length);
}
