/**
 * One entry being folded: the frozen state before it, and the rows that it changes.
 *
 * Promise: reducers read plain rows, never drafts, and see what the entry has already written; all
 * writes become one Immer `produce` at the end; an entry that writes nothing returns the same state
 * object.
 */

import { produce, setAutoFreeze, type Draft } from 'immer';
import type { PushAlerts, RefreshAlerts } from '../commands/alerts.ts';
import type { Checks, Watchers } from './match/checks.ts';
import type { IdSet } from './store/id-set.ts';
import { LargeMap } from './store/large-map.ts';
import type { NameIndex } from './store/name-index.ts';
import { changedPagesInSteps, rowAt, rowsOf, type Pages } from './store/pages.ts';
import type { AppliedConfig, Facts } from './state.ts';
import type { Steps } from './store/steps.ts';
import { changedTableInSteps, entries, get, pagesOf, type Table } from './store/table.ts';
import { namesOf, type NameOf, type State } from './tables.ts';
import { changedTimersInSteps, type TimerChange, type Timers } from './store/timers.ts';
import type { Transition } from './transitions.ts';
import { visitRow } from './store/visited.ts';

type KeyedName = NameOf<'keyed'>;
type NumberedName = NameOf<'numbered'>;
export type TimersName = NameOf<'timers'>;
/** The draft of a state, in which only whole tables are replaced. */
type Writable = { -readonly [Name in keyof State]: State[Name] };

type KeyedRow<Name extends KeyedName> = State[Name] extends Table<infer Row> ? Row : never;
type NumberedRow<Name extends NumberedName> = State[Name] extends Pages<infer Row> ? Row : never;

const KEYED = namesOf('keyed');
const NUMBERED = namesOf('numbered');
const TIMERS = namesOf('timers');

/** Changes of timers that a long walk collects before they are made: some 3 MB, and several for each page. */
const TIMER_CHANGES_MAX = 32_768;

/**
 * The index of series names, which is derived from `state.series`, because every reading needs it.
 */
export interface SeriesIndex {
  readonly ids: NameIndex;
  readonly watchers: WeakMap<Checks, Watchers>;
  /** Series that certainly have no breach, no undecided check and no row of `newestPoints`, as nearly all. The set may lack some such series. */
  readonly withoutBreach: IdSet;
  /** Series that certainly have this read time already, with a bit for each: see `series/read-times.ts`. */
  readonly recorded: { readTime: number; bits: Int32Array };
}

/**
 * Whether states are frozen to their depth as they are made. Freezing detects a reducer that
 * changes a state, and takes as long as the fold; it is on by default and can be turned off for
 * speed.
 */
export function freezeStates(isOn: boolean): void {
  setAutoFreeze(isOn);
}

/** Tables to which the entry has not written have no writes. */
function hasRows(written: { readonly size: number } | undefined): boolean {
  return written !== undefined && written.size > 0;
}

