/** Computes the lines in which two texts differ, with a few lines of context around each change. */

import { diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'same' | 'added' | 'removed' | 'gap';
  readonly text: string;
}

/** The number of unchanged lines shown before and after each change. */
const AROUND = 3;
/** If more lines than this are added and removed, everything from the first change to the last is shown as replaced. */
const EDITS_MAX = 2_000;

export function diffLines(before: string, after: string): readonly DiffLine[] {
  const a = before.split('\n');
  const b = after.split('\n');
  const linesOf = (kind: DiffLine['kind'], texts: readonly string[]): readonly DiffLine[] =>
    texts.map((text) => ({ kind, text }));
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  let end = 0;
  while (start < shorter && a[start] === b[start]) start++;
  while (start + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++;
  const old = a.slice(start, a.length - end);
  const fresh = b.slice(start, b.length - end);
  const changed = diffArrays(old, fresh, { maxEditLength: EDITS_MAX })?.flatMap(
    ({ added, removed, value }) => linesOf(added ? 'added' : removed ? 'removed' : 'same', value),
  ) ?? [...linesOf('removed', old), ...linesOf('added', fresh)];
  return keepContext([
    ...linesOf('same', a.slice(0, start)),
    ...changed,
    ...linesOf('same', a.slice(a.length - end)),
  ]);
}

/** Replaces the unchanged lines that are far from every change by a gap. */
function keepContext(lines: readonly DiffLine[]): readonly DiffLine[] {
  const near = new Set<number>();
  for (const [index, { kind }] of lines.entries()) {
    if (kind === 'same') continue;
    for (let each = index - AROUND; each <= index + AROUND; each++) near.add(each);
  }
  const shown: DiffLine[] = [];
  for (const [index, line] of lines.entries()) {
    if (near.has(index)) shown.push(line);
    else if (shown.length > 0 && shown.at(-1)?.kind !== 'gap')
      shown.push({ kind: 'gap', text: '' });
  }
  if (shown.at(-1)?.kind === 'gap') shown.pop();
  return shown;
}
