/** Reads a range backwards, one stretch at a time, so that the newest events cost the same in a history of any age. */

import type { Outage } from '#service/api/common-schemas.ts';
import type { Recording } from '../recording/recording.ts';
import { detailText, type TimelineEvent } from '../timeline/timeline-event.ts';
import { isUnknownPart } from '../timeline/unknown-events.ts';
import { Amendments } from './amendments.ts';
import { narrowed } from './from-log.ts';
import { journalOf, lostByRestore, stretchesIn } from './plan.ts';
import type { Question } from './question.ts';
import { HistoryReader } from './reader.ts';

export interface Newest<Row> {
  /** The newest rows, newest first. */
  readonly rows: readonly Row[];
  /** Whether the range has older rows. */
  readonly more: boolean;
  /** Sentences about the unknown parts of the stretches that were read, oldest first. */
  readonly unknown: readonly string[];
  /** The outages in the stretches that were read, oldest first. */
  readonly outages: readonly Outage[];
  /** About how many breaches the journal has left out in the stretches that were read. */
  readonly breachesLeftOut: number;
  /** The index of the last entry of the range; 0 if the range has no entry. */
  readonly lastIndex: number;
}

/**
 * Returns up to `limit` rows. `rowOf` makes the row of an event, or returns undefined to leave the event out.
 *
 * Each stretch has its own reader. So if the journal left out a breach that began before midnight UTC and fired after
 * midnight, the rows may lack the start of that breach.
 */
export async function newestIn<Row>(
  recording: Recording,
  question: Question,
  limit: number,
  rowOf: (event: TimelineEvent, reader: HistoryReader) => Row | undefined,
): Promise<Newest<Row>> {
  const journal = question.journal ?? (await journalOf(recording, question.range.to));
  let rows = [] as readonly Row[];
  let lastIndex = 0;
  let breachesLeftOut = 0;
  const amendments = new Amendments(recording, journal, question.range);
  const unknown: string[][] = [];
  const outages: Outage[] = [];
  for (const stretch of stretchesIn(journal, question.range).toReversed()) {
    const range = narrowed(question.range, stretch);
    const alertFilter = question.alertFilter?.fresh() ?? null;
    const part = {
      ...question,
      journal,
      amendments,
      range,
      wholeRange: question.range,
      alertFilter,
    };
    const reader = new HistoryReader(recording, part);
    const isIdle = lastIndex > 0 && !(await reader.maySelectIn(stretch));
    if (isIdle && (await lostByRestore(stretch, journal.files)) === null) continue;
    // One row beyond the limit shows that there are more.
    const wanted = limit + 1 - rows.length;
    let own: Row[] = [];
    unknown.unshift([]);
    await reader.read((event) => {
      if (isUnknownPart(event)) unknown[0]?.push(detailText(event));
      const row = rowOf(event, reader);
      if (row !== undefined && own.push(row) >= 2 * wanted) own = own.slice(-wanted);
    });
    rows = rows.concat(own.slice(-wanted).reverse());
    breachesLeftOut += reader.cursor.breachesLeftOut;
    outages.unshift(...reader.outages);
    lastIndex ||= reader.lastRead.index;
    if (rows.length > limit) break;
  }
  const more = rows.length > limit;
  return {
    rows: rows.slice(0, limit),
    more,
    unknown: unknown.flat(),
    outages,
    breachesLeftOut,
    lastIndex,
  };
}
