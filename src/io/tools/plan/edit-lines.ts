/** Lists the edits between two texts of a configuration, such as `checks.HighCpu.for: 1m → 5m`. No line shows a secret. */

import { isFields, Scalar, type Value } from '#base/schema/tree.ts';
import {
  differencesBetween,
  sectionsOf,
  textOf,
  type Difference,
} from '#config/config-difference.ts';
import { yamlText } from '#config/definitions/yaml-text.ts';
import { redactSecrets } from '#config/redact.ts';

/** The most characters that are shown of a value, which may be a whole section. */
const VALUE_CHARACTERS = 160;

export function editLines(base: string, edited: string): readonly string[] {
  const [before, after] = [sectionsOf(base), sectionsOf(edited)];
  const redacted = (sections: typeof before): typeof before =>
    sectionsOf(redactSecrets(yamlText(sections)));
  const visible = differencesBetween(redacted(before), redacted(after));
  const names = new Set(visible.map(({ name }) => name));
  // The name of a removed item could repeat a secret. The name of any other item is in the edited text too.
  const secret = differencesBetween(before, after).filter(
    (each) => each.after !== undefined && !names.has(each.name),
  );
  return [
    ...visible.flatMap(linesOf),
    ...secret.map(({ name }) => `${name}: a secret has changed`),
  ];
}

function linesOf({ after, before, name }: Difference): readonly string[] {
  if (before === undefined) return [`${name} is new: ${shortText(after ?? null)}`];
  if (after === undefined) return [`${name} is removed: ${shortText(before)}`];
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
  if (value instanceof Scalar) return value.text === '' ? "''" : value.text;
  if (!isFields(value)) return `[${value.map(flowText).join(', ')}]`;
  const pairs = Object.entries(value).map(([key, each]) => `${key}: ${flowText(each)}`);
  return `{${pairs.join(', ')}}`;
}
