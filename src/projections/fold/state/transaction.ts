/**
 * A transaction collects the writes of one entry on top of the immutable state before that entry.
 *
 * Reducers read plain rows, never Immer drafts, and see what the entry has already written. All writes are applied with
 * one Immer `produce` at the end. An entry that writes nothing returns the same state object.
 */

import { produce, setAutoFreeze, type Draft } from 'immer';
import type { PushAlerts, RefreshAlerts } from '#commands/input/alerts.ts';
import type { ForgottenBy } from '#commands/input/series.ts';
import { offTickAt, offTickTimer } from './off-ticks.ts';
import type { SeriesIndex } from './series-index.ts';
import type { AppliedConfig, Facts } from './state.ts';
import type { Interruptible } from './store/interruptible.ts';
import { LargeMap } from './store/large-map.ts';
import { changedPagesInterruptibly, rowAt, rowsOf, type PagedTable } from './store/paged-table.ts';
import { changedTableInterruptibly, entries, get, pagesOf, type Table } from './store/table.ts';
import { changedTimersInterruptibly, type TimerChange, type Timers } from './store/timers.ts';
import { visitRow } from './store/visited.ts';
import { namesOf, type NameOf, type State } from './tables.ts';
import type { HandBack } from './tables/alerts.ts';
import type { Transition } from './transitions.ts';

type KeyedName = NameOf<'keyed'>;
type NumberedName = NameOf<'numbered'>;
export type TimersName = NameOf<'timers'>;
/** A state whose tables can be replaced, but not modified. */
type Writable = { -readonly [Name in keyof State]: State[Name] };

type KeyedRow<Name extends KeyedName> = State[Name] extends Table<infer Row> ? Row : never;
type NumberedRow<Name extends NumberedName> =
  State[Name] extends PagedTable<infer Row> ? Row : never;

const KEYED = namesOf('keyed');
const NUMBERED = namesOf('numbered');
const TIMERS = namesOf('timers');

/**
 * A long scan buffers up to this many timer changes before they are applied. That is about 3 MB, and enough to apply
 * several changes to each page at once.
 */
const TIMER_CHANGES_MAX = 32_768;

/** The number of groups whose timers are compared before yielding to the event loop. */
const GROUPS_PER_YIELD = 1_024;

let isFreezing = true;

/**
 * Turns deep freezing of new states on or off. Freezing catches a reducer that mutates a state, but takes as long as
 * the fold itself, and no window can then change in place. It is on by default.
 */
export function freezeStates(isOn: boolean): void {
  isFreezing = isOn;
  setAutoFreeze(isOn);
}

export function areStatesFrozen(): boolean {
  return isFreezing;
}

