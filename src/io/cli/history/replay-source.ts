/** Chooses whether the log or the journal answers `tocsin replay`, and gives both sources the same form. */

import { counted, countedWithCommas } from '#base/lib/text/counted.ts';
import type { Findings } from '#replay/reader/findings.ts';
import {
  JournalTimeline,
  type LeftOut,
  type TimelineQuestion,
} from '#replay/reader/journal-timeline.ts';
import { Outages } from '#replay/reader/outages.ts';
import { stretchesIn } from '#replay/reader/plan.ts';
import { isLongFold, reachesBeyondLog } from '#replay/reader/sources.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { Unknown } from '#replay/recording/unknown.ts';
import { Replay } from '#replay/timeline/run.ts';
import type { TimelineSource } from '#replay/timeline/timeline-source.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import type { Summary } from './replay-print.ts';
import { summaryOf } from './replay-summary.ts';

/** `either` leaves the choice to the range: the log answers, unless it is slow or lacks a part of the range. */
export type WantedSource = 'log' | 'journal' | 'either';

export interface Source {
  readonly run: TimelineSource;
  /** The lines for stderr that go before the timeline. */
  readonly hints: readonly string[];
  /** Returns what the source has found out. Call it after the last event. */
  ending(tookMs: number): Ending;
}

/** Only `outages` has the times of the wall clock. */
interface Ending {
  readonly findings: Findings;
  readonly unknown: readonly Unknown[];
  readonly summary: Summary;
  /** The outage in which the range ends. The row of an outage stands at its end, so the timeline lacks that outage. */
  readonly outages: readonly Outage[];
  /** A sentence for each kind of events that the timeline lacks, although their time is known. */
  readonly missing: readonly string[];
  readonly notes: readonly string[];
}

const LONG_FOLD =
  'hint: this range has many readings, so the replay takes a while; --no-prove reads the timeline from the journal, which is much faster';
const JOURNAL_HAS_MORE =
  'hint: the journal has a part of this range that the log lacks; --no-prove reads the timeline from the journal';

export async function openSource(
  recording: Recording,
  wanted: WantedSource,
  question: TimelineQuestion,
): Promise<Source> {
  const { range } = question;
  if (wanted === 'journal' || (wanted === 'either' && reachesBeyondLog(recording, range)))
    return journalSource(recording, question);
  const isLong = await isLongFold(recording, range);
  if (wanted === 'either' && isLong) return journalSource(recording, question);
  return { ...logSource(recording, question), hints: isLong ? [LONG_FOLD] : [] };
}

function logSource(recording: Recording, question: TimelineQuestion): Source {
  const { alertFilter, onProgress, range } = question;
  const run = new Replay(recording, { range, alertFilter, onProgress });
  const ending = (tookMs: number): Ending => {
    const unknown = [...run.unknown, ...run.unrecorded];
    const outages = new Outages();
    if (run.leaderAfterRange !== null && range.to?.kind === 'time')
      outages.take([run.leaderAfterRange]);
    return {
      findings: run,
      unknown,
      summary: summaryOf(run, tookMs, unknown),
      outages: outages.within(range, recording.clock),
      missing: [],
      notes: isInJournal(recording, run.unknown, range) ? [JOURNAL_HAS_MORE] : [],
    };
  };
  return { run, hints: [], ending };
}

/** Whether the journal has some of the entries in the range that a replay has lacked. */
function isInJournal({ journal }: Recording, unknown: readonly Unknown[], range: Range): boolean {
  return stretchesIn({ files: journal?.files ?? [], lastIndex: Infinity }, range).some(
    ({ file, from, to }) =>
      file !== null && unknown.some((part) => to >= part.from && from <= (part.to ?? Infinity)),
  );
}

async function journalSource(recording: Recording, question: TimelineQuestion): Promise<Source> {
  const run = await JournalTimeline.open(recording, question);
  const ending = (tookMs: number): Ending => {
    const { counts, findings, leftOut } = run;
    const journal = findings.journal && { days: findings.journal.days, leftOut };
    return {
      findings,
      unknown: findings.unknown,
      summary: {
        ...summaryOf({ ...findings, tally: counts }, tookMs),
        ...(journal && { journal }),
      },
      outages: run.outagesAtEnd,
      missing: missingSentences(leftOut),
      notes: [],
    };
  };
  return { run, hints: [], ending };
}

function missingSentences({ breaches, daysWithoutRoutine: days }: LeftOut): readonly string[] {
  const kinds = [
    breaches > 0 &&
      `about ${countedWithCommas(breaches, 'breach', 'breaches')} of this range that never fired`,
    days.length > 0 &&
      `the successful pings, and the decisions that found nothing new, of ${days.length === 1 ? days[0] : `${counted(days.length, 'day')} from ${days[0]} to ${days.at(-1)}`}`,
  ];
  return kinds.flatMap((kind) =>
    kind === false
      ? []
      : `to save space, the journal has left out ${kind}; --prove shows them as long as the log has that time`,
  );
}
