/**
 * Turns timeline events into the rows of the default table of `tocsin replay`, in order of time.
 *
 * A row waits in a bounded queue before it is printed, because later events can change it. A repetition is counted in
 * its first row, and the outcome of a notification takes the place of the row about its decision.
 */

import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { SOURCE_KINDS } from '#commands/config/kinds.ts';
import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import type { AlertingState } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import { isOnRoutes } from '../story/definitions.ts';
import type { EventFilter } from '../timeline/event-filter.ts';
import type { EventKind, TimelineEvent } from '../timeline/timeline-event.ts';
import type { TimelineSource } from '../timeline/timeline-source.ts';
import { Bursts } from './bursts.ts';
import { mutedTexts, rowTexts, type RowText } from './row-texts.ts';

export interface TableRow extends RowText {
  /** The first event that the row stands for. */
  readonly event: TimelineEvent;
  readonly index: number;
  readonly at: number;
  more: number;
  /** How many events the row stands for, and when the last of them happened. */
  times: number;
  until: number;
  /** True if the row is about a notification that had no outcome yet when the row left the queue. */
  lacksOutcome: boolean;
}

interface QueuedRow extends TableRow {
  /** The keys under which later events find the row. */
  readonly keys: string[];
  /** Whether a prompt outcome says all that the row says. */
  readonly isReplaceable: boolean;
  isReplaced: boolean;
}

export interface RowOptions {
  readonly run: TimelineSource;
  readonly filter: EventFilter | null;
  /** Returns whether an event passes the filter. `words` returns the words of its rows, which `--text` searches too. */
  readonly isShown: (event: TimelineEvent, words: () => string) => boolean;
}

/** A row leaves the queue once this many rows follow it, and the replay has advanced by `WAIT_MS`. */
const ROWS_MIN = 200;
const WAIT_MS = HOUR_MS;
/** In a storm, a row leaves early once this many rows follow it. Its repetitions then begin a new row. */
const ROWS_MAX = 20_000;
/** If the outcome of a notification takes longer than this, the row about its decision stays, and shows the delay. */
const PROMPT_MS = MINUTE_MS;

/** If more alerts than this are selected, their routes are not searched, and every change keeps its row. */
const ROUTED_ALERTS_MAX = 100;

const NOTHING_NEW = 'nothing new, repeat interval not elapsed';

/** Yields the rows of the events that pass the filter. `events` must be unfiltered, so that each outcome is seen. */
export async function* tableRows(
  events: AsyncIterable<TimelineEvent>,
  options: RowOptions,
): AsyncGenerator<TableRow> {
  const queue = new RowQueue(options);
  for await (const event of events) {
    // Rows leave first, so that a source may leave out hidden events without changing which repetitions are counted.
    for (const row of queue.release(event.at - WAIT_MS, ROWS_MIN)) yield row;
    queue.take(event);
  }
  yield* queue.release(Infinity, 0);
}

class RowQueue {
  readonly #options: RowOptions;
  readonly #rows: QueuedRow[] = [];
  readonly #byKey = new Map<string, QueuedRow>();
  readonly #bursts = new Bursts();

  constructor(options: RowOptions) {
    this.#options = options;
  }