/** Whether the entry has written to a table. `written` is undefined if the entry has not touched the table. */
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
  /**
   * The number of rows that this entry has created. Limit checks need these counts, because the sizes of tables are
   * updated only when the entry finishes.
   */
  readonly added = { alerts: 0, groups: 0, calendarLinks: 0, accounts: 0, tokens: 0 };
  /**
   * The keys of the rows of `instances` to evaluate at the end of the entry, each with what triggered the evaluation.
   */
  readonly instancesToEvaluate = new Map<string, 'reading' | 'timer' | 'start'>();
  /** The same for checks with a single pattern. Each item is `CHECK:SERIES`, with the ids of both. */
  readonly tracksToEvaluate = new Set<string>();
  /**
   * For each key in `instances` whose check uses `held()`, the ids of the series that have left the instance in this
   * entry.
   */
  readonly seriesLeft = new Map<string, Set<number>>();
  /**
   * The keys of the groups whose escalation may have lost its last open alert. They are reviewed at the end of the
   * entry.
   */
  readonly escalationsToReview = new Set<string>();
  /** The fingerprints of the alerts that were newly acknowledged in this entry. */
  readonly acknowledgedAlerts = new Set<string>();
  /** The alerts that a person escalated during a dip and that fired again in this entry, by fingerprint. */
  readonly escalatedReturns = new Map<string, HandBack>();
  /** The names of the schedules whose overrides or definitions this entry has changed. */
  readonly changedSchedules = new Set<string>();
  /** The names of the escalation policies that this entry has changed through the API. */
  readonly changedPolicies = new Set<string>();
  /** While a command forgets series by hand, the person who has asked for that. Otherwise null. */
  forgottenBy: ForgottenBy | null = null;
  /** Whether this entry has resolved an alert whose inhibition had paused an escalation. */
  hasEndedInhibition = false;
  /** Whether this entry has created or changed a silence. */
  hasSetSilence = false;
  /** Whether this entry may have freed an integration of an obstacle, so that refused pages may get through. */
  hasEndedObstacle = false;
  /**
   * The fingerprints of alerts that have fired again, and may still be in groups of routes that no longer match them.
   * They leave those groups at the end of the entry.
   */
  readonly alertsToMove = new Set<string>();
  /**
   * Maps each successor that has resolved in this entry to the replaced alerts that were waiting for its resolution.
   */
  readonly endedSuccessors = new Map<string, readonly string[]>();
  /**
   * The fingerprints of replaced alerts that may have lost their last successor. They are reviewed at the end of the
   * entry.
   */
  readonly replacedToReview = new Set<string>();
  /**
   * The fingerprints of replaced alerts that have gained a successor. Their escalations move to the successors at the
   * end of the entry.
   */
  readonly linkedAlerts = new Set<string>();
  /**
   * While an edit of the configuration is folded, maps each alert that has begun to fire to the number of alerts that
   * it replaces. Null at other times.
   */
  begunAlerts: LargeMap<string, number> | null = null;
  /** Whether an edit in this entry has replaced an alert. */
  hasReplacedAlerts = false;
  /** True during a reload until all alerts are routed again. Until then, the groups still belong to the old routes. */
  isRegroupDue = false;
  /** If not null, collects the full push that each `refresh` command stood for. */
  expansions: Map<RefreshAlerts, PushAlerts> | null = null;
  /** The rows that the entry has written, by table. A null row marks a removal. */
  readonly #keyed: { readonly [Name in KeyedName]?: LargeMap<string, KeyedRow<Name>> } = {};
  readonly #breaches: LargeMap<number, NumberedRow<'breaches'>> = new LargeMap();
  readonly #numbered: { readonly [Name in NumberedName]?: LargeMap<number, NumberedRow<Name>> } = {
    breaches: this.#breaches,
  };
  readonly #timers: { readonly [Name in TimersName]?: TimerChange[] } = {};
  /**
   * Each timer table with the changes that this entry has already applied. The changes in `#timers` are still to be
   * applied on top.
   */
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
    this.series.owned.clear();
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
    this.series.owned.clear();
    this.#reducers = reducers;
  }

  get<Name extends KeyedName>(table: Name, key: string): KeyedRow<Name> | undefined {
    visitRow();
    const written = this.#writtenTo(table).get(key);
    if (written !== undefined) return written ?? undefined;
    return get(this.base[table] as Table<KeyedRow<Name>>, key);
  }

  /** Returns false if the table is certainly empty. Checking this once is cheaper than looking up each key. */
  mayHaveRows(table: KeyedName): boolean {
    return this.base[table].size > 0 || hasRows(this.#keyed[table]);
  }

  /**
   * Writes a row directly, without a recipe. Use it for a new row, on a hot path where the draft of `update` is too
   * slow, and for the copy that a shared `with…` function returns.
   */
  put<Name extends KeyedName>(table: Name, key: string, row: KeyedRow<Name>): void {
    this.#writtenTo(table).set(key, row);
  }

  /**
   * Changes a row with an Immer recipe, and returns the new row. Throws if the row does not exist. The recipe runs at
   * once on a draft of this one row; do not keep the draft. A recipe that changes nothing writes nothing.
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

  /**
   * Iterates over all rows of a table, including this entry's writes so far. The caller may write to the table while
   * iterating.
   */
  *entries<Name extends KeyedName>(
    table: Name,
  ): Generator<readonly [key: string, row: KeyedRow<Name>]> {
    for (const entry of this.walk(table)) if (entry !== undefined) yield entry;
  }

  /**
   * Like `entries`, but also yields undefined for each row that is skipped. After many writes in the same entry there
   * can be long runs of skipped rows, and this lets the caller yield to the event loop during them.
   */
  walk<Name extends KeyedName>(
    table: Name,
  ): Generator<readonly [key: string, row: KeyedRow<Name>] | undefined> {
    // oxlint-disable-next-line walks/interruptible -- the iterator is lazy, so the caller can yield between rows
    return this.#writtenTo(table).over(entries(this.base[table] as Table<KeyedRow<Name>>));
  }

  /**
   * Returns the current rows for which `selects` is true, in no particular order. If few rows match, this is much
   * faster than `entries`.
   */
  *selected<Name extends KeyedName>(
    table: Name,
    selects: (row: KeyedRow<Name>) => boolean,
  ): Interruptible<ReadonlyMap<string, KeyedRow<Name>>> {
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
    return rowAt(this.base[pages] as PagedTable<NumberedRow<Name>>, id);
  }

  /**
   * Like `rowAt('breaches', id)`, but faster, because every reading calls it. It avoids looking up the table by name.
   */
  breachesAt(id: number): NumberedRow<'breaches'> | undefined {
    const { withoutBreach } = this.series;
    if (withoutBreach.has(id)) return undefined;
    const written = this.#breaches.get(id);
    if (written !== undefined) return written ?? undefined;
    const row = rowAt(this.base.breaches, id);
    // Add a series to `withoutBreach` only if it has no rows in the state before the entry either. Then the set stays
    // correct if the fold is abandoned.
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
    } else if (pages === 'tracks') this.series.owned.delete(id);
    this.#writtenIn(pages).set(id, row);
  }

  removeRow(pages: NumberedName, id: number): void {
    if (pages === 'tracks') this.series.owned.delete(id);
    this.#writtenIn(pages).set(id, null);
  }

  /** Like {@link walk}, for a table with numbered rows. */
  rows<Name extends NumberedName>(
    pages: Name,
  ): Generator<readonly [id: number, row: NumberedRow<Name>] | undefined> {
    // oxlint-disable-next-line walks/interruptible -- the iterator is lazy, so the caller can yield between rows
    return this.#writtenIn(pages).over(rowsOf(this.base[pages] as PagedTable<NumberedRow<Name>>));
  }

  /** Like {@link rows}, but only for the given ids. If `ids` is null, yields all rows. */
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

  /** Returns the rows of a numbered table that this entry has written. A null row marks a removal. */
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

  /** Clears every timer whose key starts with `prefix`, including timers that this entry has set. */
  *clearTimersOf(timers: TimersName, prefix: string): Interruptible<void> {
    const all = yield* this.#makeChanges(timers);
    for (const directories of Object.values(all)) {
      for (const [key, at] of entries({ size: 0, directories })) {
        if (key.startsWith(prefix)) this.clearTimer(timers, key, at);
        yield* this.yieldWithTimers(timers);
      }
    }
  }

  /**
   * Yields to the event loop in a scan that changes a timer for each row. If many timer changes are buffered, it
   * applies them first, because millions of buffered changes would take more memory than the timers themselves.
   */
  *yieldWithTimers(timers: TimersName): Interruptible<void> {
    if ((this.#timers[timers]?.length ?? 0) >= TIMER_CHANGES_MAX) yield* this.#makeChanges(timers);
    yield;
  }

  /**
   * Returns a copy of `list` that this entry may mutate, or `list` itself if it already is such a copy. So an entry
   * that adds a thousand alerts to one group copies the group's list only once.
   */
  own(list: readonly string[]): string[] {
    // If freezing is on, an `update` of the row may have frozen the copy. It must then be copied again.
    if (this.#owned.has(list) && !Object.isFrozen(list)) return list as string[];
    const copy = list.slice();
    this.#owned.add(copy);
    return copy;
  }

  /** Returns a new, unique notification id. */
  newNotificationId(): string {
    return notificationId(this.index, this.#notifications++);
  }

  note(transition: Transition): void {
    this.transitions.push(transition);
  }

  /** Applies all writes and returns the new state. Returns the previous state object if nothing was written. */
  *finish(): Interruptible<State> {
    if (!this.#isDirty()) return this.base;
    // Build the new tables outside of Immer, which would otherwise traverse every row.
    const tables: Partial<Writable> = {};
    for (const name of KEYED) {
      if (hasRows(this.#keyed[name])) yield* this.#finishKeyed(tables, name);
    }
    for (const name of NUMBERED) {
      if (hasRows(this.#numbered[name])) yield* this.#finishNumbered(tables, name);
    }
    if (hasRows(this.#keyed.groups)) yield* this.#moveTimersOfGroups();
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

  /**
   * Moves the tick timer and the off-tick timer of each group that the entry has written or removed. Both times follow
   * from the group's row, so reducers only write the row.
   */
  *#moveTimersOfGroups(): Interruptible<void> {
    let count = 0;
    for (const [key, after] of this.#writtenTo('groups')) {
      if (++count % GROUPS_PER_YIELD === 0) yield* this.yieldWithTimers('flushTimers');
      const before = get(this.base.groups, key);
      if (before?.nextFlush !== after?.nextFlush) {
        if (before !== undefined) this.clearTimer('flushTimers', key, before.nextFlush);
        if (after !== null) this.setTimer('flushTimers', key, after.nextFlush);
      }
      const from = offTickAt(before);
      const to = offTickAt(after ?? undefined);
      if (from !== to) {
        if (from !== 0) this.clearTimer('flushTimers', offTickTimer(key), from);
        if (to !== 0) this.setTimer('flushTimers', offTickTimer(key), to);
      }
    }
  }

  /** Applies the buffered changes to a timer table, and returns the updated table. */
  *#makeChanges(timers: TimersName): Interruptible<Timers> {
    const before = this.#changedTimers[timers] ?? this.base[timers];
    const after = yield* changedTimersInterruptibly(before, this.#changesOf(timers).splice(0));
    this.#changedTimers[timers] = after;
    return after;
  }

  *#finishKeyed<Name extends KeyedName>(
    tables: Partial<Writable>,
    name: Name,
  ): Interruptible<void> {
    const written = this.#keyed[name];
    if (written === undefined) return;
    const before = this.base[name] as Table<KeyedRow<Name>>;
    const after: Table<KeyedRow<Name>> = yield* changedTableInterruptibly(before, written);
    (tables as Record<KeyedName, unknown>)[name] = after;
  }

  *#finishNumbered<Name extends NumberedName>(
    tables: Partial<Writable>,
    name: Name,
  ): Interruptible<void> {
    const written = this.#writtenIn(name);
    (tables as Record<NumberedName, unknown>)[name] = yield* changedPagesInterruptibly(
      this.base[name] as PagedTable<NumberedRow<Name>>,
      written,
    );
  }
}

/**
 * Returns the id of a notification. It consists of the log index of its decision, and the number of notifications that
 * the same entry created before it.
 */
export function notificationId(index: number, before: number): string {
  return `${index}.${before}`;
}
