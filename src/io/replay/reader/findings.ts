/** Sums up what a history reader has found out about the stored data, in the form that a replay gives. */

import type { Replay } from '../timeline/run.ts';
import type { HistoryReader } from './reader.ts';

/** The counts and the proof are only about the entries that were really folded. */
export interface Findings extends Pick<
  Replay,
  | 'alertFilter'
  | 'damages'
  | 'entriesInRange'
  | 'healed'
  | 'logFrom'
  | 'possiblyMatching'
  | 'resumedAt'
  | 'tail'
  | 'unknown'
  | 'unreadable'
> {
  readonly tally: Pick<Replay['tally'], 'entries' | 'lastIndex' | 'readings'>;
  readonly proof: Pick<Replay['proof'], 'compared' | 'differences' | 'matched'>;
  /** Present if the journal has supplied a part of the range. */
  readonly journal?: {
    readonly days: number;
    readonly lacksEnd: boolean;
    readonly breachesLeftOut: number;
  };
}

export function findingsOf(reader: HistoryReader): Findings {
  const { cursor, damagedFiles, filesRead, lacksEnd, recording, replays, unknown } = reader;
  const sum = (of: (replay: Replay) => number): number =>
    replays.reduce((total, each) => total + of(each), 0);
  const lost = damagedFiles.filter(({ from, to }) =>
    unknown.some((part) => part.from <= to && (part.to ?? Infinity) >= from),
  );
  const { first, last } = cursor;
  const healed = damagedFiles
    .filter((each) => !lost.includes(each))
    .filter(({ from, to }) => first && last && from <= last.index && to >= first.index)
    .map(({ problem }) => `${problem}; the log or another file has its entries`);
  const days = new Set(Array.from(filesRead, ({ day }) => day)).size;
  return {
    alertFilter: cursor.question.alertFilter,
    damages: [
      ...new Set(replays.flatMap(({ damages }) => damages)),
      ...lost.map(({ problem }) => problem),
    ],
    entriesInRange: days === 0 ? sum((each) => each.entriesInRange) : Number(first !== null),
    healed: new Set([...recording.healed, ...healed]),
    logFrom: recording.segments[0] ?? 1,
    possiblyMatching: sum((each) => each.possiblyMatching),
    resumedAt: replays.flatMap(({ resumedAt }) => resumedAt),
    tail: replays.at(-1)?.tail ?? null,
    unknown,
    unreadable: replays.flatMap(({ unreadable }) => unreadable),
    tally: {
      entries: sum(({ tally }) => tally.entries),
      readings: sum(({ tally }) => tally.readings),
      lastIndex: reader.lastRead.index,
    },
    proof: {
      compared: sum(({ proof }) => proof.compared),
      matched: sum(({ proof }) => proof.matched),
      differences: replays.flatMap(({ proof }) => proof.differences),
    },
    ...(days > 0 && { journal: { days, lacksEnd, breachesLeftOut: cursor.breachesLeftOut } }),
  };
}