export class Transaction {
  readonly base: State;
  readonly series: SeriesIndex;
  /** The log index of the entry. */
  readonly index: number;
  /** The time of the entry. */
  readonly at: number;
  readonly transitions: Transition[] = [];
  /** Rows that the entry has created, for the limits: the tables have their sizes only after it. */
  readonly added = { alerts: 0, groups: 0, calendarLinks: 0 };
  /** Keys of `instances` that are evaluated at the end of the entry, each with the reason. */
  readonly instancesToJudge = new Map<string, 'reading' | 'timer' | 'start'>();
  /** Ids of the series that have left a row of `instances` whose check has a `held`, by the key of that row. */
  readonly seriesLeft = new Map<string, Set<number>>();
  /** Keys of groups whose escalation may have lost its last open alert; they are reviewed at the end of the entry. */
  readonly escalationsToReview = new Set<string>();
  /** Alerts that somebody has acknowledged in this entry, and that had no acknowledgement before. */
  readonly answeredAlerts = new Set<string>();
  /** Schedules whose overrides this entry has changed. */
  readonly changedSchedules = new Set<string>();
  /** Whether an alert has resolved in this entry that had paused an escalation by inhibiting its alerts. */
  hasEndedInhibition = false;
  /** Alerts that have fired again, perhaps in groups of routes that they no longer take; they leave those at the end of the entry. */
  readonly alertsToMove = new Set<string>();
  /** For each successor that has ended, the replaced alerts that waited for it. */
  readonly endedSuccessors = new Map<string, readonly string[]>();
  /** Replaced alerts that may have lost their last successor; they are reviewed at the end of the entry. */
  readonly replacedToReview = new Set<string>();
  /** Replaced alerts that have got a successor; their escalations follow the successors at the end of the entry. */
  readonly linkedAlerts = new Set<string>();
  /** The alerts that have begun to fire during an edit, each with the number of its predecessors; null outside of an edit. */
  begunAlerts: LargeMap<string, number> | null = null;
  /** Whether an edit in this entry has replaced an alert. */
  hasReplacedAlerts = false;
  /** True during a reload, until it routes all alerts again: the groups still belong to the former routes. */
  isRegroupDue = false;
  /** If set, collects the push that each refresh was folded as. */
  expansions: Map<RefreshAlerts, PushAlerts> | null = null;
  /** Rows that the entry writes, by table; null removes a row. */
  readonly #keyed: { readonly [Name in KeyedName]?: LargeMap<string, KeyedRow<Name>> } = {};
  readonly #breaches: LargeMap<number, NumberedRow<'breaches'>> = new LargeMap();
  readonly #numbered: { readonly [Name in NumberedName]?: LargeMap<number, NumberedRow<Name>> } = {
    breaches: this.#breaches,
  };
  readonly #timers: { readonly [Name in TimersName]?: TimerChange[] } = {};
  /** The timers before these changes, once earlier ones of this entry are made. */
  readonly #changedTimers: { [Name in TimersName]?: Timers } = {};
  readonly #owned = new WeakSet<object>();
  #notifications = 0;
  #config: AppliedConfig | null;
  #facts: Facts;
  #reducers: State['reducers'];

  constructor(base: State, series: SeriesIndex, { index, at }: { index: number; at: number }) {
    this.base = base;
    this.series = series;
    this.index = index;
    this.at = at;
    this.#config = base.config;
    this.#facts = base.facts;
    this.#reducers = base.reducers;
  }

  get config(): AppliedConfig | null {
    return this.#config;
  }

  set config(config: AppliedConfig | null) {
    this.#config = config;
  }

  get facts(): Facts {
    return this.#facts;
  }

  set facts(facts: Facts) {
    this.#facts = facts;
  }

  get reducers(): State['reducers'] {
    return this.#reducers;
  }

  set reducers(reducers: State['reducers']) {
    this.#reducers = reducers;
  }

  get<Name extends KeyedName>(table: Name, key: string): KeyedRow<Name> | undefined {
    visitRow();
    const written = this.#writtenTo(table).get(key);
    if (written !== undefined) return written ?? undefined;
    return get(this.base[table] as Table<KeyedRow<Name>>, key);
  }

  /** False when there is certainly no row: cheaper than a look-up for each key. */
  mayHaveRows(table: KeyedName): boolean {
    return this.base[table].size > 0 || hasRows(this.#keyed[table]);
  }

  put<Name extends KeyedName>(table: Name, key: string, row: KeyedRow<Name>): void {
    this.#writtenTo(table).set(key, row);
  }

  /**
   * Changes a row by `recipe`, and returns the new row. Throws when there is none. The recipe takes
   * effect at once, on a draft of this row only, which must not be used afterwards.
   */
  update<Name extends KeyedName>(
    table: Name,
    key: string,
    recipe: (row: Draft<KeyedRow<Name>>) => void,
  ): KeyedRow<Name> {
    const before = this.get(table, key);
    if (before === undefined) throw new Error(`${table} has no row ${key} to update`);
    const after = produce(before, recipe);
    if (after !== before) this.put(table, key, after);
    return after;
  }

  remove(table: KeyedName, key: string): void {
    this.#writtenTo(table).set(key, null);
  }

  /** All rows of a table as of now; the caller may write while it walks them. */
  *entries<Name extends KeyedName>(
    table: Name,
  ): Generator<readonly [key: string, row: KeyedRow<Name>]> {
    for (const entry of this.walk(table)) if (entry !== undefined) yield entry;
  }

  /**
   * The same with undefined for each row that is passed over, for a walk that may follow many writes of its entry: it
   * can pause there too.
   */
  walk<Name extends KeyedName>(
    table: Name,
  ): Generator<readonly [key: string, row: KeyedRow<Name>] | undefined> {
    // oxlint-disable-next-line walks/in-steps -- who walks pauses
    return this.#writtenTo(table).over(entries(this.base[table] as Table<KeyedRow<Name>>));
  }

  /** The rows that `selects` takes as of now, in no fixed order. Where they are few it is much faster than a walk. */
  *selected<Name extends KeyedName>(
    table: Name,
    selects: (row: KeyedRow<Name>) => boolean,
  ): Steps<ReadonlyMap<string, KeyedRow<Name>>> {
    const found = new Map<string, KeyedRow<Name>>();
    for (const { keys, rows } of pagesOf(this.base[table] as Table<KeyedRow<Name>>)) {
      yield rows.forEach((row, i) => selects(row) && found.set(keys[i] as string, row));
    }
    for (const [key, row] of this.#writtenTo(table)) {
      yield;
      if (row !== null && selects(row)) found.set(key, row);
      else found.delete(key);
    }
    return found;
  }

  rowAt<Name extends NumberedName>(pages: Name, id: number): NumberedRow<Name> | undefined {
    const changed = this.#writtenIn(pages);
    if (changed.size > 0) {
      const written = changed.get(id);
      if (written !== undefined) return written ?? undefined;
    }
    return rowAt(this.base[pages] as Pages<NumberedRow<Name>>, id);
  }

  /** As `rowAt` for breaches, which every reading asks for: without a look-up by name. */
  breachesAt(id: number): NumberedRow<'breaches'> | undefined {
    const { withoutBreach } = this.series;
    if (withoutBreach.has(id)) return undefined;
    const written = this.#breaches.get(id);
    if (written !== undefined) return written ?? undefined;
    const row = rowAt(this.base.breaches, id);
    // Only the state before the entry adds to the set, which thus stays true if the fold is interrupted.
    if (row !== undefined) return row;
    const undecided = rowAt(this.base.undecided, id) ?? this.rowAt('undecided', id);
    const newest = rowAt(this.base.newestPoints, id) ?? this.rowAt('newestPoints', id);
    if (undecided === undefined && newest === undefined) withoutBreach.add(id);
    return undefined;
  }

  setRow<Name extends NumberedName>(pages: Name, id: number, row: NumberedRow<Name>): void {
    visitRow();
    if (pages === 'breaches' || pages === 'undecided' || pages === 'newestPoints') {
      this.series.withoutBreach.delete(id);
    }
    this.#writtenIn(pages).set(id, row);
  }

  removeRow(pages: NumberedName, id: number): void {
    this.#writtenIn(pages).set(id, null);
  }

  /** As {@link walk}, for pages. */
  rows<Name extends NumberedName>(
    pages: Name,
  ): Generator<readonly [id: number, row: NumberedRow<Name>] | undefined> {
    // oxlint-disable-next-line walks/in-steps -- who walks pauses
    return this.#writtenIn(pages).over(rowsOf(this.base[pages] as Pages<NumberedRow<Name>>));
  }

  /** As {@link rows}, but only those with these ids; all for null. */
  *rowsAmong<Name extends NumberedName>(
    pages: Name,
    ids: readonly number[] | null,
  ): Generator<readonly [id: number, row: NumberedRow<Name>] | undefined> {
    if (ids === null) return yield* this.rows(pages);
    for (const id of ids) {
      const row = this.rowAt(pages, id);
      yield row === undefined ? undefined : [id, row];
    }
  }

  /** The rows that this entry has written; null for a removed one. */
  writtenRows<Name extends NumberedName>(
    pages: Name,
  ): Iterable<readonly [id: number, row: NumberedRow<Name> | null]> {
    return this.#writtenIn(pages);
  }

  setTimer(timers: TimersName, key: string, at: number): void {
    this.#changesOf(timers).push({ key, at, set: true });
  }

  clearTimer(timers: TimersName, key: string, at: number): void {
    this.#changesOf(timers).push({ key, at, set: false });
  }

  /** Clears every timer whose key starts with `prefix`, those that this entry has set as well. */
  *clearTimersOf(timers: TimersName, prefix: string): Steps<void> {
    const all = yield* this.#makeChanges(timers);
    for (const directories of Object.values(all)) {
      for (const [key, at] of entries({ size: 0, directories })) {
        if (key.startsWith(prefix)) this.clearTimer(timers, key, at);
        yield* this.pauseAmong(timers);
      }
    }
  }

  /**
   * The pause of a walk that changes a timer for each row. It makes the changes when they are many, because a list of
   * millions takes more memory than the timers themselves.
   */
  *pauseAmong(timers: TimersName): Steps<void> {
    if ((this.#timers[timers]?.length ?? 0) >= TIMER_CHANGES_MAX) yield* this.#makeChanges(timers);
    yield;
  }

  /**
   * A writable copy of a list for this entry, made only once: an entry that adds a thousand
   * alerts to one group must not copy the group a thousand times.
   */
  own(list: readonly string[]): string[] {
    // If states are frozen, a recipe on the row has also frozen the copy.
    if (this.#owned.has(list) && !Object.isFrozen(list)) return list as string[];
    const copy = list.slice();
    this.#owned.add(copy);
    return copy;
  }

  /** An id that no other notification has. */
  newNotificationId(): string {
    return notificationId(this.index, this.#notifications++);
  }

  note(transition: Transition): void {
    this.transitions.push(transition);
  }

  /** The state after the entry; the state before it when nothing was written. */
  *finish(): Steps<State> {
    if (!this.#isDirty()) return this.base;
    // Whole tables are created outside of Immer, which would otherwise traverse them.
    const tables: Partial<Writable> = {};
    for (const name of KEYED) yield* this.#finishKeyed(tables, name);
    for (const name of NUMBERED) {
      if (hasRows(this.#numbered[name])) yield* this.#finishNumbered(tables, name);
    }
    for (const name of TIMERS) {
      if (this.#timers[name] !== undefined) tables[name] = yield* this.#makeChanges(name);
    }
    return produce(this.base, (draft) => {
      if (this.#config !== this.base.config) draft.config = this.#config as Draft<AppliedConfig>;
      if (this.#facts !== this.base.facts) draft.facts = this.#facts as Draft<Facts>;
      if (this.#reducers !== this.base.reducers) draft.reducers = this.#reducers;
      Object.assign(draft, tables);
    });
  }

  #isDirty(): boolean {
    return (
      this.#config !== this.base.config ||
      this.#facts !== this.base.facts ||
      this.#reducers !== this.base.reducers ||
      TIMERS.some((name) => this.#timers[name] !== undefined) ||
      KEYED.some((name) => hasRows(this.#keyed[name])) ||
      NUMBERED.some((name) => hasRows(this.#numbered[name]))
    );
  }

  #writtenTo<Name extends KeyedName>(table: Name): LargeMap<string, KeyedRow<Name>> {
    const all = this.#keyed as Record<KeyedName, LargeMap<string, KeyedRow<Name>> | undefined>;
    return (all[table] ??= new LargeMap());
  }

  #writtenIn<Name extends NumberedName>(pages: Name): LargeMap<number, NumberedRow<Name>> {
    const all = this.#numbered as Record<
      NumberedName,
      LargeMap<number, NumberedRow<Name>> | undefined
    >;
    return (all[pages] ??= new LargeMap());
  }

  #changesOf(timers: TimersName): TimerChange[] {
    return ((this.#timers as Record<TimersName, TimerChange[] | undefined>)[timers] ??= []);
  }

  /** The timers with all changes so far. */
  *#makeChanges(timers: TimersName): Steps<Timers> {
    const before = this.#changedTimers[timers] ?? this.base[timers];
    const after = yield* changedTimersInSteps(before, this.#changesOf(timers).splice(0));
    this.#changedTimers[timers] = after;
    return after;
  }

  *#finishKeyed<Name extends KeyedName>(tables: Partial<Writable>, name: Name): Steps<void> {
    const written = this.#keyed[name];
    if (written === undefined || written.size === 0) return;
    const before = this.base[name] as Table<KeyedRow<Name>>;
    const after: Table<KeyedRow<Name>> = yield* changedTableInSteps(before, written);
    (tables as Record<KeyedName, unknown>)[name] = after;
  }

  *#finishNumbered<Name extends NumberedName>(tables: Partial<Writable>, name: Name): Steps<void> {
    const written = this.#writtenIn(name);
    (tables as Record<NumberedName, unknown>)[name] = yield* changedPagesInSteps(
      this.base[name] as Pages<NumberedRow<Name>>,
      written,
    );
  }
}

/** The id of a notification: the log index of its decision, and how many that entry has made before it. */
export function notificationId(index: number, before: number): string {
  return `${index}.${before}`;
}
