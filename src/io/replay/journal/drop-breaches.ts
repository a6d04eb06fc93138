/**
 * Copies a file of the journal without the breaches that began and ended in that file and never fired. Their events,
 * rows and labels are dropped, and the section `counts` says how many they were. The copy is an ordinary file of its
 * detail. A breach that reaches into another file stays, so that every recorded beginning keeps its end.
 */

import { fingerprint } from '#commands/labels.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import {
  bodiesOf,
  ChunkBuilder,
  visitItems,
  type EncodedItem,
  type StoredSection,
} from './chunks.ts';
import { CHUNK_BYTES_MAX } from './file-writer.ts';
import { closedForm, loadChunks, type Chunk, type ClosedForm, type JournalFile } from './files.ts';
import type { Section } from './sections.ts';
import type { Counts } from './writer.ts';

/** The sections that show what became of a breach. */
const FOLLOWED: ReadonlySet<Section> = new Set<Section>([
  ...(['events.breach', 'events.recovered', 'events.deferred', 'events.firing'] as const),
  ...(['base.waiting', 'rows.waiting', 'base.alerts', 'rows.alerts'] as const),
]);

/** One item of a followed section. To drop the item, set `dropped[position]`. */
interface Mention extends Pick<EncodedItem, 'index' | 'order' | 'section'> {
  /** The fingerprint of the item's alert. */
  readonly key: string;
  readonly removesRow: boolean;
  readonly dropped: Uint8Array;
  readonly position: number;
}

/** `run` runs long work in slices. Rejects as {@link loadChunks} does. */
export async function copyWithoutUnfiredBreaches(
  file: JournalFile,
  run: <Result>(task: Interruptible<Result>) => Promise<Result>,
): Promise<ClosedForm> {
  const chunks = await loadChunks(file, () => true);
  const breaches = new UnfiredBreaches();
  await run(breaches.find(chunks));
  // The chunks are joined, because most of their content is gone, and each has a header and compresses on its own.
  const parts: Buffer[] = [];
  let builder = new ChunkBuilder();
  for (const chunk of chunks) {
    await run(breaches.copyRest(chunk, builder));
    if (builder.bytes < CHUNK_BYTES_MAX && chunk !== chunks.at(-1)) continue;
    parts.push(await builder.encode(chunk.reach, true));
    builder = new ChunkBuilder();
  }
  return closedForm({ ...file, lacksUnfiredBreaches: true }, parts);
}

class UnfiredBreaches {
  /** For each followed section, a 1 at the position of each item that is dropped. */
  readonly #dropped = new Map<StoredSection, Uint8Array>();
  /** For each alert of a followed section, whether the index needs the alert's labels and has not got them yet. */
  readonly #needsLabels = new Map<string, boolean>();
  /** The alerts that have a row of `waiting` in the copy so far. */
  readonly #waiting = new Set<string>();
  /** The indexes at which the dropped breaches began, in order, and how many of them the copy has counted so far. */
  #beganIndexes: readonly number[] = [];
  #counted = 0;

  *find(chunks: readonly Chunk[]): Interruptible<void> {
    /** The items of each breach that has neither fired nor ended so far, by fingerprint. */
    const open = new Map<string, Mention[]>();
    const beganIndexes: number[] = [];
    for (const chunk of chunks) {
      for (const mention of yield* this.#mentionsIn(chunk)) {
        const { key, removesRow, section } = mention;
        const items = open.get(key);
        if (section === 'events.recovered' && items !== undefined) {
          for (const { dropped, position } of [...items, mention]) dropped[position] = 1;
          beganIndexes.push((items[0] as Mention).index);
          this.#needsLabels.set(key, this.#needsLabels.get(key) ?? false);
          open.delete(key);
        } else if (section === 'events.breach') {
          if (items !== undefined) this.#needsLabels.set(key, true);
          open.set(key, [mention]);
        } else if (section === 'rows.waiting' && !removesRow && items !== undefined) {
          items.push(mention);
        } else if (section !== 'rows.waiting' || !removesRow || items !== undefined) {
          // The alert has fired, was deferred, has lost its row by an edit, or was in breach before the file.
          this.#needsLabels.set(key, true);
          // A resolved alert keeps its row of `alerts` for a while, whatever becomes of its next breach.
          if (section !== 'rows.alerts') open.delete(key);
        }
        yield;
      }
    }
    for (const key of open.keys()) this.#needsLabels.set(key, true);
    this.#beganIndexes = yield* sortInterruptibly(beganIndexes, (a, b) => a - b);
  }

