/** Reads stretches of a range from the files of the journal. It loads only the sections that the question needs. */

import type { Labels } from '#commands/labels.ts';
import type { Alert } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import type { WaitingAlert } from '#views/sources/source.ts';
import type { Annex } from '../journal/annexes.ts';
import { bodiesOf, type EntryPosition } from '../journal/chunks.ts';
import {
  breachesLeftOutIn,
  extentOf,
  marksIn,
  type Extent,
  type SideOf,
} from '../journal/extent.ts';
import { loadChunks, type Chunk, type JournalFile } from '../journal/files.ts';
import { BreachStarts } from '../journal/left-out-breaches.ts';
import {
  EMPTY_STATE,
  recordsIn,
  withChanges,
  withOnly,
  type BodyFilter,
  type JournalRecord,
  type JournalState,
} from '../journal/records.ts';
import type { RowBody } from '../journal/rows.ts';
import {
  isThin,
  SAMPLE_MS,
  tableOf,
  type JournalTable,
  type Section,
} from '../journal/sections.ts';
import type { Stretch } from '../journal/stretches.ts';
import { isAfter, isBefore } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import { isInRange } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Cursor, EntryLookup } from './cursor.ts';
import { ALERT_SECTIONS, isTooThin, NOTIFICATION_SECTIONS, type Moment } from './question.ts';

/** Up to this many selected alerts are searched for in the JSON of an event, which is cheaper than parsing it. */
const SEARCHED_ALERTS_MAX = 16;
/** The number of records between two calls of `onProgress`. */
const PROGRESS_RECORDS = 1_024;

export class FromJournal implements EntryLookup {
  /** The time of the cluster's first entry, if a range without entries has met the first file; otherwise 0. */
  beganAt = 0;
  readonly #recording: Recording;
  readonly #cursor: Cursor;
  #moment = new JournalMoment(EMPTY_STATE);
  #before = this.#moment;
  #annexes: JournalRecord['annexes'] = null;
  /** The tables of `#moment` that are complete up to `index`. The next file need not load its own rows of these tables. */
  #loaded = { index: -1, tables: [] as readonly JournalTable[] };
  /** The selected alerts of the previous file. A late outcome can name an alert that is no longer in the state. */
  #selectedBefore: readonly string[] = [];
  readonly #selected = new WeakMap<JournalFile, readonly string[]>();
  /** Null until a file has left out breaches, and again after a stretch that the journal has not supplied. */
  #breachStarts: BreachStarts | null = null;

  constructor(recording: Recording, cursor: Cursor) {
    this.#recording = recording;
    this.#cursor = cursor;
  }

