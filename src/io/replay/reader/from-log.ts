/**
 * Reads a stretch of a range that the journal lacks, by folding the log. That is all of the range for an export, and for
 * a data directory of a release without a journal.
 */

import { readingsIn } from '#commands/command.ts';
import type { Labels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { waitingAlerts } from '#views/sources/registry.ts';
import { annexOf, type Annex } from '../journal/annexes.ts';
import type { Stretch } from '../journal/stretches.ts';
import type { Folded } from '../recording/fold.ts';
import { isBefore, type Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import type { Unknown } from '../recording/unknown.ts';
import { isInRange, Replay } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { gapEventOf, isUnknownPart } from '../timeline/unknown-events.ts';
import type { Cursor, EntryLookup } from './cursor.ts';
import type { Moment } from './question.ts';

/** How long a view waits for the fold of one stretch. The rest of the stretch is then reported as unknown. */
const QUICK_FOLD_MS = 3_000;

class OutOfTime extends Error {}

export function momentOf(state: State | null): Moment | null {
  return state && { state, whole: state, waiting: () => waitingAlerts(state) };
}

export class FromLog implements EntryLookup {
  readonly replay: Replay;
  /** The part of the stretch that was not read for lack of time; null if there is none. */
  rest: Stretch | null = null;
  readonly #cursor: Cursor;
  readonly #stretch: Stretch;
  readonly #range: Range;
  readonly #deadlineMs: number;
  #folded: Folded | null = null;
  /** Whether the replay has folded an entry after the range. It needs that entry to know that a time has passed. */
  #isBeyond = false;
  /** The event that ends the unknown part before the stretch, until it is yielded. */
  #regained: readonly TimelineEvent[] = [];

  constructor(recording: Recording, cursor: Cursor, stretch: Stretch) {
    const { alertFilter, isQuick, onProgress } = cursor.question;
    this.#cursor = cursor;
    this.#stretch = stretch;
    this.#range = narrowed(cursor.range, stretch);
    this.#deadlineMs = isQuick === true ? performance.now() + QUICK_FOLD_MS : Infinity;
    this.replay = new Replay(recording, {
      range: this.#range,
      alertFilter,
      onProgress,
      onEvents: (folded, events) => this.#take(folded, events),
      onStart: () => {
        if (this.replay.unknown.length > 0) cursor.restart();
      },
    });
  }

  labelsOf(key: string): Labels | undefined {
    return this.replay.labelsOf(key);
  }

  annexOf(event: TimelineEvent): Annex | undefined {
    const { after: state = null, before = null } = this.#folded ?? {};
    if (before === null || state === null) return undefined;
    const view = { state, seriesId: (name: string) => this.replay.seriesId(name) };
    return runToCompletion(annexOf(event, before, view));
  }

  async *events(): AsyncGenerator<TimelineEvent, void, undefined> {
    const cursor = this.#cursor;
    const stretch = this.#stretch;
    [cursor.lookup, cursor.replay] = [this, this.replay];
    let gaps = 0;
    try {
      for await (const event of this.replay.events()) {
        if (this.#regained.length > 0) yield* this.#takeRegained();
        this.#follow();
        const unknown = isUnknownPart(event) ? this.replay.unknown[gaps++] : undefined;
        if (unknown !== undefined) cursor.unknown.push(clipped(unknown, stretch));
        yield unknown === undefined ? event : gapEventOf(clipped(unknown, stretch));
      }
      yield* this.#takeRegained();
      this.#follow();
      cursor.isLost = cursor.moment === null || this.replay.tally.lastIndex < stretch.to;
      if (cursor.isLost) cursor.restart();
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      const { at = 0, index = 0 } = cursor.last ?? {};
      this.rest = index < stretch.from ? stretch : { ...stretch, from: index + 1, fromAt: at };
    }
  }

  #takeRegained(): readonly TimelineEvent[] {
    const events = this.#regained;
    this.#regained = [];
    return events;
  }

  #follow(): void {
    const { state } = this.replay;
    if (!this.#isBeyond && this.#cursor.moment?.state !== state)
      this.#cursor.moment = momentOf(state);
  }

  #take(folded: Folded, events: readonly TimelineEvent[]): void {
    const cursor = this.#cursor;
    const { to } = this.#range;
    const { at, commands } = folded.batch;
    const before = momentOf(folded.before);
    const after = momentOf(folded.after);
    const { index } = folded;
    this.#folded = folded;
    cursor.outages.take(events);
    if (to !== null && isBefore(to, index, at)) {
      if (!this.#isBeyond) cursor.moment = before;
      this.#isBeyond = true;
      return;
    }
    if (performance.now() > this.#deadlineMs) throw new OutOfTime();
    if (!isInRange(this.#range, index, at)) {
      const lead = commands.find((command) => command.kind === 'lead');
      if (cursor.first === null) cursor.firstLeader = lead?.node ?? cursor.firstLeader;
      return;
    }
    cursor.entries++;
    cursor.readings += readingsIn(commands);
    cursor.chain = this.replay.chain ?? '';
    const config =
      folded.after?.config?.command ?? commands.find((command) => command.kind === 'config');
    cursor.enter({ index, at, before, after, events, config });
    if (cursor.isLost) this.#regained = cursor.regain({ index: index - 1, at });
  }
}

/** Returns the part of a range that lies in a stretch. */
export function narrowed({ from, to }: Range, stretch: Stretch): Range {
  const beginsInside =
    stretch.from === 1 ||
    (from?.kind === 'time' ? from.at > stretch.fromAt : (from?.index ?? 0) > stretch.from);
  const endsInside =
    stretch.to === Infinity || (to !== null && isBefore(to, stretch.to, stretch.toAt));
  return {
    from: beginsInside ? from : { kind: 'index', index: stretch.from },
    to: endsInside ? to : { kind: 'index', index: stretch.to },
  };
}

/** Cuts an unknown part of the log down to a stretch, because the journal knows what lies around the stretch. */
function clipped(unknown: Unknown, { from, fromAt, to, toAt }: Stretch): Unknown {
  const { missingFrom, missingTo } = unknown;
  const start = from > 1 &&
    unknown.from < from && {
      ...({ from, fromAt, cause: 'entries missing', missingFrom: from } as const),
      missingTo: (missingTo ?? from) < from ? unknown.to : missingTo,
    };
  const cut = { ...unknown, ...start };
  if ((cut.to ?? Infinity) <= to) return cut;
  return { ...cut, to, toAt, missingTo: missingFrom && Math.min(cut.missingTo ?? to, to) };
}
