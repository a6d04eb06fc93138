/**
 * Turns folded entries into the items of the journal: their events, and the rows that they change. It touches no file.
 *
 * The items depend only on the log, so every member records the same. Only the choice of the breaches that are left out
 * also depends on the allowance, and on the entry at which the recorder began.
 */

import { readingsIn } from '#commands/command.ts';
import { fingerprint } from '#commands/labels.ts';
import { STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import { BLOCKING_REASONS } from '#service/queries/why-not/blocker.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { StateView } from '#views/sources/source.ts';
import type { Folded } from '../recording/fold.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { Timeline } from '../timeline/timeline.ts';
import { annexOf, type Annex } from './annexes.ts';
import { BreachAllowance } from './breach-allowance.ts';
import { Masks } from './masks.ts';
import { patchBetween } from './patches.ts';
import { changedRows, isSameGroup } from './rows.ts';
import {
  isKept,
  KEYED_TABLES,
  SAMPLE_MS,
  WHOLE_TABLES,
  type Detail,
  type Item,
  type KeyedTable,
  type Section,
  type WholeTable,
} from './sections.ts';
import { WaitingRows, type LastEvents } from './waiting.ts';

/** A folded entry with commands that waits to be recorded. */
export interface PendingEntry {
  readonly index: number;
  readonly at: number;
  readonly readings: number;
  /** Null if the entry has changed nothing that the journal keeps. Such an entry holds no state in memory. */
  readonly change: Change | null;
}

interface Change extends Pick<Folded, 'term' | 'transitions'> {
  readonly before: State;
  readonly after: State;
  /** Returns the id of a series, or -1. It may answer from a later state. */
  readonly seriesId: (name: string) => number;
}

/** A change of any of these tables makes an entry worth recording, even if the entry has no event. */
const WATCHED = [
  ...KEYED_TABLES.filter((name) => name !== 'alerts'),
  ...(['config', 'reducers', 'secrets', 'labelSets'] as const),
];

/**
 * Entries that only refresh alerts are compared with the recorded rows once in this many entries. Until then, the
 * recorder keeps the former rows in memory.
 */
const REFRESHES_AT_ONCE = 64;

/** The most groups in which the recorder remembers the return of an alert. A full table is cleared. */
const JOINED_GROUPS_MAX = 10_000;

/** Extracts what the journal needs of a folded entry. It takes constant time, so it can run right after the fold. */
export function pendingEntryOf(
  folded: Folded & Pick<Change, 'before' | 'after'>,
  seriesId: Change['seriesId'],
): PendingEntry {
  const { after, batch, before, index, term, transitions } = folded;
  const hasChanged =
    transitions.length > 0 ||
    before.alerts.size !== after.alerts.size ||
    before.facts.room !== after.facts.room ||
    before.facts.forgotten !== after.facts.forgotten ||
    (before.alerts !== after.alerts && index % REFRESHES_AT_ONCE === 0) ||
    WATCHED.some((name) => before[name] !== after[name]);
  const change = hasChanged ? { term, before, after, transitions, seriesId } : null;
  return { index, at: batch.at, readings: readingsIn(batch.commands), change };
}

/** An event as a section holds it. Its `index` and `tickAt` are 0, and its `at` is relative to the time of its entry. */
export type EventBody = readonly [event: TimelineEvent, annex?: Annex];

type Tables = Pick<State, KeyedTable | WholeTable>;

/** Items, with undefined wherever other work may run. */
export type Items = Generator<Item | void, void>;

export class Recorder {
  readonly masks = new Masks();
  readonly #timeline = new Timeline();
  readonly #waiting = new WaitingRows();
  readonly #breaches = new BreachAllowance(this.#waiting);
  /** The tables as they were last recorded. */
  #tables: Tables = INITIAL_STATE;
  /** For each group, the index of the last entry in which one of its alerts has fired again. */
  readonly #joinedAt = new Map<string, number>();

  /** The number of breaches that have been counted in place of being recorded. */
  get breachesLeftOut(): number {
    return this.#breaches.leftOut;
  }

  /** Starts from the state after an entry with the time `at`. */
  *begin(state: State, at: number): Interruptible<void> {
    this.#timeline.begin(state, at);
    this.#tables = yield* this.#tablesOf(state);
    for (const _ of this.#waiting.scan(state)) yield;
  }

  /** Yields the items with which a file opens: all rows after the last recorded entry. */
  *base(detail: Detail): Items {
    yield* changesOf('base', INITIAL_STATE, this.#tables, detail);
    if (!isKept('labels', detail)) return;
    for (const body of this.#waiting.rows) yield { section: 'base.waiting', body };
    for (const rows of [entries(this.#tables.alerts), this.#waiting.rows]) {
      for (const [key, { labels }] of rows) yield { section: 'labels', body: [key, labels] };
    }
    // An unfinished notification can outlast its alerts, and its outcome will mention them.
    for (const [, { alerts }] of entries(this.#tables.notifications)) {
      for (const { fingerprint: key, labels } of alerts)
        yield get(this.#tables.alerts, key)
          ? undefined
          : { section: 'labels', body: [key, labels] };
    }
  }

  /**
   * Yields the items of the next entry. It may leave out items that a file of this detail does not keep. Without
   * `breachesPerHour`, it records every breach, even in a flood.
   */
  *record({ at, change, index }: PendingEntry, detail: Detail, breachesPerHour?: number): Items {
    if (change === null) {
      for (const event of this.#timeline.silenceEnds({ index, at }))
        yield itemOf('events.expired', event, at, undefined);
      return;
    }
    const { after, before } = change;
    const view = viewOf(after, change);
    const viewBefore = viewOf(before, change);
    const transitions =
      breachesPerHour === undefined
        ? change.transitions
        : yield* this.#breaches.select(change.transitions, viewBefore, at, breachesPerHour);
    const events = yield* this.#timeline.eventsInterruptibly(
      { index, at },
      { ...change, transitions },
    );
    const lastEvents: LastEvents = new Map();
    for (const event of events) {
      const annex = yield* annexOf(event, before, view);
      yield itemOf(annex?.page ? 'pages' : this.#sectionOf(event, change), event, at, annex);
      if (!('labels' in event)) continue;
      const key = 'fingerprint' in event ? event.fingerprint : fingerprint(event.labels);
      if (event.what !== 'lonePage') lastEvents.set(key, event);
      // An alert that ends is in the index already, from its beginning or from the rows with which the file opened.
      if (event.what !== 'resolved' && event.what !== 'recovered')
        yield { section: 'labels', body: [key, event.labels] };
    }
    for (const body of this.#waiting.follow(before, view, lastEvents))
      yield body && { section: 'rows.waiting', body };
    const recorded = this.#tables;
    this.#tables = yield* this.#tablesOf(after);
    yield* changesOf('rows', recorded, this.#tables, detail);
  }

  #sectionOf(event: TimelineEvent, { after, before }: Change): Section {
    if (event.what === 'ping' && event.signal !== 'fail') return 'routine.ping';
    // A new alert is news for its groups anyway. An alert that returns may be none.
    if (event.what === 'firing' && get(before.alerts, event.fingerprint) !== undefined) {
      if (this.#joinedAt.size >= JOINED_GROUPS_MAX) this.#joinedAt.clear();
      for (const key of get(after.alerts, event.fingerprint)?.groups ?? [])
        this.#joinedAt.set(key, event.index);
    }
    if (event.what !== 'withhold') return `events.${event.what}`;
    const old = get(before.groups, event.group);
    const group = get(after.groups, event.group);
    if (!old?.last || group === undefined || !isSameGroup(old, group)) return 'events.withhold';
    if (event.muted.length > 0 || BLOCKING_REASONS.has(event.reason)) return 'repeats';
    // A delivery may follow this tick without another decision, and its delay is split up to the last tick.
    if (event.reason === STILL_SENDING) return 'repeats';
    const changedAt = Math.max(
      this.#joinedAt.get(event.group) ?? 0,
      after.config?.index ?? 0,
      after.config?.command.config.defined?.index ?? 0,
    );
    const isNewPeriod = Math.floor(old.last.at / SAMPLE_MS) < Math.floor(event.at / SAMPLE_MS);
    return isNewPeriod || changedAt >= old.last.index ? 'routine.sample' : 'routine.withhold';
  }

  /** Returns only the kept tables, so that the recorder keeps no former version of the series in memory. */
  *#tablesOf(state: State): Interruptible<Tables> {
    const { acks, alerts, definitions, digests, failures, groups, notifications } = state;
    const { overrides, reducers, silences } = state;
    const { config, obstacles } = yield* this.masks.of(state);
    // The capacity for alerts is the only fact that readers need. The other facts change with healthy readings.
    const { room } = state.facts;
    const recorded = this.#tables.facts;
    const facts = room === undefined || room === recorded.room ? recorded : { ...recorded, room };
    return {
      config,
      facts,
      reducers,
      definitions,
      alerts,
      groups,
      notifications,
      acks,
      silences,
      overrides,
      failures,
      obstacles,
      digests,
    };
  }
}

function viewOf(state: State, { seriesId }: Change): StateView {
  return {
    state,
    seriesId(name) {
      const id = seriesId(name);
      return id >= 0 && rowAt(state.series, id) === name ? id : -1;
    },
  };
}

function* changesOf(part: 'base' | 'rows', before: Tables, after: Tables, detail: Detail): Items {
  for (const name of WHOLE_TABLES) {
    const body = yield* patchBetween(before[name], after[name]);
    if (body !== null) yield { section: `${part}.${name}`, body };
  }
  for (const name of KEYED_TABLES) {
    if (before[name] === after[name]) continue;
    const section = `${part}.${name}` as const;
    if (!isKept(section, detail)) continue;
    for (const body of changedRows(name, before[name], after[name]))
      yield body && { section, body };
  }
}

function itemOf(
  section: Section,
  event: TimelineEvent,
  entryAt: number,
  annex: Annex | undefined,
): Item {
  const stored = { ...event, index: 0, at: event.at - entryAt };
  const body: EventBody = annex === undefined ? [stored] : [stored, annex];
  if (!('tickAt' in stored)) return { section, body };
  const { tickAt } = stored;
  stored.tickAt = 0;
  return { section, body, tickAt };
}
