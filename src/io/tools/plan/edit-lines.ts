/**
 * Lists the edits between two texts of a configuration, such as `checks.HighCpu.for: 1m → 5m`. No line shows a secret, or
 * tells whether a secret has changed. A matcher is no secret, because it decides who is paged, so each edit of it has a line.
 */

import { isFields, Scalar, type Fields, type Value } from '#base/schema/tree.ts';
import {
  differencesBetween,
  sectionsOf,
  textOf,
  type Difference,
} from '#config/config-difference.ts';
import { maskedSections } from '#config/definitions/written.ts';
import { SECRET, withoutUrlSecrets } from '#config/redact.ts';

/** The most characters that are shown of a value, which may be a whole section. */
const VALUE_CHARACTERS = 160;

export function editLines(base: string, edited: string): readonly string[] {
  const shown = (source: string): Fields => maskedSections(sectionsOf(source));
  return differencesBetween(shown(base), shown(edited)).flatMap(linesOf);
}

/** Matchers are compared unmasked, so that no edit vanishes. The password of a URL in a matcher is masked only here. */
function linesOf({ after, before, name: fullName }: Difference): readonly string[] {
  const name = withoutUrlSecrets(fullName, SECRET);
  if (before === undefined) return [`${name} is new: ${shortText(after ?? null)}`];
  if (after === undefined) return [`${name} is removed: ${shortText(before)}`];
  if (flowText(before) === flowText(after))
    return [`${name} is edited in a part that is not shown`];
  const whole = [`${name}: ${shortText(before)} → ${shortText(after)}`];
  if (!Array.isArray(before) || !Array.isArray(after)) return whole;
  if (Math.max(flowText(before).length, flowText(after).length) <= VALUE_CHARACTERS) return whole;
  // Two long lists would look the same once they are cut, so show only the items that differ.
  const onlyIn = (items: readonly Value[], others: readonly Value[]): readonly string[] => {
    const known = new Set(others.map(textOf));
    return items.filter((item) => !known.has(textOf(item))).map(shortText);
  };
  const lines = [
    ...onlyIn(before, after).map((item) => `${name} loses ${item}`),
    ...onlyIn(after, before).map((item) => `${name} gains ${item}`),
  ];
  return lines.length > 0 ? lines : [`${name} has its items in another order`];
}

function shortText(value: Value): string {
  const text = flowText(value);
  return text.length <= VALUE_CHARACTERS
    ? text
    : `${text.slice(0, VALUE_CHARACTERS).toWellFormed()}…`;
}

function flowText(value: Value): string {
  if (value === null) return 'nothing';
  if (value instanceof Scalar) return withoutUrlSecrets(value.text, SECRET) || "''";
  if (!isFields(value)) return `[${value.map(flowText).join(', ')}]`;
  const pairs = Object.entries(value).map(([key, each]) => `${key}: ${flowText(each)}`);
  return `{${pairs.join(', ')}}`;
}
