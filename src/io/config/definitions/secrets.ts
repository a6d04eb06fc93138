/**
 * Restores the secrets in a definition that a client has read, edited and sent back. The client saw `<secret>` for each
 * secret, and this code puts the stored values back in place of these masks.
 *
 * A secret is only restored at its original key, and in the list item that it came from. It is never restored to a
 * place where the API would show it.
 */

import type { DefinitionKind } from '../../../commands/definitions.ts';
import { asObject } from '../../schema/fields.ts';
import type { Path } from '../../schema/tree.ts';
import { hiddenValue, isMasked } from './written.ts';
import { jsonOf } from '../files/json.ts';
import { pathText } from '../problems.ts';
import { SECRET } from '../redact.ts';
import type { DefinitionProblem } from './read.ts';
import { isObject } from './tree.ts';

/** A stored value, and the same value as the API shows it, with its secrets masked. */
interface Stored {
  readonly value: unknown;
  readonly shown: unknown;
}

const NOTHING: Stored = { value: undefined, shown: undefined };

/**
 * Returns `given` with its masks replaced by the stored secrets. `storedText` is the JSON of the definition that
 * `given` replaces, or undefined for a new definition.
 */
export function withStoredSecrets(
  kind: DefinitionKind,
  given: unknown,
  storedText: string | undefined,
): { readonly value: unknown; readonly problems: readonly DefinitionProblem[] } {
  const problems: DefinitionProblem[] = [];
  if (!hasMask(given)) return { value: given, problems };
  const refuse = (path: Path, message: string): void => {
    problems.push({ path: pathText(path), message, hint: `write the value in place of ${SECRET}` });
  };
  const filled: (readonly [Path, string])[] = [];
  const fill = (value: unknown, stored: Stored, path: Path): unknown => {
    if (!hasMask(value)) return value;
    if (Array.isArray(value)) {
      const origins = originsOf(value, stored);
      return value.map((item, i) => {
        const origin = origins[i];
        if (origin !== null) return fill(item, origin ?? NOTHING, [...path, i]);
        refuse([...path, i], 'fits several stored items with different secrets');
        return item;
      });
    }
    if (isObject(value)) {
      const pairs = Object.entries(value);
      return asObject(pairs.map(([k, v]) => [k, fill(v, within(stored, k), [...path, k])]));
    }
    const text = value as string;
    const kept = keptValue(text, stored);
    if (kept !== undefined) filled.push([path, text]);
    else if (isMasked(kind, path, text)) refuse(path, 'no secret is stored here');
    return kept ?? text;
  };
  const stored: unknown = JSON.parse(storedText ?? '{}');
  const value = fill(given, { value: stored, shown: hiddenValue(kind, stored) }, []);
  const shown = hiddenValue(kind, value);
  for (const [path, text] of filled) {
    const after = path.reduce(at, shown);
    if (after !== text && after !== SECRET) refuse(path, 'the stored secret would be shown here');
  }
  return { value, problems };
}

function hasMask(value: unknown): boolean {
  if (typeof value === 'string') return value.includes(SECRET);
  return typeof value === 'object' && value !== null && Object.values(value).some(hasMask);
}

function at(value: unknown, step: string | number): unknown {
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, step);
  return has ? Reflect.get(value, step) : undefined;
}

function within({ shown, value }: Stored, step: string | number): Stored {
  return { value: at(value, step), shown: at(shown, step) };
}

/**
 * Returns `text` with its masks replaced by the secrets of the stored value. Returns undefined if the stored value has
 * no secrets that fit the masks.
 */
function keptValue(text: string, { shown, value }: Stored): unknown {
  if (typeof shown !== 'string' || shown === value) return undefined;
  if (text === shown || text === SECRET) return value;
  const [around, wanted] = [shown.split(SECRET), text.split(SECRET)];
  const secrets = typeof value === 'string' ? partsBetween(around, value) : [];
  // One string can have several secrets, and the client may have reordered them. So match each secret by the name
  // before it, such as `token=`.
  const nameOf = (before = ''): string => /[\w-]*=$|:$/.exec(before.slice(-256))?.[0] ?? '';
  const free = secrets.map((secret, i) => ({ name: nameOf(around[i]), secret }));
  let result = '';
  for (const before of wanted.slice(0, -1)) {
    const place = free.findIndex(({ name }) => name === nameOf(before));
    if (place < 0) return undefined;
    result += before + (free.splice(place, 1)[0]?.secret ?? '');
  }
  return result + (wanted.at(-1) ?? '');
}

/** Returns the secrets of `text`, which are the substrings between its visible `parts`. */
function partsBetween(parts: readonly string[], text: string): readonly string[] {
  let start = parts[0]?.length ?? 0;
  return parts.slice(1).map((part, i) => {
    const isLast = i === parts.length - 2;
    const end = isLast ? text.length - part.length : text.indexOf(part, start + 1);
    const secret = text.slice(start, end);
    start = end + part.length;
    return secret;
  });
}

/** The maximum number of pairs of list items that are compared. In longer lists, items are paired by index only. */
const PAIRS_MAX = 10_000;

/**
 * Returns for each given list item the stored item from which its secrets come. That is the most similar stored item;
 * among equally similar items, the nearest by index wins. The result is undefined if an item needs or has no origin. It
 * is null if the client removed an item and the origin is ambiguous.
 */
function originsOf(given: readonly unknown[], stored: Stored): (Stored | null | undefined)[] {
  const count = Array.isArray(stored.value) ? stored.value.length : 0;
  const items = Array.from({ length: count }, (_, i) => within(stored, i));
  const leavesOfItems = items.map(({ shown }) => new Set(leavesOf(shown, '')));
  const pairs = given.flatMap((item, i) => {
    const leaves = leavesOf(item, '');
    const isSmall = count * given.length <= PAIRS_MAX;
    return (isSmall ? [...items.keys()] : [i].filter(() => i < count)).map((j) => {
      const theirs = leavesOfItems[j] ?? new Set();
      const shared = leaves.filter((leaf) => theirs.has(leaf)).length;
      const score = shared / Math.max(1, leaves.length + theirs.size - shared);
      return { i, j, score, isMasked: hasMask(item) };
    });
  });
  pairs.sort((a, b) => b.score - a.score || Math.abs(a.i - a.j) - Math.abs(b.i - b.j));
  const origins = new Map<number, number>();
  const taken = new Set<number>();
  const chosen = pairs.filter(({ i, isMasked: needsOrigin, j }) => {
    if (!needsOrigin || origins.has(i) || taken.has(j)) return false;
    origins.set(i, j);
    taken.add(j);
    return true;
  });
  const texts = items.map(({ value }) => jsonOf(value));
  const scores = new Map(chosen.map(({ i, score }) => [i, score]));
  const unclear = new Set(
    pairs
      .filter(({ i, j, score }) => given.length < count && !taken.has(j) && score === scores.get(i))
      .filter(({ i, j }) => texts[j] !== texts[origins.get(i) ?? j])
      .map(({ i }) => i),
  );
  return given.map((_, i) => (unclear.has(i) ? null : items[origins.get(i) ?? count]));
}

function leavesOf(value: unknown, path: string): readonly string[] {
  if (typeof value !== 'object' || value === null) return [`${path}=${String(value)}`];
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, `${path}/${key}`));
}
