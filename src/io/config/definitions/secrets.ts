/**
 * Restores the secrets in a definition that a client has read, edited and sent back. The client saw a mask for each
 * secret, and this code puts the stored values back in place of these masks.
 *
 * A secret is only restored at its original key, and never to a place where the API would show it. A tagged mask names
 * its secret. A plain `<secret>` takes the secret of the list item that it probably came from.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import { asObject } from '#base/schema/fields.ts';
import type { Path } from '#base/schema/tree.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import { jsonOf } from '../files/json.ts';
import { pathText } from '../problems.ts';
import { SECRET } from '../redact.ts';
import { originsOf, type Origin, type Stored } from './origins.ts';
import type { DefinitionProblem } from './read.ts';
import { taggedMaskIn, withoutTags, withTags } from './tags.ts';
import { hiddenValue, isMasked } from './written.ts';

const NOTHING: Stored = { value: undefined, shown: undefined, tagged: undefined };

interface Restored {
  readonly value: unknown;
  readonly problems: readonly DefinitionProblem[];
  readonly warnings: readonly DefinitionProblem[];
}

/**
 * Returns `given` with its masks replaced by the stored secrets. `storedText` is the JSON of the definition that
 * `given` replaces, or undefined for a new definition. `tagKey` is undefined while the cluster has no key for tags.
 */
export function withStoredSecrets(
  kind: DefinitionKind,
  given: unknown,
  storedText: string | undefined,
  tagKey: string | undefined,
): Restored {
  const problems: DefinitionProblem[] = [];
  const warnings: DefinitionProblem[] = [];
  if (!hasMask(given)) return { value: given, problems, warnings };
  const refuse = (path: Path, message: string): void => {
    problems.push({ path: pathText(path), message, hint: 'enter the secret in place of its mask' });
  };
  const whole = storedOf(kind, JSON.parse(storedText ?? '{}'), tagKey);
  const byTag = new Map(taggedValues(whole, []));
  const filled: (readonly [Path, string])[] = [];
  const fillList = (list: readonly unknown[], stored: Stored, path: Path): unknown => {
    const items = Array.isArray(stored.value) ? stored.value.map((_, i) => within(stored, i)) : [];
    return originsOf(list, items, String(path.at(-1))).map((origin, i) => {
      const doubt = doubtOf(origin, items, list.length < items.length);
      if (doubt !== undefined) {
        const { hint, isRefused, message } = doubt;
        (isRefused ? problems : warnings).push({ path: pathText([...path, i]), message, hint });
      }
      return fill(list[i], items[origin.index ?? -1] ?? NOTHING, [...path, i]);
    });
  };
  const fill = (value: unknown, stored: Stored, path: Path): unknown => {
    if (!hasMask(value)) return value;
    if (Array.isArray(value)) return fillList(value, stored, path);
    if (isObject(value)) {
      const pairs = Object.entries(value);
      return asObject(pairs.map(([k, v]) => [k, fill(v, within(stored, k), [...path, k])]));
    }
    const text = withoutTags(value as string);
    const tag = taggedMaskIn(value as string);
    const source = tag === undefined ? stored : byTag.get(placeOfTag(path, tag));
    const kept = keptValue(text, source ?? NOTHING);
    if (kept !== undefined) filled.push([path, text]);
    else if (isMasked(kind, path, text))
      refuse(path, source === undefined ? SECRET_IS_GONE : 'no secret is stored here');
    return kept ?? value;
  };
  const value = fill(given, whole, []);
  // The client may leave out the name, but the name decides whether the URL of a monitor is a secret.
  const name = at(whole.value, 'name');
  const shown = hiddenValue(kind, isObject(value) ? { ...value, name } : value);
  for (const [path, text] of filled) {
    const after = path.reduce(at, shown);
    if (after !== text && after !== SECRET) refuse(path, 'the stored secret would be shown here');
  }
  return { value, problems, warnings };
}

const SECRET_IS_GONE =
  'the secret of this mask is not stored any more, or the mask is mistyped or was copied from elsewhere';

function storedOf(kind: DefinitionKind, value: unknown, tagKey: string | undefined): Stored {
  const shown = hiddenValue(kind, value);
  return { value, shown, tagged: tagKey === undefined ? shown : withTags(shown, value, tagKey) };
}

/** Yields each stored value that has a tagged mask, keyed by {@link placeOfTag}. */
function* taggedValues(stored: Stored, path: Path): Generator<readonly [string, Stored]> {
  const { tagged } = stored;
  const tag = typeof tagged === 'string' ? taggedMaskIn(tagged) : undefined;
  if (tag !== undefined) yield [placeOfTag(path, tag), stored];
  if (typeof tagged !== 'object' || tagged === null) return;
  for (const step of Array.isArray(tagged) ? tagged.keys() : Object.keys(tagged))
    yield* taggedValues(within(stored, step), [...path, step]);
}

/** A tagged mask is valid under the keys where it was shown, in any list position. */
function placeOfTag(path: Path, tag: string): string {
  return jsonOf([...path.filter((step) => typeof step === 'string'), tag]);
}

/** Returns what to tell the client if the origin of a list item is only a guess. */
function doubtOf(
  { index, rival }: Origin,
  items: readonly Stored[],
  isListShorter: boolean,
): (Omit<DefinitionProblem, 'path'> & { readonly isRefused: boolean }) | undefined {
  if (index === undefined || rival === undefined) return undefined;
  if (rival.isDropped && rival.isTie && isListShorter) {
    const hint = `enter the secret, or edit the output of "tocsin definition export --tagged", whose masks name their secrets`;
    return { isRefused: true, message: 'fits several stored items with different secrets', hint };
  }
  const keeps = `keeps the secrets of the stored item ${index + 1} of ${items.length}`;
  const other = `item ${rival.index + 1}`;
  return rival.isDropped
    ? {
        isRefused: false,
        message: `${keeps}, and the secrets of ${other} are dropped`,
        hint: `if you meant to keep ${other}, enter its secrets again`,
      }
    : {
        isRefused: false,
        message: `${keeps}, but might also be ${other}`,
        hint: `if it is ${other}, edit the output of "tocsin definition export --tagged"`,
      };
}

function hasMask(value: unknown): boolean {
  if (typeof value === 'string') return withoutTags(value).includes(SECRET);
  return typeof value === 'object' && value !== null && Object.values(value).some(hasMask);
}

function at(value: unknown, step: string | number): unknown {
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, step);
  return has ? Reflect.get(value, step) : undefined;
}

function within({ shown, tagged, value }: Stored, step: string | number): Stored {
  return { value: at(value, step), shown: at(shown, step), tagged: at(tagged, step) };
}

/**
 * Returns `text` with its masks replaced by the secrets of the stored value. Returns undefined if the stored value has
 * no secrets that fit the masks.
 */
function keptValue(text: string, { shown, value }: Stored): unknown {
  if (typeof shown !== 'string' || shown === value) return undefined;
  if (text === shown || text === SECRET) return value;
  const around = shown.split(SECRET);
  const wanted = text.split(SECRET);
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
