/** Holds how far a history reader has come. The journal and the log take turns in advancing it. */

import type { Labels } from '#commands/labels.ts';
import type { Annex } from '../journal/annexes.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import type { Stretch } from '../journal/stretches.ts';
import type { Range } from '../recording/point.ts';
import { touches, unknownOf, type Unknown, type UnknownCause } from '../recording/unknown.ts';
import type { Replay } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import { gapEventOf } from '../timeline/unknown-events.ts';
import { Outages } from './outages.ts';
import type { HistoryEntry, Moment, Question } from './question.ts';

/** Answers what a tool asks about the entry whose events it is reading. */
export interface EntryLookup {
  /** Returns the labels of an alert that an event mentions, even if the entry has removed the alert. */
  labelsOf(fingerprint: string): Labels | undefined;
  annexOf(event: TimelineEvent): Annex | undefined;
}

export class Cursor {
  readonly question: Question;
  range: Range;
  /** The state after the last entry; null if it is unknown. */
  moment: Moment | null = null;
  lookup: EntryLookup | null = null;
  /** The replay that has computed `moment`; null if the journal has given it. */
  replay: Replay | null = null;
  /** The log's chain hash at the last entry, in hex; empty if it is unknown. */
  chain = '';
  /** The first and the last entry of the range so far. */
  first: EntryPosition | null = null;
  last: EntryPosition | null = null;
  /** The numbers of entries with commands and of readings in the range so far, if the question asks for counts. */
  entries = 0;
  readings = 0;
  /** About how many breaches the journal has left out in the range so far, if the question asks for breaches. */
  breachesLeftOut = 0;
  /** The leader before the range, if it has become known on the way. */
  firstLeader: string | null = null;
  readonly unknown: Unknown[] = [];
  readonly outages = new Outages();
  /** True from an unknown part until the state is known again. */
  isLost = false;
  #hasStarted = false;

  constructor(question: Question) {
    this.question = question;
    this.range = question.range;
  }

  enter(entry: HistoryEntry): void {
    if (!this.#hasStarted && entry.before !== null) this.question.onStart?.(entry.before, entry);
    this.#hasStarted = entry.before !== null;
    this.last = { index: entry.index, at: entry.at };
    this.first ??= this.last;
    this.moment = entry.after;
    this.question.onEntry?.(entry);
  }

  /** Notes that the next entry does not continue the last state. */
  restart(): void {
    this.#hasStarted = false;
  }

  /** Notes that the state is unknown in a stretch. Returns the event that says so, if the stretch overlaps the range. */
  lose(stretch: Stretch, cause: UnknownCause, range = this.range): readonly TimelineEvent[] {
    const unknown = unknownOf(stretch, cause);
    if (!touches(range, unknown)) return [];
    [this.moment, this.replay, this.isLost, this.chain] = [null, null, true, ''];
    this.restart();
    this.unknown.push(unknown);
    return [gapEventOf(unknown)];
  }

  /** Returns the event that ends an unknown part after the entry `last`, if the cursor is in such a part. */
  regain(last: EntryPosition): readonly TimelineEvent[] {
    if (!this.isLost || this.moment === null) return [];
    this.isLost = false;
    return [{ index: last.index, at: last.at, what: 'snapshot', root: '' }];
  }
}
