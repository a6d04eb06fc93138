/**
 * Parses and applies edits of single values, such as `checks.HighCpu.for=30s`. Tools such as `what-if --set` apply them
 * to a parsed file before it is read.
 *
 * The edited file is validated like any other file, and child routes inherit an edited value. A path selects a list
 * item by its `name`, which may contain dots, or by its index from 0.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { asObject } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields, type Value } from '#base/schema/tree.ts';
import { parseYaml } from './files/yaml.ts';

export interface Edit {
  /** The edit as the user wrote it. */
  readonly text: string;
  readonly path: readonly string[];
  readonly value: Value;
}

const HINT =
  "write for example checks.HighCpu.for=30s, route.group_wait=10s or 'route.routes[0].receiver=team'";

export function parseEdit(text: string): Parsed<Edit> {
  const equals = text.indexOf('=');
  const path = text
    .slice(0, Math.max(0, equals))
    .replace(/\[(\d+)\]/g, '.$1')
    .split('.');
  if (path.some((step) => step === '')) return bad(`"${text}" names no value`, HINT);
  const { faults, misreadings, root } = parseYaml(text.slice(equals + 1), { keys: path });
  const [fault] = [...faults, ...misreadings];
  if (fault !== undefined) return bad(`"${text}" has no YAML value: ${fault.message}`, fault.hint);
  return good({ text, path, value: root });
}

/** Returns the sections with the edit applied, or null if the path of the edit does not exist. */
export function withEdit(sections: Fields, { path, value }: Edit): Fields | null {
  const edited = edit(sections, path, value);
  return isFields(edited) ? edited : null;
}

function edit(value: Value, path: readonly string[], to: Value): Value | undefined {
  const [step, ...rest] = path;
  if (step === undefined) return to;
  if (isFields(value)) {
    const before = value[step];
    // Only the last key of a path may be missing from the file, because it has a default. `recover` may be missing too,
    // because each of its levels has a default.
    if (before === undefined && rest.length > 0 && step !== 'recover') return undefined;
    const after = edit(before ?? asObject([]), rest, to);
    return after === undefined ? undefined : asObject([...Object.entries(value), [step, after]]);
  }
  if (!Array.isArray(value)) return undefined;
  const items: readonly Value[] = value;
  // A name may contain dots, so the longest possible name is tried first.
  for (let length = path.length; length > 0; length--) {
    const index = indexOfItem(items, path.slice(0, length).join('.'));
    if (index === null) continue;
    const after = edit(items[index] ?? null, path.slice(length), to);
    return after === undefined ? undefined : items.with(index, after);
  }
  return undefined;
}

function indexOfItem(items: readonly Value[], name: string): number | null {
  const named = items.findIndex((item) => {
    const given = isFields(item) ? item['name'] : undefined;
    return given instanceof Scalar && given.text === name;
  });
  if (named >= 0) return named;
  return /^\d{1,6}$/.test(name) && Number(name) < items.length ? Number(name) : null;
}
