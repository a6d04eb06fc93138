/** Decodes the chunks of a journal file into records, and applies the rows of records to a state. */

import { INITIAL_STATE } from '#state/initial.ts';
import type { AlertingState } from '#state/state.ts';
import { changedTable, emptyTable, type Table } from '#state/store/table.ts';
import type { WaitingAlert } from '#views/sources/source.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Annex } from './annexes.ts';
import { visitItems, type EntryPosition, type ItemVisitor } from './chunks.ts';
import type { Chunk } from './files.ts';
import { patched, type Patch } from './patches.ts';
import type { EventBody } from './recorder.ts';
import type { RowBody } from './rows.ts';
import { JOURNAL_TABLES, tableOf, type JournalTable, type Section } from './sections.ts';

/** What one entry has done, as far as the loaded sections have it. The rows with which a file opens are a record too. */
export interface JournalRecord extends EntryPosition {
  readonly events: TimelineEvent[];
  /** The annexes of the events that have an annex. */
  annexes: Map<TimelineEvent, Annex> | null;
  readonly changes: (readonly [table: JournalTable, bodies: unknown[]])[];
}

interface OpenRecord extends JournalRecord {
  /** The position of each event in its entry. */
  readonly orders: number[];
}

/** Tests the JSON of a body before it is parsed. The items of a rejected body are skipped. */
export type BodyFilter = (section: Section, json: string) => boolean;

/** Yields the records of a file in order. It decodes one chunk at a time. */
export function* recordsIn(
  chunks: readonly Chunk[],
  isWanted: BodyFilter = () => true,
): Generator<JournalRecord> {
  let records = new Map<number, OpenRecord>();
  const recordAt = (index: number, at: number): OpenRecord => {
    let record = records.get(index);
    if (record === undefined)
      records.set(
        index,
        (record = { index, at, events: [], orders: [], annexes: null, changes: [] }),
      );
    return record;
  };
  for (const { reach, sections } of chunks) {
    for (const section of sections) {
      const { name } = section;
      if (name === 'counts' || name === 'labels') continue;
      const table = tableOf(name);
      const visit: ItemVisitor<EventBody> = (body, index, at, order, tickAt) => {
        const record = recordAt(index, at);
        if (table !== undefined) return addChange(record, table, body);
        addEvent(record, body, tickAt);
        record.orders.push(order);
      };
      visitItems(section, visit, (json) =>
        isWanted(name, json) ? (JSON.parse(json) as EventBody) : undefined,
      );
    }
    const decoded = records;
    records = new Map();
    for (const index of Float64Array.from(decoded.keys()).sort()) {
      const record = decoded.get(index) as OpenRecord;
      // The record of a large entry continues in the next chunk.
      if (index > reach.index) records.set(index, record);
      else yield inOrder(record);
    }
  }
}

export function addEvent(record: JournalRecord, [stored, annex]: EventBody, tickAt: number): void {
  const event = { ...stored };
  event.index = record.index;
  event.at += record.at;
  if ('tickAt' in event) event.tickAt = tickAt;
  record.events.push(event);
  if (annex !== undefined) (record.annexes ??= new Map()).set(event, annex);
}

export function addChange({ changes }: JournalRecord, table: JournalTable, body: unknown): void {
  const last = changes.at(-1);
  if (last?.[0] === table) last[1].push(body);
  else changes.push([table, [body]]);
}

function inOrder(record: OpenRecord): JournalRecord {
  const { events, orders } = record;
  if (orders.every((order, i) => i === 0 || order > (orders[i - 1] as number))) return record;
  const sorted = [...orders.keys()].sort((a, b) => (orders[a] as number) - (orders[b] as number));
  return { ...record, events: sorted.map((i) => events[i] as TimelineEvent) };
}

/** The state that records give. The tables that were not loaded are empty. */
export type JournalState = AlertingState & { readonly waiting: Table<WaitingAlert> };

export const EMPTY_STATE = Object.fromEntries(
  JOURNAL_TABLES.map((name) => [name, name === 'waiting' ? emptyTable() : INITIAL_STATE[name]]),
) as JournalState;

export function withChanges(state: JournalState, { changes }: JournalRecord): JournalState {
  if (changes.length === 0) return state;
  const changed: Record<JournalTable, unknown> = { ...state };
  for (const [name, bodies] of changes) {
    changed[name] =
      name === 'config' || name === 'facts' || name === 'reducers'
        ? (bodies as Patch[]).reduce(patched, changed[name])
        : changedTable(changed[name] as Table<unknown>, bodies as RowBody[]);
  }
  return changed as JournalState;
}

/** Returns a state that has only these tables of `state`. */
export function withOnly(state: JournalState, tables: readonly JournalTable[]): JournalState {
  const kept: Record<JournalTable, unknown> = { ...state };
  for (const name of JOURNAL_TABLES) if (!tables.includes(name)) kept[name] = EMPTY_STATE[name];
  return kept as JournalState;
}
