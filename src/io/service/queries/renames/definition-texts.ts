/** Replaces names in the JSON of definitions, for a rename and for the successor of a person who leaves. */

/** The most definitions that may refer to a renamed definition, because planning their changes blocks the event loop. */
export const REFERRERS_MAX = 2_000;

/** Returns a copy of the JSON `value`, which stands at `path`, with each scalar replaced by the result of `edit`. */
export function withTexts(
  value: unknown,
  path: string,
  edit: (text: string, path: string) => string,
): unknown {
  if (Array.isArray(value)) return value.map((each) => withTexts(each, path, edit));
  if (value instanceof Object) {
    const prefix = path === '' ? '' : `${path}.`;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, withTexts(each, prefix + name, edit)]),
    );
  }
  if (value === null) return value;
  // YAML reads a name such as 2024 as a number.
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const edited = edit(text, path);
  return edited === text ? value : edited;
}
