/**
 * Truncates labels and annotations to the limits of the log, so that no alert is lost because of its size
 * (docs/internals/adr/0021).
 *
 * A string within the limits is unchanged. A truncated string ends in a hash of the original string. So different
 * alerts stay different, and a later push of the same alert gets the same labels.
 */

import { createHash } from 'node:crypto';
import { byCodePoint, labelPairs, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';

/** The name of the label or annotation that replaces the pairs that were dropped. */
const LEFT_OUT = 'tocsin_left_out';

/** Routes and default templates usually read these names, so they are never dropped. */
const USUAL_NAMES: ReadonlySet<string> = new Set(
  (
    'alertname severity priority job instance cluster namespace service team env environment ' +
    'summary description message runbook_url'
  ).split(' '),
);

export function cutText(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : cut(text, lengthMax, '… [cut] ');
}

/** Truncates a label name. The marker `_cut_` keeps a classic Prometheus label name valid. */
export function cutName(name: string): string {
  return name.length <= LIMITS.labelName ? name : cut(name, LIMITS.labelName, '_cut_');
}

/**
 * Truncates a matcher's name and value as labels are truncated, so that it matches the stored label. A regular
 * expression is left unchanged.
 */
export function cutMatcher({ name, op, value }: Matcher): Matcher {
  const isExpression = op.endsWith('~');
  return {
    name: cutName(name),
    op,
    value: isExpression ? value : cutText(value, LIMITS.matchedText),
  };
}

/**
 * Reduces a list with too many pairs to `countMax` pairs, and returns it unsorted. Pairs with short names are kept first,
 * because long names are usually generated, such as `label_app_kubernetes_io_version`.
 */
export function fewerPairs(
  list: Labels,
  countMax: number = LIMITS.labelsPerAlert,
): readonly string[] {
  const rank = (name: string): number => (USUAL_NAMES.has(name) ? 0 : name.length);
  const pairs = [...labelPairs(list)].sort(([a], [b]) => rank(a) - rank(b) || byCodePoint(a, b));
  const rest = pairs.splice(countMax - 1);
  return [...pairs.flat(), LEFT_OUT, `${rest.length} more [cut] ${hashOf(JSON.stringify(rest))}`];
}

/**
 * Returns the greatest length to which the values can be truncated so that the list has at most `textMax` characters.
 * Returns Infinity if the list already fits.
 */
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
  // Copy the string. In V8 a slice keeps the whole original in memory for as long as the state holds the slice.
  return Buffer.from(start + end).toString();
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
