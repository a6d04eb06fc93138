/**
 * The definitions that this API has created, by their ids.
 *
 * Promise: an item says what its definition does. A definition that was edited elsewhere, or that the file has taken over,
 * is no item any more, so this API neither misreports nor overwrites it.
 */

import { definitionKey, type DefinitionKind } from '../../../commands/definitions.ts';
import type { State } from '../../../projections/state.ts';
import { runToCompletion, type Steps } from '../../../projections/store/steps.ts';
import { entries, get } from '../../../projections/store/table.ts';
import type { DefinitionRow } from '../../../projections/tables/definitions.ts';
import { keyHashOf } from '../../lib/key-hash.ts';
import type { WantedChange } from '../../ports/definitions.ts';
import { Refusal } from './form.ts';

export interface Item<Request = unknown> {
  readonly id: string;
  readonly name: string;
  readonly row: DefinitionRow;
  /** What the definition was translated from. It has no secret. */
  readonly request: Request;
}

interface Attachment {
  readonly hostedGraphite?: {
    readonly id: string;
    readonly request: unknown;
    /** Of the text that this API has stored. */
    readonly hash: string;
  };
}

/** The items of one kind, whose requests have one type. */
export class Collection<Request> {
  readonly kind: DefinitionKind;
  readonly #noun: string;

  constructor(kind: DefinitionKind, noun: string) {
    this.kind = kind;
    this.#noun = noun;
  }

  /** By id. */
  in(state: State): ReadonlyMap<string, Item<Request>> {
    const items = runToCompletion(itemsInSteps(state)).get(this.kind) ?? new Map();
    return items as ReadonlyMap<string, Item<Request>>;
  }

  /** Throws a {@link Refusal}. */
  withId(state: State, id = ''): Item<Request> {
    const item = this.in(state).get(id);
    if (item !== undefined) return item;
    throw new Refusal(404, `${this.#noun} not found: ${id.slice(0, 100)}`);
  }

  /** The id for a name; the name itself for an item of the file or of another API. */
  idOf(state: State, name: string): string {
    const row = get(state.definitions, definitionKey(this.kind, name));
    return (row && itemOf(row))?.id ?? name;
  }

  /** The changes that store an item, under a free name if it is new or renamed. */
  stored(
    id: string,
    request: Request,
    value: { readonly name: string },
    before: Item | null,
  ): readonly WantedChange[] {
    const { kind } = this;
    const change = { kind, name: value.name, value, attachment: attachmentOf(id, request, value) };
    if (before?.name === value.name) return [{ ...change, onlyIfChanged: true }];
    return [{ ...change, expected: 0 }, ...(before === null ? [] : [removal(before.row)])];
  }
}

export function removal({ kind, name }: Pick<DefinitionRow, 'kind' | 'name'>): WantedChange {
  return { kind, name, value: null };
}

/** A change of a definition's text after which it is still the same item, if it was one. */
export function rewritten(row: DefinitionRow, value: object): WantedChange {
  const item = itemOf(row);
  const change = { kind: row.kind, name: row.name, value };
  if (item === null) return change;
  return { ...change, attachment: attachmentOf(item.id, item.request, value) };
}

/** `name` is the first key of `value`, as in a stored text. */
function attachmentOf(id: string, request: unknown, value: object): string {
  const hash = keyHashOf(JSON.stringify(value));
  return JSON.stringify({ hostedGraphite: { id, request, hash } } satisfies Attachment);
}

type Items = ReadonlyMap<DefinitionKind, ReadonlyMap<string, Item>>;

const itemsByTable = new WeakMap<object, Items>();
const itemByRow = new WeakMap<DefinitionRow, Item | null>();

export function* itemsInSteps({ definitions }: State): Steps<Items> {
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
  const isOwn = own?.hash === keyHashOf(row.text);
  const item = isOwn ? { id: own.id, name: row.name, row, request: own.request } : null;
  itemByRow.set(row, item);
  return item;
}