  /** Adds the items of a chunk that are not dropped to `builder`. Call it with each chunk, in order. */
  *copyRest({ sections }: Chunk, builder: ChunkBuilder): Interruptible<void> {
    for (const section of sections) {
      const dropped = this.#dropped.get(section);
      for (const [position, item] of itemsOf(section).entries()) {
        const json = this.#copyOf(item, dropped?.[position] === 1);
        if (json !== null) builder.add({ ...item, json });
        yield;
      }
    }
  }

  /** Returns the body that an item has in the copy, or null if the copy lacks the item. */
  #copyOf({ index, json, section }: EncodedItem, isDropped: boolean): string | null {
    if (section === 'counts') {
      while ((this.#beganIndexes[this.#counted] ?? Infinity) <= index) this.#counted++;
      const [entries, readings, leftOut = 0] = JSON.parse(json) as Counts;
      return JSON.stringify([entries, readings, leftOut + this.#counted] satisfies Counts);
    }
    if (section === 'labels') {
      if (this.#needsLabels.get(keyOf(json)) === false) return null;
      this.#needsLabels.set(keyOf(json), false);
    } else if (section === 'base.waiting' || section === 'rows.waiting') {
      const key = keyOf(json);
      // A dropped row may have replaced the row of an earlier breach that stays. That earlier row must still be removed.
      if (isDropped || isRemoval(json)) return this.#waiting.delete(key) ? `["${key}",null]` : null;
      this.#waiting.add(key);
    }
    return isDropped ? null : json;
  }

  /** Returns the items of the followed sections of a chunk, in the order in which they were recorded. */
  *#mentionsIn({ sections }: Chunk): Interruptible<readonly Mention[]> {
    const mentions: Mention[] = [];
    for (const stored of sections.filter(({ name }) => FOLLOWED.has(name))) {
      const items = itemsOf(stored);
      const dropped = new Uint8Array(items.length);
      this.#dropped.set(stored, dropped);
      for (const [position, { index, json, order, section }] of items.entries()) {
        const key = section.startsWith('events.') ? keyOfEvent(json) : keyOf(json);
        mentions.push({
          index,
          order,
          section,
          key,
          removesRow: isRemoval(json),
          dropped,
          position,
        });
        yield;
      }
    }
    return yield* sortInterruptibly(mentions, (a, b) => a.index - b.index || a.order - b.order);
  }
}

function itemsOf(stored: StoredSection): readonly EncodedItem[] {
  const { name: section } = stored;
  // The index of a file has no positions.
  if (section === 'labels')
    return bodiesOf(stored).map((json) => ({
      section,
      index: 0,
      at: 0,
      order: 0,
      tickAt: 0,
      json,
    }));
  const items: EncodedItem[] = [];
  visitItems<string>(
    stored,
    (json, index, at, order, tickAt) => items.push({ section, index, at, order, tickAt, json }),
    (json) => json,
  );
  return items;
}

/** Returns the fingerprint with which a row or a line of the index begins. */
function keyOf(json: string): string {
  return json.slice('["'.length, json.indexOf('",'));
}

function keyOfEvent(json: string): string {
  const [{ labels }] = JSON.parse(json) as [Extract<TimelineEvent, { what: 'breach' }>];
  return fingerprint(labels);
}

function isRemoval(json: string): boolean {
  return json.endsWith('",null]');
}
