/**
 * Collects the names that a file defines, and validates references to them. Receivers, people and schedules share one
 * namespace.
 *
 * Names are taken from the raw sections. So if an item is invalid, references to it are not reported as further errors.
 */

import { isFields, Scalar, type Path, type Value } from '#base/schema/tree.ts';
import { NOTIFIED_KINDS, singular, type DefinitionKind } from '#commands/config/definitions.ts';
import { NO_CHANNEL_HINT, noChannelText } from '#fold/alerting/on-call/without-channels.ts';
import { missingName } from '../nearest.ts';
import type { Reader } from '../reader.ts';

export class Names {
  /** The people who have no channel. Fill this before reading schedules and policies. */
  readonly withoutChannels = new Set<string>();
  readonly #reader: Reader;
  readonly #outside: (kind: DefinitionKind) => readonly string[];
  readonly #byKind = new Map<DefinitionKind, ReadonlySet<string>>();

  /**
   * `outside` returns the names that exist outside the text being read, such as the names in the applied file when the
   * API defines an item.
   */
  constructor(reader: Reader, outside: (kind: DefinitionKind) => readonly string[] = () => []) {
    this.#reader = reader;
    this.#outside = outside;
  }

  /**
   * Records a problem unless an item of one of `kinds` has the name `wanted`. `ownHint` replaces the default hint,
   * which suggests known names.
   */
  require(kinds: readonly DefinitionKind[], wanted: string, path: Path, ownHint?: string): void {
    if (kinds.some((kind) => this.#of(kind).has(wanted))) return;
    const what = kinds
      .map(singular)
      .join(', ')
      .replace(/, (?!.*, )/, ' or ');
    const isShared = kinds.some((kind) => NOTIFIED_KINDS.includes(kind));
    const other = isShared ? NOTIFIED_KINDS.find((kind) => this.#of(kind).has(wanted)) : undefined;
    if (other === undefined) {
      const known = kinds.flatMap((kind) => [...this.#of(kind)]);
      const { message, hint } = missingName(what, wanted, known);
      this.#reader.problem(path, message, ownHint ?? hint);
      return;
    }
    const hint = `name a ${what} here; the steps of a policy can notify a ${singular(other)}`;
    this.#reader.problem(path, `"${wanted}" is a ${singular(other)}, not a ${what}`, hint);
  }

  /** Like {@link require}, but also records a problem if `wanted` is a person who has no channel. */
  requirePageable(kinds: readonly DefinitionKind[], wanted: string, path: Path): void {
    if (this.withoutChannels.has(wanted))
      this.#reader.problem(path, noChannelText(wanted), NO_CHANNEL_HINT);
    else this.require(kinds, wanted, path);
  }

  /** Records a problem for each name that occurs more than once among the items of `kinds`. */
  requireUnique(kinds: readonly DefinitionKind[]): void {
    const first = new Map<string, { readonly kind: DefinitionKind; readonly path: Path }>();
    for (const kind of kinds) {
      for (const [name, path] of this.#written(kind)) {
        const other = first.get(name);
        if (other === undefined) {
          if (name !== '') first.set(name, { kind, path });
          continue;
        }
        const { line } = this.#reader.positionOf(other.path);
        const hint =
          other.kind === kind
            ? 'names are unique: merge the two or rename one'
            : 'receivers, people and schedules share one set of names: rename one';
        const message = `a ${singular(other.kind)} "${name}" is already on line ${line}`;
        this.#reader.problem(path, message, hint);
      }
    }
  }

  #of(kind: DefinitionKind): ReadonlySet<string> {
    const names =
      this.#byKind.get(kind) ??
      new Set([...this.#written(kind).map(([name]) => name), ...this.#outside(kind)]);
    this.#byKind.set(kind, names);
    return names;
  }

  #written(kind: DefinitionKind): readonly (readonly [string, Path])[] {
    const sections = kind === 'time_intervals' ? [kind, 'mute_time_intervals'] : [kind];
    return sections.flatMap((section) => {
      const items = this.#reader.sections[section];
      if (!Array.isArray(items)) return [];
      return (items as readonly Value[]).flatMap((item, i) => {
        const given = isFields(item) ? item['name'] : undefined;
        return given instanceof Scalar ? [[given.text, [section, i, 'name']] as const] : [];
      });
    });
  }
}

/**
 * Returns a function that registers the name of the item at `path`. If an earlier item has that name, the function
 * records a problem and returns false. `noun` includes its article, such as `an intake`.
 */
export function uniqueNames(reader: Reader, noun: string): (name: string, path: Path) => boolean {
  const pathByName = new Map<string, Path>();
  return (name, path) => {
    const at = [...path, 'name'];
    const other = pathByName.get(name);
    pathByName.set(name, at);
    if (other === undefined) return true;
    const message = `${noun} "${name}" is already on line ${reader.positionOf(other).line}`;
    reader.problem(at, message, 'names are unique: rename one');
    return false;
  };
}
