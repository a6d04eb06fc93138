/** Reads the firings of a what-if's range from the journal, and checks that a fold with fewer readings reproduces them. */

import { labelValue } from '#commands/labels.ts';
import { sectionsOf } from '../../reader/question.ts';
import { HistoryReader } from '../../reader/reader.ts';
import type { Folded } from '../../recording/fold.ts';
import type { Recording } from '../../recording/recording.ts';
import type { Survey } from './survey.ts';

/** This limit bounds the memory. With more events, the what-if folds all series. */
const EVENTS_MAX = 500_000;

export interface Firings {
  /** Each firing and each deferral on a series. Its breach began `lastedMs` before the entry `index`. */
  readonly breaches: readonly RecordedBreach[];
  /** For each entry that has fired or resolved an alert on a series: the results of {@link textOf}. */
  readonly texts: ReadonlyMap<number, readonly string[]>;
}

interface RecordedBreach {
  readonly series: string;
  readonly check: string;
  readonly index: number;
  readonly lastedMs: number;
}

/** Folds the log where the journal is missing or thin. Returns null if a part of the range is unknown. */
export async function firingsOf(
  recording: Recording,
  { lastIndex, start }: Survey,
  onProgress: (index: number) => void,
): Promise<Firings | null> {
  const breaches: RecordedBreach[] = [];
  const texts = new Map<number, string[]>();
  let count = 0;
  const reader = new HistoryReader(recording, {
    range: {
      from: { kind: 'index', index: start.index + 1 },
      to: { kind: 'index', index: lastIndex },
    },
    tables: [],
    sections: sectionsOf(['firing', 'deferred', 'resolved']),
    alertFilter: null,
    onProgress,
  });
  await reader.read((event) => {
    if (event.what !== 'firing' && event.what !== 'deferred' && event.what !== 'resolved') return;
    const { index } = event;
    const series = labelValue(event.labels, 'series');
    if (series === '' || ++count > EVENTS_MAX) return;
    if (event.what !== 'deferred') texts.getOrInsert(index, []).push(textOf(event.what, event));
    if (event.what === 'resolved' || event.check === null) return;
    const lastedMs = reader.annexOf(event)?.breach?.lastedMs ?? 0;
    breaches.push({ series, check: event.check, index, lastedMs });
  });
  return count > EVENTS_MAX || reader.unknown.length > 0 ? null : { breaches, texts };
}

/** Whether an entry has fired and resolved exactly the recorded alerts on series, and fired them with the recorded values. */
export function reproduces({ texts }: Firings, { index, transitions }: Folded): boolean {
  const own = transitions.flatMap((each) =>
    (each.kind === 'firing' || each.kind === 'resolved') && labelValue(each.labels, 'series') !== ''
      ? textOf(each.kind, each)
      : [],
  );
  return own.sort().join() === (texts.get(index) ?? []).toSorted().join();
}

function textOf(
  what: 'firing' | 'resolved',
  { fingerprint, value }: { fingerprint: string; value?: number | null | undefined },
): string {
  return `${fingerprint} ${what === 'firing' ? JSON.stringify(value) : what}`;
}
