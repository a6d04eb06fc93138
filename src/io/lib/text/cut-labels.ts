/**
 * Fits labels and annotations of any size into the limits of the log, so that no alert is lost to
 * its size (docs/adr/0021).
 *
 * Promise: what fits is not changed. What is cut ends in a hash of the whole, which depends on the
 * input alone: different alerts stay different, and a later push finds its alert.
 */

import { createHash } from 'node:crypto';
import { byCodePoint, labelPairs, type Labels } from '../../../commands/labels.ts';
import { LIMITS } from '../../../commands/limits.ts';
import type { Matcher } from '../../../commands/matchers.ts';

/** The entry that stands for those that were left out. */
const LEFT_OUT = 'tocsin_left_out';

/** Routes and default templates usually read these, so they are never left out. */
const USUAL_NAMES: ReadonlySet<string> = new Set(
  (
    'alertname severity priority job instance cluster namespace service team env environment ' +
    'summary description message runbook_url'
  ).split(' '),
);

export function cutText(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : cut(text, lengthMax, '… [cut] ');
}

/** The mark is valid in a classic name. */
export function cutName(name: string): string {
  return name.length <= LIMITS.labelName ? name : cut(name, LIMITS.labelName, '_cut_');
}

/** The matcher that finds the stored form of the label that `matcher` names in full. */
export function cutMatcher({ name, op, value }: Matcher): Matcher {
  const isExpression = op.endsWith('~');
  return {
    name: cutName(name),
    op,
    value: isExpression ? value : cutText(value, LIMITS.matchedText),
  };
}

/**
 * The pairs of a sorted list that has too many, in no order. Short names are kept first: the long
 * ones are usually generated, such as `label_app_kubernetes_io_version`.
 */
export function fewerPairs(list: Labels): readonly string[] {
  const rank = (name: string): number => (USUAL_NAMES.has(name) ? 0 : name.length);
  const pairs = [...labelPairs(list)].sort(([a], [b]) => rank(a) - rank(b) || byCodePoint(a, b));
  const rest = pairs.splice(LIMITS.labelsPerAlert - 1);
  return [...pairs.flat(), LEFT_OUT, `${rest.length} more [cut] ${hashOf(JSON.stringify(rest))}`];
}

/** The greatest length to which the values can be cut so that the list has at most `textMax` characters. */
export function valueLengthFor(list: Labels, textMax: number): number {
  const pairs = [...labelPairs(list)];
  const lengths = pairs.map(([, value]) => value.length).sort((a, b) => a - b);
  let free = pairs.reduce((rest, [name]) => rest - name.length, textMax);
  for (const [i, length] of lengths.entries()) {
    const share = Math.floor(free / (lengths.length - i));
    if (length > share) return share;
    free -= length;
  }
  return Infinity;
}

function cut(text: string, lengthMax: number, mark: string): string {
  const end = mark + hashOf(text);
  // A cut within a surrogate pair would leave half of a character.
  const start = text.slice(0, lengthMax - end.length).replace(/[\uD800-\uDBFF]$/, '');
  // A slice would keep the whole text in memory for as long as the state has it.
  return Buffer.from(start + end).toString();
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