  take(event: TimelineEvent): void {
    const id =
      (event.effectUnknown !== true && 'notification' in event && event.notification) || '';
    const earlier = this.#byKey.get(id);
    const isPlainAttempt = event.what === 'attempt' && !event.possibleDuplicate;
    if (isPlainAttempt && earlier !== undefined && !this.#isAskedFor('attempt')) return;
    const texts = this.#shownTexts(event);
    const isOutcome = event.what === 'outcome' || event.what === 'replaced';
    if (earlier !== undefined && (isOutcome || texts.length > 0)) {
      const isPrompt = event.at - earlier.at <= PROMPT_MS;
      earlier.isReplaced = earlier.isReplaceable && isPrompt && texts.length > 0;
      earlier.lacksOutcome = false;
      this.#byKey.delete(id);
    }
    for (const text of texts) {
      const isOpen = isPlainAttempt || text.what === 'notify' || text.what === 'accepted';
      this.#add(event, text, isOpen ? id : '');
    }
  }

  /** Returns the rows that leave the queue: the rows up to the time `at`, except for the newest `kept` rows. */
  release(at: number, kept: number): readonly TableRow[] {
    const rows = this.#rows;
    // A full queue releases many rows at once, because each release moves all remaining rows.
    let count = rows.length > ROWS_MAX ? ROWS_MIN : 0;
    if (count > 0) this.#bursts.clear();
    while (count < rows.length - kept && (rows[count]?.at ?? 0) <= at) count++;
    const released = rows.splice(0, count);
    for (const row of released)
      for (const key of row.keys) if (this.#byKey.get(key) === row) this.#byKey.delete(key);
    return released.filter(({ isReplaced }) => !isReplaced);
  }

  #isAskedFor(what: EventKind): boolean {
    return this.#options.filter?.what?.has(what) === true;
  }

  #shownTexts(event: TimelineEvent): readonly RowText[] {
    const { filter, isShown, run } = this.#options;
    if (filter === null && isUnrelated(event, run)) return [];
    const words = () => rowTexts(event, run).map((each) => `${each.subject} ${each.detail}`);
    if (!isShown(event, () => words().join('\n'))) return [];
    if (event.what === 'notify' && filter?.what && !this.#isAskedFor('withhold'))
      return rowTexts(event, run).filter(({ what }) => what === 'notify');
    const isRoutine = event.what === 'withhold' && event.reason === NOTHING_NEW;
    const isSearched = filter?.text && NOTHING_NEW.includes(filter.text.toLowerCase());
    const isHidden =
      isRoutine && !event.effectUnknown && !isSearched && !this.#isAskedFor('withhold');
    return isHidden ? mutedTexts(event, run) : rowTexts(event, run);
  }

  /** Adds a row, or counts the event in an earlier row. `id` names the notification whose outcome the row awaits. */
  #add(event: TimelineEvent, text: RowText, id: string): void {
    const { at, index } = event;
    const key = text.what === 'ping' && this.#isAskedFor('ping') ? '' : repeatKeyOf(event, text);
    const same = this.#byKey.get(key);
    // A page has one row for all its alerts, also if its record was committed twice.
    if (same !== undefined && event.what === 'lonePage') return;
    if (same !== undefined && 'bundle' in event) return void (same.more += text.more + 1);
    const isDelivery = event.what === 'outcome' && event.result === 'delivered';
    const isSame = same?.detail === text.detail && same.subject === text.subject;
    if (isSame && same.more === text.more && !isDelivery) {
      [same.times, same.until] = [same.times + 1, at];
      return;
    }
    const isWaiting = 'waitsUntil' in event;
    const row: QueuedRow = {
      event,
      index,
      at,
      ...text,
      times: 1,
      until: at,
      lacksOutcome: id !== '' && !isWaiting && text.what !== 'accepted',
      keys: [key, id].filter((each) => each !== ''),
      isReplaceable: !isWaiting && !this.#isAskedFor(text.what),
      isReplaced: false,
    };
    if (!this.#isAskedFor(text.what) && this.#bursts.count(event, row)) return;
    for (const each of row.keys) this.#byKey.set(each, row);
    // An event without an entry of its own, such as the end of a silence, can be older than the rows before it.
    const before = this.#rows.findLastIndex((each) => each.index < index || each.at <= at);
    this.#rows.splice(before + 1, 0, row);
  }
}

/** Returns whether the event changes no setting, or changes something that the routes of the selected alerts do not use. */
function isUnrelated(
  event: TimelineEvent,
  { alertFilter, state, stateBefore }: TimelineSource,
): boolean {
  if (alertFilter === null || state === null || stateBefore === null) return false;
  if (event.what === 'config') return event.changes?.length === 0;
  if (event.what === 'definition' && event.changes?.length === 0) return true;
  const changed = changedDefinitionOf(event);
  if (changed === null || alertFilter.size > ROUTED_ALERTS_MAX) return false;
  if (changed.kind === 'people' && hasOverride(stateBefore, changed.name)) return false;
  // The state before the change counts too, because the change may have taken an alert off a route.
  return ![stateBefore, state].some((each) =>
    [...alertFilter.alerts.values()].some((labels) => isOnRoutes(changed, labels, each)),
  );
}

/** Whether an override or an absence puts the person on call. No route shows that. */
function hasOverride({ overrides }: AlertingState, person: string): boolean {
  return [...entries(overrides)].some(([, { list }]) =>
    list.some((each) => peopleOfOverride(each).includes(person)),
  );
}

/** Returns the definition that an event changes, if routes can use that definition. An absence changes its person. */
function changedDefinitionOf(event: TimelineEvent): Parameters<typeof isOnRoutes>[0] | null {
  if (event.what === 'definition')
    return event.kind === 'teams' || SOURCE_KINDS.includes(event.kind) ? null : event;
  if (event.what !== 'override' && event.what !== 'cancel') return null;
  const { away, schedule } = event;
  return away === undefined
    ? { kind: 'schedules', name: schedule }
    : { kind: 'people', name: away };
}

/** Returns the key of the earlier row in which an event may be counted, or the empty string if it needs its own row. */
function repeatKeyOf(event: TimelineEvent, { detail, subject, what }: RowText): string {
  // A bundle is one message, however many notifications it carries.
  if ('bundle' in event) return `${what} ${event.bundle} ${event.index}`;
  if (event.what === 'lonePage') return `${what} ${event.node} ${event.id}`;
  if (event.what === 'intakeEvent') return `${what} ${subject} ${event.id}`;
  if (event.what === 'intakeRefusal') return `${what} ${subject}`;
  // An overdue heartbeat takes the key of its pings, so the next ping gets a new row.
  if (event.what === 'ping' || event.what === 'overdue') return `ping ${event.heartbeat}`;
  if (what === 'withhold' && 'muted' in event)
    return `${event.integration} ${event.group} ${detail}`;
  if (event.what === 'attempt' && !event.possibleDuplicate) return '';
  // A delivery takes the key of the failures before it, so later failures get a new row.
  const isRepeatable =
    event.what === 'attempt' || event.what === 'outcome' || event.what === 'replaced';
  return isRepeatable ? `${what} ${event.integration} ${event.group}` : '';
}