  labelsOf(key: string): Labels | undefined {
    const row = get(this.#moment.state.alerts, key) ?? get(this.#before.state.alerts, key);
    return row?.labels ?? this.#pagedAlerts().find((each) => each.fingerprint === key)?.labels;
  }

  annexOf(event: TimelineEvent): Annex | undefined {
    return this.#annexes?.get(event);
  }

  #pagedAlerts(): NonNullable<Annex['page']>['alerts'] {
    return [...(this.#annexes?.values() ?? [])].flatMap(({ page }) => page?.alerts ?? []);
  }

  /**
   * Returns the fingerprints of the alerts of a file that the alert filter matches, up to one more than
   * `SEARCHED_ALERTS_MAX`. Returns null if there is no filter, or if the file has no index.
   */
  async selectedIn(file: JournalFile): Promise<readonly string[] | null> {
    const { alertFilter, onProgress } = this.#cursor.question;
    if (alertFilter === null || isThin(file.detail)) return null;
    const known = this.#selected.get(file);
    if (known !== undefined) return known;
    onProgress(file.base.index);
    const found = new Set<string>();
    for (const { sections } of await loadChunks(file, (section) => section === 'labels')) {
      for (const json of sections.flatMap(bodiesOf)) {
        if (found.size > SEARCHED_ALERTS_MAX || !alertFilter.mayMatchJson(json)) continue;
        const [key, labels] = JSON.parse(json) as [string, Labels];
        if (alertFilter.matches(key, labels)) found.add(key);
      }
    }
    this.#selected.set(file, [...found]);
    return [...found];
  }

  /**
   * Loads a stretch, and returns its events. It rejects before anything has changed if the file is damaged. `isLast`
   * says that the range may end in this stretch.
   */
  async load(
    stretch: Stretch,
    file: JournalFile,
    isLast: boolean,
  ): Promise<Iterable<TimelineEvent>> {
    const { first, isLost, question, range } = this.#cursor;
    const { alertFilter, exact, isQuick, isTimeline, sections } = question;
    const own = await this.selectedIn(file);
    const selected = own && [...new Set([...this.#selectedBefore, ...own])];
    const isIdle = selected?.length === 0;
    const isAtEdge = first === null || isLast;
    // Without a selected alert, only reloads matter, and these only once an alert has a history.
    const isSkipped = isIdle && alertFilter?.size === 0 && !isLost && !isAtEdge && !isTimeline;
    const isStart = (first === null && question.isContinued !== true) || isLost;
    const startTables = isStart ? (question.startTables ?? []) : [];
    const tables = [...question.tables, ...startTables].filter((name) => {
      if (isSkipped) return false;
      if (isTimeline && name === 'overrides') return true;
      return (
        (!isTooThin(file, question) && (!isIdle || isLast)) ||
        name === 'config' ||
        name === 'reducers'
      );
    });
    const carried = (this.#loaded.index === file.base.index ? this.#loaded.tables : []).filter(
      (name) => tables.includes(name) && name !== 'waiting',
    );
    const hasExtent = exact === 'counts' || isAtEdge;
    const wantsBreaches = sections.has('events.breach');
    // A history begins with its group's first tick in the range, which is in the sample only by chance.
    const isAtStart = first === null || stretch.fromAt < first.at + SAMPLE_MS;
    const chunks = await loadChunks(file, (section: Section) => {
      const table = tableOf(section);
      if (table !== undefined)
        return tables.includes(table) && !(section.startsWith('base.') && carried.includes(table));
      if (section === 'labels') return isStart && tables.includes('notifications');
      if (section === 'counts') return hasExtent || wantsBreaches;
      if (isIdle && ALERT_SECTIONS.has(section)) return false;
      if (isSkipped && section !== 'events.gap' && section !== 'events.leader') return false;
      return sections.has(section === 'routine.withhold' && isAtStart ? 'routine.sample' : section);
    });
    const sideOf: SideOf = ({ at, index }) => {
      if (index < stretch.from || (range.from && isAfter(range.from, index, at))) return -1;
      return index > stretch.to || (range.to && isBefore(range.to, index, at)) ? 1 : 0;
    };
    const log = exact === undefined || isQuick === true ? null : this.#recording;
    const extent = hasExtent ? await extentOf(file, chunks, sideOf, log) : null;
    if (extent === null && file.base.at === 0) this.beganAt = marksIn(chunks)[0]?.at ?? 0;
    const leftOut = wantsBreaches ? breachesLeftOutIn(chunks, isAtEdge ? sideOf : null) : 0;
    this.#cursor.breachesLeftOut += leftOut;
    if (this.#loaded.index !== stretch.from - 1) this.#breachStarts = null;
    if (leftOut > 0 || (wantsBreaches && isThin(file.detail)))
      this.#breachStarts ??= new BreachStarts(stretch.fromAt);
    this.#moment = new JournalMoment(withOnly(this.#moment.state, carried));
    const searched = selected !== null && selected.length <= SEARCHED_ALERTS_MAX ? selected : null;
    // The states at the ends of a known part are examined as a whole, so they need all groups.
    const groups =
      searched === null || isAtEdge || isLost
        ? null
        : groupsOf(searched, this.#moment.state, chunks);
    const complete = tables.filter((name) => name !== 'groups' || groups === null);
    this.#loaded = { index: stretch.to, tables: complete };
    this.#selectedBefore = own ?? [];
    const ofSelected = searched === null ? undefined : bodyFilterFor(searched, groups);
    // Left-out breaches can be counted and restored only if all recorded breaches are seen.
    const mayNeedBreach = this.#breachStarts === null ? question.mayNeedBreach : undefined;
    const isWanted: BodyFilter = (section, json) =>
      section === 'events.breach' || section === 'events.recovered'
        ? mayNeedBreach?.(json) !== false
        : ofSelected?.(section, json) !== false;
    return this.#events({ stretch, file, chunks, sideOf, extent, isWanted });
  }

  *#events({ chunks, extent, file, isWanted, sideOf, stretch }: Loaded): Generator<TimelineEvent> {
    const cursor = this.#cursor;
    const { alertFilter, onProgress } = cursor.question;
    const isKnown = !isTooThin(file, cursor.question);
    [cursor.lookup, cursor.replay] = [this, null];
    if (cursor.first === null) cursor.firstLeader = file.leader;
    const records = recordsIn(chunks, isWanted);
    let next = records.next();
    for (; next.done !== true && sideOf(next.value) < 0; next = records.next()) {
      this.#apply(next.value);
      cursor.outages.take(next.value.events);
      for (const event of next.value.events)
        if (event.what === 'leader' && cursor.first === null) cursor.firstLeader = event.node;
    }
    if (isKnown) {
      this.#moment.removedAlerts = removedAlertsIn(this.#moment.state, chunks);
      cursor.moment = this.#moment;
      alertFilter?.begin(this.#moment.state, this.#moment.removedAlerts);
      yield* cursor.regain({ index: stretch.from - 1, at: stretch.fromAt });
    }
    if (extent !== null && (next.done === true || extent.first.index < next.value.index))
      this.#enter(emptyRecord(extent.first), isKnown);
    for (
      let count = 0;
      next.done !== true && next.value.index <= stretch.to;
      next = records.next()
    ) {
      const record = next.value;
      if (count++ % PROGRESS_RECORDS === 0) onProgress(record.index);
      // The first entry after the range may end an outage that began in the range.
      cursor.outages.take(record.events);
      const isBeyond = sideOf(record) > 0;
      if (!isBeyond) this.#enter(record, isKnown);
      for (const event of record.events) {
        // The end of a silence has its own time, which may be on the other side of a bound than its entry.
        if (!isInRange(cursor.range, event.index, event.at)) continue;
        if (alertFilter === null || alertFilter.includes(event)) yield event;
      }
      if (isBeyond) break;
    }
    if (extent !== null && extent.last.index > (cursor.last?.index ?? 0))
      this.#enter(emptyRecord(extent.last), isKnown);
    cursor.entries += extent?.counts[0] ?? 0;
    cursor.readings += extent?.counts[1] ?? 0;
    if (cursor.last?.index === file.reach.index) cursor.chain = file.reach.chain;
  }

  #apply(record: JournalRecord): void {
    this.#before = this.#moment;
    this.#annexes = record.annexes;
    for (const { at, index } of this.#breachStarts?.restore(record) ?? [])
      if (isInRange(this.#cursor.range, index, at)) this.#cursor.breachesLeftOut--;
    const state = withChanges(this.#moment.state, record);
    if (state !== this.#moment.state) this.#moment = new JournalMoment(state);
  }

  #enter(record: JournalRecord, isKnown: boolean): void {
    this.#apply(record);
    const { at, events, index } = record;
    const [before, after] = isKnown ? [this.#before, this.#moment] : [null, null];
    // A thin file may have the labels of an alert only in its pages.
    if (!isKnown)
      for (const { fingerprint, labels } of this.#pagedAlerts())
        this.#cursor.question.alertFilter?.select(labels, fingerprint);
    this.#cursor.chain = '';
    this.#cursor.enter({
      index,
      at,
      before,
      after,
      events,
      config: this.#moment.state.config?.command,
    });
  }
}

interface Loaded {
  readonly stretch: Stretch;
  readonly file: JournalFile;
  readonly chunks: readonly Chunk[];
  readonly sideOf: SideOf;
  readonly extent: Extent | null;
  readonly isWanted: BodyFilter;
}

class JournalMoment implements Moment {
  readonly state: JournalState;
  removedAlerts: readonly Labels[] = [];

  constructor(state: JournalState) {
    this.state = state;
  }

  *waiting(): Generator<WaitingAlert> {
    for (const [, alert] of entries(this.state.waiting)) yield alert;
  }
}

function emptyRecord({ at, index }: EntryPosition): JournalRecord {
  return { index, at, events: [], annexes: null, changes: [] };
}

/** Looks up {@link Moment.removedAlerts} in the index of a file. Returns no alerts if `chunks` lacks the index. */
function removedAlertsIn(state: JournalState, chunks: readonly Chunk[]): readonly Labels[] {
  const removed = new Set<string>();
  for (const [, { firing, resolved, status }] of entries(state.notifications)) {
    if (status !== 'owed' && status !== 'trying') continue;
    for (const key of [...firing, ...resolved]) if (!get(state.alerts, key)) removed.add(key);
  }
  if (removed.size === 0) return [];
  return chunks
    .flatMap(({ sections }) => sections.filter(({ name }) => name === 'labels'))
    .flatMap(bodiesOf)
    .map((json) => JSON.parse(json) as [string, Labels])
    .flatMap(([key, labels]) => (removed.has(key) ? [labels] : []));
}

/** Returns the keys of the groups in which the selected alerts are, in the state before a file or anywhere in that file. */
function groupsOf(
  selected: readonly string[],
  before: JournalState,
  chunks: readonly Chunk[],
): readonly string[] {
  const rows = chunks
    .flatMap(({ sections }) => sections.filter(({ name }) => tableOf(name) === 'alerts'))
    .flatMap(bodiesOf)
    .filter((json) => selected.some((key) => json.startsWith(`["${key}"`)))
    .map((json) => (JSON.parse(json) as RowBody<Alert>)[1]);
  const all = [...selected.map((key) => get(before.alerts, key)), ...rows];
  return [...new Set(all.flatMap((alert) => alert?.groups ?? []))];
}

/**
 * Skips the decisions and deliveries that are about none of the selected alerts. If `groups` is given, it also skips the
 * changes of all other groups, which are most of a file's text.
 */
function bodyFilterFor(selected: readonly string[], groups: readonly string[] | null): BodyFilter {
  const starts = groups?.map((key) => `[${JSON.stringify(key)},`);
  return (section, json) =>
    section === 'rows.groups'
      ? (starts?.some((start) => json.startsWith(start)) ?? true)
      : !NOTIFICATION_SECTIONS.has(section) || selected.some((key) => json.includes(key));
}
