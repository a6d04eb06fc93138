/** Loads the recorded data for a draft check: the series that it matches, their readings, and its preview. */

import type { ReadingsAnswer } from '#service/api/history.ts';
import type { Preview as PreviewAnswer } from '#service/api/preview.ts';
import type { SeriesSearchAnswer } from '#service/api/watched.ts';
import { resource } from '../../../core/api.ts';
import { pastPoint, shownAt } from '../../../core/past.ts';
import { call, hasStatus, read } from '../../../core/request.ts';
import type { Definition } from '../words.ts';
import { inputsOf, type Extent } from './draft.ts';
import { useAnswer, type Answer } from './use-answer.ts';

export interface Recorded {
  /** The matching series for each input. An entry is undefined if its pattern is empty or malformed. */
  readonly matched: Answer<readonly (SeriesSearchAnswer | undefined)[]>;
  readonly readings: Answer<readonly ReadingsAnswer[]>;
  readonly preview: Answer<PreviewAnswer>;
  /** The lines of the plot. If `isComputed` is set, they are the values that the check computes, and else readings. */
  readonly plotted: readonly ReadingsAnswer[];
  readonly isComputed: boolean;
}

interface Range {
  readonly from: string;
  readonly to?: string;
}

/** The maximum number of series in the plot. Each costs a query of the log, and more lines would be unreadable. */
const PLOTTED_MAX = 6;
const STEPS = 300;
const TYPING_MS = 200;
const PREVIEW_PAUSE_MS = 400;

/** Loads the data for the last `hours` hours. Changing `round` loads everything again. */
export function useRecorded(check: Definition, hours: number, round: number): Recorded {
  const patterns = inputsOf(check).map(([, pattern]) => pattern);
  const matched = useAnswer(JSON.stringify([patterns, round]), TYPING_MS, (signal) =>
    Promise.all(patterns.map((pattern) => matching(pattern, signal))),
  );
  const each = Math.max(1, Math.floor(PLOTTED_MAX / patterns.length));
  const found = (matched.value ?? []).flatMap((answer) => answer?.series.slice(0, each) ?? []);
  const range = rangeOf(hours);
  const isKnown = range !== null && found.length > 0;
  // Request no preview for a pattern that matches nothing, because it is usually a half-typed name.
  const isMalformed = !matched.isBusy && patterns[0] !== '' && matched.value?.[0] === undefined;
  // An expression can get errors and warnings before its series exist, as with a counter of errors that never occurred.
  const hasExpression = patterns[0] !== '' && ('value' in check || 'when' in check);
  const isWorthAsking =
    range !== null && (isKnown || isMalformed || hasExpression || patterns.length > 1);
  const body = { check, from: '', ...range, plot: true };
  const preview = useAnswer(
    isWorthAsking ? JSON.stringify([body, round]) : null,
    PREVIEW_PAUSE_MS,
    (signal) => call('POST /preview', { body, signal }),
  );
  // Until the preview has said which series fire, plot the first series that match.
  const plot = preview.value?.plot;
  const names = plot?.series.length ? plot.series : [...new Set(found)].slice(0, PLOTTED_MAX);
  const isComputed = plot !== undefined && plot.values.length > 0;
  const key = isKnown && !isComputed ? JSON.stringify([names, range, round]) : null;
  const readings = useAnswer(key, 0, (signal) =>
    readingsOf(names, range ?? { from: '' }, hours, signal),
  );
  const plotted = isComputed ? plot.values : (readings.value ?? []);
  return { matched, readings, preview, plotted, isComputed };
}

async function matching(match: string, signal: AbortSignal) {
  if (match === '') return undefined;
  const path = resource('/series', { query: { match, patternOnly: 'true', limit: PLOTTED_MAX } });
  return read(path, signal).catch((error: unknown) => {
    if (hasStatus(error, 400)) return undefined;
    throw error;
  });
}

/**
 * Returns the range to load. For the present it is relative, because the browser's clock may be wrong. For the past it
 * is null until the page's time is known.
 */
function rangeOf(hours: number): Range | null {
  if (pastPoint === null) return { from: `-${hours}h` };
  const to = shownAt.value;
  if (to === null) return null;
  return { from: new Date(to - hours * 3_600_000).toISOString(), to: new Date(to).toISOString() };
}

/**
 * Loads the readings of each series. The requests are sequential, because the server answers them one at a time anyway.
 */
async function readingsOf(
  names: readonly string[],
  range: Range,
  hours: number,
  signal: AbortSignal,
): Promise<readonly ReadingsAnswer[]> {
  const readAll = async (from: string, step: string): Promise<readonly ReadingsAnswer[]> => {
    const all: ReadingsAnswer[] = [];
    for (const series of names) {
      all.push(await call('GET /readings', { query: { ...range, series, from, step }, signal }));
    }
    return all;
  };
  // Ask for a resolution of whole minutes first, because the server keeps summaries for those.
  const coarse = await readAll(range.from, `${Math.ceil((hours * 60) / STEPS)}m`);
  const first = Math.min(...coarse.map(({ at }) => at[0] ?? Infinity));
  const { from = 0, to = 0 } = coarse[0] ?? {};
  if (first === Infinity || to - first > (to - from) / 5) return coarse;
  // The series began recently, and would be only a few points at the edge of the plot. Load just that part at a finer
  // resolution.
  const seconds = Math.max(1, Math.ceil((to - first) / STEPS / 1_000));
  const step = seconds > 30 ? `${Math.ceil(seconds / 60)}m` : `${seconds}s`;
  return readAll(new Date(first).toISOString(), step);
}

export function extentOf(readings: readonly ReadingsAnswer[]): Extent | null {
  const least = Math.min(...readings.flatMap(({ min }) => min));
  return least === Infinity ? null : [least, Math.max(...readings.flatMap(({ max }) => max))];
}
