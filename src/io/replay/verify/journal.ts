/**
 * Verifies the journal of a store: the checksums of all files, and their records against a replay of the log, as far as
 * the log reaches. Wording is not compared, because a later release may word the same event differently.
 */

import type { AlertingState, State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { marksIn } from '../journal/extent.ts';
import {
  damageOf,
  listJournal,
  loadChunks,
  type Chunk,
  type JournalFile,
} from '../journal/files.ts';
import { pendingEntryOf, Recorder, type EventBody, type Items } from '../journal/recorder.ts';
import {
  addChange,
  addEvent,
  EMPTY_STATE,
  recordsIn,
  withChanges,
  type JournalRecord,
} from '../journal/records.ts';
import { differingRow } from '../journal/rows.ts';
import {
  INCIDENT_EVENTS,
  isKept,
  isThin,
  KEYED_TABLES,
  tableOf,
  WHOLE_TABLES,
} from '../journal/sections.ts';
import { stretchesOf } from '../journal/stretches.ts';
import type { Folded } from '../recording/fold.ts';
import { earliestKnown } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';
import { Replay } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

export interface JournalReport {
  readonly files: number;
  /** The number of entries whose records were compared with a replay. */
  readonly comparedEntries: number;
  /** A sentence for each file that differs from the replay, about its first difference. */
  readonly differences: readonly string[];
  readonly damages: readonly string[];
}

/** The fields of events that hold sentences or rendered texts. */
const WORDING: ReadonlySet<string> = new Set(['annotations', 'changes', 'condition', 'why']);

/** Returns null if the store has no journal. */
export async function verifyJournal(
  recording: Recording,
  hasReplay: boolean,
  onProgress: (index: number) => void = () => undefined,
): Promise<JournalReport | null> {
  const { damaged, files } = await listJournal(recording.directories);
  if (files.length + damaged.length === 0) return null;
  const damages = damaged.map(({ problem }) => problem);
  const differences = [] as string[];
  const earliest = await earliestKnown(recording);
  const knownFrom = recording.segments[0] === 1 ? 1 : (earliest?.index ?? Infinity) + 1;
  const inUse = new Set(stretchesOf(files).map(({ file }) => file));
  let comparedEntries = 0;
  for (const file of files) {
    onProgress(file.base.index);
    const chunks = await loadChunks(file, () => true).catch((error: unknown) => {
      damages.push(...[damageOf(file.path, error)?.problem ?? []].flat());
    });
    const from = Math.max(knownFrom, file.base.index + 1);
    const to = file.reach.index;
    if (!hasReplay || chunks === undefined || from > to || !inUse.has(file)) continue;
    const comparison = new Comparison(file, chunks);
    const replay: Replay = new Replay(recording, {
      range: { from: { kind: 'index', index: from }, to: { kind: 'index', index: to } },
      alertFilter: null,
      hasEvents: false,
      onProgress,
      follower: {
        begin: ({ at }) => comparison.restart(at),
        entry: (folded) => comparison.take(folded, (name) => replay.seriesId(name)),
      },
    });
    for await (const _ of replay.events()) continue;
    const { chain } = file.reach;
    const isOtherLog = replay.tally.lastIndex === to && chain !== '' && replay.chain !== chain;
    const difference =
      comparison.difference ?? (isOtherLog ? `the chain hash at entry ${to}` : null);
    if (difference !== null) differences.push(`${file.path} and the log differ in ${difference}`);
    comparedEntries += comparison.entries;
  }
  return { files: files.length + damaged.length, comparedEntries, differences, damages };
}

/** Records the folded entries again, and compares the result with one file. */
class Comparison {
  /** Names the first difference; null if there is none. */
  difference: string | null = null;
  entries = 0;
  readonly #file: JournalFile;
  readonly #records: Generator<JournalRecord>;
  #next: JournalRecord | undefined;
  #recorder: Recorder | null = null;
  #lastAt = 0;
  #stored = EMPTY_STATE;
  #replayed = EMPTY_STATE;
  /** By index: how many breaches the file says that it has left out up to that entry. */
  readonly #counted: ReadonlyMap<number, number>;
  /** How many breaches the file lacks so far; null until the replay has reached one of the file's counts. */
  #leftOut: number | null = null;
  /**
   * Whether all alerts are still to be compared. The journal records a push that only refreshes an alert together with
   * the next entry that it records. So where the replay begins, the file may still have the alert from before that push.
   */
  #areAlertsUncompared = false;

  constructor(file: JournalFile, chunks: readonly Chunk[]) {
    this.#file = file;
    this.#records = recordsIn(chunks);
    const counted = marksIn(chunks).map(({ counts, index }) => [index, counts[2] ?? 0] as const);
    this.#counted = new Map([[file.base.index, 0], ...counted]);
    this.#next = this.#records.next().value as JournalRecord | undefined;
  }

  /** Notes that the replay continues from a snapshot with the time `at`. */
  restart(at: number): void {
    [this.#recorder, this.#lastAt] = [null, at];
  }

  take(folded: Folded, seriesId: (name: string) => number): void {
    const { after, batch, before, index } = folded;
    const { base, detail } = this.#file;
    if (index > base.index && before !== null && after !== null && this.difference === null) {
      const entry = pendingEntryOf({ ...folded, before, after }, seriesId);
      const recorder = (this.#recorder ??= this.#begin(before, index - 1));
      this.#compare(index, recorder.record(entry, detail), batch.at);
      if (entry.change !== null && this.#areAlertsUncompared) {
        this.#areAlertsUncompared = false;
        this.#compareTables(index, [EMPTY_STATE, EMPTY_STATE]);
      }
      this.entries++;
    }
    this.#lastAt = batch.at;
  }

  #begin(state: State, index: number): Recorder {
    const recorder = new Recorder();
    runToCompletion(recorder.begin(state, this.#lastAt));
    this.#replayed = withChanges(
      EMPTY_STATE,
      this.#recordOf(recorder.base(this.#file.detail), index, 0),
    );
    this.#storedUpTo(index);
    this.#leftOut = this.#counted.get(index) ?? null;
    this.#areAlertsUncompared = true;
    this.#compareTables(index, [EMPTY_STATE, EMPTY_STATE]);
    return recorder;
  }

  #compare(index: number, items: Items, at: number): void {
    const before = [this.#stored, this.#replayed] as const;
    const record = this.#recordOf(items, index, at);
    this.#replayed = withChanges(this.#replayed, record);
    const stored = this.#storedUpTo(index).map(factsOf);
    let matched = 0;
    for (const event of record.events) {
      if (isSameData(stored[matched], factsOf(event))) matched++;
      else if (!this.#mayLack(event)) this.difference ??= `the events of entry ${index}`;
      else if (event.what === 'breach' && this.#leftOut !== null) this.#leftOut++;
    }
    if (matched < stored.length) this.difference ??= `the events of entry ${index}`;
    const counted = isThin(this.#file.detail) ? undefined : this.#counted.get(index);
    if (counted !== undefined && counted !== (this.#leftOut ??= counted))
      this.difference ??= `the number of breaches up to entry ${index}`;
    this.#compareTables(index, before);
  }

  /** Whether the file may lack an event of the replay, although it has the detail for that event. */
  #mayLack({ what }: TimelineEvent): boolean {
    const { detail, hasIncidents } = this.#file;
    if (what === 'breach' || what === 'recovered') return true;
    return isThin(detail) && hasIncidents !== true && INCIDENT_EVENTS.includes(what);
  }

  #compareTables(index: number, before: readonly [AlertingState, AlertingState]): void {
    const stored = this.#stored;
    const replayed = this.#replayed;
    if (stored === before[0] && replayed === before[1]) return;
    for (const name of WHOLE_TABLES) {
      const hasChanged = stored[name] !== before[0][name] || replayed[name] !== before[1][name];
      if (hasChanged && !isSameData(withoutText(stored)[name], withoutText(replayed)[name]))
        this.difference ??= `the table ${name} after entry ${index}`;
    }
    for (const name of KEYED_TABLES) {
      if (name === 'alerts' && this.#areAlertsUncompared) continue;
      const key = differingRow(
        name,
        [before[0][name], stored[name]],
        [before[1][name], replayed[name]],
      );
      if (key !== null) this.difference ??= `the row ${key} of ${name} after entry ${index}`;
    }
  }

  /** Applies the file's records up to an entry, and returns their events. */
  #storedUpTo(index: number): readonly TimelineEvent[] {
    const events: TimelineEvent[][] = [];
    while (this.#next !== undefined && this.#next.index <= index) {
      this.#stored = withChanges(this.#stored, this.#next);
      events.push(this.#next.events);
      this.#next = this.#records.next().value as JournalRecord | undefined;
    }
    return events.flat();
  }

  /** Returns the record that the file would give for these items. */
  #recordOf(items: Items, index: number, at: number): JournalRecord {
    const record: JournalRecord = { index, at, events: [], annexes: null, changes: [] };
    for (const item of items) {
      if (!item || item.section === 'labels' || !isKept(item.section, this.#file.detail)) continue;
      const table = tableOf(item.section);
      const body = JSON.parse(JSON.stringify(item.body)) as unknown;
      if (table === undefined) addEvent(record, body as EventBody, item.tickAt ?? at);
      else addChange(record, table, body);
    }
    return record;
  }
}

function factsOf(event: TimelineEvent): object {
  return Object.fromEntries(Object.entries(event).filter(([name]) => !WORDING.has(name)));
}

/** Leaves out the redacted text of the file, because a later release may redact more. Its keyed hash stays. */
function withoutText({
  config,
  facts,
  reducers,
}: AlertingState): Pick<AlertingState, 'config' | 'facts' | 'reducers'> {
  return {
    facts,
    reducers,
    config: config && { ...config, command: { ...config.command, source: '' } },
  };
}
