/**
 * Finds the "items" of the Hosted Graphite API: the definitions that it has created, by their ids.
 *
 * A definition stops being an item if it is edited through another API, or if the configuration file claims its name.
 * So this API never describes a definition wrongly, and never overwrites somebody else's change. The exception is the key
 * `team`: this API does not show it, and keeps it in every change.
 */

import { keyHashOf } from '#base/lib/key-hash.ts';
import type { WantedChange } from '#base/ports/definitions.ts';
import { definitionKey, type DefinitionKind } from '#commands/config/definitions.ts';
import type { State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { Refusal } from './form.ts';

export interface Item<Request = unknown> {
  readonly id: string;
  readonly name: string;
  readonly row: DefinitionRow;
  /** The API request from which the definition was translated, without secrets. */
  readonly request: Request;
}

interface Attachment {
  readonly hostedGraphite?: {
    readonly id: string;
    readonly request: unknown;
    /**
     * The hash of the definition's text as this API stored it, without `team`. A mismatch means that the definition was edited
     * elsewhere.
     */
    readonly hash: string;
  };
}

/** The items of one kind of definition, such as alerts or channels. */
export class Collection<Request> {
  readonly kind: DefinitionKind;
  readonly #noun: string;

  constructor(kind: DefinitionKind, noun: string) {
    this.kind = kind;
    this.#noun = noun;
  }

  /** Returns the items in a state, by id. */
  in(state: State): ReadonlyMap<string, Item<Request>> {
    const items = runToCompletion(itemsInterruptibly(state)).get(this.kind) ?? new Map();
    return items as ReadonlyMap<string, Item<Request>>;
  }

  /** Returns the item with this id, or throws a {@link Refusal} with status 404. */
  withId(state: State, id = ''): Item<Request> {
    const item = this.in(state).get(id);
    if (item !== undefined) return item;
    throw new Refusal(404, `${this.#noun} not found: ${id.slice(0, 100)}`);
  }

  /**
   * Returns the id of the item with this name. If the definition comes from the file or another API, returns the name
   * itself.
   */
  idOf(state: State, name: string): string {
    const row = get(state.definitions, definitionKey(this.kind, name));
    return (row && itemOf(row))?.id ?? name;
  }

  /** Returns the changes that store an item. If it is new or renamed, they require its name to be free. */
  stored(
    id: string,
    request: Request,
    translated: { readonly name: string },
    before: Item | null,
  ): readonly WantedChange[] {
    const { kind } = this;
    const value = withTeam(translated, before?.row.team);
    const change = { kind, name: value.name, value, attachment: attachmentOf(id, request, value) };
    if (before?.name === value.name) return [{ ...change, onlyIfChanged: true }];
    return [{ ...change, expected: 0 }, ...(before === null ? [] : [removal(before.row)])];
  }
}

export function withTeam<Value extends object>(value: Value, team: string | undefined): Value {
  return team === undefined ? value : { ...value, team };
}

export function removal({ kind, name }: Pick<DefinitionRow, 'kind' | 'name'>): WantedChange {
  return { kind, name, value: null };
}

/**
 * Returns a change that replaces a definition's text. If the definition is an item, its hash is updated so that it
 * stays one.
 */
export function rewritten(row: DefinitionRow, value: object): WantedChange {
  const item = itemOf(row);
  const change = { kind: row.kind, name: row.name, value };
  if (item === null) return change;
  return { ...change, attachment: attachmentOf(item.id, item.request, value) };
}

/**
 * Returns the attachment that marks a definition as an item. `name` must be the first key of `value`, as in the stored
 * text, or the hash will not match.
 */
function attachmentOf(id: string, request: unknown, value: object): string {
  const hash = hashOf(value);
  return JSON.stringify({ hostedGraphite: { id, request, hash } } satisfies Attachment);
}

function hashOf(definition: object): string {
  return keyHashOf(JSON.stringify({ ...definition, team: undefined }));
}

type Items = ReadonlyMap<DefinitionKind, ReadonlyMap<string, Item>>;

const itemsByTable = new WeakMap<object, Items>();
const itemByRow = new WeakMap<DefinitionRow, Item | null>();

export function* itemsInterruptibly({ definitions }: State): Interruptible<Items> {
  const known = itemsByTable.get(definitions);
  if (known !== undefined) return known;
  const items = new Map<DefinitionKind, Map<string, Item>>();
  for (const [, row] of entries(definitions)) {
    yield;
    const item = itemOf(row);
    if (item === null) continue;
    items.set(row.kind, (items.get(row.kind) ?? new Map<string, Item>()).set(item.id, item));
  }
  itemsByTable.set(definitions, items);
  return items;
}

function itemOf(row: DefinitionRow): Item | null {
  if (row.attachment === '') return null;
  const known = itemByRow.get(row);
  if (known !== undefined) return known;
  const { hostedGraphite: own } = JSON.parse(row.attachment) as Attachment;
  const isOwn = own?.hash === hashOf(JSON.parse(row.text) as object);
  const item = isOwn ? { id: own.id, name: row.name, row, request: own.request } : null;
  itemByRow.set(row, item);
  return item;
}
